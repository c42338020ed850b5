// Finds out what a service waits for: it delays one kind of request, and sees whether the rate follows.
import {
  apportion,
  findLimit,
  unseenShare,
  type KafkaWait,
  type SlowService,
  type Wait,
} from '../../failures/causes/index.ts'
import type { Delay } from '../network/request-delays.ts'
import { formatNumber } from '../report/metrics.ts'
import type { Experiment, ServiceDiagnosis } from '../report/report.ts'
import { REQUESTS, type Count } from './request-tally.ts'
import type { Drain } from './service-load.ts'

/** A wait that could take less of the time than this is not worth an experiment. */
const MIN_POSSIBLE_SHARE = 0.08
const MAX_EXPERIMENTS = 5
/** A smaller change is within the noise of one drain. */
const MIN_SLOWDOWN = 1.2
/** Estimates that add up to more than this many times the elapsed time are uncertain. */
const MAX_ESTIMATED_TIME = 1.25
const ADDED_MS = { min: 4, max: 2000 }

const NAMES: Readonly<Record<KafkaWait, string>> = {
  commit: 'OffsetCommit',
  send: 'Produce',
  transaction: 'transaction requests',
  connection: 'new connections',
  fetch: 'Fetch',
  rebalance: 'rebalances',
}

/** A kind of request that is frequent and slow enough to be the service's bottleneck. */
export interface Suspect {
  readonly kind: Wait['kind']
  readonly name: string
  readonly perRecord: number
  /** The time that one of its requests takes. */
  readonly meanMs: number
  /** Enough to halve the rate, if the service waits for each request. */
  readonly addedMs: number
}

/** Returns the most likely bottlenecks first. */
export function listSuspects(drains: readonly Drain[]): readonly Suspect[] {
  const sum = (of: (drain: Drain) => number): number =>
    drains.reduce((total, drain) => total + of(drain), 0)
  const elapsedMs = sum((drain) => drain.elapsedMs)

  const suspectOf = (kind: Wait['kind'], name: string, of: (drain: Drain) => Count) => {
    const requests = sum((drain) => of(drain).requests)
    const waitedMs = sum((drain) => of(drain).waitedMs)
    const meanMs = waitedMs / requests
    const wantedMs = Math.ceil(Math.max(2 * meanMs, elapsedMs / requests))
    return {
      kind,
      name,
      perRecord: sum((drain) => of(drain).events) / sum((drain) => drain.records),
      meanMs,
      addedMs: Math.min(ADDED_MS.max, Math.max(ADDED_MS.min, wantedMs)),
      possibleShare: waitedMs / elapsedMs,
    }
  }

  const ofKafka = (Object.keys(NAMES) as KafkaWait[]).map((kind) =>
    suspectOf(kind, NAMES[kind], (drain) => drain.requests![kind]),
  )
  const ofDependencies = [...drains[0]!.dependencies.keys()].map((name) =>
    suspectOf('dependency', name, (drain) => drain.dependencies.get(name)!),
  )
  return [...ofKafka, ...ofDependencies]
    .filter(({ possibleShare }) => possibleShare >= MIN_POSSIBLE_SHARE)
    .sort((a, b) => b.possibleShare - a.possibleShare)
    .slice(0, MAX_EXPERIMENTS)
}

export function delayOf(kind: KafkaWait, addedMs: number): Delay {
  return { requests: kind === 'connection' ? 'first' : REQUESTS[kind], addedMs }
}

/**
 * If the service waits for these requests, its time per record grows in proportion to the delay. The
 * same proportion gives the part of its time that their usual duration takes. The experiment keeps
 * an estimate above 1, for `describeUncertainty`.
 */
export function conclude(
  suspect: Suspect,
  usualRate: number,
  delayedRate: number,
): { readonly wait: Wait; readonly experiment: Experiment } {
  const { kind, name, perRecord, meanMs, addedMs } = suspect
  const slowdown = usualRate / delayedRate
  const share = slowdown >= MIN_SLOWDOWN ? ((slowdown - 1) * meanMs) / addedMs : 0

  return {
    wait: { kind, name, perRecord, share: Math.min(1, share) },
    experiment: { kind, name, perRecord, meanMs, addedMs, recordsPerSecond: delayedRate, share },
  }
}

/** Names the limit, and replaces the estimates with shares that add up to at most 100%. */
export function diagnose(
  service: SlowService,
  experiments: readonly Experiment[],
  spreadRecordsPerSecond: number | null,
): ServiceDiagnosis {
  const shown = apportion(service)
  return {
    ...findLimit(service),
    experiments: experiments.map((each, index) => ({ ...each, ...shown.waits[index] })),
    spreadRecordsPerSecond,
    cpuShare: shown.cpuShare,
    unseenShare: unseenShare(shown),
  }
}

/** Returns a warning if the estimates have to be scaled down a lot to fit into 100%. */
export function describeUncertainty(
  estimates: readonly Pick<Experiment, 'share'>[],
  cpuShare: number,
): readonly string[] {
  const total = estimates.reduce((sum, { share }) => sum + share, cpuShare)
  if (total <= MAX_ESTIMATED_TIME) return []
  return [
    `The shares of the time are uncertain: their estimates added up to ${formatNumber(total)} times the elapsed time, and were scaled down`,
  ]
}
