import { readFileSync, writeFileSync } from 'node:fs'
import { withInvariantCodes, withInvariantNames } from '../../simulator/invariants.ts'
import type { Hunt } from './hunt.ts'
import { MUTANTS } from './mutants.ts'

const FILE = new URL('../../docs/reference/mutants.json', import.meta.url)

interface Entry {
  readonly name: string
  readonly commit: string
}

export type RecordedKill = Entry & Pick<Hunt, 'ending' | 'seeds' | 'seed' | 'invariant'>

/** The latest result for each mutant, from which `docs/reference/mutants.md` is generated. */
export interface HuntRecord {
  readonly hunts: readonly RecordedKill[]
  /** The results of runs with `--keep-going`. */
  readonly goingOn: readonly (Entry & Pick<Hunt, 'foundBy'>)[]
}

export function readHuntRecord(): HuntRecord {
  return JSON.parse(readFileSync(FILE, 'utf8'), withInvariantNames) as HuntRecord
}

export function writeHuntRecord(record: HuntRecord): void {
  writeFileSync(FILE, `${JSON.stringify(record, withInvariantCodes, 2)}\n`)
}

/** Replaces the mutant's previous result, unless this run was interrupted. */
export function withHunt(
  record: HuntRecord,
  { mutant: { name }, ending, seeds, seed, invariant, foundBy }: Hunt,
  { commit, keepGoing }: { readonly commit: string; readonly keepGoing: boolean },
): HuntRecord {
  if (ending === 'interrupted') return record
  return keepGoing
    ? { ...record, goingOn: replacing(record.goingOn, { name, commit, foundBy }) }
    : {
        ...record,
        hunts: replacing(record.hunts, { name, commit, ending, seeds, seed, invariant }),
      }
}

/** Sorts the results in catalogue order and drops those of removed mutants. */
function replacing<T extends Entry>(entries: readonly T[], entry: T): readonly T[] {
  const byName = new Map([...entries, entry].map((each) => [each.name, each]))
  return MUTANTS.flatMap(({ name }) => byName.get(name) ?? [])
}
