import { setting, type ConfigKey } from '../../src/base/config-def.ts'
import { validateNullableValue, type RawConfigValues } from '../../src/base/config-validation.ts'
import { parseConfigValue } from '../../src/base/config-value.ts'
import type { AnyPlugin } from '../api/plugin-types.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { classesOf, versionProblem } from './plugin-settings.ts'

/** A kind of plugin configured by alias: `transforms=a` enables the prefix `transforms.a.`. */
interface AliasKind {
  readonly list: 'transforms' | 'predicates'
  readonly kind: 'transform' | 'predicate'
  readonly group: string
  /** Java's interface, for messages. */
  readonly interfaceName: 'Transformation' | 'Predicate'
}

const TRANSFORMS: AliasKind = {
  list: 'transforms',
  kind: 'transform',
  group: 'Transforms',
  interfaceName: 'Transformation',
}
const PREDICATES: AliasKind = {
  list: 'predicates',
  kind: 'predicate',
  group: 'Predicates',
  interfaceName: 'Predicate',
}
const IMPORTANCE = ['high', 'medium', 'low']

/** Every transform has these settings. They shadow its own of the same name (KIP-585). */
const PREDICATE_SETTINGS: readonly ConfigKey[] = [
  setting('predicate', 'string', null, {
    documentation: 'The alias of the predicate that selects the records to transform.',
  }),
  setting('negate', 'boolean', false, {
    documentation: 'Whether to apply the transform when the predicate is false instead.',
  }),
]

/** Defines the settings of the transforms and predicates that a connector lists. */
export function aliasSettings(raw: RawConfigValues, plugins: Plugins): readonly ConfigKey[] {
  return [TRANSFORMS, PREDICATES].flatMap((aliasKind) => {
    const list = parseConfigValue('list', raw[aliasKind.list] ?? '')
    const aliases = 'value' in list && Array.isArray(list.value) ? list.value.map(String) : []
    return [...new Set(aliases)].flatMap((alias) => settingsOf(aliasKind, alias, raw, plugins))
  })
}

function settingsOf(
  aliasKind: AliasKind,
  alias: string,
  raw: RawConfigValues,
  plugins: Plugins,
): readonly ConfigKey[] {
  const { list, kind, interfaceName } = aliasKind
  const prefix = `${list}.${alias}.`
  const group = `${aliasKind.group}: ${alias}`
  const plugin = plugins.lookUp([kind], (raw[`${prefix}type`] ?? '').trim())
  const versionError =
    plugin === null ? null : versionProblem(plugin, raw[`${prefix}plugin.version`] ?? null)
  const classes = classesOf(plugins, [kind]).map(({ className }) => className)
  const type = setting(`${prefix}type`, 'class', undefined, {
    importance: 'high',
    documentation: `The class of the ${interfaceName.toLowerCase()} "${alias}".`,
    group,
    order: 0,
    width: 'long',
    displayName: `${interfaceName} type for ${alias}`,
    recommender: { validValues: () => classes },
    check: (value) => {
      if (kind === 'transform' && lacksPredicate(prefix, raw)) {
        return `Config '${prefix}negate' was provided but there is no config '${prefix}predicate' defining a predicate to be negated.`
      }
      if (plugin !== null) return versionError
      return value === null ? null : wrongKindMessage(String(value), interfaceName)
    },
  })
  const version = setting(`${prefix}plugin.version`, 'string', plugin?.version ?? null, {
    importance: 'high',
    documentation: `The version of the ${interfaceName.toLowerCase()} "${alias}" to use.`,
    group,
    order: 1,
    width: 'long',
    displayName: `${interfaceName} version for ${alias}`,
    recommender: { validValues: () => (plugin === null ? [] : [plugin.version]) },
  })
  if (plugin === null) return [type, version]
  if (versionError !== null) return [type, { ...version, check: () => versionError }]
  return [type, version, ...embedded(plugin, prefix, group, 2)]
}

/** Kafka's message for a class that exists but is the wrong kind of plugin. */
export function wrongKindMessage(className: string, interfaceName: string): string {
  return `Class class ${className} does not implement the ${interfaceName} interface`
}

function lacksPredicate(prefix: string, raw: RawConfigValues): boolean {
  return Object.hasOwn(raw, `${prefix}negate`) && !Object.hasOwn(raw, `${prefix}predicate`)
}

/** Prefixes a plugin's settings, like Java's ConfigDef.embed. */
function embedded(
  plugin: AnyPlugin,
  prefix: string,
  group: string,
  firstOrder: number,
): readonly ConfigKey[] {
  const common = plugin.kind === 'transform' ? PREDICATE_SETTINGS : []
  const own = [...plugin.config.keys.values()].filter(
    ({ name }) => !common.some((each) => each.name === name),
  )
  return [...own, ...common].sort(compareKeys).map((key, index) => ({
    ...key,
    name: `${prefix}${key.name}`,
    // The plugin's validators, and therefore their messages, use the unprefixed name.
    valid: null,
    check: (value) => validateNullableValue(key, value),
    about: {
      ...key.about,
      displayName: key.about?.displayName ?? key.name,
      group: key.about?.group === undefined ? group : `${group}: ${key.about.group}`,
      order: firstOrder + index,
    },
  }))
}

function compareKeys(a: ConfigKey, b: ConfigKey): number {
  return (
    (a.about?.order ?? -1) - (b.about?.order ?? -1) ||
    Number(a.defaultValue !== undefined) - Number(b.defaultValue !== undefined) ||
    IMPORTANCE.indexOf(a.importance) - IMPORTANCE.indexOf(b.importance) ||
    (a.name < b.name ? -1 : 1)
  )
}
