// Tests the reasons for which a run without a violation is inconclusive, or has a warning.
import { describe, expect, it } from 'vitest'
import { coverageOf, findUntested } from '../../../../scenarios/chaos/verdict/coverage.ts'
import type { Scenario, ScheduledFault } from '../../../../scenarios/chaos/index.ts'
import { Judge } from '../../../../scenarios/chaos/verdict/judge.ts'
import { findRiskySettings } from '../../../../scenarios/chaos/verdict/risky-settings.ts'
import { emptyReport, numberFaults } from '../../../../scenarios/chaos/faults/schedule.ts'

const ofKind = (kind: string): ScheduledFault => ({ fault: 'rebalance', kind })

function runOf(fired: readonly ScheduledFault[], missed: readonly ScheduledFault[]) {
  const faults = numberFaults([...fired, ...missed])
  const reports = faults.map((each, index) => {
    return { ...emptyReport(each), missed: index < fired.length ? null : 'it was idle' }
  })
  return [faults, reports] as const
}

const untested = (run: ReturnType<typeof runOf>, allowUntested?: Scenario['allowUntested']) =>
  findUntested({ faults: [], expect: [], allowUntested }, ...run)

describe('coverage', () => {
  it('counts the faults of each kind, and needs only one kind of each class', () => {
    const run = runOf([ofKind('scale')], [ofKind('scale'), ofKind('app-stop')])
    expect(coverageOf(...run)).toEqual([
      { kind: 'app-stop', fired: 0, missed: 'it was idle' },
      { kind: 'scale', fired: 1, missed: null },
    ])
    expect(untested(run)).toBeNull()
  })

  it('names a class that never fired, unless that is allowed', () => {
    const run = runOf([ofKind('scale')], [ofKind('outage')])
    expect(untested(run)).toMatch(/"error" fired \(outage: it was idle\).*--allow-untested error/)
    expect(untested(run, ['broker'])).not.toBeNull()
    expect(untested(run, ['error'])).toBeNull()
  })

  it('names a dependency that was never used', () => {
    const on = (target: string) =>
      ({ fault: 'dependency', kind: 'dependency', effect: 'refuse', target }) as const
    const run = runOf([on('API')], [on('API'), on('DATABASE')])
    expect(untested(run)).toContain('the dependency DATABASE')
    expect(untested(run, ['dependency'])).toBeNull()
  })

  it('omits an idle kill-if-ahead', () => {
    expect(coverageOf(...runOf([], [{ fault: 'kill-if-ahead', kind: 'app-kill' }]))).toEqual([])
  })
})

it.each([
  [[], true],
  [new Set(['a']), true],
  [0, true],
  [3n, true],
  [null, true],
  [[true, false], true],
  [[undefined, true], false],
  [true, false],
  ['3 rows', false],
  [undefined, false],
])('a check that returns %o is inconclusive: %s', async (result, isInconclusive) => {
  const judge = new Judge(() => ({ evidence: [], faults: [], hasRequests: true }))
  await judge.checkCustom({ name: 'rows', check: () => result }, null as never, null as never)
  expect([judge.doubt !== null, judge.checks.length]).toEqual([isInconclusive, +!isInconclusive])
})

it.each([
  [{ kind: 'produce', acks: 1, producerId: -1 }, ['acks=1']],
  [{ kind: 'produce', acks: -1, producerId: -1 }, ['not idempotent']],
  [{ kind: 'produce', acks: -1, producerId: 0 }, []],
  [{ kind: 'fetch', isReadCommitted: false }, ['read_uncommitted']],
  [{ kind: 'fetch', isReadCommitted: true }, []],
  [{ kind: 'commit', isUnfenced: true }, ['no group generation']],
  [{ kind: 'commit' }, []],
])('the request %j has the risks %j', (request, risks) => {
  const entry = { topic: 'orders', ...request } as never
  expect(findRiskySettings([entry, entry])).toEqual(
    risks.map((text) => expect.stringContaining(text) as string),
  )
})
