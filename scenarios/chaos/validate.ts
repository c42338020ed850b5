import * as v from 'valibot'
import {
  array,
  assertValid,
  boolean,
  expected,
  integer,
  nonEmptyString,
  object,
  oneOf,
  plainObject,
  string,
  stringMap,
} from '../../src/base/value-schema.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { isObject } from '../../src/base/is-object.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { isGenerated } from './input/input-records.ts'
import { dependencies, hookCommand, sink, workload } from './external/validate-external.ts'
import { FAULT_CLASSES } from './faults/fault-kinds.ts'
import { MAX_INSTANCES, MAX_KEYS, MAX_RECORDS } from './limits.ts'
import { isRecordMatch } from './record-id.ts'
import {
  aliasesOf,
  commandOf,
  comparisonsOf,
  connectorAppOf,
  deliveriesOf,
  expectationsOf,
  inputOf,
  databaseOf,
  isHttpSink,
  isInline,
  isRemote,
  needsBaseline,
  requiresBaseline,
  SINK_URL,
} from './scenario-fields.ts'
import { releasesOf } from './scenario-release.ts'
import type { NegativeControl, Scenario } from './scenario.ts'
import { duration, faults, fn, scheduleOf } from './validate-faults.ts'
import { ACCEPTABLE_CAUSES } from './verdict/accepted.ts'

const GUARANTEES = ['at-least-once', 'exactly-once', 'ordered', 'final-value'] as const
const TOPIC_PATTERN = /^(?=.)[\w.-]*(\*[\w.-]*){0,3}$/
const MAX_RATE = 10_000

/** The runner sets these options of `startCluster`. */
const MANAGED_OPTIONS = ['seed', 'signal', 'requestLog']
const VIOLATION_KINDS = [
  'lost',
  'duplicated',
  'reordered',
  'unexpected',
  'aborted',
  'rejected',
  'wrong-value',
  'stalled',
  'crashed',
]

