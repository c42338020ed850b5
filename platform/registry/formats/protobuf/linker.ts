// protobufjs does not resolve the types, because its lookup ignores imports and also searches
// unrelated nested scopes. It would accept schemas that other clients cannot load.
import { InvalidSchemaError } from '../schema-format.ts'
import { featuresOf, isEdition } from './features.ts'
import {
  defaultJsonName,
  excerpt,
  findFlag,
  findOption,
  isIdentifier,
  isPackable,
  isScalarType,
  mapEntryName,
  messageOf,
  missingImports,
  visibleFiles,
  type ProtoContainer,
  type Enum,
  type ProtoField,
  type ProtoMessage,
  type ProtoFile,
} from './model.ts'

/** Every nested name repeats the names around it, so this bounds memory and output. */
const MAX_NAME_LENGTH = 512
const LABELS = { EXPLICIT: 'optional', IMPLICIT: null, LEGACY_REQUIRED: 'required' } as const

interface Scope {
  readonly fullName: string
  readonly parent: Scope | null
  readonly definition: ProtoMessage | Enum | 'package' | 'other'
  members: Map<string, Scope> | null
}

/** Resolves the type names of a set of files. Its methods throw `InvalidSchemaError`. */
export class Linker {
  readonly #root: Scope = { fullName: '', parent: null, definition: 'package', members: null }
  readonly #scopes = new Map<ProtoContainer, Scope>()
  #visible: ReadonlySet<ProtoFile> = new Set()

  /** Adds the names of a file, after those of its dependencies. */
  declare(file: ProtoFile): void {
    if (this.#scopes.has(file)) return
    for (const dependency of file.dependencies) if (dependency !== null) this.declare(dependency)
    let scope = this.#root
    for (const part of file.fullName === '' ? [] : file.fullName.split('.')) {
      const known = scope.members?.get(part)
      scope = known?.definition === 'package' ? known : define(scope, part, 'package')
    }
    this.#declareMembers(file, scope)
    for (const service of file.services) {
      const inner = define(scope, service.name, 'other')
      for (const method of service.methods) define(inner, method.name, 'other')
    }
  }

  /** Declares a file whose dependencies are linked, and resolves its types. */
  link(file: ProtoFile): void {
    this.declare(file)
    this.#visible = visibleFiles(file)
    this.#linkMembers(file, file)
    for (const { request, response } of file.services.flatMap((service) => service.methods)) {
      request.fullName = this.#resolveMessage(request.typeName, file).fullName
      response.fullName = this.#resolveMessage(response.typeName, file).fullName
    }
  }

  /** Finds a message in any of the files by its full name. */
  findMessage(fullName: string): ProtoMessage | null {
    const type = findType(this.#root, fullName.split('.'))
    return type?.kind === 'message' ? type : null
  }

  #declareMembers(container: ProtoContainer, scope: Scope): void {
    this.#scopes.set(container, scope)
    for (const message of container.messages) {
      const inner = define(scope, message.name, message)
      message.fullName = inner.fullName
      for (const field of message.fields)
        field.fullName = define(inner, field.name, 'other').fullName
      // Unlike protoc, Java lets a oneof have the name of a field.
      const ofOneofs = { ...inner, members: null }
      for (const oneof of message.oneofs) define(ofOneofs, oneof.name, 'other')
      this.#declareMembers(message, inner)
    }
    for (const type of container.enums) {
      type.fullName = define(scope, type.name, type).fullName
      type.isOpen = featuresOf(type, type.file).enum_type === 'OPEN'
      // Unlike protoc, Java lets two enums of one scope have a value with the same name.
      const ofValues = { ...scope, members: null }
      for (const { name, number } of type.values) {
        define(ofValues, name, 'other')
        type.numbersByName.set(name, number)
        if (!type.namesByNumber.has(number)) type.namesByNumber.set(number, name)
      }
    }
    for (const field of container.extends.flatMap((extend) => extend.fields)) {
      field.fullName = define(scope, field.name, 'other').fullName
    }
  }

  #linkMembers(container: ProtoContainer, file: ProtoFile): void {
    for (const message of container.messages) {
      markMapEntries(message)
      for (const field of message.fields) {
        this.#linkField(field, message, file)
        if (message.mapEntry !== null) field.isDelimited = false
        message.fieldsByNumber.set(field.number, field)
        message.fieldsByName.set(field.name, field)
      }
      this.#linkMembers(message, file)
    }
    for (const extend of container.extends) {
      extend.extendee = this.#resolveMessage(extend.typeName, container)
      for (const field of extend.fields) {
        this.#linkField(field, container, file)
        field.hasPresence = field.label !== 'repeated'
      }
    }
  }

