import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { consumerPerfTestTool } from '../../../cli/commands/consumer-perf-test.ts'
import { e2eLatencyTool } from '../../../cli/commands/e2e-latency.ts'
import { runProducerPerfTest } from '../../../cli/commands/producer-perf-test.ts'
import { toolPorts } from '../../../cli/tool-ports.ts'
import { startCluster } from '../../../fixture/index.ts'
import { createClient, type Client, type ConsumerRecord } from '../../../src/client/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runPlainLine, runWith } from '../../support/process/tool-run.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-perf-'))
let cluster: Awaited<ReturnType<typeof startCluster>>
let client: Client
let server: string

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, properties: { 'auto.create.topics.enable': true } })
  server = `--bootstrap-server ${cluster.bootstrapServers}`
  client = createClient({
    bootstrapServers: cluster.bootstrapServers,
    ports: toolPorts(() => undefined),
  })
})

afterAll(async () => {
  await client.close()
  await cluster.stop()
  rmSync(directory, { recursive: true })
})

const produce = (line: string) => runWith(runProducerPerfTest, `${server} --throughput -1 ${line}`)
const consume = (line: string) => runPlainLine(consumerPerfTestTool, `${server} ${line}`)

async function read(topic: string, count: number): Promise<readonly ConsumerRecord[]> {
  const consumer = client.consumer({ 'isolation.level': 'read_committed' })
  consumer.assign([{ topic, partition: 0 }])
  consumer.seek({ topic, partition: 0 }, 0)
  const records: ConsumerRecord[] = []
  while (records.length < count) records.push(...(await consumer.poll(100)))
  await consumer.close()
  return records
}

async function readValues(topic: string, count: number): Promise<readonly string[]> {
  return (await read(topic, count)).map(({ value }) => String(value))
}

describe('producer-perf-test', () => {
  it('cycles through a range of keys, and repeats random keys and payloads for a seed', async () => {
    const send = async (topic: string, flags: string) => {
      await produce(
        `--topic ${topic} --num-records 20 --record-size 8 --record-key-range 3 ${flags}`,
      )
      return (await read(topic, 20)).map(({ key, value }) => `${String(key)} ${String(value)}`)
    }
    const cycled = await send('cycled', '--key-distribution range')
    expect(cycled.map((text) => text[0]).join('')).toBe('01201201201201201201')

    const random = await send('seeded', '--key-distribution random --random-seed -5')
    expect(new Set(random.map((text) => text[0]))).toEqual(new Set('012'))
    expect(await send('same', '--key-distribution random --random-seed -5')).toEqual(random)
    expect(await send('other', '--key-distribution random')).not.toEqual(random)
  })

  it('sends every record in order through a small buffer', async () => {
    const { code, out, err } = await produce(
      '--topic counted --num-records 3000 --payload-monotonic --warmup-records 1000 --print-metrics ' +
        '--command-property buffer.memory=5000 --command-property batch.size=1000 client.id=mine',
    )
    expect({ code, err }).toEqual({ code: 0, err: '' })
    expect(out).toMatch(/^3000 records sent, .*99\.9th\.\n2000 steady state records sent/m)
    expect(out).toMatch(/record-send-total:\{client-id=mine\} +: 3000\.000/)
    expect(out).toMatch(/buffer-total-bytes:\S+ +: 5000\.000/)
    expect(await readValues('counted', 3000)).toEqual(
      Array.from({ length: 3000 }, (_, at) => `${at}`),
    )
  })

  it('commits throttled transactions', async () => {
    const startMs = performance.now()
    const { code } = await produce(
      '--topic committed --num-records 21 --record-size 1 --throughput 100 --transaction-duration-ms 20',
    )
    expect(code).toBe(0)
    expect(performance.now() - startMs).toBeGreaterThan(199)
    // Commit markers leave gaps in the offsets.
    expect((await read('committed', 21)).at(-1)?.offset).toBeGreaterThan(20)
  })

  it('reads a payload file with a byte order mark and CRLF', async () => {
    const file = join(directory, 'payloads.txt')
    writeFileSync(file, '\uFEFFone\r\ntwö\r\n')
    const { out } = await produce(`--topic filed --num-records 100 --payload-file ${file}`)
    expect(out).toContain('Number of records read: 2\n')
    expect(new Set(await readValues('filed', 100))).toEqual(new Set(['one', 'twö']))
  })

  it('prints an error once, counts the failed sends and exits with 1', async () => {
    const { code, out, err } = await produce(
      '--topic large --num-records 50 --record-size 500 --command-property max.request.size=100',
    )
    expect(code).toBe(1)
    expect(out).toMatch(/^0 records sent/)
    expect(err).toMatch(/^\S+RecordTooLargeException: .*\n50 of 50 records could not be sent\.\n$/)
  })

  it('gives up on an unreachable broker after max.block.ms', async () => {
    const { code, out, err } = await produce(
      `--bootstrap-server 127.0.0.1:${await findFreePort()} --topic t --num-records 1000 ` +
        '--record-size 1 --command-property max.block.ms=100',
    )
    expect({ code, out }).toEqual({ code: 1, out: '' })
    expect(err).toContain('TimeoutException')
  })

  it('rejects a throughput of zero', async () => {
    const { code, err } = await produce('--topic t --num-records 1 --record-size 1 --throughput 0')
    expect(code).toBe(1)
    expect(err).toContain('--throughput should be greater than zero, or -1 for no limit.')
  })

  it.skipIf(process.platform === 'win32')('prints the results so far after Ctrl-C', async () => {
    const line = `${server} --topic endless --num-records 1000000 --record-size 1 --throughput 100`
    await using cli = kafkette(
      'producer-perf-test',
      ...line.split(' '),
      '--reporting-interval',
      '1',
    )
    await cli.text(/max latency\./)
    cli.child.kill('SIGINT')
    const { code, stdout, stderr } = await cli.end()
    expect({ code, stderr }).toEqual({ code: 130, stderr: '' })
    expect(stdout).toMatch(/ ms 99\.9th\.\n$/)
  })
})

