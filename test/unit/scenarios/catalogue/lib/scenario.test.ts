// Tests the building blocks of a scenario: times, plans, expectations, the timeline and seeds.
import { describe, expect, it } from 'vitest'
import type { HistoryEntry } from '../../../../../scenarios/simulator/history/history.ts'
import type { SendOperation } from '../../../../../scenarios/simulator/history/operation.ts'
import { validatePlan } from '../../../../../scenarios/simulator/plan/validate-plan.ts'
import { PROBES } from '../../../../../scenarios/simulator/probes/index.ts'
import { PLANS } from '../../../../../scenarios/catalogue/catalogue.ts'
import type { Evidence, ObservedEvent } from '../../../../../scenarios/catalogue/lib/evidence.ts'
import {
  ackedBy,
  isrSize,
  leaderChange,
  LOSES_NOTHING,
  losesAcked,
  showsSend,
  sometimes,
  within,
} from '../../../../../scenarios/catalogue/lib/expectation.ts'
import { STANDARD_FIGURES } from '../../../../../scenarios/catalogue/lib/figures.ts'
import { jittered } from '../../../../../scenarios/catalogue/lib/jitter.ts'
import {
  at,
  c3,
  leaderOf,
  producers,
  topic,
} from '../../../../../scenarios/catalogue/lib/plan-builders.ts'
import { verdictOf } from '../../../../../scenarios/catalogue/lib/plan-verdict.ts'
import type { RunResult } from '../../../../../scenarios/simulator/run/run-result.ts'
import { scenario } from '../../../../../scenarios/catalogue/lib/scenario.ts'
import { timelineOf } from '../../../../../scenarios/catalogue/lib/timeline.ts'

const fault = at('2s', 'kill', leaderOf('t', 0), { until: '6s' })
const example = scenario('example', {
  section: 'A',
  number: 0,
  summary: '',
  lesson: '',
  modes: ['sim'],
  cluster: c3(),
  topics: [topic('t')],
  workload: [producers(2)],
  faults: [fault],
  expect: [sometimes('isr.shrunk')],
  invariants: ['acknowledged-writes-survive'],
})

function send(
  atMs: number,
  kind: HistoryEntry['kind'],
  more: Partial<SendOperation>,
): HistoryEntry {
  const operation: SendOperation = {
    op: 'send',
    topic: 't',
    partition: 0,
    value: `v${atMs}`,
    key: null,
    acks: -1,
    idempotent: true,
    producerId: 1,
    producerEpoch: 0,
    ...more,
  }
  return { index: 0, atMs, process: 'producer-1', kind, of: 0, operation }
}

function observed(
  atMs: number,
  kind: string,
  fields: ObservedEvent['event']['fields'],
): ObservedEvent {
  return {
    atMs,
    event: { atMs, node: 'b1', kind, fields: { topic: 't', partition: 0, ...fields } },
  }
}

function evidence(given: Partial<Evidence>): Evidence {
  const fired = [{ row: fault, node: 'b1', atMs: 3000, isIdle: false }]
  const plan = example.plan(1)
  return {
    mode: 'sim',
    plan,
    history: [],
    events: [],
    fired,
    probes: {},
    isFinalReadComplete: true,
    ...given,
  }
}

