// Implements GNU sed. The interpreter's sed differs in its patterns, hold space and line breaks.
import { posix } from 'node:path'
import { linesOf, MAX_OUTPUT_BYTES, type CommandCall, type Output } from './command.ts'
import { reject } from './library-utilities.ts'
import type { PosixRegex } from './posix-regex.ts'
import { SedParser, type SedAddress, type Instruction } from './sed-script.ts'
import { Operands, parseOptions } from './text-operands.ts'

/** The last line of the input may lack its line break, and the output then lacks it too. */
interface Space {
  readonly text: string
  readonly hasBreak: boolean
}

/** After an instruction: the index of the next one, or how the cycle ends. */
type Step = number | 'print' | 'delete'

const OPTIONS = `n:quiet silent E:regexp-extended r:r s:separate u:unbuffered z:null-data i:in-place
  follow-symlinks e:expression= f:file=`
/** Without reading a line. */
const MAX_JUMPS = 100_000
const UNREADABLE_INPUT = 2
/** The width at which `l` wraps, without its backslash. */
const LIST_WIDTH = 69
const LIST_ESCAPES = '\\\x07\b\f\n\r\t\v'

export async function sed(call: CommandCall): Promise<Output> {
  const args = call.args.flatMap((arg) => {
    const [, letters, suffix] = /^-([nErsuz]*)i(.+)/.exec(arg) ?? []
    return suffix === undefined ? arg : [`-${letters}s`, `--in-place=${suffix}`]
  })
  const { options, positionals } = parseOptions('sed', args, OPTIONS)

  const operands = new Operands('sed', call)
  const given = options.has('e') || options.has('f') ? [] : positionals.splice(0, 1)
  const loaded = (options.get('f') ?? []).map((path) => operands.read(path))
  const script = [...given, ...(options.get('e') ?? []), ...loaded].join('\n')
  const editor = new Editor(new SedParser(script, options.has('E') || options.has('r')).parse(), {
    isQuiet: options.has('n') || options.has('silent') || /^#n(\n|$)/.test(script),
    separator: options.has('z') ? '\0' : '\n',
    readFile: (path) => new Operands('sed', call).read(path) ?? '',
  })

  const suffix = options.get('i')?.at(-1)
  const paths = positionals.length > 0 ? positionals : ['-']
  const isSeparate = suffix !== undefined || options.has('s')
  const write = (path: string, text: string): Promise<void> =>
    call.shell.files.writeFile(posix.resolve(call.cwd, path), Buffer.from(text))

  let stdout = ''
  for (const batch of isSeparate ? paths.map((path) => [path]) : [paths]) {
    const texts = batch.flatMap((path) => operands.read(path) ?? [])
    if (texts.length === 0 || editor.exitCode !== null) continue

    const edited = operands.checkOutput(editor.edit(texts, batch))
    if (suffix) await write(batch.join() + suffix, texts.join())
    if (suffix === undefined) stdout += edited
    else await write(batch.join(), edited)
  }
  for (const [path, text] of editor.written) await write(path, text)

  const { errors } = operands
  return { exitCode: errors ? UNREADABLE_INPUT : (editor.exitCode ?? 0), stdout, stderr: errors }
}

interface EditorOptions {
  readonly isQuiet: boolean
  readonly separator: string
  readonly readFile: (path: string) => string
}

class Editor {
  /** Set by `q` and `Q`. */
  exitCode: number | null = null
  /** The output of `w`, by path. */
  readonly written = new Map<string, string>()
  readonly #instructions: readonly Instruction[]
  readonly #options: EditorOptions
  /** The line at which each range began, or null after it has ended. */
  readonly #ranges = new Map<Instruction, number | null>()
  /** The lines that `R` has yet to read, by path. */
  readonly #unread = new Map<string, string[]>()
  #paths: readonly string[] = []
  #lines: readonly Space[] = []
  #lineNumber = 0
  #pattern: Space = { text: '', hasBreak: true }
  #hold: Space = { text: '', hasBreak: true }
  #lastRegex: PosixRegex | null = null
  #hasReplaced = false
  #jumps = 0
  #output = ''
  #lacksBreak = false
  /** The text of `a` and `r`, which follows the current line. */
  #appended = ''

  constructor(instructions: readonly Instruction[], options: EditorOptions) {
    this.#instructions = instructions
    this.#options = options
    for (const { name, argument } of instructions) {
      if (name === 'w' && argument !== '/dev/stdout') this.written.set(argument, '')
    }
  }

  /** Treats the texts as one stream. */
  edit(texts: readonly string[], paths: readonly string[]): string {
    this.#paths = paths
    this.#lines = texts.flatMap((content) => {
      const pieces = content.split(this.#options.separator)
      const lines = pieces.map((text, index) => ({ text, hasBreak: index < pieces.length - 1 }))
      return content === '' || pieces.at(-1) === '' ? lines.slice(0, -1) : lines
    })
    this.#lineNumber = 0
    this.#output = ''
    this.#lacksBreak = false
    this.#ranges.clear()

