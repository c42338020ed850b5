import type { InvariantId } from '../../checker/invariants.ts'
import type { Profile } from '../../checker/plan/plan.ts'

/**
 * A planted bug: a change of the text of one source file, made while the file is loaded, in a process that
 * was started for it. Production code knows nothing of it.
 */
export interface Mutant {
  readonly name: string
  /** What the bug is, and who made it elsewhere. */
  readonly says: string
  /** One of these is expected to be broken first; `CRASH` is an assertion of the node itself. */
  readonly invariants: readonly (InvariantId | 'CRASH')[]
  /** Whose plans are tried. */
  readonly profile: Profile
  /** From the root of the repository. */
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** A second change of the same file, where one rule is kept in two places. */
  readonly also?: Pick<Mutant, 'find' | 'replace'>
  /** It counts as survived after so many seeds. */
  readonly maxSeeds: number
}

/** The patched source. Throws when a text to be replaced is not there exactly once: the mutant is stale. */
export function plantedSource(mutant: Mutant, source: string): string {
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
