import type { Config, UnknownName } from '../../base/config-def.ts'
import { parseClientConfig, type Properties } from '../client-config.ts'
import type { ClientPorts } from '../client-ports.ts'
import { asPromise } from '../retry.ts'
import type { AcknowledgeType } from './share-acknowledgements.ts'
import { ShareConsumerCore, type CommitOutcome } from './share-consumer-core.ts'
import type { ShareRecord } from './share-records.ts'
import type { AcknowledgementOutcome } from './share-session.ts'

const DEFAULT_CLOSE_TIMEOUT_MS = 30_000

/**
 * Reads records together with the other members of a share group (KIP-932), with the settings of Kafka's own share consumer:
 * every record is locked for one of them at a time until it is acknowledged. With `share.acknowledgement.mode=implicit` the
 * next poll or commit accepts all that the last one gave.
 */
export class ShareConsumer {
  readonly config: Config
  /** Given properties that no share consumer knows. */
  readonly unknownProperties: readonly UnknownName[]
  readonly #core: ShareConsumerCore
  #closing: Promise<void> | null = null

  /** Throws `ConfigError` for settings that cannot be used. */
  constructor(properties: Properties, ports: ClientPorts) {
    const { config, unknownNames } = parseClientConfig('shareConsumer', properties)
    this.config = config
    this.unknownProperties = unknownNames
    this.#core = new ShareConsumerCore(config, ports)
  }

  /** Joins the group of `group.id`, or changes what it reads there. */
  subscribe(topics: readonly string[]): void {
    this.#core.subscribe(topics)
  }

  /** Told what became of every acknowledgement, those that go with a poll included. */
  onAcknowledged(listener: (outcome: AcknowledgementOutcome) => void): void {
    this.#core.onAcknowledged = listener
  }

  /** The next records, as soon as there are some, at most `max.poll.records`; none after `maxWaitMs`. */
  poll(maxWaitMs: number): Promise<readonly ShareRecord[]> {
    return asPromise((done) => this.#core.poll(maxWaitMs, done))
  }

  /** In explicit mode: to be done for every record before the next poll. Throws when it is not held any more. */
  acknowledge(record: ShareRecord, type: AcknowledgeType = 'accept'): void {
    this.#core.acknowledge(record, type)
  }

  /** Sends the acknowledgements and waits for what becomes of them, by `topic-partition`. */
  commitSync(): Promise<CommitOutcome> {
    const timeoutMs = this.config.int('default.api.timeout.ms')
    return asPromise((done) => this.#core.commit(timeoutMs, done))
  }

  /** Its id in the group, from the start. */
  memberId(): string {
    return this.#core.memberId
  }

  /** Sends what was acknowledged, lets others have the rest, leaves the group. Safe to call twice. */
  close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    const timeoutMs = options.timeoutMs ?? DEFAULT_CLOSE_TIMEOUT_MS
    this.#closing ??= new Promise((resolve) => this.#core.close(timeoutMs, resolve))
    return this.#closing
  }
}
