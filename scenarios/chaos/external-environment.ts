// An existing cluster in place of a new one. Its requests are not visible, and nothing on it changes
// except the topics that the run creates and whatever the application does itself.
import type { Broker, Cluster } from '../../fixture/index.ts'
import { bootstrapVariables, OWN_CLIENT_ID, producerRecords } from '../../fixture/internal.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { headerTexts } from '../../failures/history/records/record-text.ts'
import { ConfigError, KafketteError, messageOf, TimeoutError } from '../../src/base/errors.ts'
import { keyOf } from '../../src/base/topic-partition.ts'
import { Admin, Consumer, Producer, type Properties } from '../../src/client/index.ts'
import { monotonicMs } from '../../src/real/system-timers.ts'
import type { SecurityEnvironment } from './app/security-env.ts'
import { RunEnvironment } from './environment.ts'
import type { InputCluster } from './input/input-cluster.ts'
import { quote, type Item } from './record-id.ts'
import type { Scenario } from './scenario.ts'
import { HeldRecords } from './watch/held-records.ts'

const POLL_MS = 20
const API_TIMEOUT_MS = 30_000
/** A member that starts at the latest offset must have looked it up before the input begins. */
const POSITION_MS = 2000
/** A consumer without a group cannot be seen, so it gets this long to start. */
const UNSEEN_START_MS = 15_000

export interface ExternalCluster {
  /** `bootstrap.servers` and the security configs. */
  readonly connection: Properties
  /** The topics that the run creates. None of them may exist yet. */
  readonly topics: readonly string[]
  readonly partitions: number
  /** The application's groups, as far as they are known. None of them may have members. */
  readonly groups: readonly string[]
}

export class ExternalEnvironment extends RunEnvironment {
  readonly #external: ExternalCluster
  readonly #admin: Admin
  readonly #created: string[] = []
  readonly #producers: Producer[] = []
  /** The groups that had members before the application started. */
  #foreignGroups = new Set<string>()
  #startedMs = 0
  #assignedMs = Infinity

  constructor(scenario: Scenario, external: ExternalCluster) {
    super(scenario)
    this.#external = external
    const timeout = { 'default.api.timeout.ms': String(API_TIMEOUT_MS) }
    this.#admin = new Admin({ ...this.connection, ...timeout }, realPorts())
  }

  override get admin(): Cluster['admin'] {
    return this.#admin
  }

  override get brokers(): readonly Broker[] {
    return []
  }

  override get connection(): Properties {
    return { ...this.#external.connection, 'client.id': OWN_CLIENT_ID }
  }

  /** Throws `ConfigError`, before it changes anything, if the application would meet real data. */
  override async start(): Promise<void> {
    const { topics, partitions, groups } = this.#external
    const existing = await this.#admin.listTopics().catch((error: unknown) => {
      const servers = this.connection['bootstrap.servers'] ?? ''
      const message = `cannot reach a cluster at ${servers}: ${messageOf(error)}`
      throw new KafketteError('CONNECTION', message)
    })
    const taken = existing.find(({ name }) => topics.includes(name))
    if (taken !== undefined) {
      throw new ConfigError(
        `the topic ${quote(taken.name)} exists on that cluster; a benchmark creates and deletes its own topics, so give the service new names`,
      )
    }

    const listed = await this.#admin.groups.list()
    const active = listed.filter(({ state }) => state !== 'Empty' && state !== 'Dead')
    this.#foreignGroups = new Set(active.map(({ groupId }) => groupId))
    const shared = groups.find((group) => this.#foreignGroups.has(group))
    if (shared !== undefined) {
      throw new ConfigError(
        `the group ${quote(shared)} has members on that cluster, which the service would disturb; give it another group ID, or wait for their sessions to expire`,
      )
    }

    // Topics are created one at a time, so that the cleanup never deletes another client's topic.
    for (const name of topics) {
      await this.#admin.createTopics([{ name, partitions }])
      this.#created.push(name)
    }
    this.#startedMs = monotonicMs()
  }

