// The files that a schema can import without a reference. They declare only what the wire format
// and type resolution need.

/** Declares fields such as `string name`, numbered from 1 unless one ends in `= N`. */
function message(name: string, fields: string, nested = '', label = ''): string {
  let number = 0
  const declared = (fields === '' ? [] : fields.split(';')).map((field) => {
    const [text = '', explicit] = field.trim().split(' = ')
    number = explicit === undefined ? number + 1 : Number(explicit)
    return `${/^(repeated|required) /.test(text) ? '' : label}${text} = ${number};`
  })
  return `message ${name} { ${declared.join(' ')} ${nested} }\n`
}

function proto2Message(name: string, fields: string, nested = ''): string {
  return message(name, fields, nested, 'optional ')
}

function optionsMessage(name: string, fields: string, nested = ''): string {
  return proto2Message(`${name}Options`, fields, `${nested} extensions 1000 to max;`)
}

function enumeration(name: string, values: string, first = 0): string {
  const declared = values.split(/\s+/).map((value, index) => `${value} = ${first + index};`)
  return `enum ${name} { ${declared.join(' ')} }\n`
}

function file(path: string, body: string, ...imports: string[]): readonly [string, string] {
  const syntax = path.endsWith('/descriptor') ? 'proto2' : 'proto3'
  const packageName = path.split('/').slice(0, -1).join('.')
  const header = imports.map((name) => `import "google/protobuf/${name}.proto";\n`).join('')
  return [`${path}.proto`, `syntax = "${syntax}";\npackage ${packageName};\n${header}${body}`]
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

const FIELD_TYPES = `TYPE_DOUBLE TYPE_FLOAT TYPE_INT64 TYPE_UINT64 TYPE_INT32 TYPE_FIXED64
  TYPE_FIXED32 TYPE_BOOL TYPE_STRING TYPE_GROUP TYPE_MESSAGE TYPE_BYTES TYPE_UINT32 TYPE_ENUM
  TYPE_SFIXED32 TYPE_SFIXED64 TYPE_SINT32 TYPE_SINT64`

const DESCRIPTORS = [
  proto2Message('FileDescriptorSet', 'repeated FileDescriptorProto file'),
  proto2Message(
    'FileDescriptorProto',
    `string name; string package; repeated string dependency; repeated DescriptorProto message_type;
    repeated EnumDescriptorProto enum_type; repeated ServiceDescriptorProto service;
    repeated FieldDescriptorProto extension; FileOptions options;
    repeated int32 public_dependency = 10; repeated int32 weak_dependency; string syntax`,
  ),
  proto2Message(
    'DescriptorProto',
    `string name; repeated FieldDescriptorProto field; repeated DescriptorProto nested_type;
    repeated EnumDescriptorProto enum_type; repeated ExtensionRange extension_range;
    repeated FieldDescriptorProto extension; MessageOptions options;
    repeated OneofDescriptorProto oneof_decl; repeated ReservedRange reserved_range;
    repeated string reserved_name`,
    proto2Message('ExtensionRange', 'int32 start; int32 end; ExtensionRangeOptions options') +
      proto2Message('ReservedRange', 'int32 start; int32 end'),
  ),
  proto2Message(
    'FieldDescriptorProto',
    `string name; string extendee; int32 number; Label label; Type type; string type_name;
    string default_value; FieldOptions options; int32 oneof_index; string json_name;
    bool proto3_optional = 17`,
    enumeration('Type', FIELD_TYPES, 1) +
      enumeration('Label', 'LABEL_OPTIONAL LABEL_REQUIRED LABEL_REPEATED', 1),
  ),
  proto2Message('OneofDescriptorProto', 'string name; OneofOptions options'),
  proto2Message(
    'EnumDescriptorProto',
    `string name; repeated EnumValueDescriptorProto value; EnumOptions options;
    repeated EnumReservedRange reserved_range; repeated string reserved_name`,
    proto2Message('EnumReservedRange', 'int32 start; int32 end'),
  ),
  proto2Message('EnumValueDescriptorProto', 'string name; int32 number; EnumValueOptions options'),
  proto2Message(
    'ServiceDescriptorProto',
    'string name; repeated MethodDescriptorProto method; ServiceOptions options',
  ),
  proto2Message(
    'MethodDescriptorProto',
    `string name; string input_type; string output_type; MethodOptions options;
    bool client_streaming; bool server_streaming`,
  ),
]

const OPTIONS = [
  optionsMessage(
    'File',
    `string java_package; string java_outer_classname = 8; OptimizeMode optimize_for;
    bool java_multiple_files; string go_package; bool cc_generic_services = 16;
    bool java_generic_services; bool py_generic_services; bool java_generate_equals_and_hash = 20;
    bool deprecated = 23; bool java_string_check_utf8 = 27; bool cc_enable_arenas = 31;
    string objc_class_prefix = 36; string csharp_namespace; string swift_prefix = 39;
    string php_class_prefix; string php_namespace; string php_metadata_namespace = 44;
    string ruby_package`,
    enumeration('OptimizeMode', 'SPEED CODE_SIZE LITE_RUNTIME', 1),
  ),
  optionsMessage(
    'Message',
    `bool message_set_wire_format; bool no_standard_descriptor_accessor; bool deprecated;
    bool map_entry = 7`,
  ),
  optionsMessage(
    'Field',
    `CType ctype; bool packed; bool deprecated; bool lazy = 5; JSType jstype; bool weak = 10;
    bool unverified_lazy = 15; bool debug_redact; OptionRetention retention;
    repeated OptionTargetType targets = 19`,
    enumeration('CType', 'STRING CORD STRING_PIECE') +
      enumeration('JSType', 'JS_NORMAL JS_STRING JS_NUMBER') +
      enumeration('OptionRetention', 'RETENTION_UNKNOWN RETENTION_RUNTIME RETENTION_SOURCE') +
      enumeration(
        'OptionTargetType',
        `TARGET_TYPE_UNKNOWN TARGET_TYPE_FILE TARGET_TYPE_EXTENSION_RANGE TARGET_TYPE_MESSAGE
        TARGET_TYPE_FIELD TARGET_TYPE_ONEOF TARGET_TYPE_ENUM TARGET_TYPE_ENUM_ENTRY
        TARGET_TYPE_SERVICE TARGET_TYPE_METHOD`,
      ),
  ),
  optionsMessage('Oneof', ''),
  optionsMessage('ExtensionRange', ''),
  optionsMessage('Enum', 'bool allow_alias = 2; bool deprecated'),
  optionsMessage('EnumValue', 'bool deprecated; bool debug_redact = 3'),
  optionsMessage('Service', 'bool deprecated = 33'),
  optionsMessage(
    'Method',
    'bool deprecated = 33; IdempotencyLevel idempotency_level',
    enumeration('IdempotencyLevel', 'IDEMPOTENCY_UNKNOWN NO_SIDE_EFFECTS IDEMPOTENT'),
  ),
]

const TYPES = [
  message(
    'Type',
    `string name; repeated Field fields; repeated string oneofs; repeated Option options;
    SourceContext source_context; Syntax syntax; string edition`,
  ),
  message(
    'Field',
    `Kind kind; Cardinality cardinality; int32 number; string name; string type_url = 6;
    int32 oneof_index; bool packed; repeated Option options; string json_name; string default_value`,
    enumeration('Kind', `TYPE_UNKNOWN ${FIELD_TYPES}`) +
      enumeration(
        'Cardinality',
        'CARDINALITY_UNKNOWN CARDINALITY_OPTIONAL CARDINALITY_REQUIRED CARDINALITY_REPEATED',
      ),
  ),
  message(
    'Enum',
    `string name; repeated EnumValue enumvalue; repeated Option options;
    SourceContext source_context; Syntax syntax; string edition`,
  ),
  message('EnumValue', 'string name; int32 number; repeated Option options'),
  message('Option', 'string name; Any value'),
  enumeration('Syntax', 'SYNTAX_PROTO2 SYNTAX_PROTO3 SYNTAX_EDITIONS'),
]

const APIS = [
  message(
    'Api',
    `string name; repeated Method methods; repeated Option options; string version;
    SourceContext source_context; repeated Mixin mixins; Syntax syntax; string edition`,
  ),
  message(
    'Method',
    `string name; string request_type_url; bool request_streaming; string response_type_url;
    bool response_streaming; repeated Option options; Syntax syntax; string edition`,
  ),
  message('Mixin', 'string name; string root'),
]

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
  file('google/protobuf/any', message('Any', 'string type_url; bytes value')),
  file('google/protobuf/api', APIS.join(''), 'source_context', 'type'),
  file('google/protobuf/descriptor', [...DESCRIPTORS, ...OPTIONS].join('')),
  file('google/protobuf/duration', message('Duration', 'int64 seconds; int32 nanos')),
  file('google/protobuf/empty', message('Empty', '')),
  file('google/protobuf/field_mask', message('FieldMask', 'repeated string paths')),
  file('google/protobuf/source_context', message('SourceContext', 'string file_name')),
  file('google/protobuf/struct', STRUCTS.join('')),
  file('google/protobuf/timestamp', message('Timestamp', 'int64 seconds; int32 nanos')),
  file('google/protobuf/type', TYPES.join(''), 'any', 'source_context'),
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