describe('a scenario definition', () => {
  it('rejects a scenario that cannot fail', () => {
    const definition = { ...example, cluster: c3(), topics: [topic('t')], workload: [producers(1)] }
    expect(() => scenario('x', { ...definition, expect: [], figures: [] })).toThrow(
      'needs at least one expectation',
    )
    const negativeControls = [{ name: 'any', description: '' }]
    expect(() => scenario('x', { ...definition, negativeControls })).toThrow(
      'needs mustFail or mustShow',
    )
  })

  it.each(PLANS.map((each) => [each.name, each] as const))(
    '%s has a plan that can be carried out, and asks for probes that exist',
    (name, each) => {
      expect(() => validatePlan(each.plan(1))).not.toThrow()
      expect(each.plan(7)).toMatchObject({ name, seed: 7 })
      const known = new Set(PROBES.map((probe) => `sometimes ${probe.name}`))
      const asked = each.expect.filter((one) => one.name.startsWith('sometimes '))
      expect(asked.filter((one) => !known.has(one.name))).toEqual([])
    },
  )

  it('shifts faults deterministically and keeps their duration', () => {
    const moved = jittered(example.plan(5))
    expect(moved).toEqual(jittered(example.plan(5)))
    const [first] = moved.faults
    expect(first!.untilMs! - first!.atMs).toBe(4000)
    expect(Math.abs(first!.atMs - 2000)).toBeLessThanOrEqual(600)
    const times = [1, 2, 3, 4, 5].map((seed) => jittered(example.plan(seed)).faults[0]!.atMs)
    expect(new Set(times).size).toBeGreaterThan(1)
  })

  it('keeps the order of starts and ends when it shifts faults', () => {
    const faults = [
      at(0, 'pause', 'b1', { until: 2050 }),
      at(2000, 'kill', 'b2', { until: 2100 }),
      at(2200, 'kill', 'b3', { until: 9000 }),
    ]
    for (let seed = 1; seed <= 50; seed += 1) {
      const [a, b, c] = jittered({ ...example.plan(seed), faults }).faults
      const times = [0, a!.atMs, b!.atMs, a!.untilMs!, b!.untilMs!, c!.atMs, c!.untilMs!]
      expect(times).toEqual(times.toSorted((x, y) => x - y))
    }
  })
})

describe('an expectation', () => {
  it('counts the hits of a probe, and skips it for Apache Kafka', () => {
    const probe = sometimes('isr.shrunk')
    expect(probe.judge(evidence({ probes: { 'isr.shrunk': 2 } }))).toMatchObject({ isMet: true })
    expect(probe.judge(evidence({}))).toMatchObject({ isMet: false })
    expect(probe.judge(evidence({ mode: 'kafka' }))).toMatchObject({ isMet: null })
  })

  it('requires a new leader within the limit', () => {
    const soon = within('1s', leaderChange('t', 0))
    const before = observed(100, 'partition.leader-changed', {
      leader: 1,
      leaderEpoch: 3,
      isr: [1],
    })
    const old = observed(3100, 'partition.leader-changed', { leader: 1, leaderEpoch: 3, isr: [1] })
    const none = observed(3200, 'partition.leader-changed', {
      leader: -1,
      leaderEpoch: 4,
      isr: [1],
    })
    const next = observed(3900, 'watch.partition', { leader: 2, leaderEpoch: 5, isr: [2] })
    const late = observed(4500, 'watch.partition', { leader: 2, leaderEpoch: 5, isr: [2] })
    expect(soon.judge(evidence({ events: [before, old, none, next] }))).toEqual({
      isMet: true,
      detail: 'after 900 ms',
    })
    expect(soon.judge(evidence({ events: [before, late] })).isMet).toBe(false)
    expect(soon.judge(evidence({ mode: 'real', events: [before, late] }))).toEqual({
      isMet: true,
      detail: 'after 1500 ms (mode real allows 3000 ms)',
    })
    expect(soon.judge(evidence({ events: [before, old] }))).toMatchObject({ detail: 'never' })
    expect(soon.judge(evidence({ fired: [] }))).toEqual({
      isMet: false,
      detail: 'no fault applied',
    })
  })

  it('measures ISR sizes and acknowledgements from a time in the chaos phase', () => {
    const events = [observed(5000, 'partition.isr-shrunk', { isr: [1, 2], leaderEpoch: 3 })]
    const history = [send(2000, 'ok', {}), send(6500, 'ok', { acks: 1 }), send(7000, 'ok', {})]
    expect(within('3s', isrSize('t', 0, 2)).judge(evidence({ events })).isMet).toBe(true)
    expect(within('3s', isrSize('t', 0, 1)).judge(evidence({ events })).isMet).toBe(false)
    const acked = within('1s', ackedBy('t', 0), { after: '5s' })
    expect(acked.judge(evidence({ history }))).toMatchObject({ detail: 'after 1000 ms' })
  })

  it('requires a send with the given outcome', () => {
    const refused = showsSend('refused', ({ operation }) => operation.error === 'X')
    expect(refused.judge(evidence({ history: [send(1, 'fail', { error: 'X' })] })).isMet).toBe(true)
    expect(refused.judge(evidence({ history: [send(1, 'invoke', { error: 'X' })] })).isMet).toBe(
      false,
    )
  })
})

