import type { Random } from '../../src/ports/random.ts'

/** The seeded sources behind `Math.random` and `crypto`. */
export interface Randomness {
  readonly random: () => number
  readonly randomBytes: (count: number) => Buffer
  readonly getRandomValues: <T extends ArrayBufferView>(target: T) => T
}

/** Another `salt` changes only the values of `crypto`. */
export function createRandomness(random: Random, salt = ''): Randomness {
  const math = random.fork('sandbox math')
  const crypto = random.fork(`sandbox crypto${salt}`)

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
