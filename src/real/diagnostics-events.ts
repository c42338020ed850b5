import { type Channel, channel } from 'node:diagnostics_channel'
import type { Clock } from '../ports/clock.ts'
import type { EventField, EventSink, NodeEvent } from '../ports/events.ts'

/** The diagnostics channel on which every node in the process publishes its events. */
export const EVENT_CHANNEL = 'kafkette:event'

/** Publishes a node's events. No event object is created unless there is a subscriber. */
export class DiagnosticsEvents implements EventSink {
  readonly #node: string
  readonly #clock: Clock
  readonly #listener: ((event: NodeEvent) => void) | null
  readonly #channel: Channel = channel(EVENT_CHANNEL)

  /** `listener` receives the events of this node only. */
  constructor(node: string, clock: Clock, listener?: (event: NodeEvent) => void) {
    this.#node = node
    this.#clock = clock
    this.#listener = listener ?? null
  }

  emit(kind: string, fields: Readonly<Record<string, EventField>>): void {
    const hasSubscribers = this.#channel.hasSubscribers
    if (!hasSubscribers && this.#listener === null) return
    const event: NodeEvent = { atMs: this.#clock.monoMs(), node: this.#node, kind, fields }
    this.#listener?.(event)
    if (hasSubscribers) this.#channel.publish(event)
  }
}
