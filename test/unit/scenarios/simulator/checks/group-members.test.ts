// Tests cooperative-handover and static-membership, and the KIP-848 rules of single-owner and
// stale-commits-rejected.
import { describe, expect, it } from 'vitest'
import type { Fault } from '../../../../../scenarios/simulator/plan/fault.ts'
import type { GroupPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import {
  GROUP,
  HistoryScript,
  planOf,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const script = (): HistoryScript => new HistoryScript()
const planWith = (group: Partial<GroupPlan>, faults: readonly Fault[] = []) =>
  planOf({ workload: [{ ...GROUP, ...group }], faults })

describe('KIP-848 members (single-owner, stale-commits-rejected, group-stabilizes)', () => {
  const own = { isMemberEpoch: true } as const
  const plan = planWith({ groupProtocol: 'consumer' })

  it('may share a partition only while one of them has not noticed its removal', () => {
    const history = script().own('assigned', 'g-1', 1, [0], own).own('assigned', 'g-2', 2, [0], own)
    expect(verdict('single-owner', history, { plan })).toBe('valid 2')
    history.commit('g-1', 1, 5, 'fail', own).own('lost', 'g-1', 1, [0], own)
    expect(verdict('single-owner', history, { plan })).toBe('valid 2')
    history.own('revoked', 'g-2', 2, [0], own).own('assigned', 'g-1', 3, [0], own)
    expect(verdict('single-owner', history.commit('g-1', 3, 6, 'ok', own), { plan })).toBe(
      'valid 3',
    )
  })

  it('are not assigned a partition that an active member owns', () => {
    const history = script()
      .own('assigned', 'g-1', 1, [0], own)
      .own('assigned', 'g-2', 2, [0], own)
      .commit('g-1', 1, 5, 'ok', own)
    expect(verdict('single-owner', history, { plan })).toBe('invalid')
  })

  it('commit in their own member epoch, regardless of the other members', () => {
    const history = script()
      .own('assigned', 'g-1', 1, [0], own)
      .own('assigned', 'g-2', 2, [1], own)
      .commit('g-1', 1, 5, 'ok', own)
    expect(verdict('stale-commits-rejected', history, { plan })).toBe('valid 0')
    const probe = { ...own, expects: 'refused' } as const
    history.own('assigned', 'g-1', 2, [0], own).commit('g-1', 1, 5, 'ok', own)
    expect(verdict('stale-commits-rejected', history, { plan })).toBe('valid 0')
    expect(
      verdict('stale-commits-rejected', history.commit('g-1', 1, 5, 'fail', probe), { plan }),
    ).toBe('valid 1')
    expect(
      verdict('stale-commits-rejected', history.commit('g-1', 1, 6, 'ok', probe), { plan }),
    ).toBe('invalid')
  })

  it('together own every partition at the end, even if assigned at different times', () => {
    const history = script().own('assigned', 'g-1', 1, [0], own).own('assigned', 'g-2', 2, [1], own)
    expect(verdict('group-stabilizes', history.idle(9000).final([]), { plan })).toBe('valid 1')
    const short = script().own('assigned', 'g-1', 1, [0, 1], own).own('revoked', 'g-1', 1, [1], own)
    expect(verdict('group-stabilizes', short.idle(9000).final([]), { plan })).toBe('invalid')
  })
})

describe('cooperative members (cooperative-handover)', () => {
  const plan = planWith({ assignor: 'cooperative-sticky' })
  const begin = (): HistoryScript => script().own('assigned', 'g-1', 1, [0, 1])

  it('revoke a moving partition in one rebalance, and get it in the next', () => {
    const history = begin()
      .own('revoked', 'g-1', 1, [1])
      .own('assigned', 'g-1', 2, [0])
      .own('assigned', 'g-2', 2, [])
      .own('assigned', 'g-2', 3, [1])
    expect(verdict('cooperative-handover', history, { plan })).toBe('valid 1')
  })

  it('are not assigned a partition that is revoked in the same rebalance', () => {
    const history = begin()
      .own('assigned', 'g-2', 2, [1])
      .own('revoked', 'g-1', 1, [1])
      .own('assigned', 'g-1', 2, [0])
    expect(verdict('cooperative-handover', history, { plan })).toBe('invalid')
    expect(
      verdict('cooperative-handover', history, { plan: planWith({ assignor: 'range' }) }),
    ).toBe('valid 0')
  })

  it('do not revoke partitions that they keep', () => {
    const history = begin().own('revoked', 'g-1', 1, [0, 1]).own('assigned', 'g-1', 2, [0, 1])
    expect(verdict('cooperative-handover', history, { plan })).toBe('invalid')
  })

  it('revoke everything when they leave, and other members get it at once', () => {
    const history = begin()
      .own('revoked', 'g-1', 1, [0, 1], { isLeaving: true })
      .own('assigned', 'g-2', 2, [0, 1])
    expect(verdict('cooperative-handover', history, { plan })).toBe('valid 0')
  })
})

describe('static members (static-membership)', () => {
  const crash: Fault = { atMs: 100, kind: 'client-crash', target: 'g-1', untilMs: 200 }
  const plan = planWith({ isStatic: true }, [crash])
  const complete = (): HistoryScript =>
    script().idle(2000).own('assigned', 'g-2', 3, [1]).own('assigned', 'g-1', 3, [0])

  it('keep their assignment if they return in time', () => {
    const back = complete().idle(200).own('assigned', 'g-1/2', 3, [0])
    expect(verdict('static-membership', back, { plan, chaosAtMs: 1900 })).toBe('valid 1')
    const other = complete().idle(200).own('assigned', 'g-1/2', 3, [1])
    expect(verdict('static-membership', other, { plan, chaosAtMs: 1900 })).toBe('invalid')
    const rebalanced = complete().idle(200).own('assigned', 'g-1/2', 4, [0])
    expect(verdict('static-membership', rebalanced, { plan, chaosAtMs: 1900 })).toBe('invalid')
  })

  it('are not checked if their session may have expired, or after another fault', () => {
    const late = complete().idle(700).own('assigned', 'g-1/2', 4, [1])
    expect(verdict('static-membership', late, { plan, chaosAtMs: 1900 })).toBe('valid 0')
    const busy = planWith({ isStatic: true }, [crash, { ...crash, target: 'g-2' }])
    const rebalanced = complete().idle(200).own('assigned', 'g-1/2', 4, [0])
    expect(verdict('static-membership', rebalanced, { plan: busy, chaosAtMs: 1900 })).toBe(
      'valid 0',
    )
    expect(verdict('static-membership', rebalanced, { plan })).toBe('valid 0')
  })

  it('are fenced by a member with the same instance ID', () => {
    const taken = planWith({
      isStatic: true,
      members: 2,
      late: { members: 1, afterMs: 500, takesOver: true },
    })
    const history = script().own('assigned', 'g-1', 1, [0, 1]).commit('g-1', 1, 5)
    history.own('assigned', 'g-2', 1, [0, 1]).commit('g-1', 1, 6, 'fail')
    expect(verdict('static-membership', history, { plan: taken })).toBe('valid 1')
    expect(verdict('static-membership', history.commit('g-1', 1, 7), { plan: taken })).toBe(
      'invalid',
    )
  })
})
