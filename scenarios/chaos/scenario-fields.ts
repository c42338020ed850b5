// Reads the fields of a scenario that can be given in several forms.
import type { ConnectorSettings } from '../../fixture/index.ts'
import type {
  AppCommand,
  AppConnectors,
  CustomFault,
  DeliveryExpectation,
  Expectation,
  FaultTiming,
  Input,
  RequestName,
  Scenario,
  ScheduledFault,
  SinkExpectation,
} from './scenario.ts'

export function inputOf({ input }: Scenario): Input | null {
  return typeof input === 'string' ? { topic: input } : (input ?? null)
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
  return isAnyTopic || each.guarantee === 'final-value' || each.values === 'baseline'
}

/** The variable that has the URL of the HTTP sink. */
export const SINK_URL = 'SINK_URL'

export function isHttpSink(each: Expectation): boolean {
  return 'sink' in each && 'http' in each.sink
}

/** The variables that lead to a proxy. */
export function dependencyNames(scenario: Scenario): readonly string[] {
  const names = Object.keys(scenario.dependencies ?? {})
  return expectationsOf(scenario).some(isHttpSink) ? [...names, SINK_URL] : names
}

export function actsOnWorkers(fault: ScheduledFault): boolean {
  const target = 'target' in fault && fault.fault !== 'dependency' ? fault.target : undefined
  return fault.fault === 'restart-task' || target === 'worker' || target === 'workers'
}

/** Whether the fault signals or starts the application's processes. */
export function actsOnApp(fault: ScheduledFault): boolean {
  const isOwn = ['kill-if-ahead', 'scale-out', 'scale-in'].some((name) => name === fault.fault)
  return isOwn || ('target' in fault && fault.target === 'app')
}

/** Whether the runner follows the application's progress between these faults. */
export function hasKinds(faults: readonly { readonly fault: ScheduledFault }[]): boolean {
  return faults.some(({ fault }) => fault.kind !== undefined)
}

export function hasSasl({ cluster }: Scenario): boolean {
  return (cluster?.security?.users ?? cluster?.security?.mechanisms) !== undefined
}

const INPUT_FAULTS = [
  'backlog',
  'transactional-input',
  'compressed-input',
  'compaction',
  'retention',
  'new-partition',
] as const

/** A fault that changes the log of the input topic. */
export type LogFault = Extract<ScheduledFault, { readonly fault: (typeof INPUT_FAULTS)[number] }>

export function isLogFault(fault: ScheduledFault): fault is LogFault {
  return INPUT_FAULTS.some((name) => name === fault.fault)
}

/** Whether the fault takes control of the input topic. */
export function controlsInput(fault: ScheduledFault): boolean {
  return (
    isLogFault(fault) || (fault.fault === 'interrupted-recovery' && fault.cause === 'retention')
  )
}

/** Whether the fault depends on the application's connections. */
export function watchesClients(fault: ScheduledFault): boolean {
  return controlsInput(fault) || fault.fault === 'idle-reset' || fault.fault === 'idle-drop'
}
