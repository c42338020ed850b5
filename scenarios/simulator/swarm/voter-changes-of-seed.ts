// The plans of the `voters` profile: a few seconds of voter changes and of faults on controllers.
import { FAULTS, type ClusterFaultKind } from '../../../failures/faults/index.ts'
import { bootstrapControllers, nodesOf } from '../plan/cluster-nodes.ts'
import type { Fault } from '../plan/fault.ts'
import type { ClusterPlan, Plan } from '../plan/plan.ts'
import type { WorkloadPlan } from '../plan/workload-plan.ts'
import { diskOf, networkOf, snapshotsOf } from './cluster-of-seed.ts'
import { FAULT_GENERATORS } from './fault-kinds.ts'
import { aController, type FaultScope } from './fault-target.ts'
import type { Sampler } from './sampler.ts'
import { MAIN_TOPIC } from './topics-of-seed.ts'

const HEAL_LIMIT_MS = 30_000
const COMBINED_PERMILLE = 100
const STATIC_PERMILLE = 200
const SNAPSHOTS_PERMILLE = 350
const WIPE_PERMILLE = 600
const AT_PROBE_PERMILLE = 500
/** A smaller quorum cannot lose a disk. */
const MIN_VOTERS_FOR_WIPE = 3

const KINDS: readonly (readonly [ClusterFaultKind, number])[] = [
  ['crash', 5],
  ['power-cut', 4],
  ['cut', 5],
  ['pause', 3],
  ['slow-disk', 4],
  ['shutdown', 2],
  ['latency', 1],
  ['hold', 1],
  ['reset', 1],
  ['write-error', 1],
  ['fsync-error', 1],
]
const BOUNDARY_PROBES = ['voters.changed', 'voters.changed', 'quorum.elected', 'quorum.voted']

/** Shows that brokers keep working. More records would only make each seed slower. */
const PRODUCER: WorkloadPlan = {
  kind: 'producer',
  name: 'producer',
  topic: MAIN_TOPIC,
  partitions: [0],
  everyMs: 500,
  acks: -1,
  idempotent: false,
  inFlight: 1,
  batchRecords: 1,
  valueBytes: 16,
  compression: 'none',
  keys: 0,
  requestTimeoutMs: 2000,
}

export function voterChangesOfSeed(seed: number, sampler: Sampler): Plan {
  const cluster = clusterOf(sampler.fork('cluster'))
  const controllers = nodesOf(cluster).flatMap((node) => (node.isController ? [node.name] : []))
  const topics = [
    { name: MAIN_TOPIC, partitions: 1, replicationFactor: cluster.brokers, configs: {} },
  ]
  const chaosMs = sampler.pick('chaos', [1500, 2500])

  const mayWipe =
    cluster.layout === 'separate' &&
    (cluster.dynamicQuorum?.initialVoters ?? 0) >= MIN_VOTERS_FOR_WIPE
  const wipes = mayWipe && sampler.chance('wipe', WIPE_PERMILLE)
  const changer = (name: string): WorkloadPlan => ({
    kind: 'voter-changer',
    name,
    controllers,
    everyMs: sampler.pick(`${name} every`, [60, 150, 300]),
    minVoters: wipes ? MIN_VOTERS_FOR_WIPE : sampler.pick('min voters', [1, 1, 2]),
  })
  const workload = [PRODUCER, changer('operator-1')]
  if (sampler.chance('second operator', 200)) workload.push(changer('operator-2'))
  if (sampler.chance('admin', 400)) workload.push({ kind: 'admin', name: 'admin', everyMs: 200 })

  const kinds = Array.from({ length: sampler.between('faults', 1, 5) }, (_, index) =>
    sampler.weighted(`kind ${index}`, KINDS),
  )
  if (wipes) kinds.push('wipe-disk')
  const faults = kinds
    // A power cut could lose a combined node's records.
    .filter((kind) => kind !== 'power-cut' || cluster.layout === 'separate')
    .map((kind, index) =>
      faultOf(sampler.fork(`fault ${index}`), kind, { cluster, topics, workload }, chaosMs),
    )
    .concat(combinationOf(sampler.fork('combination'), chaosMs))
    .toSorted((a, b) => a.atMs - b.atMs)

  const parts = { cluster, topics, workload, faults, chaosMs, healLimitMs: HEAL_LIMIT_MS }
  return { name: `voters-${seed}`, seed, profile: 'voters', ...parts }
}

