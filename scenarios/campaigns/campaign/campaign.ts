import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'
import { isFailure, type SeedOutcome } from './seed-outcome.ts'
import { WorkerSlot, type SeedWorker } from './worker-process.ts'

/** No new seed starts after this many failures, unless `keepGoing` is set. */
export const MAX_FAILURES = 20

export interface CampaignOptions {
  readonly swarm: Swarm
  /** Run in this order, skipping those in `done`. */
  readonly seeds: readonly number[]
  readonly done: readonly SeedOutcome[]
  readonly workers: number
  readonly keepGoing: boolean
  readonly createWorker: () => SeedWorker
  readonly onOutcome: (outcome: SeedOutcome) => void
  /** Aborting abandons the running seeds and starts no new ones. */
  readonly signal: AbortSignal
}

export interface CampaignResult {
  /** In seed order, without the seeds that were not run. */
  readonly outcomes: readonly SeedOutcome[]
  readonly ending: 'complete' | 'interrupted' | 'too-many-failures'
  readonly wallMs: number
  /** Number of outcomes that were not loaded by `--resume`. */
  readonly ranNow: number
}

/** Runs seeds on several workers. A seed gets an outcome even if its worker dies. */
export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const fromMs = performance.now()
  const outcomes = new Map(options.done.map((outcome) => [outcome.seed, outcome]))
  const left = options.seeds.filter((seed) => !outcomes.has(seed))
  const count = Math.min(options.workers, left.length)
  const progress = { next: 0, ranNow: 0, failures: options.done.filter(isFailure).length }
  const isOver = (): boolean =>
    options.signal.aborted || (!options.keepGoing && progress.failures >= MAX_FAILURES)
  const lane = async (): Promise<void> => {
    const slot = new WorkerSlot(options.createWorker, options.signal)
    try {
      while (!isOver()) {
        const seed = left[progress.next]
        progress.next += 1
        if (seed === undefined) return
        const outcome = await slot.run(seed, options.swarm)
        // Aborting kills the worker, which is not a failure of its seed.
        if (options.signal.aborted && outcome.verdict === 'harness-error') return
        outcomes.set(seed, outcome)
        progress.ranNow += 1
        if (isFailure(outcome)) progress.failures += 1
        options.onOutcome(outcome)
      }
    } finally {
      slot.close()
    }
  }
  await Promise.all(Array.from({ length: count }, lane))
  const ordered = options.seeds.flatMap((seed) => outcomes.get(seed) ?? [])
  const isComplete = ordered.length === options.seeds.length
  const ending = options.signal.aborted ? 'interrupted' : 'too-many-failures'
  return {
    outcomes: ordered,
    ending: isComplete ? 'complete' : ending,
    wallMs: performance.now() - fromMs,
    ranNow: progress.ranNow,
  }
}
