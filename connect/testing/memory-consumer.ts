import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { ConsumerRecord, RebalanceListener } from '../../src/client/index.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { TopicOffset } from '../api/plugin-types.ts'
import type { ConnectConsumer } from '../runtime/kafka-clients.ts'

/** Shared by the clients of one simulated worker process. */
export interface ClientProcess {
  isKilled: boolean
}

/** The members of `MemoryKafka` that its consumers use. */
interface ConsumerBackend {
  readonly clock: Clock
  readonly topics: ReadonlyMap<string, readonly ConsumerRecord[]>
  readonly committed: Map<string, number>
  readonly held: (() => void)[]
  onPoll(): Error | null
  onCommit(): Error | null | 'hold'
}

/** Partition 0 is keyed by the topic name alone, and the others by `t-1`, `t-2` and so on. */
export function partitionKey(topic: string, partition: number): string {
  return partition === 0 ? topic : `${topic}-${partition}`
}

/** A consumer that is the only member of its group. */
export class MemoryConsumer implements ConnectConsumer {
  readonly unknownProperties = []
  readonly pausedPartitions = new Set<string>()
  isClosed = false
  readonly #kafka: ConsumerBackend
  readonly #process: ClientProcess
  #topics: readonly string[] | Pick<RegExp, 'test'> = []
  #listener: RebalanceListener = {}
  readonly #positions = new Map<string, TopicOffset>()
  #wake: (() => void) | null = null
  #isWoken = false

  constructor(kafka: ConsumerBackend, owner: ClientProcess) {
    this.#kafka = kafka
    this.#process = owner
  }

  subscribe(to: readonly string[] | Pick<RegExp, 'test'>, listener: RebalanceListener = {}): void {
    this.#topics = to
    this.#listener = listener
  }

  async poll(maxWaitMs: number): Promise<readonly ConsumerRecord[]> {
    if (this.#process.isKilled) return await hangForever()
    const problem = this.#kafka.onPoll()
    if (problem !== null) throw problem
    await this.#assign()
    const now = this.#take()
    if (now.length > 0) return now
    await this.#wait(maxWaitMs)
    return this.#process.isKilled ? await hangForever() : this.#take()
  }

  wakeup(): void {
    this.#isWoken = true
    this.#wake?.()
  }

  onRecord(): void {
    this.#wake?.()
  }

  seek({ topic, partition }: TopicPartition, offset: number): void {
    this.#positions.set(partitionKey(topic, partition), { topic, partition, offset })
  }

  pause(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      this.pausedPartitions.add(partitionKey(topic, partition))
    }
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      this.pausedPartitions.delete(partitionKey(topic, partition))
    }
  }

  position({ topic, partition }: TopicPartition): Promise<number> {
    return Promise.resolve(this.#positions.get(partitionKey(topic, partition))?.offset ?? 0)
  }

  commitSync: ConnectConsumer['commitSync'] = (offsets = []) => {
    if (this.#process.isKilled) return hangForever()
    const problem = this.#kafka.onCommit()
    if (problem instanceof Error) return Promise.reject(problem)
    this.#store(offsets)
    return Promise.resolve()
  }

  commitAsync: ConnectConsumer['commitAsync'] = (offsets = [], done) => {
    this.#kafka.clock.after(1, 'memory.commit', () => {
      if (this.#process.isKilled) return
      const outcome = this.#kafka.onCommit()
      const end = (): void => {
        if (outcome instanceof Error) return done?.(outcome)
        this.#store(offsets)
        done?.(null)
      }
      if (outcome === 'hold') this.#kafka.held.push(end)
      else end()
    })
  }

  close(): Promise<void> {
    this.isClosed = true
    return Promise.resolve()
  }

  /** Simulates a rebalance or, with `isLost`, a lost membership. */
  async revoke(isLost: boolean): Promise<void> {
    const partitions = this.#assigned()
    if (isLost) await this.#listener.onLost?.(partitions)
    else await this.#listener.onRevoked?.(partitions)
    this.#positions.clear()
  }

  #store(offsets: readonly TopicOffset[]): void {
    for (const { topic, partition, offset } of offsets) {
      this.#kafka.committed.set(partitionKey(topic, partition), offset)
    }
  }

  async #assign(): Promise<void> {
    const fresh = this.#subscribedPartitions().filter(
      ({ topic, partition }) => !this.#positions.has(partitionKey(topic, partition)),
    )
    if (fresh.length === 0) return
    for (const { topic, partition } of fresh) {
      const key = partitionKey(topic, partition)
      const offset = this.#kafka.committed.get(key) ?? 0
      this.#positions.set(key, { topic, partition, offset })
    }
    await this.#listener.onAssigned?.(fresh)
  }

  /** Partition 0 of each listed topic, plus every subscribed partition that has records. */
  #subscribedPartitions(): readonly TopicPartition[] {
    const topics = this.#topics
    const named = 'test' in topics ? [] : topics.map((topic) => ({ topic, partition: 0 }))
    const written = [...this.#kafka.topics.values()]
      .flatMap((log) => log.slice(0, 1))
      .filter(({ topic }) => ('test' in topics ? topics.test(topic) : topics.includes(topic)))
      .map(({ topic, partition }) => ({ topic, partition }))
    return [...named, ...written.filter(({ partition }) => 'test' in topics || partition > 0)]
  }

  #assigned(): readonly TopicPartition[] {
    return [...this.#positions.values()].map(({ topic, partition }) => ({ topic, partition }))
  }

  #take(): readonly ConsumerRecord[] {
    for (const [key, position] of this.#positions) {
      if (this.pausedPartitions.has(key)) continue
      const { offset } = position
      const records = (this.#kafka.topics.get(key) ?? []).slice(offset, offset + 500)
      if (records.length === 0) continue
      this.#positions.set(key, { ...position, offset: offset + records.length })
      return records
    }
    return []
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const { clock } = this.#kafka
      let timer: Timer | null = null
      const end = (): void => {
        this.#wake = null
        this.#isWoken = false
        if (timer !== null) clock.cancel(timer)
        resolve()
      }
      timer = clock.after(this.#isWoken ? 0 : ms, 'memory.poll', end)
      this.#wake = end
    })
  }
}

/** Calls from a killed process never complete. */
function hangForever(): Promise<never> {
  return new Promise(() => undefined)
}
