// The verdicts of the simulated search on failed requests, late timers and several bugs at once.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { formatReport, type RunReport, type ScenarioEvent } from '../../scenarios/chaos/index.ts'
import { RELAY, service } from '../support/simulated-service.ts'
import { CORE } from '../support/tiers/core-tests.ts'

const textOf = (run: RunReport) =>
  formatReport({ format: 1, scenario: 'test', verdict: run.verdict, runs: [run] })

/** `place` handles one request, with `store` and `publish`. */
function intake(place: string, { retries = 0, sql = 'SELECT id FROM orders' } = {}) {
  const { cwd, run } = service(`const { DatabaseSync } = await import('node:sqlite')
    const db = new DatabaseSync('orders.db')
    db.exec('CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, status TEXT)')
    const store = (id, status = 'placed') => db.prepare('REPLACE INTO orders VALUES (?, ?)').run(id, status)
    const publish = (key) => producer.send(invoice({ key, value: '' }))
    http.createServer(async ({ url }, response) => {
      const id = url.slice(1)
      try { ${place}; response.end() } catch { response.writeHead(503).end() }
    }).listen(3000)`)

  return (kind: 'app-kill' | 'fatal-error') =>
    run(
      { kinds: [kind], quick: true, shrink: 0 },
      {
        input: undefined,
        workload: { url: 'http://localhost:3000/{id}', retries },
        expect: [
          { output: 'invoices', guarantee: 'at-least-once' },
          {
            sink: { sql, database: `sqlite:${join(cwd, 'orders.db')}` },
            guarantee: 'at-least-once',
          },
        ],
      },
    )
}

describe('a request that fails', () => {
  it.each([
    [
      'store(id); await publish(id)',
      'in the SQL sink, but not in "invoices"',
      /^app.mjs:5 \(called from app.mjs:8\) produced/,
    ],
    [
      'await publish(id); store(id)',
      'in "invoices", but not in the SQL sink',
      /^app.mjs:4 \(called from app.mjs:8\) ran "REPLACE/,
    ],
  ])('is a dual write in: %s', CORE, async (place, problem, write) => {
    const { violation } = await intake(place)('app-kill')

    expect(violation).toMatchObject({
      cause: 'dual-write',
      lostWrites: [expect.stringMatching(write)],
    })
    expect(violation!.summary).toContain(`(whose request failed) was lost: it is ${problem}`)
  })

  it('may be completed by a retry', async () => {
    const run = intake('store(id); await publish(id)', { retries: 5 })
    expect((await run('app-kill')).verdict).toBe('pass')
  })

  it('is still a dual write if its retry skips the event', async () => {
    const place = `if (!db.prepare('SELECT 1 FROM orders WHERE id = ?').get(id)) { store(id); await publish(id) }`
    const { violation } = await intake(place, { retries: 5 })('app-kill')

    expect(violation?.cause).toBe('dual-write')
    expect(violation!.timeline.map(({ text }) => text).join('\n')).toMatch(/fails: [^]* accepts/)
  })

  it('because the service is overloaded makes the workload send fewer at a time', async () => {
    const source = `let queue = Promise.resolve()
      http.createServer(({ url }, response) => {
        queue = queue.then(() => new Promise((resolve) => setTimeout(resolve, 500)))
          .then(() => producer.send(invoice({ key: url.slice(1), value: '' }))).then(() => response.end())
      }).listen(3000)`
    const { run } = service(source, {
      input: undefined,
      workload: { url: 'http://localhost:3000/{id}' },
    })

    expect((await run({ kinds: ['slow-brokers'], quick: true })).verdict).toBe('pass')
  })

  it('may remove its row later', async () => {
    const place = `store(id); await publish(id).catch((error) => {
      setTimeout(() => db.prepare('DELETE FROM orders WHERE id = ?').run(id), 3000); throw error })`
    expect((await intake(place)('fatal-error')).verdict).toBe('pass')
  })

  it('may leave a pending row that the sink excludes, as the remedy says', async () => {
    const place = `store(id, 'pending'); await publish(id); store(id)`
    const { violation } = await intake(place)('fatal-error')
    const [, sql] = /--sink-sql "(.*?)"/.exec(violation!.remedy!)!

    expect((await intake(place, { sql })('fatal-error')).verdict).toBe('pass')
  })
})

