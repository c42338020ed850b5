// Parses .proto text from the tokens of protobufjs. The library's own parser rejects files that
// Confluent accepts, and loses parts that a registry must return: it rounds 64-bit values, and
// drops \u escapes, repeated options and `public`.
import { checkSchemaDepth, InvalidSchemaError } from '../schema-format.ts'
import { EDITIONS, isEdition, isFeature } from './features.ts'
import {
  createEnum,
  createField,
  createFile,
  createMessage,
  excerpt,
  mapEntryName,
  MAX_ENUM_NUMBER,
  MAX_FIELD_NUMBER,
  type ProtoContainer,
  type Enum,
  type Extend,
  type ProtoField,
  type Label,
  type ProtoMessage,
  type MethodType,
  type Oneof,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
  type ProtoService,
} from './model.ts'
import { TokenReader } from './token-reader.ts'

const MAX_STATEMENTS = 25_000

/** Bounds the size of a schema and its imports. */
export class ParseBudget {
  #statements = 0

  countStatement(): void {
    this.#statements += 1
    if (this.#statements <= MAX_STATEMENTS) return
    throw new InvalidSchemaError(`The schema has more than ${MAX_STATEMENTS} statements`)
  }
}

/** Does not resolve types. Throws `InvalidSchemaError`. */
export function parseProto(text: string, budget = new ParseBudget()): ProtoFile {
  return new ProtoParser(text, budget).parseFile()
}

/** Map entries and groups come last, as in Confluent's descriptors, so they shift no message index. */
function moveInlineTypesLast({ messages }: ProtoContainer): void {
  const rank = ({ mapEntry, isGroup }: ProtoMessage): number => Number(mapEntry !== null || isGroup)
  messages.sort((a, b) => rank(a) - rank(b))
}

class ProtoParser {
  readonly #file = createFile()
  readonly #tokens: TokenReader
  readonly #budget: ParseBudget
  #depth = 0

  constructor(text: string, budget: ParseBudget) {
    this.#tokens = new TokenReader(text)
    this.#budget = budget
  }

