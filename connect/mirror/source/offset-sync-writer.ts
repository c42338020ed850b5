import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { OffsetSync } from '../records.ts'

/** Limits the load on the cluster when every record needs a sync, as in a compacted topic. */
const MAX_IN_FLIGHT = 10
/** `offset.lag.max=0` syncs every record, even during a burst. */
const MAX_IN_FLIGHT_WITHOUT_LAG = 10_000

export type SendSync = (sync: OffsetSync, done: () => void) => void

/** The last replicated record of one partition. */
export interface SyncState extends TopicPartition {
  upstreamOffset: number
  downstreamOffset: number
  /** The downstream offset of the last sync, or -1 before the first one. */
  syncedOffset: number
  /** The upstream offset of the last sync that is no longer in flight, or -1. */
  settledOffset: number
}

/** Decides which replicated records get an offset sync, and limits the syncs in flight. */
export class OffsetSyncWriter {
  readonly #maxLag: number
  readonly #maxInFlight: number
  readonly #send: SendSync
  readonly #states: SyncState[] = []
  /** The newest sync of each partition that waits for room. */
  readonly #pending = new Map<SyncState, OffsetSync>()
  #inFlight = 0
  #onIdle: (() => void) | null = null

  constructor(maxLag: number, send: SendSync) {
    this.#maxLag = maxLag
    this.#maxInFlight = maxLag === 0 ? MAX_IN_FLIGHT_WITHOUT_LAG : MAX_IN_FLIGHT
    this.#send = send
  }

  track({ topic, partition }: TopicPartition): SyncState {
    const state = {
      topic,
      partition,
      upstreamOffset: -1,
      downstreamOffset: -1,
      syncedOffset: -1,
      settledOffset: -1,
    }
    this.#states.push(state)
    return state
  }

  /** Call this for each acknowledged record, in offset order. */
  replicated(state: SyncState, upstreamOffset: number, downstreamOffset: number): void {
    const isDue =
      state.syncedOffset < 0 ||
      downstreamOffset - (state.syncedOffset + 1) >= this.#maxLag ||
      upstreamOffset !== state.upstreamOffset + 1 ||
      downstreamOffset <= state.downstreamOffset
    state.upstreamOffset = upstreamOffset
    state.downstreamOffset = downstreamOffset
    if (isDue) this.#queue(state)
  }

  /** Syncs the last record of each partition, so that a group without lag is translated exactly. */
  flush(): void {
    for (const state of this.#states.filter(isDelayed)) this.#queue(state)
  }

  /** Resolves when no sync is in flight. */
  whenIdle(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#inFlight === 0) resolve()
      else this.#onIdle = resolve
    })
  }

  #queue(state: SyncState): void {
    const { topic, partition, upstreamOffset, downstreamOffset } = state
    state.syncedOffset = downstreamOffset
    this.#pending.set(state, { topic, partition, upstreamOffset, downstreamOffset })
    this.#drain()
  }

  #drain(): void {
    for (const [state, sync] of this.#pending) {
      if (this.#inFlight >= this.#maxInFlight) return
      this.#pending.delete(state)
      this.#inFlight += 1
      this.#send(sync, () => {
        this.#inFlight -= 1
        state.settledOffset = sync.upstreamOffset
        this.#drain()
        if (this.#inFlight === 0) this.#onIdle?.()
      })
    }
  }
}

function isDelayed({ syncedOffset, downstreamOffset }: SyncState): boolean {
  return syncedOffset !== downstreamOffset
}
