import { ConfigDef, type Config, type ConfigKey, type UnknownName } from '../base/config-def.ts'
import type { ConfigType, ConfigValue } from '../base/config-value.ts'
import { ConfigError } from '../base/errors.ts'

type Row = readonly [
  name: string,
  type: ConfigType,
  defaultValue: ConfigValue | undefined,
  valid?: string,
]

/** These are read by `securedNetwork` and the network's TLS, which also serve the brokers. */
const SECURITY: readonly Row[] = [
  ['security.providers', 'string', null],
  ['ssl.protocol', 'string', 'TLSv1.3'],
  ['ssl.provider', 'string', null],
  ['ssl.enabled.protocols', 'list', ['TLSv1.2', 'TLSv1.3']],
  ['ssl.cipher.suites', 'list', []],
  ['ssl.endpoint.identification.algorithm', 'string', 'https'],
  ['ssl.engine.factory.class', 'string', null],
  ['ssl.key.password', 'password', null],
  ['ssl.keymanager.algorithm', 'string', 'SunX509'],
  ['ssl.keystore.type', 'string', 'JKS'],
  ['ssl.keystore.location', 'string', null],
  ['ssl.keystore.password', 'password', null],
  ['ssl.keystore.key', 'password', null],
  ['ssl.keystore.certificate.chain', 'password', null],
  ['ssl.trustmanager.algorithm', 'string', 'PKIX'],
  ['ssl.truststore.type', 'string', 'JKS'],
  ['ssl.truststore.location', 'string', null],
  ['ssl.truststore.password', 'password', null],
  ['ssl.truststore.certificates', 'password', null],
  ['sasl.mechanism', 'string', 'GSSAPI'],
  ['sasl.jaas.config', 'password', null],
  ['sasl.client.callback.handler.class', 'string', null],
  ['sasl.login.callback.handler.class', 'string', null],
  ['sasl.login.class', 'string', null],
  ['sasl.login.connect.timeout.ms', 'int', null],
  ['sasl.login.read.timeout.ms', 'int', null],
  ['sasl.login.refresh.window.factor', 'double', 0.8, '[0.5,...,1.0]'],
  ['sasl.login.refresh.min.period.seconds', 'short', 60, '[0,...,900]'],
  ['sasl.login.refresh.buffer.seconds', 'short', 300, '[0,...,3600]'],
  ['sasl.oauthbearer.token.endpoint.url', 'string', null],
  ['sasl.oauthbearer.client.credentials.client.id', 'string', null],
  ['sasl.oauthbearer.client.credentials.client.secret', 'password', null],
  ['sasl.oauthbearer.assertion.file', 'string', null],
  ['sasl.oauthbearer.assertion.private.key.file', 'string', null],
  ['sasl.oauthbearer.scope', 'string', null],
  ['sasl.oauthbearer.header.urlencode', 'boolean', false],
  ['sasl.oauthbearer.jwt.retriever.class', 'string', null],
]

const COMMON: readonly Row[] = [
  ['bootstrap.servers', 'list', undefined, 'non-empty list'],
  ['client.id', 'string', ''],
  ['client.rack', 'string', ''],
  ['client.dns.lookup', 'string', 'use_all_dns_ips'],
  [
    'security.protocol',
    'string',
    'PLAINTEXT',
    '(case insensitive) [PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL]',
  ],
  ['metadata.max.age.ms', 'long', 300_000, '[0,...]'],
  ['metadata.recovery.strategy', 'string', 'rebootstrap', '(case insensitive) [none, rebootstrap]'],
  ['metadata.recovery.rebootstrap.trigger.ms', 'long', 300_000, '[0,...]'],
  ['reconnect.backoff.ms', 'long', 50, '[0,...]'],
  ['reconnect.backoff.max.ms', 'long', 1000, '[0,...]'],
  ['retry.backoff.ms', 'long', 100, '[0,...]'],
  ['retry.backoff.max.ms', 'long', 1000, '[0,...]'],
  ['request.timeout.ms', 'int', 30_000, '[0,...]'],
  ['default.api.timeout.ms', 'int', 60_000, '[0,...]'],
  ['socket.connection.setup.timeout.ms', 'long', 10_000, '[0,...]'],
  ['socket.connection.setup.timeout.max.ms', 'long', 30_000, '[0,...]'],
  ['connections.max.idle.ms', 'long', 540_000],
  ['send.buffer.bytes', 'int', 131_072, '[-1,...]'],
  ['receive.buffer.bytes', 'int', 32_768, '[-1,...]'],
  ...SECURITY,
]