  parseFile(): ProtoFile {
    const [file, tokens] = [this.#file, this.#tokens]
    let isFirst = true
    while (tokens.peek() !== null) {
      if (tokens.accept(';')) continue
      this.#statement(file.options, () => {
        if (tokens.peek() === 'syntax' || tokens.peek() === 'edition') this.#syntax(isFirst)
        else if (tokens.accept('import')) this.#import()
        else if (tokens.accept('service')) file.services.push(this.#service())
        else if (tokens.accept('package')) {
          file.fullName = tokens.dottedName()
          tokens.expect(';')
        } else if (!this.#acceptDeclaration(file)) throw tokens.unexpected('a declaration')
      })
      isFirst = false
    }
    moveInlineTypesLast(file)
    return file
  }

  /** Adds an option to `options`, or has `readOther` read any other statement. */
  #statement(options: Option[] | null, readOther: () => void): void {
    this.#budget.countStatement()
    if (options === null || !this.#tokens.accept('option')) return readOther()
    options.push(this.#tokens.option())
    this.#tokens.expect(';')
  }

  #block(options: Option[] | null, readOther: () => void): void {
    this.#tokens.expect('{')
    while (!this.#tokens.accept('}')) {
      if (this.#tokens.peek() === null) throw this.#tokens.unexpected('"}"')
      if (!this.#tokens.accept(';')) this.#statement(options, readOther)
    }
  }

  #syntax(isFirst: boolean): void {
    const tokens = this.#tokens
    const keyword = tokens.next()
    if (!isFirst) throw tokens.error(`"${keyword}" must come first`)
    tokens.expect('=')
    const text = tokens.string().toString()
    const choices = keyword === 'syntax' ? (['proto2', 'proto3'] as const) : EDITIONS
    this.#file.syntax = choices.find((choice) => choice === text) ?? null
    if (this.#file.syntax === null) {
      throw tokens.error(
        `expected ${keyword} "${choices.join('" or "')}" but found ${excerpt(text)}`,
      )
    }
    tokens.expect(';')
  }

  #import(): void {
    const tokens = this.#tokens
    const modifier = tokens.acceptAny('public', 'weak', 'option')
    if (modifier === 'option' && this.#file.syntax !== '2024') {
      throw tokens.error('"import option" requires edition 2024')
    }
    const path = tokens.string().toString()
    this.#file.imports.push({ path, modifier: modifier === 'weak' ? null : modifier })
    tokens.expect(';')
  }

  /** Reads a message, an enum or an `extend` block, if one follows. */
  #acceptDeclaration(parent: ProtoContainer): boolean {
    const tokens = this.#tokens
    const visibility = this.#file.syntax === '2024' ? tokens.acceptAny('export', 'local') : null
    if (tokens.accept('message')) {
      parent.messages.push({ ...this.#message(tokens.name()), visibility })
    } else if (tokens.accept('enum')) parent.enums.push({ ...this.#enum(), visibility })
    else if (visibility !== null) throw tokens.unexpected('"message" or "enum"')
    else if (tokens.accept('extend')) {
      const extend: Extend = { typeName: tokens.dottedName(), fields: [], extendee: null }
      this.#block(null, () => extend.fields.push(this.#field(parent, null)))
      parent.extends.push(extend)
    } else return false
    return true
  }

  #message(name: string): ProtoMessage {
    const tokens = this.#tokens
    const message = createMessage(name, this.#file)
    checkSchemaDepth(++this.#depth)
    this.#block(message.options, () => {
      if (tokens.accept('reserved')) message.reserved.push(this.#reserved(MAX_FIELD_NUMBER))
      else if (tokens.accept('extensions')) {
        const ranges = tokens.separated(() => this.#range(MAX_FIELD_NUMBER))
        message.extensionRanges.push({ ranges, options: tokens.trailingOptions() })
        tokens.expect(';')
      } else if (tokens.accept('oneof')) {
        const oneof: Oneof = { name: tokens.name(), fields: [], options: [] }
        this.#block(oneof.options, () => message.fields.push(this.#field(message, oneof)))
        message.oneofs.push(oneof)
      } else if (!this.#acceptDeclaration(message)) message.fields.push(this.#field(message, null))
    })
    this.#depth -= 1
    moveInlineTypesLast(message)
    return message
  }

  #field(parent: ProtoContainer, oneof: Oneof | null): ProtoField {
    const tokens = this.#tokens
    const label = tokens.acceptAny('optional', 'required', 'repeated')
    const typeName = tokens.dottedName()
    if (typeName === 'map' && tokens.accept('<')) {
      if (label === null && oneof === null) return this.#mapField(parent)
      throw tokens.error(`a map field cannot be ${label ?? 'in a oneof'}`)
    }
    this.#checkLabel(label, oneof)
    const declared = { ...this.#numbered(), label, typeName, oneof }
    if (typeName !== 'group' || tokens.peek() !== '{') {
      tokens.expect(';')
      return createField(declared)
    }
    if (isEdition(this.#file))
      throw tokens.error('editions have no groups; use features.message_encoding')
    parent.messages.push({ ...this.#message(declared.name), isGroup: true })
    const name = declared.name.toLowerCase()
    return createField({ ...declared, name, typeName: declared.name, isGroup: true })
  }

  #checkLabel(label: Label | null, oneof: Oneof | null): void {
    const tokens = this.#tokens
    if (oneof !== null) {
      if (label !== null) throw tokens.error(`a oneof field cannot be ${label}`)
    } else if (isEdition(this.#file)) {
      if (label === null || label === 'repeated') return
      throw tokens.error(`editions have no label "${label}"; use features.field_presence`)
    } else if (label === null && this.#file.syntax !== 'proto3') {
      throw tokens.error('a proto2 field must be optional, required or repeated')
    }
  }

  #mapField(parent: ProtoContainer): ProtoField {
    const tokens = this.#tokens
    const keyType = tokens.dottedName()
    tokens.expect(',')
    const valueType = tokens.dottedName()
    tokens.expect('>')
    const declared = this.#numbered()
    tokens.expect(';')
    const entry = createMessage(mapEntryName(declared.name), this.#file)
    const label = this.#file.syntax === 'proto3' ? null : 'optional'
    const options = declared.options.filter(isFeature)
    const member = (name: string, number: number, typeName: string): ProtoField =>
      createField({ name, number, label, typeName, oneof: null, options })
    entry.mapEntry = 'implicit'
    entry.fields.push(member('key', 1, keyType), member('value', 2, valueType))
    parent.messages.push(entry)
    return createField({ ...declared, label: 'repeated', typeName: entry.name, oneof: null })
  }

  /** Reads `name = 1 [options]`. */
  #numbered(): Pick<ProtoField, 'name' | 'number' | 'options'> {
    const name = this.#tokens.name()
    this.#tokens.expect('=')
    return { name, number: this.#tokens.integer(), options: this.#tokens.trailingOptions() }
  }

  #reserved(max: number): Reserved {
    const tokens = this.#tokens
    const items = tokens.separated(() => {
      if (/^[-\d]/.test(tokens.peek() ?? '')) return this.#range(max)
      return isEdition(this.#file) ? tokens.name() : tokens.string().toString()
    })
    tokens.expect(';')
    return items
  }

  #range(max: number): Range {
    const start = this.#tokens.integer()
    if (!this.#tokens.accept('to')) return [start, start]
    return [start, this.#tokens.accept('max') ? max : this.#tokens.integer()]
  }

  #enum(): Enum {
    const type = createEnum(this.#tokens.name(), this.#file)
    this.#block(type.options, () => {
      if (this.#tokens.accept('reserved')) type.reserved.push(this.#reserved(MAX_ENUM_NUMBER))
      else {
        type.values.push(this.#numbered())
        this.#tokens.expect(';')
      }
    })
    return type
  }

  #service(): ProtoService {
    const tokens = this.#tokens
    const service: ProtoService = { name: tokens.name(), methods: [], options: [] }
    this.#block(service.options, () => {
      tokens.expect('rpc')
      const [name, request] = [tokens.name(), this.#methodType()]
      tokens.expect('returns')
      const method = { name, request, response: this.#methodType(), options: [] }
      if (!tokens.accept(';')) this.#block(method.options, () => tokens.expect('option'))
      service.methods.push(method)
    })
    return service
  }

  #methodType(): MethodType {
    this.#tokens.expect('(')
    const [isStream, typeName] = [this.#tokens.accept('stream'), this.#tokens.dottedName()]
    this.#tokens.expect(')')
    return { typeName, isStream, fullName: '' }
  }
}
