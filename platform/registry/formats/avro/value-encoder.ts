// avsc's encoders are not used. They cannot choose between two records or two number types in an
// unwrapped union, reject union defaults that Java accepts, round longs in JSON, and quote values in
// their errors. Converting a value to the form that they need would take as much code as writing it.
import { reportLoss, reportRoundedInteger } from '../../../../src/base/data-loss.ts'
import { ExactNumber, type Json } from '../../../../src/base/exact-json.ts'
import { isInt64 } from '../../../../src/base/int64.ts'
import { tagOf } from '../../../../src/base/tag-of.ts'
import { InvalidDataError, MAX_VALUE_DEPTH } from '../schema-format.ts'
import {
  branchName,
  decimalOf,
  type AvroField,
  type AvroType,
  type BranchType,
  type RecordType,
  type UnionType,
} from './avro-type.ts'
import { BinaryWriter } from './binary-writer.ts'
import { encodeDecimal, signExtend } from './decimals.ts'
import { floatingValue } from './java-json.ts'
import { sourceBranches } from '../source-branch.ts'
import { mismatch, ValueError, within } from './value-error.ts'

/**
 * `json` is Avro's JSON encoding, in which bytes and decimals are ISO-8859-1 strings. A `default`
 * in a schema is the same, but its unions are never wrapped and unknown fields are ignored.
 */
export type Notation = 'plain' | 'json' | 'default'

type Members = ReadonlyMap<unknown, unknown>

// Trying the branches of nested unions can take exponential time.
const BASE_WORK = 500_000
const WORK_PER_BYTE = 20
const FAILED_BRANCH_WORK = 200
const MAX_CACHED_DEFAULT_BYTES = 1024

const DAY_MS = 86_400_000
const UNITS_PER_MS = new Map([
  ['timestamp-millis', 1n],
  ['timestamp-micros', 1000n],
  ['timestamp-nanos', 1_000_000n],
])

const encodedDefaults = new WeakMap<AvroField, Buffer>()

/** Throws `InvalidDataError`. */
export function encodeValue(type: AvroType, value: unknown, notation: Notation): Buffer {
  const encoder = new ValueEncoder()
  encoder.write(type, value, notation, 0)
  return encoder.writer.copy()
}

/** Throws `InvalidDataError`, because defaults are not fully validated with their schema. */
export function encodeDefault(type: AvroType, value: Json): Buffer {
  return encodeValue(type, value, 'default')
}

class ValueEncoder {
  readonly writer = new BinaryWriter()
  #work = 0

  write(type: AvroType, value: unknown, notation: Notation, depth: number): void {
    this.#spend(1)
    if (depth > MAX_VALUE_DEPTH) {
      throw new InvalidDataError(`The value is cyclic or nested more than ${MAX_VALUE_DEPTH} deep`)
    }
    if (type.type === 'union') return this.#union(type, value, notation, depth)
    if (!hasShape(type, value, notation)) throw mismatch(describeType(type), value)
    switch (type.type) {
      case 'null':
        return
      case 'boolean':
        return this.writer.boolean(value === true)
      case 'int':
      case 'long':
        return this.writer.long(toInteger(type, value))
      case 'float':
      case 'double':
        reportRoundedInteger(value, type.type)
        return this.writer[type.type](floatingValue(value) ?? NaN)
      case 'string':
        return this.writer.string(value as string)
      case 'enum':
        return this.writer.long(type.indexes.get(value as string) ?? 0)
      case 'bytes':
        return this.writer.bytes(toBytes(type, value, notation))
      case 'fixed':
        return this.writer.fixed(toBytes(type, value, notation))
      case 'array':
        return this.#array(type.items, value as readonly unknown[], notation, depth + 1)
      case 'map':
        return this.#map(type.values, this.#members(value as object), notation, depth + 1)
      case 'record':
        return this.#record(type, this.#members(value as object), notation, depth + 1)
    }
  }

