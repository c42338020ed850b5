import { describeFigures } from '../report/metrics.ts'
import type { Run } from '../report/report.ts'
import type { Session } from './session.ts'

/** Runs the sides in turn, so that a change in the machine's speed affects them alike. */
export async function alternate<Side extends { readonly name: string }>(
  session: Session,
  sides: readonly Side[],
  runOnce: (side: Side, isLast: boolean) => Promise<Run>,
): Promise<readonly (readonly Run[])[]> {
  const { runs } = session.options
  const bySide = sides.map((): Run[] => [])
  for (let number = 1; number <= runs; number += 1) {
    for (const [index, side] of sides.entries()) {
      session.signal.throwIfAborted()
      const run = await runOnce(side, number === runs && index === sides.length - 1)
      bySide[index]!.push(run)
      session.progress(`  ${side.name}, run ${number} of ${runs}: ${describeFigures(run.figures)}`)
    }
  }
  return bySide
}
