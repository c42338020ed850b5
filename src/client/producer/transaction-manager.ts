import { assert, present } from '../../base/assert.ts'
import { ConnectionError, KafketteError } from '../../base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { Cluster } from '../network/cluster.ts'
import type { ConsumerGroupMetadata, OffsetAndMetadata } from '../consumer/group-offsets.ts'
import { KafkaError } from '../kafka-error.ts'
import type { ProducerIdAndEpoch, ProducerIds } from './producer-identity.ts'
import { timedOut } from '../retry.ts'
import { supportsProtocol2, TransactionRequests, type Severity } from './transaction-requests.ts'

/** Produce errors that are fatal for the producer. */
const FATAL_FOR_BATCHES: ReadonlySet<number> = new Set([
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.UNSUPPORTED_VERSION,
])

/** Protocol 2 (KIP-890) bumps the producer epoch after every transaction. */
export type TransactionProtocol = 1 | 2

export type ProducerTransactionState =
  | 'UNINITIALIZED'
  | 'INITIALIZING'
  | 'READY'
  | 'IN_TRANSACTION'
  | 'COMMITTING_TRANSACTION'
  | 'ABORTING_TRANSACTION'
  | 'ABORTABLE_ERROR'
  | 'FATAL_ERROR'

/** Valid transitions. In addition, any state can move to FATAL_ERROR. */
const NEXT_STATES: Readonly<Record<ProducerTransactionState, readonly ProducerTransactionState[]>> =
  {
    UNINITIALIZED: ['INITIALIZING'],
    INITIALIZING: ['READY', 'ABORTABLE_ERROR'],
    READY: ['IN_TRANSACTION'],
    IN_TRANSACTION: ['COMMITTING_TRANSACTION', 'ABORTING_TRANSACTION', 'ABORTABLE_ERROR'],
    COMMITTING_TRANSACTION: ['READY', 'INITIALIZING', 'ABORTABLE_ERROR'],
    ABORTING_TRANSACTION: ['READY', 'INITIALIZING', 'ABORTABLE_ERROR'],
    ABORTABLE_ERROR: ['ABORTING_TRANSACTION', 'ABORTABLE_ERROR'],
    FATAL_ERROR: [],
  }

export interface TransactionManagerOptions {
  readonly cluster: Cluster
  readonly transactionalId: string
  readonly timeoutMs: number
  /** With 1, the producer behaves like a client before Kafka 4.0, whatever the cluster supports. */
  readonly protocol: TransactionProtocol
  /** `max.block.ms`. A call fails after this time, but its operation continues. */
  readonly maxBlockMs: number
  /** Sends all records without lingering and calls `done` when they have completed. */
  readonly flush: (done: () => void) => void
  /** Fails the records that have not been sent to a broker. */
  readonly dropUnsent: (error: Error) => void
  readonly failAll: (error: Error) => void
  readonly wake: () => void
}

export type Done = (error: Error | null) => void

/** An operation in progress. Repeating a call that timed out waits for the same operation. */
interface Pending {
  readonly name: string
  waiters: Done[]
}

/**
 * The producer's transaction state machine, modelled on Java's TransactionManager. It supports both
 * transaction protocols and runs one operation at a time.
 */
export class TransactionManager implements ProducerIds {
  readonly isTransactional = true
  readonly #options: TransactionManagerOptions
  readonly #requests: TransactionRequests
  #state: ProducerTransactionState = 'UNINITIALIZED'
  #error: Error | null = null
  #id: ProducerIdAndEpoch | null = null
  #isProtocol2 = false
  /** Whether to bump the epoch before the next transaction, to fence late batches. */
  #needsEpochBump = false
  /** Whether the coordinator may have started the transaction, so that EndTxn is required. */
  #isTransactionStarted = false
  #pending: Pending | null = null
  /** The transaction's partitions. Those also in `#unadded` still need AddPartitionsToTxn. */
  readonly #partitions = new Map<string, TopicPartition>()
  readonly #unadded = new Map<string, TopicPartition>()
  #isAdding = false
  #addWaiters: (() => void)[] = []

