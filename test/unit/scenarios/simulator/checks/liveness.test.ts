import { describe, expect, it } from 'vitest'
import {
  GROUP,
  HistoryScript,
  planOf,
  PRODUCER,
  READER,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const script = (): HistoryScript => new HistoryScript()

describe('liveness', () => {
  it('checks only the last incarnation of each client', () => {
    const history = script()
    history.send('a', { process: 'p' })
    history.acked('b', 0, { process: 'p/2' }).final([[0, 'b']])
    expect(verdict('requests-complete', history)).toBe('valid 2')
    history.send('c', { process: 'p/2' })
    expect(verdict('requests-complete', history)).toBe('invalid')
    expect(verdict('requests-complete', history, { isUnfinished: true })).toBe('unknown')
  })

  it('ignores records that the harness sends after the consumers have stopped', () => {
    const plan = planOf({ workload: [PRODUCER, READER] })
    const history = script()
      .acked('a', 0)
      .poll('r', 0, [[0, 'a']])
    history.acked('b', 1, { process: 'verify' }).final([
      [0, 'a'],
      [1, 'b'],
    ])
    expect(verdict('consumers-catch-up', history, { plan })).toBe('valid 1')
  })

  it('detects consumers and groups that did not reach the end', () => {
    const plan = planOf({ workload: [PRODUCER, READER] })
    const history = script()
      .acked('a', 0)
      .final([[0, 'a']])
    expect(verdict('consumers-catch-up', history, { plan })).toBe('invalid')
    const groups = planOf({ workload: [PRODUCER, GROUP] })
    expect(verdict('consumers-catch-up', history, { plan: groups })).toBe('invalid')
    history.poll('g-2', 0, [[0, 'a']], { purpose: 'group' })
    expect(verdict('consumers-catch-up', history, { plan: groups })).toBe('valid 1')
  })
})
