import type { KeyValue, Windowed } from '../api/record.ts'
import type { OpenStore, StoreContext } from '../api/store-builder.ts'
import type { ScanOptions, SessionStore } from '../api/stores.ts'
import { scanBytes, isReverseScan, type ByteEntry, type ByteRange } from './byte-store.ts'
import { decodeInt64, encodeInt64, INT64_BYTES, keyAfter } from './byte-strings.ts'
import { StoreStack, type StoreSpec } from './store-stack.ts'
import { checkBound, isWindowTime, keyPrefix, SESSION_KEYS, timeRange } from './windowed-keys.ts'

/** How much of a scan by end time is sorted in memory at once. */
const SORT_BYTES = 32 * 1024 * 1024
/** The overhead of a string or an entry. */
const OBJECT_BYTES = 32

type Entry = KeyValue<Windowed<unknown>, unknown>

function startOf(key: string): number {
  return decodeInt64(key, key.length - INT64_BYTES)
}

function endOf(key: string): number {
  return SESSION_KEYS.timeMs(key)
}

function compareByEnd(a: string, b: string): number {
  return endOf(a) - endOf(b) || startOf(a) - startOf(b) || Number(a > b) - Number(a < b)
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
    let bytes = 0
    for (const entry of this.#endingWithin(fromMs, toMs)) {
      bytes += 3 * OBJECT_BYTES + entry.key.length + entry.value.length
      if (bytes > SORT_BYTES) return this.#scanByEndInSlices(fromMs, toMs)
      found.push(entry)
    }
    return found.sort((a, b) => compareByEnd(a.key, b.key)).map((entry) => this.#decode(entry))
  }

  /** Each pass over the store selects the next keys, whose values are then read one at a time. */
  *#scanByEndInSlices(fromMs: number, toMs: number): Iterable<Entry> {
    let after: string | undefined
    do {
      const keys: string[] = []
      let last: string | undefined
      let bytes = 0
      for (const { key } of this.#endingWithin(after === undefined ? fromMs : endOf(after), toMs)) {
        if (after !== undefined && compareByEnd(key, after) <= 0) continue
        if (last !== undefined && compareByEnd(key, last) > 0) continue
        keys.push(key)
        bytes += OBJECT_BYTES + key.length
        if (bytes <= SORT_BYTES) continue
        keys.sort(compareByEnd)
        for (const each of keys.splice(Math.ceil(keys.length / 2)))
          bytes -= OBJECT_BYTES + each.length
        last = keys.at(-1)
      }
      for (const key of keys.sort(compareByEnd)) {
        const [entry] = this.#endingWithin(endOf(key), endOf(key), { from: key, to: keyAfter(key) })
        if (entry !== undefined) yield this.#decode(entry)
      }
      after = last
    } while (after !== undefined)
  }

  /** In key order. */
  *#endingWithin(
    fromMs: number,
    toMs: number,
    keys?: Pick<ByteRange, 'from' | 'to'>,
  ): Iterable<ByteEntry> {
    // A session expires at about the time it closes, and must still be found to be emitted.
    const range = { ...timeRange(null, fromMs, toMs, false), ...keys, includesExpired: true }
    for (const entry of scanBytes(this.#stack.bytes, range)) {
      const endMs = endOf(entry.key)
      if (endMs >= fromMs && endMs <= toMs) yield entry
    }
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
