// The files that a schema can import without a reference. protobufjs ships four of them as text.
// It lacks google/type and Confluent's files, and has the others only as JSON with renamed fields,
// so they are declared here, with only what the wire format and type resolution need.
import { readFileSync } from 'node:fs'
import { packageFilePath } from '../../../../src/base/lazy-package.ts'

/** Declares fields such as `string name`, numbered from 1 unless one ends in `= N`. */
function message(name: string, fields: string, nested = ''): string {
  let number = 0
  const declared = (fields === '' ? [] : fields.split(';')).map((field) => {
    const [text = '', explicit] = field.trim().split(' = ')
    number = explicit === undefined ? number + 1 : Number(explicit)
    return `${text} = ${number};`
  })
  return `message ${name} { ${declared.join(' ')} ${nested} }\n`
}

function enumeration(name: string, values: string): string {
  const declared = values.split(/\s+/).map((value, index) => `${value} = ${index};`)
  return `enum ${name} { ${declared.join(' ')} }\n`
}

function file(path: string, body: string, ...imports: string[]): readonly [string, string] {
  const packageName = path.split('/').slice(0, -1).join('.')
  const header = imports.map((name) => `import "google/protobuf/${name}.proto";\n`).join('')
  return [`${path}.proto`, `syntax = "proto3";\npackage ${packageName};\n${header}${body}`]
}

function libraryFile(name: string): readonly [string, string] {
  const path = `google/protobuf/${name}.proto`
  return [path, readFileSync(packageFilePath(`protobufjs/${path}`), 'utf8')]
}

/** The messages of google/protobuf/wrappers.proto, by the type of their `value` field. */
export const WRAPPERS: ReadonlyMap<string, string> = new Map([
  ['double', 'DoubleValue'],
  ['float', 'FloatValue'],
  ['int64', 'Int64Value'],
  ['uint64', 'UInt64Value'],
  ['int32', 'Int32Value'],
  ['uint32', 'UInt32Value'],
  ['bool', 'BoolValue'],
  ['string', 'StringValue'],
  ['bytes', 'BytesValue'],
])
const WRAPPER_NAMES = new Set([...WRAPPERS.values()].map((name) => `google.protobuf.${name}`))

export function isWrapperName(fullName: string): boolean {
  return WRAPPER_NAMES.has(fullName)
}

const STRUCTS = [
  message('Struct', 'map<string, Value> fields'),
  `message Value { oneof kind { NullValue null_value = 1; double number_value = 2;
    string string_value = 3; bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6; } }`,
  message('ListValue', 'repeated Value values'),
  enumeration('NullValue', 'NULL_VALUE'),
]

const META = [
  message(
    'Meta',
    'string doc; map<string, string> params; repeated string tags; repeated Rule rules',
  ),
  message('Rule', 'string name; string doc; string expr; string sql'),
  ...Object.entries({
    File: 'file',
    Message: 'message',
    Field: 'field',
    Enum: 'enum',
    EnumValue: 'enum_value',
  }).map(([kind, name]) => `extend google.protobuf.${kind}Options { Meta ${name}_meta = 1088; }\n`),
]

const PROTOBUF_FILES = [
  ...['api', 'descriptor', 'source_context', 'type'].map(libraryFile),
  file('google/protobuf/any', message('Any', 'string type_url; bytes value')),
  file('google/protobuf/duration', message('Duration', 'int64 seconds; int32 nanos')),
  file('google/protobuf/empty', message('Empty', '')),
  file('google/protobuf/field_mask', message('FieldMask', 'repeated string paths')),
  file('google/protobuf/struct', STRUCTS.join('')),
  file('google/protobuf/timestamp', message('Timestamp', 'int64 seconds; int32 nanos')),
  file(
    'google/protobuf/wrappers',
    [...WRAPPERS].map(([type, name]) => message(name, `${type} value`)).join(''),
  ),
]

const TYPE_FILES = [
  file(
    'google/type/calendar_period',
    enumeration(
      'CalendarPeriod',
      'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
    ),
  ),
  file(
    'google/type/color',
    message('Color', 'float red; float green; float blue; google.protobuf.FloatValue alpha'),
    'wrappers',
  ),
  file('google/type/date', message('Date', 'int32 year; int32 month; int32 day')),
  file(
    'google/type/datetime',
    message(
      'DateTime',
      'int32 year; int32 month; int32 day; int32 hours; int32 minutes; int32 seconds; int32 nanos',
      'oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }',
    ) + message('TimeZone', 'string id; string version'),
    'duration',
  ),
  file(
    'google/type/dayofweek',
    enumeration(
      'DayOfWeek',
      'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
    ),
  ),
  file('google/type/decimal', message('Decimal', 'string value')),
  file(
    'google/type/expr',
    message('Expr', 'string expression; string title; string description; string location'),
  ),
  file('google/type/fraction', message('Fraction', 'int64 numerator; int64 denominator')),
  file(
    'google/type/interval',
    message('Interval', 'google.protobuf.Timestamp start_time; google.protobuf.Timestamp end_time'),
    'timestamp',
  ),
  file('google/type/latlng', message('LatLng', 'double latitude; double longitude')),
  file('google/type/localized_text', message('LocalizedText', 'string text; string language_code')),
  file('google/type/money', message('Money', 'string currency_code; int64 units; int32 nanos')),
  file(
    'google/type/month',
    enumeration(
      'Month',
      `MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER
      NOVEMBER DECEMBER`,
    ),
  ),
  file(
    'google/type/phone_number',
    message(
      'PhoneNumber',
      'string extension = 3; string preferred_domestic_carrier_code',
      `oneof kind { string e164_number = 1; ShortCode short_code = 2; }
      ${message('ShortCode', 'string region_code; string number')}`,
    ),
  ),
  file(
    'google/type/postal_address',
    message(
      'PostalAddress',
      `int32 revision; string region_code; string language_code; string postal_code;
      string sorting_code; string administrative_area; string locality; string sublocality;
      repeated string address_lines; repeated string recipients; string organization`,
    ),
  ),
  file('google/type/quaternion', message('Quaternion', 'double x; double y; double z; double w')),
  file(
    'google/type/timeofday',
    message('TimeOfDay', 'int32 hours; int32 minutes; int32 seconds; int32 nanos'),
  ),
]

/** The .proto text by import path. */
export const BUILTIN_SOURCES: ReadonlyMap<string, string> = new Map([
  ...PROTOBUF_FILES,
  ...TYPE_FILES,
  file('confluent/meta', META.join(''), 'descriptor'),
  file('confluent/type/decimal', message('Decimal', 'bytes value; uint32 precision; int32 scale')),
  file('confluent/type/variant', message('Variant', 'bytes metadata; bytes value')),
  // Confluent's Python and JavaScript clients have shipped the decimal type under this path.
  file('confluent/types/decimal', 'import public "confluent/type/decimal.proto";'),
])
