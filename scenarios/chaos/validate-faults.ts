import * as v from 'valibot'
import { parseDurationMs, type Duration } from '../../src/base/duration.ts'
import { checkEventFilter, checkFilterValues } from '../../fixture/internal.ts'
import { FAULTS_BY_NAME } from '../simulator/plan/fault.ts'
import {
  array,
  assertValid,
  boolean,
  expected,
  integer,
  nonEmptyString,
  number,
  object,
  oneOf,
  plainObject,
  positiveMs,
  string,
} from '../../src/base/value-schema.ts'
import { parseTarget } from '../../platform/faults/target.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { isObject } from '../../src/base/is-object.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { CODECS } from './faults/fault-kinds.ts'
import { isMachineFault } from './faults/machine-faults.ts'
import {
  actsOnWorkers,
  commandOf,
  connectorAppOf,
  connectorsOf,
  controlsInput,
  dependencyNames,
  expectationsOf,
  isHttpSink,
  isInline,
  requestsOf,
  SINK_URL,
  watchesClients,
} from './scenario-fields.ts'
import type {
  MachineFault,
  NetworkFault,
  ProcessFault,
  Scenario,
  ScheduledFault,
} from './scenario.ts'
import { MAX_PARTS } from './limits.ts'

/** The faults that depend on the application's requests, whatever their trigger. */
const REQUEST_FAULTS = new Set<unknown>([
  'error',
  'min-isr',
  'scale-out',
  'kill-if-ahead',
  'interrupted-recovery',
  'rejected-write',
])
const MAX_FAULTS = 1000
const MAX_DURATION_MS = 86_400_000

const { optional } = v
/** @internal The package's declarations must not refer to valibot, which is bundled. */
export const fn = v.function(expected('a function'))
/** @internal */
export const duration = v.custom<Duration>(
  isDuration,
  expected("a duration up to 24h, such as '500ms'"),
)
const requests = v.lazy((input) =>
  Array.isArray(input) ? v.pipe(array(string), v.minLength(1, expected('a request name'))) : string,
)
const target = optional(
  v.custom(
    isTarget,
    expected("'app', 'worker', a broker ID or a selector such as leaderOf('orders', 0)"),
  ),
)

