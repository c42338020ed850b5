// The faults of a simulation: what each does, and the effects at which a sweep tries it.
import {
  describeLack,
  FAULTS,
  findMissingCapability,
  kindOfName,
  type Capability,
  type FaultDefinition,
} from '../../../failures/faults/index.ts'
import { present } from '../../../src/base/assert.ts'
import { SIMULATED_CAPABILITIES } from '../../simulator/cluster/sim-fault-cluster.ts'
import { MAINTENANCE_KINDS, type FaultKind, type MaintenanceKind } from '../faults/fault-kinds.ts'
import type { ScheduledFault } from '../scenario.ts'
import { isLocal, type Effect } from './effect.ts'
import { isolateBroker, loseBroker, loseFollowers, restartBroker } from './run/broker-actions.ts'
import * as act from './run/fault-actions.ts'
import type { Errors, SimFaultContext, Injection } from './run/fault-actions.ts'
import { rehearse } from './run/maintenance-action.ts'

/** Any other request fails with a connection reset. */
const RETRIABLE_ERRORS: Errors = {
  Produce: 'NOT_LEADER_OR_FOLLOWER',
  Fetch: 'NOT_LEADER_OR_FOLLOWER',
  ListOffsets: 'NOT_LEADER_OR_FOLLOWER',
  FindCoordinator: 'COORDINATOR_NOT_AVAILABLE',
  JoinGroup: 'NOT_COORDINATOR',
  SyncGroup: 'NOT_COORDINATOR',
  Heartbeat: 'NOT_COORDINATOR',
  ConsumerGroupHeartbeat: 'NOT_COORDINATOR',
  LeaveGroup: 'NOT_COORDINATOR',
  OffsetFetch: 'NOT_COORDINATOR',
  OffsetCommit: 'NOT_COORDINATOR',
  InitProducerId: 'COORDINATOR_LOAD_IN_PROGRESS',
  AddPartitionsToTxn: 'NOT_COORDINATOR',
  AddOffsetsToTxn: 'NOT_COORDINATOR',
  TxnOffsetCommit: 'NOT_COORDINATOR',
  EndTxn: 'NOT_COORDINATOR',
}

const FATAL_ERRORS: Errors = {
  Produce: 'TOPIC_AUTHORIZATION_FAILED',
  Fetch: 'TOPIC_AUTHORIZATION_FAILED',
  OffsetCommit: 'GROUP_AUTHORIZATION_FAILED',
  TxnOffsetCommit: 'GROUP_AUTHORIZATION_FAILED',
}

/** The same durations as in a real-time run. */
const FATAL_MS = { produce: 1000, other: 300 }

export interface FaultRow {
  readonly kind: FaultKind | MaintenanceKind
  readonly appliesTo: (effect: Effect) => boolean
  /**
   * A sweep tries it at every such effect, at each write and the first read of each signature, at the
   * first effect of each signature, or once.
   */
  readonly at: 'every' | 'writes' | 'first' | 'once'
  /** The equivalent fault of a real-time schedule, which the diagnosis uses. */
  readonly like: ScheduledFault
  readonly inject: (context: SimFaultContext) => Injection
  /** The definition of a maintenance fault, for which the run prepares its cluster. */
  readonly maintenance?: FaultDefinition
}

const isAny = (): boolean => true
const isWrite = (effect: Effect): boolean => effect.isWrite
const isRequest = ({ kind }: Effect): boolean => kind === 'request'
const isHttp = ({ kind }: Effect): boolean => kind === 'http'
const isRequestWrite = (effect: Effect): boolean => isRequest(effect) && effect.isWrite
const isForLeader = ({ api }: Effect): boolean => api === 'Produce' || api === 'Fetch'
const isForCoordinator = ({ api }: Effect): boolean =>
  api !== undefined && RETRIABLE_ERRORS[api] === 'NOT_COORDINATOR'
