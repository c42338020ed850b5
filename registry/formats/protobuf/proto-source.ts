// Prepares .proto text for the parser of protobufjs, which loses parts that a registry must return:
// it rounds 64-bit values, drops \u escapes, repeated options and `public`, and does not tell an
// enum constant from a string. So strings reach it in hexadecimal, and options as placeholders.
// This pass also enforces the limits, and rejects input that the library would silently ignore.
import { checkSchemaDepth, InvalidSchemaError } from '../schema-format.ts'
import { excerpt, type Option, type ProtoFile } from './model.ts'
import { OptionReader, STRING_PREFIX } from './option-reader.ts'

/** Precedes the path of a public import. */
export const PUBLIC_PREFIX = '+'

/** The value of the placeholder option `oN` is the Nth annotation. */
export interface Annotation {
  readonly options: Option[]
  /** Marks a statement with this many ranges or names. The library merges such statements. */
  readonly ranges?: { readonly keyword: string; readonly count: number }
  /** Marks the first field of an `extend` block. The library keeps only the fields. */
  readonly startsExtend?: boolean
}

/** The blocks that each block can contain. */
const NESTED_BLOCKS: Readonly<Record<string, readonly string[]>> = {
  file: ['message', 'enum', 'extend', 'service'],
  message: ['message', 'enum', 'extend', 'oneof'],
  service: ['rpc'],
}
const MAX_DECLARATION_TOKENS = 1024
const MAX_STATEMENTS = 25_000
const MAX_WIDTH = 2000

/** Bounds the time for a schema and its imports, because the library is quadratic in fields. */
export class ParseBudget {
  #statements = 0
  #remaining = MAX_WIDTH ** 2

  countStatement(): void {
    this.#statements += 1
    if (this.#statements <= MAX_STATEMENTS) return
    throw new InvalidSchemaError(`The schema has more than ${MAX_STATEMENTS} statements`)
  }

  countBlock({ keyword, members, ranges }: Block): void {
    this.#remaining -= members * (ranges + (keyword === 'message' ? members : 0))
    if (this.#remaining >= 0) return
    throw new InvalidSchemaError(
      `The schema has too many fields: the limit is one message with ${MAX_WIDTH} fields, ` +
        `100 messages with ${MAX_WIDTH / 10} fields each, and so on`,
    )
  }
}

interface Block {
  readonly keyword: string
  readonly name: string
  readonly namesByNumber: Map<string, string>
  members: number
  ranges: number
}

/** The constructor throws `InvalidSchemaError`. */
export class ProtoSource {
  /** Has the same line numbers as the original. */
  text = ''
  syntax: ProtoFile['syntax'] = null
  readonly annotations: Annotation[] = []
  readonly #reader: OptionReader
  readonly #blocks: Block[] = []
  #line = 1

  constructor(text: string, budget: ParseBudget) {
    const reader = (this.#reader = new OptionReader(text))
    while (reader.peek() !== null || this.#blocks.length > 0) {
      const parent = this.#blocks.at(-1)?.keyword ?? 'file'
      if (reader.accept(';')) continue
      if (parent !== 'file' && reader.accept('}')) {
        const block = this.#blocks.pop() as Block
        if (parent === 'extend' && block.members === 0) throw reader.error('"extend" needs a field')
        budget.countBlock(block)
        this.#write('}')
        continue
      }
      budget.countStatement()
      if (reader.accept('option')) {
        this.#write(`option ${this.#annotate({ options: [reader.option()] })};`)
        reader.expect(';')
      } else if (this.text === '' && reader.accept('syntax')) this.#copySyntax()
      else this.#copyDeclaration(parent)
    }
  }

  #write(text: string): void {
    this.text += `${'\n'.repeat(this.#reader.line - this.#line)}${text} `
    this.#line = this.#reader.line
  }

  #annotate(annotation: Annotation): string {
    return `o${this.annotations.push(annotation) - 1} = 0`
  }

  #copySyntax(): void {
    this.#reader.expect('=')
    const syntax = this.#reader.string().toString()
    if (syntax !== 'proto2' && syntax !== 'proto3') {
      throw this.#reader.error(`expected syntax "proto2" or "proto3" but found ${excerpt(syntax)}`)
    }
    this.syntax = syntax
    this.#write(`syntax = "${syntax}"`)
    this.#reader.expect(';')
    this.#write(';')
  }

