import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { WireError } from '../../../../src/base/errors.ts'
import { toExactInt64 } from '../../../../src/base/int64.ts'
import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import { Reader } from '../../../../src/wire/reader.ts'
import {
  Writer,
  unsignedVarintBytes,
  varintBytes,
  varlongBytes,
} from '../../../../src/wire/writer.ts'

function written(write: (writer: Writer) => void): Buffer {
  const writer = new Writer()
  write(writer)
  const { size } = writer
  const bytes = writer.toBuffer()
  expect(bytes.length).toBe(size)
  return bytes
}

function hex(text: string): Reader {
  return new Reader(Buffer.from(text, 'hex'))
}

describe('64-bit integers', () => {
  it('round-trip, including both infinities', async () => {
    const values = fc.oneof(fc.maxSafeInteger(), fc.constantFrom(Infinity, -Infinity))
    const property = fc.property(values, (value) => {
      expect(new Reader(written((writer) => writer.int64(value))).int64()).toBe(value)
      const varlong = written((writer) => writer.varlong(value))
      expect(new Reader(varlong).varlong()).toBe(value)
      expect(varlongBytes(value)).toBe(varlong.length)
    })
    await fc.assert(property, { numRuns: 1000 })
  })

  it.each([
    [Number.MAX_SAFE_INTEGER, '001fffffffffffff'],
    [Number.MIN_SAFE_INTEGER, 'ffe0000000000001'],
    [-1, 'ffffffffffffffff'],
    [-4_294_967_296, 'ffffffff00000000'],
    [4_294_967_295, '00000000ffffffff'],
    [Infinity, '7fffffffffffffff'],
    [-Infinity, '8000000000000000'],
  ])('writes %d as two halves', (value, expected) => {
    expect(written((writer) => writer.int64(value)).toString('hex')).toBe(expected)
    expect(hex(expected).int64()).toBe(value)
  })

  it.each([
    ['0020000000000001', 2 ** 53],
    ['ffe0000000000000', -(2 ** 53)],
    ['7ffffffffffffffe', 2 ** 63 - 1024],
    ['8000000000000001', 1024 - 2 ** 63],
  ])('rounds %s to a number that can be written again', (text, rounded) => {
    expect(hex(text).int64()).toBe(rounded)
    expect(written((writer) => writer.int64(rounded)).readBigInt64BE()).toBe(BigInt(rounded))
  })

  it('keeps every bit of exact fields and varlongs', async () => {
    const property = fc.property(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), (long) => {
      const value = toExactInt64(long)
      const fixed = written((writer) => writer.exactInt64(value))
      expect(fixed.readBigInt64BE()).toBe(long)
      expect(new Reader(fixed).exactInt64()).toBe(value)
      const varlong = written((writer) => writer.varlong(value))
      expect(new Reader(varlong).varlong()).toBe(value)
      expect(varlongBytes(value)).toBe(varlong.length)
    })
    await fc.assert(property, { numRuns: 1000 })
  })

  it('rejects varlongs longer than 10 bytes', () => {
    expect(() => hex('ffffffffffffffffffff01').varlong()).toThrow(WireError)
  })
})

describe('varints', () => {
  it('round-trip and have the predicted size', async () => {
    const property = fc.property(fc.integer(), (value) => {
      const zigzag = written((writer) => writer.varint(value))
      expect(new Reader(zigzag).varint()).toBe(value)
      expect(varintBytes(value)).toBe(zigzag.length)
      const unsigned = written((writer) => writer.unsignedVarint(value >>> 0))
      expect(new Reader(unsigned).unsignedVarint()).toBe(value >>> 0)
      expect(unsignedVarintBytes(value >>> 0)).toBe(unsigned.length)
    })
    await fc.assert(property, { numRuns: 1000 })
  })

  it('may not have more than 5 bytes', () => {
    expect(() => hex('808080808001').unsignedVarint()).toThrow(WireError)
  })
})

describe('strings', () => {
  it('round-trip in every encoding', async () => {
    const texts = fc.oneof(fc.string(), fc.string({ unit: 'grapheme', maxLength: 100 }))
    const property = fc.property(texts, (text) => {
      const bytes = written((writer) => {
        writer.string(text)
        writer.compactString(text)
        writer.nullableString(text)
        writer.compactNullableString(text)
      })
      const reader = new Reader(bytes)
      expect(reader.string()).toBe(text)
      expect(reader.compactString()).toBe(text)
      expect(reader.nullableString()).toBe(text)
      expect(reader.compactNullableString()).toBe(text)
    })
    await fc.assert(property, { numRuns: 300 })
  })

  it('may have 32767 bytes and not one more', () => {
    const longest = 'é'.repeat(16_383) + 'a'
    expect(new Reader(written((writer) => writer.string(longest))).string()).toBe(longest)
    expect(() => written((writer) => writer.string(`${longest}b`))).toThrow(WireError)
    expect(() => written((writer) => writer.compactString(`${longest}b`))).toThrow(WireError)
    const tooLong = Buffer.concat([Buffer.from('818002', 'hex'), Buffer.alloc(0x8000)])
    expect(() => new Reader(tooLong).compactString()).toThrow(WireError)
  })

  it('must not be null unless nullable', () => {
    expect(() => hex('ffff').string()).toThrow(WireError)
    expect(() => hex('00').compactString()).toThrow(WireError)
    expect(() => hex('fffe').nullableString()).toThrow(WireError)
    expect(hex('ffff').nullableString()).toBeNull()
  })
})