describe('consumer-perf-test', () => {
  it('counts the records and bytes of all matching topics', async () => {
    for (const topic of ['in-a', 'in-b', 'out']) {
      await produce(`--topic ${topic} --num-records 512 --record-size 1024`)
    }
    const { code, out, err } = await consume(
      "--include in-.* --num-records 1024 --date-format 'x' --print-metrics",
    )
    expect({ code, err }).toEqual({ code: 0, err: '' })
    expect(out).toMatch(/^start\.time, .*\nx, x, 1\.0000, [\d.]+, 1024, /)
    expect(out).toMatch(/records-consumed-total:\S+ +: 1024\.000/)
    expect(out).toMatch(/bytes-consumed-total:\S+ +: 1\d{6}\.000/)
  })

  it('warns about a timeout and about settings without effect', async () => {
    const { code, out, err } = await consume(
      '--topic empty --num-records 1 --timeout 50 --hide-header --socket-buffer-size 1 ' +
        '--command-property check.crcs=true',
    )
    expect(code).toBe(0)
    expect(out).toMatch(/^WARNING: Exiting before consuming .* \(50 ms\)/)
    expect(err).toContain('--socket-buffer-size has no effect')
    expect(err).toContain('check.crcs=true is ignored')
  })
})

describe('e2e-latency', () => {
  it('creates the topic and sends keys and headers of the given sizes', async () => {
    const { code, out, err } = await runPlainLine(
      e2eLatencyTool,
      `${server} --topic timed --num-records 3 --producer-acks all --record-size 5 ` +
        '--record-key-size 4 --num-headers 2 --record-header-key-size 3 --record-header-size -1',
    )
    expect({ code, err }).toEqual({ code: 0, err: '' })
    expect(out).toMatch(
      /^Topic "timed" does not exist.*\n0\t[\d.]+\nAvg latency: .*\nPercentiles: /,
    )
    const [record] = await read('timed', 3)
    const header = { key: expect.stringMatching(/^[A-Z]{3}$/) as string, value: null }
    expect(record).toMatchObject({
      key: { length: 4 },
      value: { length: 5 },
      headers: [header, header],
    })
  })
})
