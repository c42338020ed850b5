import { present } from '../../../../src/base/assert.ts'
import { hashMapOrder } from '../../../../src/base/java-hash-map.ts'
import type { TableUpdate } from '../../api/record.ts'
import { deserializeOrNull, serializeOrNull, type Serde } from '../../api/serde.ts'
import type { ChangelogRecord, OpenStore, StoreContext } from '../../api/store-builder.ts'
import { encodeInt64, toBuffer, toByteString } from '../../state/byte-strings.ts'
import { HeapGuard } from '../../state/heap-guard.ts'
import { OrderedMap } from '../../state/ordered-map.ts'
import {
  decodeUpdate,
  encodeUpdate,
  updateBytes,
  VERSION_HEADERS,
  type BufferedUpdate,
} from './buffered-update.ts'

const ALL_KEYS = { from: '', to: null, isReverse: false }
const GUARD = new HeapGuard('the buffer of suppress()', 'shorten its delay, limit its size')

export interface BufferSerdes {
  readonly keySerde: Serde<unknown>
  readonly valueSerde: Serde<unknown>
}

/** The latest update of each key, ordered by time and key. It is logged at each commit. */
export class SuppressionBuffer implements OpenStore<SuppressionBuffer> {
  readonly api: SuppressionBuffer = this
  sizeBytes = 0
  readonly #context: StoreContext
  readonly #serdes: BufferSerdes
  readonly #updates = new Map<string, BufferedUpdate>()
  /** The serialized keys, by their time followed by the key. */
  readonly #byTime = new OrderedMap<string>()
  readonly #dirtyKeys = new Set<string>()
  #hashBuckets = 16
  /** Lookups see the prior value of an update until the update has been forwarded. */
  #emitting: { readonly key: string; readonly update: BufferedUpdate } | null = null

  constructor(context: StoreContext, serdes: BufferSerdes) {
    this.#context = context
    this.#serdes = serdes
  }

  get recordCount(): number {
    return this.#updates.size
  }

  /** `Infinity` if the buffer is empty. */
  get oldestTimeMs(): number {
    const key = this.#oldestKey()
    return (key === undefined ? undefined : this.#updates.get(key))?.timeMs ?? Infinity
  }

  /** Buffers an update by the current record. A key keeps the time of its first update. */
  put(timeMs: number, recordKey: unknown, change: TableUpdate<unknown>): void {
    const { changelogTopic, current } = this.#context
    const { origin, timestampMs, headers } = current
    const key = this.#serializeKey(recordKey)
    const oldValue = serializeOrNull(this.#serdes.valueSerde, change.oldValue, changelogTopic)
    const newValue = serializeOrNull(this.#serdes.valueSerde, change.newValue, changelogTopic)
    const previous = this.#updates.get(key)
    const position = origin && {
      topic: origin.topic,
      partition: origin.partition,
      offset: origin.offset,
    }
    this.#set(key, {
      timeMs: previous?.timeMs ?? timeMs,
      context: { origin: position, timestampMs, headers },
      priorValue: previous === undefined ? oldValue : previous.priorValue,
      oldValue,
      newValue,
    })
    this.#dirtyKeys.add(key)
  }

  /** The value that downstream operators last saw, or undefined if the key is not buffered. */
  priorValue(recordKey: unknown): unknown {
    const key = this.#serializeKey(recordKey)
    const update = this.#emitting?.key === key ? this.#emitting.update : this.#updates.get(key)
    return update === undefined ? undefined : this.#deserialize(update.priorValue)
  }

  /** Removes the oldest update, and passes it to `emit` with its record as the current record. */
  evict(emit: (key: unknown, change: TableUpdate<unknown>) => void): void {
    const { changelogTopic, current } = this.#context
    const key = present(this.#oldestKey(), 'a buffered key')
    const update = present(this.#updates.get(key), 'a buffered update')
    this.#set(key, null)
    this.#dirtyKeys.add(key)
    const saved = { ...current }
    const outer = this.#emitting
    this.#emitting = { key, update }
    Object.assign(current, update.context)
    try {
      emit(this.#serdes.keySerde.deserialize(toBuffer(key), changelogTopic), {
        newValue: this.#deserialize(update.newValue),
        oldValue: this.#deserialize(update.oldValue),
      })
    } finally {
      Object.assign(current, saved)
      this.#emitting = outer
    }
  }

  restore({ key, value, headers }: ChangelogRecord): void {
    if (key === null) return
    const { changelogTopic } = this.#context
    this.#set(toByteString(key), value && decodeUpdate(changelogTopic, value, headers))
  }

  flush(): void {
    for (const key of this.#dirtyKeysInJavaOrder()) {
      const update = this.#updates.get(key)
      const keyBytes = toBuffer(key)
      if (update === undefined) this.#context.log(keyBytes, null, null)
      else this.#context.log(keyBytes, encodeUpdate(update), null, VERSION_HEADERS)
    }
    this.#dirtyKeys.clear()
  }

  onCacheFlush(): boolean {
    return false
  }

  close(): void {
    this.#updates.clear()
    this.#dirtyKeys.clear()
    this.#byTime.clear()
    this.sizeBytes = 0
  }

  #set(key: string, update: BufferedUpdate | null): void {
    const previous = this.#updates.get(key)
    if (previous !== undefined) this.sizeBytes -= updateBytes(key, previous)
    if (update?.timeMs !== previous?.timeMs) {
      if (previous !== undefined) this.#byTime.delete(encodeInt64(previous.timeMs) + key)
      if (update !== null) this.#byTime.set(encodeInt64(update.timeMs) + key, key)
    }
    if (update === null) this.#updates.delete(key)
    else {
      GUARD.onAdded(key.length)
      this.#updates.set(key, update)
      this.sizeBytes += updateBytes(key, update)
    }
  }

  #oldestKey(): string | undefined {
    return this.#byTime.read(ALL_KEYS, 1).entries[0]?.value
  }

  /** The iteration order of a Java `HashSet` that never shrinks, so that the changelog equals Java's. */
  #dirtyKeysInJavaOrder(): readonly string[] {
    while (this.#dirtyKeys.size > this.#hashBuckets * 0.75) this.#hashBuckets *= 2
    return hashMapOrder([...this.#dirtyKeys], javaBytesHash, this.#hashBuckets)
  }

  #serializeKey(key: unknown): string {
    return toByteString(this.#serdes.keySerde.serialize(key, this.#context.changelogTopic))
  }

  #deserialize(bytes: Buffer | null): unknown {
    return deserializeOrNull(this.#serdes.valueSerde, bytes, this.#context.changelogTopic) ?? null
  }
}

/** Java's `Arrays.hashCode` of signed bytes. */
function javaBytesHash(key: string): number {
  let hash = 1
  for (let index = 0; index < key.length; index += 1) {
    hash = (Math.imul(hash, 31) + ((key.charCodeAt(index) << 24) >> 24)) | 0
  }
  return hash
}
