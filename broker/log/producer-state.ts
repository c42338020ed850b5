import { assert } from '../../src/base/assert.ts'
import type { Offset, ProducerId, TimestampMs } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { BatchHeader } from '../../src/wire/record-batch.ts'
import type { AbortedTransaction } from './aborted-transactions.ts'
import type { EndMarker } from './end-marker.ts'
import type { ProducerSnapshot } from './producer-snapshot.ts'
import {
  VerificationStates,
  type Verification,
  type VerificationGuard,
} from './verification-states.ts'

/** Batches cached per producer for duplicate detection, matching its in-flight limit (KIP-98). */
const CACHED_BATCHES_MAX = 5
const SEQUENCES = 0x8000_0000
/** From this transaction.version, the producer epoch is bumped after each transaction (KIP-890). */
const EPOCH_BUMP_TRANSACTION_VERSION = 2

/** Metadata of an appended batch, used to respond to a retry. */
export interface CachedBatch {
  readonly firstSequence: number
  readonly lastSequence: number
  readonly lastOffset: Offset
  readonly offsetDelta: number
  readonly timestampMs: TimestampMs
}

export type ProducerCheckResult =
  | { readonly kind: 'duplicate'; readonly batch: CachedBatch }
  | { readonly kind: 'rejected'; readonly error: ErrorCode; readonly message: string }

export interface ProducerRules {
  /** Enables duplicate and sequence checks, which coordinators and followers skip. */
  readonly isFromClient: boolean
  /** The first batch of a transaction must carry its verification guard. */
  readonly needsVerification: boolean
  readonly guard: VerificationGuard | null
  /** For markers: the coordinator's transaction.version. 0 for data batches. */
  readonly transactionVersion: number
}

export const REPLICA_RULES: ProducerRules = {
  isFromClient: false,
  needsVerification: false,
  guard: null,
  transactionVersion: 0,
}

interface Producer {
  epoch: number
  coordinatorEpoch: number
  lastTimestampMs: TimestampMs
  /** -1 if no transaction is open. */
  txnFirstOffset: Offset
  /** Batches of the current epoch, oldest first. */
  batches: CachedBatch[]
}

interface OpenTransaction {
  readonly producerId: ProducerId
  readonly firstOffset: Offset
}

/**
 * The sequence numbers (KIP-98) and open transactions of a partition's producers. The state is
 * derived from the log: `check` changes nothing, and `apply` is called for every batch, both on
 * append and during replay.
 */
export class ProducerState {
  readonly verifications = new VerificationStates()
  readonly #producers = new Map<ProducerId, Producer>()
  /** Ordered by first offset. */
  #open: OpenTransaction[] = []
  /** Completed transactions whose marker is not yet below the high watermark. */
  #unreplicated: { readonly firstOffset: Offset; readonly lastOffset: Offset }[] = []

  get isEmpty(): boolean {
    return this.#producers.size === 0 && this.#unreplicated.length === 0
  }

