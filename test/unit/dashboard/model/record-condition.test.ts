import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { matchCondition, type PartText } from '../../../../dashboard/model/match-condition.ts'
import { parseCondition } from '../../../../dashboard/model/parse-condition.ts'

const ORDER = String.raw`{"id": 9007199254740993, "amount": 450.5, "total": "1200", "paid": true,
  "note": null, "key": "own", "day": "2026-03-01", "a.b": 1, "gr\u00f6\u00dfe": "\"XL\"",
  "customer": {"city": "New York"}, "items": [{"sku": "tea"}, {"sku": "cup"}]}`
const HEADERS = new Map([
  ['source', 'web'],
  ['app.retries', '3'],
])

function match(text: string, value: PartText | null = { text: ORDER }, key = 'order-17') {
  const parsed = parseCondition(text)
  if ('error' in parsed) throw new Error(parsed.error)

  return matchCondition(parsed.condition, {
    part: (name) => (name === 'key' ? { text: key } : value),
    header: (name) => HEADERS.get(name) ?? null,
  })
}

describe('a condition', () => {
  it.each([
    'amount > 400',
    'amount>=450.5',
    'amount < 1e3',
    'amount == 450.50',
    'amount != -1',
    'total > 400',
    'total < "400"',
    'id > 9007199254740992',
    'paid = true',
    'note = null',
    'missing = null',
    'amount != null',
    'day >= 2026-02-28',
    'customer.city = "New York"',
    "customer.city CONTAINS 'york'",
    'items.1.sku = cup',
    'items contains tea',
    '"a.b" = 1',
    String.raw`größe = "\"XL\""`,
    'key = order-17',
    'value.key = own',
    'headers.source = web',
    'headers.app.retries <= 3',
    'amount > 400 and key contains 17 AND headers.source != app',
    'amount < 1 and paid = true or total = 1200',
  ])('%s holds', (text) => expect(match(text)).not.toBeNull())

  it.each([
    'amount > 450.5',
    'id = 9007199254740992',
    'missing != 1',
    'note < 1',
    'note = "null"',
    'customer.city > 400',
    'customer.city = "new york"',
    'city = "New York"',
    'amount.cents = 5',
    'items.2.sku = cup',
    'key.id = 17',
    'headers.missing contains ""',
    'constructor != null',
    '__proto__.toString != null',
    'customer.city contains ".*"',
    'paid = true and amount < 1 or total = 1',
  ])('%s does not hold', (text) => expect(match(text)).toBeNull())

  it('reads keys, tombstones and values that are not JSON', () => {
    expect(match('key.id = 17', null, '{"id":17}')).toMatchObject({ part: 'key', text: '17' })
    expect(match('value = null', null)).not.toBeNull()
    expect(match('value > 5', { text: '12' })).not.toBeNull()
    expect(match('amount > 5', { text: '{"amount": 12' })).toBeNull()
  })

  it('looks inside Avro unions and Connect envelopes', () => {
    const text = '{"id":1,"customer":{"shop.Customer":{"age":{"int":41},"city":"Oslo"}}}'
    expect(match('customer.age > 40', { text, schema: { type: 'AVRO', id: 1 } })?.text).toBe('41')
    expect(match('customer.age > 40', { text })).toBeNull()
    expect(match('amount > 400', { text: `{"schema":{},"payload":${ORDER}}` })?.text).toBe('450.5')
  })

  it('marks the field that it has compared', () => {
    const text = '{"a": {"n": 7}, "b": {"n": 7}}'
    expect(match('b.n = 7', { text })).toMatchObject({ text: '7', after: '}}' })
  })
})

describe('a malformed condition', () => {
  it.each([
    ['', 'Expected a field name, but the condition ends'],
    ['amount', 'Expected an operator (=, !=, <, <=, >, >=, contains), but the condition ends'],
    ['amount => 4', 'but found "=> 4"'],
    ['amount >', 'Expected a value after ">"'],
    ['a = 1 and', 'Expected a field name'],
    ['a = 1 && b = 2', 'Expected "and" or "or", but found "&& b = 2"'],
    ['city = New York', 'Expected "and" or "or", but found "York"'],
    ['city = "Oslo', 'The text "Oslo needs a closing quote'],
    ['process.exit(1)', 'but found "(1)"'],
    ['a = 1 or '.repeat(10) + 'a = 1', 'may have 10 comparisons, not 11'],
    ['a.'.repeat(10) + 'a = 1', 'may be 10 levels deep, not 11'],
    [`a = ${'x'.repeat(997)}`, 'may have 1000 characters, not 1001'],
  ])('%s gets a message', (text, message) => {
    expect(parseCondition(text)).toEqual({ error: expect.stringContaining(message) })
  })

  it('never throws, and neither does any record', async () => {
    const token = fc.constantFrom(
      ...'a|0|key|value|headers|.|"|\\| |=|>|and|contains|null'.split('|'),
    )
    const value = fc.oneof(fc.json(), fc.string())

    await fc.assert(
      fc.property(fc.array(token), value, (tokens, text) => {
        for (const condition of [tokens.join(''), `a.0 > 1 or value = ${tokens.join('')}`]) {
          if ('error' in parseCondition(condition)) continue
          expect(() => match(condition, { text })).not.toThrow()
        }
      }),
    )
  })
})
