import type { Admin, Batch, Kafka, PartitionOffset } from 'kafkajs'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { CopierPlan } from '../../simulator/plan/workload-plan.ts'
import type { Incarnation, IncarnationContext } from '../../simulator/workload/workload-actor.ts'
import { attempt } from './attempt.ts'
import type { KafkajsSandbox } from './kafkajs-incarnation.ts'
import { consumerConfigOf, kafkaConfigOf, lastCrashOf, pauseAbout } from './kafkajs-program.ts'
import { KafkajsSessions } from './kafkajs-sessions.ts'

/** Short, because a restarted copier must wait for its previous group member to expire. */
const SESSION_TIMEOUT_MS = 2000
const RETRY_MS = 100

/**
 * Copies each consumed batch in one kafkajs transaction, with `sendOffsets`. kafkajs cannot request
 * stable offsets (KIP-447), so a rejoining consumer may start before a pending commit. The copier
 * therefore fetches the offsets after fencing earlier producers, and skips records below them.
 */
export class KafkajsCopier implements Incarnation {
  readonly #plan: CopierPlan
  readonly #context: IncarnationContext
  readonly #exit: () => void
  readonly #kafka: Kafka
  readonly #sessions: KafkajsSessions
  /** The next offset to copy, by partition. Null while there is no session. */
  #next: Map<number, number> | null = null
  /** Serializes batches, because a restarted consumer does not wait for its previous batch. */
  #turn: Promise<void>
  #isStopped = false
  #isOver = false

  constructor(plan: CopierPlan, context: IncarnationContext, { kafkajs, exit }: KafkajsSandbox) {
    this.#plan = plan
    this.#context = context
    this.#exit = exit
    this.#kafka = new kafkajs.Kafka({
      ...kafkaConfigOf(context),
      requestTimeout: plan.requestTimeoutMs,
      logLevel: kafkajs.logLevel.NOTHING,
    })
    this.#sessions = new KafkajsSessions({
      transactionalId: plan.transactionalId,
      timeoutMs: plan.timeoutMs,
      context,
      kafka: this.#kafka,
      partitioner: kafkajs.Partitioners.DefaultPartitioner,
    })
    this.#turn = this.#takeOver()
    void this.#consume()
  }

  stop(): void {
    if (this.#isStopped) return
    this.#isStopped = true
    void this.#drain()
  }

  pending(): string | null {
    return this.#isOver ? null : `${this.#context.process} has not copied to the ends`
  }

  abandon(): void {
    this.#isOver = true
    this.#sessions.giveUp('DISCONNECTED')
  }

  async #consume(): Promise<void> {
    const { groupId, topic } = this.#plan
    while (!this.#isOver) {
      const consumer = this.#kafka.consumer(consumerConfigOf(groupId, SESSION_TIMEOUT_MS))
      const crash = lastCrashOf(consumer)
      await attempt(async () => {
        await consumer.connect()
        await consumer.subscribe({ topics: [topic], fromBeginning: true })
        await consumer.run({
          autoCommit: false,
          eachBatch: ({ batch }) => {
            this.#turn = this.#turn.then(() => this.#copy(batch))
            return this.#turn
          },
        })
        await crash
      })
      void attempt(() => consumer.disconnect())
      await pauseAbout(RETRY_MS, this.#context)
    }
  }

  /** Retries until committed. The offsets show whether a failed transaction committed after all. */
  async #copy({ topic, partition, messages }: Batch): Promise<void> {
    const { into, groupId, partitions, abortPermille, everyMs } = this.#plan
    if (!partitions.includes(partition)) return
    while (!this.#isOver) {
      const next = this.#next?.get(partition) ?? 0
      const offsets = messages.map(({ offset }) => Number(offset)).filter((each) => each >= next)
      const last = offsets.at(-1)
      if (last === undefined) return
      const records = offsets.map((each) => ({
        copyOf: `${topicPartitionKey(topic, partition)}@${each}`,
      }))
      const isCommit = this.#context.random.below(1000) >= abortPermille
      const hasEnded = await this.#sessions.transact({
        sends: [{ topic: into, partition, records }],
        offset: { group: groupId, topic, partition, offset: last + 1 },
        isCommit,
      })
      if (hasEnded && isCommit) this.#next?.set(partition, last + 1)
      else await this.#takeOver()
      await pauseAbout(everyMs, this.#context)
    }
  }

  async #takeOver(): Promise<void> {
    const { groupId, topic } = this.#plan
    this.#next = null
    while (!this.#isOver) {
      if (await this.#sessions.begin()) {
        this.#next = await this.#queryOffsets(async (admin) => {
          const topics = await admin.fetchOffsets({ groupId, topics: [topic] })
          return topics.flatMap(({ partitions }) => partitions)
        })
        if (this.#next !== null) return
      }
      await pauseAbout(RETRY_MS, this.#context)
    }
  }

  async #drain(): Promise<void> {
    const { topic, partitions } = this.#plan
    while (!this.#isOver) {
      const ends = await this.#queryOffsets((admin) => admin.fetchTopicOffsets(topic))
      const isAtEnd = (each: number): boolean =>
        (this.#next?.get(each) ?? -1) >= (ends?.get(each) ?? Infinity)
      if (partitions.every(isAtEnd)) break
      await pauseAbout(RETRY_MS, this.#context)
    }
    this.#isOver = true
    this.#exit()
  }

  async #queryOffsets(
    query: (admin: Admin) => Promise<readonly PartitionOffset[]>,
  ): Promise<Map<number, number> | null> {
    const admin = this.#kafka.admin()
    try {
      await admin.connect()
      const found = await query(admin)
      return new Map(found.map(({ partition, offset }) => [partition, Math.max(0, Number(offset))]))
    } catch {
      return null
    } finally {
      void attempt(() => admin.disconnect())
    }
  }
}
