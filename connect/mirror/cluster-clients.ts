import type { Properties } from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'
import { hasErrorCode, messageOf } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import {
  Admin,
  clientConfigDefs,
  Consumer,
  Producer,
  type ClientPorts,
  type NewTopic,
} from '../../src/client/index.ts'
import type { EventFields } from '../../src/ports/events.ts'
import { clientSettings, type ClientKind, type FlowSide } from './client-settings.ts'
import type { CommonValues } from './settings.ts'

/** A restart or a single failed broker should not count as an unreachable cluster. */
const UNREACHABLE_AFTER_MS = 2000

interface Closable {
  close(options: { readonly timeoutMs: number }): Promise<void>
}

export interface ClusterClientsOptions {
  readonly side: FlowSide
  readonly properties: Properties
  readonly values: CommonValues
  readonly ports: ClientPorts
  readonly warn: (message: string) => void
}

/** Opens a connector's or task's clients for one cluster, and reports its problems by alias. */
export class ClusterClients {
  readonly alias: string
  /** Such as `cluster "primary"`. */
  readonly name: string
  readonly ports: ClientPorts
  /** `admin.timeout.ms` */
  readonly timeoutMs: number
  readonly warn: (message: string) => void
  readonly #options: ClusterClientsOptions
  readonly #clients: Closable[] = []
  readonly #connections = new Set<string>()
  #admin: Admin | null = null
  #failingSinceMs: number | null = null
  #isUnreachable = false
  #isClosed = false

  constructor(options: ClusterClientsOptions) {
    const { ports, side, values } = options
    this.#options = options
    this.timeoutMs = values['admin.timeout.ms']
    this.warn = options.warn
    this.alias = values[`${side}.cluster.alias`]
    this.name = `cluster "${this.alias}"`
    this.ports = {
      ...ports,
      events: {
        emit: (kind, fields) => {
          ports.events?.emit(kind, fields)
          this.#observe(kind, fields)
        },
      },
    }
  }

  get admin(): Admin {
    const timeout = { 'default.api.timeout.ms': String(this.timeoutMs) }
    return (this.#admin ??= this.#open(
      () => new Admin({ ...timeout, ...this.settings('admin', 'admin') }, this.ports),
    ))
  }

  consumer(role: string): Consumer {
    return this.#open(() => new Consumer(this.settings('consumer', role), this.ports))
  }

  producer(role: string): Producer {
    return this.#open(() => new Producer(this.settings('producer', role), this.ports))
  }

  /** The client ID has Kafka's form, `A->B|CONNECTOR|ROLE`, after any ID that the user has set. */
  settings(kind: ClientKind, role: string): Properties {
    const { properties, side, values, warn } = this.#options
    const settings = clientSettings(properties, side, kind)
    const known = clientConfigDefs[kind].keys
    for (const name of Object.keys(settings).filter((each) => !known.has(each))) {
      warn(
        `The ${kind} setting "${name}" for ${this.name} has no effect${didYouMean(name, known.keys())}`,
      )
    }
    const flow = `${values['source.cluster.alias']}->${values['target.cluster.alias']}`
    const parts = [settings['client.id'], flow, properties['name'], role]
    return { ...settings, 'client.id': parts.filter((part) => part !== undefined).join('|') }
  }

  /** Does nothing if the topic exists. `setting` is the source of its replication factor. */
  async createTopic(topic: NewTopic, setting: string): Promise<void> {
    try {
      await this.admin.createTopics([topic], { ifNotExists: true })
    } catch (error) {
      let reason = messageOf(error)
      if (hasErrorCode(error, 'INVALID_REPLICATION_FACTOR')) {
        const { length } = (await this.admin.describeCluster()).brokers
        reason = `${setting} is ${topic.replicationFactor}, but the cluster has ${length} ${length === 1 ? 'broker' : 'brokers'}. Lower it or add brokers`
      }
      throw new ConnectError(`Cannot create topic "${topic.name}" on ${this.name}: ${reason}`, {
        cause: error,
      })
    }
  }

  /** Looks for the topic first, so that a principal without the CREATE permission can use it. */
  async ensureInternalTopic(
    name: string,
    replicationFactor: number,
    setting: string,
  ): Promise<void> {
    const topics = await this.call('list the topics', (admin) => admin.listTopics())
    if (topics.some((topic) => topic.name === name)) return
    const configs = { 'cleanup.policy': 'compact' }
    await this.createTopic({ name, partitions: 1, replicationFactor, configs }, setting)
  }

  /** Rejects with a `ConnectError` that names the cluster. */
  async call<T>(what: string, request: (admin: Admin) => Promise<T>): Promise<T> {
    try {
      return await request(this.admin)
    } catch (error) {
      throw new ConnectError(`Cannot ${what} on ${this.name}: ${messageOf(error)}`, {
        cause: error,
      })
    }
  }

  /** Makes `close` also close a client that was created with `settings`. */
  closeWith(client: Closable): void {
    this.#clients.push(client)
  }

  /** Discards unsent records, and rejects pending requests. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#clients.map((client) => client.close({ timeoutMs: 0 })))
  }

  #open<Client extends Admin | Consumer | Producer>(create: () => Client): Client {
    if (this.#isClosed) throw new ConnectError(`The clients of ${this.name} are closed`)
    const client = create()
    this.#clients.push(client)
    return client
  }

  #observe(kind: string, fields: unknown): void {
    const { warn, ports } = this.#options
    if (kind === 'client.offset-out-of-range') {
      const { topic, partition, offset, resetTo } = fields as EventFields[typeof kind]
      warn(
        `Offset ${offset} of ${topic}-${partition} is out of range on ${this.name}, so reading continues at the ${resetTo} offset. The records were deleted, or the topic was truncated or recreated`,
      )
    }
    if (kind === 'client.log-truncated') {
      const { topic, partition, resumeAt } = fields as EventFields[typeof kind]
      warn(
        `${topic}-${partition} was truncated on ${this.name}, so reading continues at offset ${resumeAt}`,
      )
    }
    if (kind !== 'client.connected' && kind !== 'client.disconnected') return
    const { client, broker, lane, address, why } = fields as EventFields['client.disconnected']
    const connection = `${client} ${broker} ${lane}`
    if (kind === 'client.connected') {
      if (this.#isUnreachable) warn(`Cluster "${this.alias}" is reachable again`)
      this.#connections.add(connection)
      this.#failingSinceMs = null
      this.#isUnreachable = false
    } else if (
      !this.#connections.delete(connection) &&
      this.#connections.size === 0 &&
      why !== null
    ) {
      const nowMs = ports.clock.monoMs()
      this.#failingSinceMs ??= nowMs
      if (this.#isUnreachable || nowMs - this.#failingSinceMs < UNREACHABLE_AFTER_MS) return
      this.#isUnreachable = true
      warn(`Cluster "${this.alias}" is unreachable at ${address} (${why}); retrying`)
    }
  }
}
