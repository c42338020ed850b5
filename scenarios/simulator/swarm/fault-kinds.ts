import type { ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { WithParams } from '../plan/fault.ts'
import type { Sampler } from './sampler.ts'
import { aBroker, aClient, anyNode, type FaultScope } from './fault-target.ts'
import { MAIN_TOPIC, RECREATED_TOPIC } from './topics-of-seed.ts'

type GeneratedFault<K extends ClusterFaultKind> = { readonly target: string } & WithParams<K>

const node = (sampler: Sampler, scope: FaultScope) => ({ target: anyNode(sampler, scope) })
const broker = (sampler: Sampler, scope: FaultScope) => ({ target: aBroker(sampler, scope) })
const client = (sampler: Sampler, scope: FaultScope) => ({ target: aClient(sampler, scope) })

type Generators = {
  readonly [K in ClusterFaultKind]?: (sampler: Sampler, scope: FaultScope) => GeneratedFault<K>
}

/**
 * Chooses the target and parameters for each kind of fault that seeds have. They sample the kinds in
 * this order, so reordering them changes the plan of every seed.
 */
export const FAULT_GENERATORS: Generators = {
  crash: node,
  'power-cut': node,
  'power-cut-all': () => ({ target: 'all' }),
  pause: node,
  shutdown: node,
  'slow-node': (sampler, scope) => ({
    target: anyNode(sampler, scope),
    params: { factor: sampler.pick('factor', [5, 50, 400]) },
  }),
  'wipe-disk': broker,
  'stale-disk': (sampler, scope) => ({
    target: aBroker(sampler, scope),
    params: { ageMs: sampler.pick('age', [100, 1500, 8000]) },
  }),
  'bit-flip': (sampler, scope) => ({
    target: aBroker(sampler, scope),
    params: { where: sampler.pick('where', ['closed', 'tail', 'any']) },
  }),
  'lose-write': broker,
  'misdirect-write': broker,
  'read-error': node,
  'write-error': node,
  'fsync-error': node,
  'lying-fsync': broker,
  'disk-full': node,
  'slow-disk': (sampler, scope) => ({
    target: anyNode(sampler, scope),
    params: { stallMs: sampler.pick('stall', [30, 300, 3000]) },
  }),
  'log-dir-failure': broker,
  'corrupt-index': broker,
  latency: (sampler, scope) => ({
    target: anyNode(sampler, scope),
    params: { factor: sampler.pick('factor', [5, 50, 500]) },
  }),
  cut: sampleCut,
  reset: node,
  'lose-responses': node,
  hold: node,
  clog: (sampler, { cluster }) => ({
    target: 'all',
    params: { count: sampler.between('count', 1, Math.max(1, cluster.brokers - 1)) },
  }),
  'clock-skew': (sampler, scope) => ({
    target: anyNode(sampler, scope),
    params: { ms: sampler.pick('ms', [-600_000, -5000, 5000, 600_000]) },
  }),
  'clock-jump': (sampler, scope) => ({
    target: anyNode(sampler, scope),
    params: { ms: sampler.pick('ms', [-60_000, -1000, 1000, 60_000]) },
  }),
  'clock-drift': (sampler, scope) => ({
    target: anyNode(sampler, scope),
    params: { permille: sampler.pick('permille', [900, 980, 1020, 1100]) },
  }),
  'elect-preferred': () => ({ target: 'controller' }),
  'create-partitions': (sampler, { topics }) => {
    const partitions = topics[0]?.partitions ?? 1
    const count = partitions + sampler.between('more', 1, 2)
    return { target: 'controller', params: { topic: MAIN_TOPIC, count } }
  },
  'recreate-topic': () => ({
    target: 'controller',
    params: { topic: RECREATED_TOPIC },
  }),
  'reassign-topic': (sampler, { topics, cluster }) => {
    const count = topics[0]?.replicationFactor ?? 1
    const first = sampler.between('first', 0, cluster.brokers - 1)
    const replicas = Array.from(
      { length: count },
      (_, index) => ((first + index) % cluster.brokers) + 1,
    )
    return {
      target: 'controller',
      params: { topic: MAIN_TOPIC, replicas: replicas.join(' ') },
    }
  },
  'alter-topic': sampleAlterTopic,
  'client-crash': client,
  'client-pause': client,
}

export const SEEDED_KINDS = Object.keys(FAULT_GENERATORS) as readonly ClusterFaultKind[]

/** Generates a full, one-way or role-specific network partition. */
function sampleCut(sampler: Sampler, scope: FaultScope): GeneratedFault<'cut'> {
  const target = anyNode(sampler, scope)
  const direction = sampler.pick('direction', ['both', 'in', 'out'] as const)
  const peers = sampler.weighted('peers', [
    ['all', 40],
    ['brokers', 25],
    ['controllers', 20],
    ['clients', 15],
  ])
  return { target, params: peers === 'all' ? { direction } : { direction, peers } }
}

/** Changes must not weaken earlier guarantees, so min.insync.replicas is only ever raised. */
function sampleAlterTopic(sampler: Sampler, { topics }: FaultScope): GeneratedFault<'alter-topic'> {
  const replicas = topics[0]?.replicationFactor ?? 1
  const [name, value] = sampler.pick('setting', [
    ['min.insync.replicas', replicas],
    ['internal.segment.bytes', 65_536],
    ['max.message.bytes', 1_048_588],
  ] as const)
  return { target: 'controller', params: { topic: MAIN_TOPIC, name, value: String(value) } }
}
