import {
  KafkaError,
  type ConsumerRecord,
  type NewTopic,
  type RecordMetadata,
  type SendDone,
} from '../../src/client/index.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { ConnectAdmin, ConnectProducer, KafkaClients } from '../runtime/kafka-clients.ts'
import { MemoryConsumer, partitionKey, type ClientProcess } from './memory-consumer.ts'

type Produced = Parameters<ConnectProducer['produce']>[0]
type ProduceDone = (error: Error | null, stored: RecordMetadata | null) => void
type Properties = Readonly<Record<string, string>>

/**
 * An in-memory implementation of the runtime's Kafka clients, with hooks that fail or delay
 * requests. Partitions are created on first write. Transactional records are appended on commit.
 */
export class MemoryKafka implements KafkaClients {
  /** Records by partition; see `partitionKey`. */
  readonly topics = new Map<string, ConsumerRecord[]>()
  /** All records, in append order. */
  readonly records: ConsumerRecord[] = []
  /** Committed offsets by partition, shared by all consumer groups. */
  readonly committed = new Map<string, number>()
  readonly closedProducers: number[] = []
  /** The type and settings of each client that was created. */
  readonly createdClients: (readonly ['producer' | 'consumer' | 'admin', Properties])[] = []
  readonly createdTopics: NewTopic[] = []
  /** Groups that have active members, so their offsets cannot be altered. */
  readonly activeGroups = new Set<string>()
  /** The newest producer of each transactional id; earlier ones are fenced. */
  readonly owners = new Map<string, object>()
  onCommitTransaction: () => Error | null = () => null
  onCreateTopic: (topic: NewTopic) => Error | null = () => null
  /** Decides the result of a send: null stores the record, and `hold` waits for `release`. */
  onSend: (record: Produced) => Error | null | 'hold' = () => null
  /** `hold` delays an asynchronous commit until `release`. */
  onCommit: () => Error | null | 'hold' = () => null
  onPoll: () => Error | null = () => null
  readonly held: (() => void)[] = []
  readonly consumers: MemoryConsumer[] = []
  readonly clock: Clock
  /** The process that new clients belong to. */
  #process: ClientProcess = { isKilled: false }

  constructor(clock: Clock) {
    this.clock = clock
  }

  values(topic: string): readonly (string | null)[] {
    return (this.topics.get(topic) ?? []).map(({ value }) => value?.toString() ?? null)
  }

  append(topic: string, value: string | null, more: Partial<ConsumerRecord> = {}): ConsumerRecord {
    const { partition = 0 } = more
    const key = partitionKey(topic, partition)
    const log = this.topics.get(key) ?? []
    this.topics.set(key, log)
    const record: ConsumerRecord = {
      topic,
      partition,
      offset: log.length,
      timestampMs: this.clock.wallMs(),
      timestampType: 'CreateTime',
      leaderEpoch: 0,
      key: null,
      value: value === null ? null : Buffer.from(value),
      headers: [],
      ...more,
    }
    log.push(record)
    this.records.push(record)
    for (const consumer of this.consumers) consumer.onRecord()
    return record
  }

  /** Simulates a killed process: existing clients no longer send or receive anything. */
  killClients(): void {
    this.#process.isKilled = true
    this.#process = { isKilled: false }
  }

  release(): void {
    for (const end of this.held.splice(0)) end()
  }

  clusterId(): Promise<string> {
    return Promise.resolve('memory')
  }

