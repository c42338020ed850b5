import { isSecuritySetting, referencesIn } from '../../src/base/config-references.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { isUuid } from '../../src/base/uuid.ts'
import {
  checkSettings,
  clusterOptions,
  isBrokerSetting,
  MANAGED_BROKER_CONFIGS,
} from '../../fixture/internal.ts'
import {
  settingsFromVariables,
  type Environment,
  type VariableSetting,
  type Warn,
} from '../server/kafka-variables.ts'

export interface StartVariables {
  readonly properties: Readonly<Record<string, string>>
  readonly clusterId?: string
}

/**
 * The `KAFKA_*` settings and the `CLUSTER_ID` that `start` applies. A variable that cannot be used
 * only gets a warning, because it may be meant for another program. For that reason no setting is
 * applied when `start` wraps a command: KAFKA_COMPRESSION_TYPE probably configures its producer.
 * An invalid security setting is never dropped, so it stops start-up.
 */
export function readStartVariables(
  env: Environment,
  hasCommand: boolean,
  warn: Warn,
): StartVariables {
  const properties: Record<string, string> = {}
  for (const setting of settingsFromVariables(env)) {
    const { variable, name, value } = setting
    if (hasCommand && !isBrokerSetting(name)) continue
    const problem = findProblem(setting, hasCommand)
    if (problem === null) properties[name] = value
    else warn(`${variable} is not applied to the brokers. ${problem}`)
  }
  const clusterId = env['CLUSTER_ID']?.trim() ?? ''
  if (isUuid(clusterId)) return { properties, clusterId }
  if (clusterId !== '') warn('CLUSTER_ID is ignored: expected a base64 UUID of 22 characters')
  return { properties }
}

function findProblem({ name, value }: VariableSetting, hasCommand: boolean): string | null {
  if (MANAGED_BROKER_CONFIGS.has(name)) {
    return `"kafkette start" sets ${name} from its flags; "kafkette server" accepts the variable.`
  }
  if (hasCommand) return `It is passed to the command; for the brokers, use --set ${name}=VALUE.`
  const isCheckedLater = isSecuritySetting(name) || referencesIn(value).length > 0
  if (isCheckedLater && isBrokerSetting(name)) return null
  try {
    checkSettings(clusterOptions({ properties: { [name]: value } }))
    return null
  } catch (error) {
    if (error instanceof ConfigError) return error.message
    throw error
  }
}
