import { DataError, type Schema } from '../../../connect/api/index.ts'
import {
  BUILTIN_SOURCES,
  decodeMessage,
  encodeIndexes,
  encodeMessage,
  FieldBudget,
  findMessage,
  parseProto,
  protoFileOf,
  selectMessage,
  splitPayload,
  type ProtoMessage,
} from '../../../platform/registry/formats/protobuf/index.ts'
import type {
  ImportedSchema,
  ParsedSchema,
} from '../../../platform/registry/formats/schema-format.ts'
import { present } from '../../../src/base/assert.ts'
import {
  withDataErrors,
  type ConnectFormat,
  type ReadValue,
  type WriteValue,
} from '../connect-format.ts'
import type { ProtobufSettings } from './protobuf-settings.ts'
import { compileReading, type ProtoReading } from './record-reader.ts'
import { compileWriting } from './record-writer.ts'
import { generateSchemaText, wrapperNameOf } from './schema-generator.ts'

export function createProtobufFormat(settings: ProtobufSettings): ConnectFormat {
  return withDataErrors({
    schemaText: (schema) => generateSchemaText(requireSchema(schema), settings),
    importsOf: (text) => (settings['skip.known.types'] ? [] : builtinImportsOf(text)),
    writer: (schema, target) => createWriter(requireSchema(schema), target, settings),
    reader: (source, version) => createReader(source, version, settings),
  })
}

/** A generated schema imports only built-in files. */
function builtinImportsOf(text: string): readonly ImportedSchema[] {
  return parseProto(text).imports.map(({ path }) => ({
    name: path,
    text: present(BUILTIN_SOURCES.get(path), `the built-in file ${path}`),
  }))
}

function createWriter(
  schema: Schema,
  target: ParsedSchema,
  settings: ProtobufSettings,
): WriteValue {
  const file = protoFileOf(target)
  const name = schema.type === 'STRUCT' ? schema.name : (wrapperNameOf(schema) ?? null)
  const message = (name === null ? null : findMessage(file, name)) ?? selectMessage(file)
  const indexes = encodeIndexes(message)
  const write = compileWriting(schema, message, settings)
  return (value, prefix) => encodeMessage(message, write(value), prefix, indexes)
}

function createReader(
  source: ParsedSchema,
  version: number | null,
  settings: ProtobufSettings,
): ReadValue {
  const file = protoFileOf(source)
  const readings = new Map<ProtoMessage, ProtoReading>()
  return (bytes, offset) => {
    const [message, encoded] = splitPayload(file, bytes.subarray(offset))
    const reading = readings.get(message) ?? compileReading(message, version, settings)
    readings.set(message, reading)
    const value = reading.read(decodeMessage(message, encoded), new FieldBudget())
    return { schema: reading.schema, value }
  }
}

function requireSchema(schema: Schema | null): Schema {
  if (schema !== null) return schema
  throw new DataError('ProtobufConverter requires a Connect schema, but the record has none')
}
