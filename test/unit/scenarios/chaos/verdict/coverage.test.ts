import { expect, it } from 'vitest'
import type {
  FaultOutcome,
  FaultRecord,
} from '../../../../../scenarios/chaos/history/fault-record.ts'
import { numberFaults } from '../../../../../scenarios/chaos/faults/describe-fault.ts'
import type { ScheduledFault } from '../../../../../scenarios/chaos/index.ts'
import {
  coverageOf,
  findUntested,
  listIdleFaults,
} from '../../../../../scenarios/chaos/verdict/coverage.ts'
import { RELAY, rulesOf } from '../relay-history.ts'

const FIRED = { state: 'fired', firedMs: 0, endedMs: 1, broker: null, witness: null } as const
const IDLE = { ...FIRED, witness: { kind: 'in-flight', records: 0 } } as const
const MISSED = { state: 'missed', reason: 'it was idle' } as const
const UNSUPPORTED = { state: 'unsupported', reason: 'it needs signals' } as const
const SCALE = { fault: 'rebalance', kind: 'scale', optional: true } as const
const record = (outcome: FaultOutcome, fault: ScheduledFault = SCALE): FaultRecord => ({
  ...numberFaults([fault])[0]!,
  outcome,
})

it.each<[string, number, FaultOutcome[]]>([
  ['an idle fault', 1, [FIRED, IDLE]],
  ['a missed fault', 0, [FIRED, MISSED]],
  ['an unsupported fault whose kind fired', 1, [FIRED, UNSUPPORTED]],
  ['an unsupported kind', 0, [UNSUPPORTED]],
])('a run with %s lists %i idle faults', (_, count, outcomes) => {
  expect(listIdleFaults(outcomes.map((outcome) => record(outcome)))).toHaveLength(count)
})

it.each<ScheduledFault>([
  { fault: 'rebalance', kind: 'custom' },
  { fault: 'dependency', effect: 'refuse', target: 'API' },
  { fault: 'kill', kind: 'scale', target: 'app' },
])('does not require the optional fault %j', (fault) => {
  expect(
    findUntested([record(FIRED), record(MISSED, { ...fault, optional: true })], rulesOf(RELAY)),
  ).toBeNull()
})

it('counts a kill-if-ahead that fired', () => {
  expect(coverageOf([record(FIRED, { fault: 'kill-if-ahead', kind: 'app-kill' })])).toEqual([
    { kind: 'app-kill', fired: 1, missed: null },
  ])
})