  #linkField(field: ProtoField, container: ProtoContainer, file: ProtoFile): void {
    const { typeName, options } = field
    field.type = isScalarType(typeName) ? typeName : this.#resolve(typeName, container)
    const jsonName = findOption(options, 'json_name')
    if (jsonName?.kind === 'string') field.jsonName = jsonName.bytes.toString()
    else field.jsonName = jsonName?.kind === 'word' ? jsonName.text : defaultJsonName(field.name)
    const features = featuresOf(field, file)
    if (isEdition(file) && field.label !== 'repeated' && field.oneof === null) {
      field.label = LABELS[features.field_presence]
    }
    const [{ label }, message] = [field, messageOf(field)]
    field.hasPresence =
      label !== 'repeated' && (label !== null || field.oneof !== null || message !== null)
    field.isPacked =
      isPackable(field) &&
      (findFlag(options, 'packed') ?? features.repeated_field_encoding === 'PACKED')
    field.isDelimited =
      field.isGroup || (message?.mapEntry === null && features.message_encoding === 'DELIMITED')
    field.verifiesUtf8 = features.utf8_validation === 'VERIFY'
  }

  #resolveMessage(name: string, container: ProtoContainer): ProtoMessage {
    const type = this.#resolve(name, container)
    if (type.kind === 'message') return type
    throw new InvalidSchemaError(`Expected a message, but ${type.fullName} is an enum`)
  }

  #resolve(name: string, container: ProtoContainer): ProtoMessage | Enum {
    const parts = name.replace(/^\./, '').split('.')
    const start = name.startsWith('.') ? this.#root : (this.#scopes.get(container) ?? null)
    let isHidden = false
    for (let scope = start; scope !== null; scope = scope.parent) {
      const type = findType(scope, parts)
      if (type === null) continue
      if (this.#visible.has(type.file)) return type
      isHidden = true
    }
    const [missing] = [...this.#visible].reverse().flatMap(missingImports)
    let hint = isHidden ? '; import the file that defines it' : ''
    if (missing !== undefined) {
      hint = `. The import ${excerpt(missing)} was not found; add a reference with this name`
    }
    const place = container.fullName === '' ? '' : ` in ${container.fullName}`
    throw new InvalidSchemaError(`Unknown type ${excerpt(name)}${place}${hint}`)
  }
}

/** A message with the option `map_entry` stays an ordinary one unless it is named after its field. */
function markMapEntries({ messages, fields }: ProtoMessage): void {
  const candidates = messages.filter(({ options }) => findFlag(options, 'map_entry') === true)
  if (candidates.length === 0) return
  const names = new Set(fields.map(({ name }) => mapEntryName(name)))
  for (const entry of candidates) if (names.has(entry.name)) entry.mapEntry = 'explicit'
}

function define(parent: Scope, name: string, definition: Scope['definition']): Scope {
  const isValid = definition === 'package' ? /^[\w-]+$/.test(name) : isIdentifier(name)
  if (!isValid) throw new InvalidSchemaError(`${excerpt(name)} is not a valid name`)
  const fullName = parent.fullName === '' ? name : `${parent.fullName}.${name}`
  if (fullName.length > MAX_NAME_LENGTH) {
    const limit = `${MAX_NAME_LENGTH} characters`
    throw new InvalidSchemaError(`The full name ${excerpt(fullName)} is longer than ${limit}`)
  }
  const members = (parent.members ??= new Map())
  if (members.has(name)) throw new InvalidSchemaError(`${fullName} is defined twice`)
  const scope = { fullName, parent, definition, members: null }
  members.set(name, scope)
  return scope
}

function findType(start: Scope, parts: readonly string[]): ProtoMessage | Enum | null {
  let scope = start
  for (const part of parts) {
    const member = scope.members?.get(part)
    if (member === undefined) return null
    scope = member
  }
  return typeof scope.definition === 'object' ? scope.definition : null
}
