import type { ConfigKey } from '../../src/base/config-def.ts'
import { parseConfigValue, type ConfigType, type ConfigValue } from '../../src/base/config-value.ts'
import { javaDouble } from '../../src/base/java-double.ts'
import {
  clientMetricsConfigDef,
  configDefsOf,
  LOG_DIR_NAMES,
  PROVIDED_SETTINGS,
  throttleConfigDef,
  type BrokerConfigSources,
} from './config.ts'
import { isDynamic } from './dynamic-config-rules.ts'
import { splitSettingName } from './setting-checks.ts'
import { brokerSettingOf, brokerSynonymsOf } from './topic-config-synonyms.ts'

/** The source of a value (`configSource` in DescribeConfigs). */
export const ConfigSource = {
  TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
  BROKER_LOGGER: 6,
  CLIENT_METRICS: 7,
  GROUP: 8,
} as const

/** DescribeConfigs `configType`. */
const TYPE_CODES: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
}
const UNKNOWN_TYPE_CODE = 0
/** Kafka returns synonyms from these sources exactly as they were set. */
const VERBATIM_SOURCES: ReadonlySet<number> = new Set([
  ConfigSource.DYNAMIC_BROKER,
  ConfigSource.DYNAMIC_DEFAULT_BROKER,
  ConfigSource.STATIC_BROKER,
])

export interface ConfigSynonym {
  readonly name: string
  readonly value: string | null
  readonly source: number
}

export interface DescribedConfig {
  readonly name: string
  readonly value: string | null
  readonly readOnly: boolean
  readonly configSource: number
  readonly isSensitive: boolean
  readonly synonyms: readonly ConfigSynonym[]
  readonly configType: number
}

const LONG_MAX = '9223372036854775807'
const LONG_MIN = '-9223372036854775808'

/** Describes every topic config: the topic's override, the broker's value or the default. */
export function describeTopic(
  own: ReadonlyMap<string, string>,
  broker: BrokerConfigSources,
): readonly DescribedConfig[] {
  return publicKeys(configDefsOf(broker.release).topic.keys.values()).map((key) => {
    const brokerName = brokerSettingOf(key.name)
    const brokerSynonyms = brokerName === null ? [] : synonymsOf(brokerName, broker)
    const value = own.get(key.name)
    if (value === undefined) {
      const fallback = topicDefaultFromBroker(brokerName, broker) ?? textOf(key.defaultValue)
      return described(key, fallback, brokerSynonyms, false)
    }
    const ownSynonym = { name: key.name, value, source: ConfigSource.TOPIC }
    return described(key, value, [ownSynonym, ...brokerSynonyms], false)
  })
}

/** Describes every known broker config, followed by any other dynamic configs. */
export function describeBroker(broker: BrokerConfigSources): readonly DescribedConfig[] {
  const { keys } = configDefsOf(broker.release).broker
  const provided = broker.staticProperties[PROVIDED_SETTINGS]?.split(',') ?? []
  const known = publicKeys(keys.values()).map((key) => {
    const explicit = explicitValues(key.name, broker)[0]?.value
    const value = explicit ?? textOf(key.defaultValue)
    const config = described(
      key,
      value,
      synonymsOf(key.name, broker),
      !isDynamic(key.name, broker.release),
    )
    if (!provided.includes(key.name)) return config
    return { ...config, value: null, isSensitive: true, synonyms: withoutValues(config.synonyms) }
  })
  const dynamicNames = new Set([...broker.perBroker.keys(), ...broker.clusterWide.keys()])
  const others = [...dynamicNames]
    .filter((name) => !keys.has(name))
    .map((name) => {
      const { base } = splitSettingName(name)
      const overridden = known.find((each) => each.name === base)?.synonyms ?? []
      return describedOther(name, [...explicitValues(name, broker), ...overridden], broker)
    })
  return [...known, ...others]
}

