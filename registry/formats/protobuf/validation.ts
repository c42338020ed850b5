// The rules of protoc that remain after parsing and linking. Clients could not load the descriptor
// of a file that breaks them. protobufjs checks few of these rules, never sees a descriptor, and
// misses a reserved number that is declared after its field.
import { InvalidSchemaError } from '../schema-format.ts'
import { builtinFile } from './builtin-files.ts'
import {
  allMessages,
  excerpt,
  findFlag,
  findOption,
  isPackable,
  mapEntryName,
  MAX_ENUM_NUMBER,
  MAX_FIELD_NUMBER,
  messageOf,
  type Enum,
  type Field,
  type Message,
  type ProtoFile,
  type Range,
  type Reserved,
} from './model.ts'
import { parseLiteral } from './scalars.ts'

/** The files whose messages the JSON mapping and the converter recognize by name. */
const WELL_KNOWN_FILES = new Map([
  ['google.protobuf', ['any', 'duration', 'field_mask', 'struct', 'timestamp', 'wrappers']],
  ['google.type', ['date', 'timeofday']],
  ['confluent.type', ['decimal']],
])

/** Throws `InvalidSchemaError`. */
export function validateFile(file: ProtoFile): void {
  const messages = allMessages(file)
  for (const message of messages) validateMessage(message)
  for (const container of [file, ...messages]) {
    for (const type of container.enums) validateEnum(type)
  }
  validateExtensions(file, messages)
}

function fail(owner: { readonly fullName: string }, reason: string): never {
  throw new InvalidSchemaError(`${owner.fullName} ${reason}`)
}

function validateMessage(message: Message): void {
  const extensions = message.extensionRanges.flatMap(({ ranges }) => ranges)
  const isProto3 = message.file.syntax === 'proto3'
  if (isProto3 && extensions.length > 0) fail(message, 'cannot have extension ranges in proto3')
  validateReserved(
    message,
    message.fields,
    [...message.reserved, extensions],
    [1, MAX_FIELD_NUMBER],
  )
  const jsonNames = new Set<string>()
  for (const field of message.fields) {
    const other = message.fieldsByNumber.get(field.number)
    if (other !== field) {
      fail(message, `uses field number ${field.number} for both ${field.name} and ${other?.name}`)
    }
    if (isProto3 && jsonNames.has(field.jsonName)) {
      fail(message, `has two fields with the JSON name ${excerpt(field.jsonName)}`)
    }
    jsonNames.add(field.jsonName)
    validateField(field, message.file, message)
  }
  for (const { name, fields } of message.oneofs) {
    if (fields.length === 0) fail(message, `has a oneof without fields: ${name}`)
  }
  if (message.mapEntry !== null) validateMapEntry(message)
  validateWellKnown(message)
}

function validateWellKnown(message: Message): void {
  const packageName = message.fullName.slice(0, -message.name.length - 1)
  const known = WELL_KNOWN_FILES.get(packageName)
    ?.flatMap((name) => builtinFile(`${packageName.replace('.', '/')}/${name}.proto`).messages)
    .find(({ name }) => name === message.name)
  if (known !== undefined && layoutOf(known) !== layoutOf(message)) {
    fail(message, 'differs from the built-in type with that name; import or rename it')
  }
}

function layoutOf({ fields }: Message): string {
  const parts = fields.map(({ number, name, label, type }) =>
    [number, name, label === 'repeated', typeof type === 'string' ? type : type.fullName].join(' '),
  )
  return parts.sort().join()
}

function validateField(field: Field, file: ProtoFile, parent: Message | null): void {
  const { number, label, options, type } = field
  if (number < 1 || number > MAX_FIELD_NUMBER || (number >= 19_000 && number <= 19_999)) {
    fail(field, `has number ${number}; expected 1 to ${MAX_FIELD_NUMBER}, except 19000 to 19999`)
  }
  if (file.syntax === 'proto3' && label === 'required') fail(field, 'cannot be required in proto3')
  if (findFlag(options, 'packed') === true && !isPackable(field)) {
    fail(field, 'cannot be packed, because it is not a repeated numeric field')
  }
  if ((findOption(options, 'json_name')?.kind ?? 'string') !== 'string') {
    fail(field, 'has a json_name that is not a string')
  }
  const literal = findOption(options, 'default')
  if (literal !== null && (label === 'repeated' || parseLiteral(type, literal) === null)) {
    fail(field, 'has a default value that does not match its type')
  }
  const entry = messageOf(field)
  if (entry?.mapEntry === 'explicit' || entry?.mapEntry === 'implicit') {
    if (
      label !== 'repeated' ||
      entry.fullName !== `${parent?.fullName}.${mapEntryName(field.name)}`
    ) {
      fail(field, `cannot use the map entry ${entry.fullName}; declare it as map<K, V>`)
    }
  }
}

