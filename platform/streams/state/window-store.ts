import type { KeyValue, Windowed } from '../api/record.ts'
import type { OpenStore, StoreContext } from '../api/store-builder.ts'
import type { ScanOptions, WindowStore } from '../api/stores.ts'
import { scanBytes, isReverseScan } from './byte-store.ts'
import { decodeInt32, encodeInt32, encodeInt64 } from './byte-strings.ts'
import { StoreStack, type StoreSpec } from './store-stack.ts'
import {
  isWindowTime,
  keyPrefix,
  timeRange,
  WINDOW_KEYS,
  WindowKeyBuilder,
  type TimeRange,
} from './windowed-keys.ts'

const SEQUENCE_BYTES = 4
const MAX_SEQUENCE = 0x7fff_ffff

export interface WindowSpec {
  readonly retentionMs: number
  readonly windowSizeMs: number
  readonly retainDuplicates: boolean
  readonly timeOrdered: boolean
}

type Entries = Iterable<KeyValue<Windowed<unknown>, unknown>>

function decodeWindowed(stack: StoreStack, key: string, sizeMs: number): Windowed<unknown> {
  const startMs = WINDOW_KEYS.timeMs(key)
  return {
    key: stack.codec.decodeKey(WINDOW_KEYS.innerKey(key)),
    window: { startMs, endMs: startMs + sizeMs },
  }
}

class SerializingWindowStore implements WindowStore<unknown, unknown> {
  readonly #stack: StoreStack
  readonly #windows: WindowSpec
  readonly #keys = new WindowKeyBuilder()

  constructor(stack: StoreStack, windows: WindowSpec) {
    this.#stack = stack
    this.#windows = windows
  }

  /** Of several duplicates, returns the last one. */
  get(key: unknown, windowStartMs: number): unknown {
    const { bytes, codec } = this.#stack
    if (!isWindowTime(windowStartMs)) return null
    if (this.#windows.retainDuplicates) {
      const [last] = this.fetch(key, windowStartMs, windowStartMs, { reverse: true })
      return last?.value ?? null
    }
    return codec.decodeValue(bytes.get(this.#keys.build(codec.encodeKey(key), windowStartMs)))
  }

  put(key: unknown, value: unknown, windowStartMs: number): void {
    if (!isWindowTime(windowStartMs)) {
      throw new RangeError(`A window must start at a non-negative integer, not ${windowStartMs}`)
    }
    const { codec, logged, attributes } = this.#stack
    const keyBytes = codec.encodeKey(key)
    const encoded = codec.encodeValue(value)
    if (!this.#windows.retainDuplicates) {
      return this.#stack.put(this.#keys.build(keyBytes, windowStartMs), encoded)
    }
    const sequence = ((attributes['sequence'] ?? 0) + 1) & MAX_SEQUENCE
    attributes['sequence'] = sequence
    const local = keyPrefix(keyBytes) + encodeInt64(windowStartMs) + encodeInt32(sequence)
    // Duplicates cannot be deleted, but Java logs the tombstone all the same.
    if (encoded === null) logged.log(local, null)
    else this.#stack.put(local, encoded)
  }

  fetch(key: unknown, fromMs: number, toMs: number, options?: ScanOptions): Entries {
    const encoded = this.#stack.codec.encodeKey(key)
    return this.#scan(timeRange(encoded, fromMs, toMs, isReverseScan(options)))
  }

  fetchAll(fromMs: number, toMs: number): Entries {
    return this.#scan(timeRange(null, fromMs, toMs, false))
  }

  all(): Entries {
    return this.fetchAll(0, Infinity)
  }

  *#scan(range: TimeRange): Entries {
    const stack = this.#stack
    for (const { key, value } of scanBytes(stack.bytes, range)) {
      const startMs = WINDOW_KEYS.timeMs(key)
      if (startMs < range.minTimeMs || startMs > range.maxTimeMs) continue
      yield {
        key: decodeWindowed(stack, key, this.#windows.windowSizeMs),
        value: stack.codec.decodeValue(value),
      }
    }
  }
}

export function openWindowStore(
  spec: StoreSpec,
  windows: WindowSpec,
  context: StoreContext,
): OpenStore<unknown> {
  const { retentionMs, windowSizeMs, retainDuplicates } = windows
  const visibleMs = windows.timeOrdered ? retentionMs + 1 : retentionMs
  const stack = new StoreStack(spec, context, { keys: WINDOW_KEYS, retentionMs, visibleMs })
  const { attributes } = stack
  return stack.open({
    api: new SerializingWindowStore(stack, windows),
    decodeKey: (key) => decodeWindowed(stack, key, windowSizeMs),
    // Java numbers duplicates from 1 again after a restart, and can overwrite a restored one.
    onRestored(key) {
      if (!retainDuplicates) return
      const sequence = decodeInt32(key, key.length - SEQUENCE_BYTES)
      attributes['sequence'] = Math.max(attributes['sequence'] ?? 0, sequence)
    },
  })
}
