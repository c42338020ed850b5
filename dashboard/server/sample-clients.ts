import { ReceivedRecords, WaitingRecords, withClients } from '../frames/client-records.ts'
import type { Frame } from '../model/frame.ts'
import type { ClientState } from '../../platform/history/traffic.ts'
import type { SampleClientRow } from '../model/responses.ts'
import { hasErrorCode, KafketteError, messageOf } from '../../src/base/errors.ts'
import { Consumer, Producer } from '../../src/client/index.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import type { ClusterClient } from '../../fixture/client/cluster-client.ts'
import type { ClusterComponents } from '../../fixture/cluster/cluster-components.ts'
import { route, type Route } from '../../fixture/control/route.ts'
import type { LiveMessages } from './live-messages.ts'

const TOPIC = 'sample-orders'
const GROUP = 'sample-group'
const PARTITIONS = 3
const KEYS = ['alice', 'bob', 'carol', 'dave', 'erin']
const INTERVAL_MS = 1000
/** A cluster without a running broker must not delay a stop. */
const CLOSE = { timeoutMs: 500 }
/** Kafka's defaults. The fixture's client retries faster than a viewer could follow. */
const BACKOFF = {
  'retry.backoff.ms': '100',
  'retry.backoff.max.ms': '1000',
  'reconnect.backoff.max.ms': '1000',
}
const ROLES = ['producer', 'consumer'] as const

type Role = (typeof ROLES)[number]

/**
 * A producer and a consumer that a viewer can start, so that a new cluster has traffic. Unlike the
 * page's own client, they are subject to faults. They stop when the cluster is reset or stops.
 */
export class SampleClients {
  readonly #cluster: ClusterComponents
  readonly #messages: LiveMessages
  /** The function that stops each running client. */
  readonly #running = new Map<Role, () => Promise<void>>()
  readonly #errors = new Map<Role, string>()
  /** Counts the stops, each of which cancels any start that is still creating the topic. */
  readonly #stops = { producer: 0, consumer: 0 }
  readonly #waiting = new WaitingRecords()
  #received = new ReceivedRecords()
  #produced = 0

  constructor(cluster: ClusterComponents, messages: LiveMessages) {
    this.#cluster = cluster
    this.#messages = messages
    cluster.beforeReset.add(this.close)
  }

  routes(): readonly Route[] {
    const change = (verb: string, act: (role: Role) => Promise<void>): readonly Route[] =>
      ROLES.map((role) =>
        route(
          `POST /clients/${role}/${verb.toLowerCase()}`,
          `${verb}s the sample ${role}.`,
          {},
          () => act(role).then(() => this.#rows()),
        ),
      )
    return [
      route('GET /clients', 'Lists the sample clients.', {}, () => this.#rows()),
      ...change('Start', (role) => this.#start(role)),
      ...change('Stop', (role) => this.#stop(role)),
    ]
  }

  /** Adds the records that the running clients hold. */
  amend(frame: Frame): Frame {
    const clients = [...this.#running.keys()].map((role): ClientState => ({
      id: `sample-${role}`,
      process: 'running',
      ...(role === 'producer'
        ? { produces: [TOPIC], consumes: [], waiting: this.#waiting.state }
        : { produces: [], consumes: [TOPIC], received: this.#received.state }),
    }))
    return withClients(frame, clients)
  }

  readonly close = async (): Promise<void> => {
    await Promise.all(ROLES.map((role) => this.#stop(role)))
  }

  #rows(): readonly SampleClientRow[] {
    return ROLES.map((role) => ({
      role,
      topic: TOPIC,
      isRunning: this.#running.has(role),
      error: this.#errors.get(role) ?? null,
    }))
  }

  async #start(role: Role): Promise<void> {
    const stops = this.#stops[role]
    const client = await this.#cluster.client.open()
    await this.#createTopic(client)
    if (this.#running.has(role) || this.#stops[role] !== stops) return
    this.#running.set(role, role === 'producer' ? this.#produce(client) : this.#consume(client))
  }

  async #stop(role: Role): Promise<void> {
    const stop = this.#running.get(role)
    this.#stops[role] += 1
    this.#running.delete(role)
    if (stop === undefined) return
    await stop().catch(() => undefined)
    this.#errors.delete(role)
    await this.#messages.forget(`sample-${role}`)
  }

  async #createTopic({ admin }: ClusterClient): Promise<void> {
    const brokers = this.#cluster.fleet.brokers.filter(({ isResponsive }) => isResponsive).length
    if (brokers === 0)
      throw new KafketteError('BROKER_STATE', 'No broker is running; start or resume one first')
    if ((await admin.listTopics()).some(({ name }) => name === TOPIC)) return
    const topic = {
      name: TOPIC,
      partitions: PARTITIONS,
      replicationFactor: this.#cluster.fleet.defaultReplicationFactor(brokers),
    }
    await admin.createTopics([topic]).catch((error: unknown) => {
      // The other client may have been started at the same time.
      if (!hasErrorCode(error, 'TOPIC_ALREADY_EXISTS')) throw error
    })
  }

  #produce({ properties, ports }: ClusterClient): () => Promise<void> {
    const own = {
      'client.id': 'sample-producer',
      'delivery.timeout.ms': '35000',
      'max.block.ms': '5000',
    }
    const producer = new Producer({ ...properties, ...BACKOFF, ...own }, ports)
    let timer: ReturnType<typeof setTimeout>
    const send = (): void => {
      const key = KEYS[this.#produced % KEYS.length]
      this.#produced += 1

      const record = { topic: TOPIC, key, value: `order-${this.#produced}` }
      void this.#report('producer', producer.send(record).finally(this.#waiting.add(record)))
      timer = setTimeout(send, INTERVAL_MS)
    }
    send()
    return () => {
      clearTimeout(timer)
      return producer.close(CLOSE)
    }
  }

  #consume({ properties, ports }: ClusterClient): () => Promise<void> {
    const own = {
      'client.id': 'sample-consumer',
      'group.id': GROUP,
      'auto.offset.reset': 'earliest',
      'auto.commit.interval.ms': '2000',
    }
    const consumer = new Consumer({ ...properties, ...BACKOFF, ...own }, ports)
    consumer.subscribe([TOPIC])
    this.#received = new ReceivedRecords()

    let timer: ReturnType<typeof setTimeout>
    let isStopped = false
    const poll = async (): Promise<void> => {
      const polled = consumer.poll(INTERVAL_MS).then((records) => this.#received.add(records))
      const hasSucceeded = await this.#report('consumer', polled)
      if (!isStopped) timer = setTimeout(() => void poll(), hasSucceeded ? 0 : INTERVAL_MS)
    }
    void poll()
    return () => {
      isStopped = true
      clearTimeout(timer)
      return consumer.close(CLOSE)
    }
  }

  /** Keeps the error of the latest call for the page. */
  async #report(role: Role, call: Promise<unknown>): Promise<boolean> {
    try {
      await call
      this.#errors.delete(role)
      return true
    } catch (error) {
      if (this.#running.has(role)) this.#errors.set(role, messageOf(error))
      return false
    }
  }
}