    while (this.exitCode === null && !this.#isAtEnd()) {
      this.#pattern = this.#readLine()
      this.#hasReplaced = false

      let step: Step = 0
      while (typeof step === 'number') step = this.#step(step)
      if (step === 'print' && !this.#options.isQuiet) this.#print(this.#pattern)
      if (step === 'print' && this.exitCode !== null) this.#write('')
    }

    this.#flush()
    return this.#output
  }

  #step(index: number): Step {
    const instruction = this.#instructions[index]
    if (instruction === undefined) return 'print'

    const { name, target = index } = instruction
    if (this.#selects(instruction) === instruction.isNegated)
      return (name === '{' ? target : index) + 1

    const next = this.#execute(instruction) ?? index + 1
    if (typeof next === 'number' && next <= index) this.#jumps += 1
    if (this.#jumps > MAX_JUMPS) reject('sed', 'over 100,000 branches on one line')
    if (this.#output.length + this.#pattern.text.length > MAX_OUTPUT_BYTES)
      reject('sed', 'over 32 MiB of text')
    return next
  }

  /** Returns nothing if the next instruction follows. */
  #execute(instruction: Instruction): Step | undefined {
    const { name, argument, target } = instruction
    const { separator, isQuiet } = this.#options
    const pattern = this.#pattern

    switch (name) {
      case 'b':
        return target
      case 'c':
        if (typeof this.#ranges.get(instruction) !== 'number') this.#write(`${argument}\n`)
        return 'delete'
      case 'd':
        return 'delete'
      case 'D':
        if (!pattern.text.includes(separator)) return 'delete'
        this.#setText(pattern.text.slice(pattern.text.indexOf(separator) + 1))
        this.#flush()
        return 0
      case 'n':
      case 'N':
        if (this.#isAtEnd()) return 'print'
        if (name === 'n' && !isQuiet) this.#print(pattern)
        this.#pattern = name === 'n' ? this.#readLine() : this.#join(pattern, this.#readLine())
        return undefined
      case 'q':
      case 'Q':
        this.exitCode = Number(argument)
        if (name === 'Q') this.#appended = ''
        return name === 'q' ? 'print' : 'delete'
      case 't':
      case 'T': {
        const branches = this.#hasReplaced === (name === 't')
        this.#hasReplaced = false
        return branches ? target : undefined
      }
      default:
        this.#changeSpaces(instruction)
        this.#emit(instruction)
        return undefined
    }
  }

  #changeSpaces(instruction: Instruction): void {
    const { name } = instruction
    const pattern = this.#pattern
    const hold = this.#hold

    if (name === 'g' || name === 'x') this.#pattern = hold
    if (name === 'h' || name === 'x') this.#hold = pattern
    if (name === 'G') this.#pattern = this.#join(pattern, hold)
    if (name === 'H') this.#hold = this.#join(hold, pattern)
    if (name === 's') this.#substitute(instruction)
    if (name === 'y') this.#setText(transliterate(pattern.text, instruction))
    if (name === 'z') this.#setText('')
  }

  #emit({ name, argument }: Instruction): void {
    const pattern = this.#pattern
    if (name === '=') this.#write(`${this.#lineNumber}\n`)
    if (name === 'i') this.#write(`${argument}\n`)
    if (name === 'a') this.#appended += `${argument}\n`
    if (name === 'r') this.#appended += this.#options.readFile(argument)
    if (name === 'R') this.#appended += this.#takeLine(argument)
    if (name === 'l') this.#write(listBytes(pattern.text))
    if (name === 'F' && this.#paths.length > 1) reject('sed', 'F with several files')
    if (name === 'F') this.#write(`${this.#paths.join()}\n`)
    if (!'pPw'.includes(name)) return

    const file = this.written.get(argument)
    const end = name === 'P' ? pattern.text.indexOf(this.#options.separator) : -1
    if (file !== undefined) this.written.set(argument, file + this.#format(pattern))
    else this.#print(end < 0 ? pattern : { text: pattern.text.slice(0, end), hasBreak: true })
  }

  #takeLine(path: string): string {
    const lines = this.#unread.get(path) ?? linesOf(this.#options.readFile(path))
    this.#unread.set(path, lines)
    return lines.shift() ?? ''
  }

  #selects(instruction: Instruction): boolean {
    const { first, last } = instruction
    if (first === undefined || last === undefined) return first === undefined || this.#isAt(first)

    // A range with a line number begins even if that line was skipped, but only once.
    const line = this.#lineNumber
    const isNumbered = first.kind === 'line' && first.step === 0
    const start = this.#ranges.get(instruction) ?? null
    const begins = (): boolean =>
      isNumbered ? line >= first.line && !this.#ranges.has(instruction) : this.#isAt(first)
    if (start === null && !begins()) return false

    if (last.kind === 'regex') {
      const mayEnd = start !== null || (isNumbered && first.line === 0)
      this.#ranges.set(instruction, mayEnd && this.#isAt(last) ? null : line)
      return true
    }

    const end =
      last.kind === 'last'
        ? this.#lines.length
        : last.kind === 'line'
          ? last.line
          : (start ?? line) + last.count
    this.#ranges.set(instruction, line >= end ? null : (start ?? line))
    return line <= end || last.kind !== 'line' || (start === null && this.#isAt(first))
  }

  #isAt(address: SedAddress): boolean {
    if (address.kind === 'regex') return this.#use(address.regex).find(this.#pattern.text) !== null
    if (address.kind !== 'line') return this.#isAtEnd()

    const distance = this.#lineNumber - address.line
    return distance === 0 || (distance > 0 && distance % address.step === 0)
  }

  #substitute({ regex = null, replacement = '', argument: flags }: Instruction): void {
    const { text } = this.#pattern
    let skipped = Number(/\d+/.exec(flags)?.[0] ?? 1) - 1
    let result = ''
    let position: number | null = null

    const search = this.#use(regex)
    for (const { start, end, groups } of search.findAll(text)) {
      skipped -= 1
      if (skipped < 0) {
        result += text.slice(position ?? 0, start) + expandReplacement(replacement, groups)
        position = end
        if (!flags.includes('g')) break
      }

      // After an empty match, some versions of GNU's sed continue in the middle of a character.
      if (text.charCodeAt(end) > 0x7f && replacement !== '' && search.mayMatchInsideCharacters)
        reject('sed', 'an empty match before a character outside ASCII')
    }
    if (position === null) return

    this.#hasReplaced = true
    this.#setText(result + text.slice(position))
    if (flags.includes('p')) this.#print(this.#pattern)
  }

  #use(regex: PosixRegex | null): PosixRegex {
    this.#lastRegex = regex ?? this.#lastRegex
    return this.#lastRegex ?? reject('sed', 'an empty first pattern')
  }

