// The wiring of `kafkette bench service`. The rules that name a limit have unit tests.
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, describe, it } from 'vitest'
import type { Report } from '../../../bench/report/report.ts'
import { startCluster } from '../../../fixture/index.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const TOPICS = '--input orders --output invoices'
const SHORT = '--runs 1 --duration 200ms'
const directory = mkdtempSync(join(tmpdir(), 'bench-service-'))
afterAll(() => rmSync(directory, { recursive: true }))

/** `handle` has a batch's `messages`, and `send`. */
function relay(handle: string) {
  const code = `const kafka = new (require('kafkajs').Kafka)({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
    const consumer = kafka.consumer({ groupId: 'relay', maxWaitTimeInMs: 100 })
    const producer = kafka.producer()
    const send = (all) => producer.send({ topic: 'invoices', messages: all.map(({ key, value }) => ({ key, value })) })
    let count = 0
    process.on('SIGTERM', () => consumer.disconnect().then(() => process.exit()))
    producer.connect().then(async () => {
      await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
      await consumer.run({ eachBatch: async ({ batch: { messages, topic, partition } }) => { ${handle} } })
    })`
  return ['--', process.execPath, '-e', code]
}

const SENDS_EACH = relay('for (const message of messages) await send([message])')

function bench(options: string, ...rest: string[]) {
  return kafkette('bench', 'service', ...`${SHORT} ${options}`.split(' '), ...rest).end()
}

