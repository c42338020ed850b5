import type { StoreBuilder } from '../../api/store-builder.ts'
import { Stores } from '../../state/stores.ts'
import { checkOptions } from '../api/arguments.ts'
import type { Retention, StorageOptions } from '../api/options.ts'
import type { DslGraph } from './dsl-graph.ts'
import { inheritSerdes, type SerdePair } from './plans.ts'

export const MATERIALIZED_OPTIONS: readonly string[] = [
  'name',
  'keySerde',
  'valueSerde',
  'storeType',
  'caching',
  'logging',
]

/** The `materialized` option in its long form. */
export interface MaterializedOptions extends SerdePair, StorageOptions, Retention {
  readonly name?: string
  readonly caching?: boolean
}

/** A table's store, with the options that `Stores` takes. */
export interface StorePlan {
  readonly name: string
  /** Null if the name is generated. */
  readonly queryableStoreName: string | null
  readonly options: Omit<MaterializedOptions, 'name'>
}

export function parseMaterialized(
  operator: string,
  materialized: unknown,
  known: readonly string[] = MATERIALIZED_OPTIONS,
): MaterializedOptions {
  const options = typeof materialized === 'string' ? { name: materialized } : (materialized ?? {})
  checkOptions(`"materialized" in ${operator}`, options, known)
  return options
}

/** Generates a name from `prefix` if the user gave none. */
export function planStore(
  graph: DslGraph,
  prefix: string,
  { name, ...given }: MaterializedOptions,
  inherited: SerdePair,
): StorePlan {
  return {
    name: name ?? graph.storeName(prefix),
    queryableStoreName: name ?? null,
    options: { ...given, ...inheritSerdes(given, inherited), caching: given.caching ?? true },
  }
}

export function keyValueStore({ name, options }: StorePlan): StoreBuilder {
  return Stores.timestampedKeyValue(name, options)
}

/** Since Kafka 4.3, the stores of joins copy each record's headers to their changelog. */
export function withChangelogHeaders<S>(store: StoreBuilder<S>): StoreBuilder<S> {
  return {
    ...store,
    open: (context) =>
      store.open({
        ...context,
        log: (key, value, timestampMs) =>
          context.log(key, value, timestampMs, context.current.headers),
      }),
  }
}
