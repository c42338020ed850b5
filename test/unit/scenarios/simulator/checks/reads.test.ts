import { describe, expect, it } from 'vitest'
import { checkHistory } from '../../../../../scenarios/simulator/checks/index.ts'
import type { Fault } from '../../../../../scenarios/simulator/plan/fault.ts'
import type { WorkloadPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import {
  evidenceOf,
  HistoryScript,
  planOf,
  TOPIC,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const crash = { atMs: 1, kind: 'crash', target: 'b1' } as const
const pause = { atMs: 1, kind: 'pause', target: 'b1' } as const
const expiring = planOf({ topic: { configs: { 'retention.bytes': '1000' } } })
const script = (): HistoryScript => new HistoryScript()

describe('the latest offset', () => {
  it('may differ between clients only while a deposed leader can respond', () => {
    const history = script().latest('w1', 10).latest('w2', 5)
    expect(
      verdict('high-watermark-monotonic', history, { plan: planOf({ faults: [crash] }) }),
    ).toBe('invalid')
    expect(
      verdict('high-watermark-monotonic', history, { plan: planOf({ faults: [pause] }) }),
    ).toBe('valid 0')
    expect(
      verdict('high-watermark-monotonic', history.latest('w2', 4), {
        plan: planOf({ faults: [pause] }),
      }),
    ).toBe('invalid')
  })

  it('compares all clients again after healing', () => {
    const { entries } = script().latest('w1', 10).latest('w2', 5).history
    const plan = planOf({ faults: [pause] })
    const outcomes = checkHistory({ ...evidenceOf(entries, { plan }), healedAtMs: 3 })
    expect(
      outcomes.find(({ invariant }) => invariant === 'high-watermark-monotonic')?.verdict,
    ).toBe('invalid')
  })

  it('counts only responses from before the request', () => {
    const history = script()
    const operation = { op: 'list-offsets', topic: TOPIC, partition: 0, which: 'latest' } as const
    const early = history.history.invoke('w1', operation)
    history.latest('w2', 10)
    history.history.end(early, 'w1', 'ok', { ...operation, offset: 5 })
    expect(verdict('high-watermark-monotonic', history)).toBe('valid 0')
  })

  it('allows an out-of-range position if records are deleted', () => {
    const history = script().rejected('r', 0, 'OFFSET_OUT_OF_RANGE')
    expect(verdict('high-watermark-monotonic', history)).toBe('invalid')
    expect(verdict('high-watermark-monotonic', history, { plan: expiring })).toBe('valid 0')
  })
})

describe('reads', () => {
  it('return only records that were sent to the partition', () => {
    const history = script().acked('a', 0)
    expect(verdict('no-phantom-reads', history.poll('r', 0, [[0, 'a']]))).toBe('valid 1')
    expect(
      verdict(
        'no-phantom-reads',
        script()
          .acked('a', 0)
          .poll('r', 0, [[0, 'a']], { partition: 1 }),
      ),
    ).toBe('invalid')
  })

  it('agree with each other even without a final read', () => {
    const history = script()
      .poll('r', 0, [[0, 'a']])
      .poll('s', 0, [[0, 'a']])
    expect(verdict('reads-are-stable', history)).toBe('unknown')
    expect(verdict('reads-are-stable', history.poll('q', 0, [[0, 'b']]))).toBe('invalid')
    expect(verdict('reads-are-stable', history, { isOverBudget: true })).toBe('valid 0')
  })

  it('never return a failed send, whatever the fault budget', () => {
    const history = script()
    history.fail(history.send('a'))
    expect(verdict('failed-writes-invisible', history)).toBe('valid 0')
    expect(
      verdict('failed-writes-invisible', history.poll('r', 0, [[0, 'a']]), { isOverBudget: true }),
    ).toBe('invalid')
  })

  describe('of a client that checks no CRC', () => {
    const kafkajs: WorkloadPlan = {
      kind: 'kafkajs',
      name: 'js',
      topic: TOPIC,
      partitions: [0],
      groupId: 'js',
      members: 1,
      idempotent: false,
      everyMs: 10,
    }
    const faults = [{ atMs: 1, kind: 'bit-flip', target: 'b1' } as const]
    const flips = planOf({ faults, workload: [kafkajs] })

    function readAs(value: string, key = 'k'): HistoryScript {
      const history = script().acked('abc', 0, { key: 'k' })
      return history.poll('js-1', 0, [[0, value, key]]).final([[0, 'abc', 'k']])
    }

    it('may have one flipped bit in the value, its padding or the key', () => {
      for (const history of [
        readAs('abb'),
        readAs('abc|xxxzxx'),
        readAs('abc}xxxxxx'),
        readAs('ab\ufffd'),
        readAs('abc', 'j'),
      ]) {
        expect(verdict('no-phantom-reads', history, { plan: flips })).toBe('valid 2')
        expect(verdict('reads-are-stable', history, { plan: flips })).toMatch(/^valid/)
      }
      const expired = script()
        .acked('abc', 0)
        .poll('js-1', 0, [[0, 'abb']])
      expect(verdict('no-phantom-reads', expired, { plan: flips })).toBe('valid 1')
    })

    it('may not differ otherwise, after another fault, or for another client', () => {
      for (const history of [readAs('abd'), readAs('aaa'), readAs('abcd'), readAs('abb', 'j')]) {
        expect(verdict('no-phantom-reads', history, { plan: flips })).toBe('invalid')
      }
      const noFlips = planOf({ faults: [crash], workload: [kafkajs] })
      expect(verdict('no-phantom-reads', readAs('abb'), { plan: noFlips })).toBe('invalid')
      const other = script()
        .acked('abc', 0)
        .poll('r', 0, [[0, 'abb']])
      expect(verdict('no-phantom-reads', other, { plan: flips })).toBe('invalid')
      const nothing = script().poll('js-1', 0, [[0, 'abb']])
      expect(verdict('no-phantom-reads', nothing, { plan: flips })).toBe('invalid')
    })

    it('may misread compressed bytes as a record beyond the end, once per flipped bit', () => {
      const garbled = (times: number): HistoryScript => {
        const history = script()
          .acked('a', 0)
          .final([[0, 'a']])
        for (let time = 0; time < times; time += 1) {
          history.poll('js-1', 0, [[40, '']], { highWatermark: 1 })
        }
        return history
      }
      for (const id of ['no-phantom-reads', 'reads-are-stable'] as const) {
        expect(verdict(id, garbled(1), { plan: flips })).toMatch(/^valid/)
      }
      expect(verdict('no-phantom-reads', garbled(2), { plan: flips })).toBe('invalid')
      const below = script()
        .acked('a', 0)
        .poll('js-1', 0, [[0, '']], { highWatermark: 1 })
      expect(verdict('no-phantom-reads', below, { plan: flips })).toBe('invalid')
    })

    it('may skip records once per flipped bit, as kafkajs does for a corrupt record count', () => {
      const flip = { atMs: 1, kind: 'bit-flip', target: 'b1' } as const
      const sent = script().acked('a', 0).acked('b', 1).acked('c', 2).acked('d', 3).acked('e', 4)
      const skips = sent.poll('js-1', 0, [
        [0, 'a'],
        [2, 'c'],
        [4, 'e'],
      ])
      const withFlips = (faults: readonly Fault[]): string =>
        verdict('reads-in-order', skips, { plan: planOf({ faults, workload: [kafkajs] }) })
      expect(withFlips([flip, flip])).toMatch(/^valid/)
      expect(withFlips([flip])).toBe('invalid')
      expect(withFlips([crash])).toBe('invalid')
      const other = script()
        .acked('a', 0)
        .acked('b', 1)
        .poll('r', 0, [[1, 'b']])
      expect(verdict('reads-in-order', other, { plan: planOf({ faults: [flip] }) })).toBe('invalid')
    })
  })

  it('may return corrupt data only if a fault corrupts data', () => {
    const history = script().rejected('r', 3, 'CORRUPT_MESSAGE')
    expect(verdict('corruption-contained', history)).toBe('invalid')
    const faults = [{ atMs: 1, kind: 'bit-flip', target: 'b1' } as const]
    expect(verdict('corruption-contained', history, { plan: planOf({ faults }) })).toBe('valid 0')
  })
})

describe('read order', () => {
  it('allows gaps only at offsets where no client saw a record', () => {
    const gap = script().poll('r', 0, [
      [0, 'a'],
      [2, 'c'],
    ])
    expect(verdict('reads-in-order', gap)).toMatch(/^valid/)
    expect(
      verdict(
        'reads-in-order',
        gap.poll('s', 0, [
          [0, 'a'],
          [1, 'b'],
        ]),
      ),
    ).toBe('invalid')
  })

  it('continues where the previous poll ended', () => {
    const history = script()
      .poll('r', 0, [[0, 'a']])
      .acked('b', 1)
    expect(verdict('reads-in-order', history.poll('r', 2, [[2, 'c']]))).toBe('invalid')
  })

  it('starts a new assignment at the committed offset', () => {
    const first = { purpose: 'group', isFirst: true } as const
    const history = script().committed('g-1', 5).poll('g-1', 5, [], first)
    expect(verdict('reads-in-order', history)).toBe('valid 1')
    expect(verdict('reads-in-order', history.committed('g-1', 6).poll('g-1', 5, [], first))).toBe(
      'invalid',
    )
  })

  it('follows the reset policy if the log was truncated below the committed offset', () => {
    const first = { purpose: 'group', isFirst: true } as const
    const overBudget = { isOverBudget: true }
    const history = script()
      .committed('g-1', 5)
      .rejected('g-1', 5, 'OFFSET_OUT_OF_RANGE', first)
      .poll('g-1', 0, [], first)
    expect(verdict('reads-in-order', history, overBudget)).not.toBe('invalid')
    expect(verdict('reads-in-order', history)).toBe('invalid')
    // The committed offset applies again if it was fetched after the reset, or if the reader got no
    // error.
    const again = history.committed('g-1', 3).poll('g-1', 0, [], first)
    expect(verdict('reads-in-order', again, overBudget)).toBe('invalid')
    const unasked = script().committed('g-1', 5).poll('g-1', 0, [], first)
    expect(verdict('reads-in-order', unasked, overBudget)).toBe('invalid')
  })

  it('starts at the first record if no offset is committed', () => {
    const first = { purpose: 'group', isFirst: true } as const
    const history = script().acked('a', 0).committed('g-1', -1).poll('g-1', 1, [], first)
    expect(verdict('reads-in-order', history)).toBe('invalid')
  })

  it('may start again after a reset', () => {
    const history = script()
      .poll('r', 0, [[0, 'a']])
      .rejected('r', 1, 'OFFSET_OUT_OF_RANGE')
    expect(verdict('reads-in-order', history.poll('r', 0, [[0, 'a']], { isFirst: false }))).toBe(
      'valid 3',
    )
  })
})
