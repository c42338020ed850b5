import { isInternalTopic } from '../../../broker/index.ts'
import {
  SANDBOX_LIMITS,
  TOPIC_SETTINGS,
  type SandboxTopic,
  type TopicSettings,
} from '../../model/sandbox.ts'
import {
  newestView,
  type AdminDone,
  type SimBackend,
  type TopicPlan,
} from '../../../scenarios/simulator/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { isRetriableError } from '../../../src/client/kafka-error.ts'
import { assertSetting, describeError } from './sandbox-client.ts'

const ATTEMPTS = 4
const RETRY_MS = 300

/** Short retention bounds the memory use of a long run. */
const RETENTION = { 'retention.ms': '120000', 'segment.ms': '20000' }

/** Kafka's defaults. */
const DEFAULTS: TopicSettings = {
  'min.insync.replicas': '1',
  'unclean.leader.election.enable': 'false',
  'cleanup.policy': 'delete',
}

export type Notify = (text: string, isError?: boolean) => void

export function topicPlan(name: string, partitions: number, replicationFactor: number): TopicPlan {
  const minIsr = String(Math.min(2, replicationFactor))
  const configs = { ...RETENTION, 'min.insync.replicas': minIsr }
  return { name, partitions, replicationFactor, configs }
}

/** Creates and changes topics with admin requests, and reports their results. */
export class SandboxTopics {
  readonly #backend: SimBackend
  readonly #notify: Notify
  readonly #isHidden: (topic: string) => boolean
  /** The changes that have no response yet, by `topic setting`. */
  readonly #requested = new Map<string, { readonly value: string }>()
  readonly #creating = new Set<string>()
  /** Requests are sent one at a time, so that a retry cannot overwrite a later change. */
  readonly #queue: (() => void)[] = []

  constructor(backend: SimBackend, notify: Notify, isHidden: (topic: string) => boolean) {
    this.#backend = backend
    this.#notify = notify
    this.#isHidden = isHidden
  }

  /** Whether no request is waiting for its response. */
  get isIdle(): boolean {
    return this.#queue.length === 0
  }

  list(): readonly SandboxTopic[] {
    const { cluster, plan } = this.#backend
    const image = newestView(cluster)?.image
    if (image === undefined) return []
    const topics = [...image.topicsByName.values()]
    return topics
      .filter(({ name }) => !isInternalTopic(name) && !this.#isHidden(name))
      .map(({ name, partitions }) => {
        const valueOf = (setting: keyof TopicSettings): string =>
          this.#requested.get(`${name} ${setting}`)?.value ??
          image.topicConfig(name).get(setting) ??
          plan.cluster.properties[setting] ??
          DEFAULTS[setting]
        const first = partitions.get(0)
        return {
          name,
          partitions: partitions.size,
          replicas: first === undefined ? 0 : first.replicas.length - first.addingReplicas.length,
          settings: {
            'min.insync.replicas': valueOf('min.insync.replicas'),
            'unclean.leader.election.enable': valueOf('unclean.leader.election.enable'),
            'cleanup.policy': valueOf('cleanup.policy'),
          },
        }
      })
  }

  /** Throws `ConfigError` unless the topic exists or is being created. */
  assertKnown(name: string): void {
    if (!this.#creating.has(name)) this.#find(name)
  }

  create(name: string, partitions: number, replicas: number): void {
    const names = new Set([...this.list().map((topic) => topic.name), ...this.#creating])
    if (this.#isHidden(name)) throw new ConfigError(`The name "${name}" is reserved for Connect`)
    if (names.has(name)) throw new ConfigError(`Topic "${name}" already exists`)
    if (names.size >= SANDBOX_LIMITS.topics) {
      throw new ConfigError(`The sandbox can have at most ${SANDBOX_LIMITS.topics} topics`)
    }
    this.#creating.add(name)
    this.#request(
      `create topic ${name}`,
      (done) => this.#backend.admin.createTopic(topicPlan(name, partitions, replicas), done),
      () => this.#creating.delete(name),
    )
  }

  addPartitions(name: string, total: number): void {
    this.assertKnown(name)
    this.#request(`increase the partitions of ${name} to ${total}`, (done) =>
      this.#backend.admin.createPartitions(name, total, done),
    )
  }

  set(topic: string, name: string, value: string): void {
    this.assertKnown(topic)
    assertSetting(TOPIC_SETTINGS, `Topic ${topic}`, name, value)
    const [key, change] = [`${topic} ${name}`, { value }]
    this.#requested.set(key, change)
    this.#request(
      `set ${name}=${value} on ${topic}`,
      (done) => this.#backend.admin.alterTopic(topic, name, value, done),
      () => this.#requested.get(key) === change && this.#requested.delete(key),
    )
  }

  /** Assigns the replicas in turn, starting with the newest broker. */
  reassign(name: string): void {
    const { partitions, replicas } = this.#find(name)
    const brokers = this.#backend.cluster.nodes.filter(({ isBroker }) => isBroker)
    const moves = Array.from({ length: partitions }, (_, partition) => ({
      topic: name,
      partition,
      replicas: Array.from(
        { length: replicas },
        (_unused, index) => brokers.length - ((partition + index) % brokers.length),
      ),
    }))
    this.#request(`reassign the replicas of ${name}`, (done) =>
      this.#backend.admin.reassign(moves, done),
    )
  }

  electPreferred(): void {
    this.#request('elect the preferred leaders', (done) => this.#backend.admin.electPreferred(done))
  }

  #find(name: string): SandboxTopic {
    const topic = this.list().find((each) => each.name === name)
    if (topic === undefined) throw new ConfigError(`There is no topic "${name}"`)
    return topic
  }

  #request(what: string, send: (done: AdminDone) => void, onEnd?: () => unknown): void {
    const attempt = (left: number): void =>
      send((error) => {
        if (error !== null && isRetriableError(error) && left > 1) {
          return this.#backend.admin.after(RETRY_MS, () => attempt(left - 1))
        }
        onEnd?.()
        if (error === null) this.#notify(`The cluster accepted the request to ${what}.`)
        else this.#notify(`The request to ${what} failed: ${describeError(error)}.`, true)
        this.#queue.shift()
        this.#queue[0]?.()
      })
    this.#notify(`Sending a request to ${what}.`)
    this.#queue.push(() => attempt(ATTEMPTS))
    if (this.#queue.length === 1) attempt(ATTEMPTS)
  }
}
