import { withPrefix } from '../../src/base/with-prefix.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type {
  ConnectRecord,
  AsyncConverter,
  ConverterContext,
  HeaderConverter,
  AnyPlugin,
  PluginContext,
  Predicate,
  Properties,
  Transform,
  TransformContext,
} from '../api/plugin-types.ts'
import { warnOnce } from '../api/differences.ts'
import { copiesBytes, type ConnectorConfig } from '../config/connector-config.ts'
import { withConverterDefaults } from '../config/converter-defaults.ts'
import { convertsHeaders, noHeadersMessage, versionProblem } from '../config/plugin-settings.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { watchConverter, watchHeaderConverter, watchTransform } from './loss-reporting.ts'
import type { NamedPlugin } from './task-options.ts'
import { pluginMode, type WorkerConfig } from '../config/worker-config.ts'

type ConverterSetting = 'key.converter' | 'value.converter' | 'header.converter'

const QUIET: ConverterContext = { warn: () => undefined }

export const BYTE_ARRAY_CONVERTER = 'org.apache.kafka.connect.converters.ByteArrayConverter'

/** The converters and transforms of a task. Tasks do not share instances. */
export interface TaskPlugins {
  readonly keyConverter: NamedPlugin<AsyncConverter>
  readonly valueConverter: NamedPlugin<AsyncConverter>
  readonly headerConverter: NamedPlugin<HeaderConverter>
  readonly transforms: readonly NamedPlugin<Transform>[]
}

/** Creates a task's converters and transforms. Throws `ConfigError`. */
export function createTaskPlugins(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  plugins: Plugins,
  context = QUIET,
  transformContext: TransformContext = QUIET,
  onLoss: (message: string) => void = () => undefined,
): TaskPlugins {
  const properties = { ...connector.properties, ...byteConverters(worker, connector, context) }
  const converter = (name: ConverterSetting): NamedPlugin<AsyncConverter> =>
    watchConverter(name, converterOf(worker, properties, plugins, name, context), onLoss)
  return {
    keyConverter: converter('key.converter'),
    valueConverter: converter('value.converter'),
    headerConverter: watchHeaderConverter(
      headerConverterOf(worker, properties, plugins, context),
      onLoss,
    ),
    transforms: aliasesOf(connector, 'transforms').map((alias) =>
      watchTransform(
        alias,
        transformOf(alias, worker, connector, plugins, context, transformContext),
        onLoss,
      ),
    ),
  }
}

/**
 * Kafka gives the worker's converters to MirrorMaker's connectors too, which then corrupt every
 * record. The warning is for users who test a config here and deploy it there.
 */
function byteConverters(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  context: ConverterContext,
): Properties {
  if (!copiesBytes(connector)) return {}
  const { properties } = connector
  const names = ['key.converter', 'value.converter', 'header.converter'].filter(
    (name) =>
      (properties[name] ?? '').trim() === '' &&
      !/\bByteArray(?:Converter)?$/.test(worker.config.string(name)),
  )
  if (names.length > 0 && pluginMode(worker).strict) {
    context.warn(
      `As in Apache Kafka, this connector uses the worker's ${names.join(', ')}, which changes the records; set each to ${BYTE_ARRAY_CONVERTER} in the connector`,
    )
    return {}
  }
  if (names.length > 0) {
    context.warn(
      `This connector copies bytes, so it ignores the worker's ${names.join(', ')}. Apache Kafka would not; to get the same records there, set each to ${BYTE_ARRAY_CONVERTER} in the connector`,
    )
  }
  return Object.fromEntries(names.map((name) => [name, BYTE_ARRAY_CONVERTER]))
}

/** Instantiates the default converters, so that a bad class or version fails worker startup. */
export function checkConverters(worker: WorkerConfig, plugins: Plugins): void {
  converterOf(worker, {}, plugins, 'key.converter', QUIET).instance.close?.()
  converterOf(worker, {}, plugins, 'value.converter', QUIET).instance.close?.()
  headerConverterOf(worker, {}, plugins, QUIET)
}

export function closeConverters(
  plugins: Pick<TaskPlugins, 'keyConverter' | 'valueConverter'>,
): void {
  plugins.keyConverter.instance.close?.()
  plugins.valueConverter.instance.close?.()
}

function converterOf(
  worker: WorkerConfig,
  connector: Properties,
  plugins: Plugins,
  name: ConverterSetting,
  context: ConverterContext,
): NamedPlugin<AsyncConverter> {
  const { className, settings } = selectConverter(worker, connector, name)
  const plugin = plugins.find(['converter'], className, name)
  checkVersion(plugin, settings, name)
  const use = name === 'key.converter' ? 'key' : 'value'
  const complete = withConverterDefaults(worker, plugin, settings)
  const own = prefixedContext(worker, name, () => context)
  return {
    className: plugin.className,
    instance: withErrorPrefix(name, () => plugin.create(complete, use, own)),
  }
}

function headerConverterOf(
  worker: WorkerConfig,
  connector: Properties,
  plugins: Plugins,
  context: ConverterContext,
): NamedPlugin<HeaderConverter> {
  const name = 'header.converter'
  const { className, settings } = selectConverter(worker, connector, name)
  const plugin = plugins.find(['header-converter', 'converter'], className, name)
  checkVersion(plugin, settings, name)
  if (!convertsHeaders(plugin)) throw new ConfigError(`${name}: ${noHeadersMessage(plugin)}`)
  const own = prefixedContext(worker, name, () => context)
  const instance = withErrorPrefix(name, () =>
    plugin.kind === 'converter'
      ? plugin.create(settings, 'header', own)
      : plugin.create(settings, own),
  )
  return { className: plugin.className, instance }
}

