import { notSynchronous } from './errors.ts'

/** How a task uses a serde on one topic. */
export interface SerdeUse {
  readonly topic: string
  readonly isKey: boolean
  /** False if the task only deserializes. */
  readonly isWriter: boolean
}

/** Converts keys or values to bytes and back. Null keys and values never reach a serde. */
export interface Serde<T> {
  /** For a state store, `topic` is the changelog topic. */
  serialize(value: T, topic: string): Buffer
  deserialize(bytes: Buffer, topic: string): T
  /**
   * Does asynchronous work, such as registering a schema, each time a task that uses this serde is
   * opened. A serde that wraps another must pass the call on.
   */
  prepare?(use: SerdeUse): Promise<void>
  /** The part of a serialized key that selects the partition. Default: the whole key. */
  partitionKey?(bytes: Buffer): Buffer
}

/**
 * Thrown by `deserialize` when it needs data that must be fetched, such as an unknown schema. The
 * task pauses, and deserializes the input record again once `ready` resolves.
 */
export class SerdeNotReady extends Error {
  readonly ready: Promise<unknown>

  constructor(message: string, ready: Promise<unknown>) {
    super(message)
    this.ready = ready
  }
}

/** A promise would otherwise pass for the key or value itself. */
export function rejectPromise<T>(result: T, topic: string): T {
  if (typeof result === 'object' && result instanceof Promise) throwForPromise(result, topic)
  return result
}

function throwForPromise(result: Promise<unknown>, topic: string): never {
  result.catch(() => {})
  throw notSynchronous(
    `A serde for topic ${topic} returned a promise`,
    'Serdes.bytes(), and convert the bytes in mapValuesAsync()',
  )
}

export function serializeOrNull<T>(serde: Serde<T>, value: T | null, topic: string): Buffer | null {
  return value === null || value === undefined
    ? null
    : rejectPromise(serde.serialize(value, topic), topic)
}

export function deserializeOrNull<T>(
  serde: Serde<T>,
  bytes: Buffer | null,
  topic: string,
): T | null {
  return bytes === null ? null : rejectPromise(serde.deserialize(bytes, topic), topic)
}

export async function prepareSerdes(
  serdes: { readonly keySerde: Serde<unknown>; readonly valueSerde: Serde<unknown> },
  topic: string,
  isWriter: boolean,
): Promise<void> {
  await serdes.keySerde.prepare?.({ topic, isKey: true, isWriter })
  await serdes.valueSerde.prepare?.({ topic, isKey: false, isWriter })
}
