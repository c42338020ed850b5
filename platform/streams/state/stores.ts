import { ConfigError } from '../../../src/base/errors.ts'
import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import type { Serde } from '../api/serde.ts'
import type { ChangelogSpec, StoreBuilder } from '../api/store-builder.ts'
import type {
  KeyValueStore,
  SessionStore,
  TimestampedKeyValueStore,
  TimestampedWindowStore,
  WindowStore,
} from '../api/stores.ts'
import { serdeOption } from '../serdes/serde-option.ts'
import { describeValue } from '../serdes/value-checks.ts'
import { checkName } from '../topology/topology-graph.ts'
import { openKeyValueStore } from './key-value-store.ts'
import { openSessionStore } from './session-store.ts'
import type { StoreSpec } from './store-stack.ts'
import { openWindowStore } from './window-store.ts'

export type StoreType = 'lmdb' | 'inMemory'

export interface StoreOptions<K, V> {
  /** Default: `Serdes.string()`. */
  readonly keySerde?: Serde<K> | undefined
  /** Default: `Serdes.string()`. For a timestamped store, the serde of the value alone. */
  readonly valueSerde?: Serde<V> | undefined
  /** Default: `lmdb`. An in-memory store is restored from its changelog at every start. */
  readonly storeType?: StoreType | undefined
  /** Holds writes in the record cache until the next commit. Default: false. */
  readonly caching?: boolean | undefined
  /** Whether the store has a changelog, or the changelog's topic configs. Default: true. */
  readonly logging?: boolean | Readonly<Record<string, string>> | undefined
}

export interface SessionStoreOptions<K, V> extends StoreOptions<K, V> {
  /** How long a session is kept after its end, in stream time. */
  readonly retentionMs: number
}

export interface WindowStoreOptions<K, V> extends StoreOptions<K, V> {
  /** How long a window is kept after its start, in stream time. At least `windowSizeMs`. */
  readonly retentionMs: number
  readonly windowSizeMs: number
  /** Keeps every value that is put for a key and window. Excludes `caching`. Default: false. */
  readonly retainDuplicates?: boolean | undefined
  /**
   * Shows a window for one more millisecond, like the store that Java uses to emit final results.
   * @internal
   */
  readonly timeOrdered?: boolean | undefined
}

type AnyOptions = StoreOptions<unknown, unknown>

const COMMON_OPTIONS = ['keySerde', 'valueSerde', 'storeType', 'caching', 'logging']
const OPTION_NAMES = {
  keyValue: COMMON_OPTIONS,
  window: [...COMMON_OPTIONS, 'retentionMs', 'windowSizeMs', 'retainDuplicates', 'timeOrdered'],
  session: [...COMMON_OPTIONS, 'retentionMs'],
}

function booleanOption(name: string, value: unknown): boolean {
  if (value === undefined || typeof value === 'boolean') return value === true
  throw new ConfigError(`Option "${name}" must be true or false, not ${describeValue(value)}`)
}

function durationOption(name: string, valueMs: number): number {
  return checkIntegerOption(name, valueMs, 0, Number.MAX_SAFE_INTEGER)
}

function specOf(
  name: string,
  type: StoreSpec['type'],
  isTimestamped: boolean,
  options: AnyOptions,
): StoreSpec {
  checkName('store', name)
  if (typeof options !== 'object' || options === null) {
    throw new ConfigError(`Store "${name}" needs an options object, not ${describeValue(options)}`)
  }
  checkOptionNames(`for store "${name}"`, options, OPTION_NAMES[type])
  const { storeType = 'lmdb' } = options
  if (storeType !== 'lmdb' && storeType !== 'inMemory') {
    throw new ConfigError(
      `Option "storeType" must be "lmdb" or "inMemory", not ${describeValue(storeType)}`,
    )
  }
  return {
    name,
    type,
    isTimestamped,
    isPersistent: storeType === 'lmdb',
    isCached: booleanOption('caching', options.caching),
    keySerde: serdeOption('keySerde', options.keySerde),
    valueSerde: serdeOption('valueSerde', options.valueSerde),
  }
}

