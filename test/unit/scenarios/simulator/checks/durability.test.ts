import { describe, expect, it } from 'vitest'
import {
  HistoryScript,
  planOf,
  TOPIC,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const expiring = planOf({ topic: { configs: { 'retention.bytes': '1000' } } })
const compacted = planOf({ topic: { configs: { 'cleanup.policy': 'compact' } } })
const script = (): HistoryScript => new HistoryScript()

describe('durability', () => {
  it('needs the final read', () => {
    const history = script().acked('a', 0)
    expect(verdict('acknowledged-writes-survive', history)).toBe('unknown')
    expect(
      verdict('acknowledged-writes-survive', history.final([[0, 'a']]), { isUnfinished: true }),
    ).toBe('unknown')
    expect(verdict('acknowledged-writes-survive', history)).toBe('valid 1')
  })

  it('detects a skipped record without a final read', () => {
    const history = script()
      .acked('a', 0)
      .acked('b', 1)
      .poll('r', 0, [[1, 'b']])
    expect(verdict('acknowledged-writes-survive', history, { isUnfinished: true })).toBe('invalid')
  })

  it('does not apply to acks=1, to probes, or beyond the fault budget', () => {
    const weak = script().acked('a', 0, { acks: 1 }).final([])
    expect(verdict('acknowledged-writes-survive', weak)).toBe('valid 0')
    const probe = script().acked('a', 0, { expects: 'gap' }).final([])
    expect(verdict('acknowledged-writes-survive', probe)).toBe('valid 0')
    const lost = script().acked('a', 0).final([])
    expect(verdict('acknowledged-writes-survive', lost, { isOverBudget: true })).toBe('valid 0')
  })

  it('detects a record at another offset', () => {
    expect(
      verdict(
        'acknowledged-writes-survive',
        script()
          .acked('a', 0)
          .final([[1, 'a']]),
      ),
    ).toBe('invalid')
  })

  it('allows retention and compaction only where they are configured', () => {
    const deleted = script()
      .acked('a', 0)
      .acked('b', 1)
      .final([[1, 'b']], 0, { logStartOffset: 1 })
    expect(verdict('acknowledged-writes-survive', deleted)).toBe('invalid')
    expect(verdict('acknowledged-writes-survive', deleted, { plan: expiring })).toBe('valid 1')
    const replaced = script()
      .acked('a', 0, { key: 'k' })
      .acked('b', 1, { key: 'k' })
      .final([[1, 'b', 'k']])
    expect(verdict('acknowledged-writes-survive', replaced)).toBe('invalid')
    expect(verdict('acknowledged-writes-survive', replaced, { plan: compacted })).toBe('valid 1')
    const both = script().acked('a', 0, { key: 'k' }).acked('b', 1, { key: 'k' }).final([])
    expect(verdict('acknowledged-writes-survive', both, { plan: compacted })).toBe('invalid')
  })

  it('does not compare the logs of recreated topics', () => {
    const faults = [{ atMs: 1, kind: 'recreate-topic', target: TOPIC } as const]
    const history = script().acked('a', 0).final([])
    expect(verdict('acknowledged-writes-survive', history, { plan: planOf({ faults }) })).toBe(
      'valid 0',
    )
  })
})

describe('compaction', () => {
  const check = (history: HistoryScript): string =>
    verdict('compaction-keeps-latest', history, { plan: compacted })
  const two = (): HistoryScript =>
    script().acked('a', 0, { key: 'k' }).acked('b', 1, { key: 'k' }).acked('c', 2, { key: 'l' })

  it('keeps the newest record of each key at its offset', () => {
    const kept = two().final([
      [1, 'b', 'k'],
      [2, 'c', 'l'],
    ])
    expect(check(kept)).toBe('valid 2')
    expect(verdict('compaction-keeps-latest', kept)).toBe('valid 0')
    expect(check(two().final([[1, 'b', 'k']]))).toBe('invalid')
  })

  it('fails if an older record remains instead, or the newest one moves', () => {
    const old = two().final([
      [0, 'a', 'k'],
      [2, 'c', 'l'],
    ])
    expect(check(old)).toBe('invalid')
    const moved = two().final([
      [0, 'b', 'k'],
      [2, 'c', 'l'],
    ])
    expect(check(moved)).toBe('invalid')
  })

  it('allows a newer record with an unknown outcome to replace it', () => {
    const history = two()
    history.send('d', { key: 'k' })
    const replaced = history.final([
      [2, 'c', 'l'],
      [3, 'd', 'k'],
    ])
    expect(check(replaced)).toBe('valid 2')
  })
})
