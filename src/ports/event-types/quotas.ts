export interface QuotaEvents {
  /**
   * A client exceeded `quota`, such as `producer_byte_rate`, and its connection is muted for
   * `throttleTimeMs`.
   */
  'quota.throttled': {
    quota: string
    api: string
    user: string
    clientId: string
    throttleTimeMs: number
  }
  /**
   * A new connection from `client` (host:port) exceeded a limit; `throttleTimeMs` is null if it
   * waits for another connection to close.
   */
  'connection.throttled': {
    client: string
    listener: string
    limit: 'max.connections' | 'max.connection.creation.rate' | 'connection_creation_rate'
    throttleTimeMs: number | null
  }
  /** A replication throttle began to hold back partitions, starting with this one; emitted at most once per sample and side. */
  'replica.throttled': {
    topic: string
    partition: number
    side: 'leader' | 'follower'
    bytesPerSecond: number
  }
}