/** Describes only the cluster-wide dynamic configs. */
export function describeClusterDefault(broker: BrokerConfigSources): readonly DescribedConfig[] {
  return [...broker.clusterWide].map(([name, value]) => {
    const synonyms = [{ name, value, source: ConfigSource.DYNAMIC_DEFAULT_BROKER }]
    const key = configDefsOf(broker.release).broker.keys.get(name)
    return key === undefined
      ? describedOther(name, synonyms, broker)
      : described(key, value, synonyms, !isDynamic(name, broker.release))
  })
}

/** Describes every group config: the override, the broker's `group.NAME` or the default. */
export function describeGroup(
  own: ReadonlyMap<string, string>,
  broker: BrokerConfigSources,
): readonly DescribedConfig[] {
  const defs = configDefsOf(broker.release)

  return publicKeys(defs.group.keys.values()).map((key) => {
    const brokerName =
      key.name === 'streams.assignor.name' ? 'group.streams.assignors' : `group.${key.name}`
    const fallback = textOf(key.defaultValue)
    const brokerSynonyms = defs.broker.keys.has(brokerName)
      ? synonymsOf(brokerName, broker)
      : synonymOf(key.name, fallback, ConfigSource.DEFAULT)
    const value = own.get(key.name)
    if (value === undefined) {
      return described(key, brokerSynonyms[0]?.value ?? fallback, brokerSynonyms, false)
    }
    const ownSynonym = { name: key.name, value, source: ConfigSource.GROUP }
    return described(key, value, [ownSynonym, ...brokerSynonyms], false)
  })
}

/** Describes a client metrics subscription. An unknown subscription has the defaults. */
export function describeClientMetrics(
  own: ReadonlyMap<string, string>,
): readonly DescribedConfig[] {
  return publicKeys(clientMetricsConfigDef.keys.values()).map((key) => {
    const value = own.get(key.name) ?? null
    const synonyms = synonymOf(key.name, value, ConfigSource.CLIENT_METRICS)
    return described(key, value ?? textOf(key.defaultValue), synonyms, false)
  })
}

export function describeLogger(name: string, level: string): DescribedConfig {
  return {
    name,
    value: level,
    readOnly: false,
    configSource: ConfigSource.BROKER_LOGGER,
    isSensitive: false,
    synonyms: [],
    configType: UNKNOWN_TYPE_CODE,
  }
}

/** Shows the value as it was parsed: ` +04 ` becomes `4`, and `a , b` becomes `a,b`. */
export function normalizeValue(config: DescribedConfig): DescribedConfig {
  const types = Object.keys(TYPE_CODES) as ConfigType[]
  const type = types.find((each) => TYPE_CODES[each] === config.configType)
  if (type === undefined) return config
  const synonyms = config.synonyms.map((synonym) =>
    VERBATIM_SOURCES.has(synonym.source)
      ? synonym
      : { ...synonym, value: normalizeText(type, synonym.value) },
  )
  return { ...config, value: normalizeText(type, config.value), synonyms }
}

function normalizeText(type: ConfigType, text: string | null): string | null {
  if (text === null) return null
  const parsed = parseConfigValue(type, text)
  if ('problem' in parsed) return text
  // The parsed value is rounded above 2^53, so the digits come from the text.
  if (type === 'long') return String(BigInt(text.replaceAll(/[^\d-]/g, '')))
  return type === 'double' ? javaDouble(Number(parsed.value)) : textOf(parsed.value)
}

/**
 * The values set under any synonym, followed by the defaults. Kafka omits the entries before the
 * first one with the config's own name, so a value set only in hours is not listed for `.ms`.
 */
