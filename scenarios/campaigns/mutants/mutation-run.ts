import type { SeedOutcome } from '../campaign/seed-outcome.ts'
import { WorkerProcess, WorkerSlot, type SeedWorker } from '../campaign/worker-process.ts'
import type { Mutant } from './mutant.ts'
import { mutantLaunchOptions } from './mutant-process.ts'

/** More consecutive failures than this indicate a broken harness. */
const MAX_HARNESS_ERRORS = 3

export type MutationEnding = 'killed' | 'survived' | 'broken' | 'interrupted'

/** The result of testing one mutant. */
export interface MutationResult {
  readonly mutant: Mutant
  readonly ending: MutationEnding
  /** The number of seeds that were run. */
  readonly seeds: number
  /** The seed that killed it; null when none did. */
  readonly seed: number | null
  readonly invariant: string | null
  /** The first seed in which each invariant was broken. */
  readonly foundBy: Readonly<Record<string, number>>
  readonly reason: string | null
  /** Whether an invariant that the mutant lists detected it. */
  readonly isAsExpected: boolean
  readonly wallMs: number
}

export interface MutationOptions {
  readonly mutants: readonly Mutant[]
  readonly workers: number
  /** The maximum number of seeds per mutant. */
  readonly maxSeeds: number
  readonly fromSeed: number
  /** Continues until every invariant listed by the mutant has failed. Workers must allow this. */
  readonly keepGoing: boolean
  /** Starts a worker with this mutant, or with none for null. */
  readonly createWorker: (mutant: Mutant | null) => SeedWorker
  readonly onSeed: (mutant: Mutant, seeds: number) => void
  readonly onResult: (result: MutationResult) => void
  readonly signal: AbortSignal
}

/** Tests each mutant in its own process until a seed fails that passes without the mutant. */
export async function runMutants(options: MutationOptions): Promise<readonly MutationResult[]> {
  const left = [...options.mutants]
  const results = new Map<string, MutationResult>()
  const lane = async (): Promise<void> => {
    const plain = new WorkerSlot(() => options.createWorker(null), options.signal)
    for (let mutant = left.shift(); mutant !== undefined; mutant = left.shift()) {
      if (options.signal.aborted) break
      const result = await runMutant(mutant, plain, options)
      results.set(mutant.name, result)
      options.onResult(result)
    }
    plain.close()
  }
  await Promise.all(Array.from({ length: options.workers }, lane))
  return options.mutants.flatMap(({ name }) => results.get(name) ?? [])
}

export function mutantWorker(
  mutant: Mutant | null,
  options: { readonly wallLimitMs: number; readonly keepGoing: boolean },
): WorkerProcess {
  return new WorkerProcess({
    ...options,
    ...(mutant === null ? {} : mutantLaunchOptions(mutant.name)),
  })
}

async function runMutant(
  mutant: Mutant,
  plain: WorkerSlot,
  options: MutationOptions,
): Promise<MutationResult> {
  const fromMs = performance.now()
  const most = Math.min(options.maxSeeds, mutant.maxSeeds)
  const mutated = new WorkerSlot(() => options.createWorker(mutant), options.signal)
  const swarm = { profile: mutant.profile, size: 'full' } as const
  const kills = new Kills(mutant)
  let seeds = 0
  let errors = 0
  let lastReason: string | null = null
  const ended = (ending: MutationEnding): MutationResult => ({
    mutant,
    ending: kills.first === null ? ending : 'killed',
    ...kills.summary(),
    seeds: kills.first?.seeds ?? seeds,
    reason: kills.first === null && ending === 'survived' ? null : lastReason,
    wallMs: performance.now() - fromMs,
  })
  try {
    while (seeds < most) {
      const seed = options.fromSeed + seeds
      const outcome = await mutated.run(seed, swarm)
      if (options.signal.aborted) return ended('interrupted')
      seeds += 1
      options.onSeed(mutant, seeds)
      if (kills.first === null) lastReason = outcome.reason
      if (isFailure(outcome) && kills.areNew(outcome)) {
        kills.add(outcome, await plain.run(seed, swarm), seeds)
        if (options.signal.aborted) return ended('interrupted')
        if (kills.first !== null && (!options.keepGoing || kills.isComplete)) return ended('killed')
      }
      errors = outcome.verdict === 'harness-error' ? errors + 1 : 0
      if (errors >= MAX_HARNESS_ERRORS) return ended('broken')
    }
    return ended('survived')
  } finally {
    mutated.close()
  }
}

/** The invariants that fail only with the mutant. */
class Kills {
  readonly #mutant: Mutant
  readonly #foundBy = new Map<string, number>()
  first: { readonly outcome: SeedOutcome; readonly seeds: number } | null = null

  constructor(mutant: Mutant) {
    this.#mutant = mutant
  }

  /** Every listed invariant has detected the mutant. Node assertions do not count. */
  get isComplete(): boolean {
    return this.#mutant.invariants.every((id) => id === 'CRASH' || this.#foundBy.has(id))
  }

  areNew({ broken }: SeedOutcome): boolean {
    return this.first === null || broken.some((id) => !this.#foundBy.has(id))
  }

  /** `plain` is the same seed without the mutant. If it fails or has no result, the seed is ignored. */
  add(outcome: SeedOutcome, plain: SeedOutcome, seeds: number): void {
    if (isFailure(plain) || plain.verdict === 'harness-error') return
    this.first ??= { outcome, seeds }
    for (const id of outcome.broken) {
      if (!this.#foundBy.has(id)) this.#foundBy.set(id, outcome.seed)
    }
  }

  summary(): Pick<MutationResult, 'seed' | 'invariant' | 'foundBy' | 'isAsExpected'> {
    const { seed, invariant } = this.first?.outcome ?? { seed: null, invariant: null }
    return {
      seed,
      invariant,
      foundBy: Object.fromEntries(this.#foundBy),
      isAsExpected: this.#mutant.invariants.some((id) => id === invariant),
    }
  }
}

function isFailure({ verdict }: SeedOutcome): boolean {
  return verdict === 'fail' || verdict === 'stuck'
}
