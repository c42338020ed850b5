import type { BrokerId, Offset } from '../../src/base/ids.ts'

export interface FollowerFetch {
  /** The fetch offset. The follower has every record below it. */
  readonly offset: Offset
  readonly logStartOffset: Offset
  /** The leader's log end offset at the time of the fetch. */
  readonly leaderEndOffset: Offset
  /** The follower's broker epoch; -1 if the request has none. */
  readonly brokerEpoch: number
  readonly nowMs: number
}

const UNKNOWN_OFFSET = -1

/**
 * The leader's view of a follower. The log end offset is -1 until the first fetch, so a new
 * leader's high watermark cannot advance until every ISR member has fetched.
 */
export class FollowerState {
  readonly brokerId: BrokerId
  logEndOffset: Offset = UNKNOWN_OFFSET
  logStartOffset: Offset = UNKNOWN_OFFSET
  /** Null until the first fetch. */
  brokerEpoch: number | null = null
  /** Monotonic time at which the follower was last known to be caught up. */
  lastCaughtUpMs: number
  #lastFetchMs = -Infinity
  #leaderEndOffsetAtLastFetch: Offset = UNKNOWN_OFFSET

  constructor(brokerId: BrokerId, isInSync: boolean, nowMs: number) {
    this.brokerId = brokerId
    this.lastCaughtUpMs = isInSync ? nowMs : -Infinity
  }

  /**
   * The follower is caught up now if it fetches at the leader's log end offset, or as of its
   * previous fetch if it has reached the log end offset of that time. The second rule keeps a
   * follower in the ISR when producers never pause.
   */
  onFetch(fetch: FollowerFetch): void {
    if (fetch.offset >= fetch.leaderEndOffset) {
      this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, fetch.nowMs)
    } else if (fetch.offset >= this.#leaderEndOffsetAtLastFetch) {
      this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, this.#lastFetchMs)
    }
    this.logEndOffset = fetch.offset
    this.logStartOffset = fetch.logStartOffset
    this.brokerEpoch = fetch.brokerEpoch
    this.#lastFetchMs = fetch.nowMs
    this.#leaderEndOffsetAtLastFetch = Math.max(
      this.#leaderEndOffsetAtLastFetch,
      fetch.leaderEndOffset,
    )
  }

  /** The same broker leads in a newer epoch. Offsets remain valid and the lag timer restarts. */
  onReelection(isInSync: boolean, leaderEndOffset: Offset, nowMs: number): void {
    this.lastCaughtUpMs = isInSync ? nowMs : -Infinity
    this.#lastFetchMs = nowMs
    this.#leaderEndOffsetAtLastFetch = leaderEndOffset
  }

  /** `maxLagMs` is replica.lag.time.max.ms. */
  isCaughtUp(leaderEndOffset: Offset, nowMs: number, maxLagMs: number): boolean {
    return this.logEndOffset === leaderEndOffset || nowMs - this.lastCaughtUpMs <= maxLagMs
  }
}
