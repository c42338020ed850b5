import {
  escapedAnchor,
  isLineTerminator,
  lineEnd,
  lineStart,
  type AnchorTest,
} from './java-anchors.ts'
import {
  characterRange,
  propertyClass,
  shorthandClass,
  singleCharacter,
  type CaseFolding,
  type CharacterTest,
} from './java-characters.ts'
import { PatternError, type PatternErrorKind } from './pattern-error.ts'

const MAX_LENGTH = 100_000
export const MAX_DEPTH = 200
/** The start of the character properties that Java may have and this engine lacks. */
const JAVA_ONLY_PROPERTY = /^(?:In|Is|java|bl|LD|L1|all)/
const MAX_REPEAT = 2 ** 31 - 1
/** A character class costs one more matcher step for each this many characters of its source. */
const CLASS_LENGTH_PER_STEP = 16
const CONTROL_ESCAPES: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, f: 12, r: 13, e: 27 }

export type LeafNode =
  | { readonly kind: 'character'; readonly test: CharacterTest; readonly cost: number }
  | { readonly kind: 'anchor'; readonly test: AnchorTest }
  | { readonly kind: 'backreference'; readonly group: number; readonly folding: CaseFolding }

export interface RepeatNode {
  readonly kind: 'repeat'
  readonly body: PatternNode
  readonly min: number
  readonly max: number
  readonly mode: 'greedy' | 'lazy' | 'possessive'
}

export type PatternNode =
  | LeafNode
  | RepeatNode
  | {
      readonly kind: 'sequence' | 'alternation' | 'linebreak'
      readonly items: readonly PatternNode[]
    }
  | { readonly kind: 'capture'; readonly group: number; readonly body: PatternNode }
  | { readonly kind: 'atomic'; readonly body: PatternNode }
  | {
      readonly kind: 'lookahead' | 'lookbehind'
      readonly isNegated: boolean
      readonly body: PatternNode
    }

export interface ParsedPattern {
  readonly root: PatternNode
  readonly groupCount: number
  readonly groupNames: ReadonlyMap<string, number>
  readonly hasBackreference: boolean
}

/** Parses java.util.regex syntax. Throws `PatternError` in the format of Java's syntax errors. */
export function parseJavaPattern(source: string): ParsedPattern {
  if (source.length > MAX_LENGTH) {
    throw new PatternError(
      `Patterns longer than ${MAX_LENGTH} characters are not supported`,
      'unsupported',
    )
  }
  return new Parser(source).parse()
}

class Parser {
  readonly #source: string
  readonly #text: string
  readonly #groupNames = new Map<string, number>()
  #at = 0
  #depth = 0
  #flags = ''
  #groupCount = 0
  #hasBackreference = false

  constructor(source: string) {
    this.#source = source
    this.#text = expandQuotes(source)
  }

