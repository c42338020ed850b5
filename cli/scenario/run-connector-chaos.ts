import { BLOCKED_WARNING, ignoreWarnings } from '../ignore-warnings.ts'
import { connectorFaults, connectorScenario, type Scenario } from '../../scenarios/chaos/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { readChaosSettings, type ChaosSettings } from './chaos-compose.ts'
import { checkFlags, scenarioWords, type ChaosFlags } from './chaos-flags.ts'
import { comparisonOf, sinksOf, workloadOf } from './chaos-scenario.ts'
import { runAndReport } from './run-and-report.ts'

export async function runConnectorChaos(flags: ChaosFlags): Promise<void> {
  ignoreWarnings(BLOCKED_WARNING)
  checkFlags(flags)
  checkConnectorFlags(flags)

  const { flags: rerunFlags, settings } = await readChaosSettings(flags)
  const scenario = await buildConnectorScenario(flags, settings)
  await runAndReport(scenario, flags, ['chaos', ...scenarioWords(rerunFlags)])
}

/** Throws `ConfigError` for more than a pipeline can use. */
export function checkConnectorFlags(flags: ChaosFlags): void {
  const [, otherTopic] = new Set([flags.input ?? [], flags.output ?? []].flat())
  const [, otherSink] = sinksOf(flags)
  if (otherTopic !== undefined)
    throw new ConfigError('--connector takes one topic, in --input or --output')
  if (otherSink !== undefined) {
    throw new ConfigError('--connector takes one of --sink, --sink-sql and --sink-http')
  }
  // The text may contain a password.
  if (flags.proxy?.some((text) => text.includes('=')) === true) {
    throw new ConfigError('--proxy: with --connector, expected only the name of a setting')
  }
}

export function buildConnectorScenario(
  flags: ChaosFlags,
  settings: ChaosSettings,
): Promise<Scenario> {
  const { workers, strict, pluginPath, javaPluginPath, rate, keys, setup, outage } = flags
  const { cluster, topics, ...content } = settings

  return connectorScenario({
    connectors: flags.connector ?? [],
    workerConfig: flags.workerConfig,
    cluster: {
      ...cluster,
      ...(flags.verbose === true && { logLevel: 'info' }),
      connect: {
        workers,
        strict,
        java: javaPluginPath && { pluginPath: javaPluginPath },
        properties: pluginPath && { 'plugin.path': pluginPath.join() },
      },
    },
    topics: topics ?? Object.fromEntries((flags.topic ?? []).map((name) => [name, {}])),
    setup: setup === undefined ? undefined : { command: setup },
    topic: flags.input ?? flags.output?.[0],
    input: { ...content, rate, keys, undecodable: flags.undecodableInput },
    workload: workloadOf(flags),
    sink: sinksOf(flags)[0],
    database: flags.sinkSql === undefined ? flags.database : undefined,
    restartFailedTasks: flags.restartFailedTasks,
    allowFollowers: flags.allowFollowers,
    proxies: flags.proxy,
    allowUntested: flags.allowUntested,
    accept: flags.accept,
    ignoreTopics: flags.ignoreTopic,
    faults: connectorFaults({ kinds: flags.faults, skip: flags.skipFaults, outage }),
    expect: comparisonOf(flags),
    timeout: flags.timeout,
  })
}
