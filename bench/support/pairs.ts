// Paired runs of sides that stay up between their runs, such as two workers.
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

/** Warms the sides up until their rates stop rising, and then runs the measured pairs. */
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
  let rounds = 0
  const runPair = async (kind: string): Promise<void> => {
    for (const side of inTurn(sides, rounds)) runs.get(side)!.push(await runOnce(side))
    rounds += 1
    const rates = sides.map((side) => `${side.name} ${Math.round(runs.get(side)!.at(-1)!.rate)}/s`)
    process.stderr.write(`${label}, ${kind}: ${rates.join(', ')}\n`)
  }

  let isPlateau = false
  while (rounds < (isPlateau ? warmUp : 2 * warmUp)) {
    await runPair('warm-up')
    isPlateau = [...runs.values()].every((own) => hasStoppedRising(own.map(({ rate }) => rate)))
  }

  for (let pair = 1; pair <= pairs; pair += 1) await runPair(`pair ${pair}`)
  return { runs: [...runs.values()].map((own) => own.slice(-pairs)), isPlateau }
}
