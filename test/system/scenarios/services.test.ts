// Tests the verdicts for services that do more than copy one topic to another.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, it } from 'vitest'
import { productionFaults, runScenario } from '../../../scenarios/chaos/index.ts'
import type { AppFunction, Scenario, ScheduledFault } from '../../../scenarios/chaos/index.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient, type Properties } from '../../../src/client/index.ts'
import { skipWithout } from '../../support/platform.ts'

type Send = (key: string, value: unknown) => Promise<unknown>
type Handler = (id: number, send: Send) => unknown

const copy: Handler = (id, send) => send(`${id}`, { id })
const GROUP = { 'group.id': 'billing', 'fetch.max.wait.ms': '50' }
const MANUAL = { 'auto.offset.reset': 'earliest', 'enable.auto.commit': 'false' }

function counter(): Handler {
  let count = 0
  return (_, send) => send('total', { count: (count += 1) })
}

function connect(bootstrapServers: string) {
  const client = createClient({ bootstrapServers, ports: realPorts() })
  const producer = client.producer({ 'linger.ms': '0' })
  const send: Send = (key, value) =>
    producer.send({ topic: 'invoices', key, value: JSON.stringify(value) })
  return { client, send }
}

/** Each run gets a new handler. It commits after each batch, unless `mode` says otherwise. */
function service(
  create: () => Handler,
  properties: Properties = {},
  mode: 'commit' | 'no-commit' | 'commit-outputs' | 'share' = 'commit',
): AppFunction {
  return async ({ cluster, signal }) => {
    const { client, send } = connect(cluster.bootstrapServers)
    const handle = create()
    const consumer =
      mode === 'share'
        ? client.shareConsumer(GROUP)
        : client.consumer({ ...GROUP, ...MANUAL, ...properties })
    consumer.subscribe(['orders'])
    while (!signal.aborted) {
      const records = await consumer.poll(50)
      const ids = records.map(({ value }) => (JSON.parse(String(value)) as { id: number }).id)
      const results = await Promise.all(ids.map(async (id) => handle(id, send)))
      if (mode === 'commit-outputs' && 'seek' in consumer) {
        const sent = records.filter((_, index) => results[index] !== false)
        for (const { topic, partition, offset } of sent)
          await consumer.commitSync([{ topic, partition, offset: offset + 1 }])
        continue
      }
      // After a rebalance, the records are delivered again.
      if (ids.length > 0 && mode !== 'no-commit') await consumer.commitSync().catch(() => undefined)
    }
    await client.close()
  }
}

/** Posts each record to the HTTP sink, and retries a rejected request unless `BUG` is set. */
const POSTER = `const kafka = new (require('kafkajs').Kafka)({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), retry: { initialRetryTime: 20 },
})
const consumer = kafka.consumer({ groupId: 'poster', maxWaitTimeInMs: 50, heartbeatInterval: 100 })
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
process.on('SIGTERM', () => consumer.disconnect().finally(() => process.exit()))
consumer.subscribe({ topics: ['orders'], fromBeginning: true }).then(() => consumer.run({
  autoCommit: process.env.BUG !== 'no-commit',
  eachMessage: async ({ message }) => {
    const post = () => fetch(process.env.SINK_URL, { method: 'POST', body: message.value })
    while (!(await post()).ok && process.env.BUG !== 'ignore') {
      if (process.env.BUG === 'stop') consumer.disconnect().then(() => setInterval(() => {}, 1000))
      await require('node:timers/promises').setTimeout(20)
    }
  },
}))`

/** Marks each record as processed before it sends the output. */
const MARKER = `const kafka = new (require('kafkajs').Kafka)({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
const [consumer, producer] = [kafka.consumer({ groupId: 'marker', maxWaitTimeInMs: 50 }), kafka.producer()]
const { existsSync, writeFileSync } = require('node:fs')
producer.connect().then(() => consumer.subscribe({ topics: ['orders'], fromBeginning: true })).then(() => consumer.run({
  eachMessage: async ({ message: { key, value } }) => {
    if (existsSync(process.env.SEEN + '/' + key)) return
    writeFileSync(process.env.SEEN + '/' + key, '')
    await producer.send({ topic: 'invoices', messages: [{ key, value }] })
  },
}))`

