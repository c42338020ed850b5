// The constraints that Kafka's components put on a dynamic config, beyond its type and range.
import type { Config } from '../../src/base/config-def.ts'
import { invalidValue, parseConfigValue } from '../../src/base/config-value.ts'
import { brokerConfigDef } from './config.ts'
import { brokerSynonymsOf } from './topic-config-synonyms.ts'

/** Returns Kafka's error message, or null. */
type Constraint = (config: Config, name: string) => string | null

/** Pool sizes that one change may at most double or halve. Kafkette has no actual threads. */
export const THREAD_POOLS: ReadonlySet<string> = new Set([
  'background.threads',
  'num.io.threads',
  'num.network.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.fetchers',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.reader.threads',
])
export const CLEANER_THREADS = 'log.cleaner.threads'
const OVERRIDES = 'max.connections.per.ip.overrides'
const HOST = /^[\w\-%.:]*$/
const UNLIMITED = -1

const CONSTRAINTS: Readonly<Record<string, Constraint>> = {
  'max.connections': (config, name) => validateConnectionLimit(name, config.int(name)),
  'max.connection.creation.rate': (config, name) => validateConnectionLimit(name, config.int(name)),
  'max.connections.per.ip': (config, name) =>
    config.int(name) === 0 && config.string(OVERRIDES) === ''
      ? `requirement failed: ${name} can be set to zero only if ${OVERRIDES} property is set.`
      : null,
  [OVERRIDES]: validateOverrides,
  'log.roll.jitter.ms': atLeast(0),
  [CLEANER_THREADS]: atLeast(1),
  'log.local.retention.ms': validateLocalRetention,
  'log.local.retention.bytes': validateLocalRetention,
  'log.remote.copy.lag.ms': validateCopyLag,
  'log.remote.copy.lag.bytes': validateCopyLag,
  'group.consumer.assignment.interval.ms': validateAssignmentInterval,
  'group.share.assignment.interval.ms': validateAssignmentInterval,
  'group.streams.assignment.interval.ms': validateAssignmentInterval,
  // Older releases enforce these ranges without declaring them.
  'num.replica.fetchers': atLeast(1),
  'compression.type': (config, name) => brokerConfigDef.problemWith(name, config.string(name)),
}

/** Kafka's error message for each config that violates a constraint. */
export function findViolations(config: Config): ReadonlyMap<string, string> {
  const violations = new Map<string, string>()
  for (const [name, constraint] of Object.entries(CONSTRAINTS)) {
    const message = constraint(config, name)
    if (message !== null) violations.set(name, message)
  }
  return violations
}

/** For `max.connections` and `max.connection.creation.rate`, of the broker or of a listener. */
export function validateConnectionLimit(name: string, limit: number): string | null {
  return limit > 0 ? null : invalidReconfiguration(`Invalid ${name} ${limit}`)
}

export function validateThreadCount(
  name: string,
  requested: number,
  current: number,
): string | null {
  const isCleaner = name === CLEANER_THREADS
  const invalid = (poolRule: string, cleanerRule: string): string => {
    const problem = isCleaner
      ? `Log cleaner threads cannot be ${cleanerRule} the current value ${current}`
      : `Dynamic thread count update validation failed for ${name}=${requested}, value should ${poolRule} the current value ${current}`
    return invalidReconfiguration(problem)
  }
  if (requested < Math.floor(current / 2)) return invalid('be at least half', 'reduced below half')
  if (requested > current * 2) {
    return invalid('not be greater than double', 'increased to more than double')
  }
  return null
}

/** Kafka wraps the error of a component that rejects its new configuration. */
function invalidReconfiguration(problem: string): string {
  return `Invalid value org.apache.kafka.common.config.ConfigException: ${problem} for configuration Invalid dynamic configuration`
}

function atLeast(min: number): Constraint {
  return (config, name) =>
    (config.nullableNumber(name) ?? min) < min
      ? `requirement failed: ${name} must be greater than or equal to ${min}`
      : null
}

function validateOverrides(config: Config, name: string): string | null {
  for (const entry of config.string(name).split(',')) {
    if (entry.trim() === '') continue

    const at = entry.lastIndexOf(':')
    if (at < 0 || 'problem' in parseConfigValue('int', entry.slice(at + 1))) {
      return `Error parsing configuration property '${name}': expected ADDRESS:COUNT, not "${entry}"`
    }

    const host = entry.slice(0, at).trim()
    if (!HOST.test(host)) return `${name} contains invalid addresses : ${host}`
  }
  return null
}

/** Kafka checks these even if tiered storage is disabled (KIP-405). */
function validateLocalRetention(config: Config, name: string): string | null {
  const totalName = name.replace('.local', '')
  const total = totalRetention(config, totalName)
  const local = config.long(name)
  if (total < 0 || (local <= total && local !== UNLIMITED)) return null

  const problem =
    local === UNLIMITED
      ? `Value must not be -1 as ${totalName} value is set as ${total}.`
      : `Value must not be more than ${totalName} property value: ${total}`
  return invalidReconfiguration(invalidValue(name, config.originals[name] ?? '', problem))
}

/** An upload must not wait for longer than the local retention (KIP-1241). */
function validateCopyLag(config: Config, name: string): string | null {
  const localName = name.replace('remote.copy.lag', 'local.retention')
  const local = config.long(localName)
  const limit = local < UNLIMITED ? totalRetention(config, localName.replace('.local', '')) : local
  if (limit < 0 || config.long(name) <= limit) return null

  const problem = `Value must not exceed ${localName} (effective value: ${limit})`
  return invalidReconfiguration(invalidValue(name, config.originals[name] ?? '', problem))
}

function totalRetention(config: Config, name: string): number {
  const source = brokerSynonymsOf(name).find((each) => config.value(each.name) !== null)
  return source === undefined ? UNLIMITED : config.long(source.name) * (source.unitMs ?? 1)
}

function validateAssignmentInterval(config: Config, name: string): string | null {
  const min = name.replace('assignment', 'min.assignment')
  const max = name.replace('assignment', 'max.assignment')

  if (config.int(name) < config.int(min)) return `${name} must be greater than or equal to ${min}`
  return config.int(name) > config.int(max) ? `${name} must be less than or equal to ${max}` : null
}
