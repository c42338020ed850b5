// Maps an Avro record type to Parquet as parquet-avro does.
//
// hyparquet-writer rejects parquet-avro's two-level lists, and writes a zero DECIMAL as an empty
// byte array, which readers reject. It therefore gets a working schema with three-level lists and
// plain bytes. That schema has the same columns and levels as the one that the footer declares.
import { DataError } from '../../../connect/api/index.ts'
import {
  decimalOf,
  type ArrayType,
  type AvroType,
  type BinaryReader,
  type BranchType,
  type MapType,
  type RecordType,
  type UnionType,
} from '../../../platform/registry/formats/avro/index.ts'
import { logicalNameOf } from '../../converters/avro/conventions.ts'

/** A named type can be used many times, so a small Avro schema can have very many columns. */
const MAX_FIELDS = 10_000

/** A SchemaElement of the Parquet format, as hyparquet-writer spells it. */
export interface Element {
  readonly name: string
  readonly type?: string
  readonly type_length?: number
  readonly repetition_type?: 'REQUIRED' | 'OPTIONAL' | 'REPEATED'
  readonly num_children?: number
  readonly converted_type?: string
  readonly logical_type?: Readonly<Record<string, unknown>>
  readonly scale?: number
  readonly precision?: number
}

type Attributes = Omit<Element, 'name'>
type Read = (reader: BinaryReader) => unknown

interface Tree {
  readonly element: Element
  readonly children: readonly Tree[]
}

interface Field {
  readonly working: Tree
  readonly declared: Tree
  /** Converts Avro's binary encoding to a value of the working schema. */
  readonly read: Read
}

export interface ParquetLayout {
  readonly workingSchema: readonly Element[]
  readonly declaredSchema: readonly Element[]
  /** The path of each leaf column in the declared schema. */
  readonly leafPaths: readonly (readonly string[])[]
  /** The top-level fields, with their names in the working schema. */
  readonly columns: readonly Column[]
}

interface Column {
  readonly name: string
  /** False with a decimal, whose bounds the library would compare as unsigned bytes. */
  readonly hasStatistics: boolean
  /** False with a float, because the library's dictionary turns -0 into 0. */
  readonly allowsDictionary: boolean
  readonly read: Read
}

const STRING = { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } }
const LIST = { converted_type: 'LIST', logical_type: { type: 'LIST' } }
const MAP = { converted_type: 'MAP', logical_type: { type: 'MAP' } }
const REPEATED = { repetition_type: 'REPEATED' } as const
const UTC_MILLIS = { isAdjustedToUTC: true, unit: 'MILLIS' }
const LOGICAL_TYPES: ReadonlyMap<string | null, Attributes> = new Map([
  ['date', { converted_type: 'DATE', logical_type: { type: 'DATE' } }],
  ['time-millis', { converted_type: 'TIME_MILLIS', logical_type: { type: 'TIME', ...UTC_MILLIS } }],
  [
    'timestamp-millis',
    { converted_type: 'TIMESTAMP_MILLIS', logical_type: { type: 'TIMESTAMP', ...UTC_MILLIS } },
  ],
])

/** Throws `DataError` if Parquet cannot represent the type. */
export function parquetLayoutOf(root: AvroType): ParquetLayout {
  if (root.type !== 'record') throw new DataError('ParquetFormat needs a struct, found a union')
  const builder = new LayoutBuilder(true)
  let fields = builder.fieldsOf(root)
  // Two-level lists cannot hold nulls. The S3 connector then switches all lists of the file.
  if (builder.hasOptionalItems) fields = new LayoutBuilder(false).fieldsOf(root)
  const { working, declared } = group(root.fullName, {}, fields, () => null)
  return {
    workingSchema: flatten(working),
    declaredSchema: flatten(declared),
    leafPaths: declared.children.flatMap(pathsOf),
    columns: fields.map((field, index) => {
      const elements = flatten(field.declared)
      return {
        name: workingName(index),
        hasStatistics: elements.every(({ precision }) => precision === undefined),
        allowsDictionary: elements.every(({ type }) => type !== 'FLOAT' && type !== 'DOUBLE'),
        read: field.read,
      }
    }),
  }
}

class LayoutBuilder {
  hasOptionalItems = false
  readonly #hasTwoLevelLists: boolean
  readonly #enclosing = new Set<RecordType>()
  #fieldCount = 0

  constructor(hasTwoLevelLists: boolean) {
    this.#hasTwoLevelLists = hasTwoLevelLists
  }

  fieldsOf(type: RecordType): Field[] {
    if (this.#enclosing.has(type) || type.fields.size === 0) {
      const problem = type.fields.size === 0 ? 'has no fields' : 'is recursive'
      throw new DataError(`Parquet cannot store the struct ${type.fullName}, which ${problem}`)
    }
    this.#enclosing.add(type)
    const fields = [...type.fields.values()].map((field) => this.#field(field.name, field.type))
    this.#enclosing.delete(type)
    return fields
  }

  #field(name: string, type: AvroType, isOptional = false): Field {
    this.#fieldCount += 1
    if (this.#fieldCount > MAX_FIELDS) {
      throw new DataError(`The Parquet schema would have more than ${MAX_FIELDS} fields`)
    }
    const repetition = { repetition_type: isOptional ? 'OPTIONAL' : 'REQUIRED' } as const
    if (type.type === 'union') return this.#union(name, type)
    if (type.type === 'array') return this.#list(name, repetition, type)
    if (type.type === 'map') return this.#map(name, repetition, type)
    if (type.type !== 'record') return leaf(name, repetition, type)
    const fields = this.fieldsOf(type)
    const readers = fields.map(({ read }, index) => ({ key: workingName(index), read }))
    return group(name, repetition, fields, (reader) => {
      const values: Record<string, unknown> = {}
      for (const { key, read } of readers) values[key] = read(reader)
      return values
    })
  }

