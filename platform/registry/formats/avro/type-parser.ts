// avsc parses schemas: it resolves names and validates the structure. The hook in this file adds
// limits, and what Java accepts but avsc does not: forward references, repeated definitions, empty
// unions and enums, and some names. avsc compiles functions from the names of types and fields,
// after it has checked that they are identifiers. It is given no docs, defaults, aliases or
// properties.
import { messageOf } from '../../../../src/base/errors.ts'
import { isJsonArray, isJsonObject, type Json } from '../../../../src/base/exact-json.ts'
import { checkSchemaDepth, InvalidSchemaError } from '../schema-format.ts'
import { PRIMITIVES, qualify, type AvroType, type Name, type RecordType } from './avro-type.ts'
import {
  avscTypes,
  escapeName,
  escapeNamespace,
  unescapeNames,
  type AvscOptions,
  type AvscType,
} from './avsc.ts'
import { parseSchemaJson } from './java-json.ts'
import { EMPTY_UNION, invalid, textOf, TypeAdapter, type JsonObject } from './type-adapter.ts'
import { printStructure } from './type-printer.ts'

interface Declaration {
  readonly json: JsonObject
  readonly enclosing: string
}

const NAMED_KINDS = new Set<unknown>(['record', 'error', 'enum', 'fixed'])
const PRIMITIVE_NAMES = new Set<unknown>(PRIMITIVES)
/** Every name in a namespace repeats it, so its length multiplies the cost of a schema. */
const MAX_NAME_LENGTH = 1000
// avsc compiles seven functions for each record, whose size depends on the number of fields.
const MAX_NAMED_TYPES = 2500
const MAX_TYPES = 40_000

/** Clearer texts for avsc's messages. The others are used as they are. */
const MESSAGES: readonly (readonly [RegExp, string])[] = [
  [/^undefined type name: (.*)/, 'Undefined type "$1": define it, or add a reference'],
  [/^invalid type: null.*/, 'Expected a type, found null; write the null type as "null"'],
  [/^missing \w+ (items|values).*/, '"$1" is missing'],
  [/^non-array record fields.*/, 'Expected the "fields" of a record to be an array'],
  [/^invalid enum symbols.*/, 'Expected the "symbols" of an enum to be an array'],
  [/^invalid (?:.* )?(field name|symbol): "?(.*?)"?$/s, 'Invalid $1 "$2": expected an identifier'],
  [/^invalid name: (.*)/, 'Invalid namespace part or name in $1: expected identifiers and dots'],
  [/^duplicate field/, 'Duplicate field'],
  [/^duplicate .* symbol:/, 'Duplicate enum symbol:'],
  [/^duplicate union branch name/, 'Duplicate type in a union'],
  [/^duplicate type name: (.*)/, 'The type $1 is defined again within its own definition'],
  [/^unions cannot be.*/, 'A union cannot directly contain another union'],
  [/^invalid order:/, 'Expected "order" to be ascending, descending or ignore, found'],
  [/^invalid (.*) default:/, 'Expected the default of $1 to be one of its symbols, found'],
  [/^invalid (.*) size$/, 'Expected the size of $1 to be a non-negative int'],
]

/** Parses schemas that share their named types. Throws `InvalidSchemaError`. */
export class TypeParser {
  readonly #registry: AvscOptions['registry'] = Object.create(null) as AvscOptions['registry']
  readonly #sources = new Map<AvscType, JsonObject>()
  readonly #adapter = new TypeAdapter(this.#sources)
  readonly #allowsInvalidNames: boolean
  /** The definitions in the current text, by full name. Only a forward reference needs them. */
  #declarations: () => ReadonlyMap<string, Declaration> = () => new Map()
  readonly #reached = new Set<JsonObject>()
  readonly #repeated: (readonly [first: AvscType, again: AvscType, fullName: string])[] = []
  /** The schema that the hook has just passed back to avsc. */
  #prepared: object | null = null
  #depth = 0
  #types = 0
  #namedTypes = 0

