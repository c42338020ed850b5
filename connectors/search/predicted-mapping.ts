// Predicts the documents that Elasticsearch and OpenSearch reject, for a preview.
import { isJsonArray, isJsonObject, type Json } from '../../src/base/exact-json.ts'
import { quoted } from '../../connect/converters/index.ts'
import { scalarText } from './documents.ts'
import type { SearchSinkOptions } from './sink-options.ts'

const METADATA_FIELD = /^_(?:id|index|source|routing|version|seq_no|field_names|ignored)$/
const DETECTED_DATE = /^\d{4}-\d\d-\d\d(?:T\d\d:\d\d[\d:.,]*(?:Z|[+-][\d:]+)?)?$/
/** The default format: ISO 8601, or milliseconds. */
const VALID_DATE = /^(?:\d{4}-\d\d(?:-\d\d(?:T\S*)?)?|-?\d+(?:\.\d+)?)$/

export interface Mapping {
  readonly type?: string
  readonly properties?: Readonly<Record<string, Mapping>>
}

/** The problem of top-level field names that no mapping accepts, or null. */
export function fieldNameProblem(names: readonly string[]): string | null {
  const reserved = names.find((name) => METADATA_FIELD.test(name))
  if (reserved !== undefined) {
    return `The field ${quoted(reserved)} is a metadata field, which a document cannot contain. Rename or exclude it with the ReplaceField transform.`
  }
  return names.includes('') ? 'A field name is empty' : null
}

/** The field types of a new index without a template. */
export class PredictedMapping {
  /** By dotted path. */
  readonly #types = new Map<string, string>()
  readonly #product: SearchSinkOptions['product']

  constructor(product: SearchSinkOptions['product']) {
    this.#product = product
  }

  declare({ properties = {} }: Mapping, prefix = ''): void {
    for (const [name, mapping] of Object.entries(properties)) {
      this.#types.set(prefix + name, mapping.type ?? 'object')
      this.declare(mapping, `${prefix}${name}.`)
    }
  }

  /** Maps the new fields of an object, and returns its conflicts with the mapping. */
  add(members: Readonly<Record<string, Json>>, prefix = ''): readonly string[] {
    return Object.entries(members).flatMap(([name, value]) => {
      const [first = '', ...rest] = name.replace(/\.+$/, '').split('.')
      if (first === '') return [`the field name ${quoted(prefix + name)} has an empty part`]
      return this.#addValue(prefix + first, rest.length === 0 ? value : { [rest.join('.')]: value })
    })
  }

  #addValue(path: string, value: Json): readonly string[] {
    if (value === null) return []
    if (isJsonArray(value)) return this.#addArray(path, value)

    const type = this.#types.get(path) ?? dynamicTypeOf(value)
    this.#types.set(path, type)
    if (!accepts(type, value)) return [`the value of ${quoted(path)} does not fit the type ${type}`]
    if (type === 'date' && this.#product === 'Elasticsearch' && Number(scalarText(value)) < 0) {
      return [`${quoted(path)} is a date before 1970, which version 7 cannot read as a number`]
    }
    return isJsonObject(value) ? this.add(value, `${path}.`) : []
  }

  /** The server coerces a value only to a type that was mapped before the current document. */
  #addArray(path: string, items: readonly Json[]): readonly string[] {
    const values = flatten(items)
    if (!this.#types.has(path) && new Set(values.map(dynamicTypeOf)).size > 1) {
      return [`the items of ${quoted(path)} have different types`]
    }
    return values.flatMap((value) => this.#addValue(path, value))
  }
}

function flatten(json: Json): readonly Json[] {
  if (isJsonArray(json)) return json.flatMap(flatten)
  return json === null ? [] : [json]
}

function dynamicTypeOf(value: Json): string {
  if (isJsonObject(value)) return 'object'
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'string') return DETECTED_DATE.test(value) ? 'date' : 'text'
  return typeof value === 'bigint' || Number.isInteger(value) ? 'long' : 'float'
}

function accepts(type: string, value: Json): boolean {
  if (isJsonObject(value)) return type === 'object'

  const text = scalarText(value)
  switch (type) {
    case 'object':
      return false
    case 'text':
    case 'binary':
      return true
    case 'boolean':
      return text === null || ['', 'true', 'false'].includes(text)
    case 'date':
      return text !== null && VALID_DATE.test(text)
    default:
      return text !== null && Number.isFinite(Number(text))
  }
}
