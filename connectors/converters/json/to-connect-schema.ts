import {
  DataError,
  Schema,
  STRING_SCHEMA,
  type Field,
  type SchemaOptions,
  type SchemaType,
} from '../../../connect/api/index.ts'
import {
  isJsonMap,
  printDocument,
  type JsonValue,
  type SchemaNode,
} from '../../../platform/registry/formats/json/index.ts'
import { MAX_SCHEMA_DEPTH } from '../../../platform/registry/formats/schema-format.ts'
import { ExactNumber } from '../../../src/base/exact-json.ts'
import { GENERALIZED_ENUM, GENERALIZED_UNION } from '../shared-conventions.ts'
import { ENUM, JSON_TEXT, NULL_SYMBOL, ONE_OF, PRIMITIVES } from './connect-names.ts'
import type { JsonSettings } from './json-settings.ts'
import { SchemaView } from './schema-view.ts'
import type { ValueReader } from './value-reader.ts'

/** A Connect schema is a tree, so each use of a definition counts. */
const MAX_EXPANDED_SCHEMAS = 100_000
const JSON_TEXT_SCHEMA = new Schema('STRING', { name: JSON_TEXT, optional: true })
const DEFAULT_TYPES: Readonly<Record<string, SchemaType>> = {
  boolean: 'BOOLEAN',
  integer: 'INT64',
  number: 'FLOAT64',
  string: 'STRING',
}

/** Converts one JSON Schema. Throws `DataError` if it exceeds a limit. */
export class ConnectSchemaBuilder {
  readonly #settings: JsonSettings
  readonly #values: ValueReader
  /** The child schemas that are being converted. Reaching one again means recursion. */
  readonly #open = new Set<SchemaNode>()
  #depth = 0
  #size = 0
  #unionCount = 0

  constructor(settings: JsonSettings, values: ValueReader) {
    this.#settings = settings
    this.#values = values
  }

  build(root: SchemaNode, version: number | null): Schema {
    return this.#convert(SchemaView.of([root]), { version })
  }

  #convertNodes(nodes: readonly SchemaNode[], outer: SchemaOptions = {}): Schema {
    const added = nodes.filter((node) => !this.#open.has(node))
    for (const node of added) this.#open.add(node)
    const schema = this.#convert(SchemaView.of(nodes), outer)
    for (const node of added) this.#open.delete(node)
    return schema
  }

