import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import {
  DataError,
  getFloatHint,
  Schema,
  STRING_SCHEMA,
  Struct,
  structSchema,
} from '../../connect/api/index.ts'
import { SimpleHeaderConverter } from '../../connect/converters/simple-header-converter.ts'
import type { SideFile } from '../storage/file-layout.ts'
import type { FormatOptions } from '../storage/formats/format-settings.ts'
import type { LoadFormat } from '../storage/formats/load-format.ts'

const HEADER = structSchema({ key: STRING_SCHEMA, value: STRING_SCHEMA })
const HEADER_LIST = new Schema('ARRAY', { valueSchema: HEADER })
const HEADER_ENVELOPE = structSchema({ headers: HEADER_LIST }, { name: 'RecordHeaders' })

/** A Parquet row must be a struct, so there the key is the field `key`. */
export async function loadKeyFile(
  options: FormatOptions,
  loadFormat: LoadFormat,
): Promise<SideFile> {
  const format = await loadFormat(options)
  const hasFileSchema = options.name === 'avro' || options.name === 'parquet'
  const envelopeOf = cacheByIdentity((key: Schema) => structSchema({ key }, { name: 'RecordKey' }))
  return {
    extension: `.keys${format.extension}`,
    format,
    needsKeySchema: options.name === 'parquet',
    schemaOf: (record) => (hasFileSchema ? record.keySchema : null),
    checkPresence: ({ key }) => {
      if (key === null) throw new DataError('The key must not be null if store.kafka.keys=true')
    },
    encode: (record) => {
      const { key, keySchema } = record
      if (options.name !== 'parquet') {
        return format.encode(keySchema, key, getFloatHint(record, 'key'))
      }

      if (keySchema === null) {
        throw new DataError(
          'ParquetFormat needs a key with a schema. Use another key.converter or keys.format.class.',
        )
      }

      const envelope = envelopeOf(keySchema)
      return format.encode(envelope, new Struct(envelope, { key }))
    },
  }
}

/** Avro files hold a list of headers per record. JSON and Parquet wrap it in a struct. */
export async function loadHeaderFile(
  options: FormatOptions,
  loadFormat: LoadFormat,
): Promise<SideFile> {
  const format = await loadFormat(options)
  const converter = new SimpleHeaderConverter()
  return {
    extension: `.headers${format.extension}`,
    format,
    needsKeySchema: false,
    schemaOf: () => null,
    checkPresence: (record) => {
      if (record.headers.length === 0) {
        throw new DataError('A record must have headers if store.kafka.headers=true')
      }
    },
    encode: (record) => {
      const headers = record.headers.map(({ key, schema, value }) => {
        const text = converter.fromConnectHeader(record.topic, key, schema, value)
        return new Struct(HEADER, { key, value: text?.toString() ?? null })
      })
      if (options.name === 'avro') return format.encode(HEADER_LIST, headers)
      return format.encode(HEADER_ENVELOPE, new Struct(HEADER_ENVELOPE, { headers }))
    },
  }
}
