import type { Config, ConfigDef } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { ConnectorPlugin, Properties } from '../api/plugin-types.ts'
import type { Plugins } from '../plugins/plugins.ts'
import type { WorkerLogger } from '../common/worker-event.ts'
import { connectorSettings } from './connector-settings.ts'

const PASS_THROUGH_PREFIXES = [
  'key.converter.',
  'value.converter.',
  'header.converter.',
  'transforms.',
  'predicates.',
  'producer.override.',
  'consumer.override.',
  'admin.override.',
  'topic.creation.',
  // This setting is specific to Kafkette.
  'task.isolation',
]

/** The `errors.*` settings of a connector. */
export interface ErrorSettings {
  /** `errors.retry.timeout`: 0 (the default) disables retries, and `Infinity` retries forever. */
  readonly retryTimeoutMs: number
  readonly retryDelayMaxMs: number
  readonly tolerance: 'none' | 'all'
  readonly isLogged: boolean
  /** `errors.log.include.messages` */
  readonly logsMessages: boolean
}

/** A connector's validated settings. */
export interface ConnectorConfig {
  readonly name: string
  readonly plugin: ConnectorPlugin
  readonly config: Config
  readonly properties: Properties
  readonly maxTasks: number
  readonly errors: ErrorSettings
  /** Empty for a source, and for a sink that uses `topics.regex`. */
  readonly topics: readonly string[]
  readonly topicsPattern: JavaPattern | null
}

/** Whether the connector is one of MirrorMaker's, which copy records without converting them. */
export function copiesBytes({ plugin }: ConnectorConfig): boolean {
  return plugin.kind === 'source' && plugin.copiesBytes === true
}

/** Validates common and plugin settings. Throws a `ConfigError` that names the connector. */
export function parseConnectorConfig(
  properties: Properties,
  plugins: Plugins,
  log: WorkerLogger,
): ConnectorConfig {
  const name = properties.name?.trim() ?? ''
  try {
    return parse(properties, plugins, log)
  } catch (error) {
    if (!(error instanceof ConfigError) || name === '') throw error
    throw new ConfigError(`connector "${name}": ${error.message}`, error)
  }
}

function parse(properties: Properties, plugins: Plugins, log: WorkerLogger): ConnectorConfig {
  for (const name of ['name', 'connector.class']) {
    if ((properties[name] ?? '').trim() === '') {
      throw new ConfigError(`Connector config lacks "${name}", which has no default`)
    }
  }
  const className = (properties['connector.class'] ?? '').trim()
  const plugin = plugins.find(['source', 'sink'], className, 'connector.class')
  const def = connectorSettings[plugin.kind]
  const config = def.parse(properties)
  const name = config.string('name')
  plugin.config.parse(properties)
  warnAboutUnknownSettings(properties, def, plugin, log)
  warnAboutUnknownAliasSettings(properties, config, plugins, log)
  const sink = plugin.kind === 'sink' ? topicsOf(config) : { topics: [], topicsPattern: null }
  return {
    name,
    plugin,
    config,
    properties,
    maxTasks: config.int('tasks.max'),
    errors: errorSettings(config),
    ...sink,
  }
}

function topicsOf(config: Config): Pick<ConnectorConfig, 'topics' | 'topicsPattern'> {
  const topics = config.list('topics').filter((topic) => topic !== '')
  const pattern = config.string('topics.regex')
  if (topics.length > 0 === (pattern !== '')) {
    throw new ConfigError(
      pattern === ''
        ? 'Must configure one of topics or topics.regex'
        : 'topics and topics.regex are mutually exclusive options, but both are set',
    )
  }
  if (pattern === '') return { topics, topicsPattern: null }
  return { topics: [], topicsPattern: new JavaPattern(pattern) }
}

function errorSettings(config: Config): ErrorSettings {
  const retryTimeoutMs = config.long('errors.retry.timeout')
  return {
    retryTimeoutMs: retryTimeoutMs < 0 ? Infinity : retryTimeoutMs,
    retryDelayMaxMs: config.long('errors.retry.delay.max.ms'),
    tolerance: config.string('errors.tolerance') === 'all' ? 'all' : 'none',
    isLogged: config.boolean('errors.log.enable'),
    logsMessages: config.boolean('errors.log.include.messages'),
  }
}

function warnAboutUnknownSettings(
  properties: Properties,
  common: ConfigDef,
  plugin: ConnectorPlugin,
  log: WorkerLogger,
): void {
  const known = new Set([...common.keys.keys(), ...plugin.config.keys.keys()])
  for (const name of Object.keys(properties)) {
    if (known.has(name) || PASS_THROUGH_PREFIXES.some((prefix) => name.startsWith(prefix))) continue
    if (plugin.knowsSetting?.(name, properties) === true) continue
    log.emit('setting.unknown', 'warn', `unknown setting "${name}"${didYouMean(name, known)}`, name)
  }
}

function warnAboutUnknownAliasSettings(
  properties: Properties,
  config: Config,
  plugins: Plugins,
  log: WorkerLogger,
): void {
  for (const kind of ['transform', 'predicate'] as const) {
    const common = [
      'type',
      'plugin.version',
      ...(kind === 'transform' ? ['predicate', 'negate'] : []),
    ]
    // An alias may contain dots, so a setting belongs to the longest prefix that it has.
    const prefixes = config.list(`${kind}s`).map((alias) => `${kind}s.${alias}.`)
    prefixes.sort((a, b) => b.length - a.length)
    for (const name of Object.keys(properties)) {
      const prefix = prefixes.find((each) => name.startsWith(each))
      if (prefix === undefined) continue
      const plugin = plugins.lookUp([kind], (properties[`${prefix}type`] ?? '').trim())
      if (plugin === null) continue
      const setting = name.slice(prefix.length)
      const known = [...common, ...plugin.config.keys.keys()]
      if (known.includes(setting)) continue
      if (plugin.kind === 'transform' && plugin.knowsSetting?.(setting) === true) continue
      log.emit(
        'setting.unknown',
        'warn',
        `unknown setting "${name}"${didYouMean(setting, known)}`,
        name,
      )
    }
  }
}