  /** A union of several types is a group with an optional field for each of them. */
  #union(name: string, { branches }: UnionType): Field {
    const types = branches.filter(({ type }) => type !== 'null')
    const isOptional = types.length < branches.length
    const [first] = types
    if (first === undefined) throw new DataError(`Parquet cannot store the empty union ${name}`)
    if (types.length === 1) {
      const field = this.#field(name, first, isOptional)
      const read: Read = (reader) => (reader.choice(branches) === first ? field.read(reader) : null)
      return { ...field, read }
    }
    const members = types.map((type, index) => this.#field(`member${index}`, type, true))
    const repetition = { repetition_type: isOptional ? 'OPTIONAL' : 'REQUIRED' } as const
    return group(name, repetition, members, (reader) => {
      const index = types.indexOf(reader.choice(branches))
      return index === -1 ? null : { [workingName(index)]: members[index]?.read(reader) }
    })
  }

  #list(name: string, repetition: Attributes, { items }: ArrayType): Field {
    const item = this.#field('element', items)
    this.hasOptionalItems ||= item.declared.element.repetition_type === 'OPTIONAL'
    const wrap = (child: Tree): Tree => tree({ name, ...repetition, ...LIST }, [child])
    const repeated = this.#hasTwoLevelLists
      ? changed(item.declared, { name: 'array', ...REPEATED })
      : tree({ name: 'list', ...REPEATED }, [item.declared])
    return {
      working: wrap(tree({ name: 'list', ...REPEATED }, [item.working])),
      declared: wrap(repeated),
      read: (reader) => readBlocks(reader, item.read),
    }
  }

  #map(name: string, repetition: Attributes, { values }: MapType): Field {
    const key = tree({ name: 'key', repetition_type: 'REQUIRED', ...STRING })
    const value = this.#field('value', values)
    const wrap = (child: Tree): Tree =>
      tree({ name, ...repetition, ...MAP }, [
        tree({ name: 'key_value', ...REPEATED, converted_type: 'MAP_KEY_VALUE' }, [key, child]),
      ])
    const readEntry: Read = (reader) => ({ key: reader.string(), value: value.read(reader) })
    return {
      working: wrap(value.working),
      declared: wrap(value.declared),
      read: (reader) => readBlocks(reader, readEntry),
    }
  }
}

/** Unlike the decoder for untrusted data, this has no depth limit: the schema bounds the depth. */
function readBlocks(reader: BinaryReader, read: Read): unknown[] {
  const items: unknown[] = []
  for (let count = reader.int(); count > 0; count = reader.int()) {
    for (; count > 0; count -= 1) items.push(read(reader))
  }
  return items
}

function leaf(name: string, repetition: Attributes, type: BranchType): Field {
  const [physical, read] = physicalTypeOf(type)
  const working = tree({ name, ...repetition, ...physical })
  return { working, declared: changed(working, annotationOf(type)), read }
}

function physicalTypeOf(type: BranchType): [Attributes, Read] {
  switch (type.type) {
    case 'boolean':
      return [{ type: 'BOOLEAN' }, (reader) => reader.boolean()]
    case 'int':
      return [{ type: 'INT32' }, (reader) => reader.int()]
    case 'long':
      return [{ type: 'INT64' }, (reader) => BigInt(reader.long())]
    case 'float':
      return [{ type: 'FLOAT' }, (reader) => reader.float()]
    case 'double':
      return [{ type: 'DOUBLE' }, (reader) => reader.double()]
    case 'bytes':
      return [{ type: 'BYTE_ARRAY' }, (reader) => reader.bytes()]
    case 'string':
      return [STRING, (reader) => reader.string()]
    case 'enum':
      return [STRING, (reader) => reader.choice(type.symbols)]
    case 'fixed':
      if (type.size === 0) break
      return [
        { type: 'FIXED_LEN_BYTE_ARRAY', type_length: type.size },
        (reader) => reader.fixed(type.size),
      ]
    default:
  }
  throw new DataError(`Parquet cannot store an empty value of the Avro type ${type.type}`)
}

function annotationOf(type: BranchType): Attributes {
  if (type.type === 'enum') return { converted_type: 'ENUM', logical_type: { type: 'ENUM' } }
  const decimal = decimalOf(type)
  if (decimal === null) return LOGICAL_TYPES.get(logicalNameOf(type)) ?? {}
  return { converted_type: 'DECIMAL', logical_type: { type: 'DECIMAL', ...decimal }, ...decimal }
}

function group(name: string, attributes: Attributes, fields: readonly Field[], read: Read): Field {
  const element = { name, ...attributes }
  const working = fields.map((field, index) => changed(field.working, { name: workingName(index) }))
  const declared = fields.map((field) => field.declared)
  return { working: tree(element, working), declared: tree(element, declared), read }
}

/** The library reads fields as properties, which fails for names such as `__proto__`. */
function workingName(index: number): string {
  return `f${index}`
}

function tree(element: Element, children: readonly Tree[] = []): Tree {
  const count = children.length === 0 ? {} : { num_children: children.length }
  return { element: { ...element, ...count }, children }
}

function changed({ element, children }: Tree, changes: Partial<Element>): Tree {
  return { element: { ...element, ...changes }, children }
}

function flatten({ element, children }: Tree): Element[] {
  return [element, ...children.flatMap(flatten)]
}

function pathsOf({ element, children }: Tree): string[][] {
  const paths = children.length === 0 ? [[]] : children.flatMap(pathsOf)
  return paths.map((path) => [element.name, ...path])
}
