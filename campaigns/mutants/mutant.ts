import type { Invariant } from '../../simulator/invariants.ts'
import type { Profile } from '../../simulator/plan/plan.ts'

/** A deliberate bug, patched into one source file at load time in a dedicated process. */
export interface Mutant {
  readonly name: string
  /** A description of the bug, with any real-world precedent. */
  readonly says: string
  /** One of these is expected to fail first. `CRASH` is an assertion failure in a node. */
  readonly invariants: readonly (Invariant | 'CRASH')[]
  /** The profile whose plans are run. */
  readonly profile: Profile
  /** Relative to the repository root. */
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** A second patch, for a rule that the file enforces in two places. */
  readonly also?: Pick<Mutant, 'find' | 'replace'>
  /** The mutant survives if this many seeds pass. */
  readonly maxSeeds: number
}

/** Returns the patched source. Throws unless each text to replace occurs exactly once. */
export function mutateSource(mutant: Mutant, source: string): string {
  const changes = mutant.also === undefined ? [mutant] : [mutant, mutant.also]
  return changes.reduce((text, { find, replace }) => {
    const [before, after, ...more] = text.split(find)
    if (before !== undefined && after !== undefined && more.length === 0) {
      return before + replace + after
    }
    const count = text.split(find).length - 1
    throw new Error(
      `mutant ${mutant.name}: the text to replace occurs ${count} times in ${mutant.file}, not once`,
    )
  }, source)
}