describe('kafkette bench service', { timeout: 180_000 }, () => {
  // The long round trip dominates the service's time on a busy machine too.
  it('names an awaited send, in the text and on the page', async ({ expect }) => {
    const page = join(directory, 'report.html')
    const options = `${TOPICS} --no-baseline --client-rtt 60ms --rate 8 --html`
    const { code, stdout, stderr } = await bench(options, page, ...SENDS_EACH)

    expect({ code, stderr }).toMatchObject({ code: 0 })
    expect(stderr).toContain('Backlog 1 of 1')
    expect(stdout).toContain('client RTT 60 ms')
    expect(stdout).toMatch(/^The service handled .* the limit was an awaited send per record/)
    expect(readFileSync(page, 'utf8')).toMatch(/limit was an awaited send[^]*?<svg[^]*?<table/)
  })

  it('tells an awaited commit from a send that is not awaited', async ({ expect }) => {
    const commitsEach = relay(`for (const message of messages) {
      void send([message])
      await consumer.commitOffsets([{ topic, partition, offset: String(+message.offset + 1) }])
    }`)
    const options = `${TOPICS} --no-baseline --client-rtt 60ms --rate 8,400 --json`
    const { stdout } = await bench(options, ...commitsEach)
    const { service, cases } = JSON.parse(stdout) as Report

    expect(service!.limit!.cause).toBe('commit-per-record')
    expect(service!.recordsPerSecond).toBeLessThan(1000 / 50)
    const { machineLoad } = cases[0]!.sides[0]!.runs[0]!
    expect(typeof machineLoad?.otherMs).toBe(process.platform === 'linux' ? 'number' : 'undefined')
    expect(cases[1]!.sides[0]!.summary.endToEndP50Ms!.median).toBeGreaterThanOrEqual(60)

    // A fixed rate is that of the inputs, however long their outputs take.
    const inputRate = cases[2]!.sides[0]!.summary.recordsPerSecond!.median
    expect(inputRate).toBeGreaterThan(1000 / 50)
    expect(inputRate).toBeLessThanOrEqual(400)
  })

  it('marks a fixed rate that the generator cannot reach', async ({ expect }) => {
    // The inputs are scheduled over 100 ms, which is less than one response takes.
    const code = `const kafka = new (require('kafkajs').Kafka)({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
      const producer = kafka.producer()
      const server = require('node:http').createServer(async (request, response) => {
        const value = await require('node:stream/consumers').text(request)
        await producer.send({ topic: 'invoices', messages: [{ value }] })
        setTimeout(() => response.end(), 200)
      })
      producer.connect().then(() => server.listen(process.env.PORT, '127.0.0.1'))`
    const options = '--workload-http http://127.0.0.1:{port}/ --output invoices --no-baseline'
    const { stdout } = await bench(`${options} --rate 200`, '--', process.execPath, '-e', code)

    expect(stdout).toContain('the latency is an upper bound, because of the generator, which wrote')
  })

  it('names a slow dependency', async ({ expect }) => {
    await using api = createServer((_, response) => void setTimeout(() => response.end(), 100))
    await once(api.listen(0, '127.0.0.1'), 'listening')
    const callsEach = relay(`for (const message of messages) {
      await (await fetch(process.env.API_URL)).text()
      await send([message])
    }`)

    const proxy = `--proxy API_URL=http://127.0.0.1:${(api.address() as AddressInfo).port}/`
    const { stdout } = await bench(`${TOPICS} --no-baseline --rate 8 ${proxy}`, ...callsEach)
    expect(stdout).toMatch(/limit was the dependency API_URL[^]*API_URL delayed by /)
  })

  it('learns a service from one record, and says that SQLite is not timed', async ({ expect }) => {
    const [records, database] = [join(directory, 'order.json'), join(directory, 'shop.db')]
    writeFileSync(records, '{"order":"a1b2c3","amount":5}')
    using db = new DatabaseSync(database)
    db.exec('PRAGMA journal_mode=WAL; CREATE TABLE orders (id TEXT PRIMARY KEY)')
    const stores =
      relay(`globalThis.db ??= new (require('node:sqlite').DatabaseSync)(${JSON.stringify(database)})
      for (const { value } of messages) {
        db.prepare('INSERT OR IGNORE INTO orders VALUES (?)').run(JSON.parse(value).order)
        await timers.promises.setTimeout(10)
      }`)

    const options = ['--records', records, '--database', `sqlite:${database}`]
    const { code, stdout, stderr } = await bench('--rate 20', ...options, ...stores)

    expect({ code, stderr }).toMatchObject({ code: 0 })
    expect(stderr).toContain('1 row in table "orders"')
    expect(stdout).toMatch(
      /^The service .*(\n\nWARNING.*)*The database was not timed, because SQLite/,
    )
  })

  it('has a case for each number of instances, and finds an idle one', async ({ expect }) => {
    const options = `${TOPICS} --no-baseline --client-rtt 20ms --instances 1,2 --partitions 1 --rate 20 --json`
    const { service, cases } = JSON.parse((await bench(options, ...SENDS_EACH)).stdout) as Report

    expect(cases.map(({ name }) => name)).toEqual([
      'backlog, 1 instance',
      'backlog, 2 instances',
      '20 records/s',
    ])
    expect(service!.limit!.cause).toBe('idle-instances')
  })

  it('does not count the time that the service needs for its first inputs', async ({ expect }) => {
    // It outputs its first input once it has a second, and keeps the rest until the file exists.
    const file = join(directory, 'continue')
    const slowAtFirst = relay(`(globalThis.held ??= []).push(...messages)
      if (count === 0 && held.length < 2) return
      if (++count === 1) await send(held.splice(0, 1))
      while (!fs.existsSync(${JSON.stringify(file)})) await timers.promises.setTimeout(20)
      for (const message of held.splice(0)) await send([message])`)
    const options = `${SHORT} ${TOPICS} --no-baseline --rate 50`.split(' ')
    const running = kafkette('bench', 'service', ...options, ...slowAtFirst)

    await running.text(/Waiting for \d+ earlier inputs/, 'stderr')
    writeFileSync(file, '')
    const { code, stderr } = await running.end()

    expect(code).toBe(0)
    expect(stderr).toMatch(/earlier inputs\n +Warm-up: 12 records/)
  })

  it('gives no rate to a service that loses a record', async ({ expect }) => {
    const lossy = relay('await send(messages.filter(() => ++count !== 30))')
    const { code, stdout, stderr } = await bench(`${TOPICS} --no-baseline`, ...lossy)

    expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
    expect(stderr).toMatch(/gets no rate[^]*was lost: it is not in "invoices"/)
  })

  it('measures a connector', async ({ expect }) => {
    const file = join(directory, 'sink.json')
    const config = { 'connector.class': 'FileStreamSink', topics: 'lines', file: `${file}.txt` }
    writeFileSync(file, JSON.stringify({ name: 'sink', config }))
    const { code, stdout, stderr } = await bench('--json --connector', file)

    expect({ code, stderr }).toMatchObject({ code: 0 })
    const { service } = JSON.parse(stdout) as Report
    expect(service!.recordsPerSecond).toBeGreaterThan(0)
    expect(service!.sinkIntervalMs).toBeGreaterThan(0)
  })

  it('deletes its own topics on an existing cluster, and never uses others', async ({ expect }) => {
    await using k = await startCluster({ brokers: 1, topics: { invoices: {} } })
    await k.produce('invoices', [{ value: 'real' }])
    const options = `${TOPICS} --no-baseline --rate 50 --bootstrap-server ${k.bootstrapServers}`
    const listTopics = async () =>
      (await k.admin.listTopics()).map(({ name }) => name).filter((name) => !name.startsWith('__'))

    const rejected = await bench(options, ...SENDS_EACH)
    expect(rejected.code).toBe(2)
    expect(rejected.stderr).toContain('the topic "invoices" exists on that cluster')
    expect(await listTopics()).toEqual(['invoices'])
    expect(await k.read('invoices')).toHaveLength(1)

    await k.admin.deleteTopics(['invoices'])
    const { stdout } = await bench(options, ...SENDS_EACH)
    expect(stdout).toMatch(/^The service handled .* the limit was not examined/)
    expect(await listTopics()).toEqual([])
  })

  it.for([
    ['--instances 0', '--instances'],
    ['--bootstrap-server 127.0.0.1:1 --client-rtt 5ms', '--client-rtt cannot be combined with'],
    ['--faults app-kill', "unknown option '--faults'"],
  ] as const)('rejects %s', async ([options, message], { expect }) => {
    const args = `bench service ${TOPICS} ${options} -- node app.js`.split(' ')
    const { code, stderr } = await runKafkette(...args)

    expect(code).toBe(2)
    expect(stderr).toContain(message)
  })
})
