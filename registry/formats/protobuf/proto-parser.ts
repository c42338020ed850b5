// Parses .proto text. The parser of protobufjs cannot serve a registry, which must return what it
// was given: it drops declarations named __proto__, rounds 64-bit defaults, and does not tell an
// enum constant in an option from a string.
import { parseFloating } from './literals.ts'
import {
  checkSchemaDepth,
  createEnum,
  createField,
  createFile,
  createMessage,
  excerpt,
  isIdentifier,
  mapEntryName,
  MAX_ENUM_NUMBER,
  MAX_FIELD_NUMBER,
  type Container,
  type Enum,
  type Extend,
  type Field,
  type Label,
  type Message,
  type Method,
  type MethodType,
  type Oneof,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reserved,
  type Service,
} from './model.ts'
import { ProtoTokens } from './proto-tokens.ts'

const LABELS: readonly Label[] = ['optional', 'required', 'repeated']

/** Checks only the syntax. Throws `InvalidSchemaError`. */
export function parseProto(text: string): ProtoFile {
  return new ProtoParser(text).parseFile()
}

class ProtoParser {
  readonly #tokens: ProtoTokens
  readonly #file = createFile()

  constructor(text: string) {
    this.#tokens = new ProtoTokens(text)
  }

  parseFile(): ProtoFile {
    const tokens = this.#tokens
    const file = this.#file
    if (tokens.current === 'edition') {
      throw tokens.error('editions are not supported; use syntax "proto2" or "proto3"')
    }
    if (tokens.accept('syntax')) this.#parseSyntax()
    while (tokens.current !== '') {
      if (tokens.accept(';') || this.#parseDeclaration(file, 1)) continue
      if (tokens.accept('option')) file.options.push(this.#parseOptionStatement())
      else if (tokens.accept('service')) file.services.push(this.#parseService())
      else if (tokens.accept('import')) {
        const isPublic = !tokens.accept('weak') && tokens.accept('public')
        file.imports.push({ path: tokens.string().toString(), isPublic })
        tokens.expect(';')
      } else if (file.fullName === '' && tokens.accept('package')) {
        file.fullName = tokens.qualifiedName()
        tokens.expect(';')
      } else throw tokens.unexpected('a declaration such as "message"')
    }
    return file
  }

  #parseSyntax(): void {
    const tokens = this.#tokens
    tokens.expect('=')
    const syntax = tokens.string().toString()
    if (syntax !== 'proto2' && syntax !== 'proto3') {
      throw tokens.error(`expected syntax "proto2" or "proto3" but found ${excerpt(syntax)}`)
    }
    this.#file.syntax = syntax
    tokens.expect(';')
  }

  /** Parses a declaration that both files and messages can have, if one follows. */
  #parseDeclaration(parent: Container, depth: number): boolean {
    const tokens = this.#tokens
    if (tokens.accept('message')) parent.messages.push(this.#parseMessage(depth))
    else if (tokens.accept('enum')) parent.enums.push(this.#parseEnum())
    else if (tokens.accept('extend')) {
      const extend: Extend = { typeName: tokens.qualifiedName(), fields: [], extendee: null }
      this.#parseBlock(null, () => extend.fields.push(this.#parseField(null, null)))
      parent.extends.push(extend)
    } else return false
    return true
  }

  #parseBlock(options: Option[] | null, parseStatement: () => void): void {
    const tokens = this.#tokens
    tokens.expect('{')
    while (!tokens.accept('}')) {
      if (tokens.current === '') throw tokens.unexpected('"}"')
      if (options !== null && tokens.accept('option')) options.push(this.#parseOptionStatement())
      else if (!tokens.accept(';')) parseStatement()
    }
  }

  #parseMessage(depth: number): Message {
    checkSchemaDepth(depth)
    const tokens = this.#tokens
    const message = createMessage(tokens.identifier(), this.#file)
    const mapEntries: Message[] = []
    this.#parseBlock(message.options, () => {
      if (this.#parseDeclaration(message, depth + 1)) return
      if (tokens.accept('reserved')) message.reserved.push(this.#parseReserved(MAX_FIELD_NUMBER))
      else if (tokens.accept('extensions')) {
        const ranges = this.#parseList(() => this.#parseRange(MAX_FIELD_NUMBER))
        message.extensionRanges.push({ ranges, options: this.#parseTrailingOptions() })
      } else if (tokens.accept('oneof')) {
        const oneof: Oneof = { name: tokens.identifier(), fields: [], options: [] }
        this.#parseBlock(oneof.options, () => message.fields.push(this.#parseField(oneof, null)))
        message.oneofs.push(oneof)
      } else message.fields.push(this.#parseField(null, mapEntries))
    })
    // Entries come last, as in Confluent's descriptors, so that they shift no message index.
    for (const entry of mapEntries) message.messages.push(entry)
    return message
  }

  /** `mapEntries` is null where a map field is not allowed. */
  #parseField(oneof: Oneof | null, mapEntries: Message[] | null): Field {
    const tokens = this.#tokens
    const label = LABELS.find((word) => tokens.accept(word)) ?? null
    if (label !== null && oneof !== null) throw tokens.error(`a oneof field cannot be ${label}`)
    const typeName = tokens.qualifiedName()
    if (typeName === 'map' && tokens.accept('<')) {
      if (label !== null || mapEntries === null) {
        throw tokens.error('a map field cannot have a label or be part of a oneof or an extension')
      }
      return this.#parseMapField(mapEntries)
    }
    if (typeName === 'group') throw tokens.error('groups are not supported; use a nested message')
    if (label === null && oneof === null && this.#file.syntax !== 'proto3') {
      throw tokens.error('a proto2 field must be optional, required or repeated')
    }
    return createField({ ...this.#parseNumberedName(), label, typeName, oneof })
  }

  #parseMapField(mapEntries: Message[]): Field {
    const tokens = this.#tokens
    const keyType = tokens.qualifiedName()
    tokens.expect(',')
    const valueType = tokens.qualifiedName()
    tokens.expect('>')
    const declared = this.#parseNumberedName()
    const entry = createMessage(mapEntryName(declared.name), this.#file)
    const label = this.#file.syntax === 'proto3' ? null : 'optional'
    entry.mapEntry = 'implicit'
    entry.fields.push(
      createField({ name: 'key', number: 1, label, typeName: keyType, oneof: null, options: [] }),
      createField({
        name: 'value',
        number: 2,
        label,
        typeName: valueType,
        oneof: null,
        options: [],
      }),
    )
    mapEntries.push(entry)
    return createField({ ...declared, label: 'repeated', typeName: entry.name, oneof: null })
  }

  /** Parses `name = 1 [options];`. */
  #parseNumberedName(): { name: string; number: number; options: Option[] } {
    const name = this.#tokens.identifier()
    this.#tokens.expect('=')
    return { name, number: this.#tokens.integer(), options: this.#parseTrailingOptions() }
  }

  #parseEnum(): Enum {
    const type = createEnum(this.#tokens.identifier(), this.#file)
    this.#parseBlock(type.options, () => {
      if (this.#tokens.accept('reserved')) type.reserved.push(this.#parseReserved(MAX_ENUM_NUMBER))
      else type.values.push(this.#parseNumberedName())
    })
    return type
  }

  #parseReserved(max: number): Reserved {
    const tokens = this.#tokens
    const reserved = this.#parseList(() =>
      tokens.isString() ? tokens.string().toString() : this.#parseRange(max),
    )
    tokens.expect(';')
    return reserved
  }

  #parseRange(max: number): Range {
    const start = this.#tokens.integer()
    if (!this.#tokens.accept('to')) return [start, start]
    return [start, this.#tokens.accept('max') ? max : this.#tokens.integer()]
  }

  #parseList<Item>(parseItem: () => Item): Item[] {
    const items = [parseItem()]
    while (this.#tokens.accept(',')) items.push(parseItem())
    return items
  }

  #parseService(): Service {
    const tokens = this.#tokens
    const service: Service = { name: tokens.identifier(), methods: [], options: [] }
    this.#parseBlock(service.options, () => {
      tokens.expect('rpc')
      const name = tokens.identifier()
      const request = this.#parseMethodType()
      tokens.expect('returns')
      const method: Method = { name, request, response: this.#parseMethodType(), options: [] }
      if (!tokens.accept(';')) this.#parseBlock(method.options, () => tokens.expect('option'))
      service.methods.push(method)
    })
    return service
  }

  #parseMethodType(): MethodType {
    const tokens = this.#tokens
    tokens.expect('(')
    const type = {
      isStream: tokens.accept('stream'),
      typeName: tokens.qualifiedName(),
      fullName: '',
    }
    tokens.expect(')')
    return type
  }

  #parseOptionStatement(): Option {
    const option = this.#parseOption()
    this.#tokens.expect(';')
    return option
  }

  /** Parses the options in brackets, if there are any, and the semicolon. */
  #parseTrailingOptions(): Option[] {
    const tokens = this.#tokens
    const options = tokens.accept('[') ? this.#parseList(() => this.#parseOption()) : []
    if (options.length > 0) tokens.expect(']')
    tokens.expect(';')
    return options
  }

  #parseOption(): Option {
    const tokens = this.#tokens
    let name = ''
    do {
      if (tokens.accept('(')) {
        name += `(${tokens.qualifiedName()})`
        tokens.expect(')')
      } else if (/^[A-Za-z_.]/.test(tokens.current)) name += tokens.next()
      else throw tokens.unexpected('an option name')
    } while (tokens.current === '(' || tokens.current.startsWith('.'))
    tokens.expect('=')
    return { name, value: this.#parseValue(1) }
  }

  #parseValue(depth: number): OptionValue {
    checkSchemaDepth(depth)
    const tokens = this.#tokens
    if (tokens.isString()) return { kind: 'string', bytes: tokens.string() }
    if (tokens.accept('{')) return this.#parseMembers('}', depth)
    if (tokens.accept('<')) return this.#parseMembers('>', depth)
    if (tokens.accept('[')) {
      const items = tokens.current === ']' ? [] : this.#parseList(() => this.#parseValue(depth + 1))
      tokens.expect(']')
      return { kind: 'list', items }
    }
    const sign = tokens.current === '-' || tokens.current === '+' ? tokens.next() : ''
    const text = sign + tokens.current
    if (parseFloating(text) === null && !text.split('.').every(isIdentifier)) {
      throw tokens.unexpected('a value')
    }
    tokens.next()
    return { kind: 'word', text }
  }

  /** Parses a message in Protobuf's text format. */
  #parseMembers(closing: string, depth: number): OptionValue {
    const tokens = this.#tokens
    const members: Option[] = []
    while (!tokens.accept(closing)) {
      let name: string
      if (tokens.accept('[')) {
        name = `[${tokens.qualifiedName()}${tokens.accept('/') ? `/${tokens.qualifiedName()}` : ''}]`
        tokens.expect(']')
      } else name = tokens.identifier()
      tokens.accept(':')
      members.push({ name, value: this.#parseValue(depth + 1) })
      if (!tokens.accept(',')) tokens.accept(';')
    }
    return { kind: 'message', members }
  }
}
