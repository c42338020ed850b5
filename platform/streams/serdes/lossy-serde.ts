import { tolerateLoss } from '../../../src/base/data-loss.ts'
import type { Serde } from '../api/serde.ts'
import { checkSerde } from './serde-option.ts'

/** One wrapper for each serde, because the DSL compares serdes by identity. */
const wrappers = new WeakMap<Serde<unknown>, Serde<unknown>>()

export function lossySerde<T>(inner: Serde<T>): Serde<T> {
  checkSerde('The argument of Serdes.lossy()', inner)
  if (!wrappers.has(inner)) wrappers.set(inner, wrap(inner))
  return wrappers.get(inner) as Serde<T>
}

function wrap<T>(inner: Serde<T>): Serde<T> {
  return {
    serialize: (value, topic) => tolerateLoss(() => inner.serialize(value, topic)),
    deserialize: (bytes, topic) => tolerateLoss(() => inner.deserialize(bytes, topic)),
    ...(inner.prepare !== undefined && { prepare: inner.prepare.bind(inner) }),
    ...(inner.partitionKey !== undefined && { partitionKey: inner.partitionKey.bind(inner) }),
  }
}
