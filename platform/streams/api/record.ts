export interface Header {
  readonly key: string
  readonly value: Buffer | null
}

export const NO_HEADERS: readonly Header[] = Object.freeze([])

/** A record that flows between processors. Change one by copying it: `{ ...record, value }`. */
export interface StreamsRecord<K, V> {
  readonly key: K
  readonly value: V
  readonly timestampMs: number
  readonly headers: readonly Header[]
}

/** The position of an input record. */
export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** The input record that led to another record. Its bytes are absent if a buffer dropped them. */
export interface RecordOrigin extends RecordMetadata {
  readonly key?: Buffer | null
  readonly value?: Buffer | null
}

/**
 * The record that a task is processing. A cache or buffer that emits an update later saves these
 * fields, and sets them again while it forwards the update.
 */
export interface CurrentRecord {
  /** Null in a punctuator. */
  origin: RecordOrigin | null
  timestampMs: number
  headers: readonly Header[]
}

export interface KeyValue<K, V> {
  readonly key: K
  readonly value: V
}

/** The end is exclusive for time windows, and inclusive for sliding and session windows. */
export interface Window {
  readonly startMs: number
  readonly endMs: number
}

export interface Windowed<K> {
  readonly key: K
  readonly window: Window
}

/** An update of a table. `oldValue` is null if the key was absent or no operator needs it. */
export interface TableUpdate<V> {
  readonly newValue: V | null
  readonly oldValue: V | null
}

/** `orders-2 at offset 17`, as used in every message about a record. */
export function describeOrigin({ topic, partition, offset }: RecordMetadata): string {
  return `${topic}-${partition} at offset ${offset}`
}

/** Copies only the position, because an origin may be a whole record that retains a fetched batch. */
export function positionOf(origin: RecordMetadata | null): RecordMetadata | null {
  return origin && { topic: origin.topic, partition: origin.partition, offset: origin.offset }
}