  #array(type: AvroType, items: readonly unknown[], notation: Notation, depth: number): void {
    this.writer.block(items.length)
    for (const [index, item] of items.entries()) this.#member(index, type, item, notation, depth)
    this.writer.long(0)
  }

  #map(type: AvroType, members: Members, notation: Notation, depth: number): void {
    this.writer.block(members.size)
    for (const [key, item] of members) {
      if (typeof key !== 'string') throw mismatch('a string as a map key', key)
      this.writer.string(key)
      this.#member(key, type, item, notation, depth)
    }
    this.writer.long(0)
  }

  #record(type: RecordType, members: Members, notation: Notation, depth: number): void {
    for (const key of notation === 'default' ? [] : members.keys()) {
      if (typeof key === 'string' && type.fields.has(key)) continue
      const error = new ValueError(`${type.fullName} has no such field`)
      throw within(String(key), error)
    }
    for (const field of type.fields.values()) {
      const value = members.get(field.name)
      if (value !== undefined) this.#member(field.name, field.type, value, notation, depth)
      else if (field.defaultValue !== undefined) this.#default(field, depth)
      else throw within(field.name, new ValueError('the field is missing and has no default'))
    }
  }

  /** The cache keeps defaults that expand to further defaults from taking exponential time. */
  #default(field: AvroField, depth: number): void {
    this.#spend(1)
    const cached = encodedDefaults.get(field)
    if (cached !== undefined) return this.writer.fixed(cached)
    const start = this.writer.length
    this.#member(field.name, field.type, field.defaultValue, 'default', depth)
    if (this.writer.length - start <= MAX_CACHED_DEFAULT_BYTES) {
      encodedDefaults.set(field, this.writer.copy(start))
    }
  }

  #member(
    step: string | number,
    type: AvroType,
    value: unknown,
    notation: Notation,
    depth: number,
  ): void {
    try {
      this.write(type, value, notation, depth)
    } catch (error) {
      throw within(step, error)
    }
  }

  /** Writes the first branch that accepts the value, or reports the one that got furthest. */
  #union(type: UnionType, value: unknown, notation: Notation, depth: number): void {
    const start = this.writer.length
    let closest: ValueError | null = null
    this.#spend(type.branches.length >> 5)
    for (const [branch, inner] of this.#candidates(type, value, notation)) {
      try {
        this.writer.long(type.branches.indexOf(branch))
        return this.write(branch, inner, notation, depth)
      } catch (error) {
        if (!(error instanceof ValueError)) throw error
        if (closest === null || error.depth > closest.depth) closest = error
        this.writer.truncate(start)
        this.#spend(FAILED_BRANCH_WORK)
      }
    }
    throw closest ?? mismatch(describeType(type), value)
  }

  #candidates(
    { branches }: UnionType,
    value: unknown,
    notation: Notation,
  ): (readonly [BranchType, unknown])[] {
    const matching = branches.filter((branch) => hasShape(branch, value, notation))
    if (notation === 'default') return matching.map((branch) => [branch, value])
    const members = hasMembers(value) ? this.#members(value) : null
    const candidates = matching
      .map((branch) => ({ branch, loss: lossOf(branch, value, members) }))
      .sort((a, b) => a.loss - b.loss)
      .map(({ branch }) => [branch, value] as const)
    const sourceName = sourceBranches.get(value as object)
    const source =
      sourceName === undefined
        ? undefined
        : matching.find((each) => branchName(each) === sourceName)
    if (source !== undefined)
      return [[source, value], ...candidates.filter(([each]) => each !== source)]
    if (members !== null && matching.length > 1) reportAmbiguity(matching, members)
    const named = members?.size === 1 && branches.find((each) => members.has(branchName(each)))
    if (named === false || named === undefined) return candidates
    return [[named, members?.get(branchName(named))], ...candidates]
  }

  #members(value: object): Members {
    const entries = tagOf(value) === 'Map' ? [...(value as Members)] : Object.entries(value)
    this.#spend(entries.length >> 2)
    return new Map(entries.filter(([, item]) => item !== undefined))
  }

  #spend(work: number): void {
    this.#work += work
    if (this.#work > BASE_WORK + WORK_PER_BYTE * this.writer.length) {
      throw new InvalidDataError(
        'The value has too many nulls or ambiguous unions; write a union as {"type": value}',
      )
    }
  }
}

