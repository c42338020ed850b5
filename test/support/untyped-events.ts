import type { EventSink, NodeEvent } from '../../src/ports/events.ts'

/** Emits an event without type checking, so that a test can invent kinds or omit fields. */
export function emitUntyped(sink: EventSink, kind: string, fields: NodeEvent['fields']): void {
  sink.emit(kind as never, fields as never)
}