describe('a writer', () => {
  it.each([
    ['int8', 128],
    ['int16', -32_769],
    ['uint16', -1],
    ['int32', 2 ** 31],
    ['uint32', -1],
    ['int64', 2 ** 63],
    ['int64', NaN],
    ['int32', 1.5],
    ['int32', NaN],
  ] as const)('rejects the %s %d', (verb, value) => {
    expect(() => new Writer()[verb](value)).toThrow(WireError)
  })

  it.each(['', 'AAAAAAAAAAAAAAAAAAAAA', '!!!!!!!!!!!!!!!!!!!!!!'])(
    'rejects the uuid "%s"',
    (text) => {
      expect(() => new Writer().uuid(text)).toThrow(WireError)
    },
  )

  it('writes the zero uuid as zeros', () => {
    expect(written((writer) => writer.uuid(ZERO_UUID))).toEqual(Buffer.alloc(16))
  })

  it('keeps big buffers by reference and small ones by copy', () => {
    const big = Buffer.alloc(100_000, 1)
    const small = Buffer.alloc(10, 2)
    const writer = new Writer()
    writer.int8(7)
    writer.bytes(big)
    writer.bytes(small)
    const chunks = writer.toBuffers()
    expect(chunks.includes(big)).toBe(true)
    expect(Buffer.concat(chunks)).toEqual(Buffer.concat([Buffer.from([7]), big, small]))
  })

  it('gives the same bytes whatever its first chunk was', async () => {
    const property = fc.property(
      fc.nat(40),
      fc.array(fc.string({ maxLength: 80 })),
      (hint, texts) => {
        const [one, other] = [new Writer(hint), new Writer(10_000)]
        for (const writer of [one, other]) {
          for (const text of texts) {
            writer.compactString(text)
            writer.int64(text.length)
          }
        }
        expect(one.toBuffer().equals(other.toBuffer())).toBe(true)
      },
    )
    await fc.assert(property)
  })
})

describe('a reader', () => {
  it('never reads beyond its end', () => {
    const reader = new Reader(Buffer.alloc(20), 4, 6)
    expect(() => reader.int32()).toThrow(WireError)
    expect(reader.int16()).toBe(0)
    expect(reader.remaining).toBe(0)
    expect(() => reader.uint8()).toThrow(WireError)
    expect(() => new Reader(Buffer.alloc(4), 2, 5)).toThrow(WireError)
    expect(() => new Reader(Buffer.alloc(4), 5)).toThrow(WireError)
  })

  it('rejects lengths and counts that exceed the remaining bytes', () => {
    expect(() => hex('7fffffff00').sizedBytes()).toThrow(WireError)
    expect(() => hex('ffffffff').sizedBytes()).toThrow(WireError)
    expect(() => hex('fffffffe').nullableBytes()).toThrow(WireError)
    expect(() => hex('7fffffff00').arrayLength(1)).toThrow(WireError)
    expect(() => hex('fffffffe').arrayLength(1)).toThrow(WireError)
    expect(() => hex('ffffffff0f').compactArrayLength(1)).toThrow(WireError)
    expect(hex('ffffffff').arrayLength(1)).toBe(-1)
    expect(hex('00').compactArrayLength(1)).toBe(-1)
  })

  it('limits arrays to 1,000,000 elements and tag sections to 10,000 fields', () => {
    const padded = (prefix: string): Reader => hex(prefix + '00'.repeat(1_000_001))

    expect(padded('000f4240').arrayLength(1)).toBe(1_000_000)
    expect(() => padded('000f4241').arrayLength(1)).toThrow('exceed the limit of 1000000')
    expect(padded('904e').tagCount()).toBe(10_000)
    expect(() => padded('914e').skipTags()).toThrow('exceed the limit of 10000')
  })

  it('skips a tag section of unknown tags', () => {
    const reader = hex('020001ff0502aabb77')
    reader.skipTags()
    expect(reader.uint8()).toBe(0x77)
    expect(() => hex('0100ff01').skipTags()).toThrow(WireError)
  })

  it('reads floats, unsigned integers and booleans', () => {
    const bytes = written((writer) => {
      writer.float64(-0.25)
      writer.uint32(0xffff_ffff)
      writer.uint16(0xfffe)
      writer.boolean(true)
      writer.nullableBytes(null)
      writer.compactNullableBytes(null)
    })
    const reader = new Reader(bytes)
    expect(reader.float64()).toBe(-0.25)
    expect(reader.uint32()).toBe(0xffff_ffff)
    expect(reader.uint16()).toBe(0xfffe)
    expect(reader.boolean()).toBe(true)
    expect(reader.nullableBytes()).toBeNull()
    expect(reader.compactNullableBytes()).toBeNull()
  })
})
