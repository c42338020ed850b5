import { setting, type ConfigKey } from '../../src/base/config-def.ts'
import type { ConfigType, ConfigValue } from '../../src/base/config-value.ts'
import { javaDouble } from '../../src/base/java-double.ts'
import type { AnyPlugin, AsyncConverterPlugin } from '../api/plugin-types.ts'
import { RequestError } from '../api/errors.ts'
import type { Plugins } from '../plugins/plugins.ts'
import type { PluginInfo, SettingDefinition } from './config-infos.ts'
import { connectorSettings } from './connector-settings.ts'
import { PluginVersionRange } from './version-range.ts'
import { HIDDEN } from '../../src/base/redaction.ts'

const LONG_MAX = '9223372036854775807'
const LONG_MIN = '-9223372036854775808'

/** The kinds that the REST API lists, in its order. */
const LISTED = [
  ['sink', 'sink'],
  ['source', 'source'],
  ['transform', 'transformation'],
  ['predicate', 'predicate'],
  ['converter', 'converter'],
  ['header-converter', 'header_converter'],
] as const satisfies readonly (readonly [AnyPlugin['kind'], PluginInfo['type']])[]

export const ALL_KINDS: readonly AnyPlugin['kind'][] = [
  'source',
  'sink',
  'converter',
  'header-converter',
  'transform',
  'predicate',
  'config-provider',
]

/** Kafka defines this setting for every converter. */
const CONVERTER_TYPE = setting('converter.type', 'string', undefined, {
  importance: 'low',
  documentation: 'Whether keys, values or headers are converted. The worker sets this.',
})

/** Lists the plugins for the REST API. Most converters are also header converters. */
export function listPlugins(plugins: Plugins): readonly PluginInfo[] {
  return LISTED.flatMap(([kind, type]) =>
    (kind === 'header-converter' ? headerConverters(plugins) : classesOf(plugins, [kind])).map(
      ({ className, version }) => ({ class: className, type, version }),
    ),
  )
}

export function headerConverters(plugins: Plugins): readonly AnyPlugin[] {
  return classesOf(plugins, ['converter', 'header-converter']).filter(convertsHeaders)
}

export function convertsHeaders<P extends AnyPlugin>(
  plugin: P,
): plugin is Exclude<P, AsyncConverterPlugin> {
  return Reflect.get(plugin, 'convertsHeaders') !== false
}

export function noHeadersMessage({ className }: AnyPlugin): string {
  return `${className} converts only keys and values; use a header converter such as SimpleHeaderConverter`
}

/** Returns the plugins of these kinds, sorted by class name. */
export function classesOf(
  plugins: Plugins,
  kinds: readonly AnyPlugin['kind'][],
): readonly AnyPlugin[] {
  return [...plugins.ofKinds(kinds)].sort((a, b) => (a.className < b.className ? -1 : 1))
}

/** Resolves a plugin name or alias to its class name, or null. */
export function classNamed(plugins: Plugins, name: string): string | null {
  return plugins.lookUp(ALL_KINDS, name)?.className ?? null
}

/** Lists a plugin's settings, a connector's own before the common ones. Throws `RequestError`. */
export function pluginDefinitions(
  plugins: Plugins,
  name: string,
  version: string | null,
): readonly SettingDefinition[] {
  const kinds = LISTED.map(([kind]) => kind)
  const plugin = plugins.lookUp(kinds, name)
  if (plugin === null) {
    if (plugins.lookUp(['config-provider'], name) === null) {
      throw new RequestError(404, `Unknown plugin ${name}.`)
    }
    const valid = 'sink, source, converter, header_converter, transformation, predicate'
    throw new RequestError(400, `Invalid plugin class ${name}. Valid types are ${valid}.`)
  }
  const problem = versionProblem(plugin, version)
  if (problem !== null) throw new RequestError(400, problem)
  if (plugin.kind !== 'source' && plugin.kind !== 'sink') {
    return ownSettings(plugin).map((key) => definitionOf(key))
  }
  const own = [...plugin.config.keys.values()]
  const common = [...connectorSettings[plugin.kind].keys.values()]
    .filter(({ name: each }) => !plugin.config.keys.has(each))
    .map((key) =>
      key.name === 'connector.plugin.version' ? { ...key, defaultValue: plugin.version } : key,
    )
  return [...own, ...common].map((key) => definitionOf(key))
}

/** Returns a plugin's own settings, plus `converter.type` for a converter. */
export function ownSettings(plugin: AnyPlugin): readonly ConfigKey[] {
  const own = [...plugin.config.keys.values()]
  const isComplete = plugin.kind !== 'converter' || plugin.config.keys.has(CONVERTER_TYPE.name)
  return isComplete ? own : [CONVERTER_TYPE, ...own]
}

/** Returns Kafka's error message if the plugin's version is out of range, otherwise null. */
export function versionProblem(plugin: AnyPlugin, wanted: string | null): string | null {
  const range = PluginVersionRange.parse(wanted)
  if (range === null || range.includes(plugin.version)) return null
  // A class that converts values and headers is counted twice in Java.
  const versions =
    plugin.kind === 'converter' && convertsHeaders(plugin)
      ? [plugin.version, plugin.version]
      : [plugin.version]
  return `Plugin ${plugin.className} not found that matches the version range ${range.toString()}, available versions: [${versions.join(', ')}]`
}

export function definitionOf(key: ConfigKey, prefix = ''): SettingDefinition {
  const { name, type, defaultValue, importance, about = {} } = key
  return {
    name: `${prefix}${name}`,
    type: type.toUpperCase(),
    required: defaultValue === undefined,
    default_value: textOfValue(defaultValue ?? null, type),
    importance: importance.toUpperCase(),
    documentation: about.documentation ?? '',
    group: about.group ?? null,
    order_in_group: about.order ?? -1,
    width: (about.width ?? 'none').toUpperCase(),
    display_name: about.displayName ?? name,
    dependents: (about.dependents ?? []).map((each) => `${prefix}${each}`),
  }
}

/** Formats a parsed value for the REST API (Java's ConfigDef.convertToString). */
export function textOfValue(value: ConfigValue, type: ConfigType | null): string | null {
  if (value === null) return null
  if (type === 'password') return HIDDEN
  if (value === Infinity) return LONG_MAX
  if (value === -Infinity) return LONG_MIN
  if (type === 'double') return javaDouble(Number(value))
  return Array.isArray(value) ? value.join(',') : String(value)
}

/** Returns Kafka's message for an unknown connector class, or null if the class exists. */
export function missingConnector(className: string, plugins: Plugins): string | null {
  if (plugins.lookUp(['source', 'sink'], className.trim()) !== null) return null
  const available = [...classesOf(plugins, ['sink']), ...classesOf(plugins, ['source'])].map(
    ({ className: name, version, kind }) =>
      `PluginDesc{klass=class ${name}, name='${name}', version='${version}', encodedVersion=${version}, type=${kind}, typeName='${kind}', location='classpath'}`,
  )
  return `Failed to find any class that implements Connector and which name matches ${className}, available connectors are: ${available.join(', ')}`
}
