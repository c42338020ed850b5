import { readInt64, writeInt64 } from '../../../../src/base/int64.ts'
import { Reader } from '../../../../src/wire/reader.ts'
import { Writer } from '../../../../src/wire/writer.ts'
import type { OperatorContext } from '../../api/processor.ts'
import type { Serde } from '../../api/serde.ts'
import type { StoreBuilder } from '../../api/store-builder.ts'
import type { KeyValueStore } from '../../api/stores.ts'
import { Stores } from '../../state/stores.ts'
import type { Callback } from '../api/arguments.ts'
import type { StorageOptions } from '../api/options.ts'
import type { JoinWindows } from '../api/windows.ts'
import { forwardAs, type AnyRecord } from '../graph/dsl-graph.ts'

const KEY_PREFIX_BYTES = 9
/** Java's `ListSerializer` strategy in which each element has a size. */
const SIZED_ELEMENTS = 1

interface UnmatchedKey {
  readonly timestampMs: number
  readonly isLeft: boolean
  readonly key: unknown
}

/** The values of all records with the same `UnmatchedKey`. */
interface UnmatchedValues {
  readonly isLeft: boolean
  readonly values: readonly unknown[]
}

export interface JoinSerdes {
  readonly key: Serde<unknown>
  readonly left: Serde<unknown>
  readonly right: Serde<unknown>
}

/** The records of a left or outer join that have no match yet. Both sides of a task share it. */
export class UnmatchedRecords {
  /** The largest timestamp on either side of the join. */
  streamTimeMs = -1
  readonly #store: KeyValueStore<UnmatchedKey, UnmatchedValues>
  readonly #windows: JoinWindows
  readonly #join: Callback
  /** The store is scanned once a record with this timestamp would have closed. */
  #scanTriggerMs = Infinity
  #nextScanWallMs = 0

  constructor(context: OperatorContext, storeName: string, windows: JoinWindows, join: Callback) {
    this.#store = context.getStateStore(storeName)
    this.#windows = windows
    this.#join = join
  }

  add({ key, value, timestampMs }: AnyRecord, isLeft: boolean): void {
    this.#scanTriggerMs = Math.min(this.#scanTriggerMs, timestampMs)
    const id = { timestampMs, isLeft, key }
    const values = [...(this.#store.get(id)?.values ?? []), value]
    this.#store.put(id, { isLeft, values })
  }

  remove(key: unknown, timestampMs: number, isLeft: boolean): void {
    const id = { timestampMs, isLeft, key }
    if (this.#store.get(id) !== null) this.#store.put(id, null)
  }

  /** Joins the records whose window has closed with null. `reachMs` is that of `trigger`'s side. */
  emitClosed(context: OperatorContext, trigger: AnyRecord, reachMs: number): void {
    if (!this.#startScan(context, reachMs)) return
    const { beforeMs, afterMs, graceMs } = this.#windows
    this.#scanTriggerMs = Infinity
    let isLeftOpen = false
    let isRightOpen = false
    for (const { key: id, value: unmatched } of this.#store.all()) {
      const { timestampMs, isLeft, key } = id
      // As in Java, the last record that the scan visits decides when the next scan is due.
      this.#scanTriggerMs = timestampMs
      if (isLeftOpen && isRightOpen) break
      if (timestampMs + (isLeft ? afterMs : beforeMs) + graceMs >= this.streamTimeMs) {
        isLeftOpen ||= isLeft
        isRightOpen ||= !isLeft
        // Java visits each value separately, so its last visit is to this entry's second value.
        if (isLeftOpen && isRightOpen && unmatched.values.length > 1) break
        continue
      }
      // Removed first, so that a joiner that throws does not fail every later scan as well.
      this.#store.put(id, null)
      for (const value of unmatched.values) {
        const result = isLeft ? this.#join(value, null, key) : this.#join(null, value, key)
        forwardAs(context, trigger, key, result, timestampMs)
      }
    }
  }

  #startScan(context: OperatorContext, reachMs: number): boolean {
    const delayMs = reachMs + this.#windows.graceMs
    // Without a known record, Java still scans if the delay is positive. This finds restored ones.
    const isDue =
      this.#scanTriggerMs === Infinity
        ? delayMs > 0
        : this.#scanTriggerMs + delayMs < this.streamTimeMs
    if (!isDue) return false
    const wallMs = context.currentSystemTimeMs()
    if (wallMs < this.#nextScanWallMs) return false
    this.#nextScanWallMs = wallMs + context.emitIntervalMs
    return true
  }
}

export function unmatchedStore(
  name: string,
  serdes: JoinSerdes,
  { storeType, logging }: StorageOptions,
): StoreBuilder {
  const keySerde = unmatchedKeySerde(serdes.key)
  const valueSerde = unmatchedValuesSerde(serdes)
  return Stores.keyValue(name, { keySerde, valueSerde, storeType, logging })
}

/** The timestamp comes first, so that a scan finds the oldest records first. */
function unmatchedKeySerde(inner: Serde<unknown>): Serde<UnmatchedKey> {
  return {
    serialize({ timestampMs, isLeft, key }, topic) {
      const keyBytes = inner.serialize(key, topic)
      const bytes = Buffer.allocUnsafe(KEY_PREFIX_BYTES + keyBytes.length)
      writeInt64(bytes, 0, timestampMs)
      bytes[8] = isLeft ? 1 : 0
      bytes.set(keyBytes, KEY_PREFIX_BYTES)
      return bytes
    },
    deserialize: (bytes, topic) => ({
      timestampMs: readInt64(bytes, 0),
      isLeft: bytes[8] === 1,
      key: inner.deserialize(bytes.subarray(KEY_PREFIX_BYTES), topic),
    }),
    prepare: async (use) => inner.prepare?.(use),
  }
}

function unmatchedValuesSerde({ left, right }: JoinSerdes): Serde<UnmatchedValues> {
  return {
    serialize({ isLeft, values }, topic) {
      const writer = new Writer(64)
      writer.uint8(SIZED_ELEMENTS)
      writer.int32(values.length)
      for (const value of values) {
        const bytes = (isLeft ? left : right).serialize(value, topic)
        writer.int32(1 + bytes.length)
        writer.boolean(isLeft)
        writer.bytes(bytes)
      }
      return writer.toBuffer()
    },
    deserialize(bytes, topic) {
      const reader = new Reader(bytes, 1)
      const values: unknown[] = []
      let isLeft = false
      for (let count = reader.int32(); count > 0; count -= 1) {
        const element = reader.sizedBytes()
        isLeft = element[0] === 1
        values.push((isLeft ? left : right).deserialize(element.subarray(1), topic))
      }
      return { isLeft, values }
    },
    async prepare(use) {
      await left.prepare?.(use)
      await right.prepare?.(use)
    },
  }
}
