import { present } from '../../../src/base/assert.ts'
import type { Config } from '../../../src/base/config-def.ts'
import type { ProducerId } from '../../../src/base/ids.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ErrorCode, errorName } from '../../../src/wire/error-codes.ts'
import type { BatchHeader } from '../../../src/wire/record-batch.ts'
import { rejectedAppend, type AppendResult } from '../../log/append-result.ts'
import { tryReadBatchHeader } from '../../log/batch-scan.ts'
import type { VerificationGuard } from '../../log/verification-states.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { AppendEntry, AppendInput } from './append-input.ts'
import { withCopiedRecords } from './append-slicer.ts'
import type { ProduceService } from './produce-service.ts'
import {
  TransactionVerifier,
  type ProduceTransaction,
  type TransactionSupport,
  type TransactionVerifierOptions,
} from './transaction-verifier.ts'

/** A producer that writes to one partition through a coordinator (TxnOffsetCommit). */
export interface CoordinatedProducer extends ProduceTransaction {
  readonly producerId: ProducerId
  readonly producerEpoch: number
}

export interface TransactionalAppendsOptions extends Omit<
  TransactionVerifierOptions,
  'requestTimeoutMs'
> {
  readonly config: Config
  readonly hosted: HostedPartitions
  readonly produces: ProduceService
}

/** Verification results, by the index of the entry in the request. */
interface VerificationResults {
  readonly errors: Map<number, ErrorCode>
  readonly guards: Map<number, VerificationGuard>
}

interface TransactionalEntry {
  readonly index: number
  readonly entry: Pick<AppendEntry, 'topic' | 'partition'>
  readonly header: Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>
}

const NO_SEQUENCE = -1
const RETRIABLE_COORDINATOR_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
])
const NOT_LEADER = ErrorCode.NOT_LEADER_OR_FOLLOWER

/**
 * Verifies a transaction with its coordinator before its first batch is appended to a partition
 * (KIP-890; Kafka's ReplicaManager.handleProduceAppend). A batch outside an open transaction would
 * never get a marker and would block read_committed consumers forever.
 */
export class TransactionalAppends {
  readonly #options: TransactionalAppendsOptions
  readonly #verifier: TransactionVerifier

  constructor(options: TransactionalAppendsOptions) {
    this.#options = options
    const requestTimeoutMs = options.config.int('request.timeout.ms')
    this.#verifier = new TransactionVerifier({ ...options, requestTimeoutMs })
  }

