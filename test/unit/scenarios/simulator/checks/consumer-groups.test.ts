import { describe, expect, it } from 'vitest'
import { checkHistory } from '../../../../../scenarios/simulator/checks/index.ts'
import {
  evidenceOf,
  GROUP,
  HistoryScript,
  planOf,
  TOPIC,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const pause = { atMs: 1, kind: 'pause', target: 'b1' } as const
const grouped = planOf({ workload: [GROUP] })
const script = (): HistoryScript => new HistoryScript()

describe('consumer groups', () => {
  it('may overlap across generations, and after a crash', () => {
    const zombie = script().own('assigned', 'g-1', 1, [0]).own('assigned', 'g-2', 2, [0])
    expect(verdict('single-owner', zombie)).toBe('valid 2')
    const crashed = script().own('assigned', 'g-1', 1, [0]).own('assigned', 'g-1/2', 1, [0])
    expect(verdict('single-owner', crashed)).toBe('valid 2')
    expect(verdict('single-owner', zombie.own('assigned', 'g-1', 2, [0]))).toBe('invalid')
  })

  it('count what a member keeps in the new generation', () => {
    const history = script().own('assigned', 'g-1', 1, [0, 1]).own('assigned', 'g-1', 2, [0])
    expect(verdict('single-owner', history.own('assigned', 'g-2', 2, [0]))).toBe('invalid')
  })

  it('reject commits from older generations and from removed members', () => {
    const history = script().own('assigned', 'g-1', 2, [0]).commit('g-2', 1, 5, 'fail')
    expect(verdict('stale-commits-rejected', history)).toBe('valid 1')
    expect(verdict('stale-commits-rejected', history.commit('g-1', 2, 6))).toBe('valid 1')
    const operation = {
      op: 'commit',
      group: 'group',
      member: 'g-2',
      generation: 2,
      topic: TOPIC,
      partition: 0,
      offset: 1e9,
      expects: 'refused',
    } as const
    const index = history.history.invoke('g-2', operation)
    history.history.end(index, 'g-2', 'info', operation)
    expect(verdict('stale-commits-rejected', history)).toBe('valid 1')
    expect(verdict('stale-commits-rejected', history.committed('g-1', 1e9))).toBe('invalid')
  })

  it('allow a commit without a response to take effect late', () => {
    const late = script().commit('g-1', 1, 5, 'info').commit('g-1', 1, 6).committed('g-1', 5)
    expect(verdict('committed-offset-current', late, { plan: grouped })).toBe('valid 1')
    const lost = script().commit('g-1', 1, 5).commit('g-1', 1, 6).committed('g-1', 5)
    expect(verdict('committed-offset-current', lost, { plan: grouped })).toBe('invalid')
    const none = script().commit('g-1', 1, 5).committed('g-1', -1)
    expect(verdict('committed-offset-current', none, { plan: grouped })).toBe('invalid')
  })

  it('never go back behind an offset that was returned', () => {
    const history = script().commit('g-1', 1, 5).commit('g-1', 1, 6, 'info')
    history.committed('g-1', 6).committed('g-1', 5)
    expect(verdict('committed-offset-current', history, { plan: grouped })).toBe('invalid')
  })

  it('do not check observers while a deposed coordinator may respond', () => {
    const history = script().commit('g-1', 1, 5).committed('g-watch', -1)
    const plan = planOf({ workload: [GROUP], faults: [pause] })
    expect(verdict('committed-offset-current', history, { plan })).toBe('valid 0')
    expect(verdict('committed-offset-current', history, { plan: grouped })).toBe('invalid')
  })

  it('process at most once if they commit first', () => {
    const plan = planOf({ workload: [{ ...GROUP, commit: 'before-processing' }] })
    const given = { purpose: 'group' } as const
    const history = script().poll('g-1', 0, [[0, 'a']], given)
    expect(verdict('delivery-semantics', history, { plan })).toBe('valid 1')
    expect(verdict('delivery-semantics', history.poll('g-2', 0, [[0, 'a']], given), { plan })).toBe(
      'invalid',
    )
    expect(verdict('delivery-semantics', history, { plan: grouped })).toBe('unknown')
  })

  it('have a complete assignment at the end, if the last generation lasted', () => {
    const history = script().own('assigned', 'g-1', 1, [0])
    const hasty = script().own('assigned', 'g-1', 1, [0]).final([])
    expect(verdict('group-stabilizes', history, { plan: grouped })).toBe('unknown')
    expect(verdict('group-stabilizes', hasty, { plan: grouped })).toBe('valid 0')
    expect(verdict('group-stabilizes', history.idle(9000).final([]), { plan: grouped })).toBe(
      'invalid',
    )
    const complete = script().own('assigned', 'g-1', 1, [0, 1]).idle(9000).final([])
    expect(verdict('group-stabilizes', complete, { plan: grouped })).toBe('valid 1')
  })

  it('need a generation only if there was time for one after healing', () => {
    const { entries } = script().idle(9000).final([]).history
    const verdictAt = (healedAtMs: number): string | undefined => {
      const evidence = { ...evidenceOf(entries, { plan: grouped }), healedAtMs }
      return checkHistory(evidence).find(({ invariant }) => invariant === 'group-stabilizes')
        ?.verdict
    }
    expect(verdictAt(0)).toBe('invalid')
    expect(verdictAt(8000)).toBe('valid')
  })

  it('need a complete generation only if there was time for one after healing', () => {
    const { entries } = script().own('assigned', 'g-1', 1, [0]).idle(9000).final([]).history
    const verdictAt = (healedAtMs: number): string | undefined => {
      const evidence = { ...evidenceOf(entries, { plan: grouped }), healedAtMs }
      return checkHistory(evidence).find(({ invariant }) => invariant === 'group-stabilizes')
        ?.verdict
    }
    expect(verdictAt(0)).toBe('invalid')
    expect(verdictAt(8000)).toBe('valid')
  })

  it('need a generation only if there was time for one before they were stopped', () => {
    const { entries } = script().idle(9000).final([]).history
    const verdictAt = (membersStoppedAtMs: number): string | undefined => {
      const evidence = {
        ...evidenceOf(entries, { plan: grouped }),
        healedAtMs: 0,
        membersStoppedAtMs,
      }
      return checkHistory(evidence).find(({ invariant }) => invariant === 'group-stabilizes')
        ?.verdict
    }
    expect(verdictAt(9000)).toBe('invalid')
    expect(verdictAt(1000)).toBe('valid')
  })

  it('are checked under KIP-848 if a member revokes at the instant that it is stopped', () => {
    const own = { isMemberEpoch: true } as const
    const history = script().own('assigned', 'g-1', 1, [0], own).idle(9000)
    const { entries } = history.own('revoked', 'g-1', 1, [0], own).final([]).history
    const plan = planOf({ workload: [{ ...GROUP, groupProtocol: 'consumer' }] })
    const membersStoppedAtMs = entries.find(({ operation }) => operation.op === 'revoked')!.atMs
    const outcomes = checkHistory({ ...evidenceOf(entries, { plan }), membersStoppedAtMs })
    const outcome = outcomes.find(({ invariant }) => invariant === 'group-stabilizes')
    expect(outcome?.evaluated).toBe(1)
  })
})