function clusterOf(sampler: Sampler): ClusterPlan {
  const controllers = sampler.pick('controllers', [2, 3, 3, 3, 4, 4, 5])
  const isCombined = controllers <= 3 && sampler.chance('combined', COMBINED_PERMILLE)
  const isStatic = sampler.chance('static', STATIC_PERMILLE)
  const initialVoters = Math.min(controllers, sampler.pick('initial voters', [1, 2, 3, 3, 5]))
  const changesEndpoints = sampler.chance('endpoints', 300)
  const nodes = {
    layout: isCombined ? 'combined' : 'separate',
    brokers: isCombined ? controllers : 1,
    controllers,
    properties: {},
  } as const

  const properties = {
    'controller.quorum.fetch.timeout.ms': sampler.pick('fetch', [400, 600]),
    'metadata.max.idle.interval.ms': 250,
    'controller.quorum.election.timeout.ms': sampler.pick('election', [100, 200]),
    'controller.quorum.election.backoff.max.ms': sampler.pick('backoff', [50, 300]),
    'controller.quorum.request.timeout.ms': sampler.pick('request', [400, 800]),
    'controller.quorum.retry.backoff.ms': sampler.pick('retry', [40, 100]),
    'controller.quorum.auto.join.enable': sampler.chance('auto join', 350),
    ...(isStatic && sampler.chance('bootstrap servers', 500) && bootstrapControllers(nodes)),
    ...snapshotsOf(sampler.fork('snapshots'), SNAPSHOTS_PERMILLE),
  }
  return {
    ...nodes,
    ...(!isStatic && { dynamicQuorum: { initialVoters, changesEndpoints } }),
    properties: Object.fromEntries(
      Object.entries(properties).map(([name, value]) => [name, String(value)]),
    ),
    network: networkOf(sampler.fork('network')),
    disk: diskOf(sampler.fork('disk')),
  }
}

/** Independent faults rarely last until a change is truncated, or delay a leader's first commit. */
function combinationOf(sampler: Sampler, chaosMs: number): readonly Fault[] {
  const atMs = sampler.between('at', 0, chaosMs - 1200)
  const untilMs = atMs + 1200
  const isolatedLeader: readonly Fault[] = [
    { atMs, untilMs, kind: 'cut', target: 'controller', params: { peers: 'controllers' } },
  ]
  const slowFirstCommit: readonly Fault[] = [
    { atMs, untilMs: atMs + 100, kind: 'shutdown', target: 'controller' },
    {
      atMs,
      untilMs: atMs + 200,
      kind: 'slow-disk',
      target: 'all',
      params: { stallMs: 300 },
      atProbe: { name: 'quorum.elected', hit: 1 },
    },
  ]
  return sampler.pick('which', [[], isolatedLeader, slowFirstCommit])
}

function faultOf(
  sampler: Sampler,
  kind: ClusterFaultKind,
  scope: FaultScope,
  chaosMs: number,
): Fault {
  const atMs = sampler.between('at', 0, chaosMs - 300)
  const atProbe = {
    name: sampler.pick('probe', BOUNDARY_PROBES),
    hit: sampler.between('hit', 1, 2),
  }
  return {
    atMs,
    kind,
    ...FAULT_GENERATORS[kind]?.(sampler.fork(kind), scope),
    target: aController(sampler, scope),
    ...(FAULTS[kind].lasts && { untilMs: atMs + sampler.pick('lasts', [50, 400, 1000]) }),
    ...(sampler.chance('at probe', AT_PROBE_PERMILLE) && { atProbe }),
  } as Fault
}
