// Injects each kind of failure into an otherwise healthy run, and checks the verdict.
import { describe, expect, it } from 'vitest'
import { invariantCode } from '../../../../../scenarios/simulator/invariants.ts'
import { ConfigError } from '../../../../../src/base/errors.ts'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import { drive, runPlan, runPlanAsync } from '../../../../../scenarios/simulator/run/run-plan.ts'
import type { RunResult } from '../../../../../scenarios/simulator/run/run-result.ts'
import { SimRun } from '../../../../../scenarios/simulator/run/sim-run.ts'
import { chaosPlan } from '../../../../support/simulator/chaos-plan.ts'

const TROUBLE_AT_US = 4_000_000
const short = chaosPlan({ chaosMs: 3000 })

/** Runs the plan and calls `trouble` after four seconds. */
function runWith(
  trouble: (run: SimRun) => void,
  plan = short,
  { keepGoing = false } = {},
): RunResult {
  const run = new SimRun(plan, {
    probes: [],
    keepGoing,
    onEvent: null,
  })
  run.world.scheduler.after(TROUBLE_AT_US, 'trouble', () => trouble(run))
  return drive(run)
}

describe('a run', () => {
  it('fails with CRASH if a node throws, and keeps the stack out of the trace', () => {
    const result = runWith(({ world }) => {
      world.node('b1').ports.clock.after(5, 'bug', () => {
        throw new RangeError('a bug in the broker')
      })
    })
    expect(result).toMatchObject({ verdict: 'fail', invariant: 'CRASH', atMs: 4005 })
    expect(result.reason).toContain('RangeError: a bug in the broker')
    expect(result.reason).toContain('run-plan.test.ts')
  })

  it('fails at once if a state check fails', () => {
    const result = runWith(({ backend }) => {
      for (const view of backend.cluster.views.values()) {
        const partition = view.partition('t-0')
        if (partition?.isLeader === true) partition.log.truncateTo(0)
      }
    })
    expect(result.verdict).toBe('fail')
    expect(invariantCode(result.invariant ?? '')).toMatch(/^[RDPQ]\d+$/)
    expect(result.virtualMs).toBeLessThan(6000)
    expect(result.outcomes).toEqual([])
  })

  it('continues after a violation with keepGoing, and lists every violated invariant', () => {
    const cut = ({ backend }: SimRun): void => {
      for (const view of backend.cluster.views.values()) view.partition('t-0')?.log.truncateTo(0)
    }
    const first = runWith(cut)
    expect(first.broken).toEqual([first.invariant])
    const all = runWith(cut, short, { keepGoing: true })
    expect(all.invariant).toBe(first.invariant)
    expect(all.atMs).toBe(first.atMs)
    expect(all.virtualMs).toBeGreaterThan(first.virtualMs)
    expect(all.broken[0]).toBe(first.invariant)
    expect(all.broken.length).toBeGreaterThan(1)
    expect(new Set(all.broken).size).toBe(all.broken.length)
  })

  it('fails if the history has a record that was never sent', () => {
    const result = runWith(({ history }) => {
      history.note('reader', {
        op: 'poll',
        topic: 't',
        partition: 0,
        position: 0,
        isolation: 'read_uncommitted',
        isFirst: true,
        purpose: 'reader',
        records: [{ offset: 0, value: 'nobody:1', key: null }],
      })
    })
    expect(result.verdict).toBe('fail')
    expect(result.reason).toContain('nobody:1')
    expect(result.outcomes.find(({ invariant }) => invariant === 'no-phantom-reads')?.verdict).toBe(
      'invalid',
    )
  })

  it('is stuck, with what is still pending, when the cluster does not recover', () => {
    const faults = [{ atMs: 200, kind: 'crash' as const, target: 'leader(t-0)' }]
    const { verdict, reason, fired } = runPlan({
      ...chaosPlan({ faults, chaosMs: 3000 }),
      healLimitMs: 5,
    })
    expect(verdict).toBe('stuck')
    expect(reason).toMatch(/^(broker|node|partition|nodes) /)
    expect(fired).toMatchObject([{ isIdle: false, row: faults[0] }])
  })

  it('is unavailable if the only voter lost its disk and thereby the topics', () => {
    const faults = [{ atMs: 200, kind: 'wipe-disk' as const, target: 'n1', untilMs: 700 }]
    const plan = chaosPlan({ faults, chaosMs: 3000 })
    const { topics } = plan
    const { verdict, invariant, reason } = runPlan({
      ...plan,
      cluster: { ...plan.cluster, layout: 'combined', brokers: 1, controllers: 1 },
      topics: topics.map((topic) => ({ ...topic, replicationFactor: 1, configs: {} })),
      healLimitMs: 5000,
    })
    expect(reason).toBe('topic t is no longer in the metadata')
    expect({ verdict, invariant }).toEqual({
      verdict: 'unavailable',
      invariant: 'partitions-recover',
    })
  })

  it('is stuck if a topic is missing although no voter lost data', () => {
    const plan = { ...chaosPlan({ chaosMs: 6000 }), healLimitMs: 5000 }
    const { verdict, reason } = runWith(
      ({ backend }) => backend.admin.deleteTopic('t', () => {}),
      plan,
    )
    expect(reason).toBe('topic t is no longer in the metadata')
    expect(verdict).toBe('stuck')
  })

  it('is stuck if a topic is missing and the wiped node was not a voter', () => {
    const faults = [
      { atMs: 200, kind: 'wipe-disk' as const, target: 'any-broker(1)', untilMs: 700 },
    ]
    const plan = chaosPlan({ faults, layout: 'combined', chaosMs: 6000 })
    const { verdict, reason, fired } = runWith(
      ({ backend }) => backend.admin.deleteTopic('t', () => {}),
      { ...plan, cluster: { ...plan.cluster, controllers: 1 }, healLimitMs: 5000 },
    )
    expect(fired).toMatchObject([{ node: 'n2', isIdle: false }])
    expect(reason).toBe('topic t is no longer in the metadata')
    expect(verdict).toBe('stuck')
  })

  it('is stuck when nothing can be acknowledged from the start', () => {
    const topics = short.topics.map((topic) => ({
      ...topic,
      replicationFactor: 1,
      configs: { 'min.insync.replicas': '1' },
    }))
    const plan: Plan = { ...short, topics }
    const result = runWith(() => undefined, {
      ...plan,
      workload: plan.workload.map((part) =>
        part.kind === 'producer' ? { ...part, everyMs: 80_000_000 } : part,
      ),
    })
    expect(result.verdict).toBe('stuck')
    expect(result.reason).toBe('no record of producer producer was acknowledged')
  })

  it('is a harness error if a listener throws', () => {
    const result = runPlan(short, {
      onEvent: () => {
        throw new Error('a bug in the harness')
      },
    })
    expect(result).toMatchObject({ verdict: 'harness-error', invariant: null })
    expect(result.reason).toContain('a bug in the harness')
  })

  it('is a harness error if a node rejects its configuration', () => {
    const plan = chaosPlan({ properties: { 'broker.session.timeout.ms': 'soon' } })
    expect(runPlan(plan).verdict).toBe('harness-error')
  })

  it('rejects an invalid plan', async () => {
    const plan = { ...short, chaosMs: -1 }
    expect(() => runPlan(plan)).toThrow(ConfigError)
    await expect(runPlanAsync(plan)).rejects.toThrow(ConfigError)
    const connect = { kind: 'connect', name: 'c', topic: 't', tasks: 1, everyMs: 100 } as const
    expect(() => runPlan({ ...short, workload: [connect] })).toThrow('use runPlanAsync')
  })

  it('omits the history on request, and exposes its trace', () => {
    let rows = 0
    const { history, traceHash } = runPlan(chaosPlan({ chaosMs: 300 }), {
      keepHistory: false,
      onTrace: (trace) => {
        rows = trace.rowCount
      },
    })
    expect({ history, rows }).toEqual({ history: [], rows: 0 })
    expect(traceHash).toMatch(/^[0-9a-f]{64}$/)
  })
})