  producer(properties: Properties = {}): ConnectProducer {
    this.createdClients.push(['producer', properties])
    const owner = this.#process
    const plain: ConnectProducer = {
      unknownProperties: [],
      produce: <Context>(record: Produced, done: SendDone<Context>, context?: Context) => {
        if (owner.isKilled) return
        this.#produce(record, (error, stored) => {
          if (!owner.isKilled) done(error, stored, context as Context)
        })
      },
      close: (options) => {
        this.closedProducers.push(options?.timeoutMs ?? -1)
        return Promise.resolve()
      },
      initTransactions: () => Promise.reject(new Error('no transactional.id')),
      beginTransaction: () => undefined,
      commitTransaction: () => Promise.reject(new Error('no transactional.id')),
      abortTransaction: () => Promise.reject(new Error('no transactional.id')),
    }
    const id = properties['transactional.id']
    return id === undefined ? plain : this.#transactional(id, plain)
  }

  admin(properties: Properties = {}): ConnectAdmin {
    this.createdClients.push(['admin', properties])
    return {
      createTopics: async (topics) => {
        for (const topic of topics) {
          const problem = this.onCreateTopic(topic)
          if (problem !== null) throw problem
          if (this.topics.has(topic.name)) {
            throw new KafkaError(ErrorCode.TOPIC_ALREADY_EXISTS)
          }
          this.createdTopics.push(topic)
          this.topics.set(topic.name, [])
        }
        return []
      },
      describeTopics: async (names) => {
        const missing = names.find((name) => !this.topics.has(name))
        if (missing !== undefined) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        return []
      },
      close: () => Promise.resolve(),
      groups: {
        offsets: async () => {
          const offsets = [...this.committed].map(([topic, offset]) => ({
            topic,
            partition: 0,
            offset,
          }))
          return new Map(offsets.map((each) => [`${each.topic}-0`, each]))
        },
        alterOffsets: async (groupId, offsets) => {
          if (this.activeGroups.has(groupId)) throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID)
          for (const { topic, offset } of offsets) this.committed.set(topic, offset)
        },
        deleteOffsets: async (_groupId, partitions) => {
          for (const { topic } of partitions) this.committed.delete(topic)
        },
        removeMember: () => Promise.resolve(),
        delete: async (groupId) => {
          if (this.activeGroups.has(groupId)) throw new KafkaError(ErrorCode.NON_EMPTY_GROUP)
          if (this.committed.size === 0) throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND)
          this.committed.clear()
        },
      },
      transactions: {
        forceTerminate: async (id) => {
          this.owners.set(id, {})
        },
      },
    }
  }

  consumer(properties: Properties = {}): MemoryConsumer {
    this.createdClients.push(['consumer', properties])
    const consumer = new MemoryConsumer(this, this.#process)
    this.consumers.push(consumer)
    return consumer
  }

  #transactional(id: string, plain: ConnectProducer): ConnectProducer {
    const token = {}
    let open: Produced[] | null = null
    const fenced = (): Error | null =>
      this.owners.get(id) === token ? null : new KafkaError(ErrorCode.PRODUCER_FENCED)
    const end = async (isCommitted: boolean): Promise<void> => {
      const records = open ?? []
      open = null
      await new Promise<void>((resolve) => this.clock.after(1, 'memory.txn', resolve))
      const problem = fenced() ?? (isCommitted ? this.onCommitTransaction() : null)
      if (problem !== null) throw problem
      if (isCommitted) for (const record of records) this.#store(record)
    }
    return {
      ...plain,
      initTransactions: async () => {
        this.owners.set(id, token)
      },
      beginTransaction: () => {
        if (open !== null) throw new Error('a transaction is open')
        open = []
      },
      produce: <Context>(record: Produced, done: SendDone<Context>, context?: Context) => {
        if (open === null) throw new Error('no transaction is open')
        open.push(record)
        const { topic } = record
        const offset = (this.topics.get(topic)?.length ?? 0) + open.length - 1
        const stored = { topic, partition: 0, offset, timestampMs: 0 }
        const outcome = this.onSend(record)
        this.clock.after(1, 'memory.ack', () => {
          const error = fenced() ?? (outcome instanceof Error ? outcome : null)
          done(error, error === null ? stored : null, context as Context)
        })
      },
      commitTransaction: () => end(true),
      abortTransaction: () => end(false),
    }
  }

  #produce(record: Produced, done: ProduceDone): void {
    const outcome = this.onSend(record)
    const end = (): void => {
      if (outcome instanceof Error) return done(outcome, null)
      done(null, this.#store(record))
    }
    if (outcome === 'hold') this.held.push(end)
    else this.clock.after(1, 'memory.ack', end)
  }

  #store({ topic, partition, key, value, headers, timestampMs }: Produced): ConsumerRecord {
    const bytes = (data: Produced['value'] | undefined): Buffer | null =>
      typeof data === 'string' ? Buffer.from(data) : (data ?? null)
    return this.append(topic, null, {
      key: bytes(key),
      value: bytes(value),
      headers: (headers ?? []).map((each) => ({ key: each.key, value: bytes(each.value) })),
      ...(timestampMs === undefined ? {} : { timestampMs }),
      partition: partition ?? 0,
    })
  }
}
