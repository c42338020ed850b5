import type { EventSink, NodeEvent } from '../../src/ports/events.ts'

/** Emits an event that a test has made up, or one with only the fields that the test needs. */
export function emitUntyped(sink: EventSink, kind: string, fields: NodeEvent['fields']): void {
  sink.emit(kind as never, fields as never)
}
