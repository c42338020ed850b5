import { DataError, type Schema, type SchemaAndValue } from '../../../connect/api/index.ts'
import {
  openPayload,
  parseAvroSchema,
  rootTypeOf,
  toPayload,
} from '../../../platform/registry/formats/avro/avro-schema.ts'
import { BinaryWriter, type AvroType } from '../../../platform/registry/formats/avro/index.ts'
import type { ParsedSchema } from '../../../platform/registry/formats/schema-format.ts'
import { jsonText } from '../../../src/base/exact-json.ts'
import {
  withDataErrors,
  type ConnectFormat,
  type ReadValue,
  type WriteValue,
} from '../connect-format.ts'
import { AvroSchemaBuilder } from './avro-schema-builder.ts'
import type { AvroSettings } from './avro-settings.ts'
import { DeeperValueError, ReaderCompiler, type CompiledReader } from './reader-compiler.ts'
import { ANYTHING_TEXT, readSchemaless, writeAnything } from './schemaless.ts'
import { WriterCompiler, type WriteAvro } from './writer-compiler.ts'

/** Maps Connect data to Avro like Confluent's AvroData. */
export function createAvroFormat(settings: AvroSettings): ConnectFormat {
  const output = new BinaryWriter()
  return withDataErrors({
    schemaText(schema) {
      if (schema === null) return ANYTHING_TEXT
      return parseAvroSchema(jsonText(new AvroSchemaBuilder(settings).build(schema))).canonicalText
    },
    writer: (schema, target) => createWriter(schema, target, settings, output),
    reader: (source, version) => createReader(source, version, settings),
  })
}

function createWriter(
  schema: Schema | null,
  target: ParsedSchema,
  settings: AvroSettings,
  output: BinaryWriter,
): WriteValue {
  const root = avroTypeOf(target)
  if (schema === null && target.canonicalText !== ANYTHING_TEXT) {
    return (value, prefix) => Buffer.concat([prefix, target.encode(value)])
  }
  const write: WriteAvro =
    schema === null ? writeAnything : new WriterCompiler(settings).compile(schema, root)
  return (value, prefix) => {
    output.reset()
    output.fixed(prefix)
    write(output, value)
    if (root.type !== 'bytes') return output.copy()
    return Buffer.concat([prefix, toPayload(root, output.copy(prefix.length))])
  }
}

/**
 * A Connect schema cannot be recursive, so a recursive record is unrolled. Each value gets the first
 * of a series of ever deeper schemas that holds it, whatever was read before.
 */
function createReader(
  source: ParsedSchema,
  version: number | null,
  settings: AvroSettings,
): ReadValue {
  const root = avroTypeOf(source)
  if (source.canonicalText === ANYTHING_TEXT) {
    return (bytes, offset) => readSchemaless(openPayload(root, bytes, offset))
  }
  const compile = (levels: number): CompiledReader =>
    new ReaderCompiler(settings, levels).compile(root, { version })
  const readers = new Map<number, CompiledReader | DataError>([[1, compile(1)]])
  const readerFor = (levels: number): CompiledReader => {
    let reader = readers.get(levels)
    try {
      if (reader === undefined) readers.set(levels, (reader = compile(levels)))
    } catch (error) {
      if (error instanceof DataError) readers.set(levels, error)
      throw error
    }
    if (reader instanceof DataError) throw reader
    return reader
  }
  return (bytes, offset): SchemaAndValue => {
    for (let levels = 1; ; levels = Math.ceil(levels * 1.25)) {
      const { schema, read } = readerFor(levels)
      try {
        const payload = openPayload(root, bytes, offset)
        return { schema, value: payload.finish(read(payload)) }
      } catch (error) {
        if (!(error instanceof DeeperValueError)) throw error
      }
    }
  }
}

function avroTypeOf(schema: ParsedSchema): AvroType {
  if (schema.type === 'AVRO') return rootTypeOf(schema)
  throw new DataError(`Expected an Avro schema, found a ${schema.type} schema`)
}
