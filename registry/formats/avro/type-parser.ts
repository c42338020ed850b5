import { isJsonArray, isJsonObject, type Json } from '../../../src/base/exact-json.ts'
import { parseDouble } from '../../../src/base/java-double.ts'
import { InvalidSchemaError } from '../schema-format.ts'
import {
  branchName,
  PRIMITIVES,
  qualify,
  type AvroField,
  type AvroType,
  type BranchType,
  type Definition,
  type EnumType,
  type FixedType,
  type NamedType,
  type PrimitiveType,
  type Properties,
  type RecordType,
  type UnionType,
} from './avro-type.ts'
import { avsc } from './avsc.ts'
import { exactDouble, parseSchemaJson, printJson } from './java-json.ts'
import { checkSchemaDepth, printStructure } from './type-printer.ts'

type JsonObject = Readonly<Record<string, Json>>

interface Declaration {
  readonly json: JsonObject
  readonly enclosing: string
}

const NAMED_KINDS = new Set<Json | undefined>(['record', 'error', 'enum', 'fixed'])
const TYPE_KEYS = new Set(
  'type name namespace doc aliases fields symbols items values size'.split(' '),
)
const ENUM_KEYS = new Set([...TYPE_KEYS, 'default'])
const FIELD_KEYS = new Set(['name', 'type', 'doc', 'default', 'order', 'aliases'])
const ORDERS = new Set(['ascending', 'descending', 'ignore'])
const NO_PROPERTIES: Properties = new Map()
/** Every name in a namespace repeats it, so its length multiplies the cost of a schema. */
const MAX_NAME_LENGTH = 1000

/** Parses schemas that share their named types. Throws `InvalidSchemaError`. */
export class TypeParser {
  readonly #types = new Map<string, NamedType>()
  /** The records whose fields are being parsed. */
  readonly #open = new Set<NamedType>()
  readonly #checksNamespaces: boolean
  /** The definitions in the current text, by full name. Only a forward reference needs them. */
  #declarations: () => ReadonlyMap<string, Declaration> = () => new Map()
  /** The definitions that a forward reference has reached. */
  readonly #hoisted = new Map<JsonObject, string>()

  /** Older versions of Avro accepted any namespace, so stored schemas may have invalid ones. */
  constructor(checksNamespaces: boolean) {
    this.#checksNamespaces = checksNamespaces
  }

  parse(text: string): AvroType {
    const json = parseSchemaJson(text)
    let found: ReadonlyMap<string, Declaration> | undefined
    this.#declarations = () => (found ??= findDeclarations(json, '', new Map()))
    return this.#type(json, '', 0)
  }

  get records(): readonly RecordType[] {
    return [...this.#types.values()].filter((type) => type.type === 'record')
  }

  #type(json: Json | undefined, namespace: string, depth: number): AvroType {
    checkSchemaDepth(depth)
    if (typeof json === 'string') return this.#reference(json, namespace, depth)
    if (isJsonArray(json)) return this.#union(json, namespace, depth)
    if (!isJsonObject(json)) throw invalid('a type name, an object or a union', json)
    const hoisted = this.#types.get(this.#hoisted.get(json) ?? '')
    if (hoisted !== undefined) return hoisted
    const { type } = json
    const properties = propertiesOf(json, type === 'enum' ? ENUM_KEYS : TYPE_KEYS)
    if (isPrimitive(type)) return { type, properties }
    switch (type) {
      case 'array':
        return {
          type,
          items: this.#type(required(json, 'items'), namespace, depth + 1),
          properties,
        }
      case 'map':
        return {
          type,
          values: this.#type(required(json, 'values'), namespace, depth + 1),
          properties,
        }
      case 'record':
      case 'error':
        return this.#record(json, this.#definition(json, namespace, properties), depth)
      case 'enum':
        return this.#define(parseEnum(json, this.#definition(json, namespace, properties)))
      case 'fixed':
        return this.#define(parseFixed(json, this.#definition(json, namespace, properties)))
      default:
        throw invalid('"type" to be a primitive type, record, enum, array, map or fixed', type)
    }
  }

