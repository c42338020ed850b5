// Translates the Connect images of Confluent and Debezium.
import { parsePropertyEntries } from '../../src/base/properties-text.ts'
import { CLIENT_RESTRICTIONS, REST_RESTRICTIONS } from '../../src/base/restrictions.ts'
import { checkCommand, mountedEntries } from './command.ts'
import { Draft } from './draft.ts'
import { applyClientJaas } from './jaas.ts'
import type { RestService, ServiceDefinition, VariableSetting } from './service.ts'
import {
  ignoreJvmVariables,
  renamedVariables,
  settingsFromVariables,
  splitList,
} from './variables.ts'

export const WORKER_RESTRICTIONS = [...REST_RESTRICTIONS, ...CLIENT_RESTRICTIONS]

const DEBEZIUM_FILE = '/kafka/config/connect-distributed.properties'
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
/** In Debezium's image, these override the `CONNECT_*` variables. */
const DEBEZIUM_VARIABLES = {
  BOOTSTRAP_SERVERS: 'bootstrap.servers',
  GROUP_ID: 'group.id',
  CONFIG_STORAGE_TOPIC: 'config.storage.topic',
  OFFSET_STORAGE_TOPIC: 'offset.storage.topic',
  STATUS_STORAGE_TOPIC: 'status.storage.topic',
  KEY_CONVERTER: 'key.converter',
  VALUE_CONVERTER: 'value.converter',
  HOST_NAME: 'rest.host.name',
  REST_HOST_NAME: 'rest.host.name',
  REST_PORT: 'rest.port',
  ADVERTISED_HOST_NAME: 'rest.advertised.host.name',
  ADVERTISED_PORT: 'rest.advertised.port',
  OFFSET_FLUSH_INTERVAL_MS: 'offset.flush.interval.ms',
  OFFSET_FLUSH_TIMEOUT_MS: 'offset.flush.timeout.ms',
  SHUTDOWN_TIMEOUT: 'task.shutdown.graceful.timeout.ms',
}
const DEBEZIUM_DEFAULTS = {
  'group.id': '1',
  'status.storage.topic': 'connect-status',
  'config.storage.replication.factor': '1',
  'offset.storage.replication.factor': '1',
  'status.storage.replication.factor': '1',
  'task.shutdown.graceful.timeout.ms': '10000',
}
/** The directories in which the images keep their jar files. */
const JAR_DIRECTORY = /^\/(usr\/(local\/)?share|kafka\/(connect|libs))(\/|$)/
const MONITORING_INTERCEPTOR = /^io\.confluent\.monitoring\.[\w.]+$/

/** Throws `ConfigError`. */
export function translateConnect(service: ServiceDefinition): RestService {
  const draft = new Draft(service)
  const isDebezium =
    /debezium\/connect/.test(service.image ?? '') ||
    draft.variable('CONFIG_STORAGE_TOPIC') !== undefined
  const file = mountedEntries(draft, 'connect-distributed', isDebezium ? [DEBEZIUM_FILE] : [])
  // Redpanda's Connect image takes the text of the properties file in one variable.
  const { CONNECT_CONFIGURATION: text = '', ...env } = service.env
  const settings = settingsFromVariables(env, 'CONNECT_')
  const own = isDebezium ? debeziumSettings(draft, settings) : []
  draft.merge(
    [...(file ?? []), ...parsePropertyEntries(text), ...settings, ...own],
    WORKER_RESTRICTIONS,
  )
  if (isDebezium) draft.setDefaults(DEBEZIUM_DEFAULTS)
  // Kafka 3 removed these two settings, but the images still document their variables.
  const [host = '', port = '8083'] = draft.takeAddress(['rest.host.name', 'rest.port'], 'listeners')
  draft.properties['listeners'] = draft.get('listeners') ?? `http://${host}:${port}`
  removeJavaPlugins(draft)
  applyClientJaas(draft, 'KAFKA_OPTS', ['', 'producer.', 'consumer.', 'admin.'])
  ignoreJvmVariables(draft)
  const logging = draft.variablesLike(/^((CONNECT|KAFKA)_LOG4J_(?!OPTS).*|LOG_LEVEL)$/)
  draft.ignore(logging, 'there is no log4j')
  checkCommand(draft, REST_RESTRICTIONS)
  return { kind: 'connect', properties: draft.properties, notes: draft.notes }
}

function debeziumSettings(
  draft: Draft,
  prefixed: readonly VariableSetting[],
): readonly VariableSetting[] {
  const converters = ['key', 'value'].map((part) => ({
    variable: `${part.toUpperCase()}_CONVERTER`,
    name: `${part}.converter`,
    value: JSON_CONVERTER,
  }))
  const own = new Map(
    [...converters, ...renamedVariables(draft, DEBEZIUM_VARIABLES)].map((each) => [
      each.name,
      each,
    ]),
  )
  for (const { variable, name, value } of prefixed) {
    const winner = own.get(name)
    if (winner === undefined || winner.value === value) continue
    draft.ignore([variable], `Debezium's image takes ${name} from ${winner.variable}`, 'warning')
  }
  const features = draft
    .variablesLike(/^ENABLE_(APICURIO_\w+|DEBEZIUM_\w+|JOLOKIA|OTEL|JFR|JMX_EXPORTER)$/)
    .filter((name) => draft.variable(name) === 'true')
  draft.ignore(features, 'Java extensions cannot be loaded', 'warning')
  return [...own.values()]
}

function removeJavaPlugins(draft: Draft): void {
  const paths = splitList(draft.take('plugin.path')?.replaceAll(/["']/g, ''))
  const own = paths.filter((path) => !JAR_DIRECTORY.test(path))
  if (own.length > 0) draft.properties['plugin.path'] = own.join(',')
  const jars = paths.filter((path) => !own.includes(path))
  draft.ignore(jars, "Kafkette's built-in plugins replace the jar files")
  const interceptors = ['producer.interceptor.classes', 'consumer.interceptor.classes'].filter(
    (name) => MONITORING_INTERCEPTOR.test(draft.get(name) ?? ''),
  )
  for (const name of interceptors) draft.take(name)
  draft.ignore(interceptors, 'they only report to Confluent Control Center')
}
