/** Quorum timing, from Kafka's `controller.quorum.*` configs. */
export interface RaftConfig {
  /** A voter without a leader starts an election after a random time in [t, 2t). */
  readonly electionTimeoutMs: number
  /** The maximum backoff after a lost election. */
  readonly electionBackoffMaxMs: number
  /** A follower starts a pre-vote after this long without a fetch; a leader resigns at 1.5x. */
  readonly fetchTimeoutMs: number
  readonly requestTimeoutMs: number
  readonly retryBackoffMs: number
  /** How long the leader may hold a fetch that has nothing to return. */
  readonly fetchMaxWaitMs: number
}
