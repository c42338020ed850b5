import * as v from 'valibot'
import {
  array,
  assertValid,
  boolean,
  expected,
  integer,
  isObject,
  nonEmptyString,
  object,
  oneOf,
  plainObject,
  string,
  stringMap,
} from '../simulator/plan/schema.ts'
import { parseTarget } from '../simulator/plan/target.ts'
import { parseDurationMs, type Duration } from '../fixture/duration.ts'
import { checkEventFilter } from '../fixture/watch/event-log.ts'
import { checkFilterValues } from '../fixture/watch/request-log.ts'
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { isRecordMatch } from './record-id.ts'
import type {
  AppCommand,
  DeliveryExpectation,
  Expectation,
  FaultTiming,
  Input,
  RequestName,
  Scenario,
  ScheduledFault,
} from './scenario.ts'

const GUARANTEES = ['at-least-once', 'exactly-once', 'ordered'] as const
export const MAX_RECORDS = 100_000
const MAX_RATE = 10_000
const MAX_FAULTS = 1000
const MAX_DURATION_MS = 86_400_000
/** The runner sets these options of `startCluster`. */
const MANAGED_OPTIONS = ['topics', 'seed', 'signal', 'requestLog']

const { optional } = v
/** @internal The package's declarations must not refer to valibot, which is bundled. */
export const fn = v.function(expected('a function'))
/** @internal */
export const duration = v.custom<Duration>(
  isDuration,
  expected("a duration up to 24h, such as '500ms'"),
)
const match = v.custom(isRecordMatch, expected('key, value, header:NAME or json:PATH'))
const command = v.pipe(array(string), v.minLength(1, expected('a program and its arguments')))
const requests = v.lazy((input) =>
  Array.isArray(input) ? v.pipe(array(string), v.minLength(1, expected('a request name'))) : string,
)
const target = optional(
  v.custom(isTarget, expected("'app', a broker ID or a selector such as leaderOf('orders', 0)")),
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
}
const lasting = { ...trigger, for: optional(duration) }
const FAULT_SCHEMAS = {
  kill: object({ ...lasting, target, unreplicated: optional(boolean) }),
  stop: object({ ...lasting, target }),
  pause: object({ ...lasting, target, evict: optional(boolean) }),
  cut: object({ ...lasting, target, peers: optional(oneOf(['all', 'clients', 'brokers'])) }),
  'lost-request': object(trigger),
  'lost-response': object(trigger),
  delay: object(lasting),
  rebalance: object(trigger),
  'aborted-input': object(trigger),
}
const fault = v.lazy((input) => {
  const kind = isObject(input) ? input['fault'] : undefined
  if (typeof kind === 'function') return object({ ...lasting, name: nonEmptyString })
  const known = Object.entries(FAULT_SCHEMAS).find(([name]) => name === kind)
  const fields = { fault: oneOf(Object.keys(FAULT_SCHEMAS)) }
  return known?.[1] ?? v.pipe(plainObject, v.looseObject(fields, 'missing field "fault"'))
})
const faults = v.pipe(
  array(fault),
  v.maxLength(MAX_FAULTS, `expected at most ${MAX_FAULTS} faults`),
)

const expectation = v.lazy((input) =>
  isObject(input) && ('check' in input || 'name' in input)
    ? object({ name: nonEmptyString, check: fn })
    : object({
        output: nonEmptyString,
        guarantee: oneOf(GUARANTEES),
        match: optional(match),
        outputMatch: optional(match),
      }),
)
const app = v.lazy((input) => {
  if (typeof input === 'function') return fn
  if (!isObject(input)) {
    return Array.isArray(input) ? command : v.never(expected("a function or ['node', 'app.js']"))
  }
  const cwd = v.union([string, v.instance(URL)], expected('a path or a file URL'))
  return object({ command, cwd: optional(cwd), env: optional(stringMap) })
})
const records = v.pipe(
  array(v.unknown()),
  v.minLength(1, expected('at least one record')),
  v.maxLength(MAX_RECORDS, `expected at most ${MAX_RECORDS} records`),
)
const input = object({
  topic: nonEmptyString,
  records: optional(v.lazy((value) => (typeof value === 'function' ? fn : records))),
  rate: optional(integer(1, MAX_RATE)),
})
const scenarioSchema = object({
  name: optional(nonEmptyString),
  cluster: optional(plainObject),
  topics: optional(plainObject),
  connectors: optional(array(plainObject)),
  app: optional(app),
  ready: optional(fn),
  input: optional(v.lazy((value) => (typeof value === 'string' ? nonEmptyString : input))),
  faults: v.lazy((value) => (typeof value === 'function' ? fn : faults)),
  expect: v.lazy((value) =>
    Array.isArray(value)
      ? v.pipe(array(expectation), v.minLength(1, expected('at least one expectation')))
      : expectation,
  ),
  timeout: optional(duration),
})

