// The apache/kafka images and Confluent's, from which they are derived.
import { isAbsolute, posix } from 'node:path'
import { ConfigError } from '../../src/base/errors.ts'
import { NO_REBALANCE_DELAY, sampleDefaults, type BrokerImageRules } from './broker-image.ts'
import type { Draft } from './draft.ts'
import type { VariableSetting } from './service.ts'
import { isTopicsVariable } from './topics.ts'
import { settingsFromVariables } from './variables.ts'

const SECRETS_DIRECTORY = '/etc/kafka/secrets'
const REST_PROXY = /^KAFKA_REST_/

export const APACHE: BrokerImageRules = {
  files: ['/mnt/shared/config/server.properties', '/etc/kafka/docker/server.properties'],
  settings: kafkaSettings,
  complete(draft, hasFile) {
    deriveListeners(draft)
    const hasMode = (draft.get('process.roles') ?? draft.get('zookeeper.connect')) !== undefined
    if (hasFile || hasMode) return
    draft.setDefaults(sampleDefaults(draft))
    if (draft.get('listeners') !== undefined) return
    draft.setDefaults({ 'advertised.listeners': 'PLAINTEXT://localhost:9092' })
  },
}

export const CONFLUENT: BrokerImageRules = {
  // The image overwrites its properties file.
  files: [],
  settings: kafkaSettings,
  complete(draft) {
    deriveListeners(draft)
    draft.ignore(draft.variablesLike(/^CONFLUENT_/), 'they configure Confluent Platform')
  },
  dataDirectory: '/var/lib/kafka/data',
}

export const CONFLUENT_LOCAL: BrokerImageRules = {
  ...CONFLUENT,
  complete(draft, hasFile) {
    draft.setDefaults({
      ...sampleDefaults(draft),
      ...NO_REBALANCE_DELAY,
      'node.id': draft.get('broker.id') ?? '1',
      'process.roles': 'broker,controller',
      listeners:
        'PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,PLAINTEXT_HOST://0.0.0.0:9092',
      'advertised.listeners': 'PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092',
      'listener.security.protocol.map':
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': '1@localhost:29093',
    })
    draft.inform("the image's REST Proxy is not available")
    CONFLUENT.complete(draft, hasFile)
  },
}

/** The settings in `KAFKA_*` variables, with the secret files that they name. */
export function kafkaSettings(draft: Draft): readonly VariableSetting[] {
  draft.ignore(draft.variablesLike(REST_PROXY), 'there is no REST Proxy', 'warning')
  return settingsFromVariables(draft.service.env)
    .filter(({ variable }) => !REST_PROXY.test(variable) && !isTopicsVariable(variable))
    .map((setting) => resolveSecret(draft, setting))
}

/** Without `listeners`, the image binds every advertised port on all interfaces. */
export function deriveListeners(draft: Draft): void {
  if (!draft.variables.has('advertised.listeners')) return
  const advertised = draft.get('advertised.listeners')
  draft.setDefaults({ listeners: advertised?.replaceAll(/\/\/[^,]*:/g, '//0.0.0.0:') })
}

function resolveSecret({ service }: Draft, setting: VariableSetting): VariableSetting {
  const { variable, name, value } = setting
  const path = isAbsolute(value) ? value : posix.resolve(SECRETS_DIRECTORY, value)
  if (/^ssl\.(keystore|truststore)\.filename$/.test(name)) {
    return { variable, name: name.replace('filename', 'location'), value: path }
  }
  if (!/^ssl\.(key|keystore|truststore)\.credentials$/.test(name)) return setting
  const password = service.readFile(path)?.trim()
  // The message omits the value, because users sometimes put the password itself there.
  if (password === undefined) {
    throw new ConfigError(`${variable} must name a file in ${SECRETS_DIRECTORY}, but there is none`)
  }
  return { variable, name: name.replace('credentials', 'password'), value: password }
}