const trigger = {
  fault: v.unknown(),
  at: optional(duration),
  before: optional(requests),
  after: optional(requests),
  event: optional(string),
  topic: optional(nonEmptyString),
  nth: optional(integer(1)),
  timeout: optional(duration),
  optional: optional(boolean),
  overlaps: optional(boolean),
  kind: optional(nonEmptyString),
  atStart: optional(boolean),
  uptime: optional(duration),
  part: optional(integer(1, MAX_PARTS)),
}
const lasting = { ...trigger, for: optional(duration) }
const interrupt = optional(oneOf(['kill', 'stop', 'rebalance']))
const transaction = object({
  producer: optional(integer(1, 10)),
  records: integer(0, 1000),
  end: oneOf(['commit', 'abort']),
})
const targeted = { ...lasting, target }
/** @internal */
export const FAULT_SCHEMAS: Record<Extract<ScheduledFault['fault'], string>, v.GenericSchema> = {
  kill: object({ ...targeted, unreplicated: optional(boolean) }),
  stop: object(targeted),
  pause: object({ ...targeted, evict: optional(boolean) }),
  cut: object({ ...targeted, peers: optional(oneOf(['all', 'clients', 'brokers'])) }),
  'lost-request': object(trigger),
  'lost-response': object(trigger),
  delay: object(lasting),
  rebalance: object({ ...trigger, target: optional(oneOf(['workers'])) }),
  'restart-task': object(trigger),
  'aborted-input': object(trigger),
  'duplicate-input': object(trigger),
  backlog: object({ ...trigger, records: optional(integer(1, 20_000)), interrupt }),
  'transactional-input': object({
    ...trigger,
    aborts: optional(boolean),
    interleaved: optional(boolean),
    lenient: optional(boolean),
    transactions: optional(
      v.pipe(
        array(transaction),
        v.minLength(1, expected('a transaction')),
        v.maxLength(40, 'expected at most 40 transactions'),
      ),
    ),
  }),
  'compressed-input': object({ ...trigger, codecs: optional(array(oneOf(CODECS))), interrupt }),
  compaction: object({ ...trigger, lenient: optional(boolean) }),
  retention: object({ ...trigger, restart: optional(boolean) }),
  'new-partition': object(trigger),
  'idle-reset': object(trigger),
  'idle-drop': object({ ...trigger, lenient: optional(boolean) }),
  reauthentication: object(trigger),
  'interrupted-recovery': object({
    ...trigger,
    cause: oneOf(['leader-move', 'coordinator-move', 'restart', 'rebalance', 'retention']),
    effect: oneOf(['move', 'error', 'lost-response', 'delay']),
    lenient: optional(boolean),
  }),
  'rejected-write': object(trigger),
  error: object({ ...lasting, api: requests, error: string }),
  'slow-brokers': object({ ...lasting, delayMs: optional(positiveMs) }),
  'min-isr': object(lasting),
  'registry-outage': object(lasting),
  'rolling-restart': object({ ...trigger, target: oneOf(['brokers', 'app']) }),
  'scale-out': object(trigger),
  'scale-in': object(trigger),
  'kill-if-ahead': object({
    fault: trigger.fault,
    timeout: trigger.timeout,
    optional: trigger.optional,
    kind: trigger.kind,
    part: trigger.part,
  }),
  dependency: object({
    ...lasting,
    target: nonEmptyString,
    effect: v.lazy((input) =>
      typeof input === 'number'
        ? integer(400, 599)
        : oneOf(['refuse', 'reset-before', 'reset-after', 'delay']),
    ),
  }),
  'disk-full': object(targeted),
  'failing-read': object(targeted),
  'failing-write': object(targeted),
  'failing-sync': object(targeted),
  'disk-delay': object({
    ...targeted,
    params: optional(object({ stallMs: optional(positiveMs) })),
  }),
  'log-dir-failure': object({
    ...targeted,
    params: optional(object({ index: optional(integer(1)) })),
  }),
  corrupt: object({
    ...targeted,
    params: object({ topic: nonEmptyString, partition: optional(integer(0)) }),
  }),
  'clock-skew': object({ ...targeted, params: object({ ms: number }) }),
}
const fault = v.lazy((input) => {
  const kind = isObject(input) ? input['fault'] : undefined
  if (typeof kind === 'function') return object({ ...lasting, name: nonEmptyString })
  const known = Object.entries(FAULT_SCHEMAS).find(([name]) => name === kind)
  if (known !== undefined) return known[1]
  const row = typeof kind === 'string' ? FAULTS_BY_NAME.get(kind) : undefined
  if (row !== undefined) {
    const instead = row.scenario ?? 'a function for a custom fault'
    return v.never(`only built-in scenarios have the fault "${String(kind)}"; use ${instead}`)
  }
  const fields = { fault: oneOf(Object.keys(FAULT_SCHEMAS)) }
  return v.pipe(plainObject, v.looseObject(fields, 'missing field "fault"'))
})
/** @internal */
export const faults = v.pipe(
  array(fault),
  v.maxLength(MAX_FAULTS, `expected at most ${MAX_FAULTS} faults`),
)

/** Returns the faults for a seed. Throws `ConfigError` if one is invalid. */
export function scheduleOf(scenario: Scenario, seed: number): readonly ScheduledFault[] {
  const schedule =
    typeof scenario.faults === 'function' ? scenario.faults(seed, scenario) : scenario.faults
  assertValid(faults, schedule as unknown, 'scenario.faults')
  if (schedule.length === 0) throw new ConfigError('scenario.faults: expected at least one fault')
  for (const [index, each] of schedule.entries()) {
    const problem = triggerProblem(each, scenario) ?? effectProblem(each, scenario)
    if (problem !== null) throw new ConfigError(`scenario.faults[${index}]: ${problem}`)
  }
  return schedule
}

function triggerProblem(fault: ScheduledFault, scenario: Scenario): string | null {
  const triggers = (['before', 'after', 'event'] as const).filter((key) => fault[key] !== undefined)
  if (triggers.length > 1) return `"${triggers.join('" and "')}" cannot be combined`
  const own = fault.fault === 'error' ? 'topic' : fault.fault === 'kill-if-ahead' ? 'timeout' : null
  const unused = (['topic', 'nth', 'timeout'] as const).find(
    (key) => key !== own && fault[key] !== undefined,
  )
  if (triggers.length === 0 && unused !== undefined) {
    return `"${unused}" requires "before", "after" or "event"`
  }
  if (requestsOf(fault).length > 0 && !isInline(scenario)) {
    return 'a request can trigger a fault only with isolation "inline"'
  }
  const usesRequests =
    (fault.kind ?? fault.uptime) !== undefined ||
    fault.topic === '*' ||
    watchesClients(fault) ||
    REQUEST_FAULTS.has(fault.fault)
  if (usesRequests && !isInline(scenario)) return 'this fault requires isolation "inline"'
  if (fault.fault === 'error' && !Object.hasOwn(ErrorCode, fault.error)) {
    return `unknown error "${fault.error}"${didYouMean(fault.error, Object.keys(ErrorCode))}`
  }
  try {
    const rejected = fault.fault === 'error' ? [fault.api].flat() : []
    for (const api of [...requestsOf(fault), ...rejected]) checkFilterValues({ api })
    checkEventFilter({ kind: fault.event })
    return null
  } catch (error) {
    return messageOf(error)
  }
}

