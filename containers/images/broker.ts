// Translates the container of a broker or controller.
import type { PropertyEntry } from '../../src/base/properties-text.ts'
import { LISTENERS, TLS_RESTRICTIONS } from '../../src/base/restrictions.ts'
import type { ProviderSources } from '../../src/real/config-providers.ts'
import type { TopicsOption } from '../../fixture/index.ts'
import {
  BROKER_RESTRICTIONS,
  resolveBrokerSettings,
  settingWarnings,
} from '../../fixture/internal.ts'
import { APACHE, CONFLUENT, CONFLUENT_LOCAL, deriveListeners } from './apache.ts'
import { bitnamiRules } from './bitnami.ts'
import type { BrokerImageRules } from './broker-image.ts'
import { checkCommand, commandOverrides, mountedEntries, mountedOrWritten } from './command.ts'
import { DEBEZIUM } from './debezium.ts'
import { Draft } from './draft.ts'
import { guessBrokerImage, namedBrokerImage, type BrokerImage } from './identify.ts'
import { applyServerJaas, jaasPath } from './jaas.ts'
import { translateRedpanda } from './redpanda.ts'
import { selectRelease } from './select-release.ts'
import type { BrokerService, Properties, ServiceDefinition } from './service.ts'
import { topicsFromVariable } from './topics.ts'
import { ignoreJvmVariables } from './variables.ts'
import { WURSTMEISTER } from './wurstmeister.ts'
import { leaveZooKeeperMode } from './zookeeper-mode.ts'

/** The configuration that the command line adds to a container's own. */
export interface BrokerArguments {
  /** The file on its command line. Only the variables of apache/kafka apply with it. */
  readonly file?: readonly PropertyEntry[]
  readonly overrides?: readonly PropertyEntry[]
  /** Whether to look for a server.properties where the image does. Default: true. */
  readonly readsMounts?: boolean
  /** The value of `--protocol`. */
  readonly protocol?: string | undefined
}

const RESTRICTIONS = [...BROKER_RESTRICTIONS, ...TLS_RESTRICTIONS, LISTENERS]
const CONFLUENT_SETTING = /^(confluent|kafka\.rest)\./
const CONFLUENT_AUTHORIZER = 'io.confluent.kafka.security.authorizer.ConfluentServerAuthorizer'
const FILE_RULES: BrokerImageRules = { ...APACHE, complete: deriveListeners }

/** Throws `ConfigError`. The result may still need `formClusters`. */
export function translateBroker(
  service: ServiceDefinition,
  { file, overrides = [], readsMounts = true, protocol }: BrokerArguments = {},
): BrokerService {
  const draft = new Draft(service)
  const named = namedBrokerImage(service.image)
  const image = file === undefined ? (named ?? guessBrokerImage(service)) : 'apache'
  if (image === 'redpanda') return translateRedpanda(draft, overrides, protocol)
  const rules = file === undefined ? rulesOf(image, draft) : FILE_RULES
  const entries =
    file ?? mountedEntries(draft, 'kafka-server-start', readsMounts ? rules.files : [])
  const settings = rules
    .settings(draft, entries !== null)
    .filter(({ name, value }) => value !== '' || !name.endsWith('listeners'))
  draft.merge(
    [...(entries ?? []), ...settings, ...commandOverrides(draft), ...overrides],
    RESTRICTIONS,
  )
  const release = selectRelease(draft, protocol)
  rules.complete(draft, entries !== null)
  if (file === undefined) dropConfluentSettings(draft)
  const membership = file === undefined ? leaveZooKeeperMode(draft) : null
  const jaasFile =
    jaasPath(draft, 'KAFKA_OPTS') ??
    rules.jaasFiles?.find((path) => mountedOrWritten(draft, path) !== null)
  if (jaasFile !== undefined) applyServerJaas(draft, jaasFile)
  ignoreJvmVariables(draft)
  checkCommand(draft, [...BROKER_RESTRICTIONS, LISTENERS])
  const topics = topicsOf(draft, image, named !== null || file !== undefined)
  return {
    kind: 'broker',
    release,
    properties: draft.properties,
    variables: draft.variables,
    clusterId: draft.variable(rules.clusterIdVariable ?? 'CLUSTER_ID') ?? null,
    dataDirectory: rules.dataDirectory ?? null,
    users: draft.users,
    topics,
    registry: null,
    membership,
    notes: draft.notes,
  }
}

/**
 * Resolves config provider references, and warns about settings that are unknown or have no effect.
 * Throws `ConfigError` if ignoring one would weaken security.
 */
export function checkBrokerProperties(
  { properties, variables }: Pick<BrokerService, 'properties' | 'variables'>,
  warn: (message: string) => void,
  sources?: ProviderSources,
): Properties {
  const resolved = resolveBrokerSettings(properties, warn, sources)
  for (const warning of settingWarnings(resolved, resolved, variables)) warn(warning)
  return resolved
}

/** Drops Confluent Server's own settings, which are too many for one warning each. */
function dropConfluentSettings(draft: Draft): void {
  replaceConfluentAuthorizer(draft)

  const names = Object.keys(draft.properties).filter((name) => CONFLUENT_SETTING.test(name))
  for (const name of names) draft.take(name)
  const prefixes = new Set(names.map((name) => `${name.split('.', 2).join('.')}.*`))
  draft.ignore([...prefixes], 'only Confluent Server has these settings', 'warning')
}

/** Without role bindings or LDAP groups, Confluent's authorizer applies only Kafka's ACLs. */
function replaceConfluentAuthorizer(draft: Draft): void {
  const providers = draft.get('confluent.authorizer.access.rule.providers') ?? 'ZK_ACL'
  const hasGroups = Object.keys(draft.properties).some((name) => name.startsWith('ldap.'))
  if (draft.get('authorizer.class.name') !== CONFLUENT_AUTHORIZER) return
  if (hasGroups || !/^(ZK|KRAFT)_ACL$/.test(providers)) return

  draft.properties['authorizer.class.name'] =
    'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  draft.inform('using StandardAuthorizer instead of ConfluentServerAuthorizer')
}

function rulesOf(image: Exclude<BrokerImage, 'redpanda'>, draft: Draft): BrokerImageRules {
  if (image === 'bitnami') return bitnamiRules(draft)
  return {
    apache: APACHE,
    confluent: CONFLUENT,
    'confluent-local': CONFLUENT_LOCAL,
    debezium: DEBEZIUM,
    wurstmeister: WURSTMEISTER,
  }[image]
}

/** A test must not pass because of a topic that the real image would not have created. */
function topicsOf(draft: Draft, image: BrokerImage, isCertain: boolean): TopicsOption {
  const variable = image === 'debezium' ? 'CREATE_TOPICS' : 'KAFKA_CREATE_TOPICS'
  const isRead = image === 'debezium' || image === 'wurstmeister' || !isCertain
  if (!isRead || image === 'debezium') {
    const unread = draft.variablesLike(/^KAFKA_CREATE_TOPICS$/)
    draft.ignore(unread, "only wurstmeister's image creates these topics", 'warning')
  }
  return isRead ? topicsFromVariable(draft.service.env, variable, (text) => draft.warn(text)) : {}
}
