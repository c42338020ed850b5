import type { Offset, TimestampMs } from '../../../src/base/ids.ts'
import type { ReplicaKey, Voter } from './voter-set.ts'

export interface FetchObservation {
  readonly fetchOffset: Offset
  readonly leaderEndOffset: Offset
  /** Monotonic time. */
  readonly nowMs: number
  /** Wall-clock time, reported by DescribeQuorum. */
  readonly timestampMs: TimestampMs
}

/** The leader's view of another replica, derived from its fetches. */
export class ReplicaProgress {
  key: ReplicaKey
  /** The replica's last fetch offset; -1 before its first fetch. */
  endOffset: Offset = -1
  lastFetchMs = -Infinity
  lastFetchTimestampMs: TimestampMs = -1
  lastCaughtUpTimestampMs: TimestampMs = -1
  /** When the replica last acknowledged a BeginQuorumEpoch request. */
  announcedAtMs = -Infinity
  /** What a static voter last sent in UpdateRaftVoter. */
  description: Voter | null = null
  #leaderEndAtLastFetch: Offset = -1

  constructor(key: ReplicaKey) {
    this.key = key
  }

  /** A replica that reaches the log end offset seen at its previous fetch was caught up then. */
  onFetch(key: ReplicaKey, fetch: FetchObservation): void {
    if (fetch.fetchOffset >= fetch.leaderEndOffset) {
      this.lastCaughtUpTimestampMs = fetch.timestampMs
    } else if (this.lastFetchTimestampMs >= 0 && fetch.fetchOffset >= this.#leaderEndAtLastFetch) {
      this.lastCaughtUpTimestampMs = Math.max(
        this.lastCaughtUpTimestampMs,
        this.lastFetchTimestampMs,
      )
    }
    this.key = key
    this.endOffset = fetch.fetchOffset
    this.lastFetchMs = fetch.nowMs
    this.lastFetchTimestampMs = fetch.timestampMs
    this.#leaderEndAtLastFetch = fetch.leaderEndOffset
  }
}
