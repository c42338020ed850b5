import type { ICustomPartitioner, Kafka, Producer, Transaction } from 'kafkajs'
import { present } from '../../../src/base/assert.ts'
import type {
  EndTransactionOperation,
  OffsetInTransactionOperation,
  SendOperation,
  SessionOperation,
} from '../../simulator/history/operation.ts'
import type { IncarnationContext } from '../../simulator/workload/workload-actor.ts'
import { attempt, nameOf } from './attempt.ts'

type Recorded =
  | SendOperation
  | SessionOperation
  | OffsetInTransactionOperation
  | EndTransactionOperation

export interface KafkajsSessionsOptions {
  readonly transactionalId: string
  readonly timeoutMs: number
  readonly context: IncarnationContext
  readonly kafka: Kafka
  readonly partitioner: ICustomPartitioner
}

/** One send to one partition. The record values are generated. */
export interface PlannedSend {
  readonly topic: string
  readonly partition: number
  readonly records: readonly Pick<SendOperation, 'copyOf'>[]
}

export interface PlannedTransaction {
  readonly sends: readonly PlannedSend[]
  readonly offset?: Pick<OffsetInTransactionOperation, 'group' | 'topic' | 'partition' | 'offset'>
  readonly isCommit: boolean
}

/**
 * Successive kafkajs producers with one transactional ID, recorded in the history. kafkajs uses the
 * transaction protocol from before Kafka 4.0. After any failure, a new producer fences the old one.
 */
export class KafkajsSessions {
  readonly #options: KafkajsSessionsOptions
  readonly #open = new Map<number, Recorded>()
  #producer: Producer | null = null
  #sessions = 0
  #transactions = 0
  #values = 0

  constructor(options: KafkajsSessionsOptions) {
    this.#options = options
  }

  /** Replaces the producer. Returns false if the new one failed to initialize. */
  async begin(): Promise<boolean> {
    const { kafka, partitioner, transactionalId, timeoutMs } = this.#options
    this.close()
    this.#sessions += 1
    const producer = kafka.producer({
      transactionalId,
      transactionTimeout: timeoutMs,
      idempotent: true,
      maxInFlightRequests: 1,
      allowAutoTopicCreation: false,
      createPartitioner: partitioner,
    })
    this.#producer = producer
    if (!(await attempt(() => producer.connect()))) return false
    // kafkajs initializes the producer ID in the first transaction. Aborting an empty transaction
    // sends no request.
    return this.#record(
      [{ op: 'begin-session', transactionalId, session: this.#session }],
      async () => {
        const transaction = await producer.transaction()
        await transaction.abort()
      },
    )
  }

  /**
   * Returns false if the transaction did not end as planned. The producer must then be replaced.
   */
  async transact({ sends, offset, isCommit }: PlannedTransaction): Promise<boolean> {
    const producer = present(this.#producer, 'the producer of a session')
    const transaction = await producer.transaction().catch(() => null)
    if (transaction === null) return false
    this.#transactions += 1
    let areAllSent = true
    for (const send of sends) areAllSent &&= await this.#send(transaction, send)
    if (offset !== undefined) areAllSent &&= await this.#sendOffset(transaction, offset)
    const hasEnded = await this.#end(transaction, areAllSent && isCommit)
    return areAllSent && hasEnded
  }

  /** Does not wait for the disconnect, which can hang if a broker does not respond. */
  close(): void {
    const producer = this.#producer
    this.#producer = null
    if (producer !== null) void attempt(() => producer.disconnect())
  }

  giveUp(error: string): void {
    for (const index of this.#open.keys()) this.#settle(index, { error })
  }

  get #session(): string {
    return `${this.#options.context.process}#${this.#sessions}`
  }

  get #transaction(): string {
    return `${this.#session}.${this.#transactions}`
  }

  #send(transaction: Transaction, { topic, partition, records }: PlannedSend): Promise<boolean> {
    const operations = records.map((record): SendOperation => {
      this.#values += 1
      return {
        op: 'send',
        topic,
        partition,
        value: `${this.#options.context.process}:t${this.#values}`,
        key: null,
        acks: -1,
        idempotent: true,
        producerId: -1,
        producerEpoch: -1,
        transaction: this.#transaction,
        ...record,
      }
    })
    return this.#record(operations, async (indexes) => {
      const messages = operations.map(({ value }) => ({ value, key: null, partition }))
      const [response] = await transaction.send({ topic, messages, acks: -1 })
      // kafkajs reports no offset for a duplicate batch whose offset the broker no longer knows.
      const base = Number(response?.baseOffset ?? -1)
      for (const [place, index] of indexes.entries()) {
        this.#settle(index, base < 0 ? { error: 'NO_OFFSET' } : { offset: base + place })
      }
    })
  }

  #sendOffset(
    transaction: Transaction,
    planned: NonNullable<PlannedTransaction['offset']>,
  ): Promise<boolean> {
    const { group, topic, partition, offset } = planned
    const topics = [{ topic, partitions: [{ partition, offset: String(offset) }] }]
    return this.#record(
      [{ op: 'offset-in-transaction', transaction: this.#transaction, ...planned }],
      () => transaction.sendOffsets({ consumerGroupId: group, topics }),
    )
  }

  #end(transaction: Transaction, isCommit: boolean): Promise<boolean> {
    const operation = {
      op: 'end-transaction',
      transactionalId: this.#options.transactionalId,
      session: this.#session,
      transaction: this.#transaction,
      isCommit,
    } as const
    return this.#record([operation], () => (isCommit ? transaction.commit() : transaction.abort()))
  }

  async #record(
    operations: readonly Recorded[],
    action: (indexes: readonly number[]) => Promise<void>,
  ): Promise<boolean> {
    const { history, process } = this.#options.context
    const indexes = operations.map((operation) => {
      const index = history.invoke(process, operation)
      this.#open.set(index, operation)
      return index
    })
    try {
      await action(indexes)
      for (const index of indexes) this.#settle(index, {})
      return true
    } catch (error) {
      for (const index of indexes) this.#settle(index, { error: nameOf(error) })
      return false
    }
  }

  /** An error is always `info`, because any of kafkajs's internal retries may have succeeded. */
  #settle(index: number, outcome: { readonly offset?: number; readonly error?: string }): void {
    const operation = this.#open.get(index)
    if (operation === undefined) return
    this.#open.delete(index)
    const { history, process } = this.#options.context
    const kind = outcome.error === undefined ? 'ok' : 'info'
    history.end(index, process, kind, { ...operation, ...outcome })
  }
}
