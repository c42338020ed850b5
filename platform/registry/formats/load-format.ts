import {
  InvalidSchemaError,
  MAX_SCHEMA_BYTES,
  type ParsedSchema,
  type ParseOptions,
  type ParseSchema,
  type SchemaType,
} from './schema-format.ts'

const LOADERS: Readonly<Record<SchemaType, () => Promise<ParseSchema>>> = {
  AVRO: async () => (await import('./avro/avro-schema.ts')).parseAvroSchema,
  JSON: async () => (await import('./json/json-schema.ts')).parseJsonSchema,
  PROTOBUF: async () => (await import('./protobuf/protobuf-schema.ts')).parseProtobufSchema,
}
const loaded: Partial<Record<SchemaType, Promise<ParseSchema>>> = {}

/** Loads a format and its library on first use. Throws `InvalidSchemaError`. */
export async function parseSchema(
  type: SchemaType,
  text: string,
  options?: ParseOptions,
): Promise<ParsedSchema> {
  const bytes = Buffer.byteLength(text)
  if (bytes > MAX_SCHEMA_BYTES) {
    throw new InvalidSchemaError(`The schema has ${bytes} bytes; the limit is ${MAX_SCHEMA_BYTES}`)
  }
  const parse = await (loaded[type] ??= LOADERS[type]())
  return parse(text.replace(/^\uFEFF/, ''), options)
}