  parse(): ParsedPattern {
    const root = this.#alternation()
    if (this.#at < this.#text.length) throw this.#error("Unmatched closing ')'")
    return {
      root,
      groupCount: this.#groupCount,
      groupNames: this.#groupNames,
      hasBackreference: this.#hasBackreference,
    }
  }

  #alternation(): PatternNode {
    const first = this.#sequence()
    const items = [first]
    while (this.#accept('|')) items.push(this.#sequence())
    return items.length === 1 ? first : { kind: 'alternation', items }
  }

  #sequence(): PatternNode {
    const items: PatternNode[] = []
    while (!this.#sees(/[|)]|$/y)) {
      const flags = this.#read(/\(\?([idmsuxUc]*(?:-[idmsuxUc]*)?)\)/y)
      if (flags === null) items.push(this.#quantified(this.#atom()))
      else this.#setFlags(flags)
    }
    return { kind: 'sequence', items }
  }

  #atom(): PatternNode {
    // Java applies a count that follows no atom to the empty string.
    if (this.#sees(/\{\d/y)) return { kind: 'sequence', items: [] }
    if (this.#sees(/\{[, ]+\d/y)) throw this.#error('Illegal repetition', this.#at + 1)
    const start = this.#at
    const flags = this.#flags
    const symbol = this.#next()
    switch (symbol) {
      case '(':
        return this.#nested(() => this.#group())
      case '[':
        return characterNode(this.#characterClass(), this.#at - start)
      case '\\':
        return this.#escape()
      case '^':
        return { kind: 'anchor', test: lineStart(flags) }
      case '$':
        return { kind: 'anchor', test: lineEnd(flags) }
      case '.':
        return characterNode((code) => !isLineTerminator(code, flags) || flags.includes('s'))
      case '*':
      case '+':
      case '?':
        throw this.#error(`Dangling meta character '${symbol}'`)
      default:
        return characterNode(singleCharacter(codePointOf(symbol), this.#folding))
    }
  }

  #quantified(body: PatternNode): PatternNode {
    const bounds = this.#bounds()
    if (bounds === null) return body
    const [min, max] = bounds
    if (this.#accept('+')) return { kind: 'repeat', body, min, max, mode: 'possessive' }
    return { kind: 'repeat', body, min, max, mode: this.#accept('?') ? 'lazy' : 'greedy' }
  }

  #bounds(): readonly [min: number, max: number] | null {
    if (this.#accept('?')) return [0, 1]
    if (this.#accept('*')) return [0, Infinity]
    if (this.#accept('+')) return [1, Infinity]
    const first = this.#read(/\{(\d+)/y)
    if (first === null) return null
    const min = Number(first)
    const max = this.#accept(',') ? Number(this.#read(/\d+/y) ?? MAX_REPEAT) : min
    if (!this.#accept('}')) throw this.#error('Unclosed counted closure', this.#at)
    if (max < min || max > MAX_REPEAT) throw this.#error('Illegal repetition range')
    return [min, max === MAX_REPEAT ? Infinity : max]
  }

  #group(): PatternNode {
    const outerFlags = this.#flags
    const node = this.#groupContents()
    if (!this.#accept(')')) throw this.#error('Unclosed group', this.#at)
    this.#flags = outerFlags
    return node
  }

  #groupContents(): PatternNode {
    if (!this.#accept('?')) return this.#capture()
    if (this.#accept('>')) return { kind: 'atomic', body: this.#alternation() }
    const look = this.#read(/<?[=!]/y)
    if (look !== null) {
      const kind = look.startsWith('<') ? 'lookbehind' : 'lookahead'
      return { kind, isNegated: look.endsWith('!'), body: this.#alternation() }
    }
    if (this.#accept('<')) {
      const name = this.#groupName()
      if (this.#groupNames.has(name)) {
        throw this.#error(`Named capturing group <${name}> is already defined`)
      }
      this.#groupNames.set(name, this.#groupCount + 1)
      return this.#capture()
    }
    this.#setFlags(this.#read(/[idmsuxUc]*-?[idmsuxUc]*/y) ?? '')
    if (!this.#accept(':')) throw this.#error('Unknown inline modifier', this.#at)
    return this.#alternation()
  }

  #capture(): PatternNode {
    this.#groupCount += 1
    return { kind: 'capture', group: this.#groupCount, body: this.#alternation() }
  }

  #groupName(): string {
    const name = this.#read(/[a-zA-Z_]\w*/y)
    if (name === null) {
      throw this.#error('capturing group name does not start with a Latin letter', this.#at)
    }
    if (this.#accept('>')) return name
    throw this.#error("named capturing group is missing trailing '>'", this.#at)
  }

  #setFlags(change: string): void {
    const unsupported = /[xUc]/.exec(change)
    if (unsupported !== null) throw this.#unsupported(`The flag (?${unsupported[0]})`)
    const [added = '', removed = ''] = change.split('-')
    const enabled = this.#flags + added
    this.#flags = ['i', 'd', 'm', 's', 'u']
      .filter((flag) => enabled.includes(flag) && !removed.includes(flag))
      .join('')
  }

  #escape(): PatternNode {
    const unsupported = this.#read(/X|b\{g\}/y)
    if (unsupported !== null) throw this.#unsupported(`The escape \\${unsupported}`)
    const anchor = escapedAnchor(this.#text.charAt(this.#at), this.#flags)
    if (anchor !== null) {
      this.#at += 1
      return { kind: 'anchor', test: anchor }
    }
    if (this.#accept('R')) {
      const items = ['\\r\\n', '\\v'].map((source) => parseJavaPattern(source).root)
      return { kind: 'linebreak', items }
    }
    if (this.#sees(/[1-9k]/y)) {
      this.#hasBackreference = true
      return { kind: 'backreference', group: this.#referencedGroup(), folding: this.#folding }
    }
    return characterNode(this.#classEscape() ?? singleCharacter(this.#escapedCode(), this.#folding))
  }

  #referencedGroup(): number {
    if (this.#accept('k')) {
      if (!this.#accept('<')) {
        throw this.#error("\\k is not followed by '<' for named capturing group", this.#at)
      }
      const name = this.#groupName()
      const group = this.#groupNames.get(name)
      if (group === undefined) throw this.#error(`named capturing group <${name}> does not exist`)
      return group
    }
    // Further digits belong to the number only while it names a group that has been opened.
    let digits = this.#next()
    while (this.#sees(/\d/y) && Number(digits + this.#text.charAt(this.#at)) <= this.#groupCount) {
      digits += this.#next()
    }
    return Number(digits)
  }

  /** Reads an escape that stands for a class, such as `\d` or `\p{Alpha}`. */
  #classEscape(): CharacterTest | null {
    const letter = this.#read(/[dhpsvw]/iy)
    if (letter === null) return null
    const shorthand = shorthandClass(letter)
    if (shorthand !== null) return shorthand
    const name = this.#accept('{') ? this.#read(/([^}]*)\}/y) : this.#next()
    if (name === null) throw this.#error('Unclosed character family', this.#text.length)
    const test = propertyClass(name, this.#folding)
    if (test === null) {
      const kind = JAVA_ONLY_PROPERTY.test(name) ? 'unsupported' : 'unknown-property'
      throw this.#error(`The character property \\p{${name}} is not supported`, this.#at - 1, kind)
    }
    return letter === 'p' ? test : (code) => !test(code)
  }

  /** Reads an escape that stands for one character. */
  #escapedCode(): number {
    const letter = this.#next()
    switch (letter) {
      case '':
        throw this.#error('Unescaped trailing backslash', this.#at)
      case '0':
        return this.#number(/[0-3][0-7]{2}|[0-7]{1,2}/y, 8, 'octal')
      case 'x':
        return this.#number(/[\da-f]{2}|\{([\da-f]+)\}/iy, 16, 'hexadecimal')
      case 'u': {
        const unit = this.#number(/[\da-f]{4}/iy, 16, 'Unicode')
        const isHighSurrogate = unit >= 0xd800 && unit < 0xdc00
        const low = isHighSurrogate ? this.#read(/\\u([dD][c-fC-F][\da-fA-F]{2})/y) : null
        return low === null
          ? unit
          : codePointOf(String.fromCharCode(unit, Number.parseInt(low, 16)))
      }
      case 'c':
        if (this.#sees(/$/y)) throw this.#error('Illegal control escape sequence')
        return codePointOf(this.#next()) ^ 0x40
      case 'N':
        throw this.#unsupported('The escape \\N')
      default: {
        const code = /[a-zA-Z\d]/.test(letter) ? CONTROL_ESCAPES[letter] : codePointOf(letter)
        if (code === undefined) throw this.#error('Illegal/unsupported escape sequence')
        return code
      }
    }
  }

  #number(digits: RegExp, radix: number, name: string): number {
    const code = Number.parseInt(this.#read(digits) ?? '', radix)
    if (code <= 0x10ffff) return code
    throw this.#error(`Illegal ${name} escape sequence`, this.#at)
  }

  /** Reads the rest of a class after `[`: an intersection of unions, negated as a whole. */
  #characterClass(): CharacterTest {
    const isNegated = this.#accept('^')
    let union: CharacterTest[] = []
    const operands = [union]
    // A `]` in the first position is a literal.
    do {
      if (this.#sees(/$/y)) throw this.#error('Unclosed character class')
      if (this.#accept('&&')) {
        if (union.length === 0 || this.#sees(/\]/y)) {
          throw this.#unsupported('An empty operand of &&')
        }
        if (operands.length > 1) throw this.#unsupported('A second && in one class')
        union = []
        operands.push(union)
      } else if (operands.length > 1 && this.#accept('&')) {
        throw this.#unsupported('An unescaped & after &&')
      } else {
        union.push(this.#accept('[') ? this.#nested(() => this.#characterClass()) : this.#range())
      }
    } while (!this.#accept(']'))
    return (code) => operands.every((tests) => tests.some((test) => test(code))) !== isNegated
  }

  #range(): CharacterTest {
    if (this.#read(/\\(?=[dDhHpPsSVwW]|v(?!-))/y) !== null) {
      const test = this.#classEscape()
      if (test !== null) return test
    }
    const first = this.#rangeBound()
    const isRange = this.#read(/-(?![[\]]|\\[dDpPsSwW])/y) !== null
    if (!isRange) return singleCharacter(first, this.#folding)
    const last = this.#rangeBound()
    if (last < first) throw this.#error('Illegal character range')
    return characterRange(first, last, this.#folding)
  }

  #rangeBound(): number {
    // As the bound of a range, `\v` is the vertical tab instead of a class.
    if (this.#accept('\\v')) return 0x0b
    return this.#accept('\\') ? this.#escapedCode() : codePointOf(this.#next())
  }

  get #folding(): CaseFolding {
    if (!this.#flags.includes('i')) return 'none'
    return this.#flags.includes('u') ? 'unicode' : 'ascii'
  }

  #nested<T>(parse: () => T): T {
    this.#depth += 1
    if (this.#depth > MAX_DEPTH) {
      throw this.#unsupported(`Nesting deeper than ${MAX_DEPTH} levels`)
    }
    const result = parse()
    this.#depth -= 1
    return result
  }

  /** Consumes one code point; returns the empty string at the end. */
  #next(): string {
    return this.#read(/./suy) ?? ''
  }

  #accept(token: string): boolean {
    const isNext = this.#text.startsWith(token, this.#at)
    if (isNext) this.#at += token.length
    return isNext
  }

  #sees(token: RegExp): boolean {
    token.lastIndex = this.#at
    return token.test(this.#text)
  }

  /** Consumes a sticky token, and returns its first group or else all of it. */
  #read(token: RegExp): string | null {
    token.lastIndex = this.#at
    const match = token.exec(this.#text)
    if (match === null) return null
    this.#at = token.lastIndex
    return match[1] ?? match[0]
  }

  #unsupported(construct: string): PatternError {
    return this.#error(`${construct} is not supported`, this.#at - 1, 'unsupported')
  }

  #error(description: string, index: number = this.#at - 1, kind?: PatternErrorKind): PatternError {
    if (index < 0) return new PatternError(`${description}\n${this.#source}`, kind)
    const caret = index < this.#source.length ? `\n${' '.repeat(index)}^` : ''
    return new PatternError(`${description} near index ${index}\n${this.#source}${caret}`, kind)
  }
}

/** Replaces `\Q...\E` with escapes. A leading digit must not extend an earlier escape. */
function expandQuotes(source: string): string {
  return source.replaceAll(
    /\\Q(.*?)(?:\\E|$)|\\./gs,
    (escape, quoted: string | undefined) =>
      quoted?.replaceAll(/[^a-zA-Z\d]/gu, '\\$&').replace(/^\d/, '\\x3$&') ?? escape,
  )
}

function characterNode(test: CharacterTest, sourceLength = 1): PatternNode {
  return { kind: 'character', test, cost: Math.floor(sourceLength / CLASS_LENGTH_PER_STEP) }
}

function codePointOf(character: string): number {
  return character.codePointAt(0) ?? 0
}
