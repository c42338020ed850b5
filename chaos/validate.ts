import * as v from 'valibot'
import {
  array,
  assertValid,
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
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { didYouMean } from '../src/base/nearest-name.ts'
import { isRecordMatch } from './record-id.ts'
import { aliasesOf, deliveriesOf, expectationsOf, inputOf, isRemote } from './scenario-fields.ts'
import type { NegativeControl, Scenario } from './scenario.ts'
import { duration, faults, fn, scheduleOf } from './validate-faults.ts'

const GUARANTEES = ['at-least-once', 'exactly-once', 'ordered'] as const
export const MAX_RECORDS = 100_000
const MAX_RATE = 10_000
/** The runner sets these options of `startCluster`. */
const MANAGED_OPTIONS = ['seed', 'signal', 'requestLog']
const VIOLATION_KINDS = ['lost', 'duplicated', 'reordered', 'unexpected', 'stalled', 'crashed']

const { optional } = v
const match = v.custom(isRecordMatch, expected('key, value, header:NAME or json:PATH'))
const command = v.pipe(array(string), v.minLength(1, expected('a program and its arguments')))
const expectation = v.lazy((input) =>
  isObject(input) && ('check' in input || 'name' in input)
    ? object({ name: nonEmptyString, check: fn })
    : object({
        output: nonEmptyString,
        cluster: optional(nonEmptyString),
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
const negativeControl = object({
  name: nonEmptyString,
  description: optional(string),
  change: plainObject,
  mustFail: v.pipe(array(nonEmptyString), v.minLength(1, expected('at least one name'))),
})
const scenarioSchema = object({
  name: optional(nonEmptyString),
  cluster: optional(plainObject),
  topics: optional(plainObject),
  alias: optional(nonEmptyString),
  clusters: optional(v.pipe(plainObject, v.record(nonEmptyString, plainObject))),
  links: optional(array(plainObject)),
  connectors: optional(array(plainObject)),
  setup: optional(fn),
  app: optional(app),
  ready: optional(fn),
  input: optional(v.lazy((value) => (typeof value === 'string' ? nonEmptyString : input))),
  faults: v.lazy((value) => (typeof value === 'function' ? fn : faults)),
  expect: v.lazy((value) =>
    Array.isArray(value)
      ? v.pipe(array(expectation), v.minLength(1, expected('at least one expectation')))
      : expectation,
  ),
  settle: optional(fn),
  figures: optional(fn),
  teardown: optional(fn),
  negativeControls: optional(array(negativeControl)),
  timeout: optional(duration),
})

/** Returns its argument. Throws `ConfigError`, with the path of the field, if it is invalid. */
export function defineScenario<State = unknown>(scenario: Scenario<State>): Scenario<State> {
  assertValid(scenarioSchema, scenario as unknown, 'scenario')
  checkClusters(scenario)
  const { app: given, connectors = [], links = [], negativeControls = [] } = scenario
  if (given === undefined && connectors.length + links.length === 0) {
    throw new ConfigError('scenario: expected an "app" or "connectors" to test, or "links"')
  }
  for (const delivery of deliveriesOf(scenario)) {
    const { topic } = inputOf(scenario) ?? {}
    if (topic === undefined) throw new ConfigError('scenario: a "guarantee" requires an "input"')
    if (topic === delivery.output && !isRemote(delivery, scenario)) {
      throw new ConfigError(`the input and the output must differ, but both are "${topic}"`)
    }
  }
  if (typeof scenario.faults !== 'function') scheduleOf(scenario, 0)
  for (const [index, control] of negativeControls.entries()) {
    try {
      checkControl(scenario, control)
    } catch (error) {
      throw new ConfigError(`scenario.negativeControls[${index}]: ${messageOf(error)}`)
    }
  }
  return scenario
}

/** The scenario that a negative control runs. */
export function applyControl(scenario: Scenario, { change }: NegativeControl): Scenario {
  return { ...scenario, ...change, negativeControls: undefined }
}

function checkClusters(scenario: Scenario): void {
  const { cluster = {}, clusters = {}, links = [] } = scenario
  checkManaged('scenario.cluster', cluster, ['topics', ...MANAGED_OPTIONS])
  for (const [alias, options] of Object.entries(clusters)) {
    checkManaged(`scenario.clusters.${alias}`, options, MANAGED_OPTIONS)
  }
  const aliases = aliasesOf(scenario)
  if (Object.hasOwn(clusters, aliases[0])) {
    throw new ConfigError(
      `scenario.clusters: "${aliases[0]}" is the alias of "cluster"; change one of them with "alias"`,
    )
  }
  if (links.length > 0 && aliases.length === 1) {
    throw new ConfigError('scenario: "links" requires "clusters"')
  }
  for (const { cluster: alias = aliases[0] } of deliveriesOf(scenario)) {
    assertValid(oneOf(aliases), alias, 'scenario.expect.cluster')
  }
}

function checkManaged(path: string, options: object, names: readonly string[]): void {
  const managed = names.find((name) => name in options)
  if (managed !== undefined) {
    throw new ConfigError(`${path}: the runner sets "${managed}", so it is not allowed`)
  }
}

function checkControl(scenario: Scenario, control: NegativeControl): void {
  const changed = defineScenario(applyControl(scenario, control))
  const checks = expectationsOf(changed).flatMap((each) => ('check' in each ? each.name : []))
  const known = [...checks, ...VIOLATION_KINDS]
  const unknown = control.mustFail.find((name) => !known.includes(name))
  if (unknown !== undefined) {
    const hint = didYouMean(unknown, known) || `; expected one of ${known.join(', ')}`
    throw new ConfigError(`"mustFail" has the unknown check "${unknown}"${hint}`)
  }
  const shared = control.mustFail.find((name) => known.indexOf(name) !== known.lastIndexOf(name))
  if (shared !== undefined) {
    throw new ConfigError(`"${shared}" in "mustFail" is ambiguous; give the check a unique name`)
  }
  if (Object.keys(control.change).length === 0) {
    throw new ConfigError('"change" is empty, so the control has no defect')
  }
}
