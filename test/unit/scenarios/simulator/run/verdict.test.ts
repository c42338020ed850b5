import { describe, expect, it } from 'vitest'
import type { CheckOutcome } from '../../../../../scenarios/simulator/checks/history-check.ts'
import { finalVerdict, type Ending } from '../../../../../scenarios/simulator/run/verdict.ts'

const valid: CheckOutcome = {
  invariant: 'no-phantom-reads',
  verdict: 'valid',
  evaluated: 3,
  violations: [],
}
const unknown: CheckOutcome = {
  ...valid,
  invariant: 'acknowledged-writes-survive',
  verdict: 'unknown',
}
const invalid: CheckOutcome = {
  ...valid,
  invariant: 'reads-in-order',
  verdict: 'invalid',
  violations: [{ invariant: 'reads-in-order', message: 'skipped 3', atMs: 5 }],
}
const stuck: Ending = {
  verdict: 'stuck',
  invariant: 'cluster-recovers',
  reason: 'b1 is down',
  atMs: 8,
}

describe('the verdict of a run', () => {
  it.each<[string, Ending | null, CheckOutcome[], Partial<Ending>]>([
    ['pass', null, [valid], { verdict: 'pass', reason: null, atMs: 9 }],
    [
      'the broken invariant',
      null,
      [valid, unknown, invalid],
      { verdict: 'fail', invariant: 'reads-in-order', atMs: 5 },
    ],
    [
      'the broken invariant of a stuck run',
      stuck,
      [invalid],
      { verdict: 'fail', invariant: 'reads-in-order' },
    ],
    ['stuck, although a check was inconclusive', stuck, [unknown], stuck],
    [
      'a harness error if a check was inconclusive',
      null,
      [valid, unknown],
      { verdict: 'harness-error', invariant: 'acknowledged-writes-survive' },
    ],
  ])('is %s', (_, ending, outcomes, expected) => {
    expect(finalVerdict(ending, outcomes, 9)).toMatchObject(expected)
  })
})
