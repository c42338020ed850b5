// Each mutant's patch must apply exactly once and produce source that compiles.
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { INVARIANTS } from '../../../../../scenarios/simulator/invariants.ts'
import { mutateSource } from '../../../../../scenarios/campaigns/mutants/mutant.ts'
import { findMutant, MUTANTS } from '../../../../../scenarios/campaigns/mutants/mutants.ts'

const ROOT = fileURLToPath(new URL('../../../../..', import.meta.url))
const sourceOf = (file: string): string => readFileSync(`${ROOT}/${file}`, 'utf8')

describe('the catalogue of mutants', () => {
  it.each([
    ['source-begins-anew', 'source-ignores-stored-offset'],
    ['time-out-without-a-new-epoch', 'timeout-abort-without-epoch-bump'],
  ])('accepts the deprecated name %s', (alias, name) => {
    expect(findMutant(alias)?.name).toBe(name)
  })

  it.each(MUTANTS)('$name patches its file, and the result compiles', (mutant) => {
    const mutated = mutateSource(mutant, sourceOf(mutant.file))
    expect(mutated).not.toBe(sourceOf(mutant.file))
    expect(() => stripTypeScriptTypes(mutated)).not.toThrow()
  })

  it('has unique names and known invariants', () => {
    expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length)
    const known = new Set([...Object.keys(INVARIANTS), 'CRASH'])
    for (const { invariants } of MUTANTS) {
      expect(invariants.length).toBeGreaterThan(0)
      for (const id of invariants) expect(known).toContain(id)
    }
  })

  it('rejects a patch whose text is missing or occurs twice', () => {
    const mutant = { ...MUTANTS[0]!, find: 'b', replace: 'x' }
    expect(mutateSource(mutant, 'abc')).toBe('axc')
    expect(() => mutateSource(mutant, 'aac')).toThrow(/occurs 0 times/)
    expect(() => mutateSource(mutant, 'bab')).toThrow(/occurs 2 times/)
  })
})