describe('the timeline', () => {
  it('lists each change in the chaos phase once, with the state of the partition', () => {
    const led = { leader: 1, leaderEpoch: 0, isr: [1, 2, 3] }
    const next = { leader: 2, leaderEpoch: 1, isr: [3, 2] }
    const rows = timelineOf(
      evidence({
        events: [
          observed(200, 'partition.leader-changed', led),
          observed(2900, 'partition.high-watermark', { leaderEpoch: 0, highWatermark: 40 }),
          observed(4500, 'partition.leader-changed', next),
          observed(4501, 'partition.leader-changed', next),
          observed(4502, 'watch.partition', led),
          observed(7100, 'replica.truncated', { from: 44, to: 40 }),
        ],
        history: [
          send(3500, 'info', { error: 'TIMEOUT' }),
          send(3600, 'info', { error: 'TIMEOUT' }),
        ],
      }),
      { topic: 't', partition: 0 },
    )
    expect(rows.map(({ atMs, text }) => `${atMs} ${text}`)).toEqual([
      '2000 Fault kill: b1 [leader(t-0)] was killed',
      '2500 Client producer-1 got TIMEOUT with acks=all (first of 2)',
      '3500 Broker 2 leads t-0 in epoch 1 with ISR 2, 3',
      '6000 Fault kill on b1 ended',
      '6100 Node b1 truncated 4 divergent records from t-0',
    ])
    expect(rows[0]!.state).toEqual({ leader: 1, epoch: 0, isr: [1, 2, 3], highWatermark: 40 })
    expect(rows[2]!.state).toMatchObject({ leader: 2, epoch: 1, isr: [2, 3] })
  })

  it('counts lost and duplicated records', () => {
    const read = (values: readonly string[]): HistoryEntry => ({
      index: 0,
      atMs: 9000,
      process: 'final',
      kind: 'ok',
      of: 0,
      operation: {
        op: 'poll',
        topic: 't',
        partition: 0,
        position: 0,
        isolation: 'read_uncommitted',
        isFirst: true,
        purpose: 'final',
        records: values.map((value, offset) => ({ offset, value, key: null })),
      },
    })
    const history = [send(1, 'ok', {}), send(2, 'ok', {}), send(3, 'fail', {}), read(['v1', 'v1'])]
    const figures = STANDARD_FIGURES.map((each) => [each.name, each.value(evidence({ history }))])
    expect(Object.fromEntries(figures)).toMatchObject({
      acknowledged: 2,
      rejected: 1,
      'read back': 2,
      lost: 1,
      duplicated: 1,
    })
  })
})

describe('a run that did not recover', () => {
  it('shows neither a loss nor its absence', () => {
    const unread = evidence({ history: [send(1, 'ok', {})], isFinalReadComplete: false })
    const lost = STANDARD_FIGURES.find(({ name }) => name === 'lost')!

    expect(lost.value(unread)).toBe('unknown')
    expect(losesAcked().judge(unread).isMet).toBe(false)
    expect(LOSES_NOTHING.judge(unread).isMet).toBe(false)
  })

  it.each([
    ['stuck', 900, /^no leader\. The run stalled for up to 900 ms/],
    ['stuck', 40, /^no leader$/],
    ['fail', 900, /^no leader$/],
  ])('explains the result %s after a stall of %i ms', (verdict, longestStallMs, reason) => {
    const result = { verdict, longestStallMs, reason: 'no leader' } as RunResult

    expect(verdictOf(example, result, [], 'real')).toMatchObject({
      verdict: 'fail',
      reason: expect.stringMatching(reason),
    })
  })
})
