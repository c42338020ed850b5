import {
  DataError,
  type PluginContext,
  type Schema,
  type SinkRecord,
} from '../../connect/api/index.ts'
import type { BadRecords, JavaSink } from '../common/bad-records.ts'
import type { FileFormat } from './formats/file-format.ts'
import type { Partitioner } from './partitioners/partitioner.ts'
import type { StorageValues } from './storage-settings.ts'

/** A file beside each file of values, with the keys or the headers of the same records. */
export interface SideFile {
  readonly extension: string
  readonly format: FileFormat
  readonly needsKeySchema: boolean
  /** The files rotate when the result changes. */
  schemaOf(record: SinkRecord): Schema | null
  /** Throws `DataError` if the record has nothing for this file. */
  checkPresence(record: SinkRecord): void
  /** Returns the result of `format.encode`. Throws `DataError`. */
  encode(record: SinkRecord): unknown
}

/** How a connector distributes records over files. */
export interface FileLayout {
  readonly context: PluginContext
  readonly values: StorageValues
  readonly format: FileFormat
  readonly sideFiles: readonly SideFile[]
  readonly partitioner: Partitioner
  /** The encoded partition for null values, or null to treat them like other values. */
  readonly tombstonePartition: string | null
  /** Whether `rotate.interval.ms` uses the clock, and so also rotates without a new record. */
  readonly rotatesWhenIdle: boolean
  readonly rotatesOnPartitionChange: boolean
  /** Whether all files of a Kafka partition share a schema, which outlasts a rotation. */
  readonly sharesSchema: boolean
  readonly maxOpenFiles: number
  /** The Java connector, and what it does with a record that it cannot write. */
  readonly javaSink: JavaSink
  /** Called before a file of values is opened. It may throw to fail the task. */
  checkDirectory?(directory: string): void
  /** Whether to leave a record out. It may throw to fail the task. */
  isIgnored(record: SinkRecord, badRecords: BadRecords): boolean
}

/** Throws `DataError` unless text from a record can be the name of a single directory. */
export function checkPathSegment(kind: string, text: string): void {
  if (!/^\.{0,2}$|[/\\\p{Cc}\p{Cs}]/u.test(text)) return
  throw new DataError(`The ${kind} ${JSON.stringify(text)} cannot be used as a directory name`)
}
