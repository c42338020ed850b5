import type { PreviewWrite, Schema, Value } from '../../../connect/api/index.ts'

/** Receives the next bytes of a file. The writer never modifies a chunk that it has emitted. */
export type EmitChunk = (chunk: Buffer) => void

/**
 * Encoding is separate from writing, so that a sink can reject a record before it opens or rotates
 * a file for it. The same records always produce the same bytes.
 */
export interface RecordEncoder<Encoded = unknown> {
  /** With the leading dot, such as `.json.gz`. */
  readonly extension: string
  /**
   * `floatHint` is the type of a value that is a float without a schema. Throws `DataError`. Only the
   * writers of this format accept the result.
   */
  encode(schema: Schema | null, value: Value, floatHint?: Schema | null): Encoded
  /** The record's text, or its schema if the format is binary. */
  describe(record: Encoded): PreviewWrite
}

export interface FileFormat<Encoded = unknown> extends RecordEncoder<Encoded> {
  /** A writer holds no resources, so it can be dropped without `finish`. */
  createWriter(emit: EmitChunk): FileWriter<Encoded>
}

/** Writes one file of at least one record. Both methods call `emit` synchronously. */
export interface FileWriter<Encoded = unknown> {
  /**
   * An Avro or Parquet file has the schema of its first record. A record with another schema causes
   * a `DataError` and is not written.
   */
  write(record: Encoded): void
  /** Emits the rest of the file. */
  finish(): void
}
