// The differences that Confluent's registry treats as incompatible, under its names and paths.
import {
  InvalidSchemaError,
  type CompatibilityOptions,
  type Incompatibility,
} from '../schema-format.ts'
import {
  mapFieldsOf,
  messageOf,
  type ProtoContainer,
  type ProtoField,
  type ProtoMessage,
  type Oneof,
  type ProtoFile,
  type ScalarType,
} from './model.ts'

const MAX_COMPARISON_DEPTH = 500

type Describe = (path: string, reader: string, writer: string) => string

const DESCRIPTIONS = {
  PACKAGE_CHANGED: (_path, reader, writer) =>
    `The ${reader} schema and the ${writer} schema have different packages`,
  MESSAGE_REMOVED: (path, reader, writer) =>
    `The ${reader} schema lacks the message '${path}' of the ${writer} schema`,
  FIELD_KIND_CHANGED: (path, reader, writer) =>
    `The field '${path}' is not of the same kind (scalar, message, group or map) in the ${reader} schema and the ${writer} schema`,
  FIELD_SCALAR_KIND_CHANGED: (path, reader, writer) =>
    `The field '${path}' has a scalar type in the ${reader} schema that cannot read its type in the ${writer} schema`,
  FIELD_NAMED_TYPE_CHANGED: (path, reader, writer) =>
    `The field '${path}' has different message types in the ${reader} schema and the ${writer} schema`,
  FIELD_NUMERIC_LABEL_CHANGED: (path, reader, writer) =>
    `The numeric field '${path}' has different labels in the ${reader} schema and the ${writer} schema`,
  REQUIRED_FIELD_ADDED: (path, reader, writer) =>
    `The ${reader} schema requires the field '${path}', which the ${writer} schema lacks`,
  REQUIRED_FIELD_REMOVED: (path, reader, writer) =>
    `The ${reader} schema lacks the field '${path}', which the ${writer} schema requires`,
  ONEOF_FIELD_REMOVED: (path, reader, writer) =>
    `The ${reader} schema lacks the oneof field '${path}' of the ${writer} schema`,
  MULTIPLE_FIELDS_MOVED_TO_ONEOF: (path, reader, writer) =>
    `The oneof '${path}' of the ${reader} schema has several fields that are independent in the ${writer} schema`,
  FIELD_MOVED_TO_EXISTING_ONEOF: (path, reader, writer) =>
    `The oneof '${path}' of the ${reader} schema has a field that is outside this oneof in the ${writer} schema`,
} as const satisfies Record<string, Describe>

/** Types of one group have the same encoding. Any type that is not listed is a plain varint. */
const SCALAR_GROUPS: Partial<Record<ScalarType, string>> = {
  sint32: 'zigzag',
  sint64: 'zigzag',
  string: 'bytes',
  bytes: 'bytes',
  fixed32: 'fixed32',
  sfixed32: 'fixed32',
  fixed64: 'fixed64',
  sfixed64: 'fixed64',
  float: 'float',
  double: 'double',
}

export function findIncompatibilities(
  reader: ProtoFile,
  writer: ProtoFile,
  options: CompatibilityOptions,
): readonly Incompatibility[] {
  return new Comparison(reader, writer, options).run()
}

class Comparison {
  readonly #reader: ProtoFile
  readonly #writer: ProtoFile
  readonly #options: CompatibilityOptions
  readonly #found: Incompatibility[] = []
  /** The verdict for each pair. A pair that is still being compared counts as compatible. */
  readonly #verdicts = new Map<ProtoMessage, Map<ProtoMessage, boolean>>()
  #depth = 0

  constructor(reader: ProtoFile, writer: ProtoFile, options: CompatibilityOptions) {
    this.#reader = reader
    this.#writer = writer
    this.#options = options
  }

  run(): readonly Incompatibility[] {
    if (this.#reader.fullName !== this.#writer.fullName) this.#report('PACKAGE_CHANGED', '')
    this.#compareNested(this.#reader, this.#writer)
    return this.#found
  }

  #report(errorType: keyof typeof DESCRIPTIONS, path: string): void {
    const { reader } = this.#options
    const description = DESCRIPTIONS[errorType](
      `#/${path}`,
      reader,
      reader === 'new' ? 'old' : 'new',
    )
    this.#found.push({ errorType, description })
  }