  #convert(view: SchemaView, outer: SchemaOptions): Schema {
    this.#depth += 1
    this.#spend(view.parts.length + 1)
    const branches = view.branches()
    const schema =
      branches === null ? this.#convertType(view, outer) : this.#convertUnion(view, branches, outer)
    this.#depth -= 1
    return schema
  }

  #spend(size: number): void {
    this.#size += size
    if (this.#size <= MAX_EXPANDED_SCHEMAS && this.#depth <= 2 * MAX_SCHEMA_DEPTH) return
    const limits = `${MAX_EXPANDED_SCHEMAS} subschemas or ${2 * MAX_SCHEMA_DEPTH} levels`
    throw new DataError(`With its references expanded, the JSON Schema has more than ${limits}`)
  }

  #convertUnion(view: SchemaView, all: readonly SchemaView[], outer: SchemaOptions): Schema {
    this.#spend(all.length * view.parts.length)
    const branches = all.filter((branch) => !branch.isNull())
    const hasNull = branches.length < all.length
    const options = { ...outer, optional: hasNull || outer.optional }
    const [only] = branches
    if (only === undefined) return JSON_TEXT_SCHEMA
    if (branches.length === 1 && (hasNull || this.#settings['flatten.singleton.unions'])) {
      return this.#convert(view.merge(only), options)
    }
    const isGeneralized = this.#settings['generalized.sum.type.support']
    const name = isGeneralized ? `connect_union_${this.#unionCount++}` : ONE_OF
    const prefix = isGeneralized ? 'connect_union_field_' : `${ONE_OF}.field.`
    const fields = branches.map((branch, index) => ({
      name: `${prefix}${index}`,
      // With a default, a branch would appear to be set in every value.
      schema: this.#convert(branch, { optional: true }).with({ defaultValue: null }),
    }))
    const parameters = isGeneralized ? { [GENERALIZED_UNION]: name } : null
    return this.#annotate(view, new Schema('STRUCT', { ...options, name, fields, parameters }))
  }

  #convertType(view: SchemaView, outer: SchemaOptions): Schema {
    const [type = 'null'] = view.types()
    if (type === 'null') return JSON_TEXT_SCHEMA
    if (type !== 'array' && type !== 'object') {
      return this.#annotate(view, this.#convertPrimitive(view, type).with(outer))
    }
    const children =
      type === 'array'
        ? view.children('items')
        : [...view.properties().values(), view.children('additionalProperties')].flat()
    // A Connect schema is immutable and cannot contain itself.
    if (children.some((child) => this.#open.has(child))) return JSON_TEXT_SCHEMA
    const schema = type === 'array' ? this.#convertArray(view) : this.#convertObject(view)
    return this.#annotate(view, schema.with(outer))
  }

  #convertPrimitive(view: SchemaView, type: string): Schema {
    const hint = view.annotation('connect.type')
    const isNumber = type === 'integer' || type === 'number'
    if (hint !== undefined && (isNumber || (type === 'string' && hint === 'bytes'))) {
      const found = [...PRIMITIVES].find(([, [, connectType]]) => connectType === hint)
      if (found !== undefined) return new Schema(found[0])
      throw new DataError(`Unsupported connect.type ${printDocument(hint)} for the type ${type}`)
    }
    const values = type === 'string' ? view.values() : null
    if (values === null) return new Schema(DEFAULT_TYPES[type] ?? 'STRING')
    this.#spend(values.length >> 3)
    const isGeneralized = this.#settings['generalized.sum.type.support']
    const marker = isGeneralized ? GENERALIZED_ENUM : ENUM
    const parameters: Record<string, string> = { [marker]: '' }
    for (const [index, value] of values.entries()) {
      const symbol = value ?? NULL_SYMBOL
      if (typeof symbol !== 'string') continue
      parameters[`${marker}.${symbol}`] = isGeneralized ? String(index) : symbol
    }
    return new Schema('STRING', { parameters })
  }

  #convertArray(view: SchemaView): Schema {
    const isTuple = view.parts.some((part) => part.has('prefixItems'))
    const items = isTuple ? [] : view.children('items')
    const entry = SchemaView.of(items).properties()
    const [key, value] = [entry.get('key'), entry.get('value')]
    if (view.annotation('connect.type') !== 'map' || key === undefined || value === undefined) {
      return new Schema('ARRAY', { valueSchema: this.#convertNodes(items) })
    }
    if ([...key, ...value].some((node) => this.#open.has(node))) {
      return new Schema('ARRAY', { valueSchema: JSON_TEXT_SCHEMA })
    }
    const keySchema = this.#convertNodes(key)
    return new Schema('MAP', { keySchema, valueSchema: this.#convertNodes(value) })
  }

  #convertObject(view: SchemaView): Schema {
    const properties = view.properties()
    const additional = view.children('additionalProperties')
    const isMap =
      properties.size === 0 &&
      additional.some(({ source }) => source !== false) &&
      !view.parts.some((part) => part.has('patternProperties'))
    if (isMap || view.annotation('connect.type') === 'map') {
      const valueSchema = this.#convertNodes(additional)
      return new Schema('MAP', { keySchema: STRING_SCHEMA, valueSchema })
    }
    const required = view.required()
    const indexed = [...properties].map(([name, nodes], position): [number, Field] => {
      const optional = this.#settings['use.optional.for.nonrequired'] && !required.has(name)
      const index = integerOf(SchemaView.of(nodes).annotation('connect.index')) ?? position
      return [index, { name, schema: this.#convertNodes(nodes, { optional }) }]
    })
    const fields = indexed.toSorted(([a], [b]) => a - b).map(([, field]) => field)
    return new Schema('STRUCT', { fields })
  }

  #annotate(view: SchemaView, base: Schema): Schema {
    const [title, doc] = [view.annotation('title'), view.annotation('description')]
    const declared = view.annotation('connect.parameters')
    const entries = [...(isJsonMap(declared) ? declared : [])].map(
      ([name, value]) => [name, typeof value === 'string' ? value : printDocument(value)] as const,
    )
    this.#spend(entries.length)
    const schema = base.with({
      name: base.name ?? (typeof title === 'string' ? title : null),
      doc: typeof doc === 'string' ? doc : null,
      version: integerOf(view.annotation('connect.version')) ?? base.version,
      parameters:
        entries.length === 0
          ? base.parameters
          : { ...base.parameters, ...Object.fromEntries(entries) },
    })
    const defaultValue = view.annotation('default') ?? null
    if (defaultValue === null) return schema
    this.#spend(printDocument(defaultValue).length >> 4)
    return this.#values.withDefault(schema, defaultValue)
  }
}

function integerOf(value: JsonValue | undefined): number | null {
  const number = value instanceof ExactNumber ? Number(value.text) : null
  return Number.isSafeInteger(number) ? number : null
}
