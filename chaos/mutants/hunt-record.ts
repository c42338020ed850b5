import { readFileSync, writeFileSync } from 'node:fs'
import type { Hunt } from './hunt.ts'
import { MUTANTS } from './mutants.ts'

const FILE = new URL('../../docs/reference/mutants.json', import.meta.url)

interface Entry {
  readonly name: string
  /** On which it was hunted. */
  readonly commit: string
}

export type RecordedKill = Entry & Pick<Hunt, 'ending' | 'seeds' | 'seed' | 'invariant'>

/** The latest hunt of each planted bug, of which `docs/reference/mutants.md` is made. */
export interface HuntRecord {
  readonly hunts: readonly RecordedKill[]
  /** Those with `--keep-going`. */
  readonly goingOn: readonly (Entry & Pick<Hunt, 'foundBy'>)[]
}

export function readHuntRecord(): HuntRecord {
  return JSON.parse(readFileSync(FILE, 'utf8')) as HuntRecord
}

export function writeHuntRecord(record: HuntRecord): void {
  writeFileSync(FILE, `${JSON.stringify(record, null, 2)}\n`)
}

/** The record with this hunt in the place of the bug's earlier one; a hunt that was interrupted says nothing. */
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

/** In the order of the catalogue, without bugs that are no longer in it. */
function replacing<T extends Entry>(entries: readonly T[], entry: T): readonly T[] {
  const byName = new Map([...entries, entry].map((each) => [each.name, each]))
  return MUTANTS.flatMap(({ name }) => byName.get(name) ?? [])
}
