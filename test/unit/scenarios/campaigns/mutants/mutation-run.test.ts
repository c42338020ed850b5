// The first failing seed kills a mutant. A harness error does not count as a kill.
import { describe, expect, it } from 'vitest'
import type { SeedOutcome } from '../../../../../scenarios/campaigns/campaign/seed-outcome.ts'
import {
  areAllKilled,
  resultLine,
  summaryLines,
} from '../../../../../scenarios/campaigns/mutants/mutation-report.ts'
import {
  runMutants,
  type MutationResult,
} from '../../../../../scenarios/campaigns/mutants/mutation-run.ts'
import type { Mutant } from '../../../../../scenarios/campaigns/mutants/mutant.ts'
import { MUTANTS } from '../../../../../scenarios/campaigns/mutants/mutants.ts'
import { outcome } from '../../../../support/simulator/fake-seed-runner.ts'

const mutant = { ...MUTANTS[0]!, name: 'm', invariants: ['safe-truncation'] as const, maxSeeds: 50 }

interface MutationChanges {
  readonly keepGoing?: boolean
  readonly invariants?: Mutant['invariants']
}

async function mutate(
  outcomeOf: (seed: number) => SeedOutcome,
  plainOutcomeOf: (seed: number) => SeedOutcome = (seed) => outcome(seed),
  { keepGoing = false, invariants = mutant.invariants }: MutationChanges = {},
): Promise<MutationResult> {
  const [found] = await runMutants({
    mutants: [{ ...mutant, invariants }],
    workers: 2,
    maxSeeds: 10,
    fromSeed: 1,
    keepGoing,
    createWorker: (applied) => ({
      run: async (seed) => (applied === null ? plainOutcomeOf : outcomeOf)(seed),
      close: () => undefined,
    }),
    onSeed: () => undefined,
    onResult: () => undefined,
    signal: new AbortController().signal,
  })
  return found!
}

const failing = (invariant: string) => (seed: number) =>
  seed === 4
    ? outcome(seed, { verdict: 'fail', invariant, reason: 'b1 cut too much' })
    : outcome(seed)

describe('runMutants', () => {
  it('stops at the first failing seed, and reports whether the invariant was expected', async () => {
    const killed = await mutate(failing('safe-truncation'))
    expect(killed).toMatchObject({ ending: 'killed', seeds: 4, seed: 4, isAsExpected: true })
    expect(resultLine(killed)).toMatch(
      /^m +killed by safe-truncation after 4 seeds \(seed 4, \d+\.\d s\): b1 cut/,
    )
    const odd = await mutate(failing('acknowledged-writes-survive'))
    expect(odd).toMatchObject({ ending: 'killed', isAsExpected: false })
    expect(resultLine(odd)).toMatch(
      /killed by acknowledged-writes-survive .*expected safe-truncation/,
    )
  })

  it('lets a mutant survive when all seeds pass', async () => {
    const survived = await mutate((seed) => outcome(seed))
    expect(survived).toMatchObject({ ending: 'survived', seeds: 10, invariant: null })
    expect(summaryLines([survived], 1)).toEqual(['0 of 1 mutants killed'])
    expect(areAllKilled([survived], 1)).toBe(false)
  })

  it('ignores a seed that also fails without the mutant', async () => {
    const stuckAtTwo = (seed: number): SeedOutcome =>
      outcome(seed, seed === 2 ? { verdict: 'stuck' } : {})
    const killed = await mutate(
      (seed) => (seed === 2 ? stuckAtTwo(seed) : failing('safe-truncation')(seed)),
      stuckAtTwo,
    )
    expect(killed).toMatchObject({ ending: 'killed', seed: 4, isAsExpected: true })
    const survived = await mutate(
      failing('safe-truncation'),
      failing('acknowledged-writes-survive'),
    )
    expect(survived).toMatchObject({ ending: 'survived', seeds: 10 })
  })

  it('ignores a seed that has no result without the mutant', async () => {
    const crashed = (seed: number) => outcome(seed, { verdict: 'harness-error' })
    expect(await mutate(failing('safe-truncation'), crashed)).toMatchObject({ ending: 'survived' })
  })

  it('continues with keepGoing until every listed invariant has detected the mutant', async () => {
    const breaks: Readonly<Record<number, readonly string[]>> = {
      3: ['acknowledged-writes-survive'],
      5: ['acknowledged-writes-survive', 'leader-completeness'],
    }
    const bad = (seed: number): SeedOutcome => {
      const broken = breaks[seed]
      return broken === undefined
        ? outcome(seed)
        : outcome(seed, { verdict: 'fail', invariant: broken[0]!, broken })
    }
    const named = {
      keepGoing: true,
      invariants: ['acknowledged-writes-survive', 'leader-completeness', 'CRASH'] as const,
    }
    const killed = await mutate(bad, undefined, named)
    expect(killed).toMatchObject({
      ending: 'killed',
      seeds: 3,
      foundBy: { 'acknowledged-writes-survive': 3, 'leader-completeness': 5 },
    })
    expect(resultLine(killed)).toContain('also detected by leader-completeness')
    const never = await mutate(bad, undefined, {
      ...named,
      invariants: ['acknowledged-writes-survive', 'metadata-log-matching'],
    })
    expect(never).toMatchObject({
      ending: 'killed',
      seeds: 3,
      foundBy: { 'acknowledged-writes-survive': 3, 'leader-completeness': 5 },
    })
    expect((await mutate(bad)).foundBy).toEqual({ 'acknowledged-writes-survive': 3 })
  })

  it('reports repeated harness errors as broken, not as a kill', async () => {
    const broken = await mutate((seed) =>
      outcome(seed, { verdict: 'harness-error', reason: 'no world' }),
    )
    expect(broken).toMatchObject({ ending: 'broken', seeds: 3 })
    const unavailable = await mutate((seed) => outcome(seed, { verdict: 'unavailable' }))
    expect(unavailable.ending).toBe('survived')
  })

  it('reports the number of kills and the median number of seeds', async () => {
    const killed = await mutate(failing('safe-truncation'))
    const sooner = { ...killed, seeds: 2 }
    expect(summaryLines([killed, sooner], 2)).toEqual([
      'median: 2 seeds per kill',
      '2 of 2 mutants killed',
    ])
    expect(areAllKilled([killed, sooner], 2)).toBe(true)
    expect(areAllKilled([killed], 2)).toBe(false)
  })
})
