import { spawnSync } from 'node:child_process'
import { availableParallelism, cpus, release, totalmem, type } from 'node:os'
import {
  ApacheKafka,
  kafketteDistribution,
  MissingMavenError,
  MissingRequirementError,
  type Distribution,
} from '../../fixture/launch/index.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { generateCertificates, settings as checkSettingNames } from '../../fixture/internal.ts'
import type { BenchBaseline, ReportPlan } from '../baseline/baseline.ts'
import type { Network } from '../network/network.ts'
import type { CaseResult, Report, BenchRun } from '../report/report.ts'
import { withMachineLoad } from '../support/machine-load.ts'
import { inTurn, runRounds } from '../support/pairs.ts'
import { BenchCluster } from './target.ts'
import { redactSettings } from '../../src/base/redaction.ts'
import { describeFigures } from '../report/metrics.ts'

/** By default, both brokers keep a deleted topic's files for a minute, well into later runs. */
export const PROMPT_DELETION = {
  'log.segment.delete.delay.ms': '100',
  'log.initial.task.delay.ms': '100',
}

export interface SessionOptions {
  readonly bootstrapServer?: string
  /** The client's security configs for `bootstrapServer`. They are not part of the report. */
  readonly security?: Properties
  readonly against?: 'kafka'
  readonly kafkaHome?: string
  /** Broker properties for every cluster that the session starts. */
  readonly set?: Properties
  readonly runs: number
  readonly baseline?: BenchBaseline
}

export interface SessionHooks {
  readonly version: string
  /** Aborting it ends the benchmark, which cleans up and rejects. */
  readonly signal: AbortSignal
  readonly progress: (line: string) => void
}

/** The state that all benchmarks share: the clusters, the progress output and the report's heading. */
export class BenchSession {
  readonly options: SessionOptions
  readonly signal: AbortSignal
  readonly progress: (line: string) => void
  /** Empty for an external cluster. Kafkette comes first. */
  readonly distributions: readonly Distribution[]
  readonly properties: Properties
  readonly #heading: Pick<Report, 'startedAt' | 'environment'>

  private constructor(options: SessionOptions, hooks: SessionHooks, kafka: ApacheKafka | null) {
    this.options = options
    this.signal = hooks.signal
    this.progress = hooks.progress
    this.distributions = [
      ...(this.isExternal ? [] : [kafketteDistribution()]),
      ...(kafka === null ? [] : [kafka.withProductionFlags()]),
    ]
    this.properties = this.isExternal ? {} : { ...PROMPT_DELETION, ...options.set }
    const environment = {
      ...describeHost(),
      node: process.versions.node,
      kafkette: hooks.version,
      java: kafka === null ? null : javaVersion(kafka),
    }
    this.#heading = { startedAt: new Date().toISOString(), environment }
  }

  /** Throws `ConfigError` for a bad property, and `MissingRequirementError` without Kafka. */
  static async open(options: SessionOptions, hooks: SessionHooks): Promise<BenchSession> {
    checkSettingNames(options.set ?? {})
    const kafka = options.against === undefined ? null : await findKafka(options, hooks)
    return new BenchSession(options, hooks, kafka)
  }

  get isExternal(): boolean {
    return this.options.bootstrapServer !== undefined
  }

  /** Starts a cluster of each distribution, or connects to the external one, during `action`. */
  async withTargets<T>(
    brokers: number | null,
    action: (targets: readonly BenchCluster[]) => Promise<T>,
    { network = null, tls = false }: { network?: Network | null; tls?: boolean } = {},
  ): Promise<T> {
    const { bootstrapServer, security } = this.options
    const targets: BenchCluster[] = []
    try {
      if (bootstrapServer !== undefined) {
        targets.push(await BenchCluster.connect(bootstrapServer, this, security))
      }
      const certificates = tls ? await createTlsConfigs() : undefined
      for (const distribution of this.distributions) {
        this.signal.throwIfAborted()
        this.progress(`Starting ${distribution.name} (brokers: ${brokers})`)
        const options = {
          brokers: brokers ?? 1,
          properties: this.properties,
          proxy: network?.listen.bind(network),
          tls: certificates?.broker,
        }
        targets.push(await BenchCluster.start(distribution, options, this, certificates?.client))
      }
      return await action(targets)
    } finally {
      await Promise.all(targets.map((target) => target.close()))
    }
  }

