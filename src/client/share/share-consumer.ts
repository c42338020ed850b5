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
 * A share consumer (KIP-932) with the configs of Java's KafkaShareConsumer. A record is locked to
 * one member until it is acknowledged or the lock expires. With
 * `share.acknowledgement.mode=implicit`, a poll or commit accepts all records of the previous poll.
 */
export class ShareConsumer {
  readonly config: Config
  /** The supplied properties that are not share consumer configs. */
  readonly unknownProperties: readonly UnknownName[]
  readonly #core: ShareConsumerCore
  #closing: Promise<void> | null = null

  /** Throws `ConfigError` if a config is invalid. */
  constructor(properties: Properties, ports: ClientPorts) {
    const { config, unknownNames } = parseClientConfig('shareConsumer', properties)
    this.config = config
    this.unknownProperties = unknownNames
    this.#core = new ShareConsumerCore(config, ports)
  }

  /** Joins the group, or changes the subscription. */
  subscribe(topics: readonly string[]): void {
    this.#core.subscribe(topics)
  }

  /** Sets the listener for the results of all acknowledgements, including those sent by `poll`. */
  onAcknowledged(listener: (outcome: AcknowledgementOutcome) => void): void {
    this.#core.onAcknowledged = listener
  }

  /** Resolves with up to `max.poll.records` records, or with none after `maxWaitMs`. */
  poll(maxWaitMs: number): Promise<readonly ShareRecord[]> {
    return asPromise((done) => this.#core.poll(maxWaitMs, done))
  }

  /**
   * In explicit mode, every record must be acknowledged before the next poll. Throws in implicit
   * mode, or if this consumer no longer holds the record.
   */
  acknowledge(record: ShareRecord, type: AcknowledgeType = 'accept'): void {
    this.#core.acknowledge(record, type)
  }

  /** Sends the acknowledgements and returns an error or null for each `topic-partition`. */
  commitSync(): Promise<CommitOutcome> {
    const timeoutMs = this.config.int('default.api.timeout.ms')
    return asPromise((done) => this.#core.commit(timeoutMs, done))
  }

  /** Returns the member ID, which the client generates once. */
  memberId(): string {
    return this.#core.memberId
  }

  /**
   * Sends the pending acknowledgements, releases the other records and leaves the group.
   * `timeoutMs` defaults to 30 s. Safe to call twice.
   */
  close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    const timeoutMs = options.timeoutMs ?? DEFAULT_CLOSE_TIMEOUT_MS
    this.#closing ??= new Promise((resolve) => this.#core.close(timeoutMs, resolve))
    return this.#closing
  }
}