  constructor(options: TransactionManagerOptions) {
    this.#options = options
    this.#requests = new TransactionRequests(options)
  }

  get state(): ProducerTransactionState {
    return this.#state
  }

  get isProtocol2(): boolean {
    return this.#isProtocol2
  }

  get fatalError(): Error | null {
    return this.#state === 'FATAL_ERROR' ? this.#error : null
  }

  acquire(): ProducerIdAndEpoch | null {
    return this.#id
  }

  /** Only the coordinator bumps the epoch of a transactional producer. */
  next(): null {
    return null
  }

  init(done: Done): void {
    if (this.#begin('initTransactions', ['UNINITIALIZED'], done)) this.#initialize(null)
  }

  /** Begins a transaction, or returns the error that prevents it. */
  begin(): Error | null {
    const rejection = this.#checkState(['READY'], 'beginTransaction')
    if (rejection === null) this.#transitionTo('IN_TRANSACTION')
    return rejection
  }

  /** Returns the error that prevents sending, if any. */
  checkCanSend(): Error | null {
    return this.#checkState(['IN_TRANSACTION'], 'send')
  }

  /** A record that waited for metadata can arrive here after the commit has started. */
  maybeAddPartition(topic: string, partition: number): void {
    if (this.#state !== 'IN_TRANSACTION' && this.#state !== 'COMMITTING_TRANSACTION') return
    const key = topicPartitionKey(topic, partition)
    if (this.#isProtocol2) {
      this.#isTransactionStarted = true
      return
    }
    if (this.#partitions.has(key)) return
    this.#partitions.set(key, { topic, partition })
    this.#unadded.set(key, { topic, partition })
    this.#addPartitions()
  }

  /** With protocol 1, a batch must wait until AddPartitionsToTxn succeeds for its partition. */
  maySendTo(topic: string, partition: number): boolean {
    if (this.#state === 'FATAL_ERROR' || this.#id === null) return false
    if (this.#isProtocol2) return true
    const key = topicPartitionKey(topic, partition)
    return this.#partitions.has(key) && !this.#unadded.has(key)
  }

  onBatchFailed(error: Error): void {
    const isFatal = error instanceof KafkaError && FATAL_FOR_BATCHES.has(error.errorCode)
    if (isFatal) return this.#fail(error, 'fatal')
    const isOpen = this.#state === 'IN_TRANSACTION' || this.#state === 'ABORTABLE_ERROR'
    if (!isOpen && this.#state !== 'COMMITTING_TRANSACTION') return
    if (!this.#isProtocol2) this.#needsEpochBump = true
    this.#fail(error, 'abortable')
  }

  sendOffsets(
    offsets: readonly OffsetAndMetadata[],
    group: ConsumerGroupMetadata,
    done: Done,
  ): void {
    const isEmpty = offsets.length === 0
    if (!this.#begin('sendOffsetsToTransaction', ['IN_TRANSACTION'], done, isEmpty)) return
    const id = present(this.#id, 'the id of an open transaction')
    const commit = (): void => {
      this.#isTransactionStarted = true
      this.#requests.commitOffsets(id, offsets, group, this.#isProtocol2, (error, _, severity) => {
        this.#settle(error, severity)
      })
    }
    if (this.#isProtocol2) return commit()
    const pending = this.#pending
    this.#whenAdded(() => {
      if (this.#pending !== pending) return
      this.#requests.addOffsets(id, group.groupId, (error, _, severity) => {
        if (error === null) commit()
        else this.#settle(error, severity)
      })
    })
  }

  /** Flushes and commits. After an abortable error, the caller must abort. */
  commit(done: Done): void {
    if (!this.#begin('commitTransaction', ['IN_TRANSACTION'], done)) return
    this.#transitionTo('COMMITTING_TRANSACTION')
    this.#options.flush(() => {
      if (this.#state === 'COMMITTING_TRANSACTION') this.#end(true)
    })
  }

  abort(done: Done): void {
    if (!this.#begin('abortTransaction', ['IN_TRANSACTION', 'ABORTABLE_ERROR'], done)) return
    this.#transitionTo('ABORTING_TRANSACTION')
    this.#unadded.clear()
    const message = 'the transaction was aborted before the record was sent'
    this.#options.dropUnsent(new KafketteError('TRANSACTION_ABORTED', message))
    this.#options.flush(() => {
      this.#whenAdded(() => {
        if (this.#state === 'ABORTING_TRANSACTION') this.#end(false)
      })
    })
  }

  /** Before closing, waits for the pending operation or else aborts an open transaction. */
  endOpen(done: () => void): void {
    const isOpen = this.#state === 'IN_TRANSACTION' || this.#state === 'ABORTABLE_ERROR'
    if (this.#pending !== null) this.#wait(this.#pending, done)
    else if (isOpen) this.abort(done)
    else done()
  }

  /** Fails the pending operation. */
  close(): void {
    this.#requests.close()
    this.#finish(new ConnectionError('the producer is closed'))
  }

  #initialize(current: ProducerIdAndEpoch | null): void {
    this.#transitionTo('INITIALIZING')
    this.#requests.init(current, (error, id, severity) => {
      if (error !== null || id === null) return this.#settle(error, severity)
      this.#id = id
      this.#needsEpochBump = false
      this.#isProtocol2 = this.#supportsProtocol2()
      this.#options.cluster.emit('client.transactions-initialized', {
        ...id,
        isProtocol2: this.#isProtocol2,
      })
      this.#transitionTo('READY')
      this.#finish(null)
    })
  }

  #end(isCommit: boolean): void {
    // An empty transaction needs no EndTxn, and there may not be a producer ID yet.
    if (!this.#isTransactionStarted) return this.#onTransactionEnded(null)
    const id = present(this.#id, 'the id of an open transaction')
    this.#requests.end(id, isCommit, this.#isProtocol2, (error, next, severity) => {
      if (error === null) this.#onTransactionEnded(next)
      else this.#settle(error, severity)
    })
  }

  #onTransactionEnded(next: ProducerIdAndEpoch | null): void {
    this.#id = next ?? this.#id
    this.#isTransactionStarted = false
    this.#error = null
    this.#partitions.clear()
    this.#unadded.clear()
    const isUpgraded = !this.#isProtocol2 && this.#supportsProtocol2()
    if (this.#id === null || this.#needsEpochBump || isUpgraded) return this.#initialize(this.#id)
    this.#isProtocol2 = this.#supportsProtocol2()
    this.#transitionTo('READY')
    this.#finish(null)
  }

  #supportsProtocol2(): boolean {
    const { cluster, protocol } = this.#options
    return protocol === 2 && supportsProtocol2(cluster)
  }

  /** Keeps one request in flight. Partitions added in the meantime go into the next request. */
  #addPartitions(): void {
    if (this.#isAdding || this.#unadded.size === 0) return
    this.#isAdding = true
    const requested = new Map(this.#unadded)
    const id = present(this.#id, 'the id of an open transaction')
    this.#requests.addPartitions(id, [...requested.values()], (error, _, severity) => {
      this.#isAdding = false
      if (error === null) {
        this.#isTransactionStarted = true
        for (const key of requested.keys()) this.#unadded.delete(key)
        this.#options.wake()
      } else {
        // The coordinator may still have added the partitions, so EndTxn is required.
        this.#isTransactionStarted = true
        const isLate = this.#state === 'ABORTING_TRANSACTION' && severity === 'abortable'
        if (!isLate) this.#fail(error, severity ?? 'fatal')
      }
      if (this.#state === 'IN_TRANSACTION' || this.#state === 'COMMITTING_TRANSACTION') {
        this.#addPartitions()
      }
      this.#notifyAdded()
    })
  }

  #whenAdded(fn: () => void): void {
    this.#addWaiters.push(fn)
    this.#notifyAdded()
  }

  #notifyAdded(): void {
    if (this.#isAdding) return
    const waiters = this.#addWaiters
    this.#addWaiters = []
    for (const waiter of waiters) waiter()
  }

  /** Completes the pending operation. */
  #settle(error: Error | null, severity: Severity | null): void {
    if (error === null) return this.#finish(null)
    this.#fail(error, severity ?? 'fatal')
    this.#finish(error)
  }

  #fail(error: Error, severity: Severity): void {
    if (this.#state === 'FATAL_ERROR') return
    const isMapping =
      error instanceof KafkaError &&
      (error.errorCode === ErrorCode.INVALID_PRODUCER_ID_MAPPING ||
        error.errorCode === ErrorCode.UNKNOWN_PRODUCER_ID)
    if (isMapping && !this.#isProtocol2) this.#needsEpochBump = true
    const wasError = this.#state === 'ABORTABLE_ERROR'
    if (severity === 'fatal') {
      this.#state = 'FATAL_ERROR'
      this.#error = error
    } else if (!wasError) {
      this.#transitionTo('ABORTABLE_ERROR')
      this.#error = error
    }
    const { cluster } = this.#options
    cluster.emit('client.transaction-failed', { severity, why: error.message })
    this.#abandonOffsets()
    const isCall = this.#pending !== null && this.#pending.name !== 'abortTransaction'
    if (severity === 'fatal' || isCall) this.#finish(error)
    if (severity === 'fatal') this.#options.failAll(error)
  }

  /** An error ends `sendOffsets`, so a later result of its request would complete another call. */
  #abandonOffsets(): void {
    const wasInFlight = this.#requests.abandonOffsets()
    // With protocol 1, only a new epoch keeps that request out of the next transaction.
    if (wasInFlight && !this.#isProtocol2) this.#needsEpochBump = true
  }

  #transitionTo(to: ProducerTransactionState): void {
    assert(NEXT_STATES[this.#state].includes(to), `invalid transition from ${this.#state} to ${to}`)
    this.#state = to
  }

  /** Returns the error that prevents `operation`, which is valid in `states`. */
  #checkState(states: readonly ProducerTransactionState[], operation: string): Error | null {
    if (this.#state === 'FATAL_ERROR') return this.#error
    const isBlocked = this.#pending !== null && operation !== 'send'
    const isEnding = this.#pending !== null && this.#pending.name !== 'sendOffsetsToTransaction'
    if (this.#pending !== null && (isBlocked || isEnding)) {
      const message = `${operation}: ${this.#pending.name} has not completed; await it, or retry it if it timed out`
      return new KafketteError('ILLEGAL_STATE', message)
    }
    if (states.includes(this.#state)) return null
    if (this.#state === 'ABORTABLE_ERROR') {
      const message = `${operation}: the transaction has failed and must be aborted`
      return new KafketteError('ABORTABLE_TRANSACTION', message, { cause: this.#error })
    }
    const message = `${operation} requires the state ${states.join(' or ')}, but the state is ${this.#state}`
    return new KafketteError('ILLEGAL_STATE', message)
  }

  /**
   * Returns true if the caller must run the operation. Otherwise `done` waits for the same pending
   * operation, or is called because the state is invalid or there is nothing to do.
   */
  #begin(
    name: string,
    states: readonly ProducerTransactionState[],
    done: Done,
    isEmpty = false,
  ): boolean {
    if (this.#pending?.name === name) {
      this.#wait(this.#pending, done)
      return false
    }
    const rejection = this.#checkState(states, name)
    if (rejection !== null || isEmpty) {
      this.#options.cluster.ports.clock.after(0, 'client.refused', () => done(rejection))
      return false
    }
    assert(this.#pending === null, 'transaction operations must not overlap')
    this.#pending = { name, waiters: [] }
    this.#wait(this.#pending, done)
    return true
  }

  /** Waits up to `max.block.ms`. The operation continues after a timeout. */
  #wait(pending: Pending, done: Done): void {
    const { cluster, maxBlockMs } = this.#options
    const { clock } = cluster.ports
    const waiter: Done = (error) => {
      clock.cancel(timer)
      done(error)
    }
    const timer = clock.after(maxBlockMs, 'client.transaction.wait', () => {
      pending.waiters = pending.waiters.filter((each) => each !== waiter)
      done(timedOut(pending.name, maxBlockMs, this.#error))
    })
    pending.waiters.push(waiter)
  }

  #finish(error: Error | null): void {
    const pending = this.#pending
    this.#pending = null
    for (const waiter of pending?.waiters ?? []) waiter(error)
  }
}