  #reference(name: string, namespace: string, depth: number): AvroType {
    if (isPrimitive(name)) return { type: name, properties: NO_PROPERTIES }
    const { fullName } = qualify(name, namespace)
    const type = this.#types.get(fullName) ?? this.#types.get(name)
    if (type !== undefined) return type
    // Since Avro 1.12, a name may be used before its definition.
    const declaration = this.#declarations().get(fullName)
    if (declaration === undefined) {
      throw new InvalidSchemaError(
        `Undefined type ${excerpt(fullName)}: define it, or add a reference`,
      )
    }
    this.#hoisted.set(declaration.json, fullName)
    return this.#type(declaration.json, declaration.enclosing, depth)
  }

  #union(json: readonly Json[], namespace: string, depth: number): UnionType {
    const branches = json.map((item): BranchType => {
      const branch = this.#type(item, namespace, depth + 1)
      if (branch.type !== 'union') return branch
      throw new InvalidSchemaError('A union cannot directly contain another union')
    })
    checkDistinct(branches.map(branchName), 'type in a union')
    return { type: 'union', branches, properties: NO_PROPERTIES }
  }

  #definition(json: JsonObject, enclosing: string, properties: Properties): Definition {
    const text = required(json, 'name')
    if (typeof text !== 'string') throw invalid('"name" to be a string', text)
    const { name, namespace, fullName } = qualify(text, textOf(json.namespace) ?? enclosing)
    if (fullName.length > MAX_NAME_LENGTH) {
      throw invalid(`a full name of at most ${MAX_NAME_LENGTH} characters`, fullName)
    }
    checkName(name, 'type name')
    if (isPrimitive(fullName)) throw invalid('a name that is not a primitive type', fullName)
    if (this.#checksNamespaces && namespace !== '') {
      for (const part of namespace.split('.')) checkName(part, 'namespace part')
    }
    const aliases = new Set(aliasesOf(json).map((alias) => qualify(alias, namespace).fullName))
    return { name, namespace, fullName, doc: textOf(json.doc), aliases, properties }
  }

  #record(json: JsonObject, definition: Definition, depth: number): NamedType {
    const list = required(json, 'fields')
    if (!isJsonArray(list)) throw invalid(`the fields of ${definition.name} to be an array`, list)
    const fields = new Map<string, AvroField>()
    const isError = json.type === 'error'
    const record: RecordType = { type: 'record', isError, fields, ...definition }
    if (!this.#types.has(record.fullName)) this.#types.set(record.fullName, record)
    this.#open.add(record)
    for (const item of list) {
      const field = this.#field(item, record.namespace, depth + 1)
      if (fields.has(field.name)) {
        throw new InvalidSchemaError(`Duplicate field ${excerpt(field.name)} in ${record.fullName}`)
      }
      fields.set(field.name, field)
    }
    this.#open.delete(record)
    return this.#define(record)
  }

  #field(json: Json, namespace: string, depth: number): AvroField {
    if (!isJsonObject(json)) throw invalid('a field to be an object', json)
    const name = checkName(required(json, 'name'), 'field name')
    const type = this.#type(required(json, 'type'), namespace, depth)
    const order = json.order === undefined ? 'ascending' : textOf(json.order)?.toLowerCase()
    if (order === undefined || !ORDERS.has(order)) {
      throw invalid('"order" to be ascending, descending or ignore', json.order)
    }
    // Java reads a quoted default of a float or double as a number.
    const isFloating = type.type === 'float' || type.type === 'double'
    const quoted = isFloating && typeof json.default === 'string' ? parseDouble(json.default) : null
    return {
      name,
      type,
      doc: textOf(json.doc),
      defaultValue: quoted === null ? json.default : exactDouble(quoted),
      order,
      aliases: aliasesOf(json),
      properties: propertiesOf(json, FIELD_KEYS),
    }
  }

  /** A definition may be repeated, because two referenced schemas may both contain it. */
  #define(type: NamedType): NamedType {
    const known = this.#types.get(type.fullName) ?? type
    if (known !== type && (this.#open.has(known) || printStructure(known) !== printStructure(type)))
      throw new InvalidSchemaError(`The type ${type.fullName} has two different definitions`)
    this.#types.set(type.fullName, known)
    return known
  }
}

/** Rejects a record that requires itself, which has no finite value. */
export function checkCycles(records: readonly RecordType[]): void {
  const finished = new Set<RecordType>()
  const visit = (record: RecordType, path: readonly RecordType[]): void => {
    if (finished.has(record)) return
    if (path.includes(record)) {
      throw new InvalidSchemaError(
        `The record ${record.fullName} always contains itself; make the field a union with null`,
      )
    }
    checkSchemaDepth(path.length)
    for (const { type } of record.fields.values()) {
      if (type.type === 'record') visit(type, [...path, record])
    }
    finished.add(record)
  }
  for (const record of records) visit(record, [])
}

