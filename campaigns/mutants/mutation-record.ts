import { readFileSync, writeFileSync } from 'node:fs'
import { withInvariantCodes, withInvariantNames } from '../../simulator/invariants.ts'
import type { MutationResult } from './mutation-run.ts'
import { MUTANTS } from './mutants.ts'

const FILE = new URL('../../docs/reference/mutants.json', import.meta.url)

interface Entry {
  readonly name: string
  readonly commit: string
}

export type RecordedKill = Entry & Pick<MutationResult, 'ending' | 'seeds' | 'seed' | 'invariant'>

/** The latest result for each mutant, from which `docs/reference/mutants.md` is generated. */
export interface MutationRecord {
  readonly results: readonly RecordedKill[]
  /** The results of runs with `--keep-going`. */
  readonly keepGoingResults: readonly (Entry & Pick<MutationResult, 'foundBy'>)[]
}

export function readMutationRecord(): MutationRecord {
  return JSON.parse(readFileSync(FILE, 'utf8'), withInvariantNames) as MutationRecord
}

export function writeMutationRecord(record: MutationRecord): void {
  writeFileSync(FILE, `${JSON.stringify(record, withInvariantCodes, 2)}\n`)
}

/** Replaces the mutant's previous result, unless this run was interrupted. */
export function withResult(
  record: MutationRecord,
  { mutant: { name }, ending, seeds, seed, invariant, foundBy }: MutationResult,
  { commit, keepGoing }: { readonly commit: string; readonly keepGoing: boolean },
): MutationRecord {
  if (ending === 'interrupted') return record
  return keepGoing
    ? { ...record, keepGoingResults: replacing(record.keepGoingResults, { name, commit, foundBy }) }
    : {
        ...record,
        results: replacing(record.results, { name, commit, ending, seeds, seed, invariant }),
      }
}

/** Sorts the results in catalogue order and drops those of removed mutants. */
function replacing<T extends Entry>(entries: readonly T[], entry: T): readonly T[] {
  const byName = new Map([...entries, entry].map((each) => [each.name, each]))
  return MUTANTS.flatMap(({ name }) => byName.get(name) ?? [])
}
