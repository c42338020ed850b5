import { hostname } from 'node:os'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { reachableHost } from '../../src/base/http-url.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { weakenedSecurity } from '../../src/base/restrictions.ts'
import { withPrefix } from '../../src/base/with-prefix.ts'
import { clientConfigDefs, type Properties } from '../../src/client/index.ts'
import type { ElectionOptions } from './leader-election.ts'
import { API_VERSION_SETTING, ApiVersion } from './rest/api-version.ts'
import { COMPATIBILITY_LEVELS } from './service/subject-settings.ts'
import type { StoreOptions } from './store/schema-store.ts'
import { checkUnknownSetting, findUnusedSecurity } from './security-checks.ts'

export interface RegistryListener {
  readonly scheme: 'http' | 'https'
  readonly host: string
  /** 0 selects a free port. */
  readonly port: number
}

export interface RegistryConfig {
  readonly properties: Properties
  /** The first one is advertised to the other instances. */
  readonly listeners: readonly [RegistryListener, ...RegistryListener[]]
  readonly hostName: string
  readonly store: StoreOptions
  /** Null for an instance that is known to be the only one. */
  readonly election: ElectionOptions | null
  readonly isEligible: boolean
  readonly groupId: string
  readonly compatibilityLevel: string
  readonly apiVersion: ApiVersion
  readonly isModeMutable: boolean
  readonly forwardTimeoutMs: number
  readonly allowedOrigins: readonly string[]
  readonly allowedMethods: readonly string[]
  /** Null without basic authentication. */
  readonly login: { readonly realm: string; readonly roles: readonly string[] } | null
}

const LISTENER = /^(https?):\/\/(?:\[([\da-f:.]+)\]|([\w.-]*)):(\d{1,5})\/?$/i
const POSITIVE = '[1,...]'
const CLIENT_PREFIX = 'kafkastore.'
const TOPIC_PREFIX = 'kafkastore.topic.config.'
/** The `ssl.*` settings that apply to HTTPS. */
const TLS_SETTING =
  /^ssl\.(?:(?:key|trust)store\.\w[\w.]*|key\.password|client\.auth(?:entication)?|protocol|enabled\.protocols|cipher\.suites|endpoint\.identification\.algorithm|provider|trustmanager\.algorithm)$/
/** Java plugins that enforce access control. */
const SECURITY_PLUGIN = /(?:extension|authorizer|initializor)\.class(?:es)?$/
/** The registry's own choices for its Kafka clients, which its guarantees depend on. */
const FIXED_CLIENT_SETTINGS = new Set([
  'acks',
  'enable.idempotence',
  'auto.offset.reset',
  'transactional.id',
])

const SETTINGS = new ConfigDef(
  [
    setting('listeners', 'list', ['http://0.0.0.0:8081'], { valid: 'non-empty list' }),
    setting('host.name', 'string', null),
    setting('inter.instance.protocol', 'string', null),
    setting('kafkastore.bootstrap.servers', 'list', undefined, { valid: 'non-empty list' }),
    setting('kafkastore.topic', 'string', '_schemas', { valid: 'non-empty string' }),
    setting('kafkastore.topic.replication.factor', 'int', 3, { valid: POSITIVE }),
    setting('kafkastore.topic.skip.validation', 'boolean', false),
    setting('kafkastore.timeout.ms', 'int', 10_000, { valid: POSITIVE }),
    setting('kafkastore.init.timeout.ms', 'int', 60_000, { valid: POSITIVE }),
    setting('kafkastore.write.max.retries', 'int', 5, { valid: POSITIVE }),
    setting('schema.registry.group.id', 'string', 'schema-registry', { valid: 'non-empty string' }),
    setting('kafkagroup.session.timeout.ms', 'int', 10_000, { valid: POSITIVE }),
    setting('kafkagroup.heartbeat.interval.ms', 'int', 3000, { valid: POSITIVE }),
    setting('kafkagroup.rebalance.timeout.ms', 'int', 300_000, { valid: POSITIVE }),
    setting('leader.eligibility', 'boolean', true),
    setting('leader.election.sticky', 'boolean', false),
    setting('leader.read.timeout.ms', 'int', 60_000, { valid: POSITIVE }),
    setting('schema.compatibility.level', 'string', 'backward'),
    setting(API_VERSION_SETTING, 'string', null),
    setting('mode.mutability', 'boolean', true),
    setting('access.control.allow.origin', 'list', []),
    setting('access.control.allow.methods', 'list', ['GET', 'POST', 'HEAD']),
    setting('authentication.method', 'string', 'NONE'),
    setting('authentication.realm', 'string', ''),
    setting('authentication.roles', 'list', ['*']),
  ],
  'schema registry',
)

/** Names from older Confluent releases. */
const OLD_NAMES: Readonly<Record<string, string>> = {
  'avro.compatibility.level': 'schema.compatibility.level',
  'master.eligibility': 'leader.eligibility',
  'schema.registry.inter.instance.protocol': 'inter.instance.protocol',
}

