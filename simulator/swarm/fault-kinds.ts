import type { FaultKind, WithParams } from '../plan/fault.ts'
import type { Draw } from './draw.ts'
import { aBroker, aClient, anyNode, type FaultScope } from './fault-target.ts'
import { MAIN_TOPIC, RECREATED_TOPIC } from './topics-of-seed.ts'

/** The target and parameters of a generated fault. */
type GeneratedFault<K extends FaultKind> = { readonly target: string } & WithParams<K>

const node = (draw: Draw, field: FaultScope) => ({ target: anyNode(draw, field) })
const broker = (draw: Draw, field: FaultScope) => ({ target: aBroker(draw, field) })
const client = (draw: Draw, field: FaultScope) => ({ target: aClient(draw, field) })

/** Chooses the target and parameters for each kind of fault. */
export const FAULT_GENERATORS: {
  readonly [K in FaultKind]: (draw: Draw, field: FaultScope) => GeneratedFault<K>
} = {
  crash: node,
  'power-cut': node,
  'power-cut-all': () => ({ target: 'all' }),
  pause: node,
  shutdown: node,
  'slow-node': (draw, field) => ({
    target: anyNode(draw, field),
    params: { factor: draw.pick('factor', [5, 50, 400]) },
  }),
  'wipe-disk': broker,
  'stale-disk': (draw, field) => ({
    target: aBroker(draw, field),
    params: { ageMs: draw.pick('age', [100, 1500, 8000]) },
  }),
  'bit-flip': (draw, field) => ({
    target: aBroker(draw, field),
    params: { where: draw.pick('where', ['closed', 'tail', 'any']) },
  }),
  'lose-write': broker,
  'misdirect-write': broker,
  'read-error': node,
  'write-error': node,
  'fsync-error': node,
  'lying-fsync': broker,
  'disk-full': node,
  'slow-disk': (draw, field) => ({
    target: anyNode(draw, field),
    params: { stallMs: draw.pick('stall', [30, 300, 3000]) },
  }),
  'log-dir-failure': broker,
  'corrupt-index': broker,
  latency: (draw, field) => ({
    target: anyNode(draw, field),
    params: { factor: draw.pick('factor', [5, 50, 500]) },
  }),
  cut: drawCut,
  reset: node,
  'lose-responses': node,
  hold: node,
  clog: (draw, { cluster }) => ({
    target: 'all',
    params: { count: draw.between('count', 1, Math.max(1, cluster.brokers - 1)) },
  }),
  'clock-skew': (draw, field) => ({
    target: anyNode(draw, field),
    params: { ms: draw.pick('ms', [-600_000, -5000, 5000, 600_000]) },
  }),
  'clock-jump': (draw, field) => ({
    target: anyNode(draw, field),
    params: { ms: draw.pick('ms', [-60_000, -1000, 1000, 60_000]) },
  }),
  'clock-drift': (draw, field) => ({
    target: anyNode(draw, field),
    params: { permille: draw.pick('permille', [900, 980, 1020, 1100]) },
  }),
  'elect-preferred': () => ({ target: 'controller' }),
  'create-partitions': (draw, { topics }) => {
    const partitions = topics[0]?.partitions ?? 1
    const count = partitions + draw.between('more', 1, 2)
    return { target: 'controller', params: { topic: MAIN_TOPIC, count } }
  },
  'recreate-topic': () => ({
    target: 'controller',
    params: { topic: RECREATED_TOPIC },
  }),
  'reassign-topic': (draw, { topics, cluster }) => {
    const count = topics[0]?.replicationFactor ?? 1
    const first = draw.between('first', 0, cluster.brokers - 1)
    const replicas = Array.from(
      { length: count },
      (_, index) => ((first + index) % cluster.brokers) + 1,
    )
    return {
      target: 'controller',
      params: { topic: MAIN_TOPIC, replicas: replicas.join(' ') },
    }
  },
  'alter-topic': drawAlterTopic,
  'client-crash': client,
  'client-pause': client,
}

/** Generates a full, one-way or role-specific network partition. */
function drawCut(draw: Draw, field: FaultScope): GeneratedFault<'cut'> {
  const target = anyNode(draw, field)
  const direction = draw.pick('direction', ['both', 'in', 'out'] as const)
  const peers = draw.weighted('peers', [
    ['all', 40],
    ['brokers', 25],
    ['controllers', 20],
    ['clients', 15],
  ])
  return { target, params: peers === 'all' ? { direction } : { direction, peers } }
}

/** Changes must not weaken earlier guarantees, so min.insync.replicas is only ever raised. */
function drawAlterTopic(draw: Draw, { topics }: FaultScope): GeneratedFault<'alter-topic'> {
  const replicas = topics[0]?.replicationFactor ?? 1
  const [name, value] = draw.pick('setting', [
    ['min.insync.replicas', replicas],
    ['internal.segment.bytes', 65_536],
    ['max.message.bytes', 1_048_588],
  ] as const)
  return { target: 'controller', params: { topic: MAIN_TOPIC, name, value: String(value) } }
}