function synonymsOf(brokerName: string, broker: BrokerConfigSources): readonly ConfigSynonym[] {
  const names = brokerSynonymsOf(brokerName).map(({ name }) => name)
  const all = names.flatMap((name) => explicitValues(name, broker))
  all.sort((left, right) => left.source - right.source)
  for (const name of names) {
    const value = textOf(configDefsOf(broker.release).broker.keys.get(name)?.defaultValue)
    all.push(...synonymOf(name, value, ConfigSource.DEFAULT))
  }
  const first = all.findIndex(({ name }) => name === brokerName)
  return first === -1 ? [] : all.slice(first)
}

/** The explicit values of a broker config, highest precedence first. */
function explicitValues(name: string, broker: BrokerConfigSources): ConfigSynonym[] {
  return [
    ...synonymOf(name, broker.perBroker.get(name), ConfigSource.DYNAMIC_BROKER),
    ...synonymOf(name, broker.clusterWide.get(name), ConfigSource.DYNAMIC_DEFAULT_BROKER),
    ...synonymOf(name, staticValueOf(name, broker), ConfigSource.STATIC_BROKER),
  ]
}

function synonymOf(
  name: string,
  value: string | null | undefined,
  source: number,
): ConfigSynonym[] {
  return value === null || value === undefined ? [] : [{ name, value, source }]
}

/** The broker's explicit value for a topic config, in the topic config's unit, or null. */
function topicDefaultFromBroker(
  brokerName: string | null,
  broker: BrokerConfigSources,
): string | null {
  if (brokerName === null) return null
  for (const { name, unitMs } of brokerSynonymsOf(brokerName)) {
    const text = explicitValues(name, broker)[0]?.value ?? null
    if (text !== null) {
      return unitMs === null || unitMs === 1 ? text : String(Number(text) * unitMs)
    }
  }
  return null
}

function publicKeys(keys: Iterable<ConfigKey>): readonly ConfigKey[] {
  return [...keys].filter((key) => !key.isInternal)
}

function described(
  key: ConfigKey,
  value: string | null,
  synonyms: readonly ConfigSynonym[],
  readOnly: boolean,
): DescribedConfig {
  const isSensitive = key.type === 'password'
  const source = synonyms[0]?.source ?? ConfigSource.DEFAULT
  return {
    name: key.name,
    value: isSensitive ? null : value,
    readOnly,
    configSource: source,
    isSensitive,
    synonyms: isSensitive ? withoutValues(synonyms) : synonyms,
    configType: TYPE_CODES[key.type],
  }
}

/** Describes a throttle, a per-listener config or an unknown config. An unknown config is treated as sensitive. */
function describedOther(
  name: string,
  synonyms: readonly ConfigSynonym[],
  broker: BrokerConfigSources,
): DescribedConfig {
  const throttle = throttleConfigDef.keys.get(name)
  const key = throttle ?? configDefsOf(broker.release).broker.keys.get(splitSettingName(name).base)
  if (key !== undefined) {
    // Kafka reports every name with a listener prefix as read-only, although it can be changed.
    const readOnly = throttle === undefined
    return { ...described(key, synonyms[0]?.value ?? null, synonyms, readOnly), name }
  }
  const source = synonyms[0]?.source ?? ConfigSource.DEFAULT
  return {
    name,
    value: null,
    readOnly: true,
    configSource: source,
    isSensitive: true,
    synonyms: withoutValues(synonyms),
    configType: UNKNOWN_TYPE_CODE,
  }
}

function withoutValues(synonyms: readonly ConfigSynonym[]): readonly ConfigSynonym[] {
  return synonyms.map((synonym) => ({ ...synonym, value: null }))
}

function textOf(value: ConfigValue | undefined): string | null {
  if (value === null || value === undefined) return null
  if (value === Infinity) return LONG_MAX
  if (value === -Infinity) return LONG_MIN
  return typeof value === 'object' ? value.join(',') : String(value)
}

function staticValueOf(
  name: string,
  { staticProperties }: BrokerConfigSources,
): string | undefined {
  return (name === 'log.dirs' ? staticProperties[LOG_DIR_NAMES] : null) ?? staticProperties[name]
}
