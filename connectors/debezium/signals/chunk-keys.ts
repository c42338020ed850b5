// Debezium stores the keys of an incremental snapshot as a Java `Object[]`, in hexadecimal. The
// format is in chapter 6 of the Java Object Serialization Specification.
import { serializeString } from '../common/java-string.ts'

export interface KeyPart {
  /** The Java class. Every type that has none of its own here is a `String`. */
  readonly kind: 'Integer' | 'Long' | 'UUID' | 'ObjectId' | 'Bytes' | 'String'
  /** `Bytes` and an `ObjectId` are in hexadecimal. */
  readonly text: string
}

export type ChunkKey = readonly (KeyPart | null)[]

type ClassName = Exclude<KeyPart['kind'], 'String' | 'ObjectId'> | 'Number' | 'Array'

const HEADER = 'aced0005'
const Tag = {
  NULL: '70',
  REFERENCE: '71',
  OBJECT: '73',
  STRING: '74',
  ARRAY: '75',
  LONG_STRING: '7c',
} as const
const FIRST_HANDLE = 0x7e_00_00
/** Each descriptor has the class's name, version and fields. Its superclass follows. */
const DESCRIPTORS: Readonly<Record<ClassName, string>> = {
  Array: descriptor('[Ljava.lang.Object;', '90ce589f1073296c'),
  Bytes: descriptor('[B', 'acf317f8060854e0'),
  Number: descriptor('java.lang.Number', '86ac951d0b94e08b'),
  Integer: descriptor('java.lang.Integer', '12e2a0a4f7818738', 'I', 'value'),
  Long: descriptor('java.lang.Long', '3b8be490cc8f23df', 'J', 'value'),
  UUID: descriptor('java.util.UUID', 'bc9903f7986d852f', 'J', 'leastSigBits', 'mostSigBits'),
}
/** The bytes that precede the value of MongoDB's `ObjectId`, which is always the only part of its key. */
const OBJECT_ID = [
  Tag.OBJECT,
  descriptor(
    'org.bson.types.ObjectId$SerializationProxy',
    '0000000000000001',
    '[',
    'bytes',
  ).replace(/78$/, `${encodeString('[B')}78`),
  Tag.NULL + Tag.ARRAY + DESCRIPTORS.Bytes + Tag.NULL + hex(12, 4),
].join('')
const NUMBER_BYTES = { Integer: 4, Long: 8 } as const

export function encodeKey(key: ChunkKey | null): string {
  if (key === null) return HEADER + Tag.NULL
  // Every descriptor and object gets a handle, by which a repeated descriptor is written.
  const handles: (ClassName | null)[] = []
  const describe = (name: ClassName): string => {
    if (handles.includes(name)) return Tag.REFERENCE + hex(FIRST_HANDLE + handles.indexOf(name), 4)
    handles.push(name)
    return DESCRIPTORS[name] + (name in NUMBER_BYTES ? describe('Number') : Tag.NULL)
  }
  const encodePart = ({ kind, text }: KeyPart): string => {
    if (kind === 'String') return encodeString(text)
    if (kind === 'ObjectId') return OBJECT_ID + text
    if (kind === 'Bytes') return Tag.ARRAY + describe(kind) + hex(text.length / 2, 4) + text
    if (kind !== 'UUID') return Tag.OBJECT + describe(kind) + hex(BigInt(text), NUMBER_BYTES[kind])
    const digits = text.replaceAll('-', '')
    return Tag.OBJECT + describe(kind) + digits.slice(16) + digits.slice(0, 16)
  }
  let encoded = HEADER + Tag.ARRAY + describe('Array') + hex(key.length, 4)
  handles.push(null)
  for (const part of key) {
    encoded += part === null ? Tag.NULL : encodePart(part)
    if (part !== null) handles.push(null)
  }
  return encoded
}

/** Throws `RangeError` if the text is damaged or has a class that `encodeKey` does not write. */
export function decodeKey(encoded: string): ChunkKey | null {
  const reader = new KeyReader(encoded.toLowerCase())
  if (!reader.skip(HEADER)) throw new RangeError('It is not a serialized Java object')
  if (reader.skip(Tag.NULL)) return null
  if (!reader.skip(Tag.ARRAY) || reader.classOfObject() !== 'Array') {
    throw new RangeError('It is not an array')
  }
  const key: (KeyPart | null)[] = []
  for (let count = reader.count(4); count > 0; count -= 1) key.push(reader.part())
  return key
}

