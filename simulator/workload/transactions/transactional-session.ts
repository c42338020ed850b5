import { present } from '../../../src/base/assert.ts'
import type { OffsetAndMetadata } from '../../../src/client/consumer/group-offsets.ts'
import { Producer } from '../../../src/client/producer/producer.ts'
import type { TransactionManager } from '../../../src/client/producer/transaction-manager.ts'
import type { SendOperation } from '../../history/operation.ts'
import { encodePayload } from '../../history/payload.ts'
import { clientProperties } from '../client-link.ts'
import { errorNameOf } from '../outcome.ts'
import { DELIVERY_TIMEOUTS } from '../producer/recording-producer.ts'
import type { IncarnationContext } from '../workload-actor.ts'

/** Small enough to fit in a plan's smallest segment and to give a transaction several batches. */
const BATCH_BYTES = 800
/** Effectively unlimited, because the caller must learn the outcome of every commit or abort. */
const MAX_BLOCK_MS = 3_600_000
const CLOSE_LIMIT_MS = 4000
/** Errors that the client raises without sending a request. */
const LOCAL_ERRORS: ReadonlySet<string> = new Set([
  'ABORTABLE_TRANSACTION',
  'ILLEGAL_STATE',
  'TRANSACTION_ABORTED',
])
const NO_MEMBER = { generation: -1, memberId: '', groupInstanceId: null }

export interface TransactionalSessionOptions {
  readonly context: IncarnationContext
  readonly transactionalId: string
  /** Unique within a run. Also used as the client ID. */
  readonly name: string
  readonly timeoutMs: number
  readonly requestTimeoutMs: number
  readonly valueBytes: number
  readonly protocol: 1 | 2
}

export interface TransactionalRecord {
  readonly topic: string
  readonly partition: number
  readonly value: string
  readonly key?: string
  readonly copyOf?: string
}

/** `ended`: success. `failed`: the transaction must be aborted. `over`: the session is unusable. */
export type Ending = 'ended' | 'failed' | 'over'

/**
 * A Kafkette transactional producer that records every operation in the history. The producer
 * retries internally, so a failed operation may still have taken effect.
 */
export class TransactionalSession {
  readonly name: string
  readonly #options: TransactionalSessionOptions
  readonly #producer: Producer
  readonly #transactions: TransactionManager
  #count = 0
  #transaction = ''
  #openSends = 0

  constructor(options: TransactionalSessionOptions) {
    this.#options = options
    this.name = options.name
    const { context, transactionalId, timeoutMs, requestTimeoutMs, protocol } = options
    const { bootstrap, ports } = context
    const properties = {
      ...clientProperties({ clientId: options.name, bootstrap, requestTimeoutMs }),
      'transactional.id': transactionalId,
      'transaction.timeout.ms': String(timeoutMs),
      'linger.ms': '0',
      'batch.size': String(BATCH_BYTES),
      'delivery.timeout.ms': String(DELIVERY_TIMEOUTS * requestTimeoutMs),
      'max.block.ms': String(MAX_BLOCK_MS),
    }
    this.#producer = new Producer(properties, ports, { protocol })
    this.#transactions = present(this.#producer.transactions, 'transactions of a transactional id')
  }

  get openSends(): number {
    return this.#openSends
  }

  /** Initializes the producer, which fences earlier sessions with the same transactional ID. */
  begin(done: (isReady: boolean) => void): void {
    const { history, process } = this.#options.context
    const { transactionalId } = this.#options
    const operation = { op: 'begin-session', transactionalId, session: this.name } as const
    const index = history.invoke(process, operation)
    this.#transactions.init((error) => {
      if (error === null) history.end(index, process, 'ok', operation)
      else history.end(index, process, 'info', { ...operation, error: errorNameOf(error) })
      done(error === null)
    })
  }

  beginTransaction(): boolean {
    if (this.#transactions.begin() !== null) return false
    this.#count += 1
    this.#transaction = `${this.name}.${this.#count}`
    return true
  }

  send({ topic, partition, value, key, copyOf }: TransactionalRecord): void {
    const { context, valueBytes } = this.#options
    const { history, process } = context
    const identity = this.#transactions.acquire()
    const operation: SendOperation = {
      op: 'send',
      topic,
      partition,
      value,
      key: key ?? null,
      acks: -1,
      idempotent: true,
      producerId: identity?.producerId ?? -1,
      producerEpoch: identity?.epoch ?? -1,
      transaction: this.#transaction,
      ...(copyOf === undefined ? {} : { copyOf }),
    }
    const index = history.invoke(process, operation)
    this.#openSends += 1
    const record = {
      topic,
      partition,
      key: key === undefined ? null : Buffer.from(key),
      value: encodePayload(value, valueBytes),
    }
    this.#producer.produce(record, (error, metadata) => {
      this.#openSends -= 1
      if (error !== null) return endWithError(context, index, operation, error)
      const offset = metadata?.offset ?? -1
      // The broker acknowledged a duplicate but no longer knows its offset.
      if (offset < 0) history.end(index, process, 'info', { ...operation, error: 'NO_OFFSET' })
      else history.end(index, process, 'ok', { ...operation, offset })
    })
  }

  /** The group has no members, so only the transactional ID fences these commits. */
  sendOffsets(
    group: string,
    offsets: readonly OffsetAndMetadata[],
    done: (ending: Ending) => void,
  ): void {
    const { history, process } = this.#options.context
    const transaction = this.#transaction
    const invoked = offsets.map(({ topic, partition, offset }) => {
      const operation = {
        op: 'offset-in-transaction',
        group,
        transaction,
        topic,
        partition,
        offset,
      } as const
      return { operation, index: history.invoke(process, operation) }
    })
    this.#transactions.sendOffsets(offsets, { groupId: group, ...NO_MEMBER }, (error) => {
      for (const { index, operation } of invoked) {
        if (error === null) history.end(index, process, 'ok', operation)
        else history.end(index, process, 'info', { ...operation, error: errorNameOf(error) })
      }
      done(this.#endingOf(error))
    })
  }

  end(isCommit: boolean, done: (ending: Ending) => void): void {
    const { context, transactionalId } = this.#options
    const { history, process } = context
    const operation = {
      op: 'end-transaction',
      transactionalId,
      session: this.name,
      transaction: this.#transaction,
      isCommit,
    } as const
    const index = history.invoke(process, operation)
    const ended = (error: Error | null): void => {
      if (error === null) history.end(index, process, 'ok', operation)
      else {
        const name = errorNameOf(error)
        const kind = LOCAL_ERRORS.has(name) ? 'fail' : 'info'
        history.end(index, process, kind, { ...operation, error: name })
      }
      done(this.#endingOf(error))
    }
    if (isCommit) this.#transactions.commit(ended)
    else this.#transactions.abort(ended)
  }

  /** Aborts any open transaction, if that is possible within `CLOSE_LIMIT_MS`. */
  close(done: () => void): void {
    this.#producer.shutDown(CLOSE_LIMIT_MS, done)
  }

  #endingOf(error: Error | null): Ending {
    if (error === null) return 'ended'
    return this.#transactions.state === 'FATAL_ERROR' ? 'over' : 'failed'
  }
}

/** Only a record that was never sent is known to be absent from the log. */
function endWithError(
  { history, process }: IncarnationContext,
  index: number,
  operation: SendOperation,
  problem: Error,
): void {
  const error = errorNameOf(problem)
  history.end(index, process, LOCAL_ERRORS.has(error) ? 'fail' : 'info', { ...operation, error })
}
