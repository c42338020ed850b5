import type { KeyValue, Windowed } from '../api/record.ts'
import type { OpenStore, StoreContext } from '../api/store-builder.ts'
import type { ScanOptions, SessionStore } from '../api/stores.ts'
import { scanBytes, isReverseScan, type ByteEntry, type ByteRange } from './byte-store.ts'
import { decodeInt64, encodeInt64, INT64_BYTES } from './byte-strings.ts'
import { StoreStack, type StoreSpec } from './store-stack.ts'
import { checkBound, isWindowTime, keyPrefix, SESSION_KEYS, timeRange } from './windowed-keys.ts'

type Entry = KeyValue<Windowed<unknown>, unknown>

function startOf(key: string): number {
  return decodeInt64(key, key.length - INT64_BYTES)
}

function endOf(key: string): number {
  return SESSION_KEYS.timeMs(key)
}

function decodeSession(stack: StoreStack, key: string): Windowed<unknown> {
  return {
    key: stack.codec.decodeKey(SESSION_KEYS.innerKey(key)),
    window: { startMs: startOf(key), endMs: endOf(key) },
  }
}

class SerializingSessionStore implements SessionStore<unknown, unknown> {
  readonly #stack: StoreStack

  constructor(stack: StoreStack) {
    this.#stack = stack
  }

  fetchSession(key: unknown, startMs: number, endMs: number): unknown {
    if (!isWindowTime(startMs) || !isWindowTime(endMs)) return null
    const { bytes, codec } = this.#stack
    return codec.decodeValue(bytes.get(this.#keyOf(key, startMs, endMs)))
  }

  put({ key, window }: Windowed<unknown>, value: unknown): void {
    if (window === undefined) {
      throw new TypeError('The key of a session must be { key, window: { startMs, endMs } }')
    }
    const { startMs, endMs } = window
    if (!isWindowTime(startMs) || !isWindowTime(endMs) || startMs > endMs) {
      throw new RangeError(
        `A session needs integer times with 0 <= startMs <= endMs, not ${startMs} and ${endMs}`,
      )
    }
    this.#stack.put(this.#keyOf(key, startMs, endMs), this.#stack.codec.encodeValue(value))
  }

  remove(key: Windowed<unknown>): void {
    this.put(key, null)
  }

  fetch(key: unknown, options?: ScanOptions): Iterable<Entry> {
    const encoded = this.#stack.codec.encodeKey(key)
    return this.#scan(timeRange(encoded, 0, Infinity, isReverseScan(options)), Infinity)
  }

  findSessions(key: unknown, earliestEndMs: number, latestStartMs: number): Iterable<Entry> {
    const encoded = this.#stack.codec.encodeKey(key)
    return this.#scan(timeRange(encoded, earliestEndMs, Infinity, false), checkBound(latestStartMs))
  }

  findSessionsByEnd(fromMs: number, toMs: number): Iterable<Entry> {
    const found: ByteEntry[] = []
    // A session expires at about the time it closes, and must still be found to be emitted.
    const range = { ...timeRange(null, fromMs, toMs, false), includesExpired: true }
    for (const entry of scanBytes(this.#stack.bytes, range)) {
      const endMs = endOf(entry.key)
      if (endMs >= fromMs && endMs <= toMs) found.push(entry)
    }
    // The sort is stable, and the scan was in key order.
    found.sort((a, b) => endOf(a.key) - endOf(b.key) || startOf(a.key) - startOf(b.key))
    return found.map((entry) => this.#decode(entry))
  }

  #keyOf(key: unknown, startMs: number, endMs: number): string {
    return keyPrefix(this.#stack.codec.encodeKey(key)) + encodeInt64(endMs) + encodeInt64(startMs)
  }

  #decode({ key, value }: ByteEntry): Entry {
    return { key: decodeSession(this.#stack, key), value: this.#stack.codec.decodeValue(value) }
  }

  *#scan(range: ByteRange, latestStartMs: number): Iterable<Entry> {
    for (const entry of scanBytes(this.#stack.bytes, range)) {
      if (startOf(entry.key) <= latestStartMs) yield this.#decode(entry)
    }
  }
}

export function openSessionStore(
  spec: StoreSpec,
  retentionMs: number,
  context: StoreContext,
): OpenStore<unknown> {
  const retention = { keys: SESSION_KEYS, retentionMs, visibleMs: retentionMs }
  const stack = new StoreStack(spec, context, retention)
  return stack.open({
    api: new SerializingSessionStore(stack),
    decodeKey: (key) => decodeSession(stack, key),
    timestampOf: endOf,
  })
}
