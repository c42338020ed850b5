// The bitnami/kafka image, now published as bitnamilegacy/kafka.
import { ConfigError } from '../../src/base/errors.ts'
import {
  configureSasl,
  configureTls,
  configDirectories,
  ignoreSecurityVariables,
} from './bitnami-security.ts'
import { rejectUnread, sampleDefaults, type BrokerImageRules } from './broker-image.ts'
import type { Draft } from './draft.ts'
import type { VariableSetting } from './service.ts'
import { controllerNames, parseListeners } from './listeners.ts'
import { bitnamiSettings, settingsFromVariables } from './variables.ts'

/** The settings whose variables the image also accepts without `CFG_`. */
const ALIASES = new Set(
  `advertised.listeners auto.create.topics.enable broker.id controller.quorum.voters
  default.replication.factor delete.topic.enable inter.broker.listener.name listeners
  listener.security.protocol.map log.dirs log.flush.interval.messages log.flush.interval.ms
  log.message.format.version log.retention.bytes log.retention.hours log.segment.bytes
  message.max.bytes node.id num.io.threads num.network.threads num.partitions
  num.recovery.threads.per.data.dir offsets.topic.replication.factor process.roles
  socket.receive.buffer.bytes socket.request.max.bytes socket.send.buffer.bytes
  ssl.endpoint.identification.algorithm transaction.state.log.min.isr
  transaction.state.log.replication.factor zookeeper.connect
  zookeeper.connection.timeout.ms`.split(/\s+/),
)
const OLD_NAMES: ReadonlyMap<string, string> = new Map([
  ['logs.dirs', 'log.dirs'],
  ['segment.bytes', 'log.segment.bytes'],
  ['max.message.bytes', 'message.max.bytes'],
])
/** The variables that the image's scripts read, here and in `bitnami-security.ts`. */
const SCRIPT_VARIABLE =
  /^KAFKA_(CFG_.*|(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER|BROKER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD)(_FILE)?|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH)|(KRAFT_)?CLUSTER_ID|ENABLE_KRAFT|INITIAL_CONTROLLERS|MOUNTED_CONF_DIR|CREATE_TOPICS|KAFKETTE_PROTOCOL_VERSION)$/
/** These configure the tools in the image, its scripts, or the connection to ZooKeeper. */
const UNNEEDED_VARIABLE =
  /^KAFKA_(CLIENT_(LISTENER(_NAME)?|SASL_MECHANISM)|ZOOKEEPER_(PROTOCOL|USER|PASSWORD|TLS_.*)|CFG_MAX_(REQUEST_SIZE|PARTITION_FETCH_BYTES)|SKIP_KRAFT_STORAGE_INIT)$|^BITNAMI_DEBUG$/
const COMMAND_VARIABLE = /^(KAFKA_\w+|BROKER_ID)_COMMAND$/

export function bitnamiRules(draft: Draft): BrokerImageRules {
  const directories = configDirectories(draft)
  return {
    files: directories.map((directory) => `${directory}/server.properties`),
    jaasFiles: directories.map((directory) => `${directory}/kafka_jaas.conf`),
    settings,
    complete,
    clusterIdVariable: draft.variablesLike(/^KAFKA_(KRAFT_)?CLUSTER_ID$/)[0],
    dataDirectory: '/bitnami/kafka/data',
  }
}

function settings(draft: Draft, hasFile: boolean): readonly VariableSetting[] {
  draft.ignore(draft.variablesLike(UNNEEDED_VARIABLE), 'the broker does not need them')
  draft.ignore(draft.variablesLike(COMMAND_VARIABLE), 'commands are not executed', 'warning')
  const isSetting = ({ variable }: VariableSetting): boolean =>
    !UNNEEDED_VARIABLE.test(variable) && !COMMAND_VARIABLE.test(variable)
  const plain = settingsFromVariables(draft.service.env)
    .filter((setting) => isSetting(setting) && !SCRIPT_VARIABLE.test(setting.variable))
    .map((setting) => ({ ...setting, name: OLD_NAMES.get(setting.name) ?? setting.name }))
  const applied = [
    ...bitnamiSettings(draft.service.env).filter(isSetting),
    ...plain.filter(({ name }) => ALIASES.has(name)),
  ]
  const unread = plain.filter(({ name }) => !ALIASES.has(name))
  rejectUnread(draft, unread, applied, "Bitnami's image reads only the KAFKA_CFG_ form")
  if (
    !hasFile ||
    draft.service.readFile(`${configDirectories(draft)[0]}/server.properties`) === null
  )
    return applied
  rejectUnread(draft, applied, [], "Bitnami's image reads only the mounted server.properties")
  return []
}

function complete(draft: Draft, hasFile: boolean): void {
  if (hasFile) return ignoreSecurityVariables(draft)
  draft.setDefaults({ ...sampleDefaults(draft), listeners: 'PLAINTEXT://:9092' })
  const isKraft = /^(yes|true|1)$/i.test(draft.variable('KAFKA_ENABLE_KRAFT') ?? '')
  // Some releases enabled KRaft mode by default and still accepted the ZooKeeper settings.
  if (isKraft && draft.get('process.roles') === undefined && draft.get('zookeeper.connect')) {
    draft.warn('KAFKA_ENABLE_KRAFT has no effect without KAFKA_CFG_PROCESS_ROLES')
  }
  if (draft.get('node.id') === undefined && draft.variable('KAFKA_NODE_ID_COMMAND')) {
    throw new ConfigError('KAFKA_NODE_ID_COMMAND is not executed; set KAFKA_CFG_NODE_ID')
  }
  completeQuorum(draft)
  configureTls(draft)
  configureSasl(draft)
}

/** Since Kafka 4, the image formats a dynamic quorum unless the voters are given. */
function completeQuorum(draft: Draft): void {
  const initial = draft.variable('KAFKA_INITIAL_CONTROLLERS')
  draft.setDefaults({
    'controller.quorum.voters': initial?.replaceAll(/:[\w-]{22}(?=\s*,|$)/g, ''),
  })
  const [name] = controllerNames(draft.properties)
  const own = parseListeners(draft.get('listeners')).find((listener) => listener.name === name)
  const id = draft.get('node.id')
  if (own === undefined || id === undefined || draft.get('controller.quorum.bootstrap.servers'))
    return
  draft.setDefaults({ 'controller.quorum.voters': `${id}@localhost:${own.port}` })
}