function effectProblem(fault: ScheduledFault, scenario: Scenario): string | null {
  const hasRequest = requestsOf(fault).length > 0
  if (actsOnWorkers(fault) && connectorsOf(scenario).length === 0) {
    return 'a fault of a Connect worker or task requires connectors'
  }
  if (fault.fault === 'kill-if-ahead' && connectorAppOf(scenario) !== null) return null
  if (controlsInput(fault) && scenario.input === undefined) return 'this fault requires an "input"'

  const restartProblem =
    commandOf(scenario) === null ? 'a restart requires an app that is a command' : null
  switch (fault.fault) {
    case 'backlog':
    case 'compressed-input':
      return (fault.interrupt ?? 'rebalance') === 'rebalance' ? null : restartProblem
    case 'retention':
      return fault.restart === true ? restartProblem : null
    case 'interrupted-recovery':
      return fault.cause === 'restart' ? restartProblem : null
    case 'transactional-input':
      return fault.aborts !== undefined && fault.transactions !== undefined
        ? '"aborts" and "transactions" cannot be combined'
        : null
    case 'lost-request':
      return fault.before === undefined ? '"lost-request" requires "before"' : null
    case 'lost-response':
      return fault.after === undefined ? '"lost-response" requires "after"' : null
    case 'delay':
      return hasRequest ? null : '"delay" requires "before" or "after"'
    case 'aborted-input':
    case 'duplicate-input':
      return scenario.input === undefined ? `"${fault.fault}" requires an "input"` : null
    case 'registry-outage':
      return (scenario.cluster?.registry ?? false) === false
        ? '"registry-outage" requires cluster.registry'
        : null
    case 'rolling-restart':
    case 'scale-out':
    case 'scale-in':
    case 'kill-if-ahead':
      return commandOf(scenario) === null && !('target' in fault && fault.target === 'brokers')
        ? `"${fault.fault}" requires an app that is a command`
        : null
    case 'dependency':
      if (!dependencyNames(scenario).includes(fault.target))
        return `"${fault.target}" is not in "dependencies"`
      return typeof fault.effect === 'number' &&
        (fault.target !== SINK_URL || !expectationsOf(scenario).some(isHttpSink))
        ? `only the HTTP sink, ${SINK_URL}, can respond with a status`
        : null
    case 'kill':
    case 'stop':
    case 'pause':
    case 'cut':
      return targetProblem(fault, scenario)
    default:
      return isMachineFault(fault) ? targetProblem(fault, scenario) : null
  }
}

function targetProblem(
  fault: ProcessFault | NetworkFault | MachineFault,
  scenario: Scenario,
): string | null {
  if (fault.target === undefined && requestsOf(fault).length === 0) {
    return `"${fault.fault}" requires a "target", unless a request triggers it`
  }
  if (fault.target === 'app' && fault.fault === 'cut')
    return "cut a broker off from peers: 'clients' instead of the app"
  if (fault.target === 'app' || fault.target === 'worker') {
    if (fault.fault === 'cut' || isMachineFault(fault))
      return `"${fault.fault}" applies only to brokers`
    if ('unreplicated' in fault) return '"unreplicated" applies only to brokers'
  }
  if (fault.target !== 'app') return 'evict' in fault ? '"evict" requires target "app"' : null
  return commandOf(scenario) === null ? 'target "app" requires an app that is a command' : null
}

function isDuration(value: unknown): boolean {
  try {
    const durationMs = parseDurationMs(value as Duration)
    return durationMs >= 0 && durationMs <= MAX_DURATION_MS
  } catch {
    return false
  }
}

function isTarget(value: unknown): boolean {
  if (typeof value !== 'string') return Number.isInteger(value)
  return (
    value === 'app' ||
    value === 'worker' ||
    !['name', 'all', undefined].includes(parseTarget(value)?.kind)
  )
}
