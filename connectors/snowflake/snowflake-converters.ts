import {
  CONNECT_VERSION,
  defineConfig,
  isPromise,
  Schema,
  type AsyncConverterPlugin,
  type SchemaAndValue,
} from '../../connect/api/index.ts'
import { checkLimits, decodeUtf8, parseData } from '../../connect/converters/index.ts'
import { readSchemaId } from '../../platform/registry/client/wire-format.ts'
import { jsonText } from '../../src/base/exact-json.ts'
import { definePlugin } from '../converters/converter-plugins.ts'
import { JSON_TEXT_NAME, rejectWrite } from './json-text.ts'

const PACKAGE = 'com.snowflake.kafka.connector.records'
const JSON_TEXT = new Schema('STRING', { name: JSON_TEXT_NAME, optional: true })
/** A number that `JSON.stringify` may round or give an exponent, which makes it a DOUBLE. */
const FRAGILE_NUMBER = /[\d.]{16}|\d[eE][+-]?\d{3}|0\.0{6}/

const jsonPlugin: AsyncConverterPlugin = {
  kind: 'converter',
  convertsHeaders: false,
  className: `${PACKAGE}.SnowflakeJsonConverter`,
  writerClassName: 'org.apache.kafka.connect.json.JsonConverter',
  version: CONNECT_VERSION,
  config: defineConfig({}),
  create: () => ({
    fromConnectData: rejectWrite,
    toConnectData: (_topic, bytes) => ({ schema: JSON_TEXT, value: bytes && normalize(bytes) }),
  }),
}

const registryPlugin = definePlugin(
  `${PACKAGE}.SnowflakeAvroConverter`,
  'AVRO',
  {
    'reader.schema': {
      type: 'string',
      default: '',
      check: (text) =>
        text === ''
          ? null
          : { kind: 'unsupported', message: "It is not supported; the writer's schema is used" },
      documentation: 'Not supported.',
    },
  },
  async () => (await import('./avro-json.ts')).avroJsonFormat,
)

const avroPlugin: AsyncConverterPlugin = {
  ...registryPlugin,
  writerClassName: 'io.confluent.connect.avro.AvroConverter',
  create: (properties, use, context) => {
    const converter = registryPlugin.create(properties, use, context)
    let schema = JSON_TEXT
    const tag = (id: number, { value }: SchemaAndValue): SchemaAndValue => {
      if (schema.version !== id)
        schema = new Schema('STRING', { name: JSON_TEXT_NAME, version: id })
      return { schema, value }
    }
    return {
      fromConnectData: rejectWrite,
      toConnectData: (topic, bytes) => {
        if (bytes === null) return { schema: JSON_TEXT, value: null }
        const data = converter.toConnectData(topic, bytes)
        const id = readSchemaId(bytes)
        return isPromise(data) ? data.then((read) => tag(id, read)) : tag(id, data)
      },
      close: () => converter.close?.(),
    }
  },
}

/** As in Snowflake's connector, these produce opaque values that only the Snowflake sink understands. */
export const snowflakeConverterPlugins: readonly AsyncConverterPlugin[] = [jsonPlugin, avroPlugin]

/** Removes duplicate keys and trailing text, which Snowflake rejects. */
function normalize(bytes: Buffer): string {
  const text = decodeUtf8(bytes)
  checkLimits(text)
  return FRAGILE_NUMBER.test(text)
    ? jsonText(parseData(text, true))
    : JSON.stringify(parseData(text))
}
