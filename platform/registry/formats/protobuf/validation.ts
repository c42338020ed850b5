// The rules that remain after parsing and linking. Confluent's serializers cannot build a descriptor
// for a file that breaks them. protoc has more rules, such as reserved numbers, which they skip.
import { InvalidSchemaError } from '../schema-format.ts'
import { builtinFile } from './builtin-files.ts'
import { declaredFeatures, isEdition } from './features.ts'
import {
  allMessages,
  findFlag,
  findOption,
  isPackable,
  mapEntryName,
  MAX_FIELD_NUMBER,
  messageOf,
  type ProtoField,
  type ProtoMessage,
  type ProtoFile,
  type Range,
} from './model.ts'
import { parseDefault } from './scalars.ts'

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
    for (const type of container.enums) {
      if (type.values.length === 0) fail(type, 'must have at least one value')
    }
  }
  validateExtensions(file, messages)
}

function fail(owner: { readonly fullName: string }, reason: string): never {
  throw new InvalidSchemaError(`${owner.fullName} ${reason}`)
}

function validateMessage(message: ProtoMessage): void {
  if (isEdition(message.file)) {
    const options = [message, ...message.oneofs].flatMap((each) => each.options)
    const [name] = Object.keys(declaredFeatures({ fullName: message.fullName, options }))
    if (name !== undefined)
      fail(message, `cannot set ${name}; set it on the file, a field or an enum`)
  }
  for (const field of message.fields) {
    const other = message.fieldsByNumber.get(field.number)
    if (other !== field) {
      fail(message, `uses field number ${field.number} for both ${field.name} and ${other?.name}`)
    }
    validateField(field, message.file, message)
  }
  if (message.mapEntry !== null) validateMapEntry(message)
  validateWellKnown(message)
}

function validateWellKnown(message: ProtoMessage): void {
  const packageName = message.fullName.slice(0, -message.name.length - 1)
  const known = WELL_KNOWN_FILES.get(packageName)
    ?.flatMap((name) => builtinFile(`${packageName.replace('.', '/')}/${name}.proto`).messages)
    .find(({ name }) => name === message.name)
  if (known !== undefined && layoutOf(known) !== layoutOf(message)) {
    fail(message, 'differs from the built-in type with that name; import or rename it')
  }
}

function layoutOf({ fields }: ProtoMessage): string {
  const parts = fields.map(({ number, name, label, type }) =>
    [number, name, label === 'repeated', typeof type === 'string' ? type : type.fullName].join(' '),
  )
  return parts.sort().join()
}

function validateField(field: ProtoField, file: ProtoFile, parent: ProtoMessage | null): void {
  const { number, label, options, type } = field
  if (number < 1 || number > MAX_FIELD_NUMBER) {
    fail(field, `has number ${number}; expected 1 to ${MAX_FIELD_NUMBER}`)
  }
  if (file.syntax === 'proto3' && label === 'required') fail(field, 'cannot be required in proto3')
  if (findFlag(options, 'packed') === true && !isPackable(field)) {
    fail(field, 'cannot be packed, because it is not a repeated numeric field')
  }
  const literal = findOption(options, 'default')
  if (literal !== null && (label === 'repeated' || parseDefault(type, literal) === null)) {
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

function validateMapEntry(entry: ProtoMessage): void {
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

function validateExtensions(file: ProtoFile, messages: readonly ProtoMessage[]): void {
  const extended = new Map<ProtoMessage, { ranges: readonly Range[]; used: Set<number> }>()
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

/** The ends are sorted too, so that a binary search works for overlapping ranges. */
function sortRanges(ranges: Range[]): readonly Range[] {
  let max = 0
  return ranges
    .sort((a, b) => a[0] - b[0])
    .map(([start, end]) => [start, (max = Math.max(max, end))])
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