/** Reads Confluent's settings. Warns about those without effect, and throws `ConfigError`. */
export function parseRegistryConfig(
  given: Properties,
  warn: (message: string) => void,
): RegistryConfig {
  const properties = Object.fromEntries([
    ...Object.entries(given).map(([name, value]) => [renamed(name), value]),
    ...Object.entries(given).filter(([name]) => renamed(name) === name),
  ]) as Properties
  for (const name of Object.keys(properties)) checkName(name, properties, warn)
  const config = SETTINGS.parse(properties)
  const listeners = listenersOf(config)
  const schemes = listeners.map(({ scheme }) => scheme)
  for (const warning of findUnusedSecurity(properties, schemes)) warn(warning)
  const { host } = listeners[0]
  const groupId = config.string('schema.registry.group.id')
  return {
    properties,
    listeners,
    hostName:
      config.nullableString('host.name') || (reachableHost(host) === host ? host : hostname()),
    store: storeOptions(config, properties),
    election: {
      groupId,
      isSticky: config.boolean('leader.election.sticky'),
      sessionTimeoutMs: config.int('kafkagroup.session.timeout.ms'),
      heartbeatIntervalMs: config.int('kafkagroup.heartbeat.interval.ms'),
      rebalanceTimeoutMs: config.int('kafkagroup.rebalance.timeout.ms'),
    },
    isEligible: config.boolean('leader.eligibility'),
    groupId,
    compatibilityLevel: choiceOf(config, 'schema.compatibility.level', COMPATIBILITY_LEVELS),
    apiVersion: new ApiVersion(config.nullableString(API_VERSION_SETTING)),
    isModeMutable: config.boolean('mode.mutability'),
    forwardTimeoutMs: config.int('leader.read.timeout.ms'),
    allowedOrigins: config.list('access.control.allow.origin'),
    allowedMethods: config.list('access.control.allow.methods'),
    login:
      choiceOf(config, 'authentication.method', ['NONE', 'BASIC']) === 'NONE'
        ? null
        : {
            realm: config.string('authentication.realm'),
            roles: config.list('authentication.roles'),
          },
  }
}

function renamed(name: string): string {
  return Object.hasOwn(OLD_NAMES, name) ? (OLD_NAMES[name] ?? name) : name
}

function checkName(name: string, properties: Properties, warn: (message: string) => void): void {
  const value = properties[name]?.trim()
  // `TLS_SETTING` also matches the misspelled settings of a store.
  if (name.startsWith('ssl.truststore.')) checkUnknownSetting(name, properties)
  if (SETTINGS.keys.has(name) || TLS_SETTING.test(name) || isClientSetting(name)) return
  if (name.startsWith(TOPIC_PREFIX) || name.startsWith('config.providers')) return
  // Confluent's sample file has this line.
  if (name === 'debug' && value === 'false') return
  const isSecurity = SECURITY_PLUGIN.test(name) || /^(?:ssl|authentication)\./.test(name)
  const near = didYouMean(name, [...SETTINGS.keys.keys()])
  if (isSecurity && value !== '') {
    throw weakenedSecurity(`${name} is not supported${near}`)
  }
  checkUnknownSetting(name, properties)
  warn(`${name} is not supported and has no effect${near}`)
}

function isClientSetting(name: string): boolean {
  const base = name.slice(CLIENT_PREFIX.length)
  const { admin, consumer, producer } = clientConfigDefs
  return (
    name.startsWith(CLIENT_PREFIX) &&
    !base.startsWith('group.') &&
    !FIXED_CLIENT_SETTINGS.has(base) &&
    [admin, consumer, producer].some(({ keys }) => keys.has(base))
  )
}

function storeOptions(config: Config, properties: Properties): StoreOptions {
  const ofClients = Object.entries(properties).filter(([name]) => isClientSetting(name))
  return {
    topic: config.string('kafkastore.topic'),
    replicationFactor: config.int('kafkastore.topic.replication.factor'),
    topicConfigs: withPrefix(properties, TOPIC_PREFIX),
    skipsValidation: config.boolean('kafkastore.topic.skip.validation'),
    client: {
      'client.id': 'schema-registry',
      ...withPrefix(Object.fromEntries(ofClients), CLIENT_PREFIX),
    },
    timeoutMs: config.int('kafkastore.timeout.ms'),
    initTimeoutMs: config.int('kafkastore.init.timeout.ms'),
    maxRetries: config.int('kafkastore.write.max.retries'),
  }
}

/** Puts the listener for other instances first. */
function listenersOf(config: Config): RegistryConfig['listeners'] {
  const all = config.list('listeners').map(parseListener)
  const protocol = config.nullableString('inter.instance.protocol')?.toLowerCase()
  const first = all.find(({ scheme }) => scheme === (protocol || scheme))
  if (first !== undefined) return [first, ...all.filter((each) => each !== first)]
  throw new ConfigError(`inter.instance.protocol is "${protocol}", but no listener has that scheme`)
}

function parseListener(text: string): RegistryListener {
  const [, scheme, ipv6, name, port] = LISTENER.exec(text) ?? []
  if (scheme === undefined || Number(port) > 65_535) {
    throw new ConfigError(`listeners has "${text}"; expected http://host:port or https://host:port`)
  }
  const host = ipv6 ?? (name || '0.0.0.0')
  return { scheme: scheme.toLowerCase() === 'https' ? 'https' : 'http', host, port: Number(port) }
}

function choiceOf(config: Config, name: string, choices: readonly string[]): string {
  const value = config.string(name)
  if (choices.includes(value.toUpperCase())) return value.toUpperCase()
  throw new ConfigError(`${name} is "${value}"; expected ${choices.join(', ')}`)
}
