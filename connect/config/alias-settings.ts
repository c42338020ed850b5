import type { ConfigKey } from '../../src/base/config-def.ts'
import { validateNullableValue, type RawConfigValues } from '../../src/base/config-validation.ts'
import { parseConfigValue } from '../../src/base/config-value.ts'
import type { Plugin } from '../api/plugin-types.ts'
import { setting } from '../api/plugin-facts.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { classesOf, versionProblem } from './plugin-settings.ts'

/** A kind of plugin configured by alias: `transforms=a` enables the prefix `transforms.a.`. */
interface Aliased {
  readonly list: 'transforms' | 'predicates'
  readonly kind: 'transform' | 'predicate'
  readonly group: string
  /** Java's interface, for messages. */
  readonly noun: 'Transformation' | 'Predicate'
}

const TRANSFORMS: Aliased = {
  list: 'transforms',
  kind: 'transform',
  group: 'Transforms',
  noun: 'Transformation',
}
const PREDICATES: Aliased = {
  list: 'predicates',
  kind: 'predicate',
  group: 'Predicates',
  noun: 'Predicate',
}
const IMPORTANCE = ['high', 'medium', 'low']

/** Every transform has these settings. They shadow its own of the same name (KIP-585). */
const OF_TRANSFORMS: readonly ConfigKey[] = [
  setting('predicate', 'string', null, 'medium', null, {
    documentation: 'The predicate that decides for each record whether the transform is applied.',
  }),
  setting('negate', 'boolean', false, 'medium', null, {
    documentation: 'Whether the transform is applied when the predicate does not hold.',
  }),
]

/** Defines the settings of the transforms and predicates that a connector lists. */
export function aliasSettings(given: RawConfigValues, plugins: Plugins): readonly ConfigKey[] {
  return [TRANSFORMS, PREDICATES].flatMap((aliased) => {
    const list = parseConfigValue('list', given[aliased.list] ?? '')
    const aliases = 'value' in list && Array.isArray(list.value) ? list.value.map(String) : []
    return [...new Set(aliases)].flatMap((alias) => settingsOf(aliased, alias, given, plugins))
  })
}

function settingsOf(
  aliased: Aliased,
  alias: string,
  given: RawConfigValues,
  plugins: Plugins,
): readonly ConfigKey[] {
  const { list, kind, noun } = aliased
  const prefix = `${list}.${alias}.`
  const group = `${aliased.group}: ${alias}`
  const plugin = plugins.lookUp([kind], (given[`${prefix}type`] ?? '').trim())
  const wrongVersion =
    plugin === null ? null : versionProblem(plugin, given[`${prefix}plugin.version`] ?? null)
  const classes = classesOf(plugins, [kind]).map(({ className }) => className)
  const type: ConfigKey = {
    ...setting(`${prefix}type`, 'class', undefined, 'high', null, {
      documentation: `The class of the ${noun.toLowerCase()} "${alias}".`,
      group,
      order: 0,
      width: 'long',
      displayName: `${noun} type for ${alias}`,
      recommender: { validValues: () => classes },
    }),
    check: (value) => {
      if (kind === 'transform' && lacksPredicate(prefix, given)) {
        return `Config '${prefix}negate' was provided but there is no config '${prefix}predicate' defining a predicate to be negated.`
      }
      if (plugin !== null) return wrongVersion
      return value === null ? null : notOfKind(String(value), noun)
    },
  }
  const version = setting(
    `${prefix}plugin.version`,
    'string',
    plugin?.version ?? null,
    'high',
    null,
    {
      documentation: `Which version of the ${noun.toLowerCase()} "${alias}" to use.`,
      group,
      order: 1,
      width: 'long',
      displayName: `${noun} version for ${alias}`,
      recommender: { validValues: () => (plugin === null ? [] : [plugin.version]) },
    },
  )
  if (plugin === null) return [type, version]
  if (wrongVersion !== null) return [type, { ...version, check: () => wrongVersion }]
  return [type, version, ...embedded(plugin, prefix, group, 2)]
}

/** Kafka's message for a class that exists but is the wrong kind of plugin. */
export function notOfKind(className: string, noun: string): string {
  return `Class class ${className} does not implement the ${noun} interface`
}

function lacksPredicate(prefix: string, given: RawConfigValues): boolean {
  return Object.hasOwn(given, `${prefix}negate`) && !Object.hasOwn(given, `${prefix}predicate`)
}

/** Prefixes a plugin's settings, like Java's ConfigDef.embed. */
function embedded(
  plugin: Plugin,
  prefix: string,
  group: string,
  firstOrder: number,
): readonly ConfigKey[] {
  const common = plugin.kind === 'transform' ? OF_TRANSFORMS : []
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
