import {
  ConnectError,
  type Properties,
  type SourceMap,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { withPrefix } from '../../../src/base/with-prefix.ts'
import { clientConfigDefs, Consumer, type ConsumerRecord } from '../../../src/client/index.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import type { SignalChannel } from './signal-channels.ts'
import { parseSignal, type Signal } from './signal-data.ts'
import type { SignalValues } from './signal-settings.ts'
import { SIGNAL_POSITION } from './snapshot-progress.ts'

const POLL_TIMEOUT_MS = 5000

/**
 * Reads signals from partition 0 of a topic. If the group's offset were committed before the source
 * offset that records a requested snapshot, a crash would lose the request. So the position behind
 * such a signal first travels in the source offsets, and is committed once one of them is stored.
 */
export class KafkaChannel implements SignalChannel {
  readonly #name: string
  readonly #emitter: ChangeEmitter
  readonly #context: SourceTaskContext
  readonly #consumer: Consumer
  readonly #partition: TopicPartition
  #hasPosition = false

  constructor(
    values: SignalValues,
    properties: Properties,
    emitter: ChangeEmitter,
    context: SourceTaskContext,
  ) {
    if (context.ports === undefined) {
      throw new ConnectError('The kafka signal channel needs a worker that is connected to Kafka')
    }
    const own = withPrefix(properties, 'signal.consumer.')
    const known = clientConfigDefs.consumer.keys
    for (const name of Object.keys(own).filter((each) => !known.has(each))) {
      context.warn(`signal.consumer.${name} has no effect${didYouMean(name, known.keys())}`)
    }
    const settings = {
      'bootstrap.servers': values['signal.kafka.bootstrap.servers'],
      'client.id': `${values['topic.prefix']}-signals`,
      'group.id': values['signal.kafka.groupId'],
      'auto.offset.reset': 'earliest',
      ...own,
      'enable.auto.commit': 'false',
    }
    this.#name = values['topic.prefix']
    this.#emitter = emitter
    this.#context = context
    this.#partition = {
      topic: values['signal.kafka.topic'] || `${this.#name}-signal`,
      partition: 0,
    }
    this.#consumer = new Consumer(settings, context.ports)
    this.#consumer.assign([this.#partition])
  }

  async read(): Promise<readonly Signal[]> {
    if (!this.#hasPosition) {
      // Unlike `poll`, this rejects if the brokers or the topic cannot be reached.
      const committed = await this.#consumer.position(this.#partition)
      const stored = this.#positionIn(this.#emitter.signalPosition ?? {}) ?? 0
      if (stored > committed) this.#consumer.seek(this.#partition, stored)
      else this.#emitter.signalPosition = null
      this.#hasPosition = true
    }
    const records = await this.#consumer.poll(POLL_TIMEOUT_MS)
    return records.flatMap((record) => this.#signalOf(record) ?? [])
  }

  committed(offset: SourceMap): void {
    const position = this.#positionIn(offset)
    if (position === null || !this.#hasPosition || this.#emitter.signalPosition === null) return
    this.#consumer.commitAsync([{ ...this.#partition, offset: position }], (error) => {
      if (error !== null || position !== this.#positionIn(this.#emitter.signalPosition ?? {}))
        return
      this.#emitter.signalPosition = null
    })
  }

  close(): Promise<void> {
    return this.#consumer.close({ timeoutMs: 0 })
  }

  #signalOf({ key, value, topic, offset }: ConsumerRecord): Signal | null {
    const place = `offset ${offset} of ${topic}`
    if (key?.toString() !== this.#name) {
      const message = `The signal at ${place} is ignored, because its key is not "${this.#name}"`
      // Connectors may share the topic, so only a missing key is certainly a mistake.
      if (key === null) this.#context.warn(message)
      else this.#context.inform?.(message)
      return null
    }
    if (value === null || value.length === 0) return null
    try {
      const signal = parseSignal(value.toString(), false)
      return { ...signal, onAccepted: () => this.#accept(signal, offset + 1) }
    } catch (error) {
      this.#context.warn(`The signal at ${place} is ignored, because ${messageOf(error)}`)
      return null
    }
  }

  #accept({ type }: Signal, position: number): void {
    if (type === 'execute-snapshot' || this.#emitter.signalPosition !== null) this.#hold(position)
    else this.#consumer.commitAsync([{ ...this.#partition, offset: position }])
  }

  #hold(position: number): void {
    this.#emitter.signalPosition = { [SIGNAL_POSITION]: `${this.#partition.topic}:${position}` }
  }

  #positionIn(offset: SourceMap): number | null {
    const [, topic, position] = /^(.+):(\d{1,15})$/.exec(String(offset[SIGNAL_POSITION])) ?? []
    return topic === this.#partition.topic ? Number(position) : null
  }
}
