import type {
  Batch,
  Consumer,
  EachBatchPayload,
  ICustomPartitioner,
  Kafka,
  KafkaConfig,
  LogEntry,
  Producer,
} from 'kafkajs'
import { assert } from '../../../src/base/assert.ts'
import type { SendOperation } from '../../simulator/history/operation.ts'
import type { KafkajsPlan } from '../../simulator/plan/workload-plan.ts'
import { decodePayload } from '../../simulator/history/payload.ts'
import type { Incarnation, IncarnationContext } from '../../simulator/workload/workload-actor.ts'
import { attempt, nameOf } from './attempt.ts'
import { consumerConfigOf, kafkaConfigOf, lastCrashOf, pauseAbout } from './kafkajs-program.ts'
import { KafkajsSessions } from './kafkajs-sessions.ts'

export interface KafkajsCodec {
  compress(encoder: { readonly buffer: Buffer }): Promise<Buffer>
  decompress(bytes: Buffer): Promise<Buffer>
}

export interface KafkajsExports {
  readonly Kafka: new (config: KafkaConfig) => Kafka
  readonly logLevel: { readonly NOTHING: number; readonly DEBUG: number }
  readonly Partitioners: { readonly DefaultPartitioner: ICustomPartitioner }
  readonly CompressionTypes: Readonly<Record<'Snappy' | 'LZ4' | 'ZSTD', number>>
  readonly CompressionCodecs: Record<number, () => KafkajsCodec>
}

export interface KafkajsSandbox {
  readonly kafkajs: KafkajsExports
  readonly exit: () => void
}

/** Shorter than the time that a run waits for clients to stop. */
const LEAVING_LIMIT_MS = 15_000
/** Short enough that an exited program's open transaction is aborted before the run ends. */
const TRANSACTION_TIMEOUT_MS = 5000
const ABORTED_ONE_IN = 4
const SESSION_TIMEOUT_MS = 6000
const AUTO_COMMIT_INTERVAL_MS = 500
/** A stopping consumer logs this for each fetch that it skips. */
const FETCHES_NOTHING = 'consumer not running, exiting'
/** This many skipped fetches at the same clock time indicate an infinite loop. */
const SPIN_FETCHES = 1000

/**
 * A typical kafkajs application: a producer that awaits each send, and a consumer group with
 * auto-commit. Each send targets one partition, because kafkajs 2.2.4 can silently drop a partition
 * from a multi-partition send when leaders move.
 */
export class KafkajsIncarnation implements Incarnation {
  readonly #plan: KafkajsPlan
  readonly #context: IncarnationContext
  readonly #sandbox: KafkajsSandbox
  readonly #kafka: Kafka
  readonly #consumers = new Set<Consumer>()
  readonly #transactions: KafkajsSessions | null
  #sends = 0
  #open: { readonly of: number; readonly operation: SendOperation } | null = null
  #isProducing = true
  #leaving = 0
  #isStopped = false
  #hasExited = false
  #isAbandoned = false
  #idleFetches = 0
  #idleFetchMs = -1

