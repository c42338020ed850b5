import { expect, it } from 'vitest'
import { RecordMatcher } from '../../../../dashboard/server/records/record-matcher.ts'
import { matchesQuery } from '../../../../dashboard/model/request-filter.ts'
import { readRecords, writeBatch } from '../../../../src/wire/record-batch.ts'

const BATCH = writeBatch({
  timestampMs: 0,
  records: [
    {
      key: Buffer.from('order-17'),
      value: Buffer.from(
        String.raw`{"city": "Z\u00fcrich", "name": "José", "note": "a \"b\"", "url": "https:\/\/a.b\/c?d\u003d\u0027e\u002B\u0022"}`,
      ),
      headers: [{ key: 'source', value: Buffer.of(0xff, 0x01) }],
    },
  ],
})

it.each([
  ['ORDER', 'all', 'key'],
  ['order', 'value', null],
  ['order.17', 'all', null],
  ['order-17', 'exactKey', 'key'],
  ['order-1', 'exactKey', null],
  ['"city":"zürich"', 'all', 'value'],
  ['JOSÉ', 'value', 'value'],
  ['a "b"', 'all', 'value'],
  ['https://a.b/c', 'all', 'value'],
  [`c?d='e+"`, 'all', 'value'],
  ['source', 'headers', 'header'],
  ['source', 'key', null],
  ['0xff01', 'all', 'header'],
  ['0xff02', 'all', null],
])('a search for %s in %s finds the part %s', (text, scope, part) => {
  const matcher = new RecordMatcher(text, scope, null)
  const [record] = readRecords(BATCH, 0)
  const match = matcher.mayMatch(BATCH) ? matcher.match(record!) : null
  expect(match?.part ?? null).toBe(part)
})

it('skips a batch that lacks the longest word of a search', () => {
  expect(new RecordMatcher('city of Winterthur', 'all', null).mayMatch(BATCH)).toBe(false)
})

it.each([
  [{ broker: '1', client: 'bill', topic: 'ord' }, ['answered', 'closed']],
  [{ api: 'Fetch', hidePolling: true }, ['answered', 'closed']],
  [{ hidePolling: true }, ['closed']],
  [{ errorsOnly: true }, ['closed']],
  [{ error: 'connection closed' }, ['closed']],
  [{ api: 'Produce' }, []],
  [{ broker: 2 }, []],
  [{ client: 'shop' }, []],
  [{ topic: 'invoices' }, []],
])('the query %j lists the Fetch requests with the outcomes %j', (query, outcomes) => {
  const fetch = { api: 'Fetch', broker: 1, clientId: 'billing', topics: 'orders', errors: [] }
  expect(
    ['answered', 'closed'].filter((outcome) => matchesQuery({ ...fetch, outcome } as never, query)),
  ).toEqual(outcomes)
})