  /** First offset of the earliest open or unreplicated transaction; `Infinity` if there is none. */
  get firstUnstableOffset(): Offset {
    let first = this.#open[0]?.firstOffset ?? Infinity
    for (const ended of this.#unreplicated) first = Math.min(first, ended.firstOffset)
    return first
  }

  /** If a transaction is open for this producer epoch, its coordinator knows the partition. */
  hasOngoing(producerId: ProducerId, epoch: number): boolean {
    const producer = this.#producers.get(producerId)
    return producer !== undefined && producer.txnFirstOffset >= 0 && producer.epoch === epoch
  }

  hasNewerEpoch(producerId: ProducerId, epoch: number): boolean {
    const producer = this.#producers.get(producerId)
    return producer !== undefined && isOldEpoch(epoch, producer)
  }

  /**
   * Returns null if the batch may be appended. The checks run in Kafka's order: duplicate,
   * transaction verification, epoch, sequence.
   */
  check(
    header: BatchHeader,
    marker: EndMarker | null,
    rules: ProducerRules,
  ): ProducerCheckResult | null {
    const producer = this.#producers.get(header.producerId)
    if (rules.isFromClient && producer !== undefined) {
      const batch = duplicateOf(header, producer)
      if (batch !== undefined) return { kind: 'duplicate', batch }
    }
    if (rules.needsVerification && !this.#isVerified(header, rules.guard)) {
      const message = 'Record was not part of an ongoing transaction'
      return { kind: 'rejected', error: ErrorCode.INVALID_TXN_STATE, message }
    }
    if (header.isControl) {
      return producer === undefined ? null : checkMarker(header, marker, producer, rules)
    }
    if (producer !== undefined && isOldEpoch(header.producerEpoch, producer)) {
      return oldEpoch(header, producer)
    }
    const verification = rules.isFromClient ? this.verifications.of(header.producerId) : null
    const problem = sequenceProblem(header, verification, producer === undefined)
    if (problem !== null || producer === undefined) return problem
    if (rules.isFromClient && !isInSequence(header, producer)) return outOfOrder(header, producer)
    if (producer.txnFirstOffset >= 0 && !header.isTransactional) {
      const message = `Expected a transactional write from producer ${header.producerId}, its transaction is open since offset ${producer.txnFirstOffset}`
      return { kind: 'rejected', error: ErrorCode.INVALID_TXN_STATE, message }
    }
    return null
  }

  /** Applies an appended batch. Returns the transaction that it aborted, if any. */
  apply(header: BatchHeader, marker: EndMarker | null): AbortedTransaction | null {
    if (header.producerId < 0) return null
    // With transaction version 2, a marker has the epoch of the next transaction, whose
    // verification may already have begun (UnifiedLog.updateProducers, KIP-890).
    const pending = this.verifications.of(header.producerId)
    const isNextStarted =
      header.isControl && pending?.supportsEpochBump && pending.epoch === header.producerEpoch
    if (header.isTransactional && !isNextStarted) this.verifications.end(header.producerId)
    if (header.isControl) return marker === null ? null : this.#endTransaction(header, marker)
    const producer = this.#producer(header.producerId)
    setEpoch(producer, header.producerEpoch)
    const batch = cachedBatch(header)
    producer.batches = [...producer.batches.slice(1 - CACHED_BATCHES_MAX), batch]
    producer.lastTimestampMs = header.maxTimestamp
    if (header.isTransactional && producer.txnFirstOffset < 0) {
      producer.txnFirstOffset = header.baseOffset
      this.#open.push({ producerId: header.producerId, firstOffset: header.baseOffset })
    }
    return null
  }

  /** A marker below the high watermark stops holding back the last stable offset. */
  onHighWatermark(highWatermark: Offset): void {
    if (this.#unreplicated.length === 0) return
    this.#unreplicated = this.#unreplicated.filter((ended) => ended.lastOffset >= highWatermark)
  }

  /** Removes producers that have been idle for `expirationMs` and have no open transaction. */
  expire(nowMs: TimestampMs, expirationMs: number): void {
    for (const [producerId, producer] of this.#producers) {
      const isSilent = nowMs - producer.lastTimestampMs >= expirationMs
      if (isSilent && producer.txnFirstOffset < 0) this.#producers.delete(producerId)
    }
    this.verifications.expire(nowMs, expirationMs)
  }

  clear(): void {
    this.#producers.clear()
    this.#open = []
    this.#unreplicated = []
  }

  restore(entries: readonly ProducerSnapshot[]): void {
    this.clear()
    for (const entry of entries) {
      this.#producers.set(entry.producerId, {
        epoch: entry.producerEpoch,
        coordinatorEpoch: entry.coordinatorEpoch,
        lastTimestampMs: entry.lastTimestampMs,
        txnFirstOffset: entry.currentTxnFirstOffset,
        batches: entry.lastOffset < 0 ? [] : [restoredBatch(entry)],
      })
      if (entry.currentTxnFirstOffset >= 0) {
        this.#open.push({
          producerId: entry.producerId,
          firstOffset: entry.currentTxnFirstOffset,
        })
      }
    }
    this.#open.sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** The entries for snapshots and DescribeProducers. */
  entries(): readonly ProducerSnapshot[] {
    return [...this.#producers].map(([producerId, producer]) => {
      const last = producer.batches.at(-1)
      return {
        producerId,
        producerEpoch: producer.epoch,
        lastSequence: last?.lastSequence ?? -1,
        lastOffset: last?.lastOffset ?? -1,
        offsetDelta: last?.offsetDelta ?? 0,
        lastTimestampMs: producer.lastTimestampMs,
        coordinatorEpoch: producer.coordinatorEpoch,
        currentTxnFirstOffset: producer.txnFirstOffset,
      }
    })
  }

  cachedBatches(producerId: ProducerId): readonly CachedBatch[] {
    return this.#producers.get(producerId)?.batches ?? []
  }

  #endTransaction(header: BatchHeader, marker: EndMarker): AbortedTransaction | null {
    const producer = this.#producer(header.producerId)
    const firstOffset = producer.txnFirstOffset
    setEpoch(producer, header.producerEpoch)
    producer.coordinatorEpoch = marker.coordinatorEpoch
    producer.txnFirstOffset = -1
    producer.lastTimestampMs = header.maxTimestamp
    if (firstOffset < 0) return null
    const isThis = (open: OpenTransaction): boolean => open.firstOffset === firstOffset
    assert(this.#open.some(isThis), `the transaction that began at ${firstOffset} is not open`)
    this.#open = this.#open.filter((open) => !isThis(open))
    const lastOffset = header.baseOffset
    this.#unreplicated.push({ firstOffset, lastOffset })
    if (marker.isCommit) return null
    const lastStableOffset = this.#open[0]?.firstOffset ?? lastOffset + 1
    return { producerId: header.producerId, firstOffset, lastOffset, lastStableOffset }
  }

  #isVerified(header: BatchHeader, guard: VerificationGuard | null): boolean {
    if (header.isControl || !header.isTransactional) return true
    if (this.hasOngoing(header.producerId, header.producerEpoch)) return true
    return guard !== null && this.verifications.of(header.producerId)?.guard === guard
  }

  #producer(producerId: ProducerId): Producer {
    const known = this.#producers.get(producerId)
    if (known !== undefined) return known
    const producer: Producer = {
      epoch: -1,
      coordinatorEpoch: -1,
      lastTimestampMs: -1,
      txnFirstOffset: -1,
      batches: [],
    }
    this.#producers.set(producerId, producer)
    return producer
  }
}

