import type { ClientPorts } from '../../src/client/index.ts'
import type { EventFields } from '../../src/ports/events.ts'
import { sleep } from '../runtime/waiting.ts'

/** Enough for a client to connect to another broker if only one has failed. */
const OUTAGE_MS = 1000
const CHECK_MS = 100

/**
 * Detects that a cluster is down from the connections of clients that read it continuously. Unlike
 * a timeout, this does not mistake a slow cluster for one that is down.
 */
export class OutageWatch {
  /** The ports for the watched clients. */
  readonly ports: ClientPorts
  /** Counts, because a producer and a consumer may share a client ID. */
  readonly #open = new Map<string, number>()
  #lostAtMs = Infinity

  constructor(ports: ClientPorts) {
    this.ports = {
      ...ports,
      events: {
        emit: (kind, fields) => {
          ports.events?.emit(kind, fields)
          if (kind !== 'client.connected' && kind !== 'client.disconnected') return
          const { client, broker, address, lane } = fields as EventFields['client.connected']
          this.#count(
            `${client} ${broker} ${address} ${lane}`,
            kind === 'client.connected' ? 1 : -1,
          )
        },
      },
    }
  }

  /** Resolves when no connection has been open for a second, or when the signal is aborted. */
  async untilDown(signal: AbortSignal): Promise<void> {
    const clock = this.ports.clock.steady
    do await sleep(clock, CHECK_MS, signal)
    while (!signal.aborted && clock.monoMs() - this.#lostAtMs < OUTAGE_MS)
  }

  #count(key: string, change: 1 | -1): void {
    const count = (this.#open.get(key) ?? 0) + change
    // A failed attempt is reported as a disconnect too.
    if (count < 0) return
    if (count === 0) this.#open.delete(key)
    else this.#open.set(key, count)
    this.#lostAtMs = this.#open.size === 0 ? this.ports.clock.steady.monoMs() : Infinity
  }
}
