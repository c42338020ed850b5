import type { LeafNode, PatternNode, RepeatNode } from './java-parser.ts'
import { PatternError } from './pattern-error.ts'

const MAX_NODES = 200_000

/** Tries `first`, and `second` on backtracking. */
export interface Branch {
  readonly kind: 'branch'
  readonly id: number
  first: Instruction
  second: Instruction
}

export interface Lookaround {
  readonly kind: 'lookahead' | 'lookbehind'
  readonly body: Instruction
  readonly isNegated: boolean
  readonly length: LengthRange
}

type Step =
  | LeafNode
  | Lookaround
  | { readonly kind: 'open-group' | 'close-group'; readonly group: number }
  | { readonly kind: 'atomic'; readonly body: Instruction }
  | { readonly kind: 'begin-iteration' }
  /** Continues at `onEmpty` if the iteration consumed nothing. */
  | { readonly kind: 'end-iteration'; readonly onEmpty: Instruction }

export type Instruction =
  | { readonly kind: 'accept' }
  | Branch
  | (Step & { readonly next: Instruction })

type LengthRange = readonly [min: number, max: number]

const ACCEPT: Instruction = { kind: 'accept' }

/** Compiles a syntax tree to a graph of instructions. Throws `PatternError` if it is too large. */
export function compileJavaPattern(root: PatternNode): { start: Instruction; size: number } {
  const compiler = new Compiler()
  return { start: compiler.compile(root, ACCEPT), size: compiler.size }
}

class Compiler {
  #nodes = 0
  #branches = 0

  get size(): number {
    return this.#nodes
  }

  /** Returns the instruction that matches `node` and then continues at `next`. */
  compile(node: PatternNode, next: Instruction): Instruction {
    this.#nodes += 1
    if (this.#nodes > MAX_NODES) {
      throw new PatternError(
        `Repetitions that expand to more than ${MAX_NODES} elements are not supported`,
        'unsupported',
      )
    }
    switch (node.kind) {
      case 'character':
      case 'anchor':
      case 'backreference':
        return { ...node, next }
      case 'sequence':
        return node.items.reduceRight((rest, item) => this.compile(item, rest), next)
      case 'alternation':
      case 'linebreak':
        return node.items
          .map((item) => this.compile(item, next))
          .reduceRight((second, first) => this.#branch(first, second))
      case 'capture': {
        const { group } = node
        const body = this.compile(node.body, { kind: 'close-group', group, next })
        return { kind: 'open-group', group, next: body }
      }
      case 'atomic':
        return { kind: 'atomic', body: this.compile(node.body, ACCEPT), next }
      case 'lookahead':
      case 'lookbehind':
        return { ...node, body: this.compile(node.body, ACCEPT), length: lengthOf(node.body), next }
      case 'repeat':
        if (node.mode !== 'possessive') return this.#repeat(node, next)
        return { kind: 'atomic', body: this.#repeat(node, ACCEPT), next }
    }
  }

  /** Unrolls counted repetitions, so that the matcher's state needs no counters. */
  #repeat(node: RepeatNode, exit: Instruction): Instruction {
    const { min, max, mode } = node
    const body = repeatedBody(node)
    const iteration = (next: Instruction): Instruction => {
      if (body.kind === 'character') return this.compile(body, next)
      const end: Instruction = { kind: 'end-iteration', onEmpty: exit, next }
      return { kind: 'begin-iteration', next: this.compile(body, end) }
    }
    const repeatSide = mode === 'lazy' ? 'second' : 'first'
    let start = exit
    let required = min
    if (max === Infinity) {
      const loop = this.#branch(exit, exit)
      loop[repeatSide] = iteration(loop)
      start = loop
      if (min > 0 && mode !== 'possessive') {
        // The last required iteration shares the loop's body, or nested `+` would double the size.
        start = loop[repeatSide]
        required -= 1
      }
    } else {
      for (let count = min; count < max; count += 1) {
        const optional = this.#branch(exit, exit)
        optional[repeatSide] = iteration(start)
        start = optional
      }
    }
    for (let count = 0; count < required; count += 1) {
      start = mode === 'possessive' ? this.compile(body, start) : iteration(start)
    }
    return start
  }

  #branch(first: Instruction, second: Instruction): Branch {
    this.#branches += 1
    return { kind: 'branch', id: this.#branches, first, second }
  }
}

/**
 * Java does not backtrack into an iteration that is possessive or has no choices. This shows in
 * `\R`, and in nested groups, which keep their text when the iteration is given back.
 */
function repeatedBody({ body, min, max, mode }: RepeatNode): PatternNode {
  if (body.kind === 'character') return body
  if (mode === 'possessive' || body.kind === 'linebreak') return { kind: 'atomic', body }
  if ((min === 0 && max === 1) || hasChoices(body)) return body
  if (body.kind !== 'capture') return { kind: 'atomic', body }
  const atomic: PatternNode = { kind: 'atomic', body: body.body }
  // An optional iteration of such a group does not capture the empty string.
  return min === 0 && lengthOf(body)[1] === 0 ? atomic : { ...body, body: atomic }
}

function hasChoices(node: PatternNode): boolean {
  if (node.kind === 'sequence') return node.items.some(hasChoices)
  if (node.kind === 'repeat') return node.min !== node.max || hasChoices(node.body)
  if (node.kind === 'capture' || node.kind === 'atomic') return hasChoices(node.body)
  return node.kind === 'alternation' || node.kind === 'backreference'
}

function lengthOf(node: PatternNode): LengthRange {
  switch (node.kind) {
    case 'character':
      return [1, 1]
    case 'anchor':
    case 'lookahead':
    case 'lookbehind':
      return [0, 0]
    case 'backreference':
      return [0, Infinity]
    case 'capture':
    case 'atomic':
      return lengthOf(node.body)
    case 'sequence':
      return node.items.map(lengthOf).reduce((a, b) => [a[0] + b[0], a[1] + b[1]], [0, 0])
    case 'alternation':
    case 'linebreak':
      return node.items.map(lengthOf).reduce((a, b) => [Math.min(a[0], b[0]), Math.max(a[1], b[1])])
    case 'repeat': {
      if (node.max === 0) return [0, 0]
      const [min, max] = lengthOf(node.body)
      return [min * node.min, max === 0 ? 0 : max * node.max]
    }
  }
}
