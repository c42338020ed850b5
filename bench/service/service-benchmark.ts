// The benchmark of a user's own service or connectors.
import { OWN_CLIENT_ID } from '../../fixture/internal.ts'
import {
  ExternalEnvironment,
  mainOptions,
  RunEnvironment,
  type Scenario,
} from '../../scenarios/chaos/internal.ts'
import { commandOf, connectorAppOf, needsBaseline } from '../../scenarios/chaos/scenario-fields.ts'
import { present } from '../../src/base/assert.ts'
import { redactSettings } from '../../src/base/redaction.ts'
import type { BenchSession } from '../cluster/session.ts'
import { UNLIMITED, type LinkLimits } from '../network/link.ts'
import { Network } from '../network/network.ts'
import { formatNumber, latencyFigures, type MetricFigures } from '../report/metrics.ts'
import { caseResult, type CaseResult, type Report, type BenchRun } from '../report/report.ts'
import { listWarnings } from '../report/warnings.ts'
import type { Drain, Paced } from './service-load.ts'
import {
  measureService,
  medianOf,
  type Measurement,
  type Observed,
  type PacedLoad,
} from './service-measurement.ts'
import { ServiceRuns, type RunHooks } from './service-runs.ts'

const SIDE = 'service'
const DEFAULT_LOADS: readonly PacedLoad[] = [{ loadPercent: 50 }, { loadPercent: 80 }]
/** Every client but the runner's own and the brokers' is behind the round trip. */
const SERVICE_CLIENTS = `^(?!${OWN_CLIENT_ID}|(broker|raft-client)-\\d)`

export interface ServiceOptions extends Omit<RunHooks, 'signal'> {
  readonly scenario: Scenario
  /** The last count is the one whose latency and limit are reported. Null keeps a connector's tasks. */
  readonly instances: readonly (number | null)[]
  readonly partitions: number
  readonly durationMs: number
  /** Records per second. Default: half and four fifths of the backlog's rate. */
  readonly rates?: readonly number[]
  /** Null on an existing cluster. */
  readonly link: LinkLimits | null
}

type Heading = Pick<CaseResult, 'name' | 'settings'>

export async function runServiceBenchmark(
  session: BenchSession,
  options: ServiceOptions,
): Promise<Report> {
  const { scenario, instances, link } = options
  const loads = options.rates?.map((rate) => ({ rate })) ?? DEFAULT_LOADS
  const drainCases = instances.map((count) => drainCase(options, count))
  const pacedCases = loads.map((load) => pacedCase(drainCases.at(-1)!, load))
  const settings = { brokerProperties: redactSettings(session.options.set ?? {}) }
  const runs = new ServiceRuns(scenario, { ...options, signal: session.signal })
  session.checkPlan('service', [...drainCases, ...pacedCases], settings)

  if (needsBaseline(scenario)) session.progress('Learning the outputs of each input')
  for (const summary of await runs.learn()) session.progress(`Outputs: ${summary}`)

  await using network = link === null ? null : new Network(session.signal)
  const proxy = network && { network, limits: { client: link!, broker: UNLIMITED } }
  const links = await proxy?.network.probe(proxy.limits, ['client'])

  const measurements: Measurement[] = []
  for (const [index, count] of instances.entries()) {
    session.progress(`Case ${index + 1} of ${instances.length}: ${drainCases[index]!.name}`)
    const own = withInstances(scenario, count, session.isExternal)
    const measuring = {
      instances: count ?? 1,
      runs: session.options.runs,
      durationMs: options.durationMs,
      loads: index === instances.length - 1 ? loads : null,
      proxy,
      usesTls: (scenario.cluster?.security?.tls ?? false) !== false,
      sharesThread: connectorAppOf(own) !== null && (own.cluster?.connect || {}).java === undefined,
      progress: session.progress,
    }

    await runs.drive(
      own,
      async (run) => {
        const measurement = await measureService(run, measuring)
        if (measurement !== null) measurements.push(measurement)
        return measurement !== null
      },
      () => createEnvironment(own, runs, session, options, network),
    )
  }

  const last = present(measurements.at(-1), 'the last measurement')
  const cases = [
    ...measurements.map((each, index) => drainResult({ ...drainCases[index]!, links }, each)),
    ...last.paced.map((paced, index) => {
      const sideRuns = paced.runs.map((it) => toRun(it, latencyFigures('endToEnd', it.latency)))
      return resultOf(pacedCases[index]!, sideRuns, paced.boundReason)
    }),
  ]
  const report = session.report('service', cases, settings)
  const service = {
    name: scenario.name ?? SIDE,
    recordsPerSecond: medianOf(last.drains, (drain) => drain.recordsPerSecond),
    lowerBound: last.lowerBound,
    sinkIntervalMs: last.resolutionMs === 0 ? null : last.resolutionMs,
    limit: last.diagnosis,
    warnings: [...listWarnings(report), ...last.warnings],
  }
  return { ...report, service }
}

