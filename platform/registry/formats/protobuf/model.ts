// The declarations of a .proto file. The parser and the descriptor reader create them, and the
// linker fills in full names and types. Names are only ever keys of a Map.
import { InvalidSchemaError } from '../schema-format.ts'

/** The numbers of `FieldDescriptorProto.Type`. */
export const SCALAR_TYPES = {
  double: 1,
  float: 2,
  int64: 3,
  uint64: 4,
  int32: 5,
  fixed64: 6,
  fixed32: 7,
  bool: 8,
  string: 9,
  bytes: 12,
  uint32: 13,
  sfixed32: 15,
  sfixed64: 16,
  sint32: 17,
  sint64: 18,
} as const

export const MAX_FIELD_NUMBER = 536_870_911
export const MAX_ENUM_NUMBER = 2_147_483_647

export type ScalarType = keyof typeof SCALAR_TYPES
export type Label = 'optional' | 'required' | 'repeated'
export type Visibility = 'export' | 'local' | null
/** Both ends are inclusive. */
export type Range = readonly [start: number, end: number]

export type OptionValue =
  | { readonly kind: 'string'; readonly bytes: Buffer }
  /** A number or an identifier, as written. */
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] }
  | { readonly kind: 'message'; readonly members: readonly Option[] }

export interface Option {
  /** As written, such as `deprecated` or `(confluent.field_meta).doc`. */
  readonly name: string
  readonly value: OptionValue
}

export interface ProtoField {
  readonly name: string
  readonly number: number
  /** In an edition, the linker derives `optional` and `required` from the features. */
  label: Label | null
  /** As written. A map field names its entry message. */
  readonly typeName: string
  readonly oneof: Oneof | null
  /** Includes `default` and `json_name`. */
  readonly options: readonly Option[]
  fullName: string
  jsonName: string
  type: ScalarType | ProtoMessage | Enum
  /** Whether an unset field can be distinguished from one that has its default value. */
  hasPresence: boolean
  isPacked: boolean
  /** Whether the field is declared as a group, together with its message. */
  readonly isGroup: boolean
  /** Whether a message is written between start and end tags, instead of after its length. */
  isDelimited: boolean
  verifiesUtf8: boolean
}

export interface Oneof {
  readonly name: string
  readonly fields: ProtoField[]
  readonly options: Option[]
}

export interface Extend {
  readonly typeName: string
  readonly fields: ProtoField[]
  extendee: ProtoMessage | null
}

/** A file or a message. */
export interface ProtoContainer {
  /** The package, for a file. */
  fullName: string
  readonly messages: ProtoMessage[]
  readonly enums: Enum[]
  readonly extends: Extend[]
  readonly options: Option[]
}

/** One `reserved` statement. */
export type Reserved = readonly (Range | string)[]

export interface ProtoMessage extends ProtoContainer {
  readonly kind: 'message'
  readonly name: string
  readonly file: ProtoFile
  /** Includes the members of oneofs. */
  readonly fields: ProtoField[]
  readonly fieldsByNumber: Map<number, ProtoField>
  readonly fieldsByName: Map<string, ProtoField>
  readonly oneofs: Oneof[]
  readonly reserved: Reserved[]
  readonly extensionRanges: { readonly ranges: readonly Range[]; readonly options: Option[] }[]
  /** `implicit` stands for a `map<K, V>` field, and `explicit` has the option `map_entry`. */
  mapEntry: 'implicit' | 'explicit' | null
  isGroup: boolean
  readonly visibility: Visibility
}

export interface EnumValue {
  readonly name: string
  readonly number: number
  readonly options: readonly Option[]
}

export interface Enum {
  readonly kind: 'enum'
  readonly name: string
  readonly file: ProtoFile
  fullName: string
  readonly visibility: Visibility
  /** Whether a field accepts numbers that the enum does not declare. */
  isOpen: boolean
  readonly values: EnumValue[]
  readonly numbersByName: Map<string, number>
  /** The first name of each number. */
  readonly namesByNumber: Map<number, string>
  readonly reserved: Reserved[]
  readonly options: Option[]
}

export interface MethodType {
  readonly typeName: string
  readonly isStream: boolean
  fullName: string
}

export interface Method {
  readonly name: string
  readonly request: MethodType
  readonly response: MethodType
  readonly options: Option[]
}

export interface ProtoService {
  readonly name: string
  readonly methods: Method[]
  readonly options: Option[]
}

