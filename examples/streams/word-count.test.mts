// Counts words on a cluster. Run with: node --test
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { startCluster } from 'kafkette'
import { KafkaStreams, QueryableStoreTypes, Serdes, StreamsBuilder } from 'kafkette/streams'

const builder = new StreamsBuilder()
builder
  .stream('lines')
  .flatMapValues((line) => line.toLowerCase().match(/\p{L}+/gu) ?? [])
  // The new key sends the words through a repartition topic, so one task counts each word.
  .groupBy((_key, word) => word)
  .count({ materialized: 'counts' })
  .toStream()
  .to('word-counts', { valueSerde: Serdes.long() })

test('counts the words of all partitions', async (t) => {
  const k = await startCluster({ topics: { lines: { partitions: 2 }, 'word-counts': {} } })
  const stateDir = mkdtempSync(join(tmpdir(), 'word-count-'))
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'word-count',
    bootstrapServers: k.bootstrapServers,
    // Counts leave the record cache at each commit, which by default is every 30 s.
    commitIntervalMs: 100,
    stateDir,
  })
  t.after(async () => {
    await streams.close()
    await k.stop()
    rmSync(stateDir, { recursive: true })
  })
  await streams.start()

  await k.produce('lines', [
    { partition: 0, value: 'All streams lead to Kafka' },
    { partition: 1, value: 'Hello Kafka Streams' },
  ])
  await k.until.lag('word-count')

  // Each record replaces the previous count of its word.
  const updates = await k.read('word-counts')
  const counts = Object.fromEntries(
    updates.map(({ key, bytes }) => [key, Serdes.long().deserialize(bytes!, 'word-counts')]),
  )
  assert.deepEqual(counts, { all: 1, streams: 2, lead: 1, to: 1, kafka: 2, hello: 1 })

  const store = streams.store('counts', QueryableStoreTypes.keyValueStore<string, number>())
  assert.equal(store.get('kafka'), 2)
})
