import { warnIfLossy } from '../../../src/real/loss-warning.ts'
import { DataError, sameSchema, type Schema, type Value } from '../../../connect/api/index.ts'
import { parseAvroSchema, rootTypeOf } from '../../../platform/registry/formats/avro/avro-schema.ts'
import { BinaryWriter, type AvroType } from '../../../platform/registry/formats/avro/index.ts'
import {
  InvalidDataError,
  InvalidSchemaError,
} from '../../../platform/registry/formats/schema-format.ts'
import { jsonText } from '../../../src/base/exact-json.ts'
import { AvroSchemaBuilder, type NameRule } from '../../converters/avro/avro-schema-builder.ts'
import { ANYTHING_TEXT, writeAnything } from '../../converters/avro/schemaless.ts'
import { WriterCompiler, type WriteAvro } from '../../converters/avro/writer-compiler.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import type { FormatOptions } from './format-settings.ts'

/** Unlike a schema registry, Java's Avro library accepts the letters of every script. */
const FILE_NAMES: NameRule = {
  isValid: (name) => /^[\p{L}_][\p{L}\p{Nd}_]*$/u.test(name),
  fix: 'rename it with ReplaceField or SetSchemaMetadata',
}

/** A record in Avro's binary encoding. */
export interface AvroRecord<Layout> {
  readonly schemaText: string
  /** The data that the file format derives from the schema. */
  readonly layout: Layout
  readonly bytes: Buffer
}

interface CompiledSchema<Layout> {
  readonly schema: Schema | null
  readonly schemaText: string
  readonly layout: Layout
  /** Null without a schema. */
  readonly write: WriteAvro | null
}

export interface AvroEncoderOptions<Layout> {
  /** Returns the schema to declare in the file. Throws `DataError`. */
  fileSchemaOf(schema: Schema | null): Schema | null
  /** Throws `DataError`. */
  layoutOf(type: AvroType): Layout
}

/** Encodes Connect data as Confluent's AvroData does, for both Avro and Parquet files. */
export class AvroEncoder<Layout> {
  readonly #options: FormatOptions
  readonly #format: AvroEncoderOptions<Layout>
  readonly #output = new BinaryWriter()
  readonly #cache = new Map<Schema | null, CompiledSchema<Layout>>()
  #last: CompiledSchema<Layout> | null = null

  constructor(options: FormatOptions, format: AvroEncoderOptions<Layout>) {
    this.#options = options
    this.#format = format
  }

  /** Throws `DataError`. */
  encode(schema: Schema | null, value: Value, floatHint?: Schema | null): AvroRecord<Layout> {
    try {
      const { schemaText, layout, write } = (this.#last = this.#find(schema))
      this.#output.reset()
      warnIfLossy(
        () =>
          write === null
            ? writeAnything(this.#output, value, floatHint)
            : write(this.#output, value),
        (loss) => `In an Avro or Parquet file, ${loss}`,
      )
      return { schemaText, layout, bytes: this.#output.copy() }
    } catch (cause) {
      const isKnown = cause instanceof InvalidDataError || cause instanceof InvalidSchemaError
      throw isKnown ? new DataError(cause.message, { cause }) : cause
    }
  }

  #find(schema: Schema | null): CompiledSchema<Layout> {
    const cached = this.#cache.get(schema)
    if (cached !== undefined) return cached
    // A transform may build an equal schema for every record.
    if (this.#last !== null && sameSchema(this.#last.schema, schema)) return this.#last
    return setBounded(this.#cache, schema, this.#compile(schema), this.#options.cachedSchemas)
  }

  #compile(schema: Schema | null): CompiledSchema<Layout> {
    const { avro } = this.#options
    const declared = this.#format.fileSchemaOf(schema)
    const parsed = parseAvroSchema(
      declared === null
        ? ANYTHING_TEXT
        : jsonText(new AvroSchemaBuilder(avro, FILE_NAMES).build(declared)),
    )
    const type = rootTypeOf(parsed)
    const layout = this.#format.layoutOf(type)
    const write = schema === null ? null : new WriterCompiler(avro).compile(schema, type)
    return { schema, schemaText: parsed.canonicalText, layout, write }
  }
}

/** Throws `DataError` unless a record has the schema of its file. */
export function checkFileSchema(fileSchemaText: string, record: AvroRecord<unknown>): void {
  if (record.schemaText === fileSchemaText) return
  throw new DataError("The record's schema differs from the schema of the open file")
}
