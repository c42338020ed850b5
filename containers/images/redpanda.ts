// Translates Redpanda's configuration into that of a Kafka broker and a schema registry.
import { isDeepStrictEqual } from 'node:util'
import type { PropertyEntry } from '../../src/base/properties-text.ts'
import { weakenedSecurity } from '../../src/base/restrictions.ts'
import { rejectUnread } from './broker-image.ts'
import { checkCommand } from './command.ts'
import type { Draft } from './draft.ts'
import {
  RedpandaConfig,
  scriptedProperties,
  textOf,
  type RedpandaEndpoint,
} from './redpanda-config.ts'
import { listenerName, secureListeners, takeTls } from './redpanda-security.ts'
import { RELEASE_VARIABLE, selectRelease } from './select-release.ts'
import type { BrokerService, Properties } from './service.ts'
import { settingsFromVariables } from './variables.ts'

/** Redpanda's cluster properties that Kafka has under another name. */
export const REDPANDA_SETTINGS: Properties = {
  auto_create_topics_enabled: 'auto.create.topics.enable',
  create_topic_timeout_ms: 'kafkette.auto.create.topics.wait.ms',
  default_topic_partitions: 'num.partitions',
  default_topic_replications: 'default.replication.factor',
  delete_retention_ms: 'log.retention.ms',
  group_initial_rebalance_delay: 'group.initial.rebalance.delay.ms',
  group_max_session_timeout_ms: 'group.max.session.timeout.ms',
  group_min_session_timeout_ms: 'group.min.session.timeout.ms',
  group_topic_partitions: 'offsets.topic.num.partitions',
  kafka_batch_max_bytes: 'message.max.bytes',
  kafka_request_max_bytes: 'socket.request.max.bytes',
  log_cleanup_policy: 'log.cleanup.policy',
  log_compression_type: 'compression.type',
  log_message_timestamp_type: 'log.message.timestamp.type',
  log_retention_ms: 'log.retention.ms',
  log_segment_ms: 'log.roll.ms',
  log_segment_size: 'log.segment.bytes',
  node_id: 'node.id',
  rack: 'broker.rack',
  retention_bytes: 'log.retention.bytes',
  transaction_max_timeout_ms: 'transaction.max.timeout.ms',
}
/** Redpanda's response to a Metadata request already has the topics that the request created. */
const DEFAULTS = { 'kafkette.auto.create.topics.wait.ms': '2000' }
const DEVELOPER_DEFAULTS = {
  'auto.create.topics.enable': 'true',
  'offsets.topic.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
}
/** Properties of rpk, and of listeners and clients that do not exist here. */
const UNNEEDED =
  /^(rpk|pandaproxy|pandaproxy_client|schema_registry_client|audit_log_client)(\.|$)|^redpanda\.(admin|rpc_server_tls|data_directory|empty_seed_starts_cluster|enable_idempotence|enable_transactions)|^(config_file|\w+_uuid|organization|cluster_id|auto_create_topics_enabled)$/
/** Connections to object stores do not exist here, so their security does not matter. */
export const REDPANDA_SECURITY: RegExp =
  /^(?!.*(cloud_storage|iceberg)_).*(sasl|tls|auth|acl|oidc|superuser)/
const RPC_PORT = '33145'
/** The admin API and the HTTP Proxy. */
const HTTP_APIS = [
  { addresses: 'redpanda.admin', tls: 'redpanda.admin_api_tls', port: '9644' },
  { addresses: 'pandaproxy.pandaproxy_api', tls: 'pandaproxy.pandaproxy_api_tls', port: '8082' },
] as const

/** Throws `ConfigError`. */
export function translateRedpanda(
  draft: Draft,
  overrides: readonly PropertyEntry[],
  protocol: string | undefined,
): BrokerService {
  const config = new RedpandaConfig(draft)
  for (const [name, setting] of Object.entries(REDPANDA_SETTINGS)) {
    const value = textOf(config.take(`redpanda.${name}`))
    if (value !== '') draft.properties[setting] = value
  }
  // The image's own redpanda.yaml turns developer mode on.
  const isDeveloper = config.takeFlag('redpanda.developer_mode') ?? !config.hasFile
  draft.setDefaults(isDeveloper ? DEVELOPER_DEFAULTS : { 'auto.create.topics.enable': 'false' })
  draft.setDefaults(DEFAULTS)
  secureListeners(draft, config, addListeners(draft, config))
  const registry = registryOf(draft, config)
  // Only a container of the Docker API publishes these ports, so a Compose file need not mount the keys.
  const httpTls = draft.service.isLaunch === true ? httpTlsOf(draft, config) : undefined
  const addresses = rpcAddresses(draft, config)
  ignoreRest(draft, config)
  Object.assign(draft.properties, Object.fromEntries(overrides))
  draft.inform("Redpanda's Admin API and HTTP Proxy are not available")
  const release = selectRelease(draft, protocol)
  return {
    kind: 'broker',
    release,
    properties: draft.properties,
    variables: draft.variables,
    clusterId: null,
    dataDirectory: '/var/lib/redpanda/data/kafkette',
    users: draft.users,
    topics: {},
    registry,
    httpTls,
    membership: { style: 'redpanda', addresses, hostname: draft.service.hostname },
    notes: draft.notes,
  }
}

