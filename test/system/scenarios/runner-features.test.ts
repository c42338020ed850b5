// The parts of `defineScenario` beyond one application on one cluster.
import { describe, it } from 'vitest'
import {
  compareRecords,
  defineScenario,
  formatJUnit,
  formatReport,
  leaderOf,
  runScenario,
} from '../../../scenarios/chaos/index.ts'
import type {
  AppFunction,
  Scenario,
  ScenarioEvent,
  ScheduledFault,
} from '../../../scenarios/chaos/index.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient } from '../../../src/client/index.ts'

/** Writes to `orders` with acks=all, one record at a time. */
const writer: AppFunction = async ({ cluster: { bootstrapServers }, signal }) => {
  const client = createClient({ bootstrapServers, ports: realPorts() })
  const producer = client.producer({ 'linger.ms': '10' })
  while (!signal.aborted) await producer.send({ topic: 'orders', value: 'a' })
  await client.close()
}

const BASE: Scenario = {
  cluster: { brokers: 1 },
  topics: { orders: { partitions: 1 } },
  app: writer,
  faults: [{ name: 'Nothing happens', fault: () => undefined }],
  expect: { name: 'no loss', check: (k) => k.check.noAckedLoss() },
}

async function run(change: Partial<Scenario>) {
  return (await runScenario({ ...BASE, ...change }, { shrink: 0 })).runs[0]!
}

describe('the functions of a scenario', () => {
  it('share the state of their own run, and report figures', async ({ expect }) => {
    const calls: string[] = []
    const report = await runScenario(
      {
        cluster: { brokers: 1, security: { users: { shop: 'top-secret' } } },
        setup: (_, { seed }) => ({ note: (name: string) => void calls.push(`${name} ${seed}`) }),
        app: async ({ cluster }, { state }) => {
          const config = cluster.clientConfig('kafkajs', { user: 'shop' })
          const admin = new (await import('kafkajs')).Kafka(config).admin()
          await admin.listTopics()
          return () => admin.disconnect().then(() => state.note('stop'))
        },
        ready: (_, { state }) => state.note('ready'),
        faults: [{ name: 'Note', fault: (_, { state }) => state.note('fault') }],
        settle: (_, { state }) => state.note('settle'),
        expect: { name: 'note', check: (_, { state }) => state.note('check') },
        figures: (_, { seed }) => ({
          seed,
          password: 'top-secret',
          Rows: [{ a: 1 }, { b: 'two' }],
        }),
        teardown: (_, { state }) => state.note('teardown'),
      },
      { runs: 2 },
    )
    const order = ['ready', 'fault', 'stop', 'settle', 'check', 'teardown']
    expect(calls).toEqual([1, 2].flatMap((seed) => order.map((name) => `${name} ${seed}`)))
    expect(report.runs[1]!.figures).toMatchObject({ seed: 2, Rows: [{ a: 1 }, { b: 'two' }] })
    expect(formatReport(report)).toMatch(/seed +│ 2[^]*Rows:[^]*│ a │ b +│[^]*two/)
    expect(JSON.stringify(report)).not.toContain('top-secret')
  })

  const fail = (): never => {
    throw new Error('broken')
  }
  const rejects = (): unknown => Promise.reject(new Error('broken'))
  const returning = (result: unknown) => ({ expect: { name: 'a', check: () => result } })

  it.for<[string, Partial<Scenario>, string]>([
    ['setup', { setup: fail }, '"setup" threw: broken'],
    ['settle', { settle: fail }, '"settle" threw: broken'],
    ['teardown', { teardown: fail }, '"teardown" threw: broken'],
    ['an unhealthy application', { ready: () => false }, '"ready" returned false'],
    ['an unsettled run', { settle: () => Promise.resolve(false) }, '"settle" returned false'],
    ['an uncalled check', returning(fail), 'check "a" returned a function'],
    ['a returned error', returning(new Error('broken')), 'check "a" returned an error'],
    ['a comparison', returning(compareRecords(['a'], [])), 'the result of compareRecords'],
    ['an observer', { setup: (k) => k.observe({ onRequest: fail }) }, 'an observer threw'],
    ['an unfired fault', { setup: (k) => k.fault({ api: 'EndTxn', silence: true }) }, 'EndTxn'],
    ['a bigint', { figures: () => ({ end: 1n as never }) }, 'figures().end: expected a finite'],
    [
      'an asynchronous event listener',
      { setup: (k, { onEvent }) => (onEvent(rejects), k.topic()) },
      'broken',
    ],
    ['an event listener', { setup: (k, { onEvent }) => (onEvent(fail), k.topic()) }, 'broken'],
    ['a figure', { figures: () => ({ rate: NaN }) }, 'scenario.figures().rate: expected a finite'],
    ['an alias', { ready: (_, { cluster }) => cluster('west') }, 'the aliases are primary'],
    ['a link', { ready: (_, { link }) => link() }, 'scenario.links[0] does not exist'],
    ['a hanging setup', { setup: () => new Promise(() => {}), timeout: 50 }, '"setup" did not'],
  ])('end the run with an error for %s', async ([, change, message], { expect }) => {
    expect(await run(change)).toMatchObject({
      verdict: 'error',
      error: expect.stringContaining(message),
    })
  })
})

