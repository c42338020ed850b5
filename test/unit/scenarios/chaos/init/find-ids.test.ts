import { expect, it } from 'vitest'
import { findIds } from '../../../../../scenarios/chaos/init/find-ids.ts'

const record = (key: string, value: unknown, headers = {}) => ({
  keyBytes: Buffer.from(key),
  bytes: Buffer.from(JSON.stringify(value)),
  headers,
})

it('finds the ID in a header or a nested field of each output', () => {
  const outputs = new Map([
    ['mails', [record('ada', {}, { order: '71' })]],
    ['invoices', [record('ada', { total: 5, order: { id: 72 } })]],
    ['totals', [record('all', { count: 2 })]],
  ])
  expect(findIds([record('71', {}), record('72', {})], outputs)).toEqual({
    match: 'key',
    outputs: [
      { topic: 'mails', match: 'header:order' },
      { topic: 'invoices', match: 'json:order.id' },
      { topic: 'totals', match: null },
    ],
  })
})

it('prefers a unique field that reaches the output', () => {
  const inputs = [record('ada', { at: 1, id: 'a' }), record('ada', { at: 2, id: 'b' })]
  expect(findIds(inputs, new Map([['out', [record('b', {})]]])).match).toBe('json:id')
})

it('finds no ID in identical records', () => {
  expect(findIds([record('a', 1), record('a', 1)], new Map()).match).toBeNull()
})
