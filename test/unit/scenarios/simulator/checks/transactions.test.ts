// Tests these invariants on scripted histories: atomic-transactions, no-aborted-reads,
// no-dirty-reads, zombie-producers-fenced and exactly-once-processing.
import { describe, expect, it } from 'vitest'
import type { CopierPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import {
  HistoryScript,
  planOf,
  PRODUCER,
  TOPIC,
  verdict,
  type Row,
} from '../../../../support/simulator/history-script.ts'

type Kind = 'ok' | 'fail' | 'info'

const COMMITTED = { isolation: 'read_committed' } as const
const A1 = { transaction: 'a.1' } as const

/** Uses the transactional ID `x`. A transaction's name starts with its session and a dot. */
class Transactions extends HistoryScript {
  session(name: string): this {
    const operation = { op: 'begin-session', transactionalId: 'x', session: name } as const
    this.history.end(this.history.invoke('p', operation), 'p', 'ok', operation)
    return this
  }

  end(transaction: string, isCommit: boolean, kind: Kind = 'ok'): this {
    const session = transaction.slice(0, transaction.lastIndexOf('.'))
    const which = { transactionalId: 'x', session, transaction, isCommit }
    const operation = { op: 'end-transaction', ...which } as const
    this.history.end(this.history.invoke('p', operation), 'p', kind, operation)
    return this
  }

  offset(transaction: string, offset: number): this {
    const place = { group: 'group', topic: TOPIC, partition: 0, offset }
    const operation = { op: 'offset-in-transaction', transaction, ...place } as const
    this.history.end(this.history.invoke('p', operation), 'p', 'ok', operation)
    return this
  }

  /** Adds the final reads, with read_uncommitted and read_committed. */
  finals(rows: readonly Row[], committed: readonly Row[]): this {
    return this.final(rows).final(committed, 0, COMMITTED)
  }
}

const pair = (): Transactions =>
  new Transactions().session('a').acked('v1', 0, A1).acked('v2', 1, A1)
const BOTH: readonly Row[] = [
  [0, 'v1'],
  [1, 'v2'],
]

describe('atomic-transactions', () => {
  it.each([
    ['committed, and there', true, 'ok', BOTH, 'valid 1'],
    ['committed, and half of it is there', true, 'ok', BOTH.slice(1), 'invalid'],
    ['aborted, and not there', false, 'ok', [], 'valid 1'],
    ['aborted, and there', false, 'ok', BOTH, 'invalid'],
    ['of an unknown end, and there', true, 'info', BOTH, 'valid 1'],
    ['of an unknown end, and not there', true, 'info', [], 'valid 1'],
    ['of an unknown end, and torn', true, 'info', BOTH.slice(1), 'invalid'],
  ] as const)('%s', (_, isCommit, kind, committed, expected) => {
    const history = pair().end('a.1', isCommit, kind).finals(BOTH, committed)
    expect(verdict('atomic-transactions', history)).toBe(expected)
  })
})

describe('read_committed consumers', () => {
  it('receive no aborted record (no-aborted-reads), unlike other consumers', () => {
    const aborted = (): Transactions => pair().end('a.1', false)
    expect(verdict('no-aborted-reads', aborted().poll('r', 0, BOTH))).toBe('valid 0')
    expect(verdict('no-aborted-reads', aborted().poll('r', 0, BOTH, COMMITTED))).toBe('invalid')
  })

  it('receive no record before its commit is requested (no-dirty-reads)', () => {
    expect(verdict('no-dirty-reads', pair().end('a.1', true).poll('r', 0, BOTH, COMMITTED))).toBe(
      'valid 2',
    )
    expect(verdict('no-dirty-reads', pair().poll('r', 0, BOTH, COMMITTED).end('a.1', true))).toBe(
      'invalid',
    )
  })
})

describe('a replaced producer (zombie-producers-fenced)', () => {
  const takenOver = (): Transactions => pair().session('b')

  it('is rejected', () => {
    const history = takenOver()
    history.info(history.send('v3', A1), 'INVALID_PRODUCER_EPOCH').end('a.1', true, 'info')
    expect(verdict('zombie-producers-fenced', history)).toBe('valid 2')
  })

  it('must not write or commit', () => {
    expect(verdict('zombie-producers-fenced', takenOver().acked('v3', 2, A1))).toBe('invalid')
    expect(verdict('zombie-producers-fenced', takenOver().end('a.1', true))).toBe('invalid')
  })
})

describe('copying exactly once (exactly-once-processing)', () => {
  const copier: CopierPlan = {
    kind: 'copier',
    name: 'c',
    transactionalId: 'x',
    groupId: 'group',
    topic: TOPIC,
    partitions: [0],
    into: 'copy',
    everyMs: 10,
    valueBytes: 10,
    abortPermille: 0,
    timeoutMs: 1000,
    requestTimeoutMs: 100,
    protocol: 2,
  }
  const source = planOf({ workload: [PRODUCER, copier] })
  const [topic] = source.topics
  const plan = { ...source, topics: [topic!, { ...topic!, name: 'copy' }] }
  const into = (transaction: string) => ({ topic: 'copy', transaction, copyOf: `${TOPIC}-0@0` })
  const copied = (): Transactions =>
    new Transactions()
      .acked('v1', 0)
      .session('a')
      .acked('c1', 0, into('a.1'))
      .offset('a.1', 1)
      .end('a.1', true)
  const finals = (history: Transactions, copies: readonly Row[]): Transactions =>
    history
      .finals([[0, 'v1']], [[0, 'v1']])
      .final(copies, 0, { topic: 'copy' })
      .final(copies, 0, { ...COMMITTED, topic: 'copy' })

  it('has each record once, and the matching committed offset', () => {
    const history = finals(copied().committed('c', 1), [[0, 'c1']])
    expect(verdict('exactly-once-processing', history, { plan })).toBe('valid 2')
  })

  it('loses and duplicates no record', () => {
    expect(verdict('exactly-once-processing', finals(copied(), []), { plan })).toBe('invalid')
    const again = copied().acked('c2', 1, into('a.2')).end('a.2', true)
    const twice: readonly Row[] = [
      [0, 'c1'],
      [1, 'c2'],
    ]
    expect(verdict('exactly-once-processing', finals(again, twice), { plan })).toBe('invalid')
  })

  it('never fetches an aborted or outdated offset', () => {
    const aborted = copied().offset('a.2', 9).end('a.2', false).committed('c', 9)
    expect(verdict('exactly-once-processing', aborted, { plan })).toBe('invalid')
    const newer = copied().offset('a.2', 9).end('a.2', true).committed('c', 1)
    expect(verdict('exactly-once-processing', newer, { plan })).toBe('invalid')
  })
})
