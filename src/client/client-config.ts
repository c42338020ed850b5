import {
  ConfigDef,
  setting,
  type Config,
  type ConfigKey,
  type UnknownName,
} from '../base/config-def.ts'
import { ConfigError } from '../base/errors.ts'
import { CLIENT_RESTRICTIONS, rejectIgnoredRestriction } from '../base/restrictions.ts'

/** These are read by `securedNetwork` and the network's TLS, which also serve the brokers. */
const SECURITY: readonly ConfigKey[] = [
  setting('security.providers', 'string', null),
  setting('ssl.protocol', 'string', 'TLSv1.3'),
  setting('ssl.provider', 'string', null),
  setting('ssl.enabled.protocols', 'list', ['TLSv1.2', 'TLSv1.3']),
  setting('ssl.cipher.suites', 'list', []),
  setting('ssl.endpoint.identification.algorithm', 'string', 'https'),
  setting('ssl.engine.factory.class', 'string', null),
  setting('ssl.key.password', 'password', null),
  setting('ssl.keymanager.algorithm', 'string', 'SunX509'),
  setting('ssl.keystore.type', 'string', 'JKS'),
  setting('ssl.keystore.location', 'string', null),
  setting('ssl.keystore.password', 'password', null),
  setting('ssl.keystore.key', 'password', null),
  setting('ssl.keystore.certificate.chain', 'password', null),
  setting('ssl.trustmanager.algorithm', 'string', 'PKIX'),
  setting('ssl.truststore.type', 'string', 'JKS'),
  setting('ssl.truststore.location', 'string', null),
  setting('ssl.truststore.password', 'password', null),
  setting('ssl.truststore.certificates', 'password', null),
  setting('sasl.mechanism', 'string', 'GSSAPI'),
  setting('sasl.jaas.config', 'password', null),
  setting('sasl.kerberos.service.name', 'string', null),
  setting('sasl.client.callback.handler.class', 'string', null),
  setting('sasl.login.callback.handler.class', 'string', null),
  setting('sasl.login.class', 'string', null),
  setting('sasl.login.connect.timeout.ms', 'int', null),
  setting('sasl.login.read.timeout.ms', 'int', null),
  setting('sasl.login.refresh.window.factor', 'double', 0.8, { valid: '[0.5,...,1.0]' }),
  setting('sasl.login.refresh.min.period.seconds', 'short', 60, { valid: '[0,...,900]' }),
  setting('sasl.login.refresh.buffer.seconds', 'short', 300, { valid: '[0,...,3600]' }),
  setting('sasl.oauthbearer.token.endpoint.url', 'string', null),
  setting('sasl.oauthbearer.client.credentials.client.id', 'string', null),
  setting('sasl.oauthbearer.client.credentials.client.secret', 'password', null),
  setting('sasl.oauthbearer.assertion.file', 'string', null),
  setting('sasl.oauthbearer.assertion.private.key.file', 'string', null),
  setting('sasl.oauthbearer.assertion.private.key.passphrase', 'password', null),
  setting('sasl.oauthbearer.assertion.template.file', 'string', null),
  setting('sasl.oauthbearer.assertion.algorithm', 'string', 'RS256', {
    valid: '(case insensitive) [ES256, RS256]',
  }),
  setting('sasl.oauthbearer.assertion.claim.aud', 'string', null),
  setting('sasl.oauthbearer.assertion.claim.iss', 'string', null),
  setting('sasl.oauthbearer.assertion.claim.sub', 'string', null),
  setting('sasl.oauthbearer.assertion.claim.exp.seconds', 'int', 300, { valid: '[0,...,86400]' }),
  setting('sasl.oauthbearer.assertion.claim.nbf.seconds', 'int', 60, { valid: '[0,...,3600]' }),
  setting('sasl.oauthbearer.assertion.claim.jti.include', 'boolean', false),
  setting('sasl.oauthbearer.scope', 'string', null),
  setting('sasl.oauthbearer.header.urlencode', 'boolean', false),
  setting('sasl.oauthbearer.jwt.retriever.class', 'string', null),
]

