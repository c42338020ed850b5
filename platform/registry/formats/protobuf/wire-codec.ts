// Protobuf's binary encoding. It drives the Reader and Writer of protobufjs directly, because the
// library's reflection generates JavaScript from the names in a schema.
import type * as Protobuf from 'protobufjs/minimal.js'
import {
  canEncode,
  hasReplacedBytes,
  INVALID_UTF8,
  acceptLoss,
  reportLoss,
} from '../../../../src/base/data-loss.ts'
import { lazyPackage } from '../../../../src/base/lazy-package.ts'
import { InvalidDataError, MAX_VALUE_DEPTH } from '../schema-format.ts'
import {
  isBuiltin,
  isPackable,
  messageOf,
  type ProtoField,
  type ProtoMessage,
  type ScalarType,
} from './model.ts'
import { defaultOf, type Scalar } from './scalars.ts'

/** The fields that are set, by number. A map field is a list of entry messages. */
export type WireMessage = Map<number, WireValue>
export type WireValue = Scalar | WireMessage | WireValue[]

const protobuf = lazyPackage<typeof Protobuf>('protobufjs/minimal.js')

const VARINT = 0
const FIXED64 = 1
const DELIMITED = 2
const START_GROUP = 3
const END_GROUP = 4
const FIXED32 = 5
const WIRE_TYPES: Partial<Record<ScalarType, number>> = {
  double: FIXED64,
  fixed64: FIXED64,
  sfixed64: FIXED64,
  float: FIXED32,
  fixed32: FIXED32,
  sfixed32: FIXED32,
  string: DELIMITED,
  bytes: DELIMITED,
}
const MAX_FIELDS = 2_000_000

/** Bounds the work for a payload, in which two bytes can stand for a message with many defaults. */
export class FieldBudget {
  #remaining = MAX_FIELDS

  spend(fields: number): void {
    this.#remaining -= fields
    if (this.#remaining < 0) {
      throw new InvalidDataError(
        `The payload has more than ${MAX_FIELDS} fields, counting defaults`,
      )
    }
  }
}

export function checkValueDepth(depth: number): void {
  if (depth > MAX_VALUE_DEPTH) {
    throw new InvalidDataError(`The value is nested more than ${MAX_VALUE_DEPTH} levels deep`)
  }
}

/** The value of a field, or its default if it is not set. */
export function valueOrDefault(values: WireMessage, field: ProtoField): WireValue {
  const value = values.get(field.number)
  if (value !== undefined) return value
  if (field.label === 'repeated') return []
  return messageOf(field) === null ? defaultOf(field) : new Map()
}

/** Returns the prefixes followed by the message. The values must fit their fields. */
export function encodeMessage(
  message: ProtoMessage,
  values: WireMessage,
  ...prefixes: Buffer[]
): Buffer {
  const writer = protobuf().Writer.create()
  writeMessage(writer, message, values)
  return Buffer.concat([...prefixes, writer.finish(true)])
}

/**
 * Skips and reports unknown fields. `skipsStrings` also skips the strings that are not required,
 * except in Google's types, whose JSON depends on them. Throws `InvalidDataError`.
 */
export function decodeMessage(
  message: ProtoMessage,
  bytes: Buffer,
  budget = new FieldBudget(),
  skipsStrings = false,
): WireMessage {
  const decoder = new Decoder(bytes, budget, skipsStrings)
  try {
    return decoder.readMessage(message, new Map())
  } catch (error) {
    if (error instanceof InvalidDataError) throw error
    const reason = error instanceof RangeError ? 'the data is truncated' : (error as Error).message
    const path = [message.name, ...decoder.path].join('.')
    throw new InvalidDataError(`Invalid Protobuf payload at ${path}: ${reason}`, { cause: error })
  }
}

function wireTypeOf({ type, isDelimited }: ProtoField): number {
  if (isDelimited) return START_GROUP
  if (typeof type === 'string') return WIRE_TYPES[type] ?? VARINT
  return type.kind === 'message' ? DELIMITED : VARINT
}

function writeMessage(writer: Protobuf.Writer, message: ProtoMessage, values: WireMessage): void {
  for (const number of [...values.keys()].sort((a, b) => a - b)) {
    const field = message.fieldsByNumber.get(number) as ProtoField
    const value = values.get(number) as WireValue
    const tag = number * 8 + wireTypeOf(field)
    if (!Array.isArray(value)) {
      const isWritten = field.hasPresence || message.mapEntry !== null || !isDefault(field, value)
      if (isWritten) writeValue(writer.uint32(tag), field, value)
    } else if (!field.isPacked) {
      for (const item of value) writeValue(writer.uint32(tag), field, item)
    } else if (value.length > 0) {
      writer.uint32(number * 8 + DELIMITED).fork()
      for (const item of value) writeValue(writer, field, item)
      writer.ldelim()
    }
  }
}

function isDefault(field: ProtoField, value: WireValue): boolean {
  // Readers disagree about the default of an enum that does not start with 0.
  if (typeof field.type === 'object') return value === 0 && defaultOf(field) === 0
  if (Buffer.isBuffer(value)) return value.length === 0
  return Object.is(value, 0) || value === '' || value === false
}