const poster = (env: Record<string, string> = {}, instances = 1): Partial<Scenario> => ({
  app: { command: [process.execPath, '-e', POSTER], env, instances },
  expect: { sink: { http: 0 }, guarantee: 'at-least-once' },
})

async function run(change: Partial<Scenario>) {
  const scenario: Scenario = {
    cluster: { brokers: 1 },
    app: service(() => copy),
    input: 'orders',
    faults: [{ fault: 'lost-response', after: 'Produce' }],
    expect: { output: 'invoices', guarantee: 'at-least-once' },
    ...change,
  }
  return (await runScenario(scenario, { shrink: 0 })).runs[0]!
}

/** A fault that triggers the application's bug once. */
function bug() {
  let isArmed = false
  const fault: ScheduledFault = { name: 'Trigger the bug', fault: () => void (isArmed = true) }
  const strikes = (): boolean => isArmed && !(isArmed = false)
  return { faults: [fault], strikes }
}

describe('a service', { timeout: 180_000 }, () => {
  it('cannot hide a loss behind the rows of an earlier run', async ({ expect }) => {
    const { faults, strikes } = bug()
    const rows = Array.from({ length: 1000 }, (_, index) => index)
    const stored: Partial<Scenario> = {
      app: service(() => (id) => strikes() || rows.push(id)),
      faults,
      expect: { sink: () => rows, guarantee: 'exactly-once' },
    }
    expect((await run(stored)).violation).toMatchObject({ kind: 'lost', count: 1 })
    const records = [{ key: '7', value: { id: 7 } }]
    const { error } = await run({ ...stored, input: { topic: 'orders', records } })
    expect(error).toContain('already had the ID "7" before the run')
  })

  const assigning = (assign: (count: number) => string): Partial<Scenario> => {
    const started = Promise.withResolvers<Send>()
    let count = 0
    return {
      input: undefined,
      app: ({ cluster }) => {
        const { client, send } = connect(cluster.bootstrapServers)
        started.resolve(send)
        return () => client.close()
      },
      workload: async () => {
        const id = assign((count += 1))
        return (await started.promise)(id, {}).then(() => id)
      },
      expect: { output: 'invoices', guarantee: 'exactly-once' },
    }
  }

  it('may assign its own IDs to a workload, if they are unique', async ({ expect }) => {
    expect(await run(assigning((count) => `order-${count}`))).toMatchObject({ verdict: 'pass' })
    expect((await run(assigning(() => 'ok'))).error).toContain('assigned IDs must be unique')
  })

  it('that ignores a 503 of the HTTP sink loses records', async ({ expect }) => {
    const { violation } = await run({
      ...poster({ BUG: 'ignore' }),
      faults: [{ fault: 'dependency', target: 'SINK_URL', effect: 503, for: '200ms' }],
    })
    expect(violation).toMatchObject({
      kind: 'lost',
      cause: 'ignored-send-error',
      otherCauses: ['commit-before-processing'],
    })
  })

  it('that never commits is inconclusive, unless that is declared', async ({ expect }) => {
    const app = service(() => copy, {}, 'no-commit')
    const plain = await run({ app, input: { topic: 'orders', keys: 2 } })
    const declared = await run({ app, allowUntested: ['commits'] })
    expect([plain.verdict, declared.verdict]).toEqual(['inconclusive', 'pass'])
    expect(plain.error).toContain('never committed')
  })

  it('that never commits is killed all the same', async ({ expect }) => {
    const { violation } = await run({
      ...poster({ BUG: 'no-commit' }),
      allowUntested: ['commits'],
      faults: [
        {
          fault: 'kill',
          target: 'app',
          before: 'OffsetCommit',
          timeout: '100ms',
          kind: 'app-kill',
          optional: true,
        },
      ],
      expect: { sink: { http: 0 }, guarantee: 'exactly-once' },
    })
    expect(violation).toMatchObject({ kind: 'duplicated', cause: 'redelivery' })
  })

  it('that marks a record as processed too early loses it', async ({ expect, onTestFinished }) => {
    const env = { SEEN: mkdtempSync(join(tmpdir(), 'kafkette-seen-')) }
    onTestFinished(() => rmSync(env.SEEN, { recursive: true }))
    const { violation } = await run({
      app: { command: [process.execPath, '-e', MARKER], env },
      faults: productionFaults({ kinds: ['app-kill'] }),
    })
    expect(violation).toMatchObject({ kind: 'lost', cause: 'marked-before-processing' })
  })

  it('need not commit the records that it filters out, but must not stop', async ({ expect }) => {
    const filter = (limit: number): Partial<Scenario> => ({
      baseline: true,
      timeout: '12s',
      app: service(
        () => {
          let count = 0
          return (id, send) => id % 4 === 0 && (count += 1) <= limit && copy(id, send)
        },
        {},
        'commit-outputs',
      ),
    })
    const correct = await run(filter(Infinity))
    const stopped = await run(filter(15))
    expect(correct).toMatchObject({ verdict: 'pass', error: null })
    expect(stopped.error).toContain('made no progress')
  })

  it('with a retry topic gets its verdict before the timeout', async ({ expect }) => {
    const { faults, strikes } = bug()
    const app: AppFunction = async ({ cluster, signal }) => {
      const { client } = connect(cluster.bootstrapServers)
      const [producer, consumer] = [client.producer(), client.consumer({ ...GROUP, ...MANUAL })]
      consumer.subscribe(['orders', 'retries'])
      while (!signal.aborted) {
        const records = await consumer.poll(50)
        for (const { topic, key, value } of records) {
          if (topic === 'retries' && strikes()) continue
          const fails = topic === 'orders' && Number(String(key)) % 5 === 0
          await producer.send({ topic: fails ? 'retries' : 'invoices', key, value })
        }
        if (records.length > 0) await consumer.commitSync()
      }
      await client.close()
    }
    const { violation } = await run({ app, faults, topics: { retries: {} }, timeout: '10m' })
    expect(violation).toMatchObject({ kind: 'lost', count: 1 })
  })

  it('commits past a skipped record before a rebalance can deliver it again', async ({
    expect,
  }) => {
    const { faults, strikes } = bug()
    const autoCommit = {
      'enable.auto.commit': 'true',
      'auto.commit.interval.ms': '3000',
      'heartbeat.interval.ms': '100',
    }
    const { violation } = await run({
      app: service(() => (id, send) => strikes() || copy(id, send), autoCommit, 'no-commit'),
      faults: [
        { ...faults[0]!, kind: 'skip', for: '300ms' },
        { fault: 'rebalance', kind: 'rebalance' },
      ],
    })
    expect(violation).toMatchObject({ kind: 'lost', count: 1 })
  })

  it('that writes to a topic and a sink is not killed for an early commit', async ({ expect }) => {
    const env = { SEEN: mkdtempSync(join(tmpdir(), 'kafkette-seen-')) }
    const { faults, verdict } = await run({
      app: { command: [process.execPath, '-e', MARKER], env },
      faults: [
        { fault: 'kill-if-ahead', optional: true },
        { fault: 'slow-brokers', delayMs: 5 },
      ],
      expect: [
        { output: 'invoices', guarantee: 'at-least-once' },
        { sink: () => readdirSync(env.SEEN), guarantee: 'at-least-once' },
      ],
    }).finally(() => rmSync(env.SEEN, { recursive: true }))
    expect([verdict, faults[0]?.firedMs]).toEqual(['pass', null])
  })

  it('with a slow second stage has both stages in its baseline', async ({ expect }) => {
    const app: AppFunction = async (context, run) => {
      const { client } = connect(context.cluster.bootstrapServers)
      const producer = client.producer()
      // The broker delays each Fetch response, as a delay topic would.
      const slow = { 'fetch.min.bytes': '1000000', 'fetch.max.wait.ms': '4000' }
      const consumer = client.consumer({ 'group.id': 'mailer', ...MANUAL, ...slow })
      consumer.subscribe(['invoices'])
      const first = service(() => copy)(context, run)
      while (!context.signal.aborted) {
        const records = await consumer.poll(50)
        await Promise.all(
          records.map(({ key, value }) => producer.send({ topic: 'mails', key, value })),
        )
        if (records.length > 0) await consumer.commitSync()
      }
      await Promise.all([first, client.close()])
    }
    const { baseline, error } = await run({
      app,
      topics: { invoices: {} },
      expect: { output: '*', guarantee: 'at-least-once' },
    })
    expect(error).toBeNull()
    expect(baseline).toEqual([
      'Of 120 inputs, 120 had 1 output in "invoices" and 1 output in "mails"',
    ])
  })

  it('whose aggregate counts an aborted record fails', async ({ expect }) => {
    const { violation } = await run({
      app: service(counter),
      faults: [{ fault: 'aborted-input' }],
      expect: { output: 'invoices', guarantee: 'final-value' },
    })
    expect(violation).toMatchObject({ kind: 'wrong-value', cause: 'read-uncommitted' })
  })

  it('with two instances survives a pause and a rolling restart', async ({ expect }) => {
    skipWithout('POSIX signals')

    const faults = productionFaults({ kinds: ['app-pause', 'app-restart'] })
    const { coverage, ...result } = await run({ ...poster({}, 2), faults })
    expect(result).toMatchObject({ verdict: 'pass', error: null })
    expect(coverage?.filter(({ fired }) => fired === 0)).toEqual([])
  })

  it('whose client hangs after AddOffsetsToTxn is restarted, with a warning', async ({
    expect,
  }) => {
    const hang: ScheduledFault = {
      // kafkajs looks up the group coordinator between the two requests.
      name: 'Withhold a response',
      kind: 'hang',
      fault: (k) =>
        new Promise<void>((resolve) => {
          let isHeld = false
          k.observe({
            api: 'FindCoordinator',
            onRequest: ({ body }) => {
              if (isHeld || body.keyType !== 0) return undefined
              isHeld = true
              resolve()
              return new Promise(() => undefined)
            },
          })
        }),
    }
    const app = [process.execPath, 'examples/chaos/offsets-outside-transaction/fixed.mjs']
    const { verdict, warnings } = await run({ app, faults: [hang] })
    expect(warnings).toContainEqual(expect.stringContaining('hung after AddOffsetsToTxn'))
    expect(verdict).toBe('pass')
  })

  it('that is a function may reject after a fatal error', async ({ expect }) => {
    const faults = productionFaults({ kinds: ['fatal-error'] })
    expect(await run({ faults })).toMatchObject({ verdict: 'pass', crashes: 2 })
  })

  it('that ignores a failed dead letter loses records', async ({ expect }) => {
    const app: AppFunction = (context, run) => {
      const { client } = connect(context.cluster.bootstrapServers)
      const letters = client.producer({ 'linger.ms': '0' })
      const handle: Handler = (id, send) =>
        send(`${id}`, { id }).catch(() =>
          letters.send({ topic: 'orders.dlt', key: `${id}`, value: '' }).catch(() => undefined),
        )
      return Promise.resolve(service(() => handle)(context, run)).finally(() => client.close())
    }
    const { violation } = await run({
      app,
      faults: [
        {
          fault: 'error',
          api: 'Produce',
          topic: '*',
          error: 'TOPIC_AUTHORIZATION_FAILED',
          for: '5s',
        },
      ],
      expect: { output: 'invoices', guarantee: 'at-least-once', deadLetters: ['orders.dlt'] },
    })
    expect(violation).toMatchObject({ kind: 'lost', cause: 'ignored-send-error' })
  })

  it('whose consumer stops is stalled', async ({ expect }) => {
    const faults: ScheduledFault[] = [
      { fault: 'dependency', target: 'SINK_URL', effect: 503, for: '100ms', kind: 'http-error' },
    ]
    const { violation } = await run({ ...poster({ BUG: 'stop' }), faults, timeout: '10s' })
    expect(violation).toMatchObject({ kind: 'stalled', cause: 'consumer-stopped' })
  })

  it.for([
    ['a share group', service(() => copy, {}, 'share')],
    ['a KIP-848 group', service(() => copy, { 'group.protocol': 'consumer' })],
  ] as const)('in %s survives a rebalance and lost responses', async ([, app], { expect }) => {
    const properties = Object.fromEntries(
      ['consumer', 'share'].flatMap((type) => [
        [`group.${type}.min.heartbeat.interval.ms`, 100],
        [`group.${type}.heartbeat.interval.ms`, 100],
      ]),
    )
    const faults = productionFaults({ kinds: ['rebalance', 'lost-response'] })
    expect(await run({ app, faults, cluster: { brokers: 1, properties } })).toMatchObject({
      verdict: 'pass',
      coverage: [
        { kind: 'lost-response', fired: 2 },
        { kind: 'rebalance', fired: 1 },
      ],
    })
  })
})
