import type { ClientState } from '../../../failures/history/traffic.ts'
import type { UnknownName } from '../../../src/base/config-def.ts'
import { ConfigError, KafketteError } from '../../../src/base/errors.ts'
import { requiredAcks } from '../../../src/client/client-config.ts'
import {
  Admin,
  Consumer,
  isRetriableError,
  type Producer,
  ShareConsumer,
  type RebalanceListener,
} from '../../../src/client/index.ts'
import { checkConfigs } from './checks.ts'
import type { HostProcess } from './host.ts'
import type { LessonCounter } from './lesson-counter.ts'
import {
  ObservedConsumer,
  ObservedProducer,
  ObservedShareConsumer,
  ProcessRecords,
} from './observed-clients.ts'
import { decodeRecord, type LessonRecord } from './records.ts'
import type { Configs } from './settings.ts'

const POLL_MS = 1000
const LOOP_PAUSE_MS = 1
const KEPT_RECORDS = 10_000

interface Closeable {
  readonly unknownProperties: readonly UnknownName[]
  close(): Promise<void>
}

/** A consumer that polls in the background. */
export interface RunningConsumer {
  readonly consumer: Consumer
  /** The last 10,000 records that it has received. */
  readonly records: readonly LessonRecord[]
}

export interface ConsumeOptions extends RebalanceListener {
  /** Processes one record at a time. If it throws, the lesson fails. */
  readonly onRecord?: (record: LessonRecord, consumer: Consumer) => Promise<void> | void
}

/**
 * An application process, which the picture shows under its name. Its clients have the configs,
 * defaults and methods of the Java clients. An invalid or unknown config throws `ConfigError`.
 */
export class LessonClient {
  readonly name: string
  readonly #process: HostProcess
  readonly #onError: (error: unknown) => void
  readonly #clients = new Set<Closeable>()
  readonly #records: ProcessRecords
  #state: 'running' | 'stopping' | 'stopped' | 'killed' = 'running'

  /** @internal */
  constructor(
    name: string,
    process: HostProcess,
    onError: (error: unknown) => void,
    counter: LessonCounter | null = null,
  ) {
    this.name = name
    this.#process = process
    this.#onError = onError
    this.#records = new ProcessRecords(name, counter)
  }

  get isRunning(): boolean {
    return this.#state === 'running' || this.#state === 'stopping'
  }

  producer(configs: Configs = {}): Producer {
    const { ports } = this.#process
    return this.#track(new ObservedProducer(this.#merge(configs), ports, this.#records))
  }

