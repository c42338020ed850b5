import type {
  Properties,
  SettingProblem,
  SettingTable,
  ValuesOf,
} from '../../../connect/api/index.ts'
import { assert } from '../../../src/base/assert.ts'
import type { ConfigProblem } from '../../../src/base/errors.ts'
import { AVRO_SETTINGS, type AvroSettings } from '../../converters/avro/avro-settings.ts'
import { unknownClassProblem } from '../custom-class.ts'

type Check = (value: unknown) => ConfigProblem | null

export type FormatName = 'avro' | 'json' | 'parquet' | 'bytes' | 'string'
export type AvroCodec = 'null' | 'deflate' | 'snappy'
export type ParquetCodec = 'none' | 'snappy' | 'gzip' | 'brotli' | 'zstd'

/** Selects and configures a format. See `loadFormat`. */
export interface FormatOptions {
  readonly name: FormatName
  readonly avro: AvroSettings
  readonly avroCodec: AvroCodec
  readonly cachedSchemas: number
  readonly parquetCodec: ParquetCodec
  /** Whether a Parquet file's extension names its codec, as in `.snappy.parquet`. */
  readonly hasCodecExtension: boolean
  readonly decimalFormat: string
  /** For JSON and byte arrays. Null disables compression. */
  readonly gzipLevel: number | null
  readonly bytesExtension: string
  readonly bytesSeparator: string
}

const S3_FORMATS: ReadonlyMap<string, FormatName> = new Map([
  ['io.confluent.connect.s3.format.avro.AvroFormat', 'avro'],
  ['io.confluent.connect.s3.format.json.JsonFormat', 'json'],
  ['io.confluent.connect.s3.format.parquet.ParquetFormat', 'parquet'],
  ['io.confluent.connect.s3.format.bytearray.ByteArrayFormat', 'bytes'],
])
const HDFS_AVRO = 'io.confluent.connect.hdfs.avro.AvroFormat'
const HDFS_FORMATS: ReadonlyMap<string, FormatName> = new Map(
  ['hdfs', 'hdfs3'].flatMap((name): [string, FormatName][] => [
    [`io.confluent.connect.${name}.avro.AvroFormat`, 'avro'],
    [`io.confluent.connect.${name}.json.JsonFormat`, 'json'],
    [`io.confluent.connect.${name}.parquet.ParquetFormat`, 'parquet'],
    [`io.confluent.connect.${name}.string.StringFormat`, 'string'],
  ]),
)

/** The definition of `format.class`, without a default. Also for the key and header formats. */
export const S3_FORMAT_CLASS = {
  type: 'string',
  check: checkClass(S3_FORMATS),
  importance: 'high',
  documentation: 'The format of the files: Avro, JSON, Parquet or byte arrays.',
} as const

const AVRO_FILE_SETTINGS = {
  'avro.codec': {
    type: 'string',
    default: 'null',
    valid: '[null, deflate, snappy, bzip2]',
    check: rejectCodecs('avro.codec', ['bzip2']),
    documentation: 'The compression codec of Avro files.',
  },
  'enhanced.avro.schema.support': {
    ...AVRO_SETTINGS['enhanced.avro.schema.support'],
    default: true,
  },
  'connect.meta.data': AVRO_SETTINGS['connect.meta.data'],
  'allow.optional.map.keys': AVRO_SETTINGS['allow.optional.map.keys'],
  'scrub.invalid.names': AVRO_SETTINGS['scrub.invalid.names'],
  'schemas.cache.config': {
    type: 'int',
    default: 1000,
    valid: '[1,...]',
    importance: 'low',
    documentation: 'The number of schemas whose Avro and Parquet encoders are cached.',
  },
} as const satisfies SettingTable