/** Validates a `logging` option. Returns null if it turns the changelog off. */
function changelogOf(
  logging: AnyOptions['logging'],
  cleanupPolicy: string,
  retentionMs: number | null,
): ChangelogSpec | null {
  if (logging === false) return null
  const config = logging === true || logging === undefined ? {} : logging
  if (typeof config !== 'object' || config === null || Array.isArray(config)) {
    throw new ConfigError(
      `Option "logging" must be true, false or topic configs, not ${describeValue(config)}`,
    )
  }
  for (const [name, value] of Object.entries(config)) {
    if (typeof value === 'string') continue
    throw new ConfigError(
      `Topic config "${name}" in option "logging" must be a string, not ${describeValue(value)}`,
    )
  }
  return { defaults: { 'cleanup.policy': cleanupPolicy }, retentionMs, config: { ...config } }
}

function keyValueBuilder<S>(name: string, isTimestamped: boolean, options: AnyOptions) {
  const spec = specOf(name, 'keyValue', isTimestamped, options)
  return {
    ...spec,
    changelog: changelogOf(options.logging, 'compact', null),
    open: (context) => openKeyValueStore(spec, context),
  } as StoreBuilder<S>
}

function windowBuilder<S>(
  name: string,
  isTimestamped: boolean,
  options: WindowStoreOptions<unknown, unknown>,
): StoreBuilder<S> {
  const spec = specOf(name, 'window', isTimestamped, options)
  const retentionMs = durationOption('retentionMs', options.retentionMs)
  const windowSizeMs = durationOption('windowSizeMs', options.windowSizeMs)
  const retainDuplicates = booleanOption('retainDuplicates', options.retainDuplicates)
  const timeOrdered = booleanOption('timeOrdered', options.timeOrdered)
  if (retentionMs < windowSizeMs) {
    throw new ConfigError(
      `Option "retentionMs" of store "${name}" must be at least its window size ` +
        `(${windowSizeMs} ms), not ${retentionMs}`,
    )
  }
  if (retainDuplicates && spec.isCached) {
    throw new ConfigError('Store options "retainDuplicates" and "caching" cannot be combined')
  }
  const windows = { retentionMs, windowSizeMs, retainDuplicates, timeOrdered }
  // With duplicates every key is unique, so compaction would find nothing to remove.
  const cleanupPolicy = retainDuplicates ? 'delete' : 'compact,delete'
  return {
    ...spec,
    changelog: changelogOf(options.logging, cleanupPolicy, retentionMs),
    open: (context) => openWindowStore(spec, windows, context),
  } as StoreBuilder<S>
}

function sessionBuilder<S>(name: string, options: SessionStoreOptions<unknown, unknown>) {
  const spec = specOf(name, 'session', false, options)
  const retentionMs = durationOption('retentionMs', options.retentionMs)
  return {
    ...spec,
    changelog: changelogOf(options.logging, 'compact,delete', retentionMs),
    open: (context) => openSessionStore(spec, retentionMs, context),
  } as StoreBuilder<S>
}

/** Describes state stores for the Processor API. Each function throws `ConfigError` for a bad option. */
export const Stores = {
  keyValue: <K = string, V = string>(
    name: string,
    options: StoreOptions<K, V> = {},
  ): StoreBuilder<KeyValueStore<K, V>> => keyValueBuilder(name, false, options),
  /** Keeps a timestamp with each value, as the stores of tables do. */
  timestampedKeyValue: <K = string, V = string>(
    name: string,
    options: StoreOptions<K, V> = {},
  ): StoreBuilder<TimestampedKeyValueStore<K, V>> => keyValueBuilder(name, true, options),
  window: <K = string, V = string>(
    name: string,
    options: WindowStoreOptions<K, V>,
  ): StoreBuilder<WindowStore<K, V>> => windowBuilder(name, false, options),
  timestampedWindow: <K = string, V = string>(
    name: string,
    options: WindowStoreOptions<K, V>,
  ): StoreBuilder<TimestampedWindowStore<K, V>> => windowBuilder(name, true, options),
  session: <K = string, V = string>(
    name: string,
    options: SessionStoreOptions<K, V>,
  ): StoreBuilder<SessionStore<K, V>> => sessionBuilder(name, options),
} as const
