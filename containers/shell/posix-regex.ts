// POSIX regular expressions with GNU's extensions. The longest match wins, whereas JavaScript and
// the interpreter take the first alternative. RE2 lacks `\<`, and word boundaries outside ASCII.
import { UnsupportedCall } from '../model/program.ts'

export interface Match {
  readonly start: number
  readonly end: number
  /** The whole match comes first. A group that did not take part is empty. */
  readonly groups: readonly string[]
}

export interface RegexOptions {
  readonly isExtended: boolean
  readonly ignoresCase?: boolean
  readonly isMultiline?: boolean
  /** The match must be a whole word or the whole text, as with grep's `-w` and `-x`. */
  readonly extent?: 'word' | 'text' | undefined
}

/** A state of the automaton. `atom` matches one character, or asserts something about a position. */
type State =
  | { readonly kind: 'test'; readonly atom: RegExp; readonly next: State }
  | { readonly kind: 'mark'; readonly slot: number; readonly next: State }
  | { readonly kind: 'choice'; readonly options: State[] }
  | { readonly kind: 'end' }
/** Builds the states of a subexpression in front of its successor. */
type Piece = (next: State) => State

const MAX_ATOMS = 100_000
const TOKEN = /\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\?\{\d*,?\d*\\?\}|\\?./gsu
const ALNUM = String.raw`\p{Alphabetic}\p{Nd}`
const WORD = `[${ALNUM}_]`
const BLANK = String.raw` \t\u1680\u2000-\u2006\u2008-\u200a\u205f\u3000`
const SPACE = String.raw`${BLANK}\n-\r\u2028\u2029`
const CLASSES: Readonly<Record<string, string>> = {
  alnum: ALNUM,
  alpha: String.raw`\p{Alphabetic}`,
  blank: BLANK,
  cntrl: String.raw`\p{Cc}`,
  digit: '0-9',
  graph: String.raw`\p{L}\p{M}\p{N}\p{P}\p{S}`,
  lower: String.raw`\p{Lowercase}`,
  print: String.raw`\P{Cc}`,
  punct: String.raw`\p{P}\p{S}`,
  space: SPACE,
  upper: String.raw`\p{Uppercase}`,
  xdigit: '0-9A-Fa-f',
}
const ATOMS: Readonly<Record<string, string>> = {
  '.': '[^]',
  '\\w': WORD,
  '\\W': `[^${ALNUM}_]`,
  '\\s': `[${SPACE}]`,
  '\\S': `[^${SPACE}]`,
  '\\<': `(?<!${WORD})(?=${WORD})`,
  '\\>': `(?<=${WORD})(?!${WORD})`,
  '\\b': `(?<!${WORD})(?=${WORD})|(?<=${WORD})(?!${WORD})`,
  '\\B': `(?<=${WORD})(?=${WORD})|(?<!${WORD})(?!${WORD})`,
  '\\`': '^',
  "\\'": '$',
}
const EXTENTS = { word: [`(?<!${WORD})`, `(?!${WORD})`], text: ['^', '$'] } as const
const REPEATS: Readonly<Record<string, string>> = { '*': '{0,}', '+': '{1,}', '?': '{0,1}' }

export class PosixRegex {
  readonly #source: string
  readonly #options: RegexOptions
  /** In extended syntax. */
  readonly #tokens: string[]
  readonly #start: State
  #groupCount = 0
  #atomCount = 0