function writeValue(writer: Protobuf.Writer, field: ProtoField, value: WireValue): void {
  const { name, type } = field
  if (typeof type === 'object') {
    if (type.kind === 'enum') writer.int32(value as number)
    else if (field.isDelimited) {
      writeMessage(writer, type, value as WireMessage)
      writer.uint32(field.number * 8 + END_GROUP)
    } else {
      writeMessage(writer.fork(), type, value as WireMessage)
      writer.ldelim()
    }
  } else if (typeof value === 'bigint') {
    const [low, high] = [value, value >> 32n].map((half) => Number(BigInt.asIntN(32, half)))
    writer[type]({ low, high } as never)
  } else if (typeof value === 'string') {
    if (!canEncode(value))
      throw new InvalidDataError(`The string in ${name} has an unpaired surrogate`)
    // protobufjs would encode a lone surrogate as invalid UTF-8, which readers reject.
    writer.string(value.toWellFormed())
  } else writer[type](value as never)
}

class Decoder {
  /** The names of the fields that are being read. */
  readonly path: string[] = []
  readonly #reader: Protobuf.Reader
  readonly #budget: FieldBudget
  readonly #skipsStrings: boolean

  constructor(bytes: Buffer, budget: FieldBudget, skipsStrings: boolean) {
    this.#reader = protobuf().Reader.create(bytes)
    this.#budget = budget
    this.#skipsStrings = skipsStrings
  }

  /** Reads up to `endTag` for a group, and otherwise to the reader's end. */
  readMessage(
    message: ProtoMessage,
    values: WireMessage,
    endTag: number | null = null,
  ): WireMessage {
    const reader = this.#reader
    checkValueDepth(this.path.length)
    this.#budget.spend(message.fields.length + 1)

    const skipsStrings = this.#skipsStrings && !isBuiltin(message)
    for (;;) {
      if (endTag === null && reader.pos >= reader.len) break
      const tag = reader.tag()
      if (tag === endTag) break
      const field = message.fieldsByNumber.get(tag >>> 3)
      const isPacked = field !== undefined && (tag & 7) === DELIMITED && isPackable(field)
      if (field === undefined || (!isPacked && (tag & 7) !== wireTypeOf(field))) {
        reader.skipType(tag & 7, 0, tag >>> 3)
        // Descriptors are not record data, and their options routinely have unknown fields.
        if (!isBuiltin(message)) {
          reportLoss(`Protobuf fields that ${message.fullName} does not declare were dropped`)
        }
        continue
      }
      if (skipsStrings && field.type === 'string' && field.label !== 'required') {
        reader.skip(reader.size())
        continue
      }

      this.path.push(field.name)
      this.#readField(field, values, isPacked)
      this.path.pop()
    }
    for (const { label, number, name } of message.fields) {
      if (label === 'required' && !values.has(number)) {
        throw new Error(`the required field ${name} is missing`)
      }
    }
    return values
  }

  #readField(field: ProtoField, values: WireMessage, isPacked: boolean): void {
    const reader = this.#reader
    const previous = values.get(field.number)
    if (field.label !== 'repeated') {
      if (field.oneof !== null && previous === undefined && values.size > 0) {
        this.#budget.spend(field.oneof.fields.length)
        for (const member of field.oneof.fields) values.delete(member.number)
      }
      values.set(field.number, this.#readValue(field, previous))
      return
    }
    const items = (previous ?? []) as WireValue[]
    values.set(field.number, items)
    if (isPacked) {
      const outerEnd = this.#enterDelimited()
      while (reader.pos < reader.len) items.push(this.#readValue(field))
      reader.len = outerEnd
    } else items.push(this.#readValue(field))
  }

  /** A message that occurs again is merged into its `previous` value. */
  #readValue(field: ProtoField, previous?: WireValue): WireValue {
    const { type } = field
    const reader = this.#reader
    if (type === 'string') {
      return field.verifiesUtf8 ? reader.stringVerify() : this.#readUnverifiedString()
    }
    if (type === 'bytes') return reader.bytes() as Buffer
    if (typeof type === 'string') {
      const value = reader[type]()
      return typeof value === 'object' ? toInteger(value) : value
    }
    if (type.kind === 'enum') return reader.int32()
    const values = (previous ?? new Map()) as WireMessage
    if (field.isDelimited) return this.readMessage(type, values, field.number * 8 + END_GROUP)
    const outerEnd = this.#enterDelimited()
    this.readMessage(type, values)
    reader.len = outerEnd
    return values
  }

  #readUnverifiedString(): string {
    const bytes = this.#reader.bytes() as Buffer
    const text = bytes.toString()
    if (!hasReplacedBytes(text, bytes) || acceptLoss(INVALID_UTF8)) return text
    throw new Error('the string is not valid UTF-8')
  }

  /** Confines the reader to a length-delimited value, and returns its previous end. */
  #enterDelimited(): number {
    const reader = this.#reader
    const outerEnd = reader.len
    const end = reader.size() + reader.pos
    if (end > outerEnd) throw new RangeError('The length exceeds the data')
    reader.len = end
    return outerEnd
  }
}

function toInteger({ low, high, unsigned }: Protobuf.Long): number | bigint {
  const upper = unsigned ? high >>> 0 : high
  const number = upper * 2 ** 32 + (low >>> 0)
  return Number.isSafeInteger(number) ? number : (BigInt(upper) << 32n) + BigInt(low >>> 0)
}
