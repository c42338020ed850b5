import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  BinaryReader,
  BinaryWriter,
} from '../../../../../../platform/registry/formats/avro/index.ts'

it('writes and reads strings like their UTF-8 bytes, whatever their length and characters', async () => {
  const ascii = fc.string({ unit: 'binary-ascii', maxLength: 70, size: 'max' })
  const text = fc
    .tuple(ascii, fc.constantFrom('', '', '\x80', 'é.', '😀'))
    .map((parts) => parts.join(''))

  const property = fc.property(fc.array(text, { maxLength: 40, size: 'max' }), (texts) => {
    const asStrings = new BinaryWriter()
    const asBytes = new BinaryWriter()
    for (const each of texts) {
      asStrings.string(each)
      asBytes.bytes(Buffer.from(each))
    }
    expect(asStrings.copy().toString('hex')).toBe(asBytes.copy().toString('hex'))

    const reader = new BinaryReader(asBytes.copy(), 0)
    expect(texts.map(() => reader.string())).toEqual(texts)
  })
  await fc.assert(property, { numRuns: 300 })
})
