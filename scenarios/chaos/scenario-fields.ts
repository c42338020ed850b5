// Reads the fields of a scenario that can be given in several forms.
import type { ConnectorSettings } from '../../fixture/index.ts'
import { parseDurationMs } from '../../src/base/duration.ts'
import type {
  AppCommand,
  AppConnectors,
  CustomFault,
  DeliveryExpectation,
  DependencyFault,
  Expectation,
  FaultTiming,
  Input,
  RequestName,
  Scenario,
  ScheduledFault,
  SinkExpectation,
} from './scenario.ts'

/** How long most faults last without `for`. */
export const DEFAULT_MS = 1000

export function inputOf({ input }: Scenario): Input | null {
  return typeof input === 'string' ? { topic: input } : (input ?? null)
}

/** Invalid input counts as a fault, so the application may crash before any other. */
export function hasInvalidInput(scenario: Scenario): boolean {
  const input = inputOf(scenario)
  return input?.undecodable === true || input?.hasInvalidRecords === true
}

export function commandOf({ app }: Scenario): AppCommand | null {
  if (app === undefined || typeof app === 'function' || 'connectors' in app) return null
  return 'command' in app ? app : { command: app }
}

/** Null unless the application under test consists of connectors. */
export function connectorAppOf({ app }: Scenario): AppConnectors | null {
  return typeof app === 'object' && 'connectors' in app ? app : null
}

/** The connectors under test, or else those that run beside the application. */
export function connectorsOf(scenario: Scenario): readonly ConnectorSettings[] {
  return connectorAppOf(scenario)?.connectors ?? scenario.connectors ?? []
}

export function isSink(settings: ConnectorSettings): boolean {
  return 'topics' in settings || 'topics.regex' in settings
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

export function durationMs(fault: FaultTiming, defaultMs: number): number {
  return parseDurationMs(fault.for ?? defaultMs)
}

/** Request hooks, which triggers and explanations need, work only with brokers in this process. */
export function isInline({ cluster }: Scenario): boolean {
  return cluster?.isolation !== 'process'
}

/** The first alias is that of the scenario's `cluster`. */
export function aliasesOf({ alias = 'primary', clusters = {} }: Scenario): [string, ...string[]] {
  return [alias, ...Object.keys(clusters)]
}

/** Whether the output is on another cluster than the input. */
export function isRemote({ cluster }: DeliveryExpectation, scenario: Scenario): boolean {
  return cluster !== undefined && cluster !== aliasesOf(scenario)[0]
}

export function isCustom(fault: ScheduledFault): fault is CustomFault {
  return typeof fault.fault === 'function'
}

/** The expectations that compare outputs with the input. */
export function comparisonsOf(
  scenario: Scenario,
): readonly (DeliveryExpectation | SinkExpectation)[] {
  return expectationsOf(scenario).filter((each) => 'guarantee' in each)
}

export function needsBaseline(scenario: Scenario): boolean {
  return scenario.baseline ?? comparisonsOf(scenario).some(requiresBaseline)
}

export function requiresBaseline(each: DeliveryExpectation | SinkExpectation): boolean {
  const isAnyTopic = 'output' in each && each.output === '*'
  const comparesValues = each.guarantee === 'final-value' || each.values === 'baseline'
  return isAnyTopic || comparesValues || databaseOf(each) !== null
}

/** The URL, if the expectation is about a whole database. */
export function databaseOf(each: Expectation): string | null {
  if (!('sink' in each) || !('database' in each.sink)) return null
  return 'sql' in each.sink && each.sink.sql !== undefined ? null : each.sink.database
}

export function hasDatabase(scenario: Scenario): boolean {
  return expectationsOf(scenario).some((each) => databaseOf(each) !== null)
}

/**
 * The name of such a sink, and of the dependency that `--database` implies. The user has not asked for its
 * proxy, so it may stay unused.
 */
export const DATABASE = 'the database'

export const SINK_URL = 'SINK_URL'

export function isHttpSink(each: Expectation): boolean {
  return 'sink' in each && 'http' in each.sink
}

/** The variables that lead to a proxy. */
export function dependencyNames(scenario: Scenario): readonly string[] {
  const names = Object.keys(scenario.dependencies ?? {})
  return expectationsOf(scenario).some(isHttpSink) ? [...names, SINK_URL] : names
}

/** Whether the runner follows the application's progress between these faults. */
export function hasKinds(faults: readonly { readonly fault: ScheduledFault }[]): boolean {
  return faults.some(({ fault }) => fault.kind !== undefined)
}

export function hasSasl({ cluster }: Scenario): boolean {
  return (cluster?.security?.users ?? cluster?.security?.mechanisms) !== undefined
}

/** Whether it is a fault of a dependency, with this effect. */
export function hasEffect(fault: ScheduledFault, effect: DependencyFault['effect']): boolean {
  return fault.fault === 'dependency' && fault.effect === effect
}
