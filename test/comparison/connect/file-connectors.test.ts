// Checks the expected output of the file connectors against Apache Kafka's worker.
// test/fixture/connect-records.test.ts runs the same sink cases on ours.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { ConnectWorker } from '../../../launch/process/connect-worker.ts'
import { findKafka } from '../find-kafka.ts'
import { put } from './call.ts'
import { expectFileSinkOutput, FILE_SINK_CASES } from './file-sink-cases.ts'
import { play } from './play.ts'

const kafka = await findKafka()

describe.skipIf(kafka === null)("Apache Kafka's file connectors", () => {
  let directory: string
  let k: Cluster
  let worker: ConnectWorker

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kafkette-files-'))
    k = await startCluster({ brokers: 1 })
    const properties = {
      'bootstrap.servers': k.bootstrapServers,
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'offset.storage.file.filename': join(directory, 'offsets'),
      'offset.flush.interval.ms': '500',
      // Scanning the jars would take most of a Java worker's startup time.
      'plugin.discovery': 'service_load',
    }
    const port = await findFreePort()
    worker = await ConnectWorker.start(kafka!, {
      directory,
      kind: 'standalone',
      properties,
      port,
    })
  })

  afterAll(async () => {
    await worker.stop('SIGKILL')
    await k.stop()
    rmSync(directory, { recursive: true, force: true })
  })

  it.each(FILE_SINK_CASES)('write schemaless JSON: $name', (sinkCase) =>
    expectFileSinkOutput(k, worker.url, directory, sinkCase),
  )

  it('keep a byte order mark and hold back an unterminated line', async () => {
    const topic = await k.topic({ partitions: 1 })
    const file = join(directory, 'in.txt')
    writeFileSync(file, '\uFEFFone\ntwo')
    const config = { 'connector.class': 'FileStreamSource', file, topic }
    await play({ url: worker.url, directory, topic }, put('/connectors/source/config', config))
    await k.read(topic, { count: 1 })
    expect((await k.read(topic)).map(({ value }) => value)).toEqual(['\uFEFFone'])
  })
})
