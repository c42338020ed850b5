import {
  parseJavaPattern,
  type LeafNode,
  type PatternNode,
  type RepeatNode,
} from '../../src/base/patterns/java-parser.ts'

interface State {
  /** Without a condition, the state leads on without reading a character. */
  readonly condition: Exclude<LeafNode, { kind: 'backreference' }> | null
  readonly next: number[]
}

const ACCEPT = 0
/** A counted repetition is unrolled only while the automaton has fewer states. */
const MAX_STATES = 2000
const ANY_TEXT = parseJavaPattern('.*').root

/** A Java pattern as a nondeterministic automaton, for reasoning about all texts that it matches. */
export class PatternAutomaton {
  readonly start: readonly number[]
  readonly #states: State[] = [{ condition: null, next: [] }]
  #isExact = true

  /** Throws `PatternError`. */
  constructor(source: string) {
    this.start = [this.#compile(parseJavaPattern(source).root, ACCEPT)]
  }

  /** Otherwise, as with a lookahead, the automaton accepts more texts than the pattern matches. */
  get isExact(): boolean {
    return this.#isExact
  }

  /** Returns the states after the last code point of `text`, given those before it. */
  step(states: readonly number[], text: readonly number[]): readonly number[] {
    const code = text.at(-1) ?? 0
    const after = new Set<number>()
    for (const index of this.#closure(states, text, text.length - 1)) {
      const { condition, next } = this.#states[index] as State
      if (condition?.kind !== 'character' || !condition.test(code)) continue
      for (const each of next) after.add(each)
    }
    return [...after].sort((a, b) => a - b)
  }

  /** `states` are those after all of `text`. */
  accepts(states: readonly number[], text: readonly number[]): boolean {
    return this.#closure(states, text, text.length).has(ACCEPT)
  }

  #closure(states: readonly number[], text: readonly number[], at: number): ReadonlySet<number> {
    const reached = new Set(states)
    for (const index of reached) {
      const { condition, next } = this.#states[index] as State
      if (condition?.kind === 'character' || condition?.test(text, at, 0) === false) continue
      for (const each of next) reached.add(each)
    }
    return reached
  }

  #compile(node: PatternNode, next: number): number {
    switch (node.kind) {
      case 'character':
      case 'anchor':
        return this.#add([next], node)
      case 'sequence':
        return node.items.reduceRight((rest, item) => this.#compile(item, rest), next)
      case 'alternation':
      case 'linebreak':
        return this.#add(node.items.map((item) => this.#compile(item, next)))
      case 'capture':
        return this.#compile(node.body, next)
      case 'repeat':
        return this.#repeat(node, next)
      case 'atomic':
        return this.#approximate(node.body, next)
      case 'backreference':
        return this.#approximate(ANY_TEXT, next)
      case 'lookahead':
      case 'lookbehind':
        return this.#approximate({ kind: 'sequence', items: [] }, next)
    }
  }

  #repeat({ body, min, max, mode }: RepeatNode, next: number): number {
    if (mode === 'possessive') this.#isExact = false

    let start = next
    if (max === Infinity) {
      const loop = [next]
      start = this.#add(loop)
      loop.push(this.#compile(body, start))
    }

    for (let count = max === Infinity ? min : max; count > 0; count -= 1) {
      if (this.#states.length > MAX_STATES) return this.#approximate(ANY_TEXT, next)
      const iteration = this.#compile(body, start)
      start = this.#add(count > min ? [iteration, next] : [iteration])
    }
    return start
  }

  #approximate(node: PatternNode, next: number): number {
    this.#isExact = false
    return this.#compile(node, next)
  }

  #add(next: number[], condition: State['condition'] = null): number {
    return this.#states.push({ condition, next }) - 1
  }
}
