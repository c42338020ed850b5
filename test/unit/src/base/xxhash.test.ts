// The lengths straddle each boundary of the algorithm. The hashes come from hash4j, as in Kafka.
import { describe, expect, it } from 'vitest'
import { xxh3 } from '../../../../src/base/xxhash.ts'

const BY_LENGTH: readonly (readonly [number, bigint])[] = [
  [0, 3244421341483603138n],
  [1, -2220562881957146901n],
  [3, 6666321793830475030n],
  [4, 2616370236846142754n],
  [8, -7580517331561883735n],
  [9, 5152637198995674261n],
  [16, -7981552096505747545n],
  [17, 3167990320673986461n],
  [40, -1722128447899651067n],
  [100, -7468082385291952154n],
  [128, -4307239528691637617n],
  [129, -8920706652127818958n],
  [200, 8129684616570941470n],
  [240, 4326755725039977377n],
  [241, -4614182663436096113n],
  [500, -2060031530481675491n],
  [1024, -6012812493729324958n],
  [1025, -4010797056655636473n],
  [3000, -5817405240534812356n],
]

describe('xxh3', () => {
  it.each(BY_LENGTH)('of %i bytes', (length, hash) => {
    const bytes = Buffer.from(Array.from({ length }, (_, index) => (index * 7 + 1) & 0xff))
    expect(BigInt.asIntN(64, xxh3(bytes))).toBe(hash)
  })
})
