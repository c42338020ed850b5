import { readInt64, writeInt64 } from '../../../src/base/int64.ts'
import { checkIntegerOption } from '../../../src/base/option-checks.ts'
import type { Windowed } from '../api/record.ts'
import type { Serde } from '../api/serde.ts'
import { checkSerde } from './serde-option.ts'
import { wrongBytes, wrongType } from './value-checks.ts'

/** A null `sizeMs` selects the session layout, which has the window's end before its start. */
function windowedSerde<K>(
  name: string,
  inner: Serde<K>,
  sizeMs: number | null,
): Serde<Windowed<K>> {
  checkSerde(`The first argument of ${name}`, inner)
  const suffixBytes = sizeMs === null ? 16 : 8
  const innerKey = (bytes: Buffer): Buffer => {
    if (bytes.length >= suffixBytes) return bytes.subarray(0, bytes.length - suffixBytes)
    throw wrongBytes(name, `at least ${suffixBytes} bytes`, String(bytes.length))
  }
  return {
    serialize(windowed, topic) {
      const { key, window } = windowed
      if (key === null || key === undefined || !Number.isInteger(window?.startMs)) {
        throw wrongType(name, '{ key, window: { startMs, endMs } }', windowed)
      }
      const keyBytes = inner.serialize(key, topic)
      const bytes = Buffer.allocUnsafe(keyBytes.length + suffixBytes)
      bytes.set(keyBytes)
      if (sizeMs === null) writeInt64(bytes, keyBytes.length, window.endMs)
      writeInt64(bytes, bytes.length - 8, window.startMs)
      return bytes
    },
    deserialize(bytes, topic) {
      const key = inner.deserialize(innerKey(bytes), topic)
      const startMs = readInt64(bytes, bytes.length - 8)
      const endMs = sizeMs === null ? readInt64(bytes, bytes.length - 16) : startMs + sizeMs
      return { key, window: { startMs, endMs } }
    },
    async prepare(use) {
      await inner.prepare?.(use)
    },
    partitionKey: innerKey,
  }
}

/** Serdes for the keys of windowed tables. As in Java, only the inner key selects the partition. */
export const WindowedSerdes = {
  /** The inner key, then the window's start. The end is not written, so `sizeMs` restores it. */
  timeWindowed: <K>(inner: Serde<K>, sizeMs: number): Serde<Windowed<K>> =>
    windowedSerde(
      'WindowedSerdes.timeWindowed()',
      inner,
      checkIntegerOption('sizeMs', sizeMs, 0, Number.MAX_SAFE_INTEGER),
    ),
  /** The inner key, then the session's end and start. */
  sessionWindowed: <K>(inner: Serde<K>): Serde<Windowed<K>> =>
    windowedSerde('WindowedSerdes.sessionWindowed()', inner, null),
} as const