function validateMapEntry(entry: Message): void {
  const key = entry.fieldsByNumber.get(1)
  if (
    key?.name !== 'key' ||
    entry.fieldsByNumber.get(2)?.name !== 'value' ||
    entry.fields.length + entry.messages.length + entry.enums.length + entry.oneofs.length !== 2 ||
    entry.fields.some(({ label }) => label === 'repeated' || label === 'required')
  ) {
    fail(entry, 'is a map entry, so it must have only the fields key = 1 and value = 2')
  }
  if (typeof key.type !== 'string' || ['float', 'double', 'bytes'].includes(key.type)) {
    fail(key, `has type ${key.typeName}, but a map key must be an integer, bool or string`)
  }
}

function validateEnum(type: Enum): void {
  const [first] = type.values
  if (first === undefined) fail(type, 'must have at least one value')
  if (type.file.syntax === 'proto3' && first.number !== 0) {
    fail(type, 'must start with the value 0 in proto3')
  }
  if (
    type.namesByNumber.size < type.values.length &&
    findFlag(type.options, 'allow_alias') !== true
  ) {
    fail(type, 'uses a number twice; set "option allow_alias = true" if that is intended')
  }
  for (const { name, number } of type.values) {
    if ((number | 0) !== number) fail(type, `has a value that is not an int32: ${name}`)
  }
  validateReserved(type, type.values, type.reserved, [-MAX_ENUM_NUMBER - 1, MAX_ENUM_NUMBER])
}

function validateReserved(
  owner: Message | Enum,
  members: readonly { readonly name: string; readonly number: number }[],
  statements: readonly Reserved[],
  [min, max]: Range,
): void {
  const reserved = statements.flat()
  const names = new Set(reserved.filter((item) => typeof item === 'string'))
  const ranges = sortRanges(reserved.filter((item) => typeof item !== 'string'))
  let previousEnd = min - 1
  for (const [start, end] of ranges) {
    if (start <= previousEnd || start > end || end > max) {
      fail(owner, `has an invalid or overlapping range: ${start} to ${end}`)
    }
    previousEnd = end
  }
  for (const { name, number } of members) {
    if (names.has(name)) fail(owner, `uses the reserved name ${name}`)
    if (isInRanges(ranges, number)) fail(owner, `uses the reserved number ${number} for ${name}`)
  }
}

function validateExtensions(file: ProtoFile, messages: readonly Message[]): void {
  const extended = new Map<Message, { ranges: readonly Range[]; used: Set<number> }>()
  for (const { extendee, fields } of [file, ...messages].flatMap((parent) => parent.extends)) {
    if (extendee === null) continue
    const { ranges, used } = extended.get(extendee) ?? {
      ranges: sortRanges(extendee.extensionRanges.flatMap((statement) => statement.ranges)),
      used: new Set<number>(),
    }
    extended.set(extendee, { ranges, used })
    for (const field of fields) {
      validateField(field, file, null)
      if (used.has(field.number) || !isInRanges(ranges, field.number)) {
        fail(field, `needs an unused extension number of ${extendee.fullName}`)
      }
      used.add(field.number)
    }
  }
}

function sortRanges(ranges: Range[]): readonly Range[] {
  return ranges.sort((a, b) => a[0] - b[0])
}

function isInRanges(sorted: readonly Range[], number: number): boolean {
  for (let low = 0, high = sorted.length; low < high;) {
    const middle = (low + high) >> 1
    const [start, end] = sorted[middle] as Range
    if (number < start) high = middle
    else if (number > end) low = middle + 1
    else return true
  }
  return false
}
