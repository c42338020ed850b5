// avsc's decoders are not used. They trust the counts in a payload, so that a few bytes can describe
// billions of nulls; they do not limit recursion; and they lose a map key named `__proto__`. avsc has
// no hook for those checks, and exact longs and decimals would need custom types.
import { cacheByIdentity } from '../../../../src/base/cache-by-identity.ts'
import { shortenFloat } from '../../../../src/base/numbers.ts'
import {
  branchName,
  decimalOf,
  type AvroField,
  type AvroType,
  type UnionType,
} from './avro-type.ts'
import type { BinaryReader } from './binary-reader.ts'
import { decodeDecimal } from './decimals.ts'
import { printDouble, quote } from './java-json.ts'
import { sourceBranches } from '../source-branch.ts'
import { within } from './value-error.ts'

/** The JSON text before each field's value. */
const labelsOf = cacheByIdentity((fields: ReadonlyMap<string, AvroField>) =>
  [...fields.values()].map(({ name }, at) => `${at > 0 ? ',' : ''}${quote(name)}:`),
)

/** Reads a plain JavaScript value. Throws `InvalidDataError`. */
export function readPlain(type: AvroType, reader: BinaryReader): unknown {
  switch (type.type) {
    case 'null':
      return null
    case 'bytes':
    case 'fixed': {
      const bytes = type.type === 'fixed' ? reader.fixed(type.size) : reader.bytes()
      const decimal = decimalOf(type)
      return decimal === null ? bytes : decodeDecimal(bytes, decimal)
    }
    case 'enum':
      return reader.choice(type.symbols)
    case 'union':
      return readUnion(type, reader)
    case 'array':
      return readItems(reader, () => readPlain(type.items, reader))
    case 'map':
    case 'record':
      // Unlike assignment, this defines `__proto__` as an ordinary property.
      return Object.fromEntries(readMembers(type, reader, readPlain))
    default:
      return reader[type.type]()
  }
}

function readUnion({ branches }: UnionType, reader: BinaryReader): unknown {
  const branch = reader.choice(branches)
  const value = readPlain(branch, reader)
  if (typeof value !== 'object' || value === null) return value
  if (branches.some((other) => other !== branch && other.type !== 'null')) {
    sourceBranches.set(value, branchName(branch))
  }
  return value
}

/** Reads a value as Avro's JSON encoding. Throws `InvalidDataError`. */
export function readJson(type: AvroType, reader: BinaryReader, skipsStrings = false): string {
  switch (type.type) {
    case 'null':
      return 'null'
    case 'float':
      return printDouble(shortenFloat(reader.float()))
    case 'double':
      return printDouble(reader.double())
    case 'string':
      if (!skipsStrings) return quote(reader.string())
      reader.skipString()
      return '""'
    case 'bytes':
      return quote(reader.bytes().toString('latin1'))
    case 'fixed':
      return quote(reader.fixed(type.size).toString('latin1'))
    case 'enum':
      return quoteName(reader.choice(type.symbols), reader)
    case 'union': {
      const branch = reader.choice(type.branches)
      if (branch.type === 'null') return 'null'
      return `{${quoteName(branchName(branch), reader)}:${readJson(branch, reader, skipsStrings)}}`
    }
    case 'array':
      return `[${readItems(reader, () => readJson(type.items, reader, skipsStrings)).join(',')}]`
    case 'record':
      return readJsonRecord(type, reader, skipsStrings)
    case 'map': {
      const members = readMembers(type, reader, (value) => readJson(value, reader, skipsStrings))
      return `{${members.map(([name, text]) => `${quoteName(name, reader)}:${text}`).join(',')}}`
    }
    default:
      return String(reader[type.type]())
  }
}

/** Builds no lists, because a search of a topic decodes millions of records. */
function readJsonRecord(
  type: Extract<AvroType, { type: 'record' }>,
  reader: BinaryReader,
  skipsStrings: boolean,
): string {
  const labels = labelsOf(type.fields)

  let json = '{'
  let index = 0
  reader.enter(type.fields.size)
  for (const field of type.fields.values()) {
    try {
      json += labels[index++] + readJson(field.type, reader, skipsStrings)
    } catch (error) {
      throw within(field.name, error)
    }
    spendName(field.name, reader)
  }
  reader.leave()
  return `${json}}`
}

/** Reads all blocks of an array or map. */
export function readItems<Item>(
  reader: BinaryReader,
  readItem: (reader: BinaryReader) => Item,
): Item[] {
  const items: Item[] = []
  reader.enter(0)
  for (let count = reader.block(); count > 0; count = reader.block()) {
    try {
      for (let index = 0; index < count; index += 1) items.push(readItem(reader))
    } catch (error) {
      throw within(items.length, error)
    }
  }
  reader.leave()
  return items
}

function readMembers<Member>(
  type: Extract<AvroType, { type: 'map' | 'record' }>,
  reader: BinaryReader,
  read: (type: AvroType, reader: BinaryReader) => Member,
): (readonly [string, Member])[] {
  if (type.type === 'map') {
    return readItems(reader, () => [reader.string(), read(type.values, reader)] as const)
  }
  const members: (readonly [string, Member])[] = []
  reader.enter(type.fields.size)
  for (const field of type.fields.values()) {
    try {
      members.push([field.name, read(field.type, reader)])
    } catch (error) {
      throw within(field.name, error)
    }
  }
  reader.leave()
  return members
}

/** A long name counts as several values, because one byte of the payload may repeat it. */
function spendName(name: string, reader: BinaryReader): void {
  reader.spend(name.length >> 6)
}

function quoteName(name: string, reader: BinaryReader): string {
  spendName(name, reader)
  return quote(name)
}