  /** Throws `ConfigError` if these cases cannot be compared with the baseline. */
  checkPlan(benchmark: Report['benchmark'], cases: ReportPlan['cases'], settings = {}): void {
    this.options.baseline?.check({ ...this.#describe(benchmark, settings), cases })
  }

  report(benchmark: Report['benchmark'], cases: readonly CaseResult[], settings = {}): Report {
    const report = { ...this.#describe(benchmark, settings), cases }
    const { baseline } = this.options
    return baseline === undefined ? report : { ...report, baseline: baseline.compare(report) }
  }

  #describe(benchmark: Report['benchmark'], settings: object): Omit<Report, 'cases'> {
    const { runs, bootstrapServer = null } = this.options
    return {
      format: 1,
      benchmark,
      ...this.#heading,
      settings: {
        runs,
        bootstrapServer,
        brokerProperties: redactSettings(this.properties),
        ...settings,
      },
    }
  }
}

async function findKafka({ kafkaHome }: SessionOptions, hooks: SessionHooks): Promise<ApacheKafka> {
  const home = kafkaHome ?? process.env['KAFKA_HOME'] ?? ''
  if (home !== '') return ApacheKafka.installedIn(home)
  try {
    return await ApacheKafka.find(process.env, hooks.progress)
  } catch (error) {
    if (!(error instanceof MissingMavenError)) throw error
    throw new MissingRequirementError(`${error.message} Or pass an installation to --kafka-home.`)
  }
}

export function describeHost(): Pick<
  Report['environment'],
  'cpu' | 'cores' | 'memoryBytes' | 'os'
> {
  return {
    cpu: cpus()[0]?.model.trim() ?? 'unknown',
    cores: availableParallelism(),
    memoryBytes: totalmem(),
    os: `${type()} ${release()} ${process.arch}`,
  }
}

export function javaVersion({ java }: ApacheKafka): string {
  const { stderr } = spawnSync(java, ['-version'], { encoding: 'utf8' })
  return /version "([^"]+)"/.exec(stderr)?.[1] ?? 'unknown'
}

/**
 * Runs the sides in turn, so that a change in the machine's speed affects them alike. The order is
 * reversed in every second round, so that none always follows the same side.
 */
export async function alternate<Side extends { readonly name: string }>(
  session: BenchSession,
  sides: readonly Side[],
  runOnce: (side: Side, isLast: boolean) => Promise<BenchRun>,
): Promise<readonly (readonly BenchRun[])[]> {
  const { runs } = session.options
  return await runRounds(sides, runs, async (side, round) => {
    session.signal.throwIfAborted()
    const isLast = round === runs - 1 && side === inTurn(sides, round).at(-1)
    const { result: run, machineLoad } = await withMachineLoad(
      () => runOnce(side, isLast),
      // An existing cluster may run on this machine.
      { usesOtherProcesses: session.isExternal },
    )
    session.progress(`  ${side.name}, run ${round + 1} of ${runs}: ${describeFigures(run.figures)}`)
    return { ...run, machineLoad }
  })
}

/** The `ssl.*` configs of brokers and their clients, with a new certificate authority. */
export async function createTlsConfigs(): Promise<Record<'broker' | 'client', Properties>> {
  const { ca, broker } = await generateCertificates([], [])
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': ca }
  return {
    broker: {
      ...trust,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': broker.key,
      'ssl.keystore.certificate.chain': broker.cert,
    },
    client: { ...trust, 'security.protocol': 'SSL' },
  }
}
