// The steps of one run of a service: size the backlog, drain it, measure latency, and find the limit.
import type { SlowService, Wait } from '../../failures/causes/index.ts'
import { groupsOf, type DrivenRun, type MemberReading } from '../../scenarios/chaos/internal.ts'
import { MAX_RECORDS } from '../../scenarios/chaos/limits.ts'
import type { Network } from '../network/network.ts'
import type { Delay } from '../network/request-delays.ts'
import type { NetworkLimits } from '../network/shaping-proxy.ts'
import { formatNumber } from '../report/metrics.ts'
import { spreadOf, type ServiceDiagnosis, type Experiment } from '../report/report.ts'
import { withMachineLoad, type MachineLoad } from '../support/machine-load.ts'
import { Arrivals } from './arrivals.ts'
import {
  conclude,
  delayOf,
  describeUncertainty,
  diagnose,
  listSuspects,
  type Suspect,
} from './experiments.ts'
import { RequestTally } from './request-tally.ts'
import {
  RunEnded,
  ServiceLoad,
  type Drain,
  type DrainOptions,
  type Paced,
  type Window,
} from './service-load.ts'
import { usesOtherProcesses } from './service-usage.ts'

/** The runner needs the rest of a run's IDs for its first and last inputs. */
const RECORD_BUDGET = 0.9 * MAX_RECORDS
/** The record budget in backlogs: for sizing and the experiments, and for each run's fixed rates. */
const BUDGET = { fixed: 4, paced: 0.25 }
const FIRST_RECORDS_PER_INSTANCE = 12
const MAX_GROWTH = 8
/** The time until the first output is part of every drain, and should be 5% of it at most. */
const DRAIN_PER_FIRST_OUTPUT = 20
const MAX_BLUR_SHARE = 0.1
const MAX_DURATION_FACTOR = 5
/** A shorter drain mostly measures how fast this process reads outputs. */
const MIN_DRAIN_MS = 400
const SATURATED_SHARE = 0.85
/** The saturation threshold of a thread that also runs the service, which pauses between batches. */
const SHARED_SATURATED_SHARE = 0.7
const PACED = { minRecords: 5, durationFactor: 0.5 }
/** A partition with this many times its fair share may be hot. */
const HOT_FACTOR = 1.4
/** A service that polls in a loop stays this busy at a lower rate too. */
const SPINNING_SHARE = 0.9
const MEMBERS_POLL_MS = 200

export type PacedLoad = { readonly rate: number } | { readonly loadPercent: number }

export interface MeasurementOptions {
  readonly instances: number
  readonly runs: number
  readonly durationMs: number
  /** Without them, only the backlog is measured. */
  readonly loads: readonly PacedLoad[] | null
  /** Null on an existing cluster. */
  readonly proxy: { readonly network: Network; readonly limits: NetworkLimits } | null
  readonly usesTls: boolean
  /** Whether the service runs in this process, as Kafkette's Connect workers do. */
  readonly sharesThread: boolean
  readonly progress: (line: string) => void
}

export type Observed<T extends Window> = T & {
  readonly proxyCpuMs: number
  readonly machineLoad: MachineLoad | undefined
}

export interface PacedRuns {
  readonly runs: readonly Observed<Paced>[]
  /** Why the latency may be lower than measured. */
  readonly boundReason: string | null
}

export interface Measurement {
  readonly drains: readonly Observed<Drain>[]
  /** Why the service may be faster than measured. */
  readonly lowerBound: string | null
  /** By load. */
  readonly paced: readonly PacedRuns[]
  readonly diagnosis: ServiceDiagnosis | null
  /** The longest time between two reads of a sink, or 0. */
  readonly resolutionMs: number
  /** Why the limit may be wrong. */
  readonly warnings: readonly string[]
}

/** Resolves with null if the runner has found that the service loses records or stalls. */
export async function measureService(
  run: DrivenRun,
  options: MeasurementOptions,
): Promise<Measurement | null> {
  const { proxy } = options
  await using arrivals = new Arrivals(run)
  using tally = proxy && new RequestTally(run.environment, proxy.limits.client.rttMs)

  try {
    return await new Steps(run, options, new ServiceLoad(run, arrivals, tally)).run()
  } catch (error) {
    if (error instanceof RunEnded) return null
    throw error
  }
}

