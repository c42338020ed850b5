import { present } from '../../src/base/assert.ts'
import type { BrokerId, Offset } from '../../src/base/ids.ts'
import type { Clock } from '../../src/ports/clock.ts'

interface Session {
  /** The broker epoch of the incarnation. */
  readonly epoch: Offset
  /** Monotonic time of the last heartbeat; null before the first and after the session ends. */
  contactMs: number | null
  /** The last metadata offset that the broker reported; -1 at first. */
  metadataOffset: Offset
  /** The offset that other brokers must replay before this one may finish shutting down. */
  shutdownOffset: Offset | null
}

/**
 * The sessions of registered brokers. They are soft state that each new active controller rebuilds.
 * A session expires `broker.session.timeout.ms` after the last heartbeat.
 */
export class BrokerSessions {
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #sessions = new Map<BrokerId, Session>()

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock
    this.#timeoutMs = timeoutMs
  }

  /** Starts tracking an incarnation, unless it is already tracked. */
  track(id: BrokerId, epoch: Offset): void {
    if (this.#sessions.get(id)?.epoch === epoch) return
    this.#sessions.set(id, { epoch, contactMs: null, metadataOffset: -1, shutdownOffset: null })
  }

  remove(id: BrokerId): void {
    this.#sessions.delete(id)
  }

  touch(id: BrokerId, metadataOffset: Offset): void {
    const session = this.#session(id)
    session.contactMs = this.#clock.monoMs()
    session.metadataOffset = metadataOffset
  }

  /** Starts a full session timeout without a heartbeat, after a controller failover. */
  renew(id: BrokerId): void {
    this.#session(id).contactMs = this.#clock.monoMs()
  }

  /** Ends a session that has expired or whose broker has been allowed to shut down. */
  end(id: BrokerId): void {
    const session = this.#session(id)
    session.contactMs = null
    session.shutdownOffset = null
  }

  /** Whether this incarnation sent a heartbeat within the session timeout. */
  isAlive(id: BrokerId, epoch: Offset): boolean {
    const session = this.#sessions.get(id)
    if (session === undefined || session.epoch !== epoch || session.contactMs === null) return false
    return session.contactMs + this.#timeoutMs > this.#clock.monoMs()
  }

  /** The brokers whose sessions have expired, in registration order. */
  expired(): readonly BrokerId[] {
    const nowMs = this.#clock.monoMs()
    return [...this.#sessions]
      .filter(([, { contactMs }]) => contactMs !== null && contactMs + this.#timeoutMs <= nowMs)
      .map(([id]) => id)
  }

  /** The time until the next session expires; null if no session is live. */
  nextExpiryMs(): number | null {
    let earliest = Infinity
    for (const { contactMs } of this.#sessions.values()) {
      if (contactMs !== null) earliest = Math.min(earliest, contactMs)
    }
    if (earliest === Infinity) return null
    return Math.max(0, earliest + this.#timeoutMs - this.#clock.monoMs())
  }

  shutdownOffset(id: BrokerId): Offset | null {
    return this.#session(id).shutdownOffset
  }

  /** Only the first call in a session sets the offset. */
  beginShutdown(id: BrokerId, logEndOffset: Offset): void {
    this.#session(id).shutdownOffset ??= logEndOffset
  }

  /** The lowest metadata offset reported by these brokers; `Infinity` if there are none. */
  lowestMetadataOffset(ids: readonly BrokerId[]): Offset {
    return Math.min(...ids.map((id) => this.#session(id).metadataOffset))
  }

  #session(id: BrokerId): Session {
    return present(this.#sessions.get(id), `session of broker ${id}`)
  }
}
