import { assert } from '../../src/base/assert.ts'
import { DiskError } from '../../src/base/errors.ts'
import type { LeaderEpoch, Offset, TimestampMs } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { RecordScan } from '../../src/ports/batch-scanner.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { patchBatch, setLogAppendTime, type BatchHeader } from '../../src/wire/record-batch.ts'
import {
  checkClientRecords,
  checkInternalRecords,
  checkReplicatedRecords,
  type AcceptedBatches,
  type Rejection,
} from './append-checks.ts'
import { rejectedAppend, type AppendResult } from './append-result.ts'
import { readEndMarker, type EndMarker } from './end-marker.ts'
import type { LocalLog } from './local-log.ts'
import { REPLICA_RULES, type ProducerRules, type CachedBatch } from './producer-state.ts'
import { Segment } from './segment.ts'
import type { VerificationGuard } from './verification-states.ts'

const INT32_MAX = 0x7fff_ffff
const UINT32_MAX = 0xffff_ffff

/** Batches from a coordinator or the quorum skip the validation that applies to clients. */
export type AppendOrigin = 'client' | 'coordinator' | 'raft'

export interface LeaderAppendOptions {
  readonly leaderEpoch: LeaderEpoch
  readonly nowMs: TimestampMs
  /** See `Clock.clientWallMs`. */
  readonly clientNowMs?: TimestampMs
  readonly origin: AppendOrigin
  /** Defaults to whether cleanup.policy includes `compact`. */
  readonly isTopicCompacted?: boolean
  /** Proof of verification, which the first batch of a transaction requires. */
  readonly guard?: VerificationGuard | null
  /** For transaction markers: the coordinator's transaction.version. */
  readonly transactionVersion?: number
  /** See `RecordRules.scan`. */
  readonly scan?: RecordScan
}

export interface FollowerAppendResult {
  readonly error: ErrorCode
  readonly message: string | null
  readonly logEndOffset: Offset
}

/** Appends batches to a log, rolling segments and writing producer snapshots as needed. */
export class LogWriter {
  readonly #log: LocalLog
  #nowMs: TimestampMs

  constructor(log: LocalLog, nowMs: TimestampMs) {
    this.#log = log
    this.#nowMs = nowMs
  }

  appendAsLeader(
    records: Buffer,
    options: LeaderAppendOptions,
    mode: 'write' | 'stage',
  ): AppendResult {
    const log = this.#log
    const { producers, segments, logStartOffset } = log
    this.#throwIfFailed()
    const checked = this.#checkLeaderAppend(records, options)
    if (checked.kind === 'rejected') {
      const { error, message, recordErrors, isMalformed } = checked
      return rejectedAppend(log, error, {
        message,
        recordErrors,
        logStartOffset: isMalformed ? -1 : logStartOffset,
      })
    }
    const markers = endMarkers(checked)
    for (let index = 0; index < checked.headers.length; index += 1) {
      const header = checked.headers[index] as BatchHeader
      if (header.producerId < 0) continue
      const outcome = producers.check(
        header,
        markers?.[index] ?? null,
        this.#producerRules(options),
      )
      if (outcome === null) continue
      if (outcome.kind === 'duplicate') return this.#duplicateResult(outcome.batch)
      return rejectedAppend(log, outcome.error, { message: outcome.message, logStartOffset })
    }
    const baseOffset = segments.active.endOffset
    let headers: readonly BatchHeader[]
    try {
      headers = this.#placeBatches(checked, options)
      if (mode === 'stage') segments.active.stage(checked.records)
      else segments.active.append(checked.records)
      segments.active.lastWriteMs = options.nowMs
    } catch (error) {
      throw log.reportFailure(error)
    }
    for (let index = 0; index < headers.length; index += 1) {
      this.#applyProducer(headers[index] as BatchHeader, markers?.[index] ?? null)
    }
    if (mode === 'write') this.#maybeFlush()
    return {
      topic: log.topic,
      partition: log.partition,
      error: ErrorCode.NONE,
      message: null,
      recordErrors: [],
      baseOffset,
      lastOffset: segments.active.endOffset - 1,
      logAppendTimeMs: this.#isAppendTime ? options.nowMs : -1,
      maxTimestampMs: maxTimestampOf(headers),
      logStartOffset,
      isDuplicate: false,
    }
  }

  writeStaged(): void {
    try {
      this.#log.segments.active.writeStaged()
    } catch (error) {
      throw this.#log.reportFailure(error)
    }
    this.#maybeFlush()
  }