const PRODUCER: readonly Row[] = [
  ['acks', 'string', 'all'],
  ['batch.size', 'int', 16_384, '[0,...]'],
  ['linger.ms', 'long', 5, '[0,...]'],
  ['buffer.memory', 'long', 33_554_432, '[0,...]'],
  ['max.block.ms', 'long', 60_000, '[0,...]'],
  ['max.request.size', 'int', 1_048_576, '[0,...]'],
  ['delivery.timeout.ms', 'int', 120_000, '[0,...]'],
  ['retries', 'int', 2_147_483_647, '[0,...,2147483647]'],
  ['max.in.flight.requests.per.connection', 'int', 5, '[1,...]'],
  ['enable.idempotence', 'boolean', true],
  ['compression.type', 'string', 'none', '[none, gzip, snappy, lz4, zstd]'],
  ['partitioner.ignore.keys', 'boolean', false],
  ['transactional.id', 'string', null, 'non-empty string'],
  ['transaction.timeout.ms', 'int', 60_000],
]

const CONSUMER: readonly Row[] = [
  ['group.id', 'string', null],
  ['group.instance.id', 'string', null, 'non-empty string'],
  ['group.protocol', 'string', 'classic', '(case insensitive) [classic, consumer]'],
  ['group.remote.assignor', 'string', null],
  ['session.timeout.ms', 'int', 45_000],
  ['heartbeat.interval.ms', 'int', 3000],
  ['max.poll.interval.ms', 'int', 300_000, '[1,...]'],
  ['max.poll.records', 'int', 500, '[1,...]'],
  ['enable.auto.commit', 'boolean', true],
  ['auto.commit.interval.ms', 'int', 5000, '[0,...]'],
  ['auto.offset.reset', 'string', 'latest', '[latest, earliest, none]'],
  ['isolation.level', 'string', 'read_uncommitted', '[read_committed, read_uncommitted]'],
  ['fetch.min.bytes', 'int', 1, '[0,...]'],
  ['fetch.max.bytes', 'int', 52_428_800, '[0,...]'],
  ['fetch.max.wait.ms', 'int', 500, '[0,...]'],
  ['max.partition.fetch.bytes', 'int', 1_048_576, '[0,...]'],
  ['check.crcs', 'boolean', true],
  ['allow.auto.create.topics', 'boolean', true],
  ['exclude.internal.topics', 'boolean', true],
  [
    'partition.assignment.strategy',
    'list',
    [
      'org.apache.kafka.clients.consumer.RangeAssignor',
      'org.apache.kafka.clients.consumer.CooperativeStickyAssignor',
    ],
    'non-empty list',
  ],
]

const SHARE_CONSUMER: readonly Row[] = [
  ['group.id', 'string', undefined, 'non-empty string'],
  ['max.poll.records', 'int', 500, '[1,...]'],
  ['fetch.min.bytes', 'int', 1, '[0,...]'],
  ['fetch.max.bytes', 'int', 52_428_800, '[0,...]'],
  ['fetch.max.wait.ms', 'int', 500, '[0,...]'],
  ['check.crcs', 'boolean', true],
  ['share.acknowledgement.mode', 'string', 'implicit', '(case insensitive) [implicit, explicit]'],
  [
    'share.acquire.mode',
    'string',
    'batch_optimized',
    '(case insensitive) [batch_optimized, record_limit]',
  ],
]

export type ClientKind = 'producer' | 'consumer' | 'shareConsumer' | 'admin'

/** The configs of each client type, with the names, defaults and validators of the Java clients. */
export const clientConfigDefs: Readonly<Record<ClientKind, ConfigDef>> = {
  producer: defOf([...COMMON, ...PRODUCER]),
  consumer: defOf([...COMMON, ...CONSUMER]),
  shareConsumer: defOf([...COMMON, ...SHARE_CONSUMER]),
  admin: defOf(COMMON),
}