export const S3_FORMAT_SETTINGS = {
  'format.class': S3_FORMAT_CLASS,
  ...AVRO_FILE_SETTINGS,
  'parquet.codec': {
    type: 'string',
    default: 'snappy',
    valid: '(case insensitive) [none, snappy, gzip, brotli, zstd, lz4, lzo]',
    check: rejectCodecs('parquet.codec', ['lz4', 'lzo']),
    documentation: 'The compression codec of Parquet files: none, snappy, gzip, brotli or zstd.',
  },
  'json.decimal.format': {
    type: 'string',
    default: 'BASE64',
    valid: '(case insensitive) [BASE64, NUMERIC]',
    documentation: 'Write the decimals of a struct as BASE64 strings or as NUMERIC JSON numbers.',
  },
  's3.compression.type': {
    type: 'string',
    default: 'none',
    valid: '[none, gzip]',
    documentation: 'The compression of JSON and byte array files.',
  },
  's3.compression.level': {
    type: 'int',
    default: -1,
    valid: '[-1,...,9]',
    importance: 'low',
    documentation: "The gzip level. -1 selects zlib's default.",
  },
  'format.bytearray.extension': {
    type: 'string',
    default: '.bin',
    importance: 'low',
    check: (value) =>
      /[/\\\p{Cc}]/u.test(String(value))
        ? 'format.bytearray.extension must not contain slashes or control characters'
        : null,
    documentation: 'The extension of byte array files.',
  },
  'format.bytearray.separator': {
    type: 'string',
    default: null,
    importance: 'low',
    documentation: 'The text after each record of a byte array file. Default: a line feed.',
  },
} as const satisfies SettingTable

export const HDFS_FORMAT_SETTINGS = {
  'format.class': {
    type: 'string',
    default: HDFS_AVRO,
    check: checkClass(HDFS_FORMATS),
    importance: 'high',
    documentation: 'The format of the files: Avro, JSON, Parquet or strings.',
  },
  ...AVRO_FILE_SETTINGS,
} as const satisfies SettingTable

type S3FormatValues = ValuesOf<typeof S3_FORMAT_SETTINGS>

/** `formatClass` is the value of `format.class`, or of the key or header format. */
export function checkS3Format(
  values: S3FormatValues,
  formatClass: string = values['format.class'],
): SettingProblem[] {
  const name = S3_FORMATS.get(formatClass)
  if (values['s3.compression.type'] === 'none' || name === 'json' || name === 'bytes') return []
  const message = `s3.compression.type applies only to JSON and byte arrays, not to ${formatClass}. Use ${name}.codec instead.`
  return [{ name: 's3.compression.type', message }]
}

export function s3FormatOptions(
  values: S3FormatValues,
  properties: Properties,
  formatClass: string = values['format.class'],
): FormatOptions {
  return {
    ...sharedOptions(values, S3_FORMATS.get(formatClass)),
    parquetCodec: values['parquet.codec'].toLowerCase() as ParquetCodec,
    hasCodecExtension: true,
    decimalFormat: values['json.decimal.format'].toUpperCase(),
    gzipLevel: values['s3.compression.type'] === 'gzip' ? values['s3.compression.level'] : null,
    bytesExtension: values['format.bytearray.extension'],
    // Parsing would trim the white space.
    bytesSeparator: properties['format.bytearray.separator'] ?? '\n',
  }
}

export function hdfsFormatOptions(values: ValuesOf<typeof HDFS_FORMAT_SETTINGS>): FormatOptions {
  return sharedOptions(values, HDFS_FORMATS.get(values['format.class']))
}

/** The options that HDFS has no settings for get its fixed values. */
function sharedOptions(
  values: ValuesOf<typeof AVRO_FILE_SETTINGS>,
  name: FormatName | undefined,
): FormatOptions {
  assert(name !== undefined, 'the format class has been validated')
  return {
    name,
    avro: {
      'enhanced.avro.schema.support': values['enhanced.avro.schema.support'],
      'connect.meta.data': values['connect.meta.data'],
      'allow.optional.map.keys': values['allow.optional.map.keys'],
      'generalized.sum.type.support': false,
      'ignore.default.for.nullables': false,
      'scrub.invalid.names': values['scrub.invalid.names'],
      'discard.type.doc.default': false,
      'flatten.singleton.unions': true,
    },
    avroCodec: values['avro.codec'] as AvroCodec,
    cachedSchemas: values['schemas.cache.config'],
    parquetCodec: 'snappy',
    hasCodecExtension: false,
    decimalFormat: 'BASE64',
    gzipLevel: null,
    bytesExtension: '.bin',
    bytesSeparator: '\n',
  }
}

function checkClass(formats: ReadonlyMap<string, FormatName>): Check {
  return (value) =>
    formats.has(String(value))
      ? null
      : unknownClassProblem(
          value,
          `Unsupported format.class "${String(value)}". Expected one of: ${[...formats.keys()].join(', ')}`,
        )
}

/** Rejects the codecs that only the Java connector has. */
function rejectCodecs(name: string, codecs: readonly string[]): Check {
  return (value) =>
    codecs.includes(String(value).toLowerCase())
      ? { kind: 'unsupported', message: `${name}=${String(value)} is not supported. Use snappy.` }
      : null
}
