import { ConfigDef, validateText, type Config } from '../../src/base/config-def.ts'
import { invalidValue, trimValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean, nearestName } from '../../src/base/nearest-name.ts'
import { findUnsupported, listedNames, settingRowOf } from '../../src/base/setting-support.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { PluginContext, PluginMode, Properties } from '../api/plugin-types.ts'
import type { WorkerLogger } from '../common/worker-event.ts'
import { overridePolicy } from './override-policy.ts'
import { DISTRIBUTED_CONFIG, DISTRIBUTED_ONLY, STANDALONE_CONFIG } from './worker-settings.ts'
import { checkWorkerRestrictions, findUnusedRestrictions } from './worker-restrictions.ts'

/** Settings with these prefixes are passed to plugins as they are. */
const PLUGIN_PREFIXES = [
  'key.converter.',
  'value.converter.',
  'header.converter.',
  'config.providers.',
  'rest.extension.',
]
/** The prefix of a setting for the HTTPS listeners or for the connectors' clients. */
const SCOPE_PREFIX =
  /^(?:(?:admin\.)?listeners\.https|producer|consumer|admin(?!\.(?:listeners|retries)$))\./
/** A task reports the unknown settings of its producer or consumer when it starts. */
const TASK_CLIENT_PREFIXES = ['producer.', 'consumer.']
const CLIENT_AUTH = 'ssl.client.auth'
/** Settings of the internal topics themselves. */
const TOPIC_PREFIXES = ['config.storage.', 'offset.storage.', 'status.storage.']
/** Internal data is always JSON without schemas, as in Kafka since 2.0. */
const REMOVED_PREFIXES = ['internal.key.converter', 'internal.value.converter']
const STANDALONE_FILE = 'offset.storage.file.filename'
const CONFIG_PARTITIONS = 'config.storage.partitions'

/** A worker's validated settings. */
export interface WorkerConfig {
  readonly config: Config
  readonly properties: Properties
  /** See `withConverterDefaults`. */
  readonly converterDefaults?: Properties
  /** Consumer settings of the lowest precedence, which the consumer protocol would reject. */
  readonly classicConsumerDefaults?: Properties
}

export function pluginMode({ config }: WorkerConfig): Required<PluginMode> {
  return {
    strict: config.boolean('kafkette.strict'),
    allowsAws: config.boolean('kafkette.allow.aws'),
  }
}

/** The context of a plugin that logs to `log`. */
export function pluginContext(worker: WorkerConfig, log: WorkerLogger): PluginContext {
  return {
    ...pluginMode(worker),
    warn: (message) => log.emit('warning', 'warn', message),
    inform: (message) => log.emit('warning', 'info', message),
    reportDifference: (message, setting) => log.emit('plugin.differs', 'warn', message, setting),
  }
}

/** Throws `ConfigError` for invalid settings, and warns about unknown or ignored ones. */
export function parseStandaloneConfig(properties: Properties, log: WorkerLogger): WorkerConfig {
  const worker = parse(STANDALONE_CONFIG, properties)
  warnAboutUnusedSettings(properties, STANDALONE_CONFIG, log, (name) => {
    const isMisspelled = name.startsWith('offset.') && nearestName(name, [STANDALONE_FILE]) !== null
    const hasPrefix = startsWithAny(name, [...TOPIC_PREFIXES, 'inter.worker.'])
    return DISTRIBUTED_ONLY.has(name) || (hasPrefix && !isMisspelled)
      ? 'is for distributed workers and has no effect'
      : null
  })
  return worker
}

/** Like `parseStandaloneConfig`, for a distributed worker. */
export function parseDistributedConfig(properties: Properties, log: WorkerLogger): WorkerConfig {
  const worker = parse(DISTRIBUTED_CONFIG, properties)
  const { config } = worker
  const algorithm = config.string('inter.worker.signature.algorithm')
  if (!config.list('inter.worker.verification.algorithms').includes(algorithm)) {
    const problem =
      'Signature algorithm must be present in inter.worker.verification.algorithms list'
    throw new ConfigError(invalidValue('inter.worker.signature.algorithm', algorithm, problem))
  }
  warnAboutUnusedSettings(properties, DISTRIBUTED_CONFIG, log, (name) => {
    if (name === STANDALONE_FILE) return 'is for standalone workers and has no effect'
    if (name === CONFIG_PARTITIONS) {
      return 'has no effect: the config topic always has one partition'
    }
    if (name.endsWith('.storage.cleanup.policy')) {
      return 'has no effect: internal topics are always compacted'
    }
    return startsWithAny(name, TOPIC_PREFIXES) ? '' : null
  })
  return worker
}

