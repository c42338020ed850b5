// Parses .proto text with protobufjs, and converts its reflection objects to the model.
import type * as Protobuf from 'protobufjs'
import { InvalidSchemaError, MAX_SCHEMA_DEPTH } from '../schema-format.ts'
import {
  createEnum,
  createField,
  createFile,
  createMessage,
  excerpt,
  isIdentifier,
  mapEntryName,
  type Container,
  type Enum,
  type Field,
  type Message,
  type Oneof,
  type Option,
  type ProtoFile,
  type Range,
  type Service,
} from './model.ts'
import { protobuf, syntaxError } from './option-reader.ts'
import { ProtoSource, PUBLIC_PREFIX, ParseBudget, type Annotation } from './proto-source.ts'

/** Does not resolve types. Throws `InvalidSchemaError`. */
export function parseProto(text: string, budget = new ParseBudget()): ProtoFile {
  const source = new ProtoSource(text, budget)
  return new ModelBuilder(source).buildFile(parseSource(source))
}

function parseSource(source: ProtoSource): Protobuf.IParserResult {
  const { parse, Root, util } = protobuf()
  // This root only collects declarations. A regular one also resolves extensions, in cubic time.
  const root: Protobuf.Root = Object.assign(new Root(), { define: () => root, _handleAdd() {} })
  const { nestingLimit } = util
  try {
    util.nestingLimit = MAX_SCHEMA_DEPTH
    return parse(source.text, root, { keepCase: true })
  } catch (error) {
    throw explain((error as Error).message, source)
  } finally {
    util.nestingLimit = nestingLimit
  }
}

/** Rewords an error of the library, such as `illegal token 'required' (line 3)`. */
function explain(message: string, { syntax }: ProtoSource): InvalidSchemaError {
  const match = /^illegal (.+?) '(.*?)'(?:, '(.*)' expected)? \(line (\d+)\)$/.exec(message)
  if (match === null) {
    const reason = message
      .slice(0, 1000)
      .replace(/^duplicate name '(\w+)' in (?:Root|\w+ (\w+))$/, '$2.$1 is defined twice')
      .replace(/^id (\S+) is reserved in \w+ (\w+)$/, '$2 uses the reserved number $1')
    return new InvalidSchemaError(reason.replace(/^\./, ''))
  }
  const [, kind, token = '', expected, line] = match
  const found = token === '"' ? 'a string' : excerpt(token)
  let reason = `unexpected ${found}`
  if (expected !== undefined) reason = `expected "${expected}" but found ${found}`
  else if (token === 'package') reason = 'a file has one package, before its first declaration'
  else if (token === 'required' && syntax === 'proto3') reason = 'a proto3 field cannot be required'
  else if (kind === 'type' && isIdentifier(token)) {
    reason += '; a map key must be an integer, bool or string'
  } else if (kind === 'token' && syntax !== 'proto3' && /^[\w.]/.test(token)) {
    reason += '; note that a proto2 field must be optional, required or repeated'
  }
  return syntaxError(Number(line), reason)
}

function fromHex(text: string): string {
  return Buffer.from(text, 'hex').toString()
}

class ModelBuilder {
  readonly #file = createFile()
  readonly #source: ProtoSource

  constructor(source: ProtoSource) {
    this.#source = source
  }

  buildFile({ root, imports = [], package: packageName = '' }: Protobuf.IParserResult): ProtoFile {
    const file = this.#file
    file.syntax = this.#source.syntax
    file.fullName = packageName
    for (const path of imports) {
      const isPublic = path.startsWith(PUBLIC_PREFIX)
      file.imports.push({ path: fromHex(path.slice(Number(isPublic))), isPublic })
    }
    this.#addNested(file, root)
    return file
  }

