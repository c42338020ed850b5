import type { WarmUp } from '../report/report.ts'

/** A smaller rise is within the noise of short runs. */
const PLATEAU_RISE = 1.03
const MAX_WINDOW_ROUNDS = 5

export interface WarmUpLimits {
  readonly minMs: number
  readonly maxMs: number
}

export interface Round {
  readonly elapsedMs: number
  readonly mbPerSecond: number
}

/** Repeats `runRound` until throughput stops rising. The limits count only time under load. */
export async function warmUp(
  { minMs, maxMs }: WarmUpLimits,
  runRound: (loadedMs: number) => Promise<Round>,
): Promise<WarmUp> {
  const mbPerSecond: number[] = []
  let loadedMs = 0
  for (;;) {
    const round = await runRound(loadedMs)
    mbPerSecond.push(round.mbPerSecond)
    loadedMs += round.elapsedMs
    const isPlateau = hasStoppedRising(mbPerSecond)
    if (loadedMs >= (isPlateau ? minMs : maxMs)) return { loadedMs, isPlateau, mbPerSecond }
  }
}

/** Compares the last rounds with those before them, so that a slow rise shows despite noise. */
export function hasStoppedRising(rates: readonly number[]): boolean {
  const count = Math.min(MAX_WINDOW_ROUNDS, Math.floor(rates.length / 3))
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)
  return (
    count > 0 && sum(rates.slice(-count)) <= PLATEAU_RISE * sum(rates.slice(-2 * count, -count))
  )
}