class Steps {
  readonly #run: DrivenRun
  readonly #options: MeasurementOptions
  readonly #load: ServiceLoad
  readonly #maxSize: number
  readonly #warnings: string[] = []
  #usesOtherProcesses = true

  constructor(run: DrivenRun, options: MeasurementOptions, load: ServiceLoad) {
    this.#run = run
    this.#options = options
    this.#load = load
    this.#maxSize = Math.floor(RECORD_BUDGET / (BUDGET.fixed + options.runs * (1 + BUDGET.paced)))
  }

  async run(): Promise<Measurement> {
    const { runs, loads, proxy, progress } = this.#options
    await this.#awaitMembers()
    await this.#load.finishStart((count) => progress(`  Waiting for ${count} earlier inputs`))
    const { size, firstMs } = await this.#findSize()
    this.#usesOtherProcesses = await usesOtherProcesses(this.#run)

    const drains: Observed<Drain>[] = []
    while (drains.length < runs) {
      drains.push(await this.#drain(size))
      progress(`  Backlog ${drains.length} of ${runs}: ${describeDrain(drains.at(-1)!)}`)
    }

    const rate = medianOf(drains, (drain) => drain.recordsPerSecond)
    const ownLimit = this.#findOwnLimit(drains, size)
    const drainMs = medianOf(drains, (drain) => drain.elapsedMs)
    const lowerBound = ownLimit ?? findBlur(drainMs, firstMs, this.#load.resolutionMs)

    const paced: PacedRuns[] = []
    for (const load of loads ?? []) paced.push(await this.#pace(load, rate))

    const diagnosis = loads && proxy && (await this.#diagnose(drains, size, ownLimit))
    const { resolutionMs } = this.#load
    const { databaseBypass } = this.#run.session.outputs
    if (databaseBypass !== null) {
      this.#warnings.push(`The database was not timed, because ${databaseBypass}`)
    }
    return { drains, lowerBound, paced, diagnosis, resolutionMs, warnings: this.#warnings }
  }

  /** The first outputs can come from one instance while the others are still starting. */
  async #awaitMembers(): Promise<void> {
    const { clock, timeoutMs } = this.#run.flow
    const haveJoined = async (): Promise<boolean> => {
      const groups = await this.#readGroups()
      const members = groups.flatMap((group) => group.members)
      const isStable = groups.every(({ state }) => state === 'Stable')
      return members.length === 0 || (isStable && members.length >= this.#options.instances)
    }

    if (await clock.until(timeoutMs, haveJoined, MEMBERS_POLL_MS)) return
    this.#options.progress('warning: not every instance has joined a stable group')
  }

  async #readGroups(): ReturnType<DrivenRun['environment']['readGroups']> {
    const { environment, session } = this.#run
    return session.feed === null ? [] : groupsOf(await environment.readGroups(), session.feed.topic)
  }

  /** Grows the backlog until it lasts long enough. That also warms up the service. */
  async #findSize(): Promise<{ readonly size: number; readonly firstMs: number }> {
    const { instances, durationMs, progress } = this.#options
    const minSize = FIRST_RECORDS_PER_INSTANCE * instances
    let firstMs = Infinity

    for (let size = minSize; ;) {
      const drain = await this.#drain(size, { isTrial: size < this.#maxSize })
      progress(`  Warm-up: ${describeDrain(drain)}`)
      firstMs = Math.min(firstMs, drain.firstMs)

      const neededMs = Math.min(MAX_DURATION_FACTOR * durationMs, DRAIN_PER_FIRST_OUTPUT * firstMs)
      const factor = drain.isComplete ? Math.max(durationMs, neededMs) / drain.elapsedMs : Infinity
      const sized = (by: number): number =>
        Math.min(this.#maxSize, Math.max(minSize, Math.round(size * by)))

      // A rate from a quarter of the time is close enough, and a fast service is at the maximum.
      if (factor <= 4 || size === this.#maxSize) return { size: sized(factor), firstMs }
      size = sized(Math.min(MAX_GROWTH, Math.max(2, factor / 3)))
    }
  }

  #drain(size: number, options?: DrainOptions, delay?: Delay): Promise<Observed<Drain>> {
    return this.#observe(() => this.#load.drain(size, options), delay)
  }

  /** Runs `action` behind the network limits. */
  async #observe<T extends Window>(action: () => Promise<T>, delay?: Delay): Promise<Observed<T>> {
    const { proxy } = this.#options
    const onNetwork = async (): Promise<{ readonly result: T; readonly cpuMs: number }> =>
      proxy === null
        ? { result: await action(), cpuMs: Number.NaN }
        : proxy.network.withLimits({ ...proxy.limits, delay }, action)

    const { result: proxied, machineLoad } = await withMachineLoad(onNetwork, {
      usesOtherProcesses: this.#usesOtherProcesses,
    })
    return { ...proxied.result, proxyCpuMs: proxied.cpuMs, machineLoad }
  }

  #findOwnLimit(drains: readonly Observed<Drain>[], size: number): string | null {
    if (medianOf(drains, (drain) => Number(drain.isInputLimited)) > 0) {
      return 'the generator, which could not build a backlog'
    }

    const thread = this.#findBusyThread(drains)
    if (thread !== null) return thread

    if (medianOf(drains, (drain) => drain.proxyCpuMs / drain.elapsedMs) >= SATURATED_SHARE) {
      return 'the network proxy'
    }

    const isShort = medianOf(drains, (drain) => drain.elapsedMs) < MIN_DRAIN_MS
    return size === this.#maxSize && isShort ? `the largest backlog, ${size} records` : null
  }

  #findBusyThread(windows: readonly Window[]): string | null {
    const { sharesThread, proxy } = this.#options
    const saturated = sharesThread ? SHARED_SATURATED_SHARE : SATURATED_SHARE
    if (medianOf(windows, (each) => each.ownBusyShare) < saturated) return null

    const parts = proxy === null ? 'generator' : 'brokers and the generator'
    return `the one thread of the ${sharesThread ? 'Connect workers, the ' : ''}${parts}`
  }

  async #pace(load: PacedLoad, drainRate: number): Promise<PacedRuns> {
    const { runs, durationMs, loads, progress } = this.#options
    const rate = 'rate' in load ? load.rate : (drainRate * load.loadPercent) / 100
    const wanted = (rate * durationMs * PACED.durationFactor) / 1000
    const allowed = (this.#maxSize * BUDGET.paced) / loads!.length
    const count = Math.round(Math.max(PACED.minRecords, Math.min(wanted, allowed)))

    const results: Observed<Paced>[] = []
    while (results.length < runs) {
      results.push(await this.#observe(() => this.#load.pace(rate, count)))
    }

    const latencyMs = medianOf(results, ({ latency }) => latency?.p99 ?? Number.NaN)
    progress(`  At ${formatNumber(rate)} records/s: end-to-end p99 ${formatNumber(latencyMs)} ms`)

    const writtenRate = medianOf(results, (result) => result.recordsPerSecond)
    const boundReason = findShortfall(rate, writtenRate) ?? this.#findBusyThread(results)
    return { runs: results, boundReason }
  }

  async #diagnose(
    drains: readonly Drain[],
    size: number,
    ownLimit: string | null,
  ): Promise<ServiceDiagnosis> {
    const { usesTls } = this.#options
    const rate = medianOf(drains, (drain) => drain.recordsPerSecond)
    const suspects = ownLimit === null ? listSuspects(drains) : []
    const testable = suspects.filter(
      ({ kind }) => !usesTls || kind === 'connection' || kind === 'dependency',
    )

    const waits: Wait[] = []
    const experiments: Experiment[] = []
    for (const suspect of testable) {
      const { wait, experiment } = conclude(suspect, rate, await this.#delay(suspect, size))
      waits.push(wait)
      experiments.push(experiment)
    }

    const hotShare = medianOf(drains, (drain) => drain.hotShare)
    const spreadRate = ownLimit === null ? await this.#spread(hotShare, size) : null
    const members = (await this.#readGroups()).flatMap((group) => group.members)
    const isIdle = ({ partitions }: MemberReading): boolean => partitions.length === 0

    const cpuShare = await this.#findCpuShare(drains, rate)
    const service: SlowService = {
      ownLimit,
      waits,
      blindSpot: testable.length < suspects.length ? 'tls' : Number.isNaN(cpuShare) ? 'cpu' : null,
      cpuShare: cpuShare || 0,
      members: members.length,
      idleMembers: members.filter(isIdle).length,
      hotShare,
      spreadGain: (spreadRate ?? rate) / rate,
      rebalances: drains.reduce((sum, { requests }) => sum + requests!.rebalance.events, 0),
      repeatedShare: medianOf(drains, (drain) => drain.repeatedShare),
    }
    this.#warnings.push(...describeUncertainty(experiments, service.cpuShare))
    return diagnose(service, experiments, spreadRate)
  }

  /** Returns the rate with the delay. Half a backlog then takes about as long as a whole one. */
  async #delay({ kind, name, addedMs }: Suspect, size: number): Promise<number> {
    const effect = this.#run.session.outputs.proxies.get(name)?.apply('delay', addedMs)
    const delay = kind === 'dependency' ? undefined : delayOf(kind, addedMs)
    // Half a backlog might end before its first rebalance.
    const records = kind === 'rebalance' ? size : Math.ceil(size / 2)
    const drain = await this.#drain(records, {}, delay).finally(() => effect?.remove())

    this.#options.progress(`  With ${name} delayed by ${addedMs} ms: ${describeDrain(drain)}`)
    return drain.recordsPerSecond
  }

  /** Returns the rate of an evenly spread backlog, or null if the input is even or must stay so. */
  async #spread(hotShare: number, size: number): Promise<number | null> {
    const { feed, outputs } = this.#run.session
    const isOrdered = outputs.targets.some(({ comparison }) => comparison.guarantee === 'ordered')
    if (feed === null || isOrdered || hotShare * feed.partitions < HOT_FACTOR) return null

    const drain = await this.#drain(size, { isSpread: true })
    this.#options.progress(`  With the input spread evenly: ${describeDrain(drain)}`)
    return drain.recordsPerSecond
  }

  /**
   * CPU time counts only as far as it follows the load, which a loop that polls does not. Returns NaN
   * if it is unavailable.
   */
  async #findCpuShare(drains: readonly Drain[], rate: number): Promise<number> {
    const shareOf = ({ usage, elapsedMs, ownBusyShare }: Paced | Drain): number =>
      this.#options.sharesThread ? ownBusyShare : Math.min(1, usage.busyMs / elapsedMs)
    const share = medianOf(drains, shareOf)
    if (Number.isNaN(share) || share < SATURATED_SHARE / 2) return share

    const count = Math.ceil(Math.max(2, Math.min(rate / 4, this.#maxSize * BUDGET.paced)))
    const result = await this.#observe(() => this.#load.pace(rate / 4, count))
    return shareOf(result) >= SPINNING_SHARE * share ? 0 : share
  }
}

/** Describes a delay that is part of every drain, if it lowers the rate by more than a tenth. */
export function findBlur(drainMs: number, firstMs: number, sinkIntervalMs: number): string | null {
  if (firstMs > MAX_BLUR_SHARE * drainMs) {
    return `the ${formatNumber(firstMs)} ms until the first output; raise --duration`
  }
  return sinkIntervalMs > MAX_BLUR_SHARE * drainMs
    ? `the ${formatNumber(sinkIntervalMs)} ms between two reads of the sink`
    : null
}

/** Latency counts from an input's scheduled time, so it includes the delay of a late generator. */
export function findShortfall(scheduledRate: number, writtenRate: number): string | null {
  if (writtenRate >= (1 - MAX_BLUR_SHARE) * scheduledRate) return null
  return `the generator, which wrote only ${formatNumber(writtenRate)} of ${formatNumber(scheduledRate)} records/s`
}

/** NaN if no value is available. */
export function medianOf<T>(all: readonly T[], valueOf: (each: T) => number): number {
  return spreadOf(all.map(valueOf))?.median ?? Number.NaN
}

function describeDrain({ records, elapsedMs, recordsPerSecond }: Drain): string {
  if (records === 0) return 'no output yet'
  const seconds = formatNumber(elapsedMs / 1000)
  return `${formatNumber(Math.round(records))} records in ${seconds} s, ${formatNumber(recordsPerSecond)} records/s`
}
