import { DataError, type Schema, type SchemaAndValue, type Value } from '../../connect/api/index.ts'
import {
  InvalidDataError,
  InvalidSchemaError,
  type ImportedSchema,
  type ParsedSchema,
} from '../../platform/registry/formats/schema-format.ts'

/** Returns `prefix` followed by the payload of a value that is not null. Throws `DataError`. */
export type WriteValue = (value: Value, prefix: Buffer) => Buffer

/** Reads the payload that starts at `offset`. Throws `DataError`. */
export type ReadValue = (bytes: Buffer, offset: number) => SchemaAndValue

/**
 * Maps Connect data to one schema format. A converter calls each method once per schema and keeps
 * the result, so the methods do the expensive work. All of them throw `DataError`.
 */
export interface ConnectFormat {
  /** Returns the schema text for a Connect schema, or for schemaless data if it is null. */
  schemaText(schema: Schema | null): string
  /** Returns the direct imports that must be registered as references of a generated or imported text. */
  importsOf?(text: string): readonly ImportedSchema[]
  /**
   * `target` is the parsed `schemaText`, or the schema that `use.latest.version` or `use.schema.id`
   * selects. In that case fields are matched by name, and missing ones get their defaults.
   */
  writer(schema: Schema | null, target: ParsedSchema): WriteValue
  /** `version` becomes the version of the Connect schema, unless the schema declares its own. */
  reader(source: ParsedSchema, version: number | null): ReadValue
}

/** Converts the errors of platform/registry/formats to `DataError`, also in writers and readers. */
export function withDataErrors(format: ConnectFormat): ConnectFormat {
  return {
    ...format,
    schemaText: guard((schema) => format.schemaText(schema)),
    writer: guard((schema, target) => guard(format.writer(schema, target))),
    reader: guard((source, version) => guard(format.reader(source, version))),
  }
}

/** This function has fixed parameters instead of a rest array, because it runs for every record. */
function guard<First, Second, Result>(
  action: (first: First, second: Second) => Result,
): (first: First, second?: Second) => Result {
  return (first, second) => {
    try {
      return action(first, second as Second)
    } catch (cause) {
      const isKnown = cause instanceof InvalidDataError || cause instanceof InvalidSchemaError
      throw isKnown ? new DataError(cause.message, { cause }) : cause
    }
  }
}