/** Parses the settings of a REST server that belongs to no single worker. Throws `ConfigError`. */
export function parseRestConfig(properties: Properties): WorkerConfig {
  const optional = [...STANDALONE_CONFIG.keys.values()].filter(
    ({ defaultValue }) => defaultValue !== undefined,
  )
  return parse(new ConfigDef(optional, 'worker'), properties)
}

function parse(def: ConfigDef, given: Properties): WorkerConfig {
  const entries = Object.entries(given).map(
    ([name, text]) =>
      [name, startsWithAny(name, PLUGIN_PREFIXES) ? text : checkValue(def, name, text)] as const,
  )
  const properties = Object.fromEntries(entries)
  checkWorkerRestrictions(properties)
  const worker = { config: def.parse(properties), properties }
  // An invalid policy must fail the worker's startup, not its first connector.
  overridePolicy(worker)
  return worker
}

/** Returns the trimmed value. Throws `ConfigError` if accepting it would weaken security. */
function checkValue(def: ConfigDef, name: string, text: string): string {
  const base = name.replace(SCOPE_PREFIX, '')
  const key = def.keys.get(base)
  const unsupported = findUnsupported('worker', { name, base, text }, key)
  if (unsupported?.isRejected === true) throw new ConfigError(unsupported.message)
  if (key?.name !== CLIENT_AUTH || name === base) return trimValue(text)
  const value = trimValue(text).toLowerCase()
  const problem = validateText({ ...key, name }, value)
  if (problem !== null) throw new ConfigError(problem.message)
  return value
}

/** `explain` returns why a setting is ignored, '' if it is valid, or null if it is unknown. */
function warnAboutUnusedSettings(
  properties: Properties,
  def: ConfigDef,
  log: WorkerLogger,
  explain: (name: string) => string | null,
): void {
  for (const text of findUnusedRestrictions(properties)) log.emit('setting.ignored', 'warn', text)
  const { keys } = clientConfigDefs.admin
  const security = listedNames('worker').filter((name) => /^(ssl|sasl|security)\./.test(name))
  const known = new Set([...def.keys.keys(), ...keys.keys(), ...security])
  for (const [name, text] of Object.entries(properties)) {
    if (startsWithAny(name, PLUGIN_PREFIXES)) continue
    const base = name.replace(SCOPE_PREFIX, '')
    const key = def.keys.get(base) ?? keys.get(base)
    const unsupported = findUnsupported('worker', { name, base, text }, key)
    if (unsupported !== null) log.emit('setting.ignored', 'warn', unsupported.message)
    const isIgnored = settingRowOf('worker', base)?.support === 'unsupported'
    if (isIgnored || known.has(base) || startsWithAny(name, TASK_CLIENT_PREFIXES)) continue
    if (startsWithAny(name, REMOVED_PREFIXES)) {
      const text = `${name} has no effect: internal data is always JSON without schemas`
      log.emit('setting.ignored', 'warn', text)
      continue
    }
    const reason = explain(name)
    if (reason === null) {
      // Without the ignored names, a typo in one would lead to the setting of another topic.
      const suggestion = didYouMean(base, [...known, CONFIG_PARTITIONS, STANDALONE_FILE])
      log.emit('setting.unknown', 'warn', `unknown worker setting "${name}"${suggestion}`)
    } else if (reason !== '') log.emit('setting.ignored', 'warn', `${name} ${reason}`)
  }
}

function startsWithAny(name: string, prefixes: readonly string[]): boolean {
  return prefixes.some((prefix) => name.startsWith(prefix))
}