  #compareNested(reader: ProtoContainer, writer: ProtoContainer): void {
    const messages = new Map(reader.messages.map((message) => [message.name, message]))
    for (const written of writer.messages) {
      if (written.mapEntry !== null) continue
      const read = messages.get(written.name)
      if (read !== undefined) this.#compareMessages(read, written)
      else if (!written.isGroup) this.#report('MESSAGE_REMOVED', pathOf(written))
    }
  }

  /** Returns whether the messages are compatible. */
  #compareMessages(reader: ProtoMessage, writer: ProtoMessage): boolean {
    const verdicts = this.#verdicts.get(writer) ?? new Map<ProtoMessage, boolean>()
    const known = reader === writer || verdicts.get(reader)
    if (known !== undefined) return known
    this.#verdicts.set(writer, verdicts.set(reader, true))
    this.#depth += 1
    if (this.#depth > MAX_COMPARISON_DEPTH) {
      throw new InvalidSchemaError(
        `The imported messages are nested more than ${MAX_COMPARISON_DEPTH} deep`,
      )
    }
    const before = this.#found.length
    for (const oneof of reader.oneofs) this.#checkOneof(oneof, writer)
    this.#compareFields(reader, writer)
    this.#compareNested(reader, writer)
    this.#depth -= 1
    verdicts.set(reader, this.#found.length === before)
    return this.#found.length === before
  }

  /** Fields that the writer can set together must not exclude each other for the reader. */
  #checkOneof(oneof: Oneof, writer: ProtoMessage): void {
    const written = oneof.fields.flatMap(({ number }) => writer.fieldsByNumber.get(number) ?? [])
    if (new Set(written.map((field) => field.oneof ?? field)).size <= 1) return
    const independent = written.filter((field) => field.oneof === null).length
    const errorType =
      independent > 1 ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF'
    this.#report(errorType, `${pathOf(writer)}/${oneof.name}`)
  }

  #compareFields(reader: ProtoMessage, writer: ProtoMessage): void {
    const path = pathOf(writer)
    const pathTo = ({ oneof, number }: ProtoField): string =>
      `${path}/${oneof === null ? '' : `${oneof.name}/`}${number}`
    const names = new Set(reader.oneofs.map(({ name }) => name))
    const surviving = new Set(
      writer.oneofs.filter(
        ({ name, fields }) =>
          names.has(name) || fields.some(({ number }) => reader.fieldsByNumber.has(number)),
      ),
    )
    const numbers = new Set([...writer.fieldsByNumber.keys(), ...reader.fieldsByNumber.keys()])
    for (const number of [...numbers].sort((a, b) => a - b)) {
      const read = reader.fieldsByNumber.get(number)
      const written = writer.fieldsByNumber.get(number)
      if (read !== undefined && written !== undefined)
        this.#compareTypes(read, written, pathTo(read))
      else if (read?.label === 'required') this.#report('REQUIRED_FIELD_ADDED', pathTo(read))
      else if (written?.label === 'required')
        this.#report('REQUIRED_FIELD_REMOVED', pathTo(written))
      else if (written?.oneof && surviving.has(written.oneof))
        this.#report('ONEOF_FIELD_REMOVED', pathTo(written))
    }
  }

  #compareTypes(reader: ProtoField, writer: ProtoField, path: string): void {
    const [readMap, writtenMap] = [mapFieldsOf(reader), mapFieldsOf(writer)]
    const [read, written] = [messageOf(reader), messageOf(writer)]
    if (readMap !== null && writtenMap !== null) {
      this.#compareTypes(readMap[0], writtenMap[0], path)
      this.#compareTypes(readMap[1], writtenMap[1], path)
    } else if (
      readMap !== null ||
      writtenMap !== null ||
      (read === null) !== (written === null) ||
      reader.isDelimited !== writer.isDelimited
    ) {
      this.#report('FIELD_KIND_CHANGED', path)
    } else if (read !== null && written !== null) {
      // The messages of the two files themselves are compared where they are declared.
      const isLocal = read.file === this.#reader && written.file === this.#writer
      if (pathOf(read) !== pathOf(written) || (!isLocal && !this.#compareMessages(read, written))) {
        this.#report('FIELD_NAMED_TYPE_CHANGED', path)
      }
    } else if (groupOf(reader) !== groupOf(writer)) {
      this.#report('FIELD_SCALAR_KIND_CHANGED', path)
    } else if (reader.label !== null && writer.label !== null && reader.label !== writer.label) {
      if (groupOf(reader) !== 'bytes') this.#report('FIELD_NUMERIC_LABEL_CHANGED', path)
    }
  }
}

/** The name without the package, such as `Order/Line`. */
function pathOf({ fullName, file }: ProtoMessage): string {
  return fullName.slice(file.fullName === '' ? 0 : file.fullName.length + 1).replaceAll('.', '/')
}

function groupOf({ type }: ProtoField): string {
  return (typeof type === 'string' ? SCALAR_GROUPS[type] : undefined) ?? 'varint'
}