  constructor(plan: KafkajsPlan, context: IncarnationContext, sandbox: KafkajsSandbox) {
    const { kafkajs } = sandbox
    this.#plan = plan
    this.#context = context
    this.#sandbox = sandbox
    this.#kafka = new kafkajs.Kafka({
      ...kafkaConfigOf(context),
      logLevel: kafkajs.logLevel.NOTHING,
      logCreator: () => (entry) => this.#onLog(entry),
    })
    this.#transactions = this.#createTransactions()
    void (this.#transactions === null ? this.#produce() : this.#transact(this.#transactions))
    for (let member = 1; member <= plan.members; member += 1) void this.#consume(member)
  }

  stop(): void {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#kafka.logger().setLogLevel(this.#sandbox.kafkajs.logLevel.DEBUG)
    // kafkajs 2.2.4 can deadlock on disconnect, especially during a rebalance, so force an exit.
    this.#context.ports.clock.after(LEAVING_LIMIT_MS, 'kafkajs.leaving', () => this.#exit())
    for (const consumer of this.#consumers) {
      this.#leaving += 1
      void attempt(() => consumer.disconnect()).then(() => {
        this.#leaving -= 1
        this.#exitWhenDone()
      })
    }
  }

  pending(): string | null {
    if (this.#hasExited || !this.#isStopped) return null
    const { process } = this.#context
    return this.#isProducing
      ? `${process}: kafkajs awaits a send`
      : `${process}: ${this.#leaving} kafkajs consumers are leaving`
  }

  abandon(): void {
    this.#isAbandoned = true
    this.#transactions?.giveUp('DISCONNECTED')
    this.#endOpen('info', { error: 'DISCONNECTED' })
  }

  /**
   * After a failed send, kafkajs 2.2.4 reuses the sequence number. If the failed send was appended,
   * the broker drops the next record as a duplicate. So any failure replaces the producer.
   */
  async #produce(): Promise<void> {
    while (!this.#isOver()) {
      const producer = this.#createProducer()
      let isUsable = await attempt(() => producer.connect())
      while (isUsable && !this.#isOver()) {
        isUsable = await this.#sendOne(producer)
        await this.#pause()
      }
      // Not awaited, because it can hang if a broker does not respond.
      void attempt(() => producer.disconnect())
      if (!isUsable) await this.#pause()
    }
    this.#isProducing = false
    this.#exitWhenDone()
  }

  #createTransactions(): KafkajsSessions | null {
    const { transactionalId } = this.#plan
    if (transactionalId === undefined) return null
    return new KafkajsSessions({
      transactionalId,
      timeoutMs: TRANSACTION_TIMEOUT_MS,
      context: this.#context,
      kafka: this.#kafka,
      partitioner: this.#sandbox.kafkajs.Partitioners.DefaultPartitioner,
    })
  }

  async #transact(sessions: KafkajsSessions): Promise<void> {
    const { topic, partitions } = this.#plan
    const sends = partitions.map((partition) => ({ topic, partition, records: [{}] }))
    let count = 0
    while (!this.#isOver()) {
      let isUsable = await sessions.begin()
      while (isUsable && !this.#isOver()) {
        count += 1
        isUsable = await sessions.transact({ sends, isCommit: count % ABORTED_ONE_IN !== 0 })
        await this.#pause()
      }
      sessions.close()
      if (!isUsable) await this.#pause()
    }
    this.#isProducing = false
    this.#exitWhenDone()
  }

  #exitWhenDone(): void {
    if (this.#isStopped && !this.#isProducing && this.#leaving === 0) this.#exit()
  }

  #exit(): void {
    if (this.#hasExited || this.#isAbandoned) return
    this.#hasExited = true
    this.#sandbox.exit()
    this.#transactions?.giveUp('TIMEOUT')
    this.#endOpen('info', { error: 'TIMEOUT' })
  }

  /**
   * If a kafkajs 2.2.4 consumer is stopped while it re-creates its fetchers after a broker change,
   * the new fetchers spin forever and starve the event loop. This kills it, as a user would.
   */
  #onLog({ log: { message } }: LogEntry): void {
    if (message !== FETCHES_NOTHING) return
    const nowMs = this.#context.ports.clock.monoMs()
    if (nowMs !== this.#idleFetchMs) this.#idleFetches = 0
    this.#idleFetchMs = nowMs
    this.#idleFetches += 1
    if (this.#idleFetches < SPIN_FETCHES) return
    this.#exit()
    // Throwing is the only way to break the loop.
    throw new Error('the program is over')
  }

  #createProducer(): Producer {
    const { idempotent } = this.#plan
    return this.#kafka.producer({
      idempotent,
      ...(idempotent ? { maxInFlightRequests: 1 } : {}),
      allowAutoTopicCreation: false,
      createPartitioner: this.#sandbox.kafkajs.Partitioners.DefaultPartitioner,
    })
  }

  async #sendOne(producer: Producer): Promise<boolean> {
    const { topic, partitions, idempotent } = this.#plan
    const { history, process } = this.#context
    const number = this.#sends
    this.#sends += 1
    const partition = partitions[number % partitions.length]
    assert(partition !== undefined, 'a kafkajs plan names at least one partition')
    const operation: SendOperation = {
      op: 'send',
      topic,
      partition,
      value: `${process}:${number}`,
      key: null,
      acks: -1,
      idempotent,
      producerId: -1,
      producerEpoch: -1,
    }
    this.#open = { of: history.invoke(process, operation), operation }
    try {
      const messages = [{ value: operation.value, key: null, partition }]
      const responses = await producer.send({ topic, messages, acks: -1 })
      const offset = Number(responses[0]?.baseOffset ?? -1)
      // kafkajs reports no offset for a duplicate batch whose offset the broker no longer knows.
      this.#endOpen(offset >= 0 ? 'ok' : 'info', offset >= 0 ? { offset } : { error: 'NO_OFFSET' })
      return true
    } catch (error) {
      // kafkajs retries internally, so any attempt may have been appended.
      this.#endOpen('info', { error: nameOf(error) })
      return false
    }
  }

  #endOpen(kind: 'ok' | 'info', outcome: { offset?: number; error?: string }): void {
    const open = this.#open
    if (open === null) return
    this.#open = null
    const { history, process } = this.#context
    history.end(open.of, process, kind, { ...open.operation, ...outcome })
  }

  async #consume(member: number): Promise<void> {
    const { groupId, sessionTimeoutMs = SESSION_TIMEOUT_MS } = this.#plan
    const name = `${this.#context.process}-${member}`
    while (!this.#isOver()) {
      const consumer = this.#kafka.consumer(consumerConfigOf(groupId, sessionTimeoutMs))
      this.#consumers.add(consumer)
      const crash = lastCrashOf(consumer)
      if (await attempt(() => this.#startConsumer(consumer, name))) await crash
      if (this.#isStopped) return
      this.#consumers.delete(consumer)
      void attempt(() => consumer.disconnect())
      await this.#pause()
    }
  }

  async #startConsumer(consumer: Consumer, name: string): Promise<void> {
    const next = new Map<number, number>()
    await consumer.connect()
    await consumer.subscribe({ topics: [this.#plan.topic], fromBeginning: true })
    await consumer.run({
      autoCommitInterval: AUTO_COMMIT_INTERVAL_MS,
      eachBatch: (payload) => this.#onBatch(name, next, payload),
    })
  }

  /**
   * `next` holds the expected positions. A batch that starts elsewhere counts as a new assignment.
   */
  #onBatch(member: string, next: Map<number, number>, { batch }: EachBatchPayload): Promise<void> {
    const { topic, partition, messages, highWatermark } = batch
    const position = Number((batch as Batch & { readonly fetchedOffset: string }).fetchedOffset)
    this.#context.history.note(member, {
      op: 'poll',
      topic,
      partition,
      position,
      isolation: 'read_committed',
      isFirst: next.get(partition) !== position,
      purpose: 'group',
      records: messages.map(({ offset, value, key }) => ({
        offset: Number(offset),
        value: decodePayload(value),
        key: key?.toString() ?? null,
      })),
      highWatermark: Number(highWatermark),
    })
    next.set(partition, Number(messages.at(-1)?.offset ?? position - 1) + 1)
    return Promise.resolve()
  }

  #pause(): Promise<void> {
    return pauseAbout(this.#plan.everyMs, this.#context)
  }

  #isOver(): boolean {
    return this.#isStopped || this.#isAbandoned || this.#hasExited
  }
}
