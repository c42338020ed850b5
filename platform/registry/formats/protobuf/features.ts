// The features of Protobuf editions that affect values. proto2 and proto3 are fixed sets of them.
import { InvalidSchemaError } from '../schema-format.ts'
import { excerpt, type Option, type OptionValue, type ProtoFile } from './model.ts'

export const EDITIONS = ['2023', '2024'] as const

/** The first value of each feature is its default in both editions. */
const VALUES = {
  field_presence: ['EXPLICIT', 'IMPLICIT', 'LEGACY_REQUIRED'],
  enum_type: ['OPEN', 'CLOSED'],
  repeated_field_encoding: ['PACKED', 'EXPANDED'],
  utf8_validation: ['VERIFY', 'NONE'],
  message_encoding: ['LENGTH_PREFIXED', 'DELIMITED'],
} as const
const OTHER_FEATURE = /^(?:[([]|(?:json_format|enforce_naming_style|default_symbol_visibility)$)/

export type Features = { readonly [Name in keyof typeof VALUES]: (typeof VALUES)[Name][number] }

interface Declaration {
  readonly fullName: string
  readonly options: readonly Option[]
}

const EDITION_DEFAULTS = Object.fromEntries(
  Object.entries(VALUES).map(([name, [first]]) => [name, first]),
) as Features
const PROTO3: Features = { ...EDITION_DEFAULTS, field_presence: 'IMPLICIT' }
const PROTO2: Features = {
  ...EDITION_DEFAULTS,
  enum_type: 'CLOSED',
  repeated_field_encoding: 'EXPANDED',
  utf8_validation: 'NONE',
}
const fileFeatures = new WeakMap<ProtoFile, Features>()

export function isEdition({ syntax }: ProtoFile): boolean {
  return EDITIONS.some((edition) => edition === syntax)
}

export function isFeature({ name }: Option): boolean {
  return name === 'features' || name.startsWith('features.')
}

/** The features of a field or an enum. Throws `InvalidSchemaError`. */
export function featuresOf(declaration: Declaration, file: ProtoFile): Features {
  if (!isEdition(file)) return file.syntax === 'proto3' ? PROTO3 : PROTO2
  const inherited = fileFeatures.get(file) ?? {
    ...EDITION_DEFAULTS,
    ...declaredFeatures({ fullName: 'The file', options: file.options }),
  }
  fileFeatures.set(file, inherited)
  return { ...inherited, ...declaredFeatures(declaration) }
}

/** Throws `InvalidSchemaError` for an unknown feature or value. */
export function declaredFeatures({ fullName, options }: Declaration): Partial<Features> {
  const members = options
    .filter(isFeature)
    .flatMap(({ name, value }) =>
      name === 'features' && value.kind === 'message'
        ? value.members
        : [{ name: name.replace('features.', ''), value }],
    )
    .filter(({ name }) => !OTHER_FEATURE.test(name))
  return Object.fromEntries(
    members.map(({ name, value }) => [name, checkValue(fullName, name, value)]),
  )
}

function checkValue(owner: string, name: string, value: OptionValue): string {
  if (!Object.hasOwn(VALUES, name)) {
    throw new InvalidSchemaError(`${owner} sets the unknown feature ${excerpt(name)}`)
  }
  const choices: readonly string[] = VALUES[name as keyof Features]
  if (value.kind === 'word' && choices.includes(value.text)) return value.text
  const found = value.kind === 'word' ? excerpt(value.text) : `a ${value.kind}`
  throw new InvalidSchemaError(
    `${owner} sets ${name} to ${found}; expected ${choices.join(' or ')}`,
  )
}
