import { describe, expect, it } from 'vitest'
import { ReadRecord } from '../../../../fixture/client/text-record.ts'
import { compareDelivery } from '../../../../scenarios/chaos/verdict/delivery.ts'
import type { EvidenceEntry } from '../../../../scenarios/chaos/history/evidence.ts'
import type { ProduceEntry } from '../../../../failures/history/entries.ts'
import { explainDelivery } from '../../../../scenarios/chaos/verdict/explain.ts'
import { idOf } from '../../../../scenarios/chaos/record-id.ts'
import { OutputTarget } from '../../../../scenarios/chaos/verdict/target.ts'
import type { Guarantee, RecordMatch } from '../../../../scenarios/chaos/index.ts'
import { historyOf, runOf } from './relay-history.ts'

/** Each string is a partition, and each of its letters is the key of a record. */
function topic(name: string, ...partitions: string[]) {
  return partitions.flatMap((keys, partition) =>
    keys.split('').map((key, offset) => {
      const content = { key: Buffer.from(key), value: null, headers: [] }
      return new ReadRecord({ topic: name, partition, offset, timestampMs: 0, ...content } as never)
    }),
  )
}

function violationOf(
  guarantee: Guarantee,
  input: string[],
  output: string[],
  steps: object[] = [],
) {
  const evidence = steps.map((entry, index) => ({ ...entry, atMs: index * 10 })) as EvidenceEntry[]
  const delivery = compareDelivery(
    new OutputTarget({ output: 'out', guarantee }),
    topic('in', ...input),
    topic('out', ...output),
  )
  const [original] = topic('in', ...input)
  const item = { topic: 'in', partition: 0, offset: 9 } as never
  const extras = [{ item, original: original!, isAborted: true, fault: 1 }]
  return explainDelivery(delivery, runOf(historyOf(0, [], { extras }), { events: evidence }))
}

it.each([
  ['at-least-once', ['abc'], ['cabax'], null],
  ['at-least-once', ['abc'], ['aac'], 'lost'],
  ['exactly-once', ['ab', 'c'], ['cb', 'a'], null],
  ['exactly-once', ['abc'], ['abcb'], 'duplicated'],
  ['exactly-once', ['abc'], ['abcx'], 'unexpected'],
  ['exactly-once', ['abc'], ['ab'], 'lost'],
  ['ordered', ['abc'], ['ababc'], null],
  ['ordered', ['ab', 'cd'], ['cadb'], null],
  ['ordered', ['abc'], ['c', 'ab'], null],
  ['ordered', ['abc'], ['acb'], 'reordered'],
  ['ordered', ['abc'], ['ac'], 'lost'],
] as const)('%s from %j to %j is %s', (guarantee, input, output, kind) => {
  expect(violationOf(guarantee, [...input], [...output])?.kind ?? null).toBe(kind)
})

it('rejects an input whose IDs are missing or repeated', () => {
  expect(() => violationOf('at-least-once', ['aba'], ['ab'])).toThrow('two input records have')
  const expectation = { output: 'out', guarantee: 'ordered', match: 'json:id' } as const
  expect(() => compareDelivery(new OutputTarget(expectation), topic('in', 'a'), [])).toThrow(
    'has no JSON field "id"',
  )
})

it.each([
  ['key', '0xff00'],
  ['header:trace', 't1'],
  ['header:toString', null],
  ['json:order.items.1', '7'],
  ['json:order.id', '9007199254740993'],
  ['json:order.name', 'é'],
  ['json:order.name.length', null],
  ['json:constructor', null],
])('finds the ID %s', (match, id) => {
  const json = '{"order":{"id":9007199254740993,"name":"é","items":[6,7]}}'
  const record = { keyBytes: Buffer.of(255, 0), bytes: Buffer.from(json), headers: { trace: 't1' } }
  expect(idOf(record, match as RecordMatch)).toBe(id)
})