function createEnvironment(
  scenario: Scenario,
  runs: ServiceRuns,
  { options: { bootstrapServer = '', security } }: BenchSession,
  { partitions }: ServiceOptions,
  network: Network | null,
): RunEnvironment {
  if (network !== null) {
    return new RunEnvironment(scenario, [], (port) => network.listen(port, SERVICE_CLIENTS))
  }

  const named = Object.keys(mainOptions(scenario).topics ?? {})
  return new ExternalEnvironment(scenario, {
    connection: { ...security, 'bootstrap.servers': bootstrapServer },
    topics: [...new Set([...named, ...runs.topics])],
    partitions,
    groups: [...runs.groups],
  })
}

/** The instances of a connector are its tasks. */
function withInstances(scenario: Scenario, count: number | null, isExternal: boolean): Scenario {
  const connectors = connectorAppOf(scenario)
  if (connectors === null) {
    const app = { ...commandOf(scenario)!, instances: count ?? 1 }
    // As with brokers in other processes, the runner sees no requests.
    return { ...scenario, app, ...(isExternal && { cluster: { isolation: 'process' } }) }
  }
  if (count === null) return scenario

  const scaled = connectors.connectors.map((each) => ({ ...each, 'tasks.max': String(count) }))
  return { ...scenario, app: { ...connectors, connectors: scaled } }
}

function drainCase(options: ServiceOptions, instances: number | null): Heading {
  const { scenario, partitions, durationMs, link } = options
  const count = `${instances} instance${instances === 1 ? '' : 's'}`

  return {
    name: instances === null ? 'backlog' : `backlog, ${count}`,
    settings: {
      instances,
      partitions,
      brokers: link === null ? null : (scenario.cluster?.brokers ?? 1),
      durationMs,
      clientRttMs: link?.rttMs ?? null,
      clientBandwidth: link?.bitsPerSecond ?? null,
    },
  }
}

function pacedCase({ settings }: Heading, load: PacedLoad): Heading {
  const name =
    'rate' in load
      ? `${formatNumber(load.rate)} records/s`
      : `${load.loadPercent}% of the backlog's rate`
  return { name, settings: { ...settings, ...load } }
}

function drainResult(
  heading: Omit<CaseResult, 'sides' | 'ratios'>,
  { drains, lowerBound }: Measurement,
): CaseResult {
  const runs = drains.map((drain) => {
    const proxyCpuPercent = (100 * drain.proxyCpuMs) / drain.elapsedMs
    return toRun(drain, heading.links === undefined ? {} : { proxyCpuPercent })
  })
  return resultOf(heading, runs, lowerBound)
}

function resultOf(
  heading: Heading,
  runs: readonly BenchRun[],
  boundReason: string | null,
): CaseResult {
  const result = caseResult(heading, [{ name: SIDE, warmUp: null, runs }])
  return boundReason === null ? result : { ...result, boundReason }
}

function toRun(window: Observed<Drain | Paced>, more: MetricFigures): BenchRun {
  const { records, elapsedMs, recordsPerSecond, usage, ownCpuMs, machineLoad } = window
  const figures = {
    recordsPerSecond,
    serviceCpuPercent: (100 * usage.cpuMs) / elapsedMs,
    serviceRssMib: usage.rssMib,
    generatorCpuPercent: (100 * ownCpuMs) / elapsedMs,
    ...more,
  }
  return { figures, details: { elapsedMs, records: Math.round(records) }, machineLoad }
}
