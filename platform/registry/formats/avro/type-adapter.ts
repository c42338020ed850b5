import { isJsonArray, type Json } from '../../../../src/base/exact-json.ts'
import { parseDouble } from '../../../../src/base/java-double.ts'
import { checkSchemaDepth, InvalidSchemaError } from '../schema-format.ts'
import {
  isNamed,
  qualify,
  type AvroField,
  type AvroType,
  type BranchType,
  type Definition,
  type AvroAttributes,
  type RecordType,
} from './avro-type.ts'
import { unescapeNames, type AvscField, type AvscType } from './avsc.ts'
import { exactDouble, printJson } from './java-json.ts'

export type JsonObject = Readonly<Record<string, Json>>

/** The source of a union that replaces an empty one, which Java accepts and avsc does not. */
export const EMPTY_UNION: JsonObject = {}

const TYPE_KEYS = new Set(
  'type name namespace doc aliases fields symbols items values size'.split(' '),
)
const ENUM_KEYS = new Set([...TYPE_KEYS, 'default'])
const FIELD_KEYS = new Set(['name', 'type', 'doc', 'default', 'order', 'aliases'])
const NO_PROPERTIES: AvroAttributes = new Map()

/** Converts avsc's types, and adds the docs, defaults, aliases and properties from their JSON. */
export class TypeAdapter {
  readonly records: RecordType[] = []
  readonly #sources: ReadonlyMap<AvscType, JsonObject>
  readonly #adapted = new Map<AvscType, AvroType>()
  #depth = 0

  constructor(sources: ReadonlyMap<AvscType, JsonObject>) {
    this.#sources = sources
  }

  /** Throws `InvalidSchemaError`. */
  adapt(type: AvscType): AvroType {
    checkSchemaDepth(this.#depth++)
    const adapted = this.#adapted.get(type) ?? this.#convert(type, this.#sources.get(type) ?? {})
    this.#depth -= 1
    // avsc shares its primitives. In Java, each use has its own identity in compatibility checks.
    if (isNamed(adapted)) this.#adapted.set(type, adapted)
    return adapted
  }

  #convert(type: AvscType, json: JsonObject): AvroType {
    const properties = propertiesOf(json, type.typeName === 'enum' ? ENUM_KEYS : TYPE_KEYS)
    switch (type.typeName) {
      case 'array':
        return { type: 'array', items: this.adapt(type.itemsType), properties }
      case 'map':
        return { type: 'map', values: this.adapt(type.valuesType), properties }
      case 'union:wrapped': {
        const branches = type.types.map((branch) => this.adapt(branch) as BranchType)
        return { type: 'union', branches: json === EMPTY_UNION ? [] : branches, properties }
      }
      case 'fixed':
        return { type: 'fixed', size: type.size, ...definitionOf(type.name, json, properties) }
      case 'enum': {
        const symbols = json.symbols as readonly string[]
        const indexes = new Map(symbols.map((symbol, index) => [symbol, index]))
        const definition = definitionOf(type.name, json, properties)
        return {
          type: 'enum',
          symbols,
          indexes,
          defaultSymbol: textOf(json.default),
          ...definition,
        }
      }
      case 'record':
      case 'error': {
        const fields = new Map<string, AvroField>()
        const definition = definitionOf(type.name, json, properties)
        const isError = type.typeName === 'error'
        const record: RecordType = { type: 'record', isError, fields, ...definition }
        this.#adapted.set(type, record)
        this.records.push(record)
        for (const [index, each] of type.fields.entries()) {
          const field = this.#field(each, (json.fields as readonly JsonObject[])[index] ?? {})
          fields.set(field.name, field)
        }
        return record
      }
      default:
        return { type: type.typeName, properties }
    }
  }

  #field(field: AvscField, json: JsonObject): AvroField {
    const type = this.adapt(field.type)
    // Java reads a quoted default of a float or double as a number.
    const isFloating = type.type === 'float' || type.type === 'double'
    const quoted = isFloating && typeof json.default === 'string' ? parseDouble(json.default) : null
    return {
      name: unescapeNames(field.name),
      type,
      doc: textOf(json.doc),
      defaultValue: quoted === null ? json.default : exactDouble(quoted),
      order: field.order,
      aliases: aliasesOf(json),
      properties: propertiesOf(json, FIELD_KEYS),
    }
  }
}

function definitionOf(avscName: string, json: JsonObject, properties: AvroAttributes): Definition {
  const name = qualify(unescapeNames(avscName))
  const aliases = new Set(aliasesOf(json).map((alias) => qualify(alias, name.namespace).fullName))
  return { ...name, doc: textOf(json.doc), aliases, properties }
}

function propertiesOf(json: JsonObject, reserved: ReadonlySet<string>): AvroAttributes {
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

/** Java ignores an optional attribute that is not a string. */
export function textOf(json: Json | undefined): string | null {
  return typeof json === 'string' ? json : null
}

export function invalid(expected: string, found: Json | undefined): InvalidSchemaError {
  const text = found === undefined ? 'nothing' : printJson(found)
  const excerpt = text.length > 100 ? `${text.slice(0, 100)}...` : text
  return new InvalidSchemaError(`Expected ${expected}, found ${excerpt}`)
}
