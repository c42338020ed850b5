import { describe, expect, it, test } from 'vitest'
import { checkHistory, HISTORY_RULES } from '../../../../../scenarios/simulator/checks/index.ts'
import type { HistoryEntry } from '../../../../../scenarios/simulator/history/history.ts'
import { INVARIANTS } from '../../../../../scenarios/simulator/invariants.ts'
import { evidenceOf, HistoryScript, outcome } from '../../../../support/simulator/history-script.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

const script = (): HistoryScript => new HistoryScript()

test('every check has its own invariant, and empty histories are vacuously valid', () => {
  const ids = HISTORY_RULES.map(({ invariant }) => invariant)
  expect(new Set(ids).size).toBe(ids.length)
  for (const id of ids) expect(Object.keys(INVARIANTS)).toContain(id)
  for (const { verdict: result, evaluated } of checkHistory(evidenceOf([]))) {
    expect([result, evaluated]).toEqual(['valid', 0])
  }
})

test('a violation has a message and a time', () => {
  const history = script().acked('a', 0).final([])
  expect(outcome('acknowledged-writes-survive', history).violations).toEqual([
    {
      invariant: 'acknowledged-writes-survive',
      message: 'a was acknowledged at offset 0 of t-0-0 but is missing',
      atMs: 2,
    },
  ])
})

test('at most twenty violations are reported', () => {
  const history = script()
  for (let offset = 0; offset < 1000; offset += 1) history.acked(`v${offset}`, offset)
  expect(outcome('acknowledged-writes-survive', history.final([])).violations).toHaveLength(20)
})

describe('performance', () => {
  /** A history of `sends` sends, each read by two readers. */
  function entriesOf(sends: number): readonly HistoryEntry[] {
    const history = script()
    for (let from = 0; from < sends; from += 10) {
      const rows = Array.from({ length: 10 }, (_, at) => [from + at, `v${from + at}`] as const)
      const handles = rows.map(([, value]) => history.send(value))
      for (const [at, handle] of handles.entries()) history.ok(handle, from + at)
      history
        .poll('r', from, rows)
        .poll('s', from, rows)
        .latest('w', from + 10)
    }
    history.final(Array.from({ length: sends }, (_, at) => [at, `v${at}`] as const))
    return history.history.entries
  }

  function costMs(entries: readonly HistoryEntry[]): number {
    const began = process.threadCpuUsage()
    for (const { verdict: result } of checkHistory(evidenceOf(entries)))
      expect(result).toBe('valid')
    return process.threadCpuUsage(began).user / 1000
  }

  it('is about linear in the length of the history', LONG, () => {
    const small = entriesOf(10_000)
    const large = entriesOf(40_000)
    costMs(small)
    const smallMs = Math.min(costMs(small), costMs(small))
    // Four times the history; a quadratic check would take sixteen times as long.
    expect(Math.min(costMs(large), costMs(large)) / smallMs).toBeLessThan(11)
  })
})