function checkVersion(plugin: AnyPlugin, settings: Properties, name: ConverterSetting): void {
  const problem = versionProblem(plugin, settings['plugin.version'] ?? null)
  if (problem !== null)
    throw new ConfigError(`${name}.plugin.version: ${problem}`, {
      setting: `${name}.plugin.version`,
    })
}

/** A connector that sets its own converter inherits none of the worker's settings for it. */
export function selectConverter(
  worker: WorkerConfig,
  connector: Properties,
  name: ConverterSetting,
): { readonly className: string; readonly settings: Properties } {
  const own = (connector[name] ?? '').trim()
  return own === ''
    ? { className: worker.config.string(name), settings: withPrefix(worker.properties, `${name}.`) }
    : { className: own, settings: withPrefix(connector, `${name}.`) }
}

function aliasesOf(
  connector: ConnectorConfig,
  name: 'transforms' | 'predicates',
): readonly string[] {
  const aliases = connector.config.list(name)
  const duplicate = aliases.find((alias, index) => aliases.indexOf(alias) !== index)
  if (duplicate !== undefined) throw new ConfigError(`${name} lists "${duplicate}" more than once`)
  return aliases
}

function transformOf(
  alias: string,
  worker: WorkerConfig,
  connector: ConnectorConfig,
  plugins: Plugins,
  whileCreated: ConverterContext,
  whileRunning: TransformContext,
): NamedPlugin<Transform> {
  const prefix = `transforms.${alias}.`
  const { type, predicate, negate, ...settings } = withPrefix(connector.properties, prefix)
  if (type === undefined) {
    throw new ConfigError(`transforms lists "${alias}", but ${prefix}type is missing`, {
      setting: `${prefix}type`,
    })
  }
  const plugin = plugins.find(['transform'], type.trim(), `${prefix}type`)
  let context = whileCreated
  const own = prefixedContext(worker, `transform "${alias}"`, () => context)
  const transform = withErrorPrefix(alias, () => plugin.create(settings, own))
  context = whileRunning
  if (predicate === undefined) {
    if (negate === undefined) return { className: plugin.className, instance: transform }
    throw new ConfigError(`${prefix}negate is set, but ${prefix}predicate is not`, {
      setting: `${prefix}negate`,
    })
  }
  const wanted = !isTrue(negate, `${prefix}negate`)
  const condition = predicateOf(predicate.trim(), `${prefix}predicate`, connector, plugins)
  return {
    className: plugin.className,
    instance: new PredicatedTransform(transform, condition, wanted),
  }
}

function predicateOf(
  alias: string,
  settingName: string,
  connector: ConnectorConfig,
  plugins: Plugins,
): Predicate {
  const aliases = aliasesOf(connector, 'predicates')
  if (!aliases.includes(alias)) {
    const known = aliases.length === 0 ? 'predicates is empty' : `known: ${aliases.join(', ')}`
    throw new ConfigError(
      `${settingName} is "${alias}", which is not listed in predicates; ${known}`,
      { setting: settingName },
    )
  }
  const prefix = `predicates.${alias}.`
  const { type, ...settings } = withPrefix(connector.properties, prefix)
  if (type === undefined) {
    throw new ConfigError(`predicates lists "${alias}", but ${prefix}type is missing`, {
      setting: `${prefix}type`,
    })
  }
  const plugin = plugins.find(['predicate'], type.trim(), `${prefix}type`)
  return withErrorPrefix(alias, () => plugin.create(settings))
}

function isTrue(text: string | undefined, settingName: string): boolean {
  const value = (text ?? 'false').trim().toLowerCase()
  if (value === 'true' || value === 'false') return value === 'true'
  throw new ConfigError(`${settingName} is "${text ?? ''}", expected true or false`, {
    setting: settingName,
  })
}

/** Applies a transform only to the records for which the predicate returns `wanted` (KIP-585). */
class PredicatedTransform implements Transform {
  readonly #transform: Transform
  readonly #predicate: Predicate
  readonly #wanted: boolean

  constructor(transform: Transform, predicate: Predicate, wanted: boolean) {
    this.#transform = transform
    this.#predicate = predicate
    this.#wanted = wanted
  }

  apply<R extends ConnectRecord>(record: R): R | null {
    return this.#predicate.test(record) === this.#wanted ? this.#transform.apply(record) : record
  }

  close(): void {
    this.#transform.close?.()
    this.#predicate.close?.()
  }
}

/** The context of a converter or transform, whose warnings start with its `name`. */
function prefixedContext(
  worker: WorkerConfig,
  name: string,
  parent: () => PluginContext,
): PluginContext {
  return {
    ...pluginMode(worker),
    omitsNotices: parent().omitsNotices,
    warn: (message) => parent().warn(`${name}: ${message}`),
    reportDifference: (message) => warnOnce(parent(), `${name}: ${message}`),
  }
}

/** Prefixes a `ConfigError` with the name of the plugin being created. */
function withErrorPrefix<T>(name: string, create: () => T): T {
  try {
    return create()
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    throw new ConfigError(`${name}: ${error.message}`, { kind: error.kind })
  }
}