  /** Older versions of Avro accepted more names, so Confluent checks them only in a new schema. */
  constructor(isNew: boolean) {
    this.#allowsInvalidNames = !isNew
  }

  parse(text: string): AvroType {
    const json = parseSchemaJson(text)
    let found: ReadonlyMap<string, Declaration> | undefined
    this.#declarations = () => (found ??= findDeclarations(json, '', new Map()))
    const root = this.#adapter.adapt(this.#parseWithAvsc(json))
    // A definition may be repeated, because two referenced schemas may both contain it.
    for (const [first, again, fullName] of this.#repeated.splice(0)) {
      const [a, b] = [first, again].map((type) => printStructure(this.#adapter.adapt(type)))
      if (a !== b)
        throw new InvalidSchemaError(`The type ${fullName} has two different definitions`)
    }
    return root
  }

  get records(): readonly RecordType[] {
    return this.#adapter.records
  }

  #parseWithAvsc(json: Json): AvscType {
    try {
      return avscTypes().Type.forSchema(json, {
        registry: this.#registry,
        wrapUnions: true,
        omitRecordMethods: true,
        typeHook: (schema: Json | undefined, options) => this.#hook(schema, options),
      })
    } catch (cause) {
      if (cause instanceof InvalidSchemaError) throw cause
      const text = unescapeNames(messageOf(cause)).slice(0, 200)
      const [pattern, clearer] = MESSAGES.find(([each]) => each.test(text)) ?? [/^/, '']
      throw new InvalidSchemaError(text.replace(pattern, clearer), { cause })
    }
  }

  #hook(json: Json | undefined, options: AvscOptions): AvscType | undefined {
    if (json === this.#prepared) return undefined
    checkCount(++this.#types, MAX_TYPES, 'types')
    if (PRIMITIVE_NAMES.has(json)) return undefined
    if (typeof json === 'string') return this.#reference(json, options)
    if (isJsonArray(json)) {
      return json.length > 0
        ? this.#descend(json, options)
        : this.#descend(['null'], options, EMPTY_UNION)
    }
    if (!isJsonObject(json)) throw invalid('a type name, an object or a union', json)
    if (NAMED_KINDS.has(json.type)) return this.#define(json, options)
    const { type, items, values } = json
    if (!PRIMITIVE_NAMES.has(type) && type !== 'array' && type !== 'map') {
      if (typeof type !== 'string') throw invalid('"type" to be the name of a type', type)
      // Java reads this as a reference, and drops the other attributes.
      return avscTypes().Type.forSchema(type, options)
    }
    return this.#descend({ type, items, values }, options, json)
  }

  /** Has avsc parse `schema`, and remembers its `source` for the adapter. */
  #descend(schema: object, options: AvscOptions, source?: JsonObject): AvscType {
    // avsc adds a level for the first use of a primitive. The adapter checks the exact limit.
    checkSchemaDepth(this.#depth - 1)
    this.#prepared = schema
    this.#depth += 1
    const type = avscTypes().Type.forSchema(schema, options)
    this.#depth -= 1
    if (source !== undefined) this.#sources.set(type, source)
    return type
  }

  /** avsc resolves an ordinary reference, and reports an undefined one. */
  #reference(text: string, options: AvscOptions): AvscType | undefined {
    const name = qualify(text, unescapeNames(options.namespace ?? ''))
    const key = this.#keyOf(name)
    if (key === name.fullName && this.#registry[key] !== undefined) return undefined
    // Java also looks in the null namespace.
    const known =
      this.#registry[key] ?? this.#registry[text.includes('.') ? text : this.#escapeName(text)]
    if (known !== undefined) return known
    // Since Avro 1.12, a name may be used before its definition.
    const declaration = this.#declarations().get(name.fullName)
    if (declaration === undefined) {
      if (key === name.fullName && !text.startsWith('.')) return undefined
      throw new Error(`undefined type name: ${name.fullName}`)
    }
    const namespace = this.#escapeNamespace(declaration.enclosing)
    return this.#define(declaration.json, { ...options, namespace })
  }

  #define(json: JsonObject, options: AvscOptions): AvscType {
    if (typeof json.name !== 'string') throw invalid('"name" to be a string', json.name)
    const name = nameOf(json, json.name, unescapeNames(options.namespace ?? ''))
    if (name.fullName.length > MAX_NAME_LENGTH) {
      throw invalid(`a full name of at most ${MAX_NAME_LENGTH} characters`, name.fullName)
    }
    if (PRIMITIVE_NAMES.has(name.fullName))
      throw invalid('a name that is not a primitive type', name.fullName)
    const key = this.#keyOf(name)
    const known = this.#registry[key]
    // A forward reference has already reached this definition.
    if (known !== undefined && this.#reached.has(json)) return known
    this.#reached.add(json)
    if (Object.isFrozen(known)) this.#registry[key] = undefined
    checkCount(++this.#namedTypes, MAX_NAMED_TYPES, 'named types')
    const schema = {
      ...structureOf(json, this.#allowsInvalidNames),
      name: this.#escapeName(name.name),
      namespace: this.#escapeNamespace(name.namespace),
    }
    const type = this.#descend(schema, options, json)
    if (known === undefined) return type
    this.#repeated.push([known, type, name.fullName])
    this.#registry[key] = known
    return known
  }

  #keyOf({ name, namespace }: Name): string {
    return qualify(this.#escapeName(name), this.#escapeNamespace(namespace)).fullName
  }

  #escapeName(name: string): string {
    return escapeName(name, this.#allowsInvalidNames)
  }

  #escapeNamespace(namespace: string): string {
    return escapeNamespace(namespace, this.#allowsInvalidNames)
  }
}

/** The attributes of a named type that avsc validates. */
function structureOf(
  { type, fields, symbols, size, default: symbol }: JsonObject,
  allowsInvalidNames: boolean,
): object {
  const escape = (name: Json | undefined): string => {
    if (typeof name !== 'string') throw invalid('a field name or symbol to be a string', name)
    return escapeName(name, allowsInvalidNames)
  }
  if (type === 'fixed') return { type, size: typeof size === 'number' ? size : null }
  if (type === 'enum') {
    const names = isJsonArray(symbols) ? symbols.map(escape) : null
    return {
      type,
      // The adapter takes the symbols from the source, so the placeholder has no effect.
      symbols: names?.length === 0 ? [escapeName('', true)] : names,
      default: typeof symbol === 'string' ? escape(symbol) : undefined,
    }
  }
  if (!isJsonArray(fields)) return { type }
  const seen = new Set<Json | undefined>()
  const toField = (field: Json): object => {
    if (!isJsonObject(field)) throw invalid('a field to be an object', field)
    const name = escape(field.name)
    // avsc's message would list all the fields, without naming the duplicate.
    if (seen.has(name)) throw new Error(`duplicate field "${name}"`)
    seen.add(name)
    return { name, type: field.type, order: textOf(field.order)?.toLowerCase() ?? field.order }
  }
  return { type, fields: fields.map(toField) }
}

function checkCount(count: number, limit: number, noun: string): void {
  if (count > limit) throw new InvalidSchemaError(`The schema has more than ${limit} ${noun}`)
}

function nameOf(json: JsonObject, name: string, enclosing: string): Name {
  return qualify(name, textOf(json.namespace) ?? enclosing)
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
  const { namespace, fullName } = nameOf(json, json.name, enclosing)
  if (fullName.length > MAX_NAME_LENGTH) return found
  if (!found.has(fullName)) found.set(fullName, { json, enclosing })
  for (const field of isJsonArray(json.fields) ? json.fields : []) {
    if (isJsonObject(field)) findDeclarations(field.type, namespace, found)
  }
  return found
}
