import { hasErrorCode, isError, messageOf, isEndedByPeer } from '../../../src/base/errors.ts'
import { Admin, isRetriableError, type ClientPorts } from '../../../src/client/index.ts'
import { ConnectError } from '../../api/errors.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { sleep } from '../../runtime/waiting.ts'

const RETRY_MS = 500
/** How long a cluster may take to respond before a warning reports it as unreachable. */
export const WARN_AFTER_MS = 2000

/** A replication factor setting, and a topic that would be created with it. */
export interface FactorUse {
  readonly setting: string
  readonly factor: number
  readonly topic: string
}

/** Finds out whether a cluster responds, and which replication factors it can provide. */
export class ClusterProbe {
  readonly alias: string
  /** Resolves when the cluster responds or the probe is closed. Rejects if a retry cannot help. */
  readonly settled: Promise<void>
  readonly #servers: string
  readonly #admin: Admin
  readonly #closing = new AbortController()
  #lastError = 'no response'
  #isRejected = false
  #brokers: number | null = null

  /** `settings` configure an admin client. Throws `ConnectError` if they are invalid. */
  constructor(alias: string, settings: Properties, ports: ClientPorts) {
    this.alias = alias
    this.#servers = settings['bootstrap.servers']?.trim() ?? ''
    const emit = (kind: string, { why, code }: Readonly<Record<string, unknown>>): void => {
      if (kind !== 'client.disconnected' || typeof why !== 'string') return
      this.#lastError = why
      this.#isRejected = typeof code === 'string' && isEndedByPeer(code)
    }
    try {
      this.#admin = new Admin(
        { 'client.id': `${alias}-mm2-probe`, ...settings },
        { ...ports, events: { emit } },
      )
    } catch (error) {
      throw new ConnectError(`Cluster "${alias}": ${messageOf(error)}`, { cause: error })
    }
    this.settled = this.#describe(ports)
    // The caller may fail for another reason before it awaits this probe.
    this.settled.catch(() => undefined)
  }

  /** The number of live brokers, or null until the cluster has responded. */
  get brokers(): number | null {
    return this.#brokers
  }

  /** Describes a cluster that has not responded. */
  get problem(): string {
    const hint = this.#isRejected ? '; check its security.protocol' : ''
    return `Cannot reach cluster "${this.alias}" at ${this.#servers} (${this.#lastError}${hint})`
  }

  /**
   * Whether the cluster would reject the topic for its replication factor. Only the controller can
   * tell, because it also places replicas on brokers that are down. False if the topic exists.
   */
  async rejects({ factor, topic }: FactorUse): Promise<boolean> {
    if (this.#brokers === null || factor <= this.#brokers) return false
    const topics = [{ name: topic, partitions: 1, replicationFactor: factor }]
    return await this.#admin.createTopics(topics, { validateOnly: true }).then(
      () => false,
      (error: unknown) => hasErrorCode(error, 'INVALID_REPLICATION_FACTOR'),
    )
  }

  async hasTopic(name: string): Promise<boolean> {
    return (await this.#admin.listTopics()).some((topic) => topic.name === name)
  }

  close(): Promise<void> {
    this.#closing.abort()
    return this.#admin.close()
  }

  async #describe({ clock }: ClientPorts): Promise<void> {
    const { signal } = this.#closing
    while (this.#brokers === null && !signal.aborted) {
      try {
        this.#brokers = (await this.#admin.describeCluster()).brokers.length
      } catch (error) {
        // A source cluster older than Kafka 2.8 has no DescribeCluster.
        if (hasErrorCode(error, 'UNSUPPORTED_VERSION')) this.#brokers = Infinity
        else if (this.#isWorthRetrying(error)) await sleep(clock, RETRY_MS, signal)
        else {
          const text = `Cannot connect to cluster "${this.alias}" at ${this.#servers}: ${messageOf(error)}`
          throw new ConnectError(text, { cause: error })
        }
      }
    }
  }

  #isWorthRetrying(error: unknown): boolean {
    return this.#closing.signal.aborted || (isError(error) && isRetriableError(error))
  }
}
