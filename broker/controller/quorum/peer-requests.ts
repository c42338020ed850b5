import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { BrokerId } from '../../../src/base/ids.ts'

const FIRST_BACKOFF_MS = 1

interface PeerState {
  isInFlight: boolean
  readyAtMs: number
  failures: number
}

/**
 * Tracks one type of request during one role: at most one in flight per peer, with exponential
 * backoff. The backoff starts at 1 ms because the nodes of a new cluster start almost together.
 */
export class PeerRequests {
  readonly #retryBackoffMs: number
  readonly #peers = new Map<BrokerId, PeerState>()

  constructor(retryBackoffMs: number) {
    this.#retryBackoffMs = retryBackoffMs
  }

  /** The earliest time for the next request to a peer; `Infinity` while one is in flight. */
  readyAtMs(peer: BrokerId): number {
    const state = this.#peers.get(peer)
    if (state === undefined) return -Infinity
    return state.isInFlight ? Infinity : state.readyAtMs
  }

  onSent(peer: BrokerId): void {
    this.#state(peer).isInFlight = true
  }

  onResponse(peer: BrokerId): void {
    const state = this.#state(peer)
    state.isInFlight = false
    state.failures = 0
    state.readyAtMs = -Infinity
  }

  onFailed(peer: BrokerId, nowMs: number): void {
    const state = this.#state(peer)
    state.isInFlight = false
    const backoffMs = exponentialBackoffMs(state.failures, FIRST_BACKOFF_MS, this.#retryBackoffMs)
    state.failures += 1
    state.readyAtMs = nowMs + backoffMs
  }

  #state(peer: BrokerId): PeerState {
    const known = this.#peers.get(peer)
    if (known !== undefined) return known
    const added = { isInFlight: false, readyAtMs: -Infinity, failures: 0 }
    this.#peers.set(peer, added)
    return added
  }
}
