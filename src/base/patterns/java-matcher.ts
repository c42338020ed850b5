import { foldCase, type CaseFolding } from './java-characters.ts'
import type { Instruction, Lookaround } from './java-compiler.ts'
import { MAX_DEPTH } from './java-parser.ts'
import { PatternError } from './pattern-error.ts'

/** The limit counts steps instead of time, so the outcome is the same on every machine. */
const BASE_STEPS = 1_000_000
const STEPS_PER_CHARACTER = 10
const NONE = -1

export interface CompiledPattern {
  readonly source: string
  readonly start: Instruction
  readonly hasBackreference: boolean
}

/** A range of code points; `end` is exclusive. */
export interface Span {
  readonly start: number
  readonly end: number
}

interface Group extends Span {
  /** The start of a capture in progress. Until it ends, backreferences see the previous one. */
  readonly openedAt: number
}

interface Thread {
  readonly instruction: Instruction
  readonly at: number
  /** How many of the enclosing loop iterations have consumed nothing yet. */
  readonly emptyIterations: number
}

/** An alternative to try, or a capture to undo. */
type Backtrack = Thread | { readonly group: number; readonly previous: Group }

const UNSET: Group = { start: NONE, end: NONE, openedAt: NONE }

/**
 * A backtracking matcher for one text, which tries alternatives in Java's order. It never retries
 * a branch at a position where it has failed, which rules out exponential time. That shortcut is
 * invalid with backreferences, so every method also throws `PatternError` at a step limit.
 */
export class JavaMatcher {
  readonly #program: CompiledPattern
  readonly #characters: readonly string[]
  readonly #text: readonly number[]
  readonly #maxSteps: number
  readonly #groups = new Map<number, Group>()
  #steps = 0
  #previousEnd = 0
  #searchFrom = 0

  constructor(program: CompiledPattern, text: string) {
    this.#program = program
    this.#characters = Array.from(text)
    this.#text = this.#characters.map((character) => character.codePointAt(0) ?? 0)
    this.#maxSteps = BASE_STEPS + STEPS_PER_CHARACTER * text.length
  }

  get steps(): number {
    return this.#steps
  }

  matches(): boolean {
    return this.#run(this.#program.start, 0, this.#text.length) !== NONE
  }

  /** Finds the next match. */
  find(): Span | null {
    const visited = new Set<number>()
    this.#groups.clear()
    for (let start = this.#searchFrom; start <= this.#text.length; start += 1) {
      const end = this.#run(this.#program.start, start, NONE, visited)
      if (end === NONE) continue
      this.#groups.set(0, { start, end, openedAt: start })
      this.#previousEnd = end
      this.#searchFrom = Math.max(end, start + 1)
      return { start, end }
    }
    return null
  }

  /** The text of a group after `find`; empty if the group did not take part in the match. */
  group(group: number): string {
    const { start, end } = this.#groups.get(group) ?? UNSET
    return this.slice(start, end)
  }

  slice(start: number, end?: number): string {
    return this.#characters.slice(start, end).join('')
  }

  /** Returns the end of the first match from `at` that ends at `requiredEnd`, if that is given. */
  #run(
    instruction: Instruction,
    at: number,
    requiredEnd: number,
    visited = new Set<number>(),
  ): number {
    const stack: Backtrack[] = [{ instruction, at, emptyIterations: 0 }]
    for (let entry = stack.pop(); entry !== undefined; entry = stack.pop()) {
      if ('group' in entry) {
        this.#groups.set(entry.group, entry.previous)
        continue
      }
      const end = this.#advance(entry, stack, visited)
      if (end !== NONE && (requiredEnd === NONE || end === requiredEnd)) return end
    }
    return NONE
  }

  /** Follows one path until it is accepted or fails, and pushes the alternatives that it passes. */
  #advance(thread: Thread, stack: Backtrack[], visited: Set<number>): number {
    const text = this.#text
    let { instruction, at, emptyIterations } = thread
    while (at !== NONE) {
      this.#spend(1)
      const before = at
      switch (instruction.kind) {
        case 'accept':
          return at
        case 'branch': {
          const state = (instruction.id * (text.length + 1) + at) * 2 * MAX_DEPTH + emptyIterations
          if (visited.has(state)) return NONE
          if (!this.#program.hasBackreference) visited.add(state)
          stack.push({ instruction: instruction.second, at, emptyIterations })
          instruction = instruction.first
          continue
        }
        case 'begin-iteration':
          emptyIterations += 1
          break
        case 'end-iteration':
          if (emptyIterations === 0) break
          emptyIterations -= 1
          instruction = instruction.onEmpty
          continue
        case 'character':
          this.#spend(instruction.cost)
          at = at < text.length && instruction.test(text[at] ?? 0) ? at + 1 : NONE
          break
        case 'anchor':
          if (!instruction.test(text, at, this.#previousEnd)) return NONE
          break
        case 'open-group':
        case 'close-group':
          stack.push(this.#capture(instruction.kind, instruction.group, at))
          break
        case 'backreference':
          at = this.#matchGroup(instruction.group, instruction.folding, at)
          break
        case 'atomic':
          at = this.#run(instruction.body, at, NONE)
          break
        case 'lookahead':
        case 'lookbehind':
          if (this.#matchLookaround(instruction, at) === instruction.isNegated) return NONE
          break
      }
      if (at > before) emptyIterations = 0
      instruction = instruction.next
    }
    return NONE
  }

  #capture(kind: 'open-group' | 'close-group', group: number, at: number): Backtrack {
    const previous = this.#groups.get(group) ?? UNSET
    const { start, end, openedAt } = previous
    this.#groups.set(
      group,
      kind === 'open-group' ? { start, end, openedAt: at } : { start: openedAt, end: at, openedAt },
    )
    return { group, previous }
  }

  #matchGroup(group: number, folding: CaseFolding, at: number): number {
    const { start, end } = this.#groups.get(group) ?? UNSET
    const length = end - start
    if (start === NONE || at + length > this.#text.length) return NONE
    for (let index = 0; index < length; index += 1) {
      this.#spend(1)
      const expected = foldCase(this.#text[start + index] ?? 0, folding)
      if (foldCase(this.#text[at + index] ?? 0, folding) !== expected) return NONE
    }
    return at + length
  }

  #matchLookaround({ kind, body, length: [min, max] }: Lookaround, at: number): boolean {
    if (kind === 'lookahead') return this.#run(body, at, NONE) !== NONE
    const visited = new Set<number>()
    for (let start = at - min; start >= Math.max(0, at - max); start -= 1) {
      if (this.#run(body, start, at, visited) !== NONE) return true
    }
    return false
  }

  #spend(steps: number): void {
    this.#steps += steps
    if (this.#steps <= this.#maxSteps) return
    const { source, hasBackreference } = this.#program
    throw new PatternError(
      `Pattern ${source} exceeded the limit of ${this.#maxSteps} steps ` +
        `on "${this.slice(0, 249)}"; ` +
        `remove ${hasBackreference ? 'its backreferences or ' : 'its '}nested repetitions`,
    )
  }
}