export function formatUuid(digits: string): string {
  return digits.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

class KeyReader {
  readonly #encoded: string
  readonly #handles: (ClassName | KeyPart | null)[] = []
  #at = 0

  constructor(encoded: string) {
    this.#encoded = encoded
  }

  skip(expected: string): boolean {
    const isNext = this.#encoded.startsWith(expected, this.#at)
    if (isNext) this.#at += expected.length
    return isNext
  }

  count(bytes: number): number {
    return Number.parseInt(this.#take(bytes), 16)
  }

  /** Also assigns the object's handle. */
  classOfObject(): ClassName {
    const name = this.#className()
    this.#handles.push(null)
    return name
  }

  part(): KeyPart | null {
    if (this.skip(Tag.NULL)) return null
    if (this.skip(OBJECT_ID)) return { kind: 'ObjectId', text: this.#take(12) }
    if (this.skip(Tag.REFERENCE)) {
      const part = this.#handles[this.count(4) - FIRST_HANDLE] ?? null
      if (typeof part === 'object' && part !== null) return part
      throw new RangeError('It has an invalid reference')
    }
    const part = this.#newPart()
    this.#handles[this.#handles.length - 1] = part
    return part
  }

  #newPart(): KeyPart {
    const tag = this.#take(1)
    if (tag === Tag.STRING || tag === Tag.LONG_STRING) {
      this.#handles.push(null)
      const text = decodeString(this.#take(this.count(tag === Tag.STRING ? 2 : 8)))
      return { kind: 'String', text }
    }
    const kind = this.classOfObject()
    if (kind === 'Bytes') return { kind, text: this.#take(this.count(4)) }
    if (kind === 'UUID') {
      const [low, high] = [this.#take(8), this.#take(8)]
      return { kind, text: formatUuid(high + low) }
    }
    if (kind !== 'Integer' && kind !== 'Long') throw new RangeError('It has a nested array')
    const bytes = NUMBER_BYTES[kind]
    return { kind, text: String(BigInt.asIntN(bytes * 8, BigInt(`0x${this.#take(bytes)}`))) }
  }

  #className(): ClassName {
    const isRepeated = this.skip(Tag.REFERENCE)
    const name = isRepeated
      ? this.#handles[this.count(4) - FIRST_HANDLE]
      : (Object.keys(DESCRIPTORS) as ClassName[]).find((each) => this.skip(DESCRIPTORS[each]))
    if (typeof name !== 'string') throw new RangeError('It has an unsupported Java class')
    if (isRepeated) return name
    this.#handles.push(name)
    if (name in NUMBER_BYTES) this.#className()
    else this.skip(Tag.NULL)
    return name
  }

  #take(bytes: number): string {
    const text = this.#encoded.slice(this.#at, (this.#at += bytes * 2))
    if (text.length === bytes * 2 && !/[^\da-f]/.test(text)) return text
    throw new RangeError('It is truncated')
  }
}

function descriptor(name: string, version: string, type = '', ...fields: string[]): string {
  const named = (text: string): string => encodeString(text).slice(Tag.STRING.length)
  const list = fields.map((field) => hex(type.charCodeAt(0), 1) + named(field)).join('')
  return `72${named(name)}${version}02${hex(fields.length, 2)}${list}78`
}

function hex(value: number | bigint, bytes: number): string {
  return BigInt.asUintN(bytes * 8, BigInt(value))
    .toString(16)
    .padStart(bytes * 2, '0')
}

function encodeString(text: string): string {
  return serializeString(text).toString('hex')
}

function decodeString(encoded: string): string {
  const units: number[] = []
  for (const byte of Buffer.from(encoded, 'hex')) {
    if (byte >> 6 === 2) units.push(((units.pop() ?? 0) << 6) | (byte & 0x3f))
    else units.push(byte < 0x80 ? byte : byte & (byte < 0xe0 ? 0x1f : 0x0f))
  }
  return units.map((unit) => String.fromCharCode(unit)).join('')
}
