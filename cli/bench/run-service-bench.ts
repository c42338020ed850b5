import { runServiceBenchmark } from '../../bench/service/service-benchmark.ts'
import { defineScenario, type Scenario, type ScenarioEvent } from '../../scenarios/chaos/index.ts'
import { connectorAppOf } from '../../scenarios/chaos/scenario-fields.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { readChaosSettings } from '../scenario/chaos-compose.ts'
import { checkFlags, flagOf, type ChaosFlags } from '../scenario/chaos-flags.ts'
import type { CommandLine } from '../scenario/next-command.ts'
import { buildScenario, withCorrections } from '../scenario/run-chaos.ts'
import { buildConnectorScenario, checkConnectorFlags } from '../scenario/run-connector-chaos.ts'
import { progress, runBenchmark, type CommonFlags } from './run-bench.ts'

const DEFAULTS = { runs: 3, durationMs: 3000, rttMs: 2, brokers: 1, workers: 1, partitions: 3 }
/** These need a cluster that the command starts. */
const LOCAL_FLAGS = [
  'connector',
  'keySchema',
  'valueSchema',
  'clientRtt',
  'clientBandwidth',
  'brokers',
  'protocol',
  'set',
  'setFile',
  'port',
  'advertisedHost',
  'registry',
  'tls',
  'user',
  'compose',
] as const

type ServiceFlags = Omit<ChaosFlags, 'baseline'> &
  CommonFlags & {
    readonly instanceCounts?: readonly number[]
    readonly rates?: readonly number[]
    readonly duration?: number
    readonly clientRtt?: number
    readonly clientBandwidth?: number
    /** False with `--no-baseline`. */
    readonly learnsOutputs?: boolean
  }

export function benchService(line: CommandLine): Promise<void> {
  return withCorrections(line, run)
}

async function run({ command, flags: given }: CommandLine): Promise<void> {
  const flags = given as unknown as ServiceFlags
  const isExternal = flags.bootstrapServer !== undefined
  if (isExternal) checkExternal(flags)

  const scenario = await scenarioOf(command, flags)
  const properties = scenario.cluster?.properties ?? {}
  const link = {
    rttMs: flags.clientRtt ?? DEFAULTS.rttMs,
    bitsPerSecond: flags.clientBandwidth ?? null,
  }
  const options = {
    scenario,
    instances: flags.instanceCounts ?? [flags.connector === undefined ? 1 : null],
    partitions: Number(properties['num.partitions'] ?? DEFAULTS.partitions),
    durationMs: flags.duration ?? DEFAULTS.durationMs,
    rates: flags.rates,
    link: isExternal ? null : link,
    onProgress: printStep,
    onOutput: flags.verbose === true ? (text: string) => process.stderr.write(text) : undefined,
  }

  for (const note of connectorAppOf(scenario)?.notes ?? []) progress(note)
  await runBenchmark(flags, DEFAULTS.runs, (session) => runServiceBenchmark(session, options))
}

async function scenarioOf(command: readonly string[], given: ServiceFlags): Promise<Scenario> {
  const isConnect = given.connector !== undefined
  const flags: ChaosFlags = {
    ...given,
    baseline: given.learnsOutputs === false ? false : undefined,
    ...(isConnect && { workers: given.workers ?? DEFAULTS.workers }),
  }
  checkFlags(flags)
  if (isConnect) checkConnectorFlags(flags)

  const { settings } = await readChaosSettings(flags)
  const brokers = settings.cluster.brokers ?? DEFAULTS.brokers
  const sized = { ...settings, cluster: { ...settings.cluster, brokers } }
  const scenario = isConnect
    ? await buildConnectorScenario(flags, sized)
    : buildScenario(command, flags, sized, Infinity)
  return defineScenario(scenario)
}

function checkExternal(flags: ServiceFlags): void {
  const local = LOCAL_FLAGS.find((name) => flags[name] !== undefined)
  if (local !== undefined) {
    const flag = flagOf(local as keyof ChaosFlags)
    throw new ConfigError(`${flag} cannot be combined with --bootstrap-server`)
  }
}

function printStep({ kind, text }: ScenarioEvent): void {
  if (kind !== 'checking') progress(`  ${text}`)
  else progress('  Verifying every record')
}
