import type { Disk } from '../../../src/ports/disk.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { MemoryDisk } from '../../../src/real/memory-disk.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { endTxnMarkerRecord } from '../../../src/wire/control-record.ts'
import {
  readBatchHeader,
  readRecords,
  writeBatch,
  type BatchInput,
  type DecodedRecord,
} from '../../../src/wire/record-batch.ts'
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../../../broker/log/log-config.ts'
import { PartitionLog } from '../../../broker/log/partition-log.ts'
import type { PartitionLogOptions } from '../../../broker/log/local-log.ts'
import type { AppendResult } from '../../../broker/log/append-result.ts'

export const TOPIC_ID = 'm6n1kfcJSZOn0XtHBnxWdA'
export const DIRECTORY = 'data/orders-0'
/** The default current time. */
export const NOW_MS = 1_700_000_000_000

type LogOverrides = Partial<Omit<PartitionLogOptions, 'config'>> & {
  readonly config?: Partial<LogConfig>
  readonly seen?: NodeEvent[]
}

/** Opens a log on `disk`, by default as after an unclean shutdown. */
export function openLog(disk: Disk, overrides: LogOverrides = {}): PartitionLog {
  return PartitionLog.open(logOptions(disk, overrides))
}

export function logOptions(disk: Disk, overrides: LogOverrides = {}): PartitionLogOptions {
  const { config, seen, ...rest } = overrides
  return {
    disk,
    directory: DIRECTORY,
    topic: 'orders',
    partition: 0,
    topicId: TOPIC_ID,
    recoveryPoint: 0,
    isCleanShutdown: false,
    nowMs: NOW_MS,
    events: { emit: (kind, fields) => seen?.push({ atMs: 0, node: 'test', kind, fields }) },
    ...rest,
    // These tests have no transaction coordinator to verify against.
    config: { ...DEFAULT_LOG_CONFIG, transactionVerificationEnabled: false, ...config },
  }
}

export interface BatchSketch extends Partial<Omit<BatchInput, 'records'>> {
  /** The number of records. Defaults to 1. */
  readonly count?: number
  /** The size of each value. Defaults to 10. */
  readonly valueBytes?: number
  /** The prefix of every value. */
  readonly text?: string
  readonly records?: BatchInput['records']
}

/** A batch of plain records. */
export function batch(sketch: BatchSketch = {}): Buffer {
  const { count = 1, valueBytes = 10, text = 'v', ...rest } = sketch
  const records = Array.from({ length: count }, (_, index) => ({
    key: Buffer.from(`k${index}`),
    value: Buffer.from(`${text}${index}`.padEnd(valueBytes, '.')),
  }))
  return writeBatch({ records, timestampMs: NOW_MS, ...rest })
}

/** The control batch that ends a transaction. */
export function marker(options: {
  readonly producerId: number
  readonly producerEpoch?: number
  readonly isCommit: boolean
  readonly coordinatorEpoch?: number
}): Buffer {
  const { producerId, producerEpoch = 0, isCommit, coordinatorEpoch = 0 } = options
  return writeBatch({
    records: [endTxnMarkerRecord(isCommit, coordinatorEpoch)],
    timestampMs: NOW_MS,
    producerId,
    producerEpoch,
    isTransactional: true,
    isControl: true,
  })
}

/** Appends as a client. `leaderEpoch` defaults to 0. */
export function append(
  log: PartitionLog,
  records: Buffer,
  options: { readonly leaderEpoch?: number; readonly nowMs?: number } = {},
): AppendResult {
  const { leaderEpoch = Math.max(0, log.latestEpoch), nowMs = NOW_MS } = options
  return log.appendAsLeader(records, { leaderEpoch, nowMs, origin: 'client' })
}

/** Appends, expects success and returns the base offset. */
export function appendOk(
  log: PartitionLog,
  records: Buffer,
  options: { readonly leaderEpoch?: number; readonly nowMs?: number } = {},
): number {
  const result = append(log, records, options)
  if (result.error !== ErrorCode.NONE) throw new Error(`${result.error}: ${result.message}`)
  return result.baseOffset
}

/** Appends a transaction marker as the leader. */
export function appendMarker(log: PartitionLog, records: Buffer): AppendResult {
  return log.appendAsLeader(records, {
    leaderEpoch: Math.max(0, log.latestEpoch),
    nowMs: NOW_MS,
    origin: 'coordinator',
  })
}

/** Reads all records from `from` to the log end, at most `maxBytes` at a time. */
export function readAll(
  log: PartitionLog,
  from = log.logStartOffset,
  maxBytes = 300,
): DecodedRecord[] {
  const records: DecodedRecord[] = []
  let offset = from
  while (offset < log.logEndOffset) {
    const read = log.read({ offset, maxBytes, minOneBatch: true, endOffset: Infinity })
    if (read.error !== ErrorCode.NONE) throw new Error(`read at ${offset}: error ${read.error}`)
    if (read.records.length === 0) return records
    for (const header of headersOf(read.records)) {
      records.push(...readRecords(read.records, header.position))
      offset = header.lastOffset + 1
    }
  }
  return records.filter((record) => record.offset >= from)
}

/** Header and position of every batch in `records`. */
export function headersOf(
  records: Buffer,
): (ReturnType<typeof readBatchHeader> & { readonly position: number })[] {
  const headers = []
  for (let position = 0; position < records.length;) {
    const header = readBatchHeader(records, position)
    headers.push({ ...header, position })
    position += header.sizeBytes
  }
  return headers
}

/** The contents of every file in `directory`, by name. */
export function filesOf(disk: Disk, directory = DIRECTORY): Map<string, Buffer> {
  const files = new Map<string, Buffer>()
  for (const name of disk.list(directory)) files.set(name, readWhole(disk, `${directory}/${name}`))
  return files
}

export function diskWith(files: ReadonlyMap<string, Buffer>, directory = DIRECTORY): MemoryDisk {
  const disk = new MemoryDisk()
  disk.makeDirectory(directory)
  for (const [name, bytes] of files) overwrite(disk, `${directory}/${name}`, bytes)
  return disk
}

export function overwrite(disk: Disk, path: string, bytes: Buffer): void {
  disk.remove(path)
  const file = disk.open(path)
  file.append([bytes])
  file.close()
}

export function readWhole(disk: Disk, path: string): Buffer {
  const file = disk.open(path)
  const bytes = Buffer.from(file.read(0, file.size()))
  file.close()
  return bytes
}

export function flushed(log: PartitionLog): Promise<void> {
  return new Promise((resolve, reject) => {
    log.flush((error) => (error === null ? resolve() : reject(new Error(error))))
  })
}

/** Persists the state that compaction needs, then compacts. Returns false if there was no work. */
export async function compact(
  log: PartitionLog,
  options: {
    readonly nowMs?: number
    readonly mapBytes?: number
    readonly stepBytes?: number
  } = {},
): Promise<boolean> {
  const { nowMs = NOW_MS, mapBytes = 1_000_000, stepBytes = 200 } = options
  if (log.recoveryPoint < log.logEndOffset) await flushed(log)
  const range = log.compactor.cleanable(nowMs)
  if (range.cleanableBytes === 0) return false
  log.compactor.prepare(range)
  const run = log.compactor.start(range, { nowMs, mapBytes, stepBytes })
  for (;;) {
    const ready = Promise.withResolvers<void>()
    const state = run.step(() => ready.resolve())
    if (state === 'waiting') await ready.promise
    else if (state !== 'ready') break
  }
  if (run.state === 'done') log.compactor.complete(run)
  return run.state === 'done'
}
