import { expect, it } from 'vitest'
import { viewRecord, withDecoded } from '../../../../connect/check/record-views.ts'
import { toData } from '../../../../connect/check/sample-records.ts'
import { recordOf } from './rule-inputs.ts'

it('adds the decoded data only to binary bytes', () => {
  const decoded = [null, { text: 'a' }, { hex: '00' }].map((view) =>
    withDecoded(view, { schema: null, value: 'a' }),
  )
  expect(decoded).toEqual([null, { text: 'a' }, { hex: '00', decoded: 'a' }])
})

it('describes the items of an array', () => {
  const { value } = viewRecord(recordOf({ value: toData({ a: [1] }, 'Row').value }))
  expect(value).toEqual({ schema: '{a: [int64?]?}', data: { a: [1] } })
})