  append(input: AppendInput, transaction: ProduceTransaction): void {
    const entries = transactionalEntries(input.entries)
    const [first] = entries
    if (first === undefined) return this.#options.produces.append(input)
    if (entries.some(({ header }) => !isSameProducer(header, first.header))) {
      const error = ErrorCode.INVALID_PRODUCER_ID_MAPPING
      return input.respond(
        input.entries.map((each) => each.rejection ?? rejectedAppend(each, error)),
      )
    }
    let waiting: AppendInput | null = input
    this.#verify(entries, transaction, (results) => {
      const verified = present(waiting, 'the append that was verified')
      waiting = null
      this.#appendVerified(verified, results, transaction.support)
    })
    if (waiting !== null) waiting = withCopiedRecords(input)
  }

  /**
   * Verifies for a coordinator that the partition is part of the producer's transaction. Calls
   * `done` once, possibly synchronously. Pass the guard, if there is one, to the append.
   */
  verifyOne(
    topic: string,
    partition: number,
    producer: CoordinatedProducer,
    done: (error: ErrorCode, guard: VerificationGuard | null) => void,
  ): void {
    const { producerId, producerEpoch } = producer
    const header = { producerId, producerEpoch, baseSequence: NO_SEQUENCE }
    const entries = [{ index: 0, entry: { topic, partition }, header }]
    this.#verifyOnce(entries, producer, ({ errors, guards }) => {
      done(errors.get(0) ?? ErrorCode.NONE, guards.get(0) ?? null)
    })
  }

  close(): void {
    this.#verifier.close()
  }

  /** With transaction protocol 2, retries while the previous transaction is still completing. */
  #verify(
    entries: readonly TransactionalEntry[],
    transaction: ProduceTransaction,
    done: (results: VerificationResults) => void,
  ): void {
    const { clock, config, steps } = this.#options
    const backoffMs = config.int('add.partitions.to.txn.retry.backoff.ms')
    const backoffMaxMs = config.int('add.partitions.to.txn.retry.backoff.max.ms')
    const retryMaxMs = Math.min(backoffMaxMs, config.int('request.timeout.ms'))
    const startMs = clock.monoMs()
    const attempt = (): void => {
      this.#verifyOnce(entries, transaction, (results) => {
        const isCompleting = [...results.errors.values()].includes(
          ErrorCode.CONCURRENT_TRANSACTIONS,
        )
        const mayWait = clock.monoMs() - startMs < retryMaxMs
        if (transaction.support !== 'implicit' || !isCompleting || !mayWait) return done(results)
        clock.after(backoffMs, 'produce.verify-again', () => steps.run(attempt))
      })
    }
    attempt()
  }

  #verifyOnce(
    entries: readonly TransactionalEntry[],
    transaction: ProduceTransaction,
    done: (results: VerificationResults) => void,
  ): void {
    const results: VerificationResults = { errors: new Map(), guards: new Map() }
    const supportsEpochBump = transaction.support === 'implicit'
    const isVerifying = this.#options.config.boolean('transaction.partition.verification.enable')
    if (!supportsEpochBump && !isVerifying) return done(results)
    const unverified: TransactionalEntry[] = []
    for (const each of entries) {
      const { index, entry, header } = each
      const found = this.#options.hosted.find(entry.topic, entry.partition)
      const { producerId, producerEpoch, baseSequence: sequence } = header
      const request = { producerId, producerEpoch, sequence, supportsEpochBump }
      const isLeader = found.partition?.isLeader === true
      if (found.partition === null || !isLeader) {
        const error = found.error === ErrorCode.NONE ? NOT_LEADER : found.error
        results.errors.set(index, error)
        continue
      }
      // The coordinator would make a fenced producer retry until the last marker is written.
      if (found.partition.log.hasNewerEpoch(producerId, producerEpoch)) {
        results.errors.set(index, ErrorCode.INVALID_PRODUCER_EPOCH)
        continue
      }
      const guard = found.partition.beginVerification(request)
      if (guard === null) continue
      results.guards.set(index, guard)
      unverified.push(each)
    }
    const [first] = unverified
    if (first === undefined) return done(results)
    const { producerId, producerEpoch } = first.header
    const partitions = unverified.map(({ entry: { topic, partition } }) => ({ topic, partition }))
    const verification = { ...transaction, producerId, producerEpoch, partitions }
    this.#verifier.verify(verification, (errors) => {
      for (const { index, entry } of unverified) {
        const error = errors.get(topicPartitionKey(entry.topic, entry.partition))
        if (error !== undefined) results.errors.set(index, error)
      }
      done(results)
    })
  }

  #appendVerified(
    input: AppendInput,
    { errors, guards }: VerificationResults,
    support: TransactionSupport,
  ): void {
    const entries = input.entries.map((entry, index) => {
      const error = errors.get(index)
      if (error === undefined) return { ...entry, guard: guards.get(index) }
      return { ...entry, rejection: this.#reject(entry, error, support) }
    })
    this.#options.produces.append({ ...input, entries })
  }

  /**
   * Coordinator errors become NOT_ENOUGH_REPLICAS, which every producer version retries without
   * looking for a new leader.
   */
  #reject(entry: AppendEntry, error: ErrorCode, support: TransactionSupport): AppendResult {
    const { partition } = this.#options.hosted.find(entry.topic, entry.partition)
    partition?.emit('partition.transaction-refused', { errorCode: error })
    const isCompleting = error === ErrorCode.CONCURRENT_TRANSACTIONS && support !== 'implicit'
    if (isCompleting || RETRIABLE_COORDINATOR_ERRORS.has(error)) {
      const message = `Unable to verify the partition has been added to the transaction. Underlying error: ${errorName(error)}`
      return rejectedAppend(entry, ErrorCode.NOT_ENOUGH_REPLICAS, { message })
    }
    const isUnknown = error === ErrorCode.INVALID_TXN_STATE
    const message = isUnknown ? 'Partition was not added to the transaction' : null
    return rejectedAppend(entry, error, { message, currentLeader: partition?.currentLeader })
  }
}

function transactionalEntries(entries: readonly AppendEntry[]): readonly TransactionalEntry[] {
  return entries.flatMap((entry, index) => {
    const header = entry.rejection === undefined ? tryReadBatchHeader(entry.records, 0) : null
    const isTransactional = header !== null && header.isTransactional && header.producerId >= 0
    return isTransactional ? [{ index, entry, header }] : []
  })
}

function isSameProducer(a: TransactionalEntry['header'], b: TransactionalEntry['header']): boolean {
  return a.producerId === b.producerId && a.producerEpoch === b.producerEpoch
}