  #isAtEnd(): boolean {
    return this.#lineNumber >= this.#lines.length
  }

  #readLine(): Space {
    this.#flush()
    this.#jumps = 0
    this.#lineNumber += 1
    return this.#lines[this.#lineNumber - 1] ?? this.#pattern
  }

  #setText(text: string): void {
    this.#pattern = { ...this.#pattern, text }
  }

  #join(start: Space, end: Space): Space {
    return { ...end, text: start.text + this.#options.separator + end.text }
  }

  #format({ text, hasBreak }: Space): string {
    return hasBreak ? text + this.#options.separator : text
  }

  #print(space: Space): void {
    this.#write(this.#format(space))
    this.#lacksBreak = !space.hasBreak
  }

  #write(text: string): void {
    this.#output += this.#lacksBreak ? this.#options.separator + text : text
    this.#lacksBreak = false
  }

  #flush(): void {
    if (this.#appended !== '') this.#write(this.#appended)
    this.#appended = ''
  }
}

function listBytes(text: string): string {
  const rows: string[] = []
  let row = ''
  for (const byte of Buffer.from(text)) {
    const character = String.fromCharCode(byte)
    const letter = '\\abfnrtv'[LIST_ESCAPES.indexOf(character)]
    const isPlain = letter === undefined && /[ -~]/.test(character)
    const piece = isPlain ? character : `\\${letter ?? byte.toString(8).padStart(3, '0')}`

    if (row.length + piece.length > LIST_WIDTH) {
      rows.push(`${row}\\\n`)
      row = ''
    }
    row += piece
  }
  return `${rows.join('')}${row}$\n`
}

function transliterate(text: string, { argument, replacement = '' }: Instruction): string {
  const from = Array.from(argument)
  const to = Array.from(replacement)
  return Array.from(text, (character) => to[from.indexOf(character)] ?? character).join('')
}

/** `\U` and `\L` change the case until `\E`, and `\u` and `\l` that of one character. */
function expandReplacement(replacement: string, groups: readonly string[]): string {
  let lasting = 'E'
  let once = 'E'
  return replacement.replaceAll(/\\(.)|&|[^\\&]+/gs, (token, escaped: string = '') => {
    if (/[ULE]/.test(escaped)) lasting = escaped
    if (/[ul]/.test(escaped)) once = escaped.toUpperCase()
    if (/[ULEul]/.test(escaped)) return ''

    const isGroup = token === '&' || /\d/.test(escaped)
    const text = isGroup ? (groups[Number(escaped)] ?? reject('sed', token)) : escaped || token
    const result = changeCase(text, lasting).replace(/^./su, (first) => changeCase(first, once))
    if (text !== '') once = 'E'
    return result
  })
}

function changeCase(text: string, mode: string): string {
  if (mode === 'U') return text.replaceAll(/[^ß]+/g, (part) => part.toUpperCase())
  return mode === 'L' ? text.toLowerCase() : text
}