  /** Throws `UnsupportedCall`. */
  constructor(source: string, options: RegexOptions) {
    this.#source = source
    this.#options = options
    this.#tokens = options.isExtended ? (source.match(TOKEN) ?? []) : toExtended(source)

    const [before, after] = options.extent === undefined ? [] : EXTENTS[options.extent]
    const whole = sequence([this.#test(before), this.#group(), this.#test(after)])
    if (this.#tokens.length > 0) this.#reject()
    this.#start = whole({ kind: 'end' })
  }

  /** GNU's matcher works on bytes unless the expression needs the properties of characters. */
  get mayMatchInsideCharacters(): boolean {
    const needsCharacters = /\[\^|\[[^\]]*(:\]|.-[^\]])|\\[bBsSwW<>]/.test(this.#source)
    return (
      !needsCharacters && this.#options.ignoresCase !== true && this.find('\0\0', 1)?.start === 1
    )
  }

  /** The first match that starts at or after `from`. It visits each choice once per position. */
  find(text: string, from = 0): Match | null {
    const visited = new Map<State, Set<number>>()
    for (let start = from; start <= text.length; start += 1) {
      const marks = findLongest(this.#start, text, start, visited)
      if (marks === null) continue

      const groups = Array.from({ length: this.#groupCount }, (_, group) =>
        text.slice(marks[2 * group] ?? 0, marks[2 * group + 1] ?? 0),
      )
      return { start, end: marks[1] ?? start, groups }
    }
    return null
  }

  /** An empty match directly after another match does not count. */
  *findAll(text: string): Generator<Match> {
    let previousEnd = -1
    let match = this.find(text)
    while (match !== null) {
      const { start, end } = match
      if (end > previousEnd) yield match

      previousEnd = end
      const width = (text.codePointAt(end) ?? 0) > 0xffff ? 2 : 1
      match = this.find(text, end > start ? end : end + width)
    }
  }

  #group(): Piece {
    const slot = 2 * this.#groupCount
    this.#groupCount += 1

    const branches: Piece[][] = [[]]
    const closing = slot === 0 ? null : ')'
    while (this.#tokens.length > 0 && this.#tokens[0] !== closing) {
      const token = this.#tokens.shift() ?? ''
      if (token === '|') branches.push([])
      else branches.at(-1)?.push(this.#repeated(this.#atom(token)))
    }

    return (next) => {
      const close: State = { kind: 'mark', slot: slot + 1, next }
      const options = branches.map((pieces) => sequence(pieces)(close))
      return { kind: 'mark', slot, next: { kind: 'choice', options } }
    }
  }

  #atom(token: string): Piece {
    if (token === '(') {
      const group = this.#group()
      return this.#tokens.shift() === ')' ? group : this.#reject()
    }

    const { isMultiline = false } = this.#options
    if (token === '^') return this.#test(isMultiline ? '(?<![^\\n])' : '^')
    if (token === '$') return this.#test(isMultiline ? '(?![^\\n])' : '$')
    if (/^(\\[1-9]?|[[*+?]|\[:\w+:\])$/.test(token)) this.#reject()
    if (token.startsWith('[')) return this.#test(this.#translateSet(token))
    return this.#test(ATOMS[token] ?? escape(token.replaceAll(/\\(.)/gs, '$1')))
  }

  #repeated(piece: Piece): Piece {
    const [token = ''] = this.#tokens
    const [, min, comma, max] = /^\{(\d*)(,?)(\d*)\}$/.exec(REPEATS[token] ?? token) ?? []
    if (min === undefined) return piece

    this.#tokens.shift()
    const optionalCount = comma === '' ? 0 : Number(max || Infinity) - Number(min)
    if (optionalCount < 0 || Number(min) > MAX_ATOMS) this.#reject()
    return this.#repeated(repeat(piece, Number(min), optionalCount))
  }

  #translateSet(token: string): string {
    const [, negation = '', members = ''] = /^\[(\^?)(.*)\]$/s.exec(token) ?? []
    if (/\[([.=]).\1/.test(members)) this.#reject()

    const translated = members.replaceAll(/\[:(\w+):\]|[^-]/gsu, (member, name?: string) =>
      name === undefined ? escape(member) : (CLASSES[name] ?? this.#reject()),
    )
    return `[${negation}${translated}]`
  }

  #test(source = ''): Piece {
    const atom = new RegExp(source, this.#options.ignoresCase === true ? 'iuy' : 'uy')
    return (next) => {
      this.#atomCount += 1
      return this.#atomCount > MAX_ATOMS ? this.#reject() : { kind: 'test', atom, next }
    }
  }

  #reject(): never {
    throw new UnsupportedCall(`the regular expression ${this.#source} is invalid or not supported`)
  }
}

/** An extended expression that matches the text literally. */
export function quoteRegex(text: string): string {
  return text.replaceAll(/[$()*+.?[\\^{|}]/g, '\\$&')
}

/** A basic expression escapes its operators, and has `*`, `^` and `$` as text in some places. */
function toExtended(source: string): string[] {
  const tokens: string[] = source.match(TOKEN) ?? []
  return tokens.map((token, index) => {
    const isFirst = (at: number): boolean => at === 0 || /^\\[(|]$/.test(tokens[at - 1] ?? '')
    const lacksOperand = isFirst(index) || (tokens[index - 1] === '^' && isFirst(index - 1))
    if (/^\\[(){|+?]/.test(token)) return token.replaceAll('\\', '')

    const isText =
      /^[(){|+?]/.test(token) ||
      (token === '*' && lacksOperand) ||
      (token === '^' && !isFirst(index)) ||
      (token === '$' && !/^\\[)|]$/.test(tokens[index + 1] ?? '\\)'))
    return isText ? `\\${token}` : token
  })
}

function escape(text: string): string {
  return text.replaceAll(/\W/gu, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`)
}

function sequence(pieces: readonly Piece[]): Piece {
  return (next) => pieces.reduceRight((state, piece) => piece(state), next)
}

function repeat(piece: Piece, requiredCount: number, optionalCount: number): Piece {
  return (next) => {
    let state = next
    if (optionalCount === Infinity) {
      state = { kind: 'choice', options: [] }
      state.options.push(piece(state), next)
    } else {
      for (let count = 0; count < optionalCount; count += 1)
        state = { kind: 'choice', options: [piece(state), next] }
    }
    return sequence(Array.from({ length: requiredCount }, () => piece))(state)
  }
}

/** Returns the start and end of each group. Among matches of equal length, the first path wins. */
function findLongest(
  first: State,
  text: string,
  start: number,
  visited: Map<State, Set<number>>,
): readonly number[] | null {
  const paths: (readonly [State, number, readonly number[]])[] = [[first, start, []]]
  let longest: readonly number[] | null = null

  for (let path = paths.pop(); path !== undefined; path = paths.pop()) {
    const [state, position, marks] = path
    if (state.kind === 'end') {
      if (position > (longest?.[1] ?? -1)) longest = marks
    } else if (state.kind === 'mark') {
      paths.push([state.next, position, Object.assign([...marks], { [state.slot]: position })])
    } else if (state.kind === 'test') {
      state.atom.lastIndex = position
      if (state.atom.test(text)) paths.push([state.next, state.atom.lastIndex, marks])
    } else if (visited.get(state)?.has(position) !== true) {
      visited.set(state, (visited.get(state) ?? new Set<number>()).add(position))
      for (const option of state.options.toReversed()) paths.push([option, position, marks])
    }
  }
  return longest
}
