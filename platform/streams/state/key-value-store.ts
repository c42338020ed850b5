import type { KeyValue } from '../api/record.ts'
import type { OpenStore, StoreContext } from '../api/store-builder.ts'
import type { KeyValueStore, ScanOptions } from '../api/stores.ts'
import { scanBytes, isReverseScan, type ByteRange, type ByteStore } from './byte-store.ts'
import { keyAfter, keyAfterPrefix, toByteString } from './byte-strings.ts'
import type { EntryCodec } from './store-codec.ts'
import { StoreStack, type StoreSpec } from './store-stack.ts'

type Entries = Iterable<KeyValue<unknown, unknown>>

class SerializingKeyValueStore implements KeyValueStore<unknown, unknown> {
  readonly #stack: StoreStack
  readonly #bytes: ByteStore
  readonly #codec: EntryCodec

  constructor(stack: StoreStack) {
    this.#stack = stack
    this.#bytes = stack.bytes
    this.#codec = stack.codec
  }

  get(key: unknown): unknown {
    return this.#codec.decodeValue(this.#bytes.get(this.#codec.encodeKey(key)))
  }

  put(key: unknown, value: unknown): void {
    this.#stack.put(this.#codec.encodeKey(key), this.#codec.encodeValue(value))
  }

  putIfAbsent(key: unknown, value: unknown): unknown {
    const existing = this.get(key)
    if (existing === null) this.put(key, value)
    return existing
  }

  delete(key: unknown): unknown {
    const existing = this.get(key)
    this.put(key, null)
    return existing
  }

  range(from: unknown, to: unknown, options?: ScanOptions): Entries {
    return this.#scan({
      from: from === null || from === undefined ? '' : this.#codec.encodeKey(from),
      to: to === null || to === undefined ? null : keyAfter(this.#codec.encodeKey(to)),
      isReverse: isReverseScan(options),
    })
  }

  all(options?: ScanOptions): Entries {
    return this.range(null, null, options)
  }

  prefixScan(prefix: Buffer | string): Entries {
    const from = toByteString(Buffer.from(prefix))
    return this.#scan({ from, to: keyAfterPrefix(from), isReverse: false })
  }

  approximateNumEntries(): number {
    return this.#bytes.count()
  }

  *#scan(range: ByteRange): Entries {
    for (const { key, value } of scanBytes(this.#bytes, range)) {
      yield { key: this.#codec.decodeKey(key), value: this.#codec.decodeValue(value) }
    }
  }
}

export function openKeyValueStore(spec: StoreSpec, context: StoreContext): OpenStore<unknown> {
  const stack = new StoreStack(spec, context, null)
  return stack.open({
    api: new SerializingKeyValueStore(stack),
    decodeKey: (key) => stack.codec.decodeKey(key),
  })
}
