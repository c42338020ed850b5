import { BenchBaseline } from '../../bench/baseline/baseline.ts'
import {
  runFailoverBenchmark,
  type FailoverSettings,
} from '../../bench/cluster/failover-benchmark.ts'
import { runLoadBenchmark } from '../../bench/cluster/load-benchmark.ts'
import type { LoadBenchmark } from '../../bench/cluster/load-case.ts'
import { BenchSession, type SessionOptions } from '../../bench/cluster/session.ts'
import { runStartupBenchmark } from '../../bench/cluster/startup-benchmark.ts'
import { htmlReport } from '../../bench/report/html-report.ts'
import type { Report } from '../../bench/report/report.ts'
import { textAnswer, textReport } from '../../bench/report/text-report.ts'
import type { Properties } from '../../src/client/index.ts'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import { readCommandConfig } from '../command-config.ts'
import { VERSION } from '../environment.ts'
import { readSettings } from '../secret-input.ts'
import { INTERRUPTED, listenForShutdown, REPEAT_GRACE_MS } from '../shutdown.ts'
import { casesOf, type CaseFlags } from './cases.ts'
import { checkWritable, writeOutput } from '../../src/real/output-file.ts'

const EXIT_CODES = { pass: 0, regression: 1, inconclusive: 2 }

export interface CommonFlags extends Partial<Omit<SessionOptions, 'baseline'>> {
  readonly baseline?: readonly string[]
  readonly tolerance?: number
  readonly sensitivity?: number
  readonly ignoreMachine?: boolean
  readonly setFile?: string
  readonly commandConfig?: string
  readonly json?: boolean
  readonly html?: string
}

export type LoadFlags = CommonFlags &
  CaseFlags & {
    readonly warmUp?: number
    readonly maxWarmUp?: number
    readonly bareLoop?: boolean
  }
export type FailoverFlags = CommonFlags & Partial<FailoverSettings> & { readonly timeout?: number }
export type StartupFlags = CommonFlags & { readonly brokers?: number; readonly embedded: boolean }

export async function benchLoad(benchmark: LoadBenchmark, flags: LoadFlags): Promise<void> {
  const cases = casesOf(benchmark, flags, progress)
  const options = {
    cases,
    warmUpMs: flags.warmUp,
    maxWarmUpMs: flags.maxWarmUp,
    bareLoop: flags.bareLoop,
  }
  checkClients(
    flags,
    cases.map(({ settings }) => settings),
  )
  await runBenchmark(flags, 3, (session) => runLoadBenchmark(benchmark, session, options))
}

export async function benchFailover(flags: FailoverFlags): Promise<void> {
  const isExternal = flags.bootstrapServer !== undefined
  const { replicationFactor = 3 } = flags
  const settings: FailoverSettings = {
    client: flags.client ?? 'raw',
    recordSize: flags.recordSize ?? 100,
    compression: flags.compression ?? 'none',
    acks: flags.acks ?? 'all',
    rate: flags.rate ?? 1000,
    replicationFactor,
    brokers: isExternal ? null : (flags.brokers ?? Math.max(3, replicationFactor)),
    signal: isExternal ? null : (flags.signal ?? 'kill'),
    controller: isExternal ? null : (flags.controller ?? false),
    timeoutMs: flags.timeout ?? 120_000,
  }
  if (isExternal && ((flags.runs ?? 1) > 1 || flags.baseline !== undefined)) {
    throw new ConfigError(
      'failover makes one run with --bootstrap-server, because you stop the broker',
    )
  }
  if (settings.signal === 'term' && process.platform === 'win32') {
    throw new ConfigError(
      '--signal term cannot be measured, because Windows has no SIGTERM; use --signal kill',
    )
  }
  checkClients(flags, [settings])
  await runBenchmark(flags, isExternal ? 1 : 3, (session) =>
    runFailoverBenchmark(session, settings),
  )
}

export async function benchStartup(flags: StartupFlags): Promise<void> {
  if (flags.bootstrapServer !== undefined) {
    throw new ConfigError('startup has to start its own brokers; remove --bootstrap-server')
  }
  const settings = { brokers: flags.brokers ?? 1, embedded: flags.embedded }
  await runBenchmark(flags, 5, (session) => runStartupBenchmark(session, settings))
}

/** Prints the report, and sets the exit code. */
export async function runBenchmark(
  flags: CommonFlags,
  defaultRuns: number,
  benchmark: (session: BenchSession) => Promise<Report>,
): Promise<void> {
  if (flags.kafkaHome !== undefined && flags.against === undefined) {
    throw new ConfigError('--kafka-home requires --against kafka')
  }
  if (flags.html !== undefined) checkWritable('--html', flags.html)
  const baseline = baselineOf(flags)
  const runs = flags.runs ?? baseline?.runs ?? defaultRuns
  const security = securityConfigs(flags)
  const { signal, release } = listenForShutdown({
    stopsOnStdinEnd: false,
    repeatGraceMs: REPEAT_GRACE_MS,
  })
  try {
    const report = await benchmark(
      await BenchSession.open(
        { ...flags, runs, baseline, security, set: readSettings(flags) },
        { version: VERSION, signal, progress },
      ),
    )
    progress('')
    process.stdout.write(
      flags.json === true ? `${JSON.stringify(report, null, 2)}\n` : textReport(report),
    )
    if (flags.html !== undefined) writePage(flags.html, htmlReport(report))
    if (flags.json === true) progress(textAnswer(report))
    if (report.baseline !== undefined) process.exitCode = EXIT_CODES[report.baseline.verdict]
  } catch (error) {
    if (!signal.aborted) throw error
    progress('Interrupted')
    process.exitCode = INTERRUPTED
  } finally {
    release()
  }
}

export function progress(line: string): void {
  process.stderr.write(`${line}\n`)
}

function baselineOf(
  flags: CommonFlags & CaseFlags & Partial<StartupFlags>,
): BenchBaseline | undefined {
  const { baseline: files, tolerance, sensitivity, ignoreMachine } = flags
  if (files === undefined) {
    if ((tolerance ?? sensitivity ?? ignoreMachine) === undefined) return undefined
    throw new ConfigError('--tolerance, --sensitivity and --ignore-machine require --baseline')
  }
  return new BenchBaseline({
    files,
    tolerancePercent: tolerance,
    sensitivityPercent: sensitivity,
    ignoresMachine: ignoreMachine,
    isSubset: flags.only !== undefined || flags.embedded === false,
  })
}

function checkClients(flags: CommonFlags, cases: readonly { readonly client: string }[]): void {
  if (flags.commandConfig === undefined || cases.every(({ client }) => client === 'raw')) return
  throw new ConfigError('--command-config requires --client raw')
}

/** Other client configs would change what is measured. */
function securityConfigs(flags: CommonFlags): Properties {
  if (flags.commandConfig === undefined) return {}
  if (flags.bootstrapServer === undefined) {
    throw new ConfigError('--command-config requires --bootstrap-server')
  }
  const security: Record<string, string> = {}
  for (const [name, value] of Object.entries(readCommandConfig(flags.commandConfig))) {
    if (/^(security|ssl|sasl)\./.test(name)) security[name] = value
    else
      progress(`warning: ${name} is ignored; bench uses only security.protocol, ssl.* and sasl.*`)
  }
  return security
}

function writePage(file: string, page: string): void {
  try {
    writeOutput('--html', file, page)
  } catch (error) {
    throw new KafketteError('OUTPUT', `cannot write ${messageOf(error)}`)
  }
}
