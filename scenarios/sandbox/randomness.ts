import type { Random } from '../../src/ports/random.ts'

/** The seeded sources behind `Math.random` and `crypto`. */
export interface Randomness {
  readonly random: () => number
  readonly randomBytes: (count: number) => Buffer
  readonly getRandomValues: <T extends ArrayBufferView>(target: T) => T
}

export function createRandomness(random: Random): Randomness {
  const math = random.fork('sandbox math')
  const crypto = random.fork('sandbox crypto')

  return {
    random: () => math.u32() / 2 ** 32,
    randomBytes: (count) => crypto.bytes(count),
    getRandomValues: (target) => {
      const { buffer, byteOffset, byteLength } = target
      new Uint8Array(buffer, byteOffset, byteLength).set(crypto.bytes(byteLength))
      return target
    },
  }
}
