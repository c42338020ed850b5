import type { CodecId } from '../../../../src/wire/record-batch.ts'
import { deflateSync, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import * as fc from 'fast-check'
import { compressSync as snappyBlock } from 'snappy'
import { describe, expect, it } from 'vitest'
import { WireError } from '../../../../src/base/errors.ts'
import {
  compress,
  decompress,
  decompressBorrowed,
  OutputTooLargeError,
} from '../../../../src/wire/compression/index.ts'
import { gunzip as gunzipInBrowser } from '../../../../src/wire/compression/libraries.browser.ts'
import { DecompressedOutput } from '../../../../src/wire/compression/output.ts'
import { xxhash32 } from '../../../../src/base/xxhash.ts'
import { valueOrWireError } from '../../../support/client/wire-arbitraries.ts'

const CODECS: readonly CodecId[] = [1, 2, 3, 4]
const GZIP = 1
const SNAPPY = 2
const LZ4 = 3
const ZSTD = 4

/** Repeats a short pattern, so that it compresses well, to `size` bytes. */
function compressible(size: number): Buffer {
  return Buffer.alloc(size, 'kafkette and its brokers, ')
}

/** Null if the data is rejected. */
function tryDecompress(codec: CodecId, bytes: Buffer, read = decompress): Buffer | null {
  try {
    return read(codec, bytes)
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}

function decompressInBrowser(_codec: number, bytes: Buffer): Buffer {
  const output = new DecompressedOutput('gzip', 100)
  gunzipInBrowser(bytes, output)
  return output.take()
}

/** Builds an LZ4 frame, by default with uncompressed blocks. */
function lz4Frame(
  blocks: readonly Buffer[],
  options: {
    flags?: number
    descriptor?: number
    extra?: Buffer
    checksums?: boolean
    isCompressed?: boolean
  } = {},
): Buffer {
  const { flags = 0x60, descriptor = 0x40, extra = Buffer.alloc(0) } = options
  const header = Buffer.concat([Buffer.from([flags, descriptor]), extra])
  const parts: Buffer[] = [Buffer.from('04224d18', 'hex'), header]
  parts.push(Buffer.from([(xxhash32(header) >>> 8) & 0xff]))
  for (const block of blocks) {
    const size = Buffer.alloc(4)
    size.writeUInt32LE(block.length + (options.isCompressed === true ? 0 : 0x8000_0000))
    parts.push(size, block)
    if (options.checksums === true) {
      const checksum = Buffer.alloc(4)
      checksum.writeUInt32LE(xxhash32(block))
      parts.push(checksum)
    }
  }
  parts.push(Buffer.alloc(4))
  return Buffer.concat(parts)
}

describe.each(CODECS)('codec %i', (codec) => {
  it('round-trips data', async () => {
    const property = fc.property(fc.uint8Array({ maxLength: 2000 }), (array) => {
      const bytes = Buffer.from(array)
      expect(decompress(codec, compress(codec, bytes)).equals(bytes)).toBe(true)
    })
    await fc.assert(property, { numRuns: 100 })
  })

  it.each([32_767, 32_768, 65_536, 300_000, 5_000_000])('round-trips %i bytes', (size) => {
    const bytes = compressible(size)
    const compressed = compress(codec, bytes)
    expect(compressed.length).toBeLessThan(size)
    expect(decompress(codec, compressed).equals(bytes)).toBe(true)
  })

  it('rejects output beyond the limit', () => {
    const compressed = compress(codec, compressible(100_000))
    expect(decompress(codec, compressed, 100_000)).toHaveLength(100_000)
    expect(() => decompress(codec, compressed, 99_999)).toThrow(WireError)
  })

  it('returns bytes or throws WireError for truncated, modified and random input', async () => {
    const random = fc.uint8Array({ maxLength: 100 })
    const property = fc.property(random, fc.nat(), fc.nat(255), (array, at, byte) => {
      const bytes = compress(codec, Buffer.concat([array, compressible(200)]))
      valueOrWireError(() => decompress(codec, bytes.subarray(0, at % bytes.length)))
      const changed = Buffer.from(bytes)
      changed[at % changed.length] = byte
      valueOrWireError(() => decompress(codec, changed))
      valueOrWireError(() => decompress(codec, Buffer.from(array)))
    })
    await fc.assert(property, { numRuns: 300 })
  })

  it('leaves a result unchanged when it decompresses the next batch', () => {
    const first = decompress(codec, compress(codec, compressible(20_000)))
    decompress(codec, compress(codec, Buffer.alloc(20_000, 'other')))
    expect(first.equals(compressible(20_000))).toBe(true)
  })

  it('lends the same memory for consecutive batches', () => {
    const compressed = compress(codec, compressible(20_000))
    const first = decompressBorrowed(codec, compressed)
    const second = decompressBorrowed(codec, compressed)
    expect(second.equals(compressible(20_000))).toBe(true)
    expect(second.buffer).toBe(first.buffer)
  })

  it('gives the same result for a damaged batch, whatever it decompressed before', async () => {
    const valid = compress(codec, compressible(3000))
    const other = compress(codec, Buffer.alloc(3000, 'other'))
    const property = fc.property(fc.nat(valid.length - 1), fc.nat(255), (at, byte) => {
      const damaged = Buffer.from(valid)
      damaged[at] = byte
      const first = tryDecompress(codec, damaged)?.toString('hex')

      expect(decompress(codec, other).equals(Buffer.alloc(3000, 'other'))).toBe(true)
      expect(tryDecompress(codec, damaged)?.toString('hex')).toBe(first)
      expect(decompress(codec, valid).equals(compressible(3000))).toBe(true)
    })
    await fc.assert(property, { numRuns: 200 })
  })

  it('reads the next batch after one that exceeded the limit halfway', () => {
    const large = compress(codec, compressible(12_000_000))
    expect(() => decompress(codec, large, 9_000_000)).toThrow(WireError)
    expect(decompress(codec, compress(codec, compressible(500)))).toEqual(compressible(500))
    expect(decompress(codec, large).equals(compressible(12_000_000))).toBe(true)
  })

  it('rejects empty input', () => {
    expect(() => decompress(codec, Buffer.alloc(0))).toThrow(WireError)
  })
})

describe.each([
  // Java ignores the reserved flags, which zlib rejects.
  ['gzip', GZIP, (bytes: Buffer) => gunzipSync(Buffer.from(bytes).fill(bytes[3]! & 0x1f, 3, 4))],
  ['zstd', ZSTD, zstdDecompressSync],
] as const)('the reused context of %s', (_, codec, decompressSync) => {
  it('accepts only what a new context accepts, with the same bytes', async () => {
    const valid = compress(codec, compressible(3000))
    const property = fc.property(fc.nat(valid.length - 1), fc.nat(255), (at, byte) => {
      const damaged = Buffer.from(valid)
      damaged[at] = byte
      const result = tryDecompress(codec, damaged)
      fc.pre(result !== null)
      expect(result.equals(decompressSync(damaged))).toBe(true)
    })
    await fc.assert(property, { numRuns: 50 })
  })

  it('reports a bomb as too large, and a truncated batch as invalid', () => {
    const bomb = compress(codec, Buffer.alloc(20_000_000))
    expect(() => decompress(codec, bomb, 1_000_000)).toThrow(OutputTooLargeError)
    const valid = compress(codec, compressible(3000))
    expect(() => decompress(codec, valid.subarray(0, -1))).toThrow(/truncated|end of file/)
  })
})

describe('no codec and an unknown codec', () => {
  it('pass the bytes through or are rejected', () => {
    const bytes = Buffer.from('abc')
    expect(compress(0, bytes)).toBe(bytes)
    expect(decompress(0, bytes)).toBe(bytes)
    expect(() => decompress(5, bytes)).toThrow(WireError)
  })
})

describe('snappy', () => {
  it('reads one raw block, as librdkafka and franz-go send it', () => {
    const bytes = compressible(100_000)
    expect(decompress(SNAPPY, snappyBlock(bytes)).equals(bytes)).toBe(true)
  })

  it('writes the stream of snappy-java', () => {
    const compressed = compress(SNAPPY, compressible(100))
    expect(compressed.subarray(0, 16).toString('hex')).toBe('82534e41505059000000000100000001')
    expect(compressed.readInt32BE(16)).toBe(compressed.length - 20)
  })

  it('reads streams that were put one after another', () => {
    const joined = Buffer.concat([
      compress(SNAPPY, Buffer.from('a')),
      compress(SNAPPY, Buffer.from('b')),
    ])
    expect(decompress(SNAPPY, joined).toString()).toBe('ab')
  })

  it('does not allocate for an impossible size', () => {
    expect(() => decompress(SNAPPY, Buffer.from('ffffffff0f00', 'hex'))).toThrow(WireError)
    expect(() => decompress(SNAPPY, Buffer.from('8080801000', 'hex'))).toThrow(WireError)
  })
})

describe('lz4', () => {
  const block = Buffer.from('stored as it is')

  it('writes the header that Java writes', () => {
    const compressed = compress(LZ4, compressible(1000))
    expect(compressed.subarray(0, 7).toString('hex')).toBe('04224d18604082')
    expect(compressed.readUInt32LE(compressed.length - 4)).toBe(0)
  })

  it.each([0x40, 0x50, 0x60, 0x70])('reads frames of block descriptor %i', (descriptor) => {
    expect(decompress(LZ4, lz4Frame([block, block], { descriptor })).toString()).toBe(
      block.toString().repeat(2),
    )
  })

  // Only the C library, which Kafka also uses, reads a match with offset 0. It writes zeros.
  it.each([0x40, 0x50, 0x60, 0x70])('exposes no earlier batch with descriptor %i', (descriptor) => {
    decompress(LZ4, compress(LZ4, compressible(1000)))
    const literals = Buffer.from('twelve bytes')
    const matchAtZero = Buffer.concat([Buffer.from('14410000c0', 'hex'), literals])
    expect(decompress(LZ4, lz4Frame([matchAtZero], { descriptor, isCompressed: true }))).toEqual(
      Buffer.concat([Buffer.from('A'), Buffer.alloc(8), literals]),
    )
  })

  it("rejects a block that expands beyond its frame's block size, also after a larger frame", () => {
    const zeros = Buffer.concat([
      Buffer.from('1f000100', 'hex'),
      Buffer.alloc(300, 0xff),
      Buffer.from('00c0', 'hex'),
      Buffer.alloc(12),
    ])
    const large = lz4Frame([zeros], { descriptor: 0x50, isCompressed: true })
    expect(decompress(LZ4, large)).toHaveLength(76_532)
    expect(() => decompress(LZ4, lz4Frame([zeros], { isCompressed: true }))).toThrow(WireError)
  })

  it('verifies block checksums', () => {
    const frame = lz4Frame([block], { flags: 0x70, checksums: true })
    expect(decompress(LZ4, frame)).toEqual(block)
    frame[frame.length - 5]! ^= 1
    expect(() => decompress(LZ4, frame)).toThrow(/checksum/)
  })

  it('reads over a content size and a content checksum', () => {
    const frame = lz4Frame([block], { flags: 0x6c, extra: Buffer.alloc(8, 9) })
    expect(decompress(LZ4, Buffer.concat([frame, Buffer.from('abcd')]))).toEqual(block)
  })

  it.each([
    ['blocks that depend on each other', 0x40, 0x40],
    ['a dictionary', 0x61, 0x40],
    ['another version', 0xa0, 0x40],
    ['block size id 3', 0x60, 0x30],
    ['reserved bits', 0x60, 0x41],
  ])('rejects %s', (_, flags, descriptor) => {
    expect(() => decompress(LZ4, lz4Frame([block], { flags, descriptor }))).toThrow(WireError)
  })

  it('rejects a wrong header checksum and an oversized block', () => {
    const frame = lz4Frame([block])
    frame[6]! ^= 1
    expect(() => decompress(LZ4, frame)).toThrow(/header/)
    expect(() => decompress(LZ4, lz4Frame([Buffer.alloc(65_537)]))).toThrow(/65537/)
  })

  it('computes the known values of xxHash', () => {
    expect(xxhash32(Buffer.alloc(0))).toBe(0x02cc_5d05)
    expect(xxhash32(Buffer.from('a'))).toBe(0x550d_7456)
    expect(xxhash32(Buffer.from('abc'))).toBe(0x32d1_53ff)
    expect(xxhash32(Buffer.from('Nobody inspects the spammish repetition'))).toBe(0xe229_3b2f)
  })
})

describe('zstd', () => {
  it('reads several frames and passes over skippable ones', () => {
    const skippable = Buffer.from('552a4d1803000000aabbcc', 'hex')
    const joined = Buffer.concat([
      zstdCompressSync(Buffer.from('one ')),
      skippable,
      zstdCompressSync(compressible(200_000)),
      zstdCompressSync(Buffer.from(' two')),
    ])
    const expected = Buffer.concat([
      Buffer.from('one '),
      compressible(200_000),
      Buffer.from(' two'),
    ])
    expect(decompress(ZSTD, joined).equals(expected)).toBe(true)
    expect(() => decompress(ZSTD, joined, 200_007)).toThrow(WireError)
  })

  it('rejects bytes after the last frame', () => {
    const joined = Buffer.concat([zstdCompressSync(Buffer.from('x')), Buffer.from('garbage')])
    expect(() => decompress(ZSTD, joined)).toThrow(WireError)
  })
})

describe('gzip', () => {
  it('reads several members', () => {
    const joined = Buffer.concat([gzipSync('one '), gzipSync(compressible(200_000))])
    expect(decompress(GZIP, joined)).toHaveLength(200_004)
  })

  it('does not inflate a small bomb', () => {
    const bomb = compress(GZIP, Buffer.alloc(20_000_000))
    expect(() => decompress(GZIP, bomb, 1_000_000)).toThrow(WireError)
  })
})

// The expected results are those of Apache Kafka 4.4.0 on Java 25. Null means a rejection.
describe('the end of a stream', () => {
  const hex = (text: string): Buffer => Buffer.from(text, 'hex')
  const one = Buffer.from('one')
  const two = Buffer.from('two')
  const empty = Buffer.alloc(0)
  type Ending = readonly [name: string, parts: readonly Buffer[], expected: string | null]

  /** A gzip member with other flags, and the header fields that they announce. */
  function member(content: Buffer, flags: number, fields = ''): Buffer {
    const plain = gzipSync(content)
    return Buffer.concat([
      hex('1f8b08'),
      Buffer.of(flags),
      Buffer.alloc(6),
      hex(fields),
      plain.subarray(10),
    ])
  }

  const GZIP_ENDINGS: readonly Ending[] = [
    ['a newline', [gzipSync(one), Buffer.from('\n')], 'one'],
    ['a zero before another member', [gzipSync(one), hex('00'), gzipSync(two)], 'one'],
    ['an empty member', [gzipSync(one), gzipSync(empty), gzipSync(two)], 'onetwo'],
    ['a truncated header', [gzipSync(one), gzipSync(two).subarray(0, 9)], 'one'],
    ['an unterminated name', [gzipSync(one), member(two, 0x08, '61').subarray(0, 11)], 'one'],
    ['a wrong header checksum', [gzipSync(one), member(two, 0x02, '0000')], 'one'],
    ['a header checksum', [gzipSync(one), member(two, 0x02, '1d26')], 'onetwo'],
    ['optional fields', [gzipSync(one), member(two, 0x1c, '0200414261006200')], 'onetwo'],
    ['reserved flags', [member(one, 0xe0)], 'one'],
    ['a header without a body', [gzipSync(one), gzipSync(two).subarray(0, 10)], null],
    ['a truncated trailer', [gzipSync(one), gzipSync(two).subarray(0, -1)], null],
    ['a wrong checksum', [gzipSync(one).subarray(0, -8), hex('0000000003000000')], null],
    ['a wrong size', [gzipSync(one).subarray(0, -4), hex('04000000')], null],
    ["zlib's framing", [deflateSync(one)], null],
  ]

  it.each(GZIP_ENDINGS)('gzip with %s', (_, parts, expected) => {
    const bytes = Buffer.concat(parts)
    expect(tryDecompress(GZIP, bytes)?.toString() ?? null).toBe(expected)
    expect(tryDecompress(GZIP, bytes, decompressInBrowser)?.toString() ?? null).toBe(expected)
  })

  const versionZero = hex('82534e41505059000000000000000000')
  it.each<Ending>([
    ['three more bytes', [compress(SNAPPY, one), hex('0a0a0a')], 'one'],
    ['four more bytes', [compress(SNAPPY, one), hex('00000000')], null],
    ['an empty block', [compress(SNAPPY, one), hex('0000000100')], 'one'],
    ['a truncated header', [compress(SNAPPY, one), versionZero.subarray(0, 12)], null],
    ['version 0 in the first header', [versionZero, compress(SNAPPY, one).subarray(16)], 'one'],
    ['version 0 in a later header', [compress(SNAPPY, one), versionZero], null],
    ['a byte after a raw block', [snappyBlock(one), hex('00')], null],
  ])('snappy with %s', (_, parts, expected) => {
    expect(tryDecompress(SNAPPY, Buffer.concat(parts))?.toString() ?? null).toBe(expected)
  })

  const unended = lz4Frame([one]).subarray(0, -4)
  it.each<Ending>([
    ['a second frame', [lz4Frame([one]), lz4Frame([two])], 'one'],
    ['an empty stored block', [lz4Frame([one, empty, two])], 'one'],
    ['an empty compressed block', [unended, hex('0100000000'), two], 'one'],
    ['no end mark', [unended], null],
    ['a truncated content checksum', [lz4Frame([one], { flags: 0x64 }), hex('000000')], null],
    ['a skippable frame first', [hex('502a4d1800000000'), lz4Frame([one])], null],
  ])('lz4 with %s', (_, parts, expected) => {
    expect(tryDecompress(LZ4, Buffer.concat(parts))?.toString() ?? null).toBe(expected)
  })

  const frame = zstdCompressSync(one)
  const longSkippable = Buffer.concat([hex('502a4d1800000300'), Buffer.alloc(0x2_8000)])
  it.each<Ending>([
    ['a truncated first frame', [frame.subarray(0, -1)], null],
    ['the start of a magic number', [frame, frame.subarray(0, 3)], 'one'],
    ['a newline', [frame, Buffer.from('\n')], null],
    ['a truncated second frame', [frame, zstdCompressSync(two).subarray(0, -1)], 'onetw'],
    ['a truncated skippable frame', [frame, longSkippable.subarray(0, 100)], 'one'],
    ['a truncation long after the last frame', [frame, longSkippable], null],
  ])('zstd with %s', (_, parts, expected) => {
    expect(tryDecompress(ZSTD, Buffer.concat(parts))?.toString() ?? null).toBe(expected)
  })
})