const COMMON: readonly ConfigKey[] = [
  setting('bootstrap.servers', 'list', undefined, { valid: 'non-empty list' }),
  setting('client.id', 'string', ''),
  setting('client.rack', 'string', ''),
  setting('client.dns.lookup', 'string', 'use_all_dns_ips'),
  setting('security.protocol', 'string', 'PLAINTEXT', {
    valid: '(case insensitive) [PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL]',
  }),
  setting('metadata.max.age.ms', 'long', 300_000, { valid: '[0,...]' }),
  setting('metadata.recovery.strategy', 'string', 'rebootstrap', {
    valid: '(case insensitive) [none, rebootstrap]',
  }),
  setting('metadata.recovery.rebootstrap.trigger.ms', 'long', 300_000, { valid: '[0,...]' }),
  setting('reconnect.backoff.ms', 'long', 50, { valid: '[0,...]' }),
  setting('reconnect.backoff.max.ms', 'long', 1000, { valid: '[0,...]' }),
  setting('retry.backoff.ms', 'long', 100, { valid: '[0,...]' }),
  setting('retry.backoff.max.ms', 'long', 1000, { valid: '[0,...]' }),
  setting('request.timeout.ms', 'int', 30_000, { valid: '[0,...]' }),
  setting('default.api.timeout.ms', 'int', 60_000, { valid: '[0,...]' }),
  setting('socket.connection.setup.timeout.ms', 'long', 10_000, { valid: '[0,...]' }),
  setting('socket.connection.setup.timeout.max.ms', 'long', 30_000, { valid: '[0,...]' }),
  setting('connections.max.idle.ms', 'long', 540_000),
  setting('send.buffer.bytes', 'int', 131_072, { valid: '[-1,...]' }),
  setting('receive.buffer.bytes', 'int', 32_768, { valid: '[-1,...]' }),
  ...SECURITY,
]

const PRODUCER: readonly ConfigKey[] = [
  setting('acks', 'string', 'all'),
  setting('batch.size', 'int', 16_384, { valid: '[0,...]' }),
  setting('linger.ms', 'long', 5, { valid: '[0,...]' }),
  setting('buffer.memory', 'long', 33_554_432, { valid: '[0,...]' }),
  setting('max.block.ms', 'long', 60_000, { valid: '[0,...]' }),
  setting('max.request.size', 'int', 1_048_576, { valid: '[0,...]' }),
  setting('delivery.timeout.ms', 'int', 120_000, { valid: '[0,...]' }),
  setting('retries', 'int', 2_147_483_647, { valid: '[0,...,2147483647]' }),
  setting('max.in.flight.requests.per.connection', 'int', 5, { valid: '[1,...]' }),
  setting('enable.idempotence', 'boolean', true),
  setting('compression.type', 'string', 'none', { valid: '[none, gzip, snappy, lz4, zstd]' }),
  setting('partitioner.ignore.keys', 'boolean', false),
  setting('transactional.id', 'string', null, { valid: 'non-empty string' }),
  setting('transaction.timeout.ms', 'int', 60_000),
]

const CONSUMER: readonly ConfigKey[] = [
  setting('group.id', 'string', null),
  setting('group.instance.id', 'string', null, { valid: 'non-empty string' }),
  setting('group.protocol', 'string', 'classic', {
    valid: '(case insensitive) [classic, consumer]',
  }),
  setting('group.remote.assignor', 'string', null),
  setting('session.timeout.ms', 'int', 45_000),
  setting('heartbeat.interval.ms', 'int', 3000),
  setting('max.poll.interval.ms', 'int', 300_000, { valid: '[1,...]' }),
  setting('max.poll.records', 'int', 500, { valid: '[1,...]' }),
  setting('enable.auto.commit', 'boolean', true),
  setting('auto.commit.interval.ms', 'int', 5000, { valid: '[0,...]' }),
  setting('auto.offset.reset', 'string', 'latest', {
    valid: '[latest, earliest, none, by_duration:PnDTnHnMn.nS]',
  }),
  setting('isolation.level', 'string', 'read_uncommitted', {
    valid: '[read_committed, read_uncommitted]',
  }),
  setting('fetch.min.bytes', 'int', 1, { valid: '[0,...]' }),
  setting('fetch.max.bytes', 'int', 52_428_800, { valid: '[0,...]' }),
  setting('fetch.max.wait.ms', 'int', 500, { valid: '[0,...]' }),
  setting('max.partition.fetch.bytes', 'int', 1_048_576, { valid: '[0,...]' }),
  setting('check.crcs', 'boolean', true),
  setting('allow.auto.create.topics', 'boolean', true),
  setting('exclude.internal.topics', 'boolean', true),
  setting(
    'partition.assignment.strategy',
    'list',
    [
      'org.apache.kafka.clients.consumer.RangeAssignor',
      'org.apache.kafka.clients.consumer.CooperativeStickyAssignor',
    ],
    { valid: 'non-empty list' },
  ),
]

