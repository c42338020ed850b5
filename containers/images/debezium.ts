// The debezium/kafka image.
import { ConfigError } from '../../src/base/errors.ts'
import { kafkaSettings } from './apache.ts'
import { NO_REBALANCE_DELAY, sampleDefaults, type BrokerImageRules } from './broker-image.ts'
import type { Draft } from './draft.ts'
import { renamedVariables } from './variables.ts'

const ROLES: Readonly<Record<string, string>> = {
  combined: 'broker,controller',
  broker: 'broker',
  controller: 'controller',
}
/** The `KAFKA_*` form of these variables wins. */
const ADDRESS_VARIABLES = {
  HOST_NAME: 'host.name',
  PORT: 'port',
  ADVERTISED_HOST_NAME: 'advertised.host.name',
  ADVERTISED_PORT: 'advertised.port',
}
/** These override the `KAFKA_*` form. */
const NODE_VARIABLES = {
  BROKER_ID: 'node.id',
  NODE_ID: 'node.id',
  ZOOKEEPER_CONNECT: 'zookeeper.connect',
}

export const DEBEZIUM: BrokerImageRules = {
  files: ['/kafka/config/server.properties', '/kafka/config/kraft/server.properties'],
  settings: (draft) => [
    ...renamedVariables(draft, ADDRESS_VARIABLES),
    ...kafkaSettings(draft),
    ...renamedVariables(draft, NODE_VARIABLES),
  ],
  complete(draft, hasFile) {
    const brokerId = draft.take('broker.id')
    draft.setDefaults({ 'node.id': brokerId ?? '1', ...(!hasFile && sampleDefaults(draft)) })
    const isKraft =
      draft.variable('CLUSTER_ID') !== undefined || draft.get('zookeeper.connect') === undefined
    if (isKraft) completeKraft(draft)
    else if (!hasFile) draft.setDefaults(NO_REBALANCE_DELAY)
    completeListeners(draft)
    draft.ignore(draft.variablesLike(/^LOG_LEVEL$/), 'Kafkette has its own loggers')
  },
  dataDirectory: '/kafka/data/kafkette',
}

function completeKraft(draft: Draft): void {
  const role = draft.variable('NODE_ROLE') ?? 'combined'
  if (!Object.hasOwn(ROLES, role)) {
    throw new ConfigError(`NODE_ROLE is "${role}"; expected ${Object.keys(ROLES).join(', ')}`)
  }
  draft.setDefaults({ 'process.roles': ROLES[role], 'controller.listener.names': 'CONTROLLER' })
  if (draft.get('controller.quorum.bootstrap.servers') !== undefined) return
  const voter = `${draft.get('node.id')}@localhost:${controllerPort(draft)}`
  draft.setDefaults({ 'controller.quorum.voters': voter })
}

/** The image binds and advertises the container's IP address. We use its host name instead. */
function completeListeners(draft: Draft): void {
  const roles = draft.get('process.roles') ?? 'broker'
  const [host = '', port = '9092'] = draft.takeAddress(['host.name', 'port'], 'listeners')
  const [advertisedHost = host.replace('0.0.0.0', ''), advertisedPort = '9092'] = draft.takeAddress(
    ['advertised.host.name', 'advertised.port'],
    'advertised.listeners',
  )
  const listeners = [
    ...(roles.includes('broker') ? [`PLAINTEXT://${host}:${port}`] : []),
    ...(roles.includes('controller') ? [`CONTROLLER://${host}:${controllerPort(draft)}`] : []),
  ]
  draft.setDefaults({ listeners: listeners.join(',') })
  if (!roles.includes('broker')) return
  draft.setDefaults({ 'advertised.listeners': `PLAINTEXT://${advertisedHost}:${advertisedPort}` })
}

function controllerPort(draft: Draft): string {
  return draft.variable('CONTROLLER_PORT') ?? '9093'
}
