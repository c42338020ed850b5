import { describe, expect, it } from 'vitest'
import { varySamples } from '../../../../cli/scenario/chaos-records.ts'
import type { RecordToProduce } from '../../../../fixture/index.ts'
import { InputRecords } from '../../../../scenarios/chaos/input/input-records.ts'
import { toTemplate } from '../../../../scenarios/chaos/input/sample-record.ts'
import { externalItem } from '../../../../scenarios/chaos/record-id.ts'
import type { RecordMatch } from '../../../../scenarios/chaos/scenario.ts'
import { fieldsOf } from '../../../../scenarios/chaos/verdict/record-fields.ts'
import { findIds } from '../../../../scenarios/chaos/verdict/target.ts'

const UUID = '3f2b8c1e-9a4d-4e7b-b1c2-5d6e7f8a9b0c'
const VARIED = '3f2b8c1e-9a4d-4e7b-b1c2-000012345678'

function fill(record: RecordToProduce, firstId = 12_345_678) {
  const records = new InputRecords({ topic: 'a', records: [record] }, { firstId, count: 1 }, 1)
  return records.at(0) as RecordToProduce
}

function vary(sample: RecordToProduce, match?: RecordMatch) {
  return fill(toTemplate(sample, 'orders.created', match)!.record)
}

describe('a sample record', () => {
  it.each([
    [`"${UUID}"`, `"${VARIED}"`],
    ['"507f1f77bcf86cd799439011"', '"507f1f77bcfa000012345678"'],
    ['"01ARZ3NDEKTSV4RRFFQ69G5FAV"', '"01ARZ3NDEKTSVA000012345678"'],
    ['"ORD-2024-17"', '"ORD-2024-12345678"'],
    ['"ann@example.com"', '"ann-12345678@example.com"'],
    ['"7"', '"12345678"'],
    ['7', '12345678'],
    ['7.0', '12345678'],
  ])('keeps the format of the ID %s, in which the runner finds it again', (id, varied) => {
    const { value } = vary({ value: `{"orderId":${id},"price":1.50}` })

    expect(value).toBe(`{"orderId":${varied},"price":1.50}`)
    const output = externalItem('sink', 0, { id: 'a', value: value as string })
    expect(findIds(output, 12_345_600)).toEqual(['12345678'])
  })

  it('varies the ID wherever it repeats, but no reference to another row', () => {
    const value = (id: string) =>
      JSON.stringify({ customer: { id: 'c-1' }, userId: 'u-1', orderId: id, url: `/orders/${id}` })

    expect(vary({ key: UUID, value: value(UUID), headers: { ref: UUID, v: '1' } })).toEqual({
      key: VARIED,
      value: value(VARIED),
      headers: { ref: VARIED, v: '1' },
    })
  })

  it('leaves a number that only equals a short ID, and varies the ID of the event too', () => {
    const sample = { key: '1', value: '{"eventId":"e5","data":{"id":1,"quantity":1}}' }
    expect(vary(sample)).toMatchObject({
      key: '12345678',
      value: '{"eventId":"e12345678","data":{"id":12345678,"quantity":1}}',
    })
  })

  it('keeps a number for a schema, and also varies the field that --match names', () => {
    const { value } = vary({ value: { id: 1, seat: 5n } }, 'json:seat')
    expect(value).toEqual({ id: 12_345_678, seat: 12_345_678 })
  })
})

describe('a template', () => {
  it.each([12_345_678, 123_456_789, 1_234_567_890])('pads the ID %i in a UUID', (id) => {
    const { value } = fill({ value: '00000000-0000-4000-8000-000{id}' }, id)
    const item = externalItem('sink', 0, { id: 'a', value: value as string })

    expect(value).toHaveLength(UUID.length)
    expect(fieldsOf(item, `${id}`).get('(value)')).toBe('"00000000-0000-4000-8000-{id}"')
  })

  it('has no ID at the end of a longer number', () => {
    const item = externalItem('sink', 0, { id: 'a', value: '1700012345678' })
    expect(findIds(item, 12_345_600)).toEqual([])
  })
})

describe('a records file', () => {
  const list = (length: number) =>
    Array.from({ length }, (_, id) => ({ key: `${id}`, value: `{"id":${id}}` }))

  it('is a sample if it is too short, and says which field varies', () => {
    expect(varySamples({ simulate: true }, list(1))?.notice).toMatch(/json:id, key.*--match/)
    expect(varySamples({}, list(3))?.records).toHaveLength(3)
  })

  it('keeps its meaning as a list, a template or the input of an aggregate', () => {
    expect(varySamples({ simulate: true }, list(2))).toBeNull()
    expect(varySamples({}, list(10))).toBeNull()
    expect(varySamples({}, [{ value: '{id}' }])).toBeNull()
    expect(varySamples({ expect: 'final-value' }, list(1))).toBeNull()
  })

  it('is rejected if a sample has no ID', () => {
    const records = [{ key: null, value: '{"name":"a"}' }]
    expect(() => varySamples({}, records)).toThrow('nor a field that looks like an ID')
  })
})