function findDeclarations(
  json: Json | undefined,
  enclosing: string,
  found: Map<string, Declaration>,
): Map<string, Declaration> {
  if (isJsonArray(json)) for (const branch of json) findDeclarations(branch, enclosing, found)
  if (!isJsonObject(json)) return found
  if (json.type === 'array') return findDeclarations(json.items, enclosing, found)
  if (json.type === 'map') return findDeclarations(json.values, enclosing, found)
  if (!NAMED_KINDS.has(json.type) || typeof json.name !== 'string') return found
  const { namespace, fullName } = qualify(json.name, textOf(json.namespace) ?? enclosing)
  if (fullName.length > MAX_NAME_LENGTH) return found
  if (!found.has(fullName)) found.set(fullName, { json, enclosing })
  for (const field of isJsonArray(json.fields) ? json.fields : []) {
    if (isJsonObject(field)) findDeclarations(field.type, namespace, found)
  }
  return found
}

function parseEnum(json: JsonObject, definition: Definition): EnumType {
  const list = required(json, 'symbols')
  if (!isJsonArray(list)) throw invalid(`the symbols of ${definition.name} to be an array`, list)
  const symbols = list.map((symbol) => checkName(symbol, 'enum symbol'))
  checkDistinct(symbols, 'enum symbol')
  const indexes = new Map(symbols.map((symbol, index) => [symbol, index]))
  const defaultSymbol = textOf(json.default)
  if (defaultSymbol !== null && !indexes.has(defaultSymbol)) {
    throw invalid(`the default of ${definition.name} to be one of its symbols`, defaultSymbol)
  }
  return { type: 'enum', symbols, indexes, defaultSymbol, ...definition }
}

function parseFixed(json: JsonObject, definition: Definition): FixedType {
  const size = required(json, 'size')
  if (typeof size !== 'number' || size < 0 || size >= 2 ** 31) {
    throw invalid(`the size of ${definition.name} to be a non-negative int`, size)
  }
  return { type: 'fixed', size, ...definition }
}

function isPrimitive(name: Json | undefined): name is PrimitiveType['type'] {
  return (PRIMITIVES as readonly unknown[]).includes(name)
}

function propertiesOf(json: JsonObject, reserved: ReadonlySet<string>): Properties {
  const keys = Object.keys(json).filter((key) => !reserved.has(key))
  return keys.length === 0 ? NO_PROPERTIES : new Map(keys.map((key) => [key, json[key] ?? null]))
}

function aliasesOf({ aliases }: JsonObject): readonly string[] {
  if (aliases === undefined) return []
  if (!isJsonArray(aliases) || !aliases.every((alias) => typeof alias === 'string')) {
    throw invalid('"aliases" to be an array of strings', aliases)
  }
  return [...new Set(aliases)]
}

function required(json: JsonObject, key: string): Json {
  const value = json[key]
  if (value === undefined) throw new InvalidSchemaError(`"${key}" is missing in ${excerpt(json)}`)
  return value
}

/** Java ignores an optional attribute that is not a string. */
function textOf(json: Json | undefined): string | null {
  return typeof json === 'string' ? json : null
}

function checkName(name: Json, role: string): string {
  if (typeof name === 'string' && avsc().isValidName(name)) return name
  throw new InvalidSchemaError(
    `Invalid ${role} ${excerpt(name)}: expected a letter or _, followed by letters, digits or _`,
  )
}

function checkDistinct(names: readonly string[], role: string): void {
  const seen = new Set<string>()
  for (const name of names) {
    if (seen.has(name)) throw new InvalidSchemaError(`Duplicate ${role}: ${excerpt(name)}`)
    seen.add(name)
  }
}

function invalid(expected: string, found: Json | undefined): InvalidSchemaError {
  const text = found === undefined ? 'nothing' : excerpt(found)
  return new InvalidSchemaError(`Expected ${expected}, found ${text}`)
}

function excerpt(json: Json): string {
  const text = printJson(json)
  return text.length > 100 ? `${text.slice(0, 100)}...` : text
}
