export const HEARTBEATS_TOPIC = 'heartbeats'

export interface PolicyOptions {
  /** `IdentityReplicationPolicy`: remote topics keep their names. */
  readonly isIdentity: boolean
  /** `replication.policy.separator` */
  readonly separator: string
  /** The separator in the names of the checkpoints and offset syncs topics. */
  readonly internalSeparator: string
}

/** Names remote and internal topics, as Kafka's two `ReplicationPolicy` classes do. */
export class ReplicationPolicy {
  readonly #options: PolicyOptions

  constructor(options: PolicyOptions) {
    this.#options = options
  }

  remoteTopic(sourceAlias: string, topic: string): string {
    return this.#hasPrefixes(topic) ? sourceAlias + this.#options.separator + topic : topic
  }

  /** The topic is named after the cluster that it is not on. */
  offsetSyncsTopic(otherAlias: string): string {
    return ['mm2-offset-syncs', otherAlias, 'internal'].join(this.#options.internalSeparator)
  }

  checkpointsTopic(sourceAlias: string): string {
    return [sourceAlias, 'checkpoints', 'internal'].join(this.#options.internalSeparator)
  }

  /** Internal topics are never replicated, whatever the topic filter says. */
  isInternal(topic: string): boolean {
    const isOwn =
      topic.startsWith('mm2') && topic.endsWith(`${this.#options.internalSeparator}internal`)
    return isOwn || topic.endsWith(this.checkpointsTopic('')) || /^(?:__|\.)/.test(topic)
  }

  /** True for `heartbeats` and for its remote topics. */
  isHeartbeats(topic: string): boolean {
    return this.#upstreamNames(topic).at(-1) === HEARTBEATS_TOPIC
  }

  /**
   * Whether the topic's name shows that it has been replicated from `alias`, directly or through
   * other clusters. Unlike Kafka, this also finds an alias that contains the separator.
   */
  cameFrom(alias: string, topic: string): boolean {
    if (!this.#hasPrefixes(topic)) return false
    // An empty separator makes Kafka read each character as an alias.
    if (this.#options.separator === '' && alias.length !== 1) return false
    const prefix = alias + this.#options.separator
    return this.#upstreamNames(topic).some((name) => name.startsWith(prefix) && name !== prefix)
  }

  /** The topic, and then its name on each earlier cluster: `B.A.t`, `A.t`, `t`. */
  #upstreamNames(topic: string): readonly string[] {
    if (!this.#hasPrefixes(topic)) return [topic]
    const { separator } = this.#options
    return topic.split(separator).map((_, index, parts) => parts.slice(index).join(separator))
  }

  /** Heartbeats get a prefix under both policies, because they trace the replication path. */
  #hasPrefixes(topic: string): boolean {
    return !this.#options.isIdentity || topic.endsWith(HEARTBEATS_TOPIC)
  }
}