  /** Copies up to and including the semicolon or opening brace. */
  #copyDeclaration(parent: string): void {
    const reader = this.#reader
    const keyword = reader.peek() ?? ''
    this.#checkKeyword(keyword, parent)
    const hasRanges = keyword === 'reserved' || (keyword === 'extensions' && parent === 'message')
    const words: string[] = []
    while (!['{', '}', '[', ';', null].includes(reader.peek())) {
      if (!hasRanges && words.length > MAX_DECLARATION_TOKENS) throw reader.unexpected('";"')
      const word = reader.next()
      words.push(word)
      this.#write(
        keyword === 'import' && words.length === 2 ? this.#importWord(word) : unmask(word),
      )
    }
    if (reader.peek() === '{') return this.#openBlock(words, parent)
    if (words.length === 2 && /^(?:message|enum|extend|service|oneof)$/.test(keyword)) {
      throw reader.unexpected('"{"')
    }
    const options = keyword === 'reserved' ? [] : reader.trailingOptions()
    reader.expect(';')
    const owner = this.#blocks.at(parent === 'oneof' ? -2 : -1)
    if (hasRanges && owner !== undefined) {
      const count = words.filter((word) => word === ',').length + 1
      owner.ranges += count
      return this.#write(`; option ${this.#annotate({ options, ranges: { keyword, count } })};`)
    }
    const startsExtend = parent === 'extend' && owner?.members === 0
    if (owner !== undefined) addMember(owner, words)
    const isAnnotated = options.length > 0 || startsExtend
    this.#write(isAnnotated ? `[${this.#annotate({ options, startsExtend })}];` : ';')
  }

  #checkKeyword(keyword: string, parent: string): void {
    const reader = this.#reader
    if (parent === 'file' && keyword === 'syntax') throw reader.error('"syntax" must come first')
    if (
      (parent === 'file' && keyword === 'edition') ||
      (parent !== 'enum' && (keyword === 'export' || keyword === 'local'))
    ) {
      throw reader.error('editions are not supported; use syntax "proto2" or "proto3"')
    }
    if (parent === 'oneof' && ['optional', 'required', 'repeated'].includes(keyword)) {
      throw reader.error(`a oneof field cannot be ${keyword}`)
    }
  }

  #importWord(word: string): string {
    if (word === 'option') throw this.#reader.error('option imports are not supported')
    // The library joins adjacent strings.
    return word === 'public' ? `"${PUBLIC_PREFIX}"` : word === 'weak' ? '' : unmask(word)
  }

  #openBlock(words: readonly string[], parent: string): void {
    const [keyword = '', name = ''] = words
    if (NESTED_BLOCKS[parent]?.includes(keyword) !== true) {
      throw words.includes('group')
        ? this.#reader.error('groups are not supported; use a nested message')
        : this.#reader.error(`unexpected block ${excerpt(`${keyword} {`.trim())}`)
    }
    this.#blocks.push({ keyword, name, namesByNumber: new Map(), members: 0, ranges: 0 })
    if (keyword === 'message') checkSchemaDepth(this.#blocks.length)
    this.#write(this.#reader.next())
    // The library cannot see the real option, so validation.ts checks aliases.
    if (keyword === 'enum') this.#write('option allow_alias = true;')
  }
}

function unmask(word: string): string {
  // The oneof of an optional field is named after the field, with one more underscore.
  if (word === '__proto__' || word === '_proto__') {
    throw new InvalidSchemaError(`The name ${word} is not supported; choose another name`)
  }
  return word.startsWith(STRING_PREFIX) ? `"${word.slice(1)}"` : word
}

/** The library also rejects a duplicate number, but does not name the fields. */
function addMember(block: Block, words: readonly string[]): void {
  const [name = '', equals, number = ''] = words.slice(-3)
  block.members += 1
  if (block.keyword !== 'message' || equals !== '=') return
  const other = block.namesByNumber.get(number)
  if (other !== undefined) {
    const reason = `${block.name} uses field number ${number} for both ${other} and ${name}`
    throw new InvalidSchemaError(reason.slice(0, 1000))
  }
  block.namesByNumber.set(number, name)
}
