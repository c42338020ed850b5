import { present } from '../../../../src/base/assert.ts'
import type { OffsetAndMetadata } from '../../../../src/client/consumer/group-offsets.ts'
import { Producer } from '../../../../src/client/producer/producer.ts'
import type { TransactionManager } from '../../../../src/client/producer/transaction-manager.ts'
import type { SendOperation } from '../../history/operation.ts'
import { encodePayload } from '../../history/payload.ts'
import { clientProperties } from '../client-link.ts'
import { beginOperation, errorNameOf, type Unsuccessful } from '../outcome.ts'
import { DELIVERY_TIMEOUTS } from '../producer/recording-producer.ts'
import type { IncarnationContext } from '../workload-actor.ts'
import { type CopierPlan, type TransactionalPlan } from '../../plan/workload-plan.ts'
import { KafketteError } from '../../../../src/base/errors.ts'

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
  /** Unique within a run. Also used as the client ID. */
  readonly name: string
  readonly #plan: TransactionalPlan | CopierPlan
  readonly #context: IncarnationContext
  readonly #producer: Producer
  readonly #transactions: TransactionManager
  #count = 0
  #transaction = ''
  #openSends = 0

  /** `number` counts the sessions of the incarnation. */
  constructor(plan: TransactionalPlan | CopierPlan, context: IncarnationContext, number: number) {
    this.#plan = plan
    this.#context = context
    this.name = `${context.process}#${number}`
    const { transactionalId, timeoutMs, requestTimeoutMs, protocol } = plan
    const { bootstrap, ports } = context
    const properties = {
      ...clientProperties({ clientId: this.name, bootstrap, requestTimeoutMs }),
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
    const { transactionalId } = this.#plan
    const operation = { op: 'begin-session', transactionalId, session: this.name } as const
    const end = beginOperation(this.#context, operation, 'info')
    this.#transactions.init((error) => {
      end(error)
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
    const end = beginOperation(this.#context, operation, outcomeOf)
    this.#openSends += 1
    const record = {
      topic,
      partition,
      key: key === undefined ? null : Buffer.from(key),
      value: encodePayload(value, this.#plan.valueBytes),
    }
    this.#producer.produce(record, (error, metadata) => {
      this.#openSends -= 1
      const offset = metadata?.offset ?? -1
      // The broker acknowledged a duplicate but no longer knows its offset.
      const isUnknown = error === null && offset < 0
      end(isUnknown ? new KafketteError('NO_OFFSET', 'the offset is unknown') : error, { offset })
    })
  }

  /** The group has no members, so only the transactional ID fences these commits. */
  sendOffsets(
    group: string,
    offsets: readonly OffsetAndMetadata[],
    done: (ending: Ending) => void,
  ): void {
    const common = { op: 'offset-in-transaction', group, transaction: this.#transaction } as const
    const ends = offsets.map(({ topic, partition, offset }) =>
      beginOperation(this.#context, { ...common, topic, partition, offset }, 'info'),
    )
    this.#transactions.sendOffsets(offsets, { groupId: group, ...NO_MEMBER }, (error) => {
      for (const end of ends) end(error)
      done(this.#endingOf(error))
    })
  }

  end(isCommit: boolean, done: (ending: Ending) => void): void {
    const { transactionalId } = this.#plan
    const operation = {
      op: 'end-transaction',
      transactionalId,
      session: this.name,
      transaction: this.#transaction,
      isCommit,
    } as const
    const end = beginOperation(this.#context, operation, outcomeOf)
    const ended = (error: Error | null): void => {
      end(error)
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

/** Only a request that was never sent is known to have had no effect. */
function outcomeOf(error: Error): Unsuccessful {
  return LOCAL_ERRORS.has(errorNameOf(error)) ? 'fail' : 'info'
}
