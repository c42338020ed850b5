import { describe, expect, it } from 'vitest'
import { INVARIANTS } from '../../../../../scenarios/simulator/invariants.ts'
import {
  readMutationRecord,
  withResult,
} from '../../../../../scenarios/campaigns/mutants/mutation-record.ts'
import type { MutationResult } from '../../../../../scenarios/campaigns/mutants/mutation-run.ts'
import { MUTANTS } from '../../../../../scenarios/campaigns/mutants/mutants.ts'

const record = readMutationRecord()

describe('the mutation record (npm run sim -- --mutants --record)', () => {
  it('has a kill for every mutant', () => {
    const killed = record.results.filter(({ ending }) => ending === 'killed')
    expect(killed.map(({ name }) => name)).toEqual(MUTANTS.map(({ name }) => name))
  })

  it('has a detected mutant for every invariant', () => {
    const finders = new Set([
      ...record.results.map(({ invariant }) => invariant),
      ...record.keepGoingResults.flatMap(({ foundBy }) => Object.keys(foundBy)),
    ])
    expect(Object.keys(INVARIANTS).filter((id) => !finders.has(id))).toEqual([])
  })

  it("replaces a mutant's result, unless the run was interrupted", () => {
    const mutant = MUTANTS[1]!
    const found = { ending: 'survived', seeds: 9, seed: null, invariant: null } as const
    const result: MutationResult = {
      ...found,
      mutant,
      foundBy: {},
      reason: null,
      isAsExpected: false,
      wallMs: 1,
    }
    const how = { commit: 'abc', keepGoing: false }
    expect(withResult(record, result, how)).toEqual({
      ...record,
      results: record.results.with(1, { name: mutant.name, commit: 'abc', ...found }),
    })
    expect(withResult(record, result, { ...how, keepGoing: true }).results).toBe(record.results)
    expect(withResult(record, { ...result, ending: 'interrupted' }, how)).toBe(record)
  })
})