function duplicateOf(header: BatchHeader, producer: Producer): CachedBatch | undefined {
  if (header.producerEpoch !== producer.epoch) return undefined
  return producer.batches.find(
    (batch) =>
      batch.firstSequence === header.baseSequence && batch.lastSequence === header.lastSequence,
  )
}

/** A new epoch starts at sequence 0. Within an epoch, sequences are consecutive. */
function isInSequence(header: BatchHeader, producer: Producer): boolean {
  if (header.producerEpoch !== producer.epoch) return header.baseSequence === 0
  const last = producer.batches.at(-1)?.lastSequence ?? -1
  return header.baseSequence === (last + 1) % SEQUENCES
}

function outOfOrder(header: BatchHeader, producer: Producer): ProducerCheckResult {
  const last = producer.batches.at(-1)?.lastSequence ?? -1
  const message =
    header.producerEpoch === producer.epoch
      ? `Out of order sequence number for producer ${header.producerId}: ${header.baseSequence} (incoming), ${last} (current end)`
      : `Invalid sequence number for new epoch ${header.producerEpoch} of producer ${header.producerId}: ${header.baseSequence} (incoming), expected 0`
  return { kind: 'rejected', error: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, message }
}

/** Rejects a batch that overtook an earlier one while the transaction was being verified. */
function sequenceProblem(
  header: BatchHeader,
  verification: Verification | null,
  isUnknown: boolean,
): ProducerCheckResult | null {
  if (verification === null) return null
  const { producerId, baseSequence } = header
  const error = ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
  if (baseSequence > verification.lowestSequence) {
    const message = `Out of order sequence number for producer ${producerId}: ${baseSequence} (incoming), ${verification.lowestSequence} (earliest seen)`
    return { kind: 'rejected', error, message }
  }
  if (!verification.supportsEpochBump || !isUnknown || baseSequence === 0) return null
  const message = `Invalid sequence number for producer ${producerId}: ${baseSequence} (incoming), expected 0 from a producer that is not known here`
  return { kind: 'rejected', error, message }
}

/**
 * With transaction protocol 2, a marker must have a higher epoch than the open transaction, which
 * fences that transaction's late batches. Once it has ended, an equal epoch is a coordinator retry.
 */
function checkMarker(
  header: BatchHeader,
  marker: EndMarker | null,
  producer: Producer,
  { transactionVersion }: ProducerRules,
): ProducerCheckResult | null {
  const isBumped = transactionVersion >= EPOCH_BUMP_TRANSACTION_VERSION
  const needsEpochBump = isBumped && producer.txnFirstOffset >= 0
  const leastEpoch = needsEpochBump ? producer.epoch + 1 : producer.epoch
  if (header.producerEpoch < leastEpoch) return oldEpoch(header, producer)
  if (marker === null || marker.coordinatorEpoch >= producer.coordinatorEpoch) return null
  const message = `Coordinator epoch ${marker.coordinatorEpoch} for producer ${header.producerId} is older than ${producer.coordinatorEpoch}`
  return { kind: 'rejected', error: ErrorCode.TRANSACTION_COORDINATOR_FENCED, message }
}

function isOldEpoch(epoch: number, producer: Producer): boolean {
  return epoch < producer.epoch
}

function oldEpoch(header: BatchHeader, producer: Producer): ProducerCheckResult {
  const message = `Epoch ${header.producerEpoch} of producer ${header.producerId} is smaller than the last seen epoch ${producer.epoch}`
  return { kind: 'rejected', error: ErrorCode.INVALID_PRODUCER_EPOCH, message }
}

/** Any epoch change clears the cached batches. On a follower the epoch can also decrease. */
function setEpoch(producer: Producer, epoch: number): void {
  if (producer.epoch === epoch) return
  producer.epoch = epoch
  producer.batches = []
}

function cachedBatch(header: BatchHeader): CachedBatch {
  return {
    firstSequence: header.baseSequence,
    lastSequence: header.lastSequence,
    lastOffset: header.lastOffset,
    offsetDelta: header.lastOffsetDelta,
    timestampMs: header.maxTimestamp,
  }
}

function restoredBatch(entry: ProducerSnapshot): CachedBatch {
  const { lastSequence, offsetDelta } = entry
  return {
    firstSequence: (lastSequence - offsetDelta + SEQUENCES) % SEQUENCES,
    lastSequence,
    lastOffset: entry.lastOffset,
    offsetDelta,
    timestampMs: entry.lastTimestampMs,
  }
}
