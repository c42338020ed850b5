import { isJsonArray, isJsonObject, type Json } from '../../../../src/base/exact-json.ts'
import { shortenFloat } from '../../../../src/base/numbers.ts'
import { checkSchemaDepth } from '../schema-format.ts'
import {
  decimalOf,
  isNamed,
  PRIMITIVES,
  qualify,
  type AvroField,
  type AvroType,
  type Name,
  type NamedType,
  type AvroAttributes,
} from './avro-type.ts'
import { DefaultChecker } from './default-checker.ts'
import { exactDouble, floatingValue, printJson, quote } from './java-json.ts'

const TYPE_NAMES = new Set([...PRIMITIVES, 'record', 'enum', 'array', 'map', 'union', 'fixed'])
/** The logical types that Java knows, other than decimal, by their underlying type. */
const LOGICAL_TYPES: Readonly<Partial<Record<AvroType['type'], RegExp>>> = {
  int: /^(date|time-millis)$/,
  long: /^(time-micros|(local-)?timestamp-(millis|micros|nanos))$/,
  string: /^uuid$/,
  bytes: /^big-decimal$/,
  fixed: /^(uuid|duration)$/,
}

/** Java's `Schema.toString`. The `imported` types are printed as names. */
export function printCanonical(type: AvroType, imported: readonly string[]): string {
  return new TypePrinter('canonical', imported).print(type, '', 0)
}

/** Confluent's normal form: the canonical text with sorted aliases, properties and JSON keys. */
export function printNormalized(type: AvroType, imported: readonly string[]): string {
  return new TypePrinter('normalized', imported).print(type, '', 0)
}

/** What Java's `Schema.equals` compares: no docs or aliases. Nested types are printed as names. */
export function printStructure(type: AvroType): string {
  return new TypePrinter('structure', []).print(type, '', 0)
}

type Style = 'canonical' | 'normalized' | 'structure'

class TypePrinter {
  readonly #style: Style
  readonly #isSorted: boolean
  readonly #printed: Set<string>
  readonly #defaults = new DefaultChecker()

  constructor(style: Style, imported: readonly string[]) {
    this.#style = style
    this.#isSorted = style !== 'canonical'
    this.#printed = new Set(imported)
  }

  print(type: AvroType, namespace: string, depth: number): string {
    checkSchemaDepth(depth)
    if (isNamed(type)) return this.#named(type, namespace, depth)
    if (type.type === 'union') {
      return `[${type.branches.map((each) => this.print(each, namespace, depth + 1)).join(',')}]`
    }
    let members = ''
    if (type.type === 'array') members = `,"items":${this.print(type.items, namespace, depth + 1)}`
    if (type.type === 'map') members = `,"values":${this.print(type.values, namespace, depth + 1)}`
    members += this.#properties(type.properties, leadingKeys(type))
    return members === '' ? `"${type.type}"` : `{"type":"${type.type}"${members}}`
  }

  #named(type: NamedType, enclosing: string, depth: number): string {
    if (this.#printed.has(type.fullName) || (this.#style === 'structure' && depth > 0)) {
      return quote(relativeName(type, enclosing))
    }
    this.#printed.add(type.fullName)
    const isError = type.type === 'record' && type.isError && !this.#isSorted
    let text = `{"type":"${isError ? 'error' : type.type}","name":${quote(type.name)}`
    if (type.namespace !== enclosing) text += `,"namespace":${quote(type.namespace)}`
    if (type.doc !== '' || !this.#isSorted) text += this.#doc(type.doc)
    if (type.type === 'record') {
      const fields = [...type.fields.values()].map((each) => this.#field(each, type, depth + 1))
      text += `,"fields":[${fields.join(',')}]`
    } else if (type.type === 'enum') {
      text += `,"symbols":${printJson(type.symbols)}`
      if (type.defaultSymbol !== null) text += `,"default":${quote(type.defaultSymbol)}`
    } else text += `,"size":${type.size}`
    text += this.#properties(type.properties, leadingKeys(type))
    const shorten = (alias: string): string => relativeName(qualify(alias), type.namespace)
    return `${text}${this.#aliases([...type.aliases], shorten)}}`
  }

  #field(field: AvroField, { namespace }: Name, depth: number): string {
    let text = `{"name":${quote(field.name)},"type":${this.print(field.type, namespace, depth)}`
    text += this.#doc(field.doc)
    if (field.defaultValue !== undefined) {
      const isNormalized = this.#style === 'normalized'
      const value = isNormalized ? this.#retype(field.type, field.defaultValue) : field.defaultValue
      text += `,"default":${printJson(value, this.#isSorted)}`
    }
    if (field.order !== 'ascending') text += `,"order":"${field.order}"`
    return `${text}${this.#aliases(field.aliases)}${this.#properties(field.properties, [])}}`
  }

  /** Gives the numbers in a default their declared type, so that the doubles 1 and 1.0 agree. */
  #retype(declared: AvroType, json: Json): Json {
    const type = declared.type === 'union' ? this.#defaults.findBranch(declared, json, 0) : declared
    const number = floatingValue(json)
    if (number !== null && type?.type === 'float') return exactDouble(shortenFloat(number))
    if (number !== null && type?.type === 'double') return exactDouble(number)
    if (type?.type === 'array' && isJsonArray(json)) {
      return json.map((item) => this.#retype(type.items, item))
    }
    if (!isJsonObject(json) || (type?.type !== 'map' && type?.type !== 'record')) return json
    const entries = Object.entries(json).map(([key, item]) => {
      const inner = type.type === 'map' ? type.values : type.fields.get(key)?.type
      return [key, inner === undefined ? item : this.#retype(inner, item)] as const
    })
    return Object.fromEntries(entries)
  }

  #doc(doc: string | null): string {
    return doc === null || this.#style === 'structure' ? '' : `,"doc":${quote(doc)}`
  }

  #aliases(aliases: readonly string[], shorten = (alias: string): string => alias): string {
    if (aliases.length === 0 || this.#style === 'structure') return ''
    return `,"aliases":${printJson((this.#isSorted ? aliases.toSorted() : aliases).map(shorten))}`
  }

  #properties(properties: AvroAttributes, leading: readonly string[]): string {
    if (properties.size === 0) return ''
    const keys = [...properties.keys()]
    let text = ''
    for (const key of this.#isSorted ? new Set([...leading, ...keys.sort()]) : keys) {
      text += `,${quote(key)}:${printJson(properties.get(key) ?? null, this.#isSorted)}`
    }
    return text
  }
}

/** In the normal form, the attributes of a logical type precede the other properties. */
function leadingKeys(type: AvroType): readonly string[] {
  const name = type.properties.get('logicalType')
  if (typeof name !== 'string') return []
  const decimal = decimalOf(type)
  if (decimal === null) return LOGICAL_TYPES[type.type]?.test(name) === true ? ['logicalType'] : []
  return ['logicalType', 'precision', ...(decimal.scale === 0 ? [] : ['scale'])]
}

function relativeName({ name, namespace, fullName }: Name, enclosing: string): string {
  return namespace === enclosing && !TYPE_NAMES.has(name) ? name : fullName
}
