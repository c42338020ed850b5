// Runs of sides that take turns, such as two workers.
import { hasStoppedRising } from '../cluster/warm-up.ts'

export interface PairCounts {
  /** The least number of pairs that are not measured. Without a plateau, up to twice as many run. */
  readonly warmUp: number
  readonly pairs: number
}

export interface PairedRuns<Run> {
  /** The measured runs of each side, in the order of the sides. */
  readonly runs: readonly (readonly Run[])[]
  readonly isPlateau: boolean
}

/** Reverses the sides in every second round, so that none always runs first. */
export function inTurn<Side>(sides: readonly Side[], round: number): readonly Side[] {
  return round % 2 === 0 ? sides : sides.toReversed()
}

/** Runs each side once per round. Returns the runs of each side, in the order of the sides. */
export async function runRounds<Side, Run>(
  sides: readonly Side[],
  rounds: number,
  runOnce: (side: Side, round: number) => Run | Promise<Run>,
): Promise<readonly (readonly Run[])[]> {
  const runs = new Map(sides.map((side) => [side, [] as Run[]]))
  for (let round = 0; round < rounds; round += 1) {
    for (const side of inTurn(sides, round)) runs.get(side)!.push(await runOnce(side, round))
  }
  return [...runs.values()]
}

/**
 * Runs pairs until the rates have stopped rising, and returns the last ones. These count for the
 * plateau too, because a JVM can stay level for a while and then get faster again.
 */
export async function runPairs<
  Side extends { readonly name: string },
  Run extends { readonly rate: number },
>(
  label: string,
  sides: readonly Side[],
  { warmUp, pairs }: PairCounts,
  runOnce: (side: Side) => Promise<Run>,
): Promise<PairedRuns<Run>> {
  const runs = new Map(sides.map((side) => [side, [] as Run[]]))
  let isPlateau = false
  for (let round = 0; round < pairs + (isPlateau ? warmUp : 2 * warmUp); round += 1) {
    for (const side of inTurn(sides, round)) runs.get(side)!.push(await runOnce(side))
    isPlateau = [...runs.values()].every((own) => hasStoppedRising(own.map(({ rate }) => rate)))

    const rates = sides.map((side) => `${side.name} ${Math.round(runs.get(side)!.at(-1)!.rate)}/s`)
    process.stderr.write(`${label}, pair ${round + 1}: ${rates.join(', ')}\n`)
  }
  return { runs: [...runs.values()].map((own) => own.slice(-pairs)), isPlateau }
}