  override async stop(onError: (error: unknown) => void): Promise<void> {
    await Promise.all(this.#producers.map((producer) => producer.close({ timeoutMs: 0 })))
    if (this.#created.length > 0) {
      await this.#admin.deleteTopics(this.#created, { ifExists: true }).catch((error: unknown) => {
        onError(`could not delete the topics ${this.#created.join(', ')}: ${messageOf(error)}`)
      })
    }
    await this.#admin.close()
  }

  override openVariables(): Promise<SecurityEnvironment> {
    const env = bootstrapVariables(this.connection['bootstrap.servers'] ?? '')
    return Promise.resolve({ env, remove: () => undefined })
  }

  override inputCluster(signal: AbortSignal): InputCluster {
    const createProducer = (properties: Properties): Producer =>
      new Producer({ ...this.connection, ...properties }, realPorts())
    const producer = createProducer({ 'linger.ms': '0' })
    this.#producers.push(producer)

    return {
      admin: this.#admin,
      createProducer,
      encode: (_topic, records) => Promise.resolve(records),
      produce: (topic, records) =>
        Promise.all(producerRecords(topic, records).map((record) => producer.send(record))),
      read: (topic, timeoutMs, isolation) =>
        this.#read(topic, timeoutMs, new HeldRecords(signal), isolation),
    }
  }

  override async readOutput(
    topic: string,
    _alias: string | undefined,
    timeoutMs: number,
    held: HeldRecords,
  ): Promise<readonly Item[]> {
    return this.#created.includes(topic) ? this.#read(topic, timeoutMs, held) : []
  }

  override loadSchemas(): null {
    return null
  }

  override findInstability(): Promise<null> {
    return Promise.resolve(null)
  }

  override hasConnected(): Promise<boolean> {
    return Promise.resolve(true)
  }

  override async hasFetched(topic: string): Promise<boolean> {
    const members = await this.members()
    const isAssigned = members.some(({ partitions }) => partitions.some((it) => it.topic === topic))
    if (isAssigned) this.#assignedMs = Math.min(this.#assignedMs, monotonicMs())

    const isUnseen = members.length === 0 && monotonicMs() > this.#startedMs + UNSEEN_START_MS
    return isUnseen || monotonicMs() > this.#assignedMs + POSITION_MS
  }

  /** The runner removes no member and ends no transaction on a cluster that is not its own. */
  override expireSessions(): Promise<void> {
    return Promise.resolve()
  }

  protected override isApp(id: string): boolean {
    const { groups } = this.#external
    return groups.length > 0 ? groups.includes(id) : !this.#foreignGroups.has(id)
  }

  async #read(
    topic: string,
    timeoutMs: number,
    held: HeldRecords,
    isolation = 'read_committed',
  ): Promise<readonly Item[]> {
    const properties = { ...this.connection, 'isolation.level': isolation }
    const consumer = new Consumer(properties, realPorts())
    const length = this.#external.partitions
    const partitions = Array.from({ length }, (_, partition) => ({ topic, partition }))
    const deadlineMs = monotonicMs() + timeoutMs
    const items: Item[] = []

    try {
      consumer.assign(partitions)
      consumer.seekToBeginning(partitions)
      const ends = await consumer.endOffsets(partitions)
      const isBehind = (each: (typeof partitions)[number]): boolean =>
        (consumer.knownPosition(each) ?? 0) < (ends.get(keyOf(each)) ?? 0)

      while (partitions.some(isBehind)) {
        if (monotonicMs() > deadlineMs) throw new TimeoutError(`could not read ${quote(topic)}`)
        for (const { partition, offset, key, value, headers } of await consumer.poll(POLL_MS)) {
          const content = { keyBytes: key, bytes: value, headers: headerTexts(headers) }
          items.push(held.add({ topic, partition, offset, ...content }))
        }
      }
    } finally {
      await consumer.close({ timeoutMs: 0 })
    }
    return items.sort((a, b) => a.partition - b.partition || a.offset - b.offset)
  }
}
