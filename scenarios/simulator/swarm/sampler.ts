import { present } from '../../../src/base/assert.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'

/**
 * The source of random choices for a plan. Each choice has its own labelled stream, so adding a
 * choice leaves every other choice of the seed unchanged.
 */
export class Sampler {
  readonly #random: SimRandom

  constructor(random: SimRandom) {
    this.#random = random
  }

  static ofSeed(seed: number): Sampler {
    return new Sampler(SimRandom.ofSeed(seed))
  }

  /** Returns a nested namespace of labels. */
  fork(label: string): Sampler {
    return new Sampler(this.#random.fork(label))
  }

  /** Returns true with a probability of `permille` / 1000. */
  chance(label: string, permille: number): boolean {
    return this.#random.fork(label).chance(permille)
  }

  /** Uniform, both ends included. */
  between(label: string, low: number, high: number): number {
    return low + this.#random.fork(label).below(high - low + 1)
  }

  pick<T>(label: string, values: readonly T[]): T {
    const index = this.#random.fork(label).below(values.length)
    return present(values[index], `${label}: value ${index}`)
  }

  /** As `pick`, each value with its weight. */
  weighted<T>(label: string, values: readonly (readonly [T, number])[]): T {
    const total = values.reduce((sum, [, weight]) => sum + weight, 0)
    let left = this.#random.fork(label).below(total)
    for (const [value, weight] of values) {
      if (left < weight) return value
      left -= weight
    }
    return this.pick(label, values)[0]
  }
}