  #annotations(placeholders: object | undefined): Annotation[] {
    return Object.keys(placeholders ?? {}).flatMap(
      (name) => this.#source.annotations[Number(name.slice(1))] ?? [],
    )
  }

  #options(placeholders: object | undefined): Option[] {
    return this.#annotations(placeholders).flatMap(({ options, ranges }) => (ranges ? [] : options))
  }

  #addNested(parent: Container, namespace: Protobuf.NamespaceBase): void {
    const library = protobuf()
    for (const option of this.#options(namespace.options)) parent.options.push(option)
    for (const item of namespace.nestedArray) {
      if (item instanceof library.Type) parent.messages.push(this.#buildMessage(item))
      else if (item instanceof library.Enum) parent.enums.push(this.#buildEnum(item))
      else if (item instanceof library.Service) this.#file.services.push(this.#buildService(item))
      else if (item instanceof library.Field) {
        if (this.#annotations(item.options)[0]?.startsExtend === true) {
          parent.extends.push({ typeName: item.extend as string, fields: [], extendee: null })
        }
        parent.extends.at(-1)?.fields.push(this.#buildField(item, null))
      }
    }
  }

  #buildMessage(type: Protobuf.Type): Message {
    const message = createMessage(type.name, this.#file)
    this.#addNested(message, type)
    this.#addRanges(message, type)
    const oneofs = new Map<Protobuf.OneOf | null, Oneof>()
    for (const oneof of type.oneofsArray) {
      if (oneof.fieldsArray[0]?.getOption('proto3_optional') === true) continue
      const built = { name: oneof.name, fields: [], options: this.#options(oneof.options) }
      oneofs.set(oneof, built)
      message.oneofs.push(built)
    }
    for (const field of type.fieldsArray) {
      message.fields.push(
        field instanceof protobuf().MapField
          ? this.#buildMapField(field, message)
          : this.#buildField(field, oneofs.get(field.partOf) ?? null),
      )
    }
    return message
  }

  #buildField(field: Protobuf.FieldBase, oneof: Oneof | null): Field {
    const {
      name,
      id: number,
      type: typeName,
      rule,
    } = field as Protobuf.Field & { rule?: 'required' }
    const isOptional = oneof === null && (this.#file.syntax !== 'proto3' || field.partOf !== null)
    const label = rule ?? (isOptional ? 'optional' : null)
    const options = this.#options(field.options)
    return createField({ name, number, label, typeName, oneof, options })
  }

  /** Entries come last, as in Confluent's descriptors, so that they shift no message index. */
  #buildMapField(field: Protobuf.MapField, parent: Message): Field {
    const entry = createMessage(mapEntryName(field.name), this.#file)
    const label = this.#file.syntax === 'proto3' ? null : 'optional'
    const member = (name: string, number: number, typeName: string): Field =>
      createField({ name, number, label, typeName, oneof: null, options: [] })
    entry.mapEntry = 'implicit'
    entry.fields.push(member('key', 1, field.keyType), member('value', 2, field.type))
    parent.messages.push(entry)
    return { ...this.#buildField(field, null), label: 'repeated', typeName: entry.name }
  }

  #addRanges(owner: Message | Enum, type: Protobuf.Type | Protobuf.Enum): void {
    const reserved = (type.reserved ?? []).values()
    const extensions = ((type as Protobuf.Type).extensions ?? []).values()
    for (const { ranges, options } of this.#annotations(type.options)) {
      if (ranges === undefined) continue
      const items = Array.from({ length: ranges.count }, () => {
        const item = (ranges.keyword === 'reserved' ? reserved : extensions).next().value
        return typeof item === 'string' ? fromHex(item) : (item as unknown as Range)
      })
      if (ranges.keyword === 'reserved') owner.reserved.push(items)
      else (owner as Message).extensionRanges.push({ ranges: items as Range[], options })
    }
  }

  #buildEnum(type: Protobuf.Enum): Enum {
    const values = Object.entries(type.values).map(([name, number]) => {
      return { name, number, options: this.#options(type.valuesOptions?.[name]) }
    })
    const options = this.#options(type.options)
    const built = { ...createEnum(type.name, this.#file), values, options }
    this.#addRanges(built, type)
    return built
  }

  #buildService({ name, options, methodsArray }: Protobuf.Service): Service {
    const typeOf = (typeName: string, isStream = false) => ({ typeName, isStream, fullName: '' })
    const methods = methodsArray.map((method) => ({
      name: method.name,
      request: typeOf(method.requestType, method.requestStream),
      response: typeOf(method.responseType, method.responseStream),
      options: this.#options(method.options),
    }))
    return { name, methods, options: this.#options(options) }
  }
}
