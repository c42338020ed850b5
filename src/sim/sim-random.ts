import { assert } from '../base/assert.ts'
import { uniformBelow } from '../base/uniform-below.ts'
import type { Random } from '../ports/random.ts'

const WARM_UP_ROUNDS = 12

/** A uniform latency distribution with a rare long tail. */
export interface Latency {
  readonly minUs: number
  readonly maxUs: number
  /** The samples per thousand that are multiplied by `tailFactor`. */
  readonly tailPermille: number
  readonly tailFactor: number
}

/** A seeded generator (sfc32). It uses only integer arithmetic, so all platforms agree. */
export class SimRandom implements Random {
  readonly #seedHigh: number
  readonly #seedLow: number
  #a: number
  #b: number
  #c: number
  #counter = 1

  /** A 64-bit seed as two unsigned 32-bit halves. */
  constructor(seedHigh: number, seedLow: number) {
    this.#seedHigh = seedHigh >>> 0
    this.#seedLow = seedLow >>> 0
    this.#a = this.#seedHigh
    this.#b = this.#seedLow
    this.#c = 0x9e3779b9
    for (let round = 0; round < WARM_UP_ROUNDS; round += 1) this.u32()
  }

  /** `seed` must be a non-negative safe integer. */
  static ofSeed(seed: number): SimRandom {
    assert(
      Number.isSafeInteger(seed) && seed >= 0,
      `expected a non-negative integer seed, found ${seed}`,
    )
    return new SimRandom(Math.floor(seed / 2 ** 32), seed % 2 ** 32)
  }

  u32(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = ((this.#c << 21) | (this.#c >>> 11)) + sum
    this.#c |= 0
    return sum >>> 0
  }

  below(limit: number): number {
    return uniformBelow(limit, () => this.u32())
  }

  bytes(count: number): Buffer {
    const bytes = Buffer.allocUnsafe(count)
    let position = 0
    for (; position + 4 <= count; position += 4) bytes.writeUInt32LE(this.u32(), position)
    for (; position < count; position += 1) bytes[position] = this.u32() & 0xff
    return bytes
  }

  /** The result depends only on the seed and the label, not on the numbers generated so far. */
  fork(label: string): SimRandom {
    return new SimRandom(
      fnv1a(label, this.#seedHigh ^ 0x811c9dc5),
      fnv1a(label, this.#seedLow ^ 0x5bd1e995),
    )
  }

  /** Returns true with a probability of `permille` / 1000. */
  chance(permille: number): boolean {
    return this.below(1000) < permille
  }
}

function fnv1a(text: string, basis: number): number {
  let hash = basis
  for (let index = 0; index < text.length; index += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  }
  return hash >>> 0
}

export function sampleLatencyUs(latency: Latency, random: SimRandom): number {
  const usual = latency.minUs + random.below(latency.maxUs - latency.minUs + 1)
  if (latency.tailPermille === 0 || !random.chance(latency.tailPermille)) return usual
  return usual * latency.tailFactor
}
