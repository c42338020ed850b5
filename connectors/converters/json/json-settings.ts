import type { SettingOptions, ValuesOf } from '../../../connect/api/index.ts'

const ONLY_JAVA_OBJECTS = 'it applies only to Java objects, not to Connect data'

function flag(value: boolean, documentation: string): SettingOptions & { type: 'boolean' } {
  return { type: 'boolean', default: value, documentation }
}

/** A setting of Confluent's converter that accepts only its default here. */
function fixed(value: boolean | string | null, reason: string): SettingOptions {
  const fix = value === null ? 'Remove the setting' : `Use ${value}`
  return {
    type: typeof value === 'boolean' ? 'boolean' : 'string',
    default: value,
    importance: 'low',
    documentation: `Only the default is supported, because ${reason}.`,
    check: (found) =>
      String(found).toLowerCase() === String(value).toLowerCase()
        ? null
        : {
            kind: 'unsupported',
            message: `This value is not supported, because ${reason}. ${fix}.`,
          },
  }
}

/** The settings that only JsonSchemaConverter has. */
export const JSON_SETTINGS = {
  'decimal.format': {
    type: 'string',
    default: 'BASE64',
    valid: '(case insensitive) [BASE64, NUMERIC]',
    documentation: 'The format for writing decimals. Both formats are accepted when reading.',
  },
  'object.additional.properties': flag(
    true,
    'Whether the schema of a struct allows properties that it does not declare.',
  ),
  'use.optional.for.nonrequired': flag(
    false,
    'Whether a property that is not listed in "required" becomes an optional field.',
  ),
  'ignore.default.for.nullables': flag(
    false,
    'Whether an optional field keeps null instead of getting its default.',
  ),
  'generalized.sum.type.support': flag(
    false,
    'Whether enums and unions use the parameters that the converters of all formats understand.',
  ),
  'flatten.singleton.unions': flag(true, 'Whether a union with one branch becomes that branch.'),
  'json.fail.invalid.schema': flag(
    false,
    'Whether to validate each record against its schema when writing and reading.',
  ),
  'preserve.additional.properties': fixed(false, 'Connect has no Variant type here'),
  'ignore.modern.dialects': fixed(false, 'a schema is always read in the draft that it declares'),
  'json.indent.output': fixed(false, 'records are always compact JSON'),
  'json.validate.before.domain.rules': fixed(false, 'rules are not executed'),
  'json.schema.spec.version': fixed('draft_7', ONLY_JAVA_OBJECTS),
  'json.oneof.for.nullables': fixed(true, ONLY_JAVA_OBJECTS),
  'json.fail.unknown.properties': fixed(true, ONLY_JAVA_OBJECTS),
  'json.write.dates.iso8601': fixed(false, ONLY_JAVA_OBJECTS),
  'json.envelope.detection': fixed(true, ONLY_JAVA_OBJECTS),
  'json.default.property.inclusion': fixed(null, ONLY_JAVA_OBJECTS),
  'json.schema.scan.packages': fixed(null, ONLY_JAVA_OBJECTS),
  'json.key.type': fixed('java.lang.Object', ONLY_JAVA_OBJECTS),
  'json.value.type': fixed('java.lang.Object', ONLY_JAVA_OBJECTS),
  'json.type.allowed.packages': fixed('*', ONLY_JAVA_OBJECTS),
  'type.property': fixed('javaType', ONLY_JAVA_OBJECTS),
} as const satisfies Readonly<Record<string, SettingOptions>>

export type JsonSettings = ValuesOf<typeof JSON_SETTINGS>
