import { SimRandom } from '../../../src/sim/sim-random.ts'

/**
 * The random decisions of one generated script. In its templates, `§` stands for a dollar sign, and
 * `¶` for a line break that does not separate two choices.
 */
export class Choices {
  readonly #random: SimRandom

  constructor(seed: number, index: number) {
    this.#random = SimRandom.ofSeed(seed).fork(`script ${index}`)
  }

  /** Both bounds are included. */
  integer(min: number, max: number): number {
    return min + this.#random.below(max - min + 1)
  }

  of<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)] as T
  }

  /** One of the texts, which spaces separate. */
  word(texts: string): string {
    return this.of(texts.split(' '))
  }

  /** One of the lines of a template, without its indentation. */
  line(template: string): string {
    return this.of(template.trim().split(/\n\s*/))
  }

  repeat<T>(min: number, max: number, create: () => T): T[] {
    return Array.from({ length: this.integer(min, max) }, create)
  }
}
