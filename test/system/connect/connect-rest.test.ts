// `npm run compare:connect` compares the REST API's responses with Apache Kafka's.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { startOurWorker } from '../../comparison/connect/transcript.ts'

it('a worker serves the logger routes, and only those, on the admin listeners', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-connect-rest-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  await using cluster = await startCluster({ brokers: 1 })
  const start = (name: string, more: Record<string, string>) =>
    startOurWorker('standalone', {
      'bootstrap.servers': cluster.bootstrapServers,
      'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'offset.storage.file.filename': join(directory, name),
      ...more,
    })
  const port = await findFreePort()
  const worker = await start('offsets', { 'admin.listeners': `http://127.0.0.1:${port}` })
  const status = async (url: string): Promise<number> => (await fetch(url)).status
  expect([
    await status(`${worker.url}admin/loggers`),
    await status(`http://127.0.0.1:${port}/admin/loggers`),
    await status(`http://127.0.0.1:${port}/connectors`),
  ]).toEqual([404, 200, 404])
  const listeners = worker.url!.slice(0, -1)
  await expect(start('other-offsets', { listeners })).rejects.toThrow(
    `listeners: cannot listen on ${listeners}: port ${new URL(listeners).port} is in use`,
  )
  await worker.stop()
})
