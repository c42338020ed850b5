import { expect, it } from 'vitest'
import { numberFaults } from '../../../../scenarios/chaos/faults/describe-fault.ts'
import { Recorder } from '../../../../scenarios/chaos/history/recorder.ts'

const CLOCK = { nowMs: () => 0 }
const FAULTS = numberFaults([{ fault: 'kill', target: 'app' }])

it('rejects two faults with the same number', () => {
  expect(() => new Recorder(CLOCK, [...FAULTS, ...FAULTS])).toThrow('its own number')
})

it('rejects a reading of other contents', () => {
  const reading = { groups: [], tails: [], reached: new Map(), ends: new Map(), inputs: 1 }
  const history = new Recorder(CLOCK, [])

  expect(() => history.add({ kind: 'reading', ...reading })).toThrow('the current contents')
})

it('rejects a change to the time at which a fault first fired', () => {
  const history = new Recorder(CLOCK, FAULTS)
  const record = history.faults[0]!
  const fired = { state: 'fired', firedMs: 1, endedMs: null, broker: null, witness: null } as const
  history.setOutcome(record, fired)

  expect(() => history.setOutcome(record, { ...fired, firedMs: 2 })).toThrow('first fired')
})