  consumer(configs: Configs = {}): Consumer {
    const all = { 'allow.auto.create.topics': 'false', ...this.#merge(configs) }
    return this.#track(new ObservedConsumer(all, this.#process.ports, this.#records))
  }

  shareConsumer(configs: Configs): ShareConsumer {
    const { ports } = this.#process
    return this.#track(new ObservedShareConsumer(this.#merge(configs), ports, this.#records))
  }

  admin(configs: Configs = {}): Admin {
    return this.#track(new Admin(this.#merge(configs), this.#process.ports))
  }

  /**
   * Starts a consumer that polls until the process ends. It subscribes to the topic, or without a
   * `group.id` assigns itself the topic's current partitions.
   */
  consume(topic: string, configs: Configs, options: ConsumeOptions = {}): RunningConsumer {
    const consumer = this.consumer(configs) as ObservedConsumer
    const records: LessonRecord[] = []
    const hasGroup = configs['group.id'] !== undefined
    consumer.hasHandler = true
    this.#records.consumes.add(topic)
    if (hasGroup) consumer.subscribe([topic], options)

    this.loop(async () => {
      if (!hasGroup && consumer.assignment().length === 0) {
        const { partitions } = await consumer.partitionsFor(topic)
        consumer.assign(partitions.map(({ partition }) => ({ topic, partition })))
      }

      for (const polled of await consumer.poll(POLL_MS)) {
        if (!this.isRunning) return

        const record = decodeRecord(polled)
        if (records.push(record) > KEPT_RECORDS) records.shift()
        try {
          consumer.begin(polled)
          await options.onRecord?.(record, consumer)
          consumer.finish(polled)
        } catch (error) {
          // The loop would ignore a retriable error, and skip the rest of the poll's records.
          return this.#fail(error)
        }
      }
    })
    return { consumer, records }
  }

  /**
   * Repeats `body`, which typically polls, in the background until the process ends. An error that Kafka does not classify as retriable fails the lesson.
   */
  loop(body: () => Promise<void>): void {
    void this.#repeat(body)
  }

  /** Crashes the process. Its pending calls never settle, and it does not leave its groups. */
  kill(): void {
    this.#end('killed')
  }

  /** Closes the clients, which flush, commit and leave their groups, and ends the process. */
  async stop(): Promise<void> {
    if (!this.isRunning) return
    this.#state = 'stopping'
    await Promise.all([...this.#clients].map((client) => client.close()))
    this.#end('stopped')
  }

  /**
   * A producer counts for the topics whose metadata it has requested.
   * @internal
   */
  describe(): ClientState {
    const { producers, consumes, waiting, received } = this.#records
    const hasConsumer = [...this.#clients].some(
      (client) => client instanceof Consumer || client instanceof ShareConsumer,
    )
    const topics = producers.flatMap(({ cluster }) => [...cluster.metadata.topics.keys()])
    const [first, second] = producers

    return {
      id: this.name,
      process: this.#state === 'stopping' ? 'running' : this.#state,
      produces: [...new Set(topics)],
      consumes: [...consumes],
      ...(first !== undefined && { waiting: waiting.state }),
      ...(hasConsumer && { received: received.state }),
      ...(first !== undefined && second === undefined && { acks: requiredAcks(first.config) }),
    }
  }

  /** @internal */
  readsCommitted(topic: string): boolean {
    if (!this.isRunning) return false
    return this.#consumers().some(
      (each) => each.isReadCommitted && each.assignment().some((own) => own.topic === topic),
    )
  }

  /** @internal */
  async release(client: Closeable): Promise<void> {
    this.#clients.delete(client)
    await client.close()
  }

  #consumers(): readonly ObservedConsumer[] {
    return [...this.#clients].filter((client) => client instanceof ObservedConsumer)
  }

  async #repeat(body: () => Promise<void>): Promise<void> {
    const { clock } = this.#process.ports
    while (this.#state === 'running') {
      try {
        await body()
      } catch (error) {
        if (!(error instanceof Error && isRetriableError(error))) return this.#fail(error)
      }
      // A body that never waits must not block the event loop.
      await new Promise<void>((resolve) => clock.after(LOOP_PAUSE_MS, 'lesson.loop', resolve))
    }
  }

  /** Errors are expected once the clients are closing. */
  #fail(error: unknown): void {
    if (this.#state === 'running') this.#onError(error)
  }

  #merge(configs: Configs): Configs {
    if (this.#state !== 'running') {
      throw new KafketteError('LESSON_ENDED', `The process ${this.name} has ended`)
    }
    checkConfigs(`The configs of ${this.name}`, configs)
    const own = Object.keys(configs).find((name) => name in this.#process.configs)
    if (own !== undefined) throw new ConfigError(`A lesson cannot set ${own} of ${this.name}`)
    return { ...configs, ...this.#process.configs }
  }

  #track<T extends Closeable>(client: T): T {
    this.#clients.add(client)
    const [unknown] = client.unknownProperties
    if (unknown === undefined) return client
    const hint = unknown.nearest === null ? '' : ` (did you mean "${unknown.nearest}"?)`
    throw new ConfigError(
      `A client of ${this.name} has the unknown config "${unknown.name}"${hint}`,
    )
  }

  #end(how: 'killed' | 'stopped'): void {
    if (!this.isRunning) return
    this.#state = how
    for (const consumer of this.#consumers()) consumer.abandon()
    this.#process.end(how)
  }
}