  writeStagedInBackground(done: (error: DiskError | null) => void): boolean {
    const isQueued = this.#log.segments.active.writeStagedInBackground((error) => {
      if (error !== null) this.#log.reportFailure(error)
      done(error)
    })
    if (isQueued) this.#maybeFlush()
    return isQueued
  }

  appendAsFollower(
    records: Buffer,
    nowMs: TimestampMs,
    leaderEpoch: LeaderEpoch,
  ): FollowerAppendResult {
    this.#throwIfFailed()
    const checked = checkReplicatedRecords(records, leaderEpoch)
    if (checked.kind === 'rejected') return this.#followerResult(checked.error, checked.message)
    const problem = this.#orderProblem(checked.headers)
    if (problem !== null) return this.#followerResult(ErrorCode.OFFSET_OUT_OF_RANGE, problem)
    try {
      this.#appendRuns(checked, nowMs)
    } catch (error) {
      throw this.#log.reportFailure(error)
    }
    this.#maybeFlush()
    return this.#followerResult(ErrorCode.NONE, null)
  }

  get #isAppendTime(): boolean {
    return this.#log.config.messageTimestampType === 'LogAppendTime'
  }

  #checkLeaderAppend(records: Buffer, options: LeaderAppendOptions): AcceptedBatches | Rejection {
    const config = this.#log.config
    if (options.origin !== 'client') {
      return checkInternalRecords(records, config, options.origin === 'coordinator')
    }
    return checkClientRecords(records, {
      config,
      nowMs: options.nowMs,
      clientNowMs: options.clientNowMs,
      isTopicCompacted: options.isTopicCompacted ?? config.cleanupPolicy.includes('compact'),
      partitionName: topicPartitionKey(this.#log.topic, this.#log.partition),
      scan: options.scan,
    })
  }

  #producerRules(options: LeaderAppendOptions): ProducerRules {
    const { origin, guard = null, transactionVersion = 0 } = options
    const needsVerification = this.#log.config.transactionVerificationEnabled && origin !== 'raft'
    return { isFromClient: origin === 'client', needsVerification, guard, transactionVersion }
  }

  /** Rolls if necessary, assigns offsets and the epoch, and returns the updated headers. */
  #placeBatches(checked: AcceptedBatches, options: LeaderAppendOptions): readonly BatchHeader[] {
    const { records } = checked
    let next = this.#log.logEndOffset
    const headers = checked.headers.map((header) => {
      const baseOffset = next
      const maxTimestamp = this.#isAppendTime ? options.nowMs : header.maxTimestamp
      next += header.lastOffsetDelta + 1
      return { ...header, baseOffset, lastOffset: next - 1, maxTimestamp }
    })
    this.#rollFor(headers, records.length, options.nowMs)
    const { epochs } = this.#log
    if (options.leaderEpoch < epochs.latest) {
      assert(false, `cannot append in epoch ${options.leaderEpoch} after epoch ${epochs.latest}`)
    }
    epochs.assign(options.leaderEpoch, this.#log.logEndOffset)
    let at = 0
    for (const header of headers) {
      patchBatch(records, at, header.baseOffset, options.leaderEpoch)
      if (this.#isAppendTime) setLogAppendTime(records, at, options.nowMs)
      at += header.sizeBytes
    }
    return headers
  }

  /** Appends in runs that each fit one segment. After a `DiskError`, earlier runs stay. */
  #appendRuns(checked: AcceptedBatches, nowMs: TimestampMs): void {
    const { headers } = checked
    let at = 0
    for (let index = 0; index < headers.length;) {
      const { run, sizeBytes } = this.#nextRun(headers, index)
      this.#rollFor(run, sizeBytes, nowMs)
      for (const header of run) this.#assignEpoch(header)
      const bytes = checked.records.subarray(at, at + sizeBytes)
      this.#log.segments.active.append(bytes)
      this.#log.segments.active.lastWriteMs = nowMs
      const markers = endMarkers({ records: bytes, headers: run })
      for (const [slot, header] of run.entries()) {
        const marker = markers?.[slot] ?? null
        this.#reportOddProducer(header, marker)
        this.#applyProducer(header, marker)
      }
      index += run.length
      at += sizeBytes
    }
  }

  #nextRun(
    headers: readonly BatchHeader[],
    from: number,
  ): { readonly run: readonly BatchHeader[]; readonly sizeBytes: number } {
    const room = this.#log.config.segmentBytes - this.#log.segments.active.sizeBytes
    let sizeBytes = 0
    let end = from
    for (const header of headers.slice(from)) {
      if (end > from && sizeBytes + header.sizeBytes > room) break
      sizeBytes += header.sizeBytes
      end += 1
    }
    return { run: headers.slice(from, end), sizeBytes }
  }

  #assignEpoch(header: BatchHeader): void {
    const epoch = header.partitionLeaderEpoch
    if (epoch >= 0) this.#log.epochs.assign(epoch, header.baseOffset)
  }

  /** Why the batches do not continue this log, or null. */
  #orderProblem(headers: readonly BatchHeader[]): string | null {
    const mayHaveGaps = this.#log.config.cleanupPolicy.includes('compact')
    let expected = this.#log.logEndOffset
    for (const header of headers) {
      const { baseOffset } = header
      if (baseOffset < expected || (baseOffset > expected && !mayHaveGaps)) {
        return `Expected a batch at offset ${expected}, found ${baseOffset}`
      }
      expected = header.lastOffset + 1
    }
    return null
  }

  #rollFor(headers: readonly BatchHeader[], batchBytes: number, nowMs: TimestampMs): void {
    this.#nowMs = nowMs
    const first = headers[0]
    const last = headers.at(-1)
    if (first === undefined || last === undefined) return
    const shouldRoll = this.#log.segments.active.shouldRoll({
      config: this.#log.config,
      batchBytes,
      lastOffset: last.lastOffset,
      maxTimestampMs: maxTimestampOf(headers),
      nowMs,
    })
    if (!shouldRoll) return
    // Start the new segment where the old one ends, even if compaction left a gap before the first
    // batch. Recovery would mistake a gap between segments for a lost tail.
    const isTooFar = last.lastOffset - this.#log.logEndOffset > INT32_MAX
    this.roll(
      isTooFar ? Math.max(this.#log.logEndOffset, first.baseOffset) : this.#log.logEndOffset,
      nowMs,
    )
  }

  /** Starts a new segment at `baseOffset`. After a `DiskError`, the old segment stays active. */
  roll(baseOffset: Offset, nowMs: TimestampMs): void {
    const { segments, epochs, flusher } = this.#log
    if (segments.active.baseOffset === baseOffset) return
    segments.active.writeStaged()
    segments.active.finish()
    this.takeSnapshot()
    this.startSegment(baseOffset, nowMs)
    this.#log.emit('log.rolled', { baseOffset })
    flusher.flush(segments, epochs, () => undefined)
  }

  /** Creates the active segment, replacing an empty one at that offset. Throws `DiskError`. */
  startSegment(baseOffset: Offset, nowMs: TimestampMs = this.#nowMs): void {
    const { disk, directory, flusher, segments } = this.#log
    flusher.directoryChanged()
    const { indexIntervalBytes } = this.#log.config
    const rollJitterMs = this.#randomJitterMs()
    const next = Segment.create({
      disk,
      directory,
      baseOffset,
      indexIntervalBytes,
      nowMs,
      rollJitterMs,
    })
    if (segments.all.at(-1)?.baseOffset === baseOffset) segments.replaceActive(next)
    else segments.push(next)
  }

  /** Enforces flush.messages. The append does not wait for the flush. */
  #maybeFlush(): void {
    const { flusher, segments, epochs } = this.#log
    const unflushed = this.#log.logEndOffset - Math.max(flusher.recoveryPoint, flusher.requestedTo)
    if (unflushed >= this.#log.config.flushMessages)
      flusher.flush(segments, epochs, () => undefined)
  }

  #randomJitterMs(): number {
    const { random } = this.#log
    const limitMs = Math.min(
      this.#log.config.segmentJitterMs,
      this.#log.config.segmentMs,
      UINT32_MAX,
    )
    return random === undefined || limitMs <= 0 ? 0 : random.below(limitMs)
  }

  /** Writes a producer snapshot at the log end offset, unless one exists. Throws `DiskError`. */
  takeSnapshot(): void {
    const offset = this.#log.logEndOffset
    const newest = this.#log.snapshots.offsets.at(-1) ?? 0
    if (offset > newest) this.#log.snapshots.write(offset, this.#log.producers.entries())
  }

  #applyProducer(header: BatchHeader, marker: EndMarker | null): void {
    if (header.producerId < 0) return
    const aborted = this.#log.producers.apply(header, marker)
    if (aborted !== null) this.#log.segments.active.aborted.append(aborted)
  }

  /** A follower accepts every batch, but reports one that it would have rejected as leader. */
  #reportOddProducer(header: BatchHeader, marker: EndMarker | null): void {
    if (header.producerId < 0) return
    const outcome = this.#log.producers.check(header, marker, REPLICA_RULES)
    if (outcome?.kind !== 'rejected') return
    this.#log.emit('log.odd-producer', { offset: header.baseOffset, problem: outcome.message })
  }

  #duplicateResult({ lastOffset, offsetDelta, timestampMs }: CachedBatch): AppendResult {
    const { topic, partition, logStartOffset } = this.#log
    return {
      topic,
      partition,
      error: ErrorCode.NONE,
      message: null,
      recordErrors: [],
      baseOffset: lastOffset - offsetDelta,
      lastOffset,
      logAppendTimeMs: timestampMs,
      logStartOffset,
      isDuplicate: true,
    }
  }

  #throwIfFailed(): void {
    const { flusher, directory } = this.#log
    if (flusher.failure === null) return
    throw new DiskError(
      flusher.failure,
      `${directory} is offline after a failed fsync or truncation`,
    )
  }

  #followerResult(error: ErrorCode, message: string | null): FollowerAppendResult {
    return { error, message, logEndOffset: this.#log.logEndOffset }
  }
}

/** The transaction marker of each batch, or null if there are no markers. */
function endMarkers(
  batches: Pick<AcceptedBatches, 'records' | 'headers'>,
): readonly (EndMarker | null)[] | null {
  if (!batches.headers.some((header) => header.isControl && header.producerId >= 0)) return null
  let at = 0
  return batches.headers.map((header) => {
    const marker = readEndMarker(batches.records, at, header)
    at += header.sizeBytes
    return marker
  })
}

function maxTimestampOf(headers: readonly BatchHeader[]): number {
  let max = -1
  for (const { maxTimestamp } of headers) max = Math.max(max, maxTimestamp)
  return max
}
