import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Serdes } from '../../../../../platform/streams/serdes/serdes.ts'
import {
  encodeInt64,
  encodeInt64Pair,
  toBuffer,
} from '../../../../../platform/streams/state/byte-strings.ts'

describe('byte strings', () => {
  it('encodes a pair of longs like two single ones', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), fc.maxSafeInteger(), (first, second) => {
        expect(encodeInt64Pair(first, second)).toBe(encodeInt64(first) + encodeInt64(second))
      }),
    )
  })

  it('converts to the same bytes as Node', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40, size: 'max' }), (array) => {
        const bytes = Buffer.from(array)
        expect(toBuffer(bytes.toString('latin1'))).toEqual(bytes)
      }),
    )
  })

  it('serializes short and long text as UTF-8', async () => {
    const latin1 = fc.nat(255).map((code) => String.fromCharCode(code))
    const units = ['binary-ascii', 'binary', latin1] as const
    const text = fc.oneof(...units.map((unit) => fc.string({ unit, maxLength: 30, size: 'max' })))
    await fc.assert(
      fc.property(text, (value) => {
        expect(Serdes.string().serialize(value, 't')).toEqual(Buffer.from(value))
      }),
    )
  })
})
