// A page has the trace hashes of Node only if these modules give the same bytes as Node's. The build
// rejects any import of a Node module, and the Chromium tests compare whole runs.
import * as addon from '@node-rs/crc32'
import { describe, expect, expectTypeOf, it } from 'vitest'
import * as nodeCrc from '#crc'
import * as nodeHashes from '#hashes'
import * as nodeCompression from '#compression'
import * as nodeXxhash from '#xxhash'
import type * as nodeHost from '#connect-host'
import * as host from '../../../../../connect/main/host.browser.ts'
import { PackageBuffer } from '../../../../../teaching/playground/page/buffer.browser.ts'
import * as crc from '../../../../../src/base/crc.browser.ts'
import * as hashes from '../../../../../src/base/hashes.browser.ts'
import { DecompressedOutput } from '../../../../../src/wire/compression/output.ts'
import { xxh3 } from '../../../../../src/base/xxhash.browser.ts'
import { OutputTooLargeError } from '../../../../../src/wire/compression/index.ts'
import * as compression from '../../../../../src/wire/compression/libraries.browser.ts'

const NOISE = nodeHashes.createHash('shake256', { outputLength: 3200 }).digest()
/** Every length at which XXH3 changes its method, and the ends of its stripes and blocks. */
const LENGTHS = [...Array(330).keys(), 1023, 1024, 1025, 1088, 1089, 2048, 2049, 3199]
const SAMPLES = LENGTHS.map((length) => NOISE.subarray(1, 1 + length))
const TEXTS = [0, 1, 40, 5000].map((count) =>
  Buffer.from(Array.from({ length: count }, (_, at) => `order-${(at * at) % 997}`).join()),
)

function gunzip(bytes: Buffer, maxBytes: number): Buffer {
  const output = new DecompressedOutput('gzip', maxBytes)
  compression.gunzip(bytes, output)
  return output.take()
}

describe('the modules for a browser', () => {
  it.each([
    ['CRC-32', crc.crc32, (bytes: Buffer) => nodeCrc.crc32(bytes)],
    ['CRC-32C', crc.crc32c, (bytes: Buffer) => addon.crc32c(bytes)],
    ['XXH3', xxh3, nodeXxhash.xxh3],
  ])('compute %s as Node does', (_, inBrowser, inNode) => {
    expect(SAMPLES.map((each) => inBrowser(each))).toEqual(SAMPLES.map((each) => inNode(each)))
  })

  it.each(['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'])(
    'compute %s, its HMAC and its PBKDF2 as Node does',
    (name) => {
      const results = (library: typeof hashes) => {
        const running = library.createHash(name).update('größe')
        return [
          running.copy().digest('hex'),
          running.update(NOISE).digest(),
          library.hash(name, NOISE, 'binary'),
          library.createHmac(name, NOISE).update('Client Key').digest('base64'),
          library.pbkdf2Sync('pässword', NOISE, 3, 32, name),
        ]
      }
      expect(results(hashes)).toEqual(results(nodeHashes as unknown as typeof hashes))
    },
  )

  it('compare signatures', () => {
    const others = ['abc', 'abd', 'ab', 'abc\0'].map((text) => Buffer.from(text))
    const results = others.map((other) => hashes.timingSafeEqual(Buffer.from('abc'), other))
    expect(results).toEqual([true, false, false, false])
  })

  it.each([undefined, 1, 9])('write the gzip bytes of Node at level %s', (level) => {
    for (const bytes of [...TEXTS, NOISE]) {
      const compressed = compression.gzip(bytes, level)
      // The header names the operating system.
      expect(compressed.subarray(10).equals(nodeCompression.gzip(bytes, level).subarray(10))).toBe(
        true,
      )
      expect(gunzip(compressed, bytes.length).equals(bytes)).toBe(true)
    }
  })

  it('reject gzip data that is invalid, truncated or too large', () => {
    const compressed = nodeCompression.gzip(NOISE)
    for (const bytes of [NOISE, compressed.subarray(0, -9), Buffer.alloc(0)]) {
      expect(() => gunzip(bytes, 1e6)).toThrow('cannot decompress gzip data')
    }
    expect(() => gunzip(compressed, NOISE.length - 1)).toThrow(OutputTooLargeError)
  })

  it('name the codecs and settings that a browser lacks', async () => {
    expectTypeOf(compression).toExtend<typeof nodeCompression>()
    expectTypeOf(host).toExtend<typeof nodeHost>()
    expect(compression.compressZstd).toThrow('zstd compression is not available in a browser')
    expect(host.createOffsetFile).toThrow('offset.storage.file.filename cannot be used')
    await expect(host.loadPlugins({ 'plugin.path': 'lib' }, () => undefined)).rejects.toThrow(
      'plugin.path cannot be used in a browser',
    )
  })

  it.each(['base64url', 'base64', 'latin1', 'utf8'] as const)('convert %s as Node does', (name) => {
    const convert = (type: typeof Buffer) =>
      SAMPLES.slice(0, 100).map((bytes) => {
        const text = type.from(bytes).toString(name, 1)
        return [text, type.from(text, name).toString('hex')]
      })
    expect(convert(PackageBuffer as unknown as typeof Buffer)).toEqual(convert(Buffer))
  })
})