it('names a check or fault that outlasts the timeout', async ({ expect }) => {
  const texts: string[] = []
  let release = (): void => undefined
  const wait = () => new Promise<void>((resolve) => (release = resolve))
  const onProgress = ({ text }: ScenarioEvent): void => {
    if (!text.startsWith('Still')) return
    texts.push(text)
    release()
  }
  const slow = { faults: [{ name: 'a', fault: wait }], expect: { name: 'b', check: wait } }
  const { verdict } = await runScenario({ ...BASE, ...slow, timeout: '10s' }, { onProgress })
  expect([verdict, ...texts]).toEqual([
    'pass',
    'Still waiting for the fault "a" after 10 s',
    'Still waiting for the check "b" after 10 s',
  ])
})

it('reports progress as typed events', async ({ expect }) => {
  const events: ScenarioEvent[] = []
  const faults: ScheduledFault[] = [{ fault: 'pause', target: 1, for: 0 }]
  const { runs } = await runScenario(
    { ...BASE, faults, settle: (_, { log }) => log('Done') },
    { seed: 5, onProgress: (event) => events.push(event) },
  )
  expect(events).toMatchObject([
    { kind: 'run-started', seed: 5, atMs: null },
    { kind: 'cluster-started', alias: 'primary' },
    { kind: 'app-running' },
    { kind: 'fault', fault: 1, step: 'injected', broker: 1 },
    { kind: 'fault', fault: 1, step: 'undone', broker: 1 },
    { kind: 'checking' },
    { kind: 'log', text: 'Done' },
  ])
  const { firedMs, undoneMs, endedMs } = runs[0]!.faults[0]!
  expect(firedMs! <= undoneMs! && undoneMs! <= endedMs!).toBe(true)
})

it('loses records in each unreplicated kill of one broker', async ({ expect }) => {
  const kill: ScheduledFault = { fault: 'kill', target: 'replica(orders-0,0)', unreplicated: true }
  const { figures } = await run({
    cluster: {},
    faults: [kill, kill],
    figures: (k) => ({
      truncations: k
        .events({ kind: 'replica.truncated' })
        .filter(({ fields }) => fields.topic === 'orders' && fields.to < fields.from).length,
    }),
  })
  expect(figures?.['truncations']).toBeGreaterThanOrEqual(2)
})

describe('negative controls', () => {
  const scenario = defineScenario({
    ...BASE,
    setup: (): unknown => 'good',
    expect: [
      { name: 'good', check: (_, { state }) => state === 'good' },
      { name: 'other', check: (_, { state }) => state !== 'other' },
    ],
  })
  const check = (setup: Scenario['setup'], mustFail: string, runs = 1) =>
    runScenario(
      {
        ...scenario,
        negativeControls: [{ name: 'defect', change: { setup }, mustFail: [mustFail] }],
      },
      { negativeControls: true, runs },
    )

  it('pass if they fail as expected for one of the seeds', async ({ expect }) => {
    const report = await check((_, { seed }) => (seed === 2 ? 'bad' : 'good'), 'good', 3)
    expect(report).toMatchObject({ verdict: 'pass', runs: [{ seed: 2, verdict: 'fail' }] })
    expect(formatReport(report)).toMatch(/^ok {3}Negative control "defect", seed 2\n/)
    expect(formatJUnit(report)).toContain('tests="1" failures="0" errors="0"')
    for (const format of [formatReport, formatJUnit]) {
      expect(format(report)).toContain('failed: it returned false')
    }
  })

  const twin = { name: 'good', check: () => true }
  it.for<[Partial<Scenario>, string, string]>([
    [{}, 'good', '"change" is empty'],
    [{ expect: [twin, twin] }, 'good', '"good" in "mustFail" is ambiguous'],
    [{ expect: { ...twin, name: 'lost' } }, 'lost', '"lost" in "mustFail" is ambiguous'],
  ])('are rejected if they could prove nothing: %#', ([change, name, message], { expect }) => {
    const negativeControls = [{ name: 'defect', change, mustFail: [name] }]
    expect(() => defineScenario({ ...scenario, negativeControls })).toThrow(message)
  })

  it.for<[string, Scenario['setup'], string, string, string]>([
    ['pass', () => 'good', 'fail', 'but it passed', 'failures="1"'],
    ['fail another check', () => 'bad', 'fail', 'but it failed "good"', 'failures="1"'],
    [
      'cannot run',
      () => Promise.reject(new Error('no')),
      'error',
      '"setup" threw: no',
      'errors="1"',
    ],
  ])('do not pass if they %s', async ([, setup, verdict, text, xml], { expect }) => {
    const report = await check(setup, 'other')
    expect(report.verdict).toBe(verdict)
    expect(formatReport(report)).toContain(text)
    expect(formatJUnit(report)).toContain(xml)
  })
})

