import type { Environment, VariableSetting } from '../../containers/images/index.ts'
import { isTopicsVariable, topicsFromVariable } from '../../containers/images/topics.ts'
import { bitnamiSettings, settingsFromVariables } from '../../containers/images/variables.ts'
import type { StartClusterOptions, TopicsOption } from '../../fixture/index.ts'
import { isSecuritySetting, referencesIn } from '../../src/base/config-references.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { isUuid } from '../../src/base/uuid.ts'
import {
  BROKER_RESTRICTIONS,
  checkSettings,
  clusterOptions,
  findRelease,
  isBrokerSetting,
  MANAGED_BROKER_CONFIGS,
  POLICY_SETTING,
  RELEASE_SETTING,
} from '../../fixture/internal.ts'
import type { Warn } from '../server/kafka-variables.ts'
import { matchRestriction, weakenedSecurity } from '../../src/base/restrictions.ts'
import type { SettingFlags } from '../secret-input.ts'
import type { ClusterFlags } from './cluster-flags.ts'

type SecurityFlags = Pick<ClusterFlags, 'tls' | 'user' | 'acls'> & SettingFlags

export interface StartVariables {
  readonly properties: Readonly<Record<string, string>>
  readonly clusterId?: string
  /** The topics in `KAFKA_CREATE_TOPICS`, if it names any. */
  readonly topics?: TopicsOption
}

/**
 * The `KAFKA_*` and `KAFKA_CFG_*` settings, the topics and the `CLUSTER_ID` that `start` applies to
 * a cluster with these `options`. A variable that cannot be used
 * only gets a warning, because it may be meant for another program. For that reason no setting is
 * applied when `start` wraps a command: KAFKA_COMPRESSION_TYPE probably configures its producer.
 * A broker's security setting is never dropped: unless a flag replaces it, it stops start-up.
 */
export function readStartVariables(
  env: Environment,
  hasCommand: boolean,
  warn: Warn,
  flags: SecurityFlags = {},
  options: StartClusterOptions = {},
): StartVariables {
  const properties: Record<string, string> = {}
  const plain = settingsFromVariables(env).filter(
    ({ variable }) => !variable.startsWith('KAFKA_CFG_') && !isTopicsVariable(variable),
  )
  const all = [...plain, ...bitnamiSettings(env)]
  const release = releaseOptions(options, all)

  for (const setting of all) {
    const { variable, name, value } = setting
    const problem = findProblem(setting, hasCommand, release)
    if (problem === null) {
      properties[name] = value
      continue
    }
    const flag = missingFlag(setting, flags)
    if (flag !== null)
      throw weakenedSecurity(`${variable} is not applied to the brokers (use ${flag})`)
    if (!hasCommand || isBrokerSetting(name))
      warn(`${variable} is not applied to the brokers. ${problem}`)
  }
  const topics = readTopics(env, options.brokers ?? 1, warn)
  const variables = { properties, ...(Object.keys(topics).length > 0 && { topics }) }
  const clusterId = env['CLUSTER_ID']?.trim() ?? ''
  if (isUuid(clusterId)) return { ...variables, clusterId }
  if (clusterId !== '') warn('CLUSTER_ID is ignored: expected a base64 UUID of 22 characters')
  return variables
}

function readTopics(env: Environment, brokers: number, warn: Warn): TopicsOption {
  const topics = Object.entries(topicsFromVariable(env, 'KAFKA_CREATE_TOPICS', warn))
  const fitting = topics.filter(([name, { replicationFactor = 1 }]) => {
    if (replicationFactor <= brokers) return true
    warn(`KAFKA_CREATE_TOPICS: ignoring "${name}", which needs --brokers ${replicationFactor}`)
    return false
  })
  return Object.fromEntries(fitting)
}

/** The options that decide which settings exist, and which values they accept. */
function releaseOptions(
  { brokers, firstBrokerId, protocol, properties }: StartClusterOptions,
  variables: readonly VariableSetting[],
): StartClusterOptions {
  const variable = variables.findLast(({ name }) => name === RELEASE_SETTING)
  const setting = properties?.[RELEASE_SETTING] ?? variable?.value ?? ''
  return { brokers, firstBrokerId, protocol: protocol ?? findRelease(String(setting)) ?? undefined }
}

function findProblem(
  { name, value }: VariableSetting,
  hasCommand: boolean,
  release: StartClusterOptions,
): string | null {
  if (MANAGED_BROKER_CONFIGS.has(name)) {
    return `"kafkette start" sets ${name} from its flags; "kafkette server" accepts the variable.`
  }
  if (hasCommand) return `It is passed to the command; for the brokers, use --set ${name}=VALUE.`
  const isCheckedLater =
    name === POLICY_SETTING || isSecuritySetting(name) || referencesIn(value).length > 0
  if (isCheckedLater && isBrokerSetting(name)) return null
  try {
    checkSettings(clusterOptions({ ...release, properties: { [name]: value } }))
    return null
  } catch (error) {
    if (error instanceof ConfigError) return error.message
    throw error
  }
}

/** The flag that would give the protection that a variable asks for, unless it has been given. */
function missingFlag({ name, value }: VariableSetting, flags: SecurityFlags): string | null {
  const hasUsers = Object.keys(flags.user ?? {}).length > 0
  if (MANAGED_BROKER_CONFIGS.has(name)) {
    // An entry such as SSL:SSL is in most protocol maps, whether or not a listener uses it.
    const text = value.toUpperCase().replaceAll(/\b(\w+):\1\b/g, '')
    const protocols = text.match(/\b(SSL|SASL_SSL|SASL_PLAINTEXT)(?=:\/\/|\s*,|$)/g)?.join() ?? ''
    if (protocols.includes('SASL') && !hasUsers) return '--user, or "kafkette server"'
    return protocols.includes('SSL') && flags.tls === undefined
      ? '--tls, or "kafkette server"'
      : null
  }
  const intended = matchRestriction(name, value, BROKER_RESTRICTIONS)?.name
  if (intended === undefined || MANAGED_BROKER_CONFIGS.has(intended)) return null
  if (flags.set?.[name] !== undefined || flags.set?.[intended] !== undefined) return null
  if (intended === 'ssl.client.auth') return flags.tls === 'mutual' ? null : '--tls mutual'
  if (intended === 'authorizer.class.name') return flags.acls === undefined ? '--acls' : null
  return `--set ${intended}=VALUE`
}