export type Properties = Readonly<Record<string, string>>

export interface ClientConfig {
  readonly config: Config
  readonly unknownNames: readonly UnknownName[]
}

/** Throws `ConfigError` if a value is invalid. */
export function parseClientConfig(kind: ClientKind, properties: Properties): ClientConfig {
  const def = clientConfigDefs[kind]
  const config = def.parse(properties)
  if (kind === 'producer') checkProducer(config)
  if (kind === 'consumer') checkConsumer(config)
  return { config, unknownNames: def.unknownNames(properties) }
}

export function requiredAcks(config: Config): -1 | 0 | 1 {
  const acks = config.string('acks')
  if (acks === '0') return 0
  return acks === '1' ? 1 : -1
}

/**
 * Idempotence is enabled by default, but a conflicting config silently disables it unless it was
 * enabled explicitly (ProducerConfig.postProcessAndValidateIdempotenceConfigs).
 */
export function isIdempotent(config: Config): boolean {
  return config.boolean('enable.idempotence') && idempotenceConflict(config) === null
}

/** If `delivery.timeout.ms` is unset, it is at least `linger.ms` + `request.timeout.ms`. */
export function deliveryTimeoutMs(config: Config): number {
  const minMs = config.long('linger.ms') + config.int('request.timeout.ms')
  const deliveryMs = config.int('delivery.timeout.ms')
  return config.isSet('delivery.timeout.ms') ? deliveryMs : Math.max(deliveryMs, minMs)
}

function idempotenceConflict(config: Config): string | null {
  if (requiredAcks(config) !== -1) return 'acks must be "all"'
  if (config.int('retries') === 0) return 'retries must be above 0'
  if (config.int('max.in.flight.requests.per.connection') > 5) {
    return 'max.in.flight.requests.per.connection must be at most 5'
  }
  return null
}

function checkProducer(config: Config): void {
  const acks = config.string('acks')
  if (!['all', '-1', '0', '1'].includes(acks)) {
    throw new ConfigError(`acks is "${acks}", expected all, -1, 0 or 1`)
  }
  const conflict = idempotenceConflict(config)
  const isExplicit = config.isSet('enable.idempotence') && config.boolean('enable.idempotence')
  if (isExplicit && conflict !== null) {
    throw new ConfigError(`enable.idempotence is true, so ${conflict}`)
  }
  if (config.nullableString('transactional.id') !== null && !isIdempotent(config)) {
    const why = conflict ?? 'enable.idempotence must be true'
    throw new ConfigError(`transactional.id is set, so ${why}`)
  }
  const deliveryMs = config.int('delivery.timeout.ms')
  const minMs = config.long('linger.ms') + config.int('request.timeout.ms')
  if (deliveryMs < minMs && config.isSet('delivery.timeout.ms')) {
    throw new ConfigError(
      `delivery.timeout.ms is ${deliveryMs}, expected at least linger.ms + request.timeout.ms = ${minMs}`,
    )
  }
}

/** Configs specific to one group protocol (ConsumerConfig.checkUnsupportedConfigsPostProcess). */
const CLASSIC_PROTOCOL_CONFIGS = [
  'heartbeat.interval.ms',
  'session.timeout.ms',
  'partition.assignment.strategy',
]
const CONSUMER_PROTOCOL_CONFIGS = ['group.remote.assignor']

function checkConsumer(config: Config): void {
  const protocol = config.string('group.protocol').toUpperCase()
  for (const name of protocol === 'CLASSIC'
    ? CONSUMER_PROTOCOL_CONFIGS
    : CLASSIC_PROTOCOL_CONFIGS) {
    if (!config.isSet(name)) continue
    throw new ConfigError(`${name} cannot be set when group.protocol=${protocol}`)
  }
  if (config.int('heartbeat.interval.ms') >= config.int('session.timeout.ms')) {
    throw new ConfigError('heartbeat.interval.ms must be lower than session.timeout.ms')
  }
}

function defOf(rows: readonly Row[]): ConfigDef {
  return new ConfigDef(rows.map(keyOf))
}

function keyOf([name, type, defaultValue, valid]: Row): ConfigKey {
  return { name, type, defaultValue, valid: valid ?? null, importance: 'medium', isInternal: false }
}
