import { describe, expect, it } from 'vitest'
import { HistoryScript, verdict } from '../../../../support/simulator/history-script.ts'

const script = (): HistoryScript => new HistoryScript()

describe('append order', () => {
  it('uses real time, not the order of responses', () => {
    const history = script()
    const [first, second] = [history.send('a'), history.send('b')]
    history.ok(second, 0).ok(first, 1)
    expect(verdict('real-time-order', history)).toBe('valid 0')
    expect(verdict('real-time-order', history.acked('c', 2))).toBe('valid 1')
    expect(verdict('real-time-order', history.acked('d', 1))).toBe('invalid')
  })

  it('includes sends without a response, at the offset where they are found', () => {
    const history = script().acked('a', 1)
    history.info(history.send('b'))
    expect(
      verdict(
        'real-time-order',
        history.final([
          [0, 'b'],
          [1, 'a'],
        ]),
      ),
    ).toBe('invalid')
  })

  it('ignores acks=1, whose offsets may be reused', () => {
    const history = script().acked('a', 5, { acks: 1 }).acked('b', 5).acked('c', 6)
    expect(verdict('offsets-increase', history)).toBe('valid 2')
    expect(verdict('real-time-order', history)).toBe('valid 1')
  })

  it('finds another record at an acknowledged offset', () => {
    expect(
      verdict(
        'offsets-increase',
        script()
          .acked('a', 0)
          .poll('r', 0, [[0, 'b']]),
      ),
    ).toBe('invalid')
  })
})

describe('producers', () => {
  it('may write duplicates without idempotence', () => {
    const history = script()
      .acked('a', 1, { idempotent: false })
      .final([
        [0, 'a'],
        [1, 'a'],
      ])
    expect(verdict('no-duplicates', history)).toBe('valid 0')
    expect(verdict('acknowledged-offset-correct', history)).toBe('valid 2')
    expect(verdict('producer-order', history)).toBe('valid 0')
  })

  it('keep the order within a session, but not across sessions', () => {
    const history = script()
    const [a, b] = [history.send('a'), history.send('b')]
    history
      .info(a)
      .info(b)
      .final([
        [0, 'b'],
        [1, 'a'],
      ])
    expect(verdict('producer-order', history)).toBe('invalid')
    const other = script()
    const [c, d] = [other.send('c'), other.send('d', { producerEpoch: 1 })]
    other
      .info(c)
      .info(d)
      .final([
        [0, 'd'],
        [1, 'c'],
      ])
    expect(verdict('producer-order', other)).toBe('valid 0')
  })

  it('have unique IDs unless the controllers lose metadata', () => {
    const history = script().acked('a', 0, { process: 'p' })
    history.acked('b', 1, { process: 'q', producerId: 8 }).acked('c', 2, { process: 'p' })
    history.final([
      [0, 'a'],
      [1, 'b'],
      [2, 'c'],
    ])
    expect(verdict('no-duplicates', history)).toBe('valid 3')
    expect(verdict('no-duplicates', history.acked('d', 3, { process: 'q' }))).toBe('invalid')
  })

  it('are unknown without a final read', () => {
    expect(verdict('no-duplicates', script().acked('a', 0))).toBe('unknown')
    expect(verdict('producer-order', script().acked('a', 0))).toBe('unknown')
  })

  it('receive the actual offsets', () => {
    expect(verdict('acknowledged-offset-correct', script().acked('a', -1, { acks: 1 }))).toBe(
      'invalid',
    )
    expect(verdict('acknowledged-offset-correct', script().acked('a', -1, { acks: 0 }))).toBe(
      'valid 0',
    )
  })

  it('are not checked if the client hides its sessions', () => {
    const unknown = { producerId: -1, producerEpoch: -1 }
    const history = script()
    const a = history.send('a', unknown)
    const b = history.send('b', unknown)
    history.ok(b, 0).ok(a, 1)
    history.final([
      [0, 'b'],
      [1, 'a'],
      [2, 'a'],
    ])
    for (const id of ['no-duplicates', 'producer-order'] as const)
      expect(verdict(id, history)).toBe('valid 0')
  })
})
