import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel, type Producer } from 'kafkajs'
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

const sinkConfig = ({ path }: ServerFolder): object => ({
  name: 'sink',
  config: { 'connector.class': 'FileStreamSink', topics: 't', file: join(path, 'out') },
})

it('start logs failed logins, rejected requests and failed tasks, and nothing else', async () => {
  using folder = new ServerFolder()
  await using cli = kafkette(...'start --port 0 --json --user ada:right-pw --connect 1'.split(' '))
  const [ready] = await cli.text(/.*\n/)
  const { bootstrapServers, connectUrl } = JSON.parse(ready) as Record<string, string>
  const producerWith = (password: string): Producer =>
    new Kafka({
      brokers: [bootstrapServers!],
      sasl: { mechanism: 'plain', username: 'ada', password },
      logLevel: logLevel.NOTHING,
    }).producer()
  await expect(producerWith('wrong-pw').connect()).rejects.toThrow('Invalid username or password')
  const producer = producerWith('right-pw')
  await producer.connect()
  const send = (value: string): Promise<unknown> =>
    producer.send({ topic: 't', messages: [{ value }] })
  await expect.poll(() => send('not JSON'), { timeout: 30_000 }).toHaveLength(1)
  await expect(send('x'.repeat(2_000_000))).rejects.toThrow('larger than')
  await producer.disconnect()
  await fetch(`${connectUrl}/connectors`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(sinkConfig(folder)),
  })
  await cli.text(/task\.failed/, 'stderr')
  cli.kill('SIGTERM')
  const { stdout, stderr } = await cli.end()
  expect(stderr.trim().split('\n')).toEqual([
    expect.stringMatching(/WARN {2}broker-1 authentication\.failed.*mechanism=PLAIN/),
    expect.stringMatching(/WARN {2}broker-1 request\.rejected.*\["t"\] error=MESSAGE_TOO_LARGE/),
    expect.stringMatching(/ERROR connect-1 task\.failed.*connector=sink task=0/),
  ])
  expect(stderr).not.toContain('-pw')
  expect(stdout).toBe(ready)
})

it('a worker applies --log-level and --log-format', async () => {
  using folder = new ServerFolder()
  await using k = await startCluster({ topics: { t: {} }, leaks: 'ignore' })
  await k.produce('t', ['not JSON'])
  const [worker, sink] = [join(folder.path, 'worker.properties'), join(folder.path, 'sink.json')]
  writeFileSync(sink, JSON.stringify(sinkConfig(folder)))
  writeFileSync(
    worker,
    `bootstrap.servers=${k.bootstrapServers}
    listeners=http://127.0.0.1:0
    offset.storage.file.filename=${join(folder.path, 'offsets')}
    key.converter=org.apache.kafka.connect.json.JsonConverter
    value.converter=org.apache.kafka.connect.json.JsonConverter`,
  )
  await using cli = kafkette(
    'connect-standalone',
    worker,
    sink,
    '--log-level=ERROR',
    '--log-format=json',
  )
  const [first] = await cli.text(/.*\n/, 'stderr')
  expect(JSON.parse(first)).toMatchObject({ level: 50, event: 'task.failed', connector: 'sink' })
})
