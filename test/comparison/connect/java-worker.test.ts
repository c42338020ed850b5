// Runs Apache Kafka's worker through `connect.java`. The same JVMs check the expected output of the
// file connectors, which test/system/fixture/connect-records.test.ts expects of ours.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { compilePlugins, LINE_SINK } from '../../support/connect/java-plugin.ts'
import { findKafka } from '../find-kafka.ts'
import { expectFileSinkOutput, FILE_SINK_CASES } from './file-sink-cases.ts'

const STRINGS = 'org.apache.kafka.connect.storage.StringConverter'
const WAIT = { timeoutMs: 60_000 }
const POLL = { timeout: 60_000 }

describe.skipIf((await findKafka()) === null)("Apache Kafka's worker in the fixture", () => {
  let directory: string
  let k: Cluster

  beforeAll(async () => {
    directory = temporaryDirectory()
    const java = { pluginPath: await compilePlugins(directory, LINE_SINK) }
    const properties = { 'key.converter': STRINGS, 'value.converter': STRINGS }
    k = await startCluster({
      connect: { workers: 2, java, properties },
      security: { users: { alice: 'secret' }, acls: [] },
    })
  })

  afterAll(async () => {
    await k.stop()
    removeDirectory(directory)
  })

  const sink = (name: string, topics: string) => ({
    name,
    'connector.class': 'example.LineSink',
    topics,
    file: join(directory, name),
  })
  const linesOf = (name: string) => () =>
    existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'utf8') : ''

  it.each(FILE_SINK_CASES)('writes schemaless JSON: $name', async (sinkCase) => {
    await expectFileSinkOutput(k, k.connect.url, directory, sinkCase)
    await k.connect.remove(sinkCase.name)
  })

  it('keeps a byte order mark, holds back an unterminated line, and retries a request', async () => {
    const file = join(directory, 'in.txt')
    writeFileSync(file, '\uFEFFone\ntwo')
    const fault = k.fault({ api: 'Produce', topic: 'lines', error: 'NOT_ENOUGH_REPLICAS' })
    await k.connect.run({
      name: 'file',
      'connector.class': 'FileStreamSource',
      file,
      topic: 'lines',
    })
    await k.read('lines', { count: 1, ...WAIT })
    expect((await k.read('lines')).map(({ value }) => value)).toEqual(['\uFEFFone'])
    fault.assertFired()
  })

  it('reports the outcome of an update, not the status of the old config', async () => {
    const good = sink('updated', await k.topic())
    await k.connect.run(good)
    const broken = { ...good, file: 'hunter22\0', 'api.token': 'hunter22' }
    await expect(k.connect.run(broken)).rejects.toThrow(/Nul character not allowed: \[hidden\]/)
    await k.connect.run(good)
    await expect(k.connect.run({ ...good, 'connector.class': 'example.Missing' })).rejects.toThrow(
      /available connectors are: example\.LineSink, org\.apache/,
    )
  })

  it("logs the worker's output once a logger is enabled", async () => {
    using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const path = 'admin/loggers/org.apache.kafka.connect.runtime.WorkerSinkTask?scope=cluster'
    await k.connect.request('PUT', path, { level: 'INFO' })
    await k.connect.run(sink('logged', await k.topic()))
    const entry = /INFO +connect-\d .*Sink task finished init.* connector=logged task=0\n/
    await expect.poll(() => write.mock.calls.join(), POLL).toMatch(entry)
    await k.connect.request('PUT', path, { level: 'WARN' })
  })

  it('moves the task of a paused worker, and explains a crash', async () => {
    const topic = await k.topic({ partitions: 1, records: ['one'] })
    const { tasks } = await k.connect.run(sink('moved', topic))
    await k.until.offsetsCommitted('connect-moved', [{ topic, partition: 0, offset: 1 }], WAIT)
    const owner = k.connect.workers.find(({ url }) => url.endsWith(tasks[0]!.worker_id))!
    await owner.pause()
    await k.produce(topic, ['two'])
    await expect.poll(linesOf('moved'), POLL).toBe('one\ntwo\n')
    await owner.resume()
    expect((await fetch(owner.url)).status).toBe(200)

    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    process.kill(owner.pid, 'SIGKILL')
    await expect.poll(() => owner.isRunning, POLL).toBe(false)
    const message = /Connect worker \d \(Apache Kafka [\d.]+\) was killed by SIGKILL/
    expect(() => owner.url).toThrow(message)
    expect(warn.mock.lastCall?.[0]).toMatch(message)
  })

  it('restarts workers and deletes connectors and offsets in a reset', async () => {
    await k.reset()
    expect(k.connect.workers.map(({ isRunning }) => isRunning)).toEqual([true, true])
    expect(await k.connect.request('GET', 'connectors')).toEqual([])
    const file = join(directory, 'in.txt')
    await k.connect.run({
      name: 'file',
      'connector.class': 'FileStreamSource',
      file,
      topic: 'again',
    })
    expect(await k.read('again', { count: 1, ...WAIT })).toMatchObject([{ value: '\uFEFFone' }])
    expect(() => k.connect.worker(1).metrics()).toThrow('only in JMX')

    const { pid } = k.connect.worker(2)
    await k.connect.worker(2).kill()
    expect(() => process.kill(pid, 0)).toThrow('ESRCH')
  })

  it('explains why a JVM does not start', async () => {
    await expect(startCluster({ connect: { java: { jvmOptions: ['-Xnone'] } } })).rejects.toThrow(
      /exited with code 1 while starting\n +Unrecognized option: -Xnone/,
    )
  })
})
