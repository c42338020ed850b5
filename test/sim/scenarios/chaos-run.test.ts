// Complete chaos runs: common faults pass every check, the same plan produces the same trace, and
// every kind of fault fires in a run that reaches a verdict.
import { describe, expect, it } from 'vitest'
import {
  FAULT_KINDS,
  FAULTS,
  findMissingCapability,
  type ClusterFaultKind,
} from '../../../failures/faults/table.ts'
import type { Fault } from '../../../scenarios/simulator/plan/fault.ts'
import { SIMULATED_CAPABILITIES } from '../../../scenarios/simulator/cluster/sim-fault-cluster.ts'
import type { Plan } from '../../../scenarios/simulator/plan/plan.ts'
import { runPlan, runPlanAsync } from '../../../scenarios/simulator/run/run-plan.ts'
import { chaosPlan } from '../../support/simulator/chaos-plan.ts'
import { itSampled, LONG } from '../../support/tiers/long-tests.ts'

describe('a run', () => {
  itSampled<[string, Plan]>(
    [
      [
        'a leader that crashes and comes back',
        chaosPlan({ faults: [{ atMs: 500, kind: 'crash', target: 'leader(t-0)', untilMs: 3000 }] }),
      ],
      [
        'a leader that is paused and deposed',
        chaosPlan({ faults: [{ atMs: 500, kind: 'pause', target: 'leader(t-0)', untilMs: 4000 }] }),
      ],
      [
        'a leader that only clients can reach',
        chaosPlan({
          faults: [
            {
              atMs: 500,
              kind: 'cut',
              target: 'leader(t-0)',
              untilMs: 4000,
              params: { peers: 'nodes' },
            },
          ],
        }),
      ],
      [
        'the active controller crashing',
        chaosPlan({ faults: [{ atMs: 500, kind: 'crash', target: 'controller', untilMs: 3000 }] }),
      ],
      [
        'a follower without power',
        chaosPlan({
          faults: [{ atMs: 500, kind: 'power-cut', target: 'follower(t-0,0)', untilMs: 3000 }],
        }),
      ],
      [
        'combined nodes, all without power at once',
        chaosPlan({
          layout: 'combined',
          faults: [{ atMs: 500, kind: 'power-cut-all', target: 'all', untilMs: 3000 }],
        }),
      ],
    ],
    2,
  )('passes with %s', (_, plan) => {
    const { verdict, reason, fired, evaluated } = runPlan(plan)
    expect({ verdict, reason }).toEqual({ verdict: 'pass', reason: null })
    expect(fired.every(({ isIdle }) => !isIdle)).toBe(true)
    const looked = [
      'log-matching',
      'offsets-increase',
      'one-leader-per-epoch',
      'high-watermark-bounded',
      'no-phantom-reads',
      'reads-in-order',
      'one-quorum-leader',
      'metadata-agreement',
      'requests-complete',
      'cluster-goes-idle',
    ]
    expect(looked.filter((invariant) => (evaluated[invariant] ?? 0) === 0)).toEqual([])
  })

  it('has the same trace for the same plan, whatever ran before', LONG, () => {
    const faults: Fault[] = [{ atMs: 500, kind: 'crash', target: 'leader(t-0)', untilMs: 2500 }]
    const one = chaosPlan({ seed: 5, faults })
    const first = runPlan(one)
    const other = runPlan(chaosPlan({ seed: 6, faults }))
    const again = runPlan(one)
    expect(again.traceHash).toBe(first.traceHash)
    expect(other.traceHash).not.toBe(first.traceHash)
    expect(again.history).toEqual(first.history)
  })

  it('has the same trace with the asynchronous driver if no client uses promises', async () => {
    const plan = chaosPlan({
      faults: [{ atMs: 300, kind: 'pause', target: 'leader(t-0)', untilMs: 1500 }],
      chaosMs: 2000,
    })
    const awaited = await runPlanAsync(plan)
    expect(awaited.traceHash).toBe(runPlan(plan).traceHash)
  })
})

/** The extra fields that a kind of fault needs to have an effect. */
const ROWS: Partial<Record<ClusterFaultKind, Partial<Fault>>> = {
  'slow-node': { params: { factor: 100 } },
  'stale-disk': { target: 'follower(t-0,0)', params: { ageMs: 400 } },
  'wipe-disk': { target: 'follower(t-0,0)' },
  'bit-flip': { target: 'follower(t-0,0)', params: { where: 'any', topic: 't' } },
  'slow-disk': { params: { stallMs: 500 } },
  'disk-full': { params: { freeBytes: 300 } },
  latency: { params: { factor: 20 } },
  clog: { target: 'all', params: { count: 2, everyMs: 100 } },
  'clock-skew': { params: { ms: 5000 } },
  'clock-jump': { params: { ms: -2000 } },
  'clock-drift': { params: { permille: 1050 } },
  'elect-preferred': { target: 'controller' },
  'create-partitions': { target: 't', params: { count: 4 } },
  'recreate-topic': { target: 'other' },
  'reassign-topic': { target: 'other', params: { topic: 't', replicas: '2 3' } },
  'alter-topic': { target: 't', params: { name: 'max.message.bytes', value: '100000' } },
  'replace-broker': { target: 'b2' },
  'drain-broker': { target: 'b2' },
  'unclean-election': { target: 't' },
  'client-crash': { target: 'producer' },
  'client-pause': { target: 'producer' },
}

describe('a fault of kind', () => {
  itSampled(
    FAULT_KINDS.filter(
      (kind) => findMissingCapability(kind, SIMULATED_CAPABILITIES) === undefined,
    ).map((kind) => ({ kind })),
    3,
  )('$kind fires, and the cluster recovers', ({ kind }) => {
    const fault = {
      atMs: 800,
      kind,
      target: FAULTS[kind].targets === 'cluster' ? 'all' : 'leader(t-0)',
      ...(FAULTS[kind].lasts ? { untilMs: 2800 } : {}),
      ...ROWS[kind],
    } as Fault
    const properties = { 'log.dirs': '/data-1,/data-2' }
    const several = kind === 'log-dir-failure' ? { properties } : {}
    const plan = chaosPlan({ faults: [fault], chaosMs: 4000, ...several })
    const { verdict, reason, fired } = runPlan({ ...plan, cluster: { ...plan.cluster, racks: 3 } })
    expect(fired.length).toBeGreaterThan(0)
    expect(fired.filter(({ isIdle }) => isIdle)).toEqual([])
    expect({ verdict, reason }).toEqual({ verdict: 'pass', reason: null })
  })
})
