// protobufjs does not resolve the types, because its lookup ignores imports and also searches
// unrelated nested scopes. It would accept schemas that other clients cannot load.
import { InvalidSchemaError } from '../schema-format.ts'
import {
  defaultJsonName,
  excerpt,
  findFlag,
  findOption,
  isIdentifier,
  isPackable,
  isScalarType,
  messageOf,
  visibleFiles,
  type Container,
  type Enum,
  type Field,
  type Message,
  type ProtoFile,
} from './model.ts'

/** Every nested name repeats the names around it, so this bounds memory and output. */
const MAX_NAME_LENGTH = 512

interface Scope {
  readonly fullName: string
  readonly parent: Scope | null
  readonly definition: Message | Enum | 'package' | 'other'
  members: Map<string, Scope> | null
}

/** Resolves the type names of a set of files. Its methods throw `InvalidSchemaError`. */
export class Linker {
  readonly #root: Scope = { fullName: '', parent: null, definition: 'package', members: null }
  readonly #scopes = new Map<Container, Scope>()
  #visible: ReadonlySet<ProtoFile> = new Set()

  /** Adds the names of a file, after those of its dependencies. */
  declare(file: ProtoFile): void {
    if (this.#scopes.has(file)) return
    for (const dependency of file.dependencies) this.declare(dependency)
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
  findMessage(fullName: string): Message | null {
    const type = findType(this.#root, fullName.split('.'))
    return type?.kind === 'message' ? type : null
  }

  #declareMembers(container: Container, scope: Scope): void {
    this.#scopes.set(container, scope)
    for (const message of container.messages) {
      const inner = define(scope, message.name, message)
      message.fullName = inner.fullName
      for (const field of message.fields)
        field.fullName = define(inner, field.name, 'other').fullName
      for (const oneof of message.oneofs) define(inner, oneof.name, 'other')
      this.#declareMembers(message, inner)
    }
    for (const type of container.enums) {
      type.fullName = define(scope, type.name, type).fullName
      for (const { name, number } of type.values) {
        // Enum values are siblings of their enum, as in C++.
        define(scope, name, 'other')
        type.numbersByName.set(name, number)
        if (!type.namesByNumber.has(number)) type.namesByNumber.set(number, name)
      }
    }
    for (const field of container.extends.flatMap((extend) => extend.fields)) {
      field.fullName = define(scope, field.name, 'other').fullName
    }
  }

  #linkMembers(container: Container, file: ProtoFile): void {
    for (const message of container.messages) {
      if (findFlag(message.options, 'map_entry') === true) message.mapEntry = 'explicit'
      for (const field of message.fields) {
        this.#linkField(field, message, file)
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

  #linkField(field: Field, container: Container, file: ProtoFile): void {
    const { typeName, label, options } = field
    field.type = isScalarType(typeName) ? typeName : this.#resolve(typeName, container)
    const jsonName = findOption(options, 'json_name')
    field.jsonName =
      jsonName?.kind === 'string' ? jsonName.bytes.toString() : defaultJsonName(field.name)
    field.hasPresence =
      label !== 'repeated' && (label !== null || field.oneof !== null || messageOf(field) !== null)
    field.isPacked = isPackable(field) && (findFlag(options, 'packed') ?? file.syntax === 'proto3')
  }

  #resolveMessage(name: string, container: Container): Message {
    const type = this.#resolve(name, container)
    if (type.kind === 'message') return type
    throw new InvalidSchemaError(`Expected a message, but ${type.fullName} is an enum`)
  }

  #resolve(name: string, container: Container): Message | Enum {
    const parts = name.replace(/^\./, '').split('.')
    const start = name.startsWith('.') ? this.#root : (this.#scopes.get(container) ?? null)
    let hint = ''
    for (let scope = start; scope !== null; scope = scope.parent) {
      const type = findType(scope, parts)
      if (type === null) continue
      if (this.#visible.has(type.file)) return type
      hint = '; import the file that defines it'
    }
    const place = container.fullName === '' ? '' : ` in ${container.fullName}`
    throw new InvalidSchemaError(`Unknown type ${excerpt(name)}${place}${hint}`)
  }
}

function define(parent: Scope, name: string, definition: Scope['definition']): Scope {
  if (!isIdentifier(name)) throw new InvalidSchemaError(`${excerpt(name)} is not a valid name`)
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

function findType(start: Scope, parts: readonly string[]): Message | Enum | null {
  let scope = start
  for (const part of parts) {
    const member = scope.members?.get(part)
    if (member === undefined) return null
    scope = member
  }
  return typeof scope.definition === 'object' ? scope.definition : null
}
