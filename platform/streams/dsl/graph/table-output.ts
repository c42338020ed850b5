import type { OperatorContext } from '../../api/processor.ts'
import type { Header } from '../../api/record.ts'
import type { TimestampedKeyValueStore } from '../../api/stores.ts'
import type { AnyRecord } from './dsl-graph.ts'
import type { TableRow, TableLookup } from './plans.ts'

/** Whether a downstream operator needs old values. It is final once the topology is built. */
export class OldValues {
  isEnabled = false

  readonly enable = (): boolean => {
    this.isEnabled = true
    return true
  }
}

/** Forwards the updates of a table's store: at once, or when they leave the store's cache. */
export class UpdateForwarder {
  /** False if the store's cache forwards the updates. */
  readonly isImmediate: boolean
  /** Whether `forward` uses the old value, so that the caller has to read it. */
  readonly needsOldValue: boolean
  readonly #context: OperatorContext

  constructor(context: OperatorContext, storeName: string, { isEnabled }: OldValues) {
    this.#context = context
    this.isImmediate = !context.onCacheFlush(storeName, (record) => {
      const { key, value, timestampMs, headers } = record
      if (isEnabled || value.oldValue === null) return context.forward(record)
      const change = { newValue: value.newValue, oldValue: null }
      return context.forward({ key, value: change, timestampMs, headers })
    })
    this.needsOldValue = isEnabled && this.isImmediate
  }

  forward(
    key: unknown,
    newValue: unknown,
    oldValue: unknown,
    timestampMs: number,
    headers: readonly Header[],
  ): void {
    if (!this.isImmediate) return
    const value = { newValue, oldValue: this.needsOldValue ? oldValue : null }
    this.#context.forward({ key, value, timestampMs, headers })
  }
}

/** The key-value store of a materialized table. */
export class TableStore {
  readonly needsOldValue: boolean
  readonly #store: TimestampedKeyValueStore<unknown, unknown>
  readonly #forwarder: UpdateForwarder

  constructor(context: OperatorContext, name: string, oldValues: OldValues) {
    this.#store = context.getStateStore(name)
    this.#forwarder = new UpdateForwarder(context, name, oldValues)
    this.needsOldValue = this.#forwarder.needsOldValue
  }

  row(key: unknown): TableRow | null {
    return this.#store.get(key)
  }

  value(key: unknown): unknown {
    return this.#store.get(key)?.value ?? null
  }

  /** Stores and forwards a new value for the key of `input`. */
  update(input: AnyRecord, value: unknown, oldValue: unknown, timestampMs: number): void {
    this.#store.put(input.key, rowOrNull(value, timestampMs))
    this.#forwarder.forward(input.key, value, oldValue, timestampMs, input.headers)
  }
}

export function rowOrNull(value: unknown, timestampMs: number): TableRow | null {
  return value === null ? null : { value, timestampMs }
}

export function storeLookup(name: string): TableLookup {
  return {
    stores: [name],
    open(context) {
      const store = context.getStateStore<TimestampedKeyValueStore<unknown, unknown>>(name)
      return (key) => store.get(key)
    },
  }
}
