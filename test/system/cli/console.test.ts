import { describe, expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import type { Client } from '../../../src/client/index.ts'
import type { ProcessResult } from '../../../fixture/launch/process/launched-process.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import {
  clientOf,
  ServerFolder,
  startServer,
  type ServerFile,
} from '../../support/process/server-files.ts'

const READY = /^ready/m

describe('console-producer and console-consumer', () => {
  it('carry lines from standard input to standard output, with keys, headers and nulls', async () => {
    using folder = new ServerFolder()
    const [file] = await folder.combined(1)
    await using server = await startServer(file!)
    await server.text(READY)
    const produced = await produce(
      file!,
      'h:1\tk\tv\nx:NIL\tNIL\tNIL\nlast:2\ta\tb',
      ...['parse.key=true', 'parse.headers=true', 'null.marker=NIL'].flatMap((entry) => [
        '--reader-property',
        entry,
      ]),
    )
    expect(produced).toMatchObject({ code: 0, stdout: '', stderr: '' })
    const columns = ['key', 'headers', 'offset', 'partition'].flatMap((name) => [
      '--formatter-property',
      `print.${name}=true`,
    ])
    const shown = await consume(file!, '--from-beginning', '--max-messages', '3', ...columns)
    expect(shown).toMatchObject({
      code: 0,
      stdout:
        'Partition:0\tOffset:0\th:1\tk\tv\nPartition:0\tOffset:1\tx:null\tnull\tnull\n' +
        'Partition:0\tOffset:2\tlast:2\ta\tb\n',
      stderr: 'Processed a total of 3 messages\n',
    })
    const part = await consume(file!, '--partition', '0', '--offset', '2', '--max-messages', '1')
    expect(part).toMatchObject({ code: 0, stdout: 'b\n' })
    const rest = await consume(file!, '--partition', '0', '--offset', '3', '--timeout-ms', '500')
    expect(rest).toMatchObject({
      code: 0,
      stdout: '',
      stderr:
        'Error processing message, terminating consumer process: ' +
        'org.apache.kafka.common.errors.TimeoutException\nProcessed a total of 0 messages\n',
    })
    await using missing = consumer(file!, '--partition', '1')
    await missing.text(/^warning: partition t-1 does not exist \(the topic has 1\)/, 'stderr')
  })

  it('do not wait for the linger time when too many records are unsent', async () => {
    using folder = new ServerFolder()
    const [file] = await folder.combined(1)
    await using server = await startServer(file!)
    await server.text(READY)
    const lines = `${'x\n'.repeat(10_000)}last\n`
    const produced = await produce(file!, lines, '--timeout', '100000', '--batch-size', '1000000')
    expect(produced).toMatchObject({ code: 0, stderr: '' })
    const last = await consume(
      file!,
      '--partition',
      '0',
      '--offset',
      '10000',
      '--max-messages',
      '1',
    )
    expect(last.stdout).toBe('last\n')
  })

  it('stop on Ctrl-C, print the count, and commit only printed records', async () => {
    using folder = new ServerFolder()
    const [file] = await folder.combined(1)
    await using server = await startServer(file!)
    await server.text(READY)
    await produce(file!, 'one\ntwo\nthree\n')
    const first = await consume(file!, '--from-beginning', '--group', 'g', '--max-messages', '1')
    expect(first.stdout).toBe('one\n')
    await using second = consumer(file!, '--group', 'g')
    await second.text(/three\n/)
    second.kill('SIGINT')
    expect(await second.end()).toMatchObject({
      code: 130,
      stdout: 'two\nthree\n',
      stderr: 'Processed a total of 2 messages\n',
    })
  })

  it('stop on Ctrl-C while the cluster is down, and report the unsent record', async () => {
    await using k = await startCluster({ topics: { t: {} }, leaks: 'ignore' })
    const target = ['--bootstrap-server', k.bootstrapServers, '--topic', 't']
    const patient = ['--message-send-max-retries', '1000000']
    await using producer = kafkette('console-producer', ...target, ...patient, '--timeout', '0')
    await using reader = kafkette('console-consumer', ...target, '--group', 'g', '--from-beginning')
    producer.child.stdin.write('sent\n')
    await reader.text(/sent\n/)
    await k.broker(1).kill()
    producer.child.stdin.write('unsent\n')
    await producer.text(/cannot be reached/, 'stderr')
    for (const each of [producer, reader]) each.kill('SIGINT')
    expect(await producer.end()).toMatchObject({
      code: 130,
      stderr: expect.stringContaining(
        '6 bytes with error: closing the producer: timed out after 5000 ms',
      ),
    })
    expect((await reader.end()).code).toBe(130)
  })

  it('send the lines read before Ctrl-C, and report rejected records', async () => {
    using folder = new ServerFolder()
    const [file] = await folder.combined(1)
    await using server = await startServer(file!)
    await server.text(READY)
    const client = clientOf([file!])
    await client.admin().createTopics([{ name: 't', configs: { 'max.message.bytes': '200' } }])
    await using producer = kafkette(
      'console-producer',
      '--bootstrap-server',
      `127.0.0.1:${file!.port}`,
      '--topic',
      't',
      '--timeout',
      '0',
    )
    producer.child.stdin.write(`${'x'.repeat(300)}\n`)
    await producer.text(/Error when sending message/, 'stderr')
    producer.child.stdin.write('small\nno end')
    await until(client, 1)
    await client.close()
    producer.kill('SIGINT')
    const { code, stderr } = await producer.end()
    expect(code).toBe(130)
    expect(stderr).toMatch(
      /^Error when sending message to topic t with key: null, value: 300 bytes with error: .+\n$/,
    )
    const shown = await consume(file!, '--from-beginning', '--max-messages', '1')
    expect(shown.stdout).toBe('small\n')
  })

  it('exit with 1 and a message if no broker is reachable', async () => {
    const sent = kafkette(
      'console-producer',
      '--bootstrap-server=127.0.0.1:1',
      '--topic=t',
      '--sync',
      '--max-block-ms=300',
    )
    sent.child.stdin.end('x\n')
    expect(await sent.end()).toMatchObject({ code: 1, stdout: '' })
  })
})

/** Waits until the topic has `count` records. */
async function until(client: Client, count: number): Promise<void> {
  const consumer = client.consumer()
  const partition = { topic: 't', partition: 0 }
  for (;;) {
    const ends = await consumer.endOffsets([partition])
    if ((ends.get('t-0') ?? 0) >= count) return
  }
}

function produce(
  file: ServerFile,
  input: string,
  ...args: readonly string[]
): Promise<ProcessResult> {
  const process_ = kafkette(
    'console-producer',
    '--bootstrap-server',
    `127.0.0.1:${file.port}`,
    '--topic',
    't',
    ...args,
  )
  process_.child.stdin.end(input)
  return process_.end()
}

function consumer(file: ServerFile, ...args: readonly string[]): ReturnType<typeof kafkette> {
  return kafkette(
    'console-consumer',
    '--bootstrap-server',
    `127.0.0.1:${file.port}`,
    '--topic',
    't',
    ...args,
  )
}

function consume(file: ServerFile, ...args: readonly string[]): Promise<ProcessResult> {
  return consumer(file, ...args).end()
}