/** Checks the value's JavaScript type, without looking inside it. */
function hasShape(type: BranchType, value: unknown, notation: Notation): boolean {
  switch (type.type) {
    case 'null':
      return value === null
    case 'boolean':
      return typeof value === 'boolean'
    case 'string':
      return typeof value === 'string'
    case 'int':
    case 'long':
      return typeof value === 'bigint' || Number.isInteger(value) || tagOf(value) === 'Date'
    case 'float':
    case 'double':
      return floatingValue(value) !== null && (notation !== 'plain' || typeof value !== 'string')
    case 'enum':
      return typeof value === 'string' && type.indexes.has(value)
    case 'bytes':
    case 'fixed':
      if (notation !== 'plain') return typeof value === 'string'
      if (decimalOf(type) === null) return tagOf(value) === 'Uint8Array'
      return ['string', 'number', 'bigint'].includes(typeof value)
    case 'array':
      return Array.isArray(value)
    case 'map':
    case 'record':
      return hasMembers(value)
  }
}

/** Above 0 if the branch would round the number, or is a record that lacks one of the object's keys. */
function lossOf(branch: BranchType, value: unknown, members: Members | null): number {
  if (branch.type === 'float' || branch.type === 'double') {
    const number = Number(value)
    if (branch.type === 'float' && Math.fround(number) !== number) return 2
    return typeof value === 'bigint' && !Number.isSafeInteger(number) ? 1 : 0
  }
  if (branch.type !== 'record' || members === null) return 0
  for (const key of members.keys()) if (!branch.fields.has(key as string)) return 1
  return 0
}

function reportAmbiguity(branches: readonly BranchType[], members: Members): void {
  const names = branches
    .filter(
      (each) =>
        each.type === 'record' &&
        each.fields.size === members.size &&
        lossOf(each, null, members) === 0,
    )
    .map(branchName)
  if (names.length < 2) return
  reportLoss(
    `the Avro records ${names.join(', ')} have the same fields, so a union value was written as the first that fits; choose one with {"${names[1]}": value}`,
  )
}

function toInteger(type: BranchType, value: unknown): number | bigint {
  const integer = typeof value === 'object' ? fromDate(type, value) : (value as number | bigint)
  if (type.type === 'int') {
    if (integer >= -(2 ** 31) && integer < 2 ** 31) return integer
    throw new ValueError(`${integer} is out of range for an int`)
  }
  if (typeof integer === 'bigint' ? isInt64(integer) : Number.isSafeInteger(integer)) return integer
  throw mismatch('a safe integer or a bigint in the int64 range', integer)
}

function fromDate(type: BranchType, date: unknown): number | bigint {
  const epochMs = Number(date)
  if (Number.isNaN(epochMs)) throw new ValueError('the Date is invalid')
  const property = type.properties.get('logicalType')
  const name = typeof property === 'string' ? property.replace(/^local-/, '') : ''
  if (type.type === 'int' && name === 'date') return Math.floor(epochMs / DAY_MS)
  const unitsPerMs = type.type === 'long' ? UNITS_PER_MS.get(name) : undefined
  if (unitsPerMs !== undefined) return BigInt(epochMs) * unitsPerMs
  throw new ValueError(`expected ${type.type}, found a Date, which needs a date or timestamp type`)
}

function toBytes(type: BranchType, value: unknown, notation: Notation): Uint8Array {
  const decimal = notation === 'plain' ? decimalOf(type) : null
  if (decimal !== null) {
    const unscaled = encodeDecimal(value, decimal)
    return type.type === 'fixed' ? signExtend(unscaled, type.size) : unscaled
  }
  if (typeof value === 'string' && /[\u0100-\uffff]/.test(value)) {
    throw new ValueError('expected bytes as characters up to \\u00ff, found a higher one')
  }
  const bytes = typeof value === 'string' ? Buffer.from(value, 'latin1') : (value as Uint8Array)
  if (type.type !== 'fixed' || bytes.length === type.size) return bytes
  throw mismatch(`${type.size} bytes`, bytes)
}

function describeType(type: AvroType): string {
  if (type.type === 'union') return `one of [${type.branches.map(branchName).join(', ')}]`
  if (type.type === 'enum') return `a symbol of ${type.fullName}`
  return decimalOf(type) === null ? branchName(type) : 'decimal'
}

function hasMembers(value: unknown): value is object {
  const tag = tagOf(value)
  return tag === 'Map' || (tag === 'Object' && !(value instanceof ExactNumber))
}
