// Tests the reasons for which a run without a violation is inconclusive, or has a warning.
import { describe, expect, it } from 'vitest'
import { coverageOf, findUntested } from '../../../../scenarios/chaos/verdict/coverage.ts'
import type { Scenario, ScheduledFault } from '../../../../scenarios/chaos/index.ts'
import { runCustomCheck } from '../../../../scenarios/chaos/custom-check.ts'
import { findRiskySettings } from '../../../../scenarios/chaos/verdict/risky-settings.ts'
import { numberFaults } from '../../../../scenarios/chaos/faults/describe-fault.ts'
import type { FaultRecord } from '../../../../scenarios/chaos/history/fault-record.ts'
import { KafketteError } from '../../../../src/base/errors.ts'

const ofKind = (kind: string): ScheduledFault => ({ fault: 'rebalance', kind, optional: true })

function runOf(fired: readonly ScheduledFault[], missed: readonly ScheduledFault[], records = 1) {
  const witness = { kind: 'in-flight', records } as const
  return numberFaults([...fired, ...missed]).map((each, index): FaultRecord => ({
    ...each,
    outcome:
      index < fired.length
        ? { state: 'fired', firedMs: 0, endedMs: 1, broker: null, witness }
        : { state: 'missed', reason: 'it was idle' },
  }))
}

const untested = (run: readonly FaultRecord[], allowUntested: Scenario['allowUntested'] = []) =>
  findUntested(run, { allowUntested, app: 'command' })

describe('coverage', () => {
  it('counts the faults of each kind, and needs only one kind of each class', () => {
    const run = runOf([ofKind('scale')], [ofKind('scale'), ofKind('app-stop')])
    expect(coverageOf(run)).toEqual([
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
      ({
        fault: 'dependency',
        kind: 'dependency',
        effect: 'refuse',
        target,
        optional: true,
      }) as const
    const run = runOf([on('API')], [on('API'), on('DATABASE')])
    expect(untested(run)).toContain('the dependency DATABASE')
    expect(untested(run, ['dependency'])).toBeNull()
  })

  it('needs a witness for each kind that fired, and for each required fault', () => {
    const busy = runOf([ofKind('scale')], [])
    const withIdle = (fault: ScheduledFault) => [...busy, ...runOf([fault], [], 0)]

    expect(untested(withIdle(ofKind('scale')))).toBeNull()
    expect(untested(withIdle(ofKind('app-stop')))).toContain('no record was in flight')
    expect(untested(withIdle(ofKind('app-stop')), ['application'])).toBeNull()
    expect(untested(withIdle({ fault: 'rebalance' }))).toContain('tested nothing')
  })

  it('needs every kind for connectors', () => {
    const run = runOf([ofKind('worker-kill')], [ofKind('worker-stop')])
    expect(findUntested(run, { allowUntested: [], app: 'connectors' })).toContain('fault 2')
  })

  it('omits an idle kill-if-ahead', () => {
    expect(coverageOf(runOf([], [{ fault: 'kill-if-ahead', kind: 'app-kill' }]))).toEqual([])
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
  const checked = await runCustomCheck(
    { name: 'rows', check: () => result },
    null as never,
    null as never,
  )
  expect(checked.result).toBe(isInconclusive ? 'undecided' : 'passed')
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

it.each([
  ['CHECK_FAILED', 'failed'],
  ['CHECK_INCONCLUSIVE', 'undecided'],
] as const)('a check that rejects with %s is %s', async (code, result) => {
  const check = () => Promise.reject(new KafketteError(code, 'two equal records'))
  expect(
    await runCustomCheck({ name: 'copies', check }, null as never, null as never),
  ).toMatchObject({ result })
})