describe("a service's timers", () => {
  const ANY_TOPIC = { expect: { output: '*', guarantee: 'at-least-once' }, timeout: '10s' } as const
  const usage = `(key) => producer.send({ topic: 'usage', messages: [{ key, value: '' }] })`

  it.each([
    ['an interval', 'setInterval(flush, 45_000)'],
    [
      'a chain of steps',
      `const first = () => setTimeout(second, 25_000)
      const second = () => setTimeout(async () => { await flush(); first() }, 25_000); first()`,
    ],
  ])('show a buffer that %s flushes', async (_, schedule) => {
    const source = `exitOnCrash(); const keys = []; const record = ${usage}
      const flush = async () => { for (const key of keys.splice(0)) await record(key) }
      ${schedule}
      await consume(async (order) => { await producer.send(invoice(order)); keys.push(order.key) })`
    const { violation } = await service(source, ANY_TOPIC).run({
      kinds: ['rebalance', 'app-stop'],
      quick: true,
      shrink: 0,
    })

    expect(violation).toMatchObject({ kind: 'lost', summary: expect.stringContaining('"usage"') })
  })

  it('are named if they are due too late, and waited for with the timeout that the report gives', async () => {
    const { run } = service(`setInterval(() => {}, 150_000); ${RELAY}`, ANY_TOPIC)
    const early = await run({ kinds: ['slow-brokers'] })
    expect(textOf(early)).toMatch(
      /Not tested: the timer of app.mjs:1, which is due after 150 s .* --timeout 15s/,
    )
    expect(early.longestDelayMs).toBeLessThan(100_000)

    const patient = await run({ kinds: ['slow-brokers'] }, { timeout: '15s' })
    expect(patient.untested!.join()).not.toContain('timer')
    expect(patient.longestDelayMs).toBeGreaterThan(149_000)
  })

  it('do not make a correct batch that is slower than the timeout look stalled', async () => {
    const source = `exitOnCrash(); fs.mkdirSync('queue', { recursive: true })
      setInterval(async () => { for (const key of fs.readdirSync('queue')) { await producer.send(invoice({ key, value: '' })); fs.rmSync('queue/' + key) } }, 25_000)
      await consume(({ key }) => fs.writeFileSync('queue/' + key, ''))`
    expect((await service(source, ANY_TOPIC).run({ kinds: ['rebalance'] })).verdict).toBe('pass')
  })
})

