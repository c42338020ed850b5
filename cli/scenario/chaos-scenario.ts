import type {
  Comparison,
  Expectation,
  Scenario,
  Sink,
  Workload,
} from '../../scenarios/chaos/index.ts'
import { checkReleaseSupports } from '../../scenarios/chaos/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { redactCommand } from '../../src/base/redaction.ts'
import type { ChaosSettings } from './chaos-compose.ts'
import type { ChaosFlags } from './chaos-flags.ts'
import { faultsOf } from './chaos-schedule.ts'

/** Converts flags that have passed `checkFlags`. Throws `ConfigError`. */
export function chaosScenario(
  command: readonly string[],
  flags: ChaosFlags,
  { cluster, topics, ...content }: ChaosSettings,
  variables: NodeJS.ProcessEnv,
): Scenario {
  const { input: topic, rate, keys, undecodableInput: undecodable, env, instances, setup } = flags
  const scenario: Scenario = {
    name: redactCommand(command).join(' '),
    cluster,
    topics: topics ?? Object.fromEntries((flags.topic ?? []).map((name) => [name, {}])),
    setup: setup === undefined ? undefined : { command: setup },
    app: { command, env, instances },
    input: topic === undefined ? undefined : { topic, ...content, rate, keys, undecodable },
    workload: workloadOf(flags),
    dependencies: dependenciesOf(flags, variables),
    baseline: flags.baseline ?? true,
    allowUntested: flags.allowUntested,
    accept: flags.accept,
    ignoreTopics: flags.ignoreTopic,
    faults: faultsOf(flags),
    expect: expectationsOf(flags),
    timeout: flags.timeout,
  }

  const { inputCompression: codecs, transactionalInput } = flags
  checkReleaseSupports(scenario, { fault: 'compressed-input', codecs }, '--input-compression')
  if (transactionalInput === true)
    checkReleaseSupports(scenario, { fault: 'transactional-input' }, '--transactional-input')
  return scenario
}

export function workloadOf(flags: ChaosFlags): Workload | undefined {
  const { workload, workloadHttp: url } = flags
  if (workload !== undefined) return { command: workload }
  if (url === undefined) return undefined
  return {
    url,
    method: flags.workloadMethod,
    headers: flags.workloadHeader,
    body: flags.workloadBody,
    retries: flags.workloadRetries,
  }
}

function dependenciesOf(
  { proxy, env = {} }: ChaosFlags,
  variables: NodeJS.ProcessEnv,
): Scenario['dependencies'] {
  if (proxy === undefined) return undefined
  const dependencies: Record<string, string> = {}
  for (const text of proxy) {
    const [, name, given] = /^([\w.-]+)(?:=(.+))?$/s.exec(text) ?? []
    if (name === undefined)
      throw new ConfigError('--proxy: expected NAME=ADDRESS, or the NAME of a variable')
    if (Object.hasOwn(env, name) || Object.hasOwn(dependencies, name)) {
      throw new ConfigError(`--proxy ${name}: another --proxy or --env also sets this variable`)
    }
    const address = given ?? variables[name] ?? ''
    if (address === '') {
      throw new ConfigError(
        `--proxy ${name}: the variable is not set; set it, or use --proxy ${name}=ADDRESS`,
      )
    }
    dependencies[name] = address
  }
  return dependencies
}

export function comparisonOf(flags: ChaosFlags): Partial<Comparison> {
  const { expect: guarantee, match, outputMatch, values } = flags
  const { deadLetter: deadLetters, ignoreField: ignoreFields } = flags
  return { guarantee, match, outputMatch, deadLetters, values, ignoreFields }
}

export function sinksOf({ sink, sinkSql, database, sinkHttp }: ChaosFlags): readonly Sink[] {
  const sinks: Sink[] = []
  if (sink !== undefined) sinks.push({ command: sink })
  if (sinkSql !== undefined && database !== undefined) sinks.push({ sql: sinkSql, database })
  if (sinkHttp !== undefined) sinks.push({ http: sinkHttp === true ? 0 : sinkHttp })
  return sinks
}

function expectationsOf(flags: ChaosFlags): readonly Expectation[] {
  const comparison = { ...comparisonOf(flags), guarantee: flags.expect ?? 'at-least-once' }
  const sinks = sinksOf(flags)
  const outputs = new Set(flags.output ?? (sinks.length === 0 ? ['*'] : []))
  return [
    ...[...outputs].map((output) => ({ output, ...comparison })),
    ...sinks.map((each) => ({ sink: each, ...comparison })),
  ]
}
