import {
  kindOfName,
  type FaultName,
  type FaultParams,
  type KindOfName,
} from '../../../failures/faults/index.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import type { ClusterPlan, Plan, TopicPlan } from '../../simulator/plan/plan.ts'
import type {
  ConnectGroupPlan,
  CopierPlan,
  GroupPlan,
  KafkajsPlan,
  OffsetsWatcherPlan,
  ProducerPlan,
  ReaderPlan,
  TransactionalPlan,
  WorkloadPlan,
} from '../../simulator/plan/workload-plan.ts'
import { parseDurationMs, type Duration } from '../../../src/base/duration.ts'

export * from '../../../failures/faults/selectors.ts'

const PARTITIONS = 3

/**
 * The default cluster: brokers b1-b3 and controllers c1-c3. With real processes the nodes are
 * combined (n1..), and the first `controllers` of them are also voters.
 */
export function c3(properties: Readonly<Record<string, string>> = {}): ClusterPlan {
  return cluster({ brokers: 3, controllers: 3, properties })
}

export interface ClusterShape {
  readonly brokers: number
  readonly controllers: number
  readonly layout?: ClusterPlan['layout']
  readonly properties?: Readonly<Record<string, string>>
}

/** A cluster with a fast, reliable network and disk, so that only the listed faults occur. */
export function cluster(shape: ClusterShape): ClusterPlan {
  return {
    layout: shape.layout ?? 'separate',
    brokers: shape.brokers,
    controllers: shape.controllers,
    properties: shape.properties ?? {},
    network: { minUs: 200, maxUs: 800, tailPermille: 0, tailFactor: 1, cutPermille: 20 },
    disk: { fsyncMinUs: 300, fsyncMaxUs: 1500, tailPermille: 0, tailFactor: 1 },
  }
}

export interface TopicShape {
  readonly partitions?: number
  readonly rf?: number
  readonly minIsr?: number
  readonly configs?: Readonly<Record<string, string>>
}

/** Three partitions, three replicas, min.insync.replicas 2. */
export function topic(name: string, shape: TopicShape = {}): TopicPlan {
  return {
    name,
    partitions: shape.partitions ?? PARTITIONS,
    replicationFactor: shape.rf ?? 3,
    configs: { 'min.insync.replicas': String(shape.minIsr ?? 2), ...shape.configs },
  }
}

export type ProducerShape = Omit<Partial<ProducerPlan>, 'kind' | 'name' | 'acks'> & {
  readonly acks?: 'all' | -1 | 0 | 1
  /** Names are `name-1`, `name-2`, ... */
  readonly name?: string
}

/** `count` producers: acks=all, idempotent, five requests in flight, a batch of three every 40 ms. */
export function producers(count: number, shape: ProducerShape = {}): readonly ProducerPlan[] {
  const { name = 'producer', acks = 'all', ...rest } = shape
  const wireAcks = acks === 'all' ? -1 : acks
  return numbered(count, name, (each) => ({
    kind: 'producer',
    topic: 't',
    partitions: partitionsTo(PARTITIONS),
    idempotent: wireAcks === -1,
    inFlight: 5,
    everyMs: 40,
    batchRecords: 3,
    valueBytes: 40,
    compression: 'none',
    keys: 0,
    requestTimeoutMs: 2000,
    ...rest,
    acks: wireAcks,
    name: each,
  }))
}

export type ReaderShape = Omit<Partial<ReaderPlan>, 'kind'>

/** Consumers with manual assignment that read from the beginning. */
export function readers(count: number, shape: ReaderShape = {}): readonly ReaderPlan[] {
  const { name = 'reader', ...rest } = shape
  return numbered(count, name, (each) => ({
    kind: 'reader',
    topic: 't',
    partitions: partitionsTo(PARTITIONS),
    isolation: 'read_uncommitted',
    everyMs: 50,
    ...rest,
    name: each,
  }))
}

/** A client that repeatedly requests the latest offsets. */
export function offsetsWatcher(
  shape: Omit<Partial<OffsetsWatcherPlan>, 'kind'> = {},
): OffsetsWatcherPlan {
  return {
    kind: 'offsets-watcher',
    name: 'watcher',
    topic: 't',
    partitions: partitionsTo(PARTITIONS),
    everyMs: 100,
    ...shape,
  }
}

