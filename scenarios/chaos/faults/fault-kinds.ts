import * as cluster from '../../../failures/faults/table.ts'
import type { MaintenanceName } from '../cluster-fault-params.ts'
import type { Codec, FaultClass } from '../scenario.ts'

export const FAULT_CLASSES = [
  'broker',
  'network',
  'error',
  'application',
  'input',
  'registry',
  'dependency',
  'maintenance',
] as const satisfies readonly FaultClass[]

/** In the order of their IDs in a batch, which start at 1. */
export const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const satisfies readonly Codec[]

const KINDS = {
  'leader-loss': ['broker', 'A leader stops replicating, accepts a write and is killed.'],
  'coordinator-loss': ['broker', 'The coordinator is killed during a commit.'],
  'broker-restart': ['broker', 'The brokers shut down and restart, one after another.'],
  'min-isr': ['broker', 'The output topics have too few in-sync replicas.'],
  'lost-response': ['network', 'A write or a commit succeeds, but its response is lost.'],
  'network-partition': ['network', 'A broker is cut off from the clients, its peers or both.'],
  'slow-brokers': ['network', 'Produce, Fetch and commit responses are delayed.'],
  'retriable-error': ['error', 'Produce, Fetch and commits fail with retriable errors.'],
  'fatal-error': ['error', 'Produce, Fetch and commits fail with authorization errors.'],
  outage: ['error', 'Produce, or else Fetch, fails for longer than many clients retry.'],
  rebalance: ['application', 'The consumers are removed from their group before a commit.'],
  'app-kill': [
    'application',
    'SIGKILL around a commit, after a write, and when a commit is early.',
  ],
  'app-stop': ['application', 'SIGTERM during a burst of input.'],
  'app-pause': [
    'application',
    'SIGSTOP during a commit, until the partitions have been reassigned.',
  ],
  'app-restart': ['application', 'Each of several instances gets SIGTERM and restarts in turn.'],
  scale: ['application', 'Another instance starts, and later gets SIGTERM.'],
  'aborted-input': ['input', 'Input is written in a transaction that aborts.'],
  'duplicate-input': ['input', 'Input records are written a second time.'],
  'registry-outage': ['registry', 'The registry is down while the application restarts.'],
  dependency: ['dependency', 'A dependency refuses, resets or delays connections.'],
  'http-error': ['dependency', 'The HTTP sink responds with 429 and 5xx.'],
} as const satisfies Record<string, readonly [FaultClass, string]>

const THIRD_KINDS = {
  'idle-reset': ['network', 'Idle connections are reset at their next use.'],
  'idle-drop': ['network', "A producer's idle connection is dropped silently."],
  reauthentication: ['network', 'SASL sessions expire.'],
  'interrupted-recovery': [
    'error',
    'A second fault hits the requests with which a client recovers.',
  ],
  backlog: ['input', 'Thousands of records arrive at once, also with a kill or a rebalance.'],
  'committed-input': ['input', 'Several producers write input in transactions that commit.'],
  'compressed-input': ['input', 'Input arrives in compressed batches.'],
  compaction: ['input', 'Compaction leaves gaps and empty batches in the input.'],
  retention: ['input', 'The log start offset passes the committed offset.'],
  'new-partition': ['input', 'The input topic gets another partition.'],
} as const satisfies Record<string, readonly [FaultClass, string]>

const WORKER_KINDS = {
  'worker-kill': ['application', 'A Connect worker is killed around a write or a commit.'],
  'worker-stop': ['application', 'A Connect worker shuts down and restarts.'],
  'worker-pause': ['application', 'A Connect worker is paused until its tasks have moved.'],
  'task-restart': ['application', 'A Connect task is restarted through the REST API.'],
} as const satisfies Record<string, readonly [FaultClass, string]>

const MAINTENANCE: Readonly<Record<string, readonly [FaultClass, string]>> = Object.fromEntries(
  cluster.FAULT_KINDS.filter(cluster.isMaintenance).map((kind) => [
    cluster.faultName(kind),
    ['maintenance', cluster.FAULTS[kind].effect],
  ]),
)

/** The class `maintenance`, or the name of one of its faults, such as `new-address`. */
export type MaintenanceKind = 'maintenance' | MaintenanceName

/** A schedule has these kinds only if the user names them. */
export const MAINTENANCE_KINDS: readonly string[] = Object.keys(MAINTENANCE)

export type FaultKind = keyof typeof KINDS | keyof typeof THIRD_KINDS | keyof typeof WORKER_KINDS

/** The kinds of fault that `productionFaults` has. */
export const APPLICATION_KINDS: readonly string[] = Object.keys({ ...KINDS, ...THIRD_KINDS })

/** The kinds that schedule 3 adds to schedule 2. */
export const NEWER_KINDS: readonly string[] = Object.keys(THIRD_KINDS)

export const CONNECTOR_KINDS: readonly string[] = [
  ...Object.keys(WORKER_KINDS),
  'rebalance',
  'dependency',
  'http-error',
]

export const FAULT_KINDS: Readonly<
  Record<string, { readonly class: FaultClass; readonly effect: string }>
> = Object.fromEntries(
  Object.entries({ ...KINDS, ...THIRD_KINDS, ...WORKER_KINDS, ...MAINTENANCE }).map(
    ([kind, [group, effect]]) => [kind, { class: group, effect }],
  ),
)

/** Each option that describes the producers of the input, with the kind that uses it. */
export const DECLARATIONS = [
  ['transactionalInput', 'aborted-input'],
  ['inputCompression', 'compressed-input'],
] as const