const isForDependency = ({ dependency }: Effect): boolean => dependency !== undefined
const hasResponse = (effect: Effect): boolean => isRequest(effect) || effect.kind === 'response'
const hasFatalError = ({ api }: Effect): boolean => api !== undefined && api in FATAL_ERRORS
const isProduce = ({ api }: Effect): boolean => api === 'Produce'
const isForStore = (effect: Effect): boolean => isForDependency(effect) || isLocal(effect)
const isCritical = (effect: Effect): boolean => isForLeader(effect) || isRequestWrite(effect)
const isRemoteWrite = (effect: Effect): boolean =>
  effect.isWrite && (isRequest(effect) || isForDependency(effect))

const KILL = { fault: 'kill', target: 'app' } as const
const UNREPLICATED = { fault: 'kill', unreplicated: true } as const
const ERROR = { fault: 'lost-request' } as const
const ABORTS = { fault: 'transactional-input', aborts: true } as const
const DEPENDENCY = { fault: 'dependency', target: 'A dependency', effect: 'reset-before' } as const

function row(
  kind: FaultRow['kind'],
  at: FaultRow['at'],
  appliesTo: FaultRow['appliesTo'],
  like: ScheduledFault,
  inject: FaultRow['inject'],
): FaultRow {
  return { kind, at, appliesTo, like, inject }
}

/** Says why a simulated cluster with these capabilities lacks a maintenance fault; null if it has it. */
export function findMaintenanceLimitation(
  name: string,
  capabilities: readonly Capability[] = SIMULATED_CAPABILITIES,
): string | null {
  const kind = present(kindOfName(name), 'the kind of the fault')
  const missing = findMissingCapability(kind, capabilities)
  return missing === undefined ? null : describeLack(missing)
}

/** One row for each variant, such as `new-address-reused`. */
function listMaintenanceRows(name: string): readonly (readonly [string, FaultRow])[] {
  const kind = present(kindOfName(name), 'the kind of the fault')
  const maintenance = FAULTS[kind]

  return (maintenance.variants ?? [{}]).map((params) => {
    const like = { fault: name, params, optional: true } as ScheduledFault
    const inject = (context: SimFaultContext): Injection => rehearse(context, { kind, params })
    const own = row(name as MaintenanceKind, 'first', isCritical, like, inject)
    return [[name, ...Object.values(params)].join('-'), { ...own, maintenance }]
  })
}

/** The names of these rows are known only at run time. */
const MAINTENANCE_ROWS = Object.fromEntries(
  MAINTENANCE_KINDS.filter((name) => findMaintenanceLimitation(name) === null).flatMap(
    listMaintenanceRows,
  ),
) as Record<'maintenance', FaultRow>