/** A consumer group of three members that commit after processing. */
export function group(shape: Omit<Partial<GroupPlan>, 'kind'> = {}): GroupPlan {
  return {
    kind: 'group',
    name: 'member',
    groupId: 'g',
    topic: 't',
    members: 3,
    assignor: 'range',
    commit: 'after-processing',
    commitEveryMs: 300,
    sessionTimeoutMs: 2000,
    isStatic: false,
    churnEveryMs: 0,
    ...shape,
  }
}

/** A producer and a group of three members. */
export function kafkajs(shape: Partial<KafkajsPlan>): KafkajsPlan {
  return {
    kind: 'kafkajs',
    name: 'kafkajs',
    topic: 't',
    partitions: [0, 1, 2],
    groupId: 'g',
    members: 3,
    idempotent: true,
    everyMs: 40,
    ...shape,
  }
}

/** A producer that commits transactions with one record in each of three partitions. */
export function transactional(
  name: string,
  shape: Omit<Partial<TransactionalPlan>, 'kind' | 'name'> = {},
): TransactionalPlan {
  return {
    kind: 'transactional',
    name,
    transactionalId: name,
    topic: 't',
    partitions: [0, 1, 2],
    everyMs: 30,
    records: 3,
    valueBytes: 40,
    transfers: false,
    openMs: 0,
    abortPermille: 0,
    latePermille: 0,
    zombiePermille: 0,
    timeoutMs: 10_000,
    requestTimeoutMs: 2000,
    protocol: 2,
    ...shape,
  }
}

/** Copies `t` into `copy`, exactly once. */
export function copier(shape: Omit<Partial<CopierPlan>, 'kind'> = {}): CopierPlan {
  return {
    kind: 'copier',
    name: 'copier',
    transactionalId: 'copier',
    groupId: 'copier',
    topic: 't',
    partitions: [0, 1, 2],
    into: 'copy',
    everyMs: 30,
    valueBytes: 40,
    abortPermille: 0,
    timeoutMs: 10_000,
    requestTimeoutMs: 2000,
    protocol: 2,
    ...shape,
  }
}

/** The coordinator of the transactional ID at the time the fault fires. */
export function txnCoordinatorOf(transactionalId: string): string {
  return `txn-coordinator(${transactionalId})`
}

/** Three distributed Connect workers with three source tasks and three sink tasks. */
export function connectWorkers(
  shape: Omit<Partial<ConnectGroupPlan>, 'kind'> = {},
): ConnectGroupPlan {
  return {
    kind: 'connect-group',
    name: 'worker',
    topic: 't',
    workers: 3,
    tasks: 3,
    everyMs: 60,
    exactlyOnce: false,
    delayMs: 2000,
    ...shape,
  }
}

export interface FaultShape<Name extends FaultName> {
  /** Relative to the start of the chaos phase. */
  readonly until?: Duration
  readonly params?: FaultParams<KindOfName<Name>>
  /** Delays the fault until the n-th hit of this probe; its duration is unchanged. */
  readonly atProbe?: Fault['atProbe']
}

/** One fault of a schedule: `at('5s', 'pause', leaderOf('t', 0), { until: '14s' })`. */
export function at<Name extends FaultName>(
  when: Duration,
  name: Name,
  target: string,
  shape: FaultShape<Name> = {},
): Fault {
  return {
    atMs: parseDurationMs(when),
    kind: kindOfName(name),
    target,
    ...(shape.until === undefined ? {} : { untilMs: parseDurationMs(shape.until) }),
    ...(shape.params === undefined ? {} : { params: shape.params }),
    ...(shape.atProbe === undefined ? {} : { atProbe: shape.atProbe }),
  } as Fault
}

/** The change of a negative control that gives every client of one kind these settings. */
export function changeClients<Kind extends WorkloadPlan['kind']>(
  kind: Kind,
  settings: Partial<Extract<WorkloadPlan, { kind: Kind }>>,
): (plan: Plan) => Partial<Plan> {
  return ({ workload }) => ({
    workload: workload.map((each) => (each.kind === kind ? { ...each, ...settings } : each)),
  })
}

function partitionsTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, partition) => partition)
}

function numbered<T>(count: number, name: string, make: (name: string) => T): readonly T[] {
  return Array.from({ length: count }, (_, index) =>
    make(count === 1 ? name : `${name}-${index + 1}`),
  )
}