function addListeners(draft: Draft, config: RedpandaConfig): readonly RedpandaEndpoint[] {
  const given = config.takeEndpoints('redpanda.kafka_api')
  const endpoints = given.length > 0 ? given : [{}]
  const advertised = config.takeEndpoints('redpanda.advertised_kafka_api')
  const format = (endpoint: RedpandaEndpoint, host: string): string =>
    `${listenerName(endpoint)}://${host}:${textOf(endpoint['port']) || '9092'}`
  const advertise = (endpoint: RedpandaEndpoint): string => {
    const name = listenerName(endpoint)
    const own = advertised.find((each) => listenerName(each) === name) ?? endpoint
    // Redpanda can advertise 0.0.0.0, which clients take for their own machine.
    return format(own, hostOf(own).replace('0.0.0.0', '127.0.0.1'))
  }
  draft.properties['listeners'] = endpoints.map((each) => format(each, hostOf(each))).join(',')
  draft.properties['advertised.listeners'] = endpoints.map(advertise).join(',')
  const names = new Set(endpoints.map(listenerName))
  const unmatched = advertised.map(listenerName).filter((name) => !names.has(name))
  draft.ignore(unmatched, 'no Kafka listener has this advertised name', 'warning')
  return endpoints
}

function registryOf(draft: Draft, config: RedpandaConfig): Properties | null {
  const given = config.takeEndpoints('schema_registry.schema_registry_api')
  const hasSection = config.take('schema_registry') !== undefined
  if (given.length === 0 && config.hasFile && !hasSection) return null
  if (given.some((each) => !/^(|none)$/.test(textOf(each['authentication_method'])))) {
    throw weakenedSecurity("Authentication for Redpanda's schema registry is not supported")
  }

  const endpoints: readonly RedpandaEndpoint[] = given.length > 0 ? given : [{}]
  const stores = takeTls(draft, config, 'schema_registry.schema_registry_api_tls', endpoints)
  const [tls, ...others] = stores.values()
  if (others.some((each) => !isDeepStrictEqual(each, tls))) {
    throw weakenedSecurity("Different TLS settings for the registry's listeners are not supported")
  }

  const listeners = endpoints.map((each) => {
    const scheme = stores.has(listenerName(each)) ? 'https' : 'http'
    return `${scheme}://${hostOf(each)}:${textOf(each['port']) || '8081'}`
  })
  return {
    ...tls,
    // Unlike a broker's, the registry's setting is a boolean.
    ...(tls?.['ssl.client.auth'] !== undefined && { 'ssl.client.auth': 'true' }),
    listeners: listeners.join(','),
    'host.name': draft.service.hostname,
  }
}

function httpTlsOf(draft: Draft, config: RedpandaConfig): ReadonlyMap<number, Properties> {
  const byPort = new Map<number, Properties>()

  for (const api of HTTP_APIS.filter(({ tls }) => config.values.has(tls))) {
    const given = config.takeEndpoints(api.addresses)
    const endpoints: readonly RedpandaEndpoint[] = given.length > 0 ? given : [{}]
    const stores = takeTls(draft, config, api.tls, endpoints)

    for (const each of endpoints) {
      const tls = stores.get(listenerName(each))
      if (tls !== undefined) byPort.set(Number(textOf(each['port']) || api.port), tls)
    }
  }
  return byPort
}

/** This node's RPC addresses and those of its seeds. */
function rpcAddresses(draft: Draft, config: RedpandaConfig): readonly string[] {
  const own = ['rpc_server', 'advertised_rpc_api'].flatMap((name) =>
    config.takeEndpoints(`redpanda.${name}`),
  )
  const seeds = config
    .takeEndpoints('redpanda.seed_servers')
    .map((seed) => (seed['host'] ?? seed) as RedpandaEndpoint)
  const named = { address: draft.service.hostname, port: own[0]?.['port'] }
  return [named, ...own, ...seeds]
    .map((each) => `${hostOf(each)}:${textOf(each['port']) || RPC_PORT}`)
    .filter((address) => !/^(0\.0\.0\.0|127\.0\.0\.1|localhost):/.test(address))
}

/** Throws `ConfigError` for a security property that the translation has not used. */
function ignoreRest(draft: Draft, config: RedpandaConfig): void {
  const scripted = scriptedProperties(draft).find((name) => REDPANDA_SECURITY.test(name))
  if (scripted !== undefined) {
    throw weakenedSecurity(`the command sets ${scripted} but is not executed`)
  }
  if (!/^((\S*\/)?(rpk|entrypoint\.sh) |redpanda |start\b|$)/.test(draft.service.command.join(' ')))
    checkCommand(draft, [])

  const unread = settingsFromVariables({ ...draft.service.env, [RELEASE_VARIABLE]: undefined })
  rejectUnread(draft, unread, [], 'Redpanda does not read them')
  const names = [...config.values.keys()]
  const unknown = names.filter((name) => !UNNEEDED.test(name))
  for (const name of unknown.filter((each) => REDPANDA_SECURITY.test(each))) {
    if (/^(|false|none)$/i.test(textOf(config.values.get(name)))) continue
    throw weakenedSecurity(`${name} is not supported`)
  }
  const unneeded = names.filter((name) => UNNEEDED.test(name))
  draft.ignore(unneeded, 'the broker does not need them')
  draft.ignore(unknown, 'Kafka has no equivalent', 'warning')
}

function hostOf(endpoint: RedpandaEndpoint): string {
  return textOf(endpoint['address']) || '0.0.0.0'
}
