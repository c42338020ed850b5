import { expect, it } from 'vitest'
import { offsetRangeOf, resultsOf } from '../../../../platform/history/response-results.ts'

it.each([{ name: 'orders' }, { topic: 'orders' }, { name: '', topicId: 'ORDERS' }])(
  'finds the topic in %j',
  (naming) => {
    const body = { topics: [{ ...naming, partitions: [{ index: 1, offset: 5 }] }] }
    expect(resultsOf(body, (id) => id.toLowerCase())).toEqual([
      { topic: 'orders', partition: 1, errorCode: 0, offset: 5 },
    ])
  },
)

it('reports a top-level error, and skips fields that are not lists of structures', () => {
  expect(resultsOf({ errorCode: 16, errorMessage: null, nodes: [1] }, String)).toEqual([
    { topic: '', partition: null, errorCode: 16, offset: -1 },
  ])
})

it.each([0, 100])('finds no offsets in 80 bytes that declare a length of %i', (length) => {
  const records = Buffer.alloc(80)
  records.writeInt32BE(length, 8)

  expect(offsetRangeOf(records)).toBeNull()
})