const SHARE_CONSUMER: readonly ConfigKey[] = [
  setting('group.id', 'string', undefined, { valid: 'non-empty string' }),
  setting('max.poll.records', 'int', 500, { valid: '[1,...]' }),
  setting('fetch.min.bytes', 'int', 1, { valid: '[0,...]' }),
  setting('fetch.max.bytes', 'int', 52_428_800, { valid: '[0,...]' }),
  setting('fetch.max.wait.ms', 'int', 500, { valid: '[0,...]' }),
  setting('check.crcs', 'boolean', true),
  setting('share.acknowledgement.mode', 'string', 'implicit', {
    valid: '(case insensitive) [implicit, explicit]',
  }),
  setting('share.acquire.mode', 'string', 'batch_optimized', {
    valid: '(case insensitive) [batch_optimized, record_limit]',
  }),
]

/** The prefixes that client settings have in the files of other programs. */
const CLIENT_PREFIX = /(^|\.)(producer|consumer|admin|override|kafka|kafkastore|properties)\.$/

export type ClientKind = 'producer' | 'consumer' | 'shareConsumer' | 'admin'

/** The configs of each client type, with the names, defaults and validators of the Java clients. */
export const clientConfigDefs: Readonly<Record<ClientKind, ConfigDef>> = {
  producer: new ConfigDef([...COMMON, ...PRODUCER]),
  consumer: new ConfigDef([...COMMON, ...CONSUMER]),
  shareConsumer: new ConfigDef([...COMMON, ...SHARE_CONSUMER]),
  admin: new ConfigDef(COMMON),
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
  const unknownNames = def.unknownNames(properties)
  for (const { name } of unknownNames) checkUnknownClientSetting(name, properties)
  return { config, unknownNames }
}

/** Throws `ConfigError` if ignoring the setting would leave the connections less protected. */
export function checkUnknownClientSetting(unknown: string, properties: Properties): void {
  rejectIgnoredRestriction(unknown, properties, CLIENT_RESTRICTIONS, ({ prefix, name }) =>
    prefix === '' || (CLIENT_PREFIX.test(prefix) && properties[name] === undefined) ? '' : null,
  )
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

function idempotenceConflict(config: Config): { name: string; rule: string } | null {
  if (requiredAcks(config) !== -1) return { name: 'acks', rule: 'must be "all"' }
  if (config.int('retries') === 0) return { name: 'retries', rule: 'must be above 0' }
  if (config.int('max.in.flight.requests.per.connection') > 5) {
    return { name: 'max.in.flight.requests.per.connection', rule: 'must be at most 5' }
  }
  return null
}

function checkProducer(config: Config): void {
  const acks = config.string('acks')
  if (!['all', '-1', '0', '1'].includes(acks)) {
    throw new ConfigError(`acks is "${acks}", expected all, -1, 0 or 1`, { setting: 'acks' })
  }
  const conflict = idempotenceConflict(config)
  const isExplicit = config.isSet('enable.idempotence') && config.boolean('enable.idempotence')
  if (isExplicit && conflict !== null) {
    throw new ConfigError(`enable.idempotence is true, so ${conflict.name} ${conflict.rule}`, {
      setting: 'enable.idempotence',
      conflictsWith: [conflict.name],
    })
  }
  if (config.nullableString('transactional.id') !== null && !isIdempotent(config)) {
    const { name, rule } = conflict ?? { name: 'enable.idempotence', rule: 'must be true' }
    throw new ConfigError(`transactional.id is set, so ${name} ${rule}`, {
      setting: 'transactional.id',
      conflictsWith: [name],
    })
  }
  const deliveryMs = config.int('delivery.timeout.ms')
  const minMs = config.long('linger.ms') + config.int('request.timeout.ms')
  if (deliveryMs < minMs && config.isSet('delivery.timeout.ms')) {
    throw new ConfigError(
      `delivery.timeout.ms is ${deliveryMs}, expected at least linger.ms + request.timeout.ms = ${minMs}`,
      { setting: 'delivery.timeout.ms', conflictsWith: ['linger.ms', 'request.timeout.ms'] },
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
    throw new ConfigError(`${name} cannot be set when group.protocol=${protocol}`, {
      setting: name,
      conflictsWith: ['group.protocol'],
    })
  }
  if (config.int('heartbeat.interval.ms') >= config.int('session.timeout.ms')) {
    throw new ConfigError('heartbeat.interval.ms must be lower than session.timeout.ms', {
      setting: 'heartbeat.interval.ms',
      conflictsWith: ['session.timeout.ms'],
    })
  }
}
