import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { Config, ConfigDef } from '../../src/base/config-def.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import {
  clientMetricsConfigDef,
  configDefsOf,
  type BrokerConfigSources,
  type ConfigDefs,
} from './config.ts'
import { findGroupConfigProblem } from './group-config-rules.ts'
import { describeTopic } from './config-description.ts'
import { validateTieredTopic } from './tiered-storage.ts'
import type { ConfigProblem, ConfigRules } from '../controller/control-context.ts'
import { ResourceType } from '../metadata/configs-image.ts'

type Values = ReadonlyMap<string, string>

const MIN_PUSH_INTERVAL_MS = 100
const MAX_PUSH_INTERVAL_MS = 3_600_000
const MATCH_KEYS: ReadonlySet<string> = new Set([
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
])

/** Implements the controller's config validation with this node's definitions and values. */
export function configRules(config: Config, sources: BrokerConfigSources): ConfigRules {
  const defs = configDefsOf(sources.release)

  return {
    validate: (resourceType, values, stored) => {
      // A value that was stored under another release must not block a change to other configs.
      const changed = new Map([...values].filter(([name, value]) => stored?.get(name) !== value))

      const problem =
        validateKeys(defs, resourceType, changed) ?? validateResource(config, resourceType, values)
      if (problem !== null || resourceType !== ResourceType.TOPIC) return problem

      const message = validateTieredTopic(values, stored, sources)
      return message === null ? null : invalidConfig(message)
    },
    listDefault: (resourceType, name) => {
      const key = defOf(defs, resourceType)?.keys.get(name)
      if (key?.type !== 'list') return null
      return typeof key.defaultValue === 'object' && key.defaultValue !== null
        ? key.defaultValue
        : []
    },
    describeTopic: (overrides) =>
      describeTopic(overrides, sources)
        .map(({ name, value, readOnly, configSource, isSensitive }) => ({
          name,
          value,
          readOnly,
          configSource,
          isSensitive,
        }))
        .sort((a, b) => (a.name < b.name ? -1 : 1)),
  }
}

/** Client metrics have their own checks. As in Kafka, their lists have no APPEND or SUBTRACT. */
function defOf(defs: ConfigDefs, resourceType: number): ConfigDef | null {
  if (resourceType === ResourceType.TOPIC) return defs.topic
  if (resourceType === ResourceType.GROUP) return defs.group
  return resourceType === ResourceType.BROKER ? defs.broker : null
}

/** Checks the name, type and range of each config. */
function validateKeys(
  defs: ConfigDefs,
  resourceType: number,
  values: Values,
): ConfigProblem | null {
  const def = defOf(defs, resourceType)
  if (def === null) return null
  if (resourceType !== ResourceType.BROKER) return validateEach(def, values)

  // Unknown names may belong to plugins.
  return validateEach(def, new Map([...values].filter(([name]) => def.keys.has(name))))
}

function validateResource(
  config: Config,
  resourceType: number,
  values: Values,
): ConfigProblem | null {
  switch (resourceType) {
    case ResourceType.TOPIC:
      return validateTopic(config, values)
    case ResourceType.BROKER:
      // The target broker has already validated the change.
      return null
    case ResourceType.GROUP:
      return validateGroup(config, values)
    case ResourceType.CLIENT_METRICS:
      return validateClientMetrics(values)
    default:
      return invalidConfig(`Configs of resource type ${resourceType} are not supported`)
  }
}

function invalidConfig(message: string): ConfigProblem {
  return { errorCode: ErrorCode.INVALID_CONFIG, message }
}

function validateEach(def: ConfigDef, values: Values): ConfigProblem | null {
  for (const [name, value] of values) {
    const problem = def.problemWith(name, value)
    if (problem !== null) return { ...invalidConfig(problem), isInvalidValue: def.keys.has(name) }
  }
  return null
}

function validateTopic(config: Config, values: Values): ConfigProblem | null {
  const minLag =
    values.get('min.compaction.lag.ms') ?? String(config.long('log.cleaner.min.compaction.lag.ms'))
  const maxLag =
    values.get('max.compaction.lag.ms') ?? String(config.long('log.cleaner.max.compaction.lag.ms'))
  if (Number(minLag) > Number(maxLag)) {
    return invalidConfig(
      `conflict topic config setting min.compaction.lag.ms (${minLag}) > max.compaction.lag.ms (${maxLag})`,
    )
  }
  return null
}

function validateGroup(config: Config, values: Values): ConfigProblem | null {
  const message = findGroupConfigProblem(config, values)
  return message === null ? null : invalidConfig(message)
}

function validateClientMetrics(values: Values): ConfigProblem | null {
  const invalidRequest = (message: string): ConfigProblem => ({
    errorCode: ErrorCode.INVALID_REQUEST,
    message,
  })
  for (const name of values.keys()) {
    if (clientMetricsConfigDef.keys.has(name)) continue
    return invalidRequest(`Unknown client metrics configuration: ${name}`)
  }
  const problem = validateEach(clientMetricsConfigDef, values)
  if (problem !== null) return problem
  const interval = values.get('interval.ms')
  const intervalMs = Number(interval ?? MIN_PUSH_INTERVAL_MS)
  if (intervalMs < MIN_PUSH_INTERVAL_MS || intervalMs > MAX_PUSH_INTERVAL_MS) {
    return invalidRequest(
      `Invalid value ${interval} for interval.ms, interval must be between ` +
        `${MIN_PUSH_INTERVAL_MS} and ${MAX_PUSH_INTERVAL_MS} (1 hour)`,
    )
  }
  const patterns = (values.get('match') ?? '').split(',').filter((pattern) => pattern !== '')
  const illegal = patterns.find((pattern) => !isMatchPattern(pattern.trim()))
  return illegal === undefined ? null : invalidConfig(`Illegal client matching pattern: ${illegal}`)
}

/** Accepts patterns such as `client_id=REGEX`. */
function isMatchPattern(pattern: string): boolean {
  const [key = '', regex = '', ...rest] = pattern.split('=')
  if (!MATCH_KEYS.has(key.trim()) || regex.trim() === '' || rest.length > 0) return false
  return catchPatternError(() => new JavaPattern(regex.trim())) instanceof JavaPattern
}
