// These subclasses report their records. They add no timer, request or await, so that a simulation
// has the same trace as with the plain clients.
import { ReceivedRecords, WaitingRecords } from '../../../dashboard/frames/client-records.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { requiredAcks } from '../../../src/client/client-config.ts'
import {
  Consumer,
  Producer,
  ShareConsumer,
  type ClientPorts,
  type ConsumerRecord,
  type ProducerRecord,
} from '../../../src/client/index.ts'
import type { SendDone } from '../../../src/client/producer/producer-record.ts'
import type { Holder, LessonCounter } from './lesson-counter.ts'
import { ProduceConnections } from './produce-connections.ts'
import type { Configs } from './settings.ts'

/** The records that the clients of one process have sent and received. */
export class ProcessRecords {
  readonly name: string
  /** Null for a process whose records are not counted. */
  readonly counter: LessonCounter | null
  readonly waiting: WaitingRecords = new WaitingRecords()
  readonly received: ReceivedRecords = new ReceivedRecords()
  readonly consumes: Set<string> = new Set()
  readonly producers: Producer[] = []
  /** The number of sends that have begun, and of those that have succeeded. */
  sent = 0
  acknowledged = 0

  constructor(name: string, counter: LessonCounter | null) {
    this.name = name
    this.counter = counter
  }
}

export class ObservedProducer extends Producer {
  readonly #process: ProcessRecords
  readonly #connections: ProduceConnections

  constructor(configs: Configs, ports: ClientPorts, process: ProcessRecords) {
    const connections = new ProduceConnections()
    const network = connections.watch(ports.network)
    super(configs, { ...ports, network }, { allowAutoTopicCreation: false })

    this.#process = process
    this.#connections = connections
    process.producers.push(this)
  }

  override produce<Context>(
    record: ProducerRecord,
    done: SendDone<Context>,
    context?: Context,
  ): void {
    const process = this.#process
    const timestampMs = record.timestampMs ?? this.cluster.ports.clock.wallMs()
    const earlierRequests = this.#connections.requests
    const endWait = process.waiting.add(record)
    const acknowledge = process.counter?.send(process.name, record, timestampMs)
    process.sent += 1

    super.produce({ ...record, timestampMs }, (error, metadata) => {
      endWait()
      if (metadata !== null) {
        const isOneWay = requiredAcks(this.config) === 0
        const carriers = isOneWay ? this.#connections.usedAfter(earlierRequests) : []
        process.acknowledged += 1
        acknowledge?.(metadata, () => carriers.some(({ state }) => state !== 'broken'))
      }
      done(error, metadata, context as Context)
    })
  }
}

export class ObservedConsumer extends Consumer {
  /** Set if `begin` and `finish` surround the processing. Otherwise a poll counts as processing. */
  hasHandler = false
  readonly #process: ProcessRecords
  /** Null without a group. */
  readonly #holder: Holder | null
  /** The record in the handler, and the number of the process's sends before it. */
  #current: { readonly record: ConsumerRecord; readonly sent: number } | null = null

  constructor(configs: Configs, ports: ClientPorts, process: ProcessRecords) {
    super(configs, ports)

    const group = this.config.nullableString('group.id')
    this.#process = process
    this.#holder = group === null ? null : { group, records: new Map() }
    // A reset of the group is visible only until this member joins.
    process.counter?.update()
  }

  get isReadCommitted(): boolean {
    return this.config.string('isolation.level') === 'read_committed'
  }

  override subscribe(...[to, listener]: Parameters<Consumer['subscribe']>): void {
    super.subscribe(to, listener)
    if ('length' in to) for (const topic of to) this.#process.consumes.add(topic)
  }

  override assign(partitions: readonly TopicPartition[]): void {
    super.assign(partitions)
    for (const { topic } of partitions) this.#process.consumes.add(topic)
  }

  override poll(maxWaitMs: number): Promise<readonly ConsumerRecord[]> {
    return observe(super.poll(maxWaitMs), (records) => {
      this.#process.received.add(records)
      if (this.#holder === null || records.length === 0) return

      this.#process.counter?.hold(this.#holder, records)
      if (!this.hasHandler) for (const record of records) this.finish(record)
    })
  }

  override seek(partition: TopicPartition, offset: number): void {
    super.seek(partition, offset)
    this.#exemptGroup()
  }

  override seekToBeginning(partitions: readonly TopicPartition[]): void {
    super.seekToBeginning(partitions)
    this.#exemptGroup()
  }

  override seekToEnd(partitions: readonly TopicPartition[]): void {
    super.seekToEnd(partitions)
    this.#exemptGroup()
  }

  begin(record: ConsumerRecord): void {
    this.#current = { record, sent: this.#process.sent }
  }

  finish(record: ConsumerRecord): void {
    const { name: client, counter, producers } = this.#process
    const counted = this.#holder?.records.get(record)
    this.#current = null
    if (this.#holder === null || counted === undefined) return

    // An abort undoes the processing, so such a group legitimately processes a record again.
    if (producers.some(({ transactions }) => transactions !== null)) this.#exemptGroup()

    const { group, records } = this.#holder
    const { isReadCommitted, hasHandler } = this
    records.delete(record)
    counter?.process({ group, client, isReadCommitted, isOnlyPolled: !hasHandler }, counted)
  }

  /** Call when the process ends. An interrupted handler is assessed by the records that it has sent. */
  abandon(): void {
    const { counter, producers, sent, acknowledged } = this.#process
    const holder = this.#holder
    const current = this.#current
    if (holder === null || counter === null) return

    const counted = current && holder.records.get(current.record)
    if (current !== null && counted) {
      const isUnknown = producers.length === 0 || sent > current.sent
      if (sent > current.sent && acknowledged === sent) this.finish(current.record)
      else if (isUnknown) counter.markUnknown(holder.group, counted.id)
    }

    holder.records.clear()
    counter.holders.delete(holder)
    counter.update()
  }

  #exemptGroup(): void {
    if (this.#holder !== null) this.#process.counter?.exempt(this.#holder.group)
  }
}

/** A share group redelivers a released record on purpose, so its records are not counted. */
export class ObservedShareConsumer extends ShareConsumer {
  readonly #process: ProcessRecords

  constructor(configs: Configs, ports: ClientPorts, process: ProcessRecords) {
    super(configs, ports)
    this.#process = process
  }

  override subscribe(topics: readonly string[]): void {
    super.subscribe(topics)
    for (const topic of topics) this.#process.consumes.add(topic)
  }

  override poll(maxWaitMs: number): ReturnType<ShareConsumer['poll']> {
    return observe(super.poll(maxWaitMs), (records) => this.#process.received.add(records))
  }
}

/** Returns the same promise, so that the order of the callers' continuations does not change. */
function observe<T>(promise: Promise<T>, onResult: (result: T) => void): Promise<T> {
  promise.then(onResult, () => undefined)
  return promise
}