describe('linked clusters', () => {
  const linked: Partial<Scenario> = {
    app: undefined,
    clusters: { backup: { brokers: 1 } },
    links: [{ topics: ['orders'] }],
    input: 'orders',
    expect: { output: 'primary.orders', cluster: 'backup', guarantee: 'ordered' },
  }

  it('compare a remote topic with the input', async ({ expect }) => {
    const outage: ScheduledFault = {
      name: 'The link is cut',
      for: '200ms',
      fault: (_, { link }) => (link().cut(), () => link().heal()),
    }
    expect(await run({ ...linked, faults: [outage] })).toMatchObject({
      verdict: 'pass',
      checks: [{ name: 'ordered delivery to "primary.orders" on backup', passed: true }],
    })
  })

  it('fail if records never arrive', async ({ expect }) => {
    const input = {
      topic: 'orders',
      records: ['a', 'b', 'c', 'd'].map((key) => ({ key, value: '' })),
    }
    const faults: ScheduledFault[] = [
      { name: 'The link stops', fault: (_, { link }) => link().stop() },
      { name: 'More input', fault: () => undefined },
    ]
    const { verdict, checks } = await run({ ...linked, input, faults, timeout: '10s' })
    expect([verdict, checks[0]?.passed]).toEqual(['fail', false])
  })

  it('do not mistake MirrorMaker for the application', async ({ expect }) => {
    const { error } = await run({ ...linked, app: () => undefined, timeout: '2s' })
    expect(error).toContain('the application did not connect')
  })
})

describe("the cluster's own faults", () => {
  const cluster = { timing: 'fast' } as const

  it('wipe-disk restarts a leader, which replicates its records again', async ({ expect }) => {
    const { faults, ...result } = await run({
      cluster,
      faults: [{ fault: 'wipe-disk', target: leaderOf('orders', 0) }],
      figures: (k) => ({ running: k.brokers.filter(({ isRunning }) => isRunning).length }),
    })

    expect(result).toMatchObject({ verdict: 'pass', error: null, figures: { running: 3 } })
    expect(faults[0]!.description).toMatch(/^Kill the leader of orders-0 and erase its disk/)
    expect(faults[0]!.undoneMs).toBeGreaterThan(faults[0]!.firedMs!)
  })

  it('reassign-topic moves the topic that is its target', async ({ expect }) => {
    const result = await run({
      cluster,
      faults: [{ fault: 'reassign-topic', target: 'orders', params: { replicas: '3 2 1' } }],
      figures: async (k) => {
        const [topic] = await k.admin.topics.describeByMetadata(['orders'])
        return { replicas: topic!.partitions[0]!.replicas.join(' ') }
      },
    })

    expect(result).toMatchObject({ verdict: 'pass', error: null, figures: { replicas: '3 2 1' } })
    expect(result.faults[0]!.description).toBe('Move topic "orders" to brokers 3, 2, 1')
  })

  it('report why they did not apply', async ({ expect }) => {
    const { faults } = await run({
      cluster: { brokers: 3 },
      topics: { orders: { partitions: 3, replicationFactor: 1 } },
      faults: [{ fault: 'replace-broker', target: 1, optional: true }],
    })

    expect(faults[0]!.missed).toContain('broker 1 has the only replica of')
  })
})

describe('disk and clock faults', () => {
  const target = leaderOf('orders', 0)

  it.for<ScheduledFault>([
    { fault: 'disk-full', target },
    { fault: 'failing-write', target },
    { fault: 'log-dir-failure', target, params: { index: 1 } },
  ])('$fault takes the leader down, and is undone', async (fault, { expect }) => {
    const { faults, ...result } = await run({
      cluster: { timing: 'fast' },
      faults: [{ ...fault, for: '100ms' } as ScheduledFault],
      figures: (k) => ({
        died: k
          .events({ kind: 'broker.died' })
          .map(({ node }) => node)
          .join(),
        running: k.brokers.filter(({ isRunning }) => isRunning).length,
      }),
    })
    const figures = { died: `broker-${faults[0]!.broker}`, running: 3 }
    expect(result).toMatchObject({ verdict: 'pass', error: null, figures })
  })

  it('clock-skew shifts the append times for its duration', async ({ expect }) => {
    const day = 86_400_000
    const { figures } = await run({
      topics: { orders: { partitions: 1, configs: { 'message.timestamp.type': 'LogAppendTime' } } },
      faults: [{ fault: 'clock-skew', before: 'Produce', params: { ms: day }, for: '2s' }],
      settle: (k) => k.produce('orders', ['last']),
      figures: async (k) => {
        const isAhead = (await k.read('orders')).map(({ timestampMs }) => timestampMs > Date.now())
        return { some: String(isAhead.includes(true)), last: String(isAhead.at(-1)) }
      },
    })
    expect(figures).toEqual({ some: 'true', last: 'false' })
  })
})