/** The faults, in the order in which a sweep tries them. A `Rerun` line contains these names. */
export const FAULT_TABLE = {
  kill: row('app-kill', 'every', isAny, KILL, act.kill),
  'kill-in-flight': row('app-kill', 'every', isRemoteWrite, KILL, act.killInFlight),
  stop: row('app-stop', 'every', isAny, { fault: 'stop', target: 'app' }, act.stop),
  pause: row('app-pause', 'every', isAny, { fault: 'rebalance' }, act.pause),
  'lost-response': row(
    'lost-response',
    'every',
    hasResponse,
    { fault: 'lost-response' },
    act.loseResponse,
  ),
  error: row('retriable-error', 'every', isRequest, ERROR, (it) =>
    act.reject(it, RETRIABLE_ERRORS),
  ),
  'fatal-error': row('fatal-error', 'writes', hasFatalError, ERROR, (it) =>
    act.prolong(
      it,
      act.reject(it, FATAL_ERRORS),
      isProduce(it.point) ? FATAL_MS.produce : FATAL_MS.other,
    ),
  ),
  'dependency-error': row('dependency', 'every', isForStore, DEPENDENCY, act.fail),
  'dependency-lost-response': row(
    'dependency',
    'every',
    isForDependency,
    DEPENDENCY,
    act.loseResponse,
  ),
  'http-error': row('http-error', 'every', isHttp, DEPENDENCY, (it) =>
    act.respondWith(it, '500 Internal Server Error'),
  ),
  'http-throttling': row('http-error', 'first', isHttp, DEPENDENCY, (it) =>
    act.prolong(it, act.respondWith(it, '429 Too Many Requests'), act.DOWN_MS),
  ),
  'http-outage': row('http-error', 'first', isHttp, DEPENDENCY, (it) =>
    act.prolong(it, act.respondWith(it, '503 Service Unavailable'), it.outageMs),
  ),
  'leader-loss': row('leader-loss', 'writes', isForLeader, UNREPLICATED, loseBroker),
  'coordinator-loss': row(
    'coordinator-loss',
    'writes',
    isForCoordinator,
    { fault: 'kill' },
    loseBroker,
  ),
  'broker-restart': row('broker-restart', 'writes', isForLeader, { fault: 'stop' }, restartBroker),
  'min-isr': row('min-isr', 'first', isRequestWrite, { fault: 'min-isr' }, loseFollowers),
  cut: row('network-partition', 'first', isCritical, { fault: 'cut' }, isolateBroker),
  delay: row('slow-brokers', 'every', isRequestWrite, { fault: 'delay' }, act.delay),
  'dependency-delay': row('dependency', 'writes', isForDependency, { fault: 'delay' }, act.delay),
  outage: row('outage', 'first', isForLeader, ERROR, (it) => ({
    ...act.prolong(it, act.reject(it, RETRIABLE_ERRORS), it.outageMs),
    spreadsTo: ({ api }) => api === it.point.api,
  })),
  'topic-outage': row('outage', 'first', isProduce, ERROR, (it) =>
    act.prolong(it, act.reject(it, RETRIABLE_ERRORS), it.outageMs),
  ),
  'dependency-outage': row('dependency', 'first', isForDependency, DEPENDENCY, (it) =>
    act.prolong(it, act.fail(it), it.outageMs),
  ),
  rebalance: row('rebalance', 'first', isWrite, { fault: 'rebalance' }, act.rebalance),
  scale: row('scale', 'first', isWrite, { fault: 'scale-out' }, act.scale),
  'aborted-input': row('aborted-input', 'once', isWrite, ABORTS, (it) => act.abortInput(it, false)),
  'overlapping-aborts': row('aborted-input', 'once', isWrite, ABORTS, (it) =>
    act.abortInput(it, true),
  ),
  'duplicate-input': row(
    'duplicate-input',
    'once',
    isWrite,
    { fault: 'duplicate-input' },
    act.duplicateInput,
  ),
  ...MAINTENANCE_ROWS,
}

export type SimFaultName = keyof typeof FAULT_TABLE

export const FAULT_NAMES = Object.keys(FAULT_TABLE) as readonly SimFaultName[]

export const SIMULATED_KINDS: readonly string[] = [
  ...new Set(Object.values(FAULT_TABLE).map(({ kind }) => kind)),
]

/** What each kind does only in real time. Apart from its input, any other kind is as strong here. */
const REAL_TIME_ONLY: Readonly<Partial<Record<FaultKind, string>>> = {
  'app-kill': 'a kill after 20 s of input',
  'app-stop': 'a stop during a burst of input',
  'broker-restart': 'all brokers in turn',
  dependency: 'refused connections, and lost responses for 300 ms',
  'fatal-error': 'all topics at once',
  'http-error': '502, and 500 for 1 s',
  'min-isr': 'commits that succeed meanwhile',
  'network-partition': 'a cut from the clients, and for 2 s',
  'retriable-error': 'other error codes, and errors for 300 ms',
  'slow-brokers': 'late responses, also to Fetch',
}

/** Says how the kinds of these faults are weaker than in real time, as an entry of "Not tested". */
export function describeWeakerKinds(names: readonly SimFaultName[]): string {
  const kinds = new Set<string>(names.map((name) => FAULT_TABLE[name].kind))
  const weaker = Object.entries(REAL_TIME_ONLY)
    .filter(([kind]) => kinds.has(kind))
    .map(([kind, difference]) => `${kind} (${difference})`)

  const forms = ['steady input during each fault', ...weaker].join(', ')
  return `the stronger forms of these faults that require a run in real time: ${forms}`
}

/** Of the two forms of `aborted-input`, a search has the one that fits the user's declaration. */
export function fitsInput(name: SimFaultName, hasTransactions: boolean): boolean {
  return name !== (hasTransactions ? 'aborted-input' : 'overlapping-aborts')
}
