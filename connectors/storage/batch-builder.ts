import {
  DataError,
  getFloatHint,
  rejectDifference,
  sameSchema,
  type Schema,
  type SinkRecord,
} from '../../connect/api/index.ts'
import type { BadRecords } from '../common/bad-records.ts'
import { checkPathSegment, type FileLayout, type SideFile } from './file-layout.ts'
import type { FileFormat, FileWriter } from './formats/file-format.ts'
import { findTimeZone, localToUtc, type TimeZone } from '../common/time-zone.ts'
import { SchemaCompatibility } from './schema-compatibility.ts'
import { Spool } from './spool.ts'
import { projectsRecords } from './storage-settings.ts'
import type { FileContent, FileNames, FinishedBatch, FinishedFile } from './store.ts'
import { UnreportedError } from './unreported-error.ts'

const DAY_MS = 86_400_000
const NEW_KEY_SCHEMA =
  "The files rotate here when the key's schema changes. Confluent's S3 sink keeps the first schema, and rejects a key that does not match it"
const PROJECTED_KEY =
  "Confluent's S3 sink drops the key's schema when it projects a value, and then cannot write the key as Parquet"
const UNWRITABLE_SIDE =
  "A record whose key or headers cannot be written is left out here. Confluent's S3 sink still writes its value, so its files no longer match"

interface OpenFile extends FinishedFile {
  endOffset: number
  recordCount: number
  readonly topic: string
  readonly encodedPartition: string
  readonly schema: Schema | null
  /** Null for tombstones. */
  readonly writer: FileWriter | null
  readonly sides: readonly OpenSideFile[]
}

interface OpenSideFile {
  readonly side: SideFile
  readonly schema: Schema | null
  readonly writer: FileWriter
}

export interface SealedBatch extends FinishedBatch {
  readonly spool: Spool
}

const NO_SIDES: readonly unknown[] = []

/**
 * Collects the records of one Kafka partition in files, and decides when they rotate. Unless the
 * clock is involved, a batch depends only on its own records, so a replay produces the same files.
 */
export class BatchBuilder {
  /** The last offset in each directory that is already stored. Such records are skipped. */
  readonly storedOffsets = new Map<string, number>()
  readonly #layout: FileLayout
  readonly #names: FileNames
  readonly #badRecords: BadRecords
  readonly #compatibility: SchemaCompatibility
  readonly #scheduleZone: TimeZone | null
  #spool = new Spool()
  #files = new Map<string, OpenFile>()
  #lastFile: OpenFile | null = null
  #sharedSchema: Schema | null = null
  #recordCount = 0
  #startOffset = 0
  #startTimeMs = 0
  #deadlineMs = Infinity

  constructor(layout: FileLayout, names: FileNames, badRecords: BadRecords) {
    const { values } = layout
    this.#layout = layout
    this.#names = names
    this.#badRecords = badRecords
    const mode = projectsRecords(values) ? values['schema.compatibility'] : 'NONE'
    this.#compatibility = new SchemaCompatibility(mode)
    const isScheduled = values['rotate.schedule.interval.ms'] > 0
    this.#scheduleZone = isScheduled ? findTimeZone(values.timezone) : null
  }

  get isEmpty(): boolean {
    return this.#recordCount === 0
  }

  get spool(): Spool {
    return this.#spool
  }

  /** The time at which the files rotate even without another record. */
  get deadlineMs(): number {
    return this.#deadlineMs
  }

  isDue(nowMs: number): boolean {
    if (this.isEmpty) return false
    return this.#recordCount >= this.#layout.values['flush.size'] || nowMs >= this.#deadlineMs
  }