export interface ProtoFile extends ProtoContainer {
  /** The syntax or edition. Null if the file does not declare one, which means proto2. */
  syntax: 'proto2' | 'proto3' | '2023' | '2024' | null
  readonly imports: { readonly path: string; readonly modifier: 'public' | 'option' | null }[]
  /** The file of each import, or null if there is no reference with its name. */
  readonly dependencies: (ProtoFile | null)[]
  readonly services: ProtoService[]
}

function createContainer(): ProtoContainer {
  return { fullName: '', messages: [], enums: [], extends: [], options: [] }
}

export function createFile(): ProtoFile {
  return { ...createContainer(), syntax: null, imports: [], dependencies: [], services: [] }
}

export function createMessage(name: string, file: ProtoFile): ProtoMessage {
  return {
    ...createContainer(),
    kind: 'message',
    name,
    file,
    fields: [],
    fieldsByNumber: new Map(),
    fieldsByName: new Map(),
    oneofs: [],
    reserved: [],
    extensionRanges: [],
    mapEntry: null,
    isGroup: false,
    visibility: null,
  }
}

export function createEnum(name: string, file: ProtoFile): Enum {
  const indexes = { numbersByName: new Map(), namesByNumber: new Map() }
  return {
    kind: 'enum',
    name,
    file,
    fullName: '',
    visibility: null,
    isOpen: false,
    values: [],
    reserved: [],
    options: [],
    ...indexes,
  }
}

export function createField(
  declared: Pick<ProtoField, 'name' | 'number' | 'label' | 'typeName' | 'oneof' | 'options'> & {
    readonly isGroup?: boolean
  },
): ProtoField {
  const linked = { fullName: '', jsonName: '', hasPresence: false, isPacked: false }
  const encoding = { isGroup: false, isDelimited: false, verifiesUtf8: false }
  const field: ProtoField = { ...encoding, ...declared, ...linked, type: 'bytes' }
  declared.oneof?.fields.push(field)
  return field
}

export function isScalarType(name: string): name is ScalarType {
  return Object.hasOwn(SCALAR_TYPES, name)
}

export function isIdentifier(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name)
}

export function messageOf({ type }: ProtoField): ProtoMessage | null {
  return typeof type === 'object' && type.kind === 'message' ? type : null
}

export function isBuiltin({ fullName }: ProtoMessage): boolean {
  return fullName.startsWith('google.protobuf.')
}

export function isPackable(field: ProtoField): boolean {
  const { label, type } = field
  return label === 'repeated' && type !== 'string' && type !== 'bytes' && messageOf(field) === null
}

/** The key and value fields, if this is a map field. */
export function mapFieldsOf(
  field: ProtoField,
): readonly [key: ProtoField, value: ProtoField] | null {
  const entry = messageOf(field)
  if (entry === null || entry.mapEntry === null) return null
  return [fieldOf(entry, 1), fieldOf(entry, 2)]
}

/** For messages whose layout is known. */
export function fieldOf(message: ProtoMessage, number: number): ProtoField {
  const field = message.fieldsByNumber.get(number)
  if (field === undefined)
    throw new InvalidSchemaError(`${message.fullName} has no field ${number}`)
  return field
}

export function findOption(options: readonly Option[], name: string): OptionValue | null {
  return options.find((option) => option.name === name)?.value ?? null
}

/** Returns null if the option is not set. */
export function findFlag(options: readonly Option[], name: string): boolean | null {
  const value = findOption(options, name)
  return value === null ? null : value.kind === 'word' && value.text === 'true'
}

export function defaultJsonName(name: string): string {
  return name.replaceAll(/_+(.?)/g, (_match, next: string) => next.toUpperCase())
}

export function mapEntryName(fieldName: string): string {
  return `${defaultJsonName(`_${fieldName}`)}Entry`
}

/** Lists the messages at every level, each before its nested messages. */
export function allMessages(container: ProtoContainer, found: ProtoMessage[] = []): ProtoMessage[] {
  for (const message of container.messages) {
    found.push(message)
    allMessages(message, found)
  }
  return found
}

/** The file itself, its imports, and everything that those import publicly. */
export function visibleFiles(file: ProtoFile): ReadonlySet<ProtoFile> {
  const visible = new Set(file.dependencies.filter((dependency) => dependency !== null))
  for (const { dependencies, imports } of visible) {
    for (const [index, dependency] of dependencies.entries()) {
      if (dependency !== null && imports[index]?.modifier === 'public') visible.add(dependency)
    }
  }
  return visible.add(file)
}

/** The paths of the imports that have no reference. */
export function missingImports({ imports, dependencies }: ProtoFile): readonly string[] {
  return imports.flatMap(({ path }, index) => (dependencies[index] === null ? [path] : []))
}

/** Quotes untrusted text for an error message. */
export function excerpt(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text)
}
