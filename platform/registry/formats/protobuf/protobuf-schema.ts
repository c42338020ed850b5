import {
  InvalidDataError,
  InvalidSchemaError,
  type CompatibilityOptions,
  type EncodeOptions,
  type Incompatibility,
  type ParsedSchema,
  type ParseSchema,
} from '../schema-format.ts'
import { findIncompatibilities } from './compatibility.ts'
import { writeDescriptor } from './descriptor-writer.ts'
import { parseJsonMessage, printJsonMessage, skimMessage } from './json-mapping.ts'
import type { Linker } from './linker.ts'
import { encodeIndexes, selectMessage, splitPayload } from './message-indexes.ts'
import type { ProtoFile } from './model.ts'
import { PLAIN_READER, toPlain } from './plain-values.ts'
import { printNormalizedProto, printProto } from './proto-printer.ts'
import { loadSchema, type LoadedSchema } from './schema-loader.ts'
import { decodeMessage, encodeMessage } from './wire-codec.ts'

export const parseProtobufSchema: ParseSchema = (text, options) =>
  new ProtobufSchema(loadSchema(text, options?.imports ?? []))

/** Returns the declarations of a schema. Throws `InvalidSchemaError` if it has another format. */
export function protoFileOf(schema: ParsedSchema): ProtoFile {
  if (schema instanceof ProtobufSchema) return schema.file
  throw new InvalidSchemaError(`Expected a PROTOBUF schema but found ${schema.type}`)
}

class ProtobufSchema implements ParsedSchema {
  readonly type = 'PROTOBUF'
  readonly name: string | null
  readonly canonicalText: string
  readonly file: ProtoFile
  readonly #types: Linker
  #normalizedText: string | undefined
  #serializedText: string | undefined

  constructor({ file, types }: LoadedSchema) {
    this.file = file
    this.#types = types
    this.name = file.messages[0]?.fullName ?? null
    this.canonicalText = printProto(file)
    if (this.canonicalText === '') throw new InvalidSchemaError('The schema is empty')
  }

  normalizedText(): string {
    try {
      // Normalizing omits the proto2 syntax line, which may be all there is.
      return (this.#normalizedText ??= printNormalizedProto(this.file) || 'syntax = "proto2";\n')
    } catch (error) {
      if (!(error instanceof InvalidDataError)) throw error
      throw new InvalidSchemaError(`The schema has an invalid option. ${error.message}`, {
        cause: error,
      })
    }
  }

  serializedText(): string {
    return (this.#serializedText ??= writeDescriptor(this.file).toString('base64'))
  }

  findIncompatibilities(
    writer: ParsedSchema,
    options: CompatibilityOptions,
  ): readonly Incompatibility[] {
    return findIncompatibilities(this.file, protoFileOf(writer), options)
  }

  encode(value: unknown, options?: EncodeOptions): Buffer {
    const message = selectMessage(this.file, options?.message)
    const values = PLAIN_READER.readMessage(message, value, message.name, 0)
    return encodeMessage(message, values, encodeIndexes(message))
  }

  decode(payload: Buffer): unknown {
    const [message, bytes] = splitPayload(this.file, payload)
    return toPlain(message, decodeMessage(message, bytes))
  }

  encodeJson(text: string, options?: EncodeOptions): Buffer {
    const message = selectMessage(this.file, options?.message)
    return encodeMessage(
      message,
      parseJsonMessage(this.#types, message, text),
      encodeIndexes(message),
    )
  }

  messageName(payload: Buffer): string {
    return splitPayload(this.file, payload)[0].fullName
  }

  decodeJson(payload: Buffer): string {
    return printJsonMessage(this.#types, ...splitPayload(this.file, payload))
  }

  skim(payload: Buffer): string {
    return skimMessage(this.#types, ...splitPayload(this.file, payload))
  }
}