  /** Writes, ignores or reports a record. Returns false if the files must rotate before it. */
  add(record: SinkRecord, nowMs: number): boolean {
    if (this.#layout.isIgnored(record, this.#badRecords)) return true

    try {
      return this.#write(record, nowMs)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      if (error instanceof UnreportedError) this.#badRecords.compareWithJava(error, 'fails')
      this.#badRecords.report(record, error)
      return true
    }
  }

  /** Throws `DataError`, without changing any file, if the record cannot be written. */
  #write(record: SinkRecord, nowMs: number): boolean {
    const { format, partitioner, sideFiles, tombstonePartition, sharesSchema } = this.#layout
    const isTombstone = tombstonePartition !== null && record.value === null
    const partition = isTombstone ? tombstonePartition : partitioner.encodePartition(record, nowMs)
    const last = this.#lastFile
    const isSameFile = last?.encodedPartition === partition && last.topic === record.topic
    const directory = isSameFile ? last.directory : this.#directoryOf(record.topic, partition)
    if (this.storedOffsets.size > 0 && record.offset <= (this.storedOffsets.get(directory) ?? -1)) {
      return true
    }
    let file = isSameFile ? last : this.#files.get(directory)
    const timeMs = this.#timeOf(record, isTombstone, nowMs)
    if (last !== null && this.#mustRotate(last, file, partition, timeMs)) return false
    // tombstone.encoded.partition may also be the directory of values.
    if (file !== undefined && isTombstone !== (file.writer === null)) return false

    let schema = record.valueSchema
    let encoded: unknown = null
    if (!isTombstone) {
      const target = sharesSchema ? this.#sharedSchema : file === undefined ? schema : file.schema
      const projection = this.#compatibility.findProjection(schema, target)
      if (projection !== null) schema = target
      else if (!this.isEmpty) return false
      const value = projection === null ? record.value : projection(record.value)
      if (!Object.is(value, record.value) && sideFiles.some((side) => side.needsKeySchema)) {
        rejectDifference(this.#layout.context, PROJECTED_KEY)
      }

      const floatHint = typeof value === 'number' ? getFloatHint(record, 'value') : null
      encoded = format.encode(schema, value, floatHint)
    }

    const encodedSides = sideFiles.length === 0 ? NO_SIDES : this.#encodeSides(record)
    if (file !== undefined && sideFiles.length > 0 && hasNewSideSchema(file, record)) {
      rejectDifference(this.#layout.context, NEW_KEY_SCHEMA)
      return false
    }

    file ??= this.#openFile(record, directory, partition, schema, isTombstone)
    file.writer?.write(encoded)
    for (let index = 0; index < encodedSides.length; index++) {
      file.sides[index]?.writer.write(encodedSides[index])
    }
    if (this.isEmpty) this.#begin(record.offset, timeMs, nowMs)
    if (file.recordCount === 0) this.#files.set(directory, file)
    file.endOffset = record.offset
    file.recordCount += 1
    this.#recordCount += 1
    this.#lastFile = file
    this.#sharedSchema = schema
    return true
  }

  /** Finishes the files and starts a new batch. The caller must release the spool. */
  seal(): SealedBatch {
    const files = [...this.#files.values()]
    for (const { writer, sides } of files) {
      writer?.finish()
      for (const side of sides) side.writer.finish()
    }
    const nextOffset = (this.#lastFile?.endOffset ?? -1) + 1
    const batch = { startOffset: this.#startOffset, nextOffset, files, spool: this.#spool }
    this.#reset()
    return batch
  }

  discard(): void {
    this.#spool.release()
    this.#reset()
  }

  #encodeSides(record: SinkRecord): readonly unknown[] {
    const { sideFiles, context } = this.#layout
    for (const side of sideFiles) side.checkPresence(record)

    try {
      return sideFiles.map((side) => side.encode(record))
    } catch (error) {
      // The Java connector discards a file whose first record fails.
      if (this.#badRecords.areTolerated && !this.isEmpty) rejectDifference(context, UNWRITABLE_SIDE)
      throw error
    }
  }

  #reset(): void {
    this.#spool = new Spool()
    this.#files = new Map()
    this.#lastFile = null
    this.#recordCount = 0
    this.#deadlineMs = Infinity
  }

  #begin(offset: number, timeMs: number, nowMs: number): void {
    const { values, rotatesWhenIdle } = this.#layout
    const { 'rotate.interval.ms': intervalMs, 'rotate.schedule.interval.ms': scheduleMs } = values
    const zone = this.#scheduleZone
    this.#startOffset = offset
    this.#startTimeMs = timeMs
    this.#deadlineMs = Math.min(
      rotatesWhenIdle && intervalMs > 0 ? nowMs + intervalMs : Infinity,
      zone === null ? Infinity : nextScheduledRotationMs(nowMs, scheduleMs, zone),
    )
  }

  #directoryOf(topic: string, encodedPartition: string): string {
    return topic + this.#layout.values['directory.delim'] + encodedPartition
  }

  /** The time for `rotate.interval.ms`. It is constant if that setting does not apply. */
  #timeOf(record: SinkRecord, isTombstone: boolean, nowMs: number): number {
    const { partitioner, values } = this.#layout
    if (partitioner.extractTimestamp === null || values['rotate.interval.ms'] <= 0) return 0
    if (isTombstone) return record.timestampMs ?? this.#startTimeMs
    return partitioner.extractTimestamp(record, nowMs)
  }

  #mustRotate(
    last: OpenFile,
    file: OpenFile | undefined,
    partition: string,
    timeMs: number,
  ): boolean {
    const { values, maxOpenFiles, rotatesOnPartitionChange, tombstonePartition } = this.#layout
    const intervalMs = values['rotate.interval.ms']
    if (intervalMs > 0 && timeMs - this.#startTimeMs >= intervalMs) return true
    if (file === last) return false
    if (file === undefined && this.#files.size >= maxOpenFiles) return true
    const involvesTombstone = last.writer === null || partition === tombstonePartition
    return rotatesOnPartitionChange && !involvesTombstone && partition !== last.encodedPartition
  }

  #openFile(
    record: SinkRecord,
    directory: string,
    encodedPartition: string,
    schema: Schema | null,
    isTombstone: boolean,
  ): OpenFile {
    const { format, sideFiles } = this.#layout
    const { topic, offset, timestampMs } = record
    // A transform can set the topic to any text.
    checkPathSegment('topic', topic)
    this.#names.checkDirectory(directory)
    if (!isTombstone) this.#layout.checkDirectory?.(directory)

    const contents: FileContent[] = []
    const createWriter = (fileFormat: FileFormat, extension: string): FileWriter => {
      const data = this.#spool.createFile()
      contents.push({ extension, data })
      return fileFormat.createWriter((chunk) => data.append(chunk))
    }
    return {
      directory,
      startOffset: offset,
      endOffset: offset,
      startTimestampMs: timestampMs,
      recordCount: 0,
      contents,
      topic,
      encodedPartition,
      schema,
      writer: isTombstone ? null : createWriter(format, format.extension),
      sides: sideFiles.map((side) => ({
        side,
        schema: side.schemaOf(record),
        writer: createWriter(side.format, side.extension),
      })),
    }
  }
}

function hasNewSideSchema(file: OpenFile, record: SinkRecord): boolean {
  return file.sides.some(({ side, schema }) => !sameSchema(schema, side.schemaOf(record)))
}

/** The next multiple of `intervalMs` after local midnight, but no later than the next midnight. */
export function nextScheduledRotationMs(nowMs: number, intervalMs: number, zone: TimeZone): number {
  const localDayMs = Math.floor((nowMs + zone.offsetAt(nowMs)) / DAY_MS) * DAY_MS
  const midnightMs = localToUtc(zone, localDayMs)
  const periods = Math.floor((nowMs - midnightMs) / intervalMs) + 1
  return Math.min(midnightMs + periods * intervalMs, localToUtc(zone, localDayMs + DAY_MS))
}
