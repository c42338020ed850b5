import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { KafkaStreams, StreamsBuilder } from '../../../platform/streams/index.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'

it('counts words through a repartition topic and a state store', async () => {
  const builder = new StreamsBuilder()
  builder
    .stream('lines')
    .flatMapValues((line) => line.split(' '))
    .groupBy((_key, word) => word)
    .count()
    .toStream()
    .mapValues((count) => String(count))
    .to('counts')

  const stateDir = mkdtempSync(join(tmpdir(), 'kafkette-smoke-'))
  onTestFinished(() => rmSync(stateDir, { recursive: true }))
  const k = await testCluster({ brokers: 1, topics: { lines: {}, counts: {} } })
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'word-count',
    bootstrapServers: k.bootstrapServers,
    commitIntervalMs: 100,
    stateDir,
  })
  onTestFinished(() => streams.close())
  await streams.start()

  await k.produce('lines', ['to be or not to be'])

  const readCounts = async (): Promise<unknown> =>
    Object.fromEntries((await k.read('counts')).map(({ key, value }) => [key, value]))
  await expect.poll(readCounts).toEqual({ to: '2', be: '2', or: '1', not: '1' })
})
