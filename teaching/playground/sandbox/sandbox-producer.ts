import { textOf, WaitingRecords } from '../../../dashboard/frames/client-records.ts'
import { PRODUCER_SETTINGS, type ClientRole, type ProducerSettings } from '../../model/sandbox.ts'
import type { ClientState } from '../../../failures/history/traffic.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { requiredAcks, type Properties } from '../../../src/client/client-config.ts'
import { Producer } from '../../../src/client/producer/producer.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import { OneWaySends } from './one-way-sends.ts'
import { idHeaders, recordName } from './record-id.ts'
import {
  assertSetting,
  commonProperties,
  describeError,
  exit,
  type ClientApplication,
  type ClientContext,
} from './sandbox-client.ts'

const DELIVERY_TIMEOUT_MS = 60_000
const CLOSE_TIMEOUT_MS = 5000
const KEYS = ['ann', 'bob', 'cho', 'dev', 'eli']
const FULL = 'This run has reached its limit of records. Restart it to send more.'

export const DEFAULT_PRODUCER: ProducerSettings = {
  acks: 'all',
  'enable.idempotence': 'true',
  keys: '5',
  rate: '2',
}

/** An application that sends numbered records at a steady rate. */
export class SandboxProducer implements ClientApplication {
  readonly name: string
  error: string | null = null
  readonly #context: ClientContext
  readonly #topic: string
  readonly #oneWay: OneWaySends
  readonly #waiting = new WaitingRecords()
  #settings: ProducerSettings
  #process: { readonly ports: NodePorts; producer: Producer; timer: Timer | null } | null = null
  #generated = 0

  constructor(context: ClientContext, topic: string, settings: ProducerSettings) {
    this.name = context.name
    this.#context = context
    this.#topic = topic
    this.#settings = settings
    this.#oneWay = new OneWaySends(context.backend.world.scheduler, context.counter)
    context.counter.logs.follow(topic)
  }

  get role(): ClientRole {
    return { role: 'producer', topic: this.#topic, settings: this.#settings }
  }

  describe(): Omit<ClientState, 'process'> {
    return { id: this.name, produces: [this.#topic], consumes: [], waiting: this.#waiting.state }
  }

  start(given: NodePorts): void {
    const ports = { ...given, network: this.#oneWay.watch(given.network) }
    this.error = null
    this.#waiting.clear()
    this.#process = { ports, producer: this.#createProducer(ports), timer: null }
    this.#sendLater()
  }

  stop(): void {
    const process = this.#process
    if (process === null) return
    this.#process = null
    if (process.timer !== null) process.ports.clock.cancel(process.timer)
    process.producer.shutDown(CLOSE_TIMEOUT_MS, () => exit(this.#context))
  }

  pending(): string | null {
    const { count } = this.#waiting.state
    return count === 0 ? null : `${count} sends have no result`
  }

  set(name: string, value: string): void {
    assertSetting(PRODUCER_SETTINGS, this.name, name, value)
    const settings = { ...this.#settings, [name]: value }
    // Kafka's producer also turns idempotence off for these values, unless it is set explicitly.
    if (name === 'acks' && value !== 'all') settings['enable.idempotence'] = 'false'
    if (settings.acks !== 'all' && settings['enable.idempotence'] === 'true') {
      throw new ConfigError('enable.idempotence=true requires acks=all. Change acks first.')
    }
    this.#settings = settings
    const process = this.#process
    if (process === null || !this.#context.backend.world.node(this.name).isUp) return
    if (name === 'rate') return this.#sendLater()
    if (name === 'keys') return
    // A producer's configs are fixed, so a new one takes over while the old one finishes its sends.
    process.ports.clock.after(0, 'sandbox.reconfigure', () => {
      if (this.#process !== process) return
      process.producer.shutDown(DELIVERY_TIMEOUT_MS, () => undefined)
      process.producer = this.#createProducer(process.ports)
    })
  }

  /** Sends one record, by default a generated one. Throws `ConfigError` if the run has too many. */
  send(record?: { readonly key: string | null; readonly value: string }): void {
    if (this.#context.counter.ledger.isFull) throw new ConfigError(FULL)
    this.#process?.ports.clock.after(0, 'sandbox.send', () => this.#produce(record))
  }

  #sendLater(): void {
    const process = this.#process
    if (process === null) return
    const { clock } = process.ports
    if (process.timer !== null) clock.cancel(process.timer)
    const rate = Number(this.#settings.rate)
    if (rate === 0) return
    process.timer = clock.after(1000 / rate, 'sandbox.send', () => {
      this.#produce()
      this.#sendLater()
    })
  }

  #produce(given?: { readonly key: string | null; readonly value: string }): void {
    const { counter, backend } = this.#context
    if (counter.ledger.isFull) this.error = FULL
    if (this.#process === null || counter.ledger.isFull) return
    const { producer } = this.#process
    const id = counter.ledger.nextId(this.name)
    const { key, value } = given ?? { key: this.#nextKey(id), value: recordName(id) }
    const topic = this.#topic
    const sentUs = backend.world.scheduler.nowUs

    const endWait = this.#waiting.add({ key, value })
    producer.produce({ topic, key, value, headers: idHeaders(id) }, (error, metadata) => {
      endWait()
      this.error = error === null ? null : `A send failed: ${describeError(error)}`
      if (metadata === null) return counter.ledger.fail()

      const acks = requiredAcks(producer.config)
      const { partition, offset } = metadata
      const record = { topic, partition, offset, id, ...textOf({ key, value }) }
      counter.acknowledge(record, acks)
      if (acks === 0) this.#oneWay.add(record, sentUs)
    })
  }

  #nextKey(id: number): string | null {
    const { keys } = this.#settings
    if (keys === 'none') return null
    if (keys === 'unique') return `k${id}`
    return KEYS[this.#generated++ % Number(keys)] ?? null
  }

  #createProducer(ports: NodePorts): Producer {
    return new Producer(this.#properties(), ports, {
      allowAutoTopicCreation: false,
      observer: {
        onAttempt: () => undefined,
        onResult: ({ topic, partition }, error) => {
          if (error === null) return
          this.error = `A request for ${topic}-${partition} failed: ${describeError(error)}`
        },
      },
    })
  }

  #properties(): Properties {
    const settings = this.#settings
    return {
      ...commonProperties(this.#context),
      acks: settings.acks,
      'enable.idempotence': settings['enable.idempotence'],
      'delivery.timeout.ms': String(DELIVERY_TIMEOUT_MS),
      // A batch must fit in a scenario's smallest segment, and a small one spreads unkeyed records.
      'batch.size': '512',
    }
  }
}