describe('a search', () => {
  const TWO_BUGS = `exitOnCrash()
    const publish = async (topic, { key }) => { await null; await producer.send({ topic, messages: [{ key, value: '' }] }) }
    async function bill({ message: order }) {
      await publish('invoices', order).catch(() => {})
      await publish('receipts', order).catch(() => {})
      await producer.send({ topic: 'audit', acks: 1, messages: [{ key: order.key, value: '' }] })
    }
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await consumer.run({ eachMessage: bill })`
  const scenario = { expect: { output: '*', guarantee: 'at-least-once' } } as const
  const options = {
    kinds: ['fatal-error', 'leader-loss'],
    sample: 3,
    shrink: 0,
    quick: true,
  } as const
  const listGroups = ({ violations }: RunReport) =>
    violations!.map(({ violation, isAccepted }) => [violation.cause, violation.line, isAccepted])

  it(
    'continues after a violation, prints each cause and line at once, and can repeat each',
    CORE,
    async () => {
      const events: ScenarioEvent[] = []
      const { run } = service(TWO_BUGS, scenario)
      const report = await run({ ...options, jobs: 2, onProgress: (event) => events.push(event) })

      expect(report.search).toMatchObject({ isComplete: true })
      expect(listGroups(report)).toEqual([
        ['ignored-send-error', 'app.mjs:2 (called from app.mjs:4)', false],
        ['ignored-send-error', 'app.mjs:2 (called from app.mjs:5)', false],
        ['weak-acks', 'app.mjs:6', false],
      ])
      expect(events.filter(({ kind }) => kind === 'violation')).toHaveLength(3)
      expect(textOf(report)).toContain('Violation: weak-acks, at app.mjs:6')

      const [, replay] = /replay: '(.*?)'/.exec(report.violations![2]!.rerun)!
      expect(await run({ replay, onOutput: () => undefined })).toMatchObject({
        violation: { cause: 'weak-acks' },
        replay: { difference: null },
      })
    },
  )

  it('lists an accepted cause, and still fails for any other', async () => {
    const { run } = service(TWO_BUGS, scenario)
    const partly = await run(options, { accept: ['ignored-send-error'] })
    expect(partly).toMatchObject({ verdict: 'fail', violation: { cause: 'weak-acks' } })

    const wholly = await run(options, { accept: ['ignored-send-error', 'weak-acks', 'redelivery'] })
    expect(wholly.verdict).toBe('pass')
    expect(listGroups(wholly).map((group) => group[2])).toEqual([true, true, true])
    expect(textOf(wholly)).toContain('Accepted violation: weak-acks, at app.mjs:6')
    expect(wholly.warnings).toContain('The accepted cause redelivery did not occur')
  })

  it('reports the records that a reset has skipped as lost, and not as a stall', async () => {
    const source = `exitOnCrash(); await consumer.subscribe({ topic: 'orders' })
      await consumer.run({ eachMessage: ({ message }) => producer.send(invoice(message)) })`
    const { violations } = await service(source).run({
      kinds: ['app-pause'],
      quick: true,
      sample: 7,
      shrink: 0,
    })

    expect(violations!.map(({ violation }) => violation.cause)).toEqual(['offset-reset'])
  })

  it("hits each point although a server's state changes the number of earlier effects", async () => {
    let starts = 0
    const server = createServer(({ url }, response) =>
      response.end(`${url === '/start' && starts++}`),
    )
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')

    const source = `const get = (path) => fetch(process.env.API + path).then((response) => response.text())
      for (let left = (await get('/start')) % 5; left >= 0; left--) await get('/page')
      ${RELAY}`
    const API = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const report = await service(source, { dependencies: { API } }).run({
      kinds: ['app-kill'],
      quick: true,
    })

    expect(report).toMatchObject({ verdict: 'pass', search: { isComplete: true } })
  })

  it('gives each run other UUIDs if a server keeps the rows of earlier runs', async () => {
    const paths: unknown[] = []
    const server = createServer(({ url }, response) => response.end(`${paths.push(url)}`))
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')

    const source = `await fetch(process.env.API + '/' + crypto.randomUUID()); ${RELAY}`
    const API = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await service(source, { dependencies: { API } }).run({ kinds: ['slow-brokers'], quick: true })

    expect(paths.length).toBeGreaterThan(3)
    expect(new Set(paths).size).toBe(paths.length)
  })

  it('prints the output of a baseline that fails, if the output is wanted', async () => {
    const lines: string[] = []
    const { run } = service(`console.log('the first line'); await consume(() => undefined)`)

    expect((await run({ onOutput: (text) => lines.push(text) })).verdict).toBe('error')
    expect(lines.join('')).toContain('the first line')
  })

  it('labels the quick mode, and says what it left out', async () => {
    const report = await service(RELAY).run({ kinds: ['app-kill'], sample: 3, quick: true })

    expect(report).toMatchObject({ verdict: 'pass', search: { isQuick: true, isComplete: true } })
    expect(textOf(report)).toMatch(
      /in the quick mode[^]*Not tested: [1-9]\d* single faults that repeat .* final restart .* all pairs/,
    )
  })
})