const { optional } = v
const match = v.custom(isRecordMatch, expected('key, value, header:NAME or json:PATH'))
const command = v.pipe(array(string), v.minLength(1, expected('a program and its arguments')))
const comparison = {
  guarantee: oneOf(GUARANTEES),
  match: optional(match),
  outputMatch: optional(match),
  deadLetters: optional(array(nonEmptyString)),
  values: optional(oneOf(['baseline', 'input'])),
  ignoreFields: optional(array(nonEmptyString)),
}
const expectation = v.lazy((input) => {
  if (isObject(input) && ('check' in input || 'name' in input)) {
    return object({ name: nonEmptyString, check: fn })
  }
  if (isObject(input) && 'sink' in input) return object({ sink, ...comparison })
  return object({ output: nonEmptyString, cluster: optional(nonEmptyString), ...comparison })
})
const app = v.lazy((input) => {
  if (typeof input === 'function') return fn
  if (!isObject(input)) {
    return Array.isArray(input) ? command : v.never(expected("a function or ['node', 'app.js']"))
  }
  if ('connectors' in input) {
    return object({
      connectors: v.pipe(array(plainObject), v.minLength(1, expected('at least one connector'))),
      prepare: optional(fn),
      notes: optional(array(string)),
      restartFailedTasks: optional(
        v.union([boolean, array(string)], expected('a boolean or a list of connector names')),
      ),
      scratch: optional(v.unknown()),
    })
  }
  const cwd = v.union([string, v.instance(URL)], expected('a path or a file URL'))
  return object({
    command,
    cwd: optional(cwd),
    env: optional(stringMap),
    instances: optional(integer(1, MAX_INSTANCES)),
  })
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
  keys: optional(integer(1, MAX_KEYS)),
  undecodable: optional(boolean),
  isSample: optional(boolean),
  hasUniqueIds: optional(boolean),
  hasInvalidRecords: optional(boolean),
  // `k.produce` checks the schemas.
  keySchema: optional(v.unknown()),
  valueSchema: optional(v.unknown()),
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
  setup: optional(v.lazy((value) => (isObject(value) ? hookCommand : fn))),
  app: optional(app),
  ready: optional(fn),
  input: optional(v.lazy((value) => (typeof value === 'string' ? nonEmptyString : input))),
  workload: optional(workload),
  dependencies: optional(dependencies),
  unproxiedDatabase: optional(string),
  defaultDatabasePort: optional(integer(1, 65_535)),
  baseline: optional(boolean),
  allowUntested: optional(array(oneOf([...FAULT_CLASSES, 'commits', 'unmatched']))),
  accept: optional(array(oneOf(ACCEPTABLE_CAUSES))),
  ignoreTopics: optional(
    array(v.pipe(string, v.regex(TOPIC_PATTERN, expected('a topic name, with at most three *')))),
  ),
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
  releasesOf(scenario)
  const { app: given, connectors = [], links = [], negativeControls = [] } = scenario
  if (given === undefined && connectors.length + links.length === 0) {
    throw new ConfigError('scenario: expected an "app" or "connectors" to test, or "links"')
  }
  if (connectorAppOf(scenario) !== null && (connectors.length > 0 || !isInline(scenario))) {
    throw new ConfigError(
      'scenario: "app.connectors" cannot be combined with "connectors" or isolation "process"',
    )
  }
  const problem = inputProblem(scenario) ?? comparisonProblem(scenario)
  if (problem !== null) throw new ConfigError(`scenario: ${problem}`)
  for (const delivery of deliveriesOf(scenario)) {
    const { topic } = inputOf(scenario) ?? {}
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

export function applyControl(scenario: Scenario, { change }: NegativeControl): Scenario {
  return { ...scenario, ...change, negativeControls: undefined }
}

function inputProblem(scenario: Scenario): string | null {
  const { records: given, keys, undecodable, keySchema, valueSchema } = inputOf(scenario) ?? {}
  if (scenario.input !== undefined && scenario.workload !== undefined) {
    return '"input" and "workload" cannot be combined'
  }
  if (given !== undefined && (keys !== undefined || undecodable === true)) {
    return '"keys" and "undecodable" apply only to generated records, not to "records"'
  }
  if ((keySchema ?? valueSchema) !== undefined && (scenario.cluster?.registry ?? false) === false) {
    return 'input with a schema requires cluster.registry'
  }
  return scenario.dependencies !== undefined && !takesAddresses(scenario)
    ? '"dependencies" requires an app that is a command, or "app.connectors"'
    : null
}

function takesAddresses(scenario: Scenario): boolean {
  return (commandOf(scenario) ?? connectorAppOf(scenario)) !== null
}

function comparisonProblem(scenario: Scenario): string | null {
  const all = comparisonsOf(scenario)
  const hasWorkload = scenario.workload !== undefined
  const { ignoreTopics = [] } = scenario
  const named = deliveriesOf(scenario).map(({ output }) => output)
  const contested = named.find((topic) => ignoreTopics.includes(topic))
  if (contested !== undefined) return `"${contested}" cannot be both an output and ignored`
  if (all.length === 0 && ignoreTopics.length > 0) return '"ignoreTopics" requires a "guarantee"'
  if (all.length === 0)
    return scenario.baseline === true ? 'a baseline requires a "guarantee"' : null
  if (scenario.input === undefined && !hasWorkload)
    return 'a "guarantee" requires an "input" or a "workload"'
  if (scenario.baseline === false && all.some(requiresBaseline)) {
    return 'comparing final values, the values of the baseline, all output topics or a whole database requires a baseline'
  }
  if (needsBaseline(scenario) && !isInline(scenario))
    return 'a baseline requires isolation "inline"'
  const databaseProblem = findDatabaseProblem(scenario)
  if (databaseProblem !== null) return databaseProblem

  const endpoints = all.filter(isHttpSink).length
  if (endpoints > 0 && !takesAddresses(scenario))
    return 'an HTTP sink requires an app that is a command, or "app.connectors"'
  if (endpoints + Number(SINK_URL in (scenario.dependencies ?? {})) > 1) {
    return `only one HTTP sink or dependency can use ${SINK_URL}`
  }
  for (const { guarantee, values, match: place, ignoreFields = [] } of all) {
    if (hasWorkload && (guarantee === 'ordered' || guarantee === 'final-value')) {
      return `a workload has no fixed order or content, so it cannot be checked for "${guarantee}"`
    }
    if (hasWorkload && (values === 'input' || place !== undefined)) {
      return 'a workload has only IDs, so use "outputMatch" instead of "match", and the values of the baseline'
    }
    if (guarantee === 'final-value' && values === 'input')
      return 'final values are compared with the baseline, not the input'
    if (ignoreFields.length > 0 && values === undefined && !needsBaseline(scenario)) {
      return '"ignoreFields" requires "values" or a baseline'
    }
  }
  return null
}

/** The runner finds the rows of a database by generated IDs, and only counts them. */
function findDatabaseProblem(scenario: Scenario): string | null {
  const [first, second] = comparisonsOf(scenario).filter((each) => databaseOf(each) !== null)
  if (first === undefined) return null
  if (second !== undefined) return 'only one sink can be a whole database'

  const input = inputOf(scenario)
  if (input === null || !isGenerated(input))
    return 'a whole database requires an "input" that is generated, or whose records all contain {id}'

  const { guarantee, values, match: place, outputMatch } = first
  const isCounted = guarantee === 'at-least-once' || guarantee === 'exactly-once'
  return isCounted && (values ?? place ?? outputMatch) === undefined
    ? null
    : 'the rows of a whole database are only counted; to check their order, their values or a named ID, add "sql"'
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
  if ('trace' in options) {
    throw new ConfigError(
      `${path}: "trace" is for tests; use --html to keep a replay of a scenario`,
    )
  }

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
