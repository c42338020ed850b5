import { expect, it } from 'vitest'
import { measureFetched } from '../../../../failures/history/records/fetched-span.ts'
import { CONTROL_BIT, MAGIC_AT } from '../../../../src/wire/batch-header.ts'

/** The header of a batch with one record. */
function header({ length = 49, magic = 2, attributes = 0 }): Buffer {
  const bytes = Buffer.alloc(61)
  bytes.writeInt32BE(length, 8)
  bytes.writeInt8(magic, MAGIC_AT)
  bytes.writeInt16BE(attributes, 21)
  bytes.writeInt32BE(1, 57)
  return bytes
}

it.each([
  ['a batch', 1, header({})],
  ['a message of an older format', 1, header({ magic: 1, length: 22 }).subarray(0, 34)],
  ['a transaction marker', 0, header({ attributes: CONTROL_BIT })],
  ['a batch that is shorter than its header', 0, header({ length: 48 })],
  ['a batch without a length', 0, header({ length: 0 })],
  ['a partial batch', 0, header({ length: 50 })],
])('%s has %i records', (_, count, records) => {
  expect(measureFetched(records, 0)?.records ?? 0).toBe(count)
})
