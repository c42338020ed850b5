type Client = { client: string }
type Channel = Client & { broker: number; address: string; lane: 'main' | 'fetch' | 'coordinator' }
type Member = Client & { group: string; member: string }
type Producer = Client & { producerId: number; epoch: number }

export interface ClientEvents {
  /** A connection to a broker is ready; `lane` is its purpose. */
  'client.connected': Channel
  /** A connection closed or could not be opened; `why` is null for a clean close. `code` is a system error name, or `EOF` if the broker closed it. */
  'client.disconnected': Channel & { why: string | null; code: string | null }
  /** TLS or SASL failed on a connection to a broker. `client.disconnected` follows. */
  'client.authentication-failed': Channel & { why: string }
  /** The client discarded the known brokers and returned to the bootstrap servers. */
  'client.rebootstrapped': Client & { why: string }
  /** The operation `what` failed and will be retried. */
  'client.retrying': Client & { what: string; why: string }
  /** A Metadata response had topic errors, listed as `{topic=ERROR, ...}`. */
  'client.metadata-problem': Client & { topics: string }
  /** The client found the coordinator for a group ID or transactional ID. */
  'client.coordinator-found': Client & { key: string; broker: number }
  /** The client joined a group. */
  'client.group-joined': Member & { generation: number; isLeader: boolean }
  /** The client must rejoin its group. */
  'client.group-rejoin': Member & { why: string }
  /** The client is leaving its group. */
  'client.group-left': Member & { reason: string }
  /** The consumer lost its partitions without a chance to commit. */
  'client.partitions-lost': Client & { count: number; why: string }
  /** The consumer is resetting a position that was out of range. */
  'client.offset-out-of-range': Client & {
    topic: string
    partition: number
    offset: number | null
    resetTo: 'earliest' | 'latest' | 'by_duration'
  }
  /** The leader's log lacks records before the consumer's position, so the consumer goes back. */
  'client.log-truncated': Client & {
    topic: string
    partition: number
    offset: number | null
    resumeAt: number
  }
  /** An automatic offset commit failed. */
  'client.auto-commit-failed': Client & { why: string }
  /** The idempotent producer incremented its epoch. */
  'client.producer-epoch-bumped': Producer
  /**
   * The transactional producer received its ID and epoch; `isProtocol2` means transaction version 2
   * (KIP-890).
   */
  'client.transactions-initialized': Producer & { isProtocol2: boolean }
  /** The producer's transaction failed. */
  'client.transaction-failed': Client & { severity: 'retry' | 'abortable' | 'fatal'; why: string }
}