describe('the cause', () => {
  const done = { error: 'NONE', isDelivered: true }
  const fetch = { kind: 'fetch', topic: 'in', partition: 0, from: 0, to: 0, isReadCommitted: true }
  const commit = { kind: 'commit', topic: 'in', partition: 0, offset: 1, ...done }
  const transactional = { producerId: 1, isTransactional: true }
  const send = (change: Partial<ProduceEntry> = {}) => ({
    ...{ kind: 'produce', topic: 'out', partition: 0, broker: 2, acks: -1, producerId: -1 },
    ...{ baseOffset: 0, records: topic('out', 'a'), ...done, ...change },
  })

  it.each([
    ['offset-reset', [commit]],
    ['commit-before-processing', [fetch, commit]],
    ['unawaited-send', [fetch, send({ error: null }), commit]],
    ['unawaited-send', [fetch, send({ error: 'NOT_ENOUGH_REPLICAS' }), commit]],
    ['weak-acks', [fetch, send({ acks: 1 }), commit]],
    ['weak-acks', [fetch, send({ acks: 0, error: null }), commit]],
    ['offsets-outside-transaction', [fetch, send(transactional), commit]],
    ['unknown', [fetch, send(), commit]],
  ])('of a loss is %s', (cause, evidence) => {
    expect(violationOf('at-least-once', ['a'], [], evidence)?.cause).toBe(cause)
  })

  it('of a record that was never sent depends on how the others were handled', () => {
    const [both, second] = [
      { ...fetch, to: 1 },
      { ...commit, offset: 2 },
    ]
    const causeOf = (...evidence: object[]) =>
      violationOf('ordered', ['ab'], ['a'], evidence)?.cause
    expect(causeOf(both, send(), second)).toBe('unawaited-send')
    expect(causeOf(both, second, send())).toBe('commit-before-processing')
  })

  it('is not taken from a record that was acknowledged after the output was read', () => {
    const evidence = [{ ...fetch, to: 1 }, { ...commit, offset: 2 }, send()]
    expect(violationOf('at-least-once', ['ab'], [], evidence)).toMatchObject({
      cause: 'commit-before-processing',
      record: { id: 'b' },
    })
  })

  const inTransaction = { ...commit, isTransactional: true }
  it.each([
    ['non-idempotent-retry', [fetch, send({ isDelivered: false }), send(), commit]],
    ['application-retry', [fetch, send({ producerId: 1, isDelivered: false }), send(), commit]],
    ['non-idempotent-retry', [fetch, send({ error: 'NOT_LEADER_OR_FOLLOWER' }), send(), commit]],
    ['redelivery', [fetch, send(), fetch, send(), commit]],
    ['redelivery', [fetch, send({ error: 'NOT_LEADER_OR_FOLLOWER' }), send(), fetch, send()]],
    ['redelivery', [fetch, send(transactional), inTransaction, fetch, send(transactional)]],
    ['offsets-outside-transaction', [fetch, send(transactional), fetch, send(transactional)]],
    ['read-uncommitted', [{ ...fetch, to: 9, isReadCommitted: false }, send(), send()]],
  ])('of a duplicate is %s', (cause, evidence) => {
    expect(violationOf('exactly-once', ['a'], ['aa'], evidence)?.cause).toBe(cause)
  })

  it('is shown with only the requests of the record', () => {
    const other = [{ ...fetch, partition: 1 }, send({ records: topic('out', 'b') })]
    const evidence = [fetch, ...other, send({ acks: 1 }), commit, { ...commit, offset: 2 }]
    const { timeline } = violationOf('at-least-once', ['ab'], ['b'], evidence)!
    expect(timeline.map(({ text }) => text)).toEqual([
      'Fetch returns record "a" from in-0 (read_committed)',
      'Produce sends record "a" to out-0 on broker 2 (acks=1, not idempotent): appended at offset 0',
      'OffsetCommit of offset 1 for in-0: committed',
    ])
  })
})

it('keeps the digits of a long decimal', () => {
  const record = {
    keyBytes: null,
    bytes: Buffer.from('{"id":0.12345678901234567891}'),
    headers: {},
  }
  expect(idOf(record, 'json:id')).toBe('0.12345678901234567891')
})
