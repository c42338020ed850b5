import { describe, expect, it } from 'vitest'
import { INVARIANTS } from '../../../../simulator/invariants.ts'
import { readHuntRecord, withHunt } from '../../../../campaigns/mutants/hunt-record.ts'
import type { Hunt } from '../../../../campaigns/mutants/hunt.ts'
import { MUTANTS } from '../../../../campaigns/mutants/mutants.ts'

const record = readHuntRecord()

describe('the record of hunts (npm run sim -- --mutants --record)', () => {
  it('has a kill of every planted bug', () => {
    const killed = record.hunts.filter(({ ending }) => ending === 'killed')
    expect(killed.map(({ name }) => name)).toEqual(MUTANTS.map(({ name }) => name))
  })

  it('has for every check a bug that it found', () => {
    const finders = new Set([
      ...record.hunts.map(({ invariant }) => invariant),
      ...record.goingOn.flatMap(({ foundBy }) => Object.keys(foundBy)),
    ])
    expect(Object.keys(INVARIANTS).filter((id) => !finders.has(id))).toEqual([])
  })

  it('takes a new hunt in the place of the old one, unless it was interrupted', () => {
    const mutant = MUTANTS[1]!
    const found = { ending: 'survived', seeds: 9, seed: null, invariant: null } as const
    const hunt: Hunt = {
      ...found,
      mutant,
      foundBy: {},
      reason: null,
      isAsExpected: false,
      wallMs: 1,
    }
    const how = { commit: 'abc', keepGoing: false }
    expect(withHunt(record, hunt, how)).toEqual({
      ...record,
      hunts: record.hunts.with(1, { name: mutant.name, commit: 'abc', ...found }),
    })
    expect(withHunt(record, hunt, { ...how, keepGoing: true }).hunts).toBe(record.hunts)
    expect(withHunt(record, { ...hunt, ending: 'interrupted' }, how)).toBe(record)
  })
})