/** Returns its argument. Throws `ConfigError`, with the path of the field, if it is invalid. */
export function defineScenario(scenario: Scenario): Scenario {
  assertValid(scenarioSchema, scenario as unknown, 'scenario')
  const managed = MANAGED_OPTIONS.find((name) => name in (scenario.cluster ?? {}))
  if (managed !== undefined) {
    throw new ConfigError(`scenario.cluster: the runner sets "${managed}", so it is not allowed`)
  }
  if (scenario.app === undefined && (scenario.connectors ?? []).length === 0) {
    throw new ConfigError('scenario: expected an "app" or "connectors" to test')
  }
  for (const { output } of deliveriesOf(scenario)) {
    const { topic } = inputOf(scenario) ?? {}
    if (topic === undefined) throw new ConfigError('scenario: a "guarantee" requires an "input"')
    if (topic === output) {
      throw new ConfigError(`the input and the output must differ, but both are "${topic}"`)
    }
  }
  if (typeof scenario.faults !== 'function') scheduleOf(scenario, 0)
  return scenario
}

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

export function inputOf({ input }: Scenario): Input | null {
  return typeof input === 'string' ? { topic: input } : (input ?? null)
}

export function commandOf({ app }: Scenario): AppCommand | null {
  if (app === undefined || typeof app === 'function') return null
  return 'command' in app ? app : { command: app }
}

export function expectationsOf({ expect }: Scenario): readonly Expectation[] {
  return [expect].flat()
}

export function deliveriesOf(scenario: Scenario): readonly DeliveryExpectation[] {
  return expectationsOf(scenario).filter((each) => 'output' in each)
}

/** The requests that trigger a fault; empty if it has another trigger. */
export function requestsOf({ before, after }: FaultTiming): readonly RequestName[] {
  return [before ?? after ?? []].flat()
}

/** Request hooks, which triggers and explanations need, work only with brokers in this process. */
export function isInline({ cluster }: Scenario): boolean {
  return cluster?.isolation !== 'process'
}

function triggerProblem(fault: ScheduledFault, scenario: Scenario): string | null {
  const triggers = (['before', 'after', 'event'] as const).filter((key) => fault[key] !== undefined)
  if (triggers.length > 1) return `"${triggers.join('" and "')}" cannot be combined`
  const unused = (['topic', 'nth', 'timeout'] as const).find((key) => fault[key] !== undefined)
  if (triggers.length === 0 && unused !== undefined) {
    return `"${unused}" requires "before", "after" or "event"`
  }
  if (requestsOf(fault).length > 0 && !isInline(scenario)) {
    return 'a request can trigger a fault only with isolation "inline"'
  }
  try {
    for (const api of requestsOf(fault)) checkFilterValues({ api })
    checkEventFilter({ kind: fault.event })
    return null
  } catch (error) {
    return messageOf(error)
  }
}

function effectProblem(fault: ScheduledFault, scenario: Scenario): string | null {
  const hasRequest = requestsOf(fault).length > 0
  switch (fault.fault) {
    case 'lost-request':
      return fault.before === undefined ? '"lost-request" requires "before"' : null
    case 'lost-response':
      return fault.after === undefined ? '"lost-response" requires "after"' : null
    case 'delay':
      return hasRequest ? null : '"delay" requires "before" or "after"'
    case 'aborted-input':
      return scenario.input === undefined ? '"aborted-input" requires an "input"' : null
    case 'kill':
    case 'stop':
    case 'pause':
    case 'cut':
      if (fault.target === undefined && !hasRequest) {
        return `"${fault.fault}" requires a "target", unless a request triggers it`
      }
      if (fault.target !== 'app') return 'evict' in fault ? '"evict" requires target "app"' : null
      if (fault.fault === 'cut') return "cut a broker off from peers: 'clients' instead of the app"
      if ('unreplicated' in fault) return '"unreplicated" applies only to brokers'
      if (commandOf(scenario) === null) return 'target "app" requires an app that is a command'
      return fault.fault === 'pause' && process.platform === 'win32'
        ? 'Windows cannot pause a process'
        : null
    default:
      return null
  }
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
  return value === 'app' || !['name', 'all', undefined].includes(parseTarget(value)?.kind)
}
