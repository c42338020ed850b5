// The settings of the components that `converters` and `post.processors` name.
import {
  choiceSetting,
  ConnectorSettings,
  type Properties,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { withPrefix } from '../../../src/base/with-prefix.ts'
import { patternsSetting } from './shared-settings.ts'

/** One entry of `converters` or `post.processors`. */
export interface DebeziumComponent {
  readonly list: 'converters' | 'post.processors'
  /** The start of its settings' names, including the last dot. */
  readonly prefix: string
  readonly className: string
  /** Its settings, without the prefix. */
  readonly options: Properties
}

export type BuiltIns = ReadonlyMap<string, ConnectorSettings<SettingTable>>

export const COMPONENT_SETTINGS = {
  converters: {
    type: 'string',
    default: '',
    documentation:
      'The names of column converters. NAME.type is a built-in class, and NAME.* are its settings.',
  },
  'post.processors': {
    type: 'string',
    default: '',
    documentation:
      'The names of post-processors. post.processors.NAME.type is ReselectColumnsPostProcessor, and post.processors.NAME.* are its settings.',
  },
} as const satisfies SettingTable

const RESELECT = {
  'reselect.columns.include.list': patternsSetting('Patterns for namespace.table:column.'),
  'reselect.columns.exclude.list': patternsSetting('Applies if there is no include list.'),
  'reselect.unavailable.values': { type: 'boolean', default: true },
  'reselect.null.values': { type: 'boolean', default: true },
  'reselect.use.event.key': { type: 'boolean', default: false },
  'reselect.error.handling.mode': choiceSetting(['warn', 'fail'], 'For a failed lookup.'),
} as const satisfies SettingTable

export type ReselectValues = ValuesOf<typeof RESELECT>

export const RESELECT_SETTINGS = new ConnectorSettings({
  settings: RESELECT,
  unsupported: [
    { names: 'reselect.cache.enabled', accepted: ['false'], reason: 'Every lookup is a query.' },
  ],
  ineffective: [{ names: 'reselect.cache.*', reason: 'There is no cache.' }],
})

const POST_PROCESSORS: BuiltIns = new Map([
  ['io.debezium.processors.reselect.ReselectColumnsPostProcessor', RESELECT_SETTINGS],
])

export function componentsOf(
  properties: Properties,
  list: DebeziumComponent['list'],
): DebeziumComponent[] {
  const aliases = (properties[list] ?? '').split(',').map((alias) => alias.trim())
  return aliases
    .filter((alias) => alias !== '')
    .map((alias) => {
      // A post-processor's settings had no common prefix at first, and Debezium reads both forms.
      const nested = `${list}.${alias}.`
      const isNested =
        list === 'post.processors' &&
        Object.keys(properties).some((name) => name.startsWith(nested))
      const prefix = isNested ? nested : `${alias}.`
      const { type = '', ...options } = withPrefix(properties, prefix)
      return { list, prefix, className: type.trim(), options }
    })
}

/** Validates the components of one connector, whose built-in converters are `converters`. */
export class ComponentSettings {
  readonly #builtIns: Readonly<Record<DebeziumComponent['list'], BuiltIns>>

  constructor(converters: BuiltIns = new Map()) {
    this.#builtIns = { converters, 'post.processors': POST_PROCESSORS }
  }

  /** Whether a setting belongs to a component. A custom class is reported once, by `problems`. */
  declares(name: string, properties: Properties): boolean {
    return this.#all(properties).some(({ prefix, settings }) => {
      if (!name.startsWith(prefix)) return false
      const option = name.slice(prefix.length)
      if (settings === undefined || option === 'type') return true
      return settings.config.keys.has(option) || settings.knows(option)
    })
  }

  problems(properties: Properties): SettingProblem[] {
    return this.#all(properties).flatMap(({ list, prefix, className, options, settings }) => {
      if (className === '')
        return {
          name: list,
          message: `${prefix}type is not set, but ${list} needs it.${list === 'converters' ? ` Debezium does not read converters.${prefix}type.` : ''}`,
        }
      if (settings === undefined) {
        const classes = [...this.#builtIns[list].keys()].filter((name) => !name.includes('.mysql.'))
        const message = `${prefix}type names the Java class ${className}, which is not supported. The built-in classes are: ${classes.join(', ') || 'none'}.`
        return { name: list, kind: 'unsupported', message }
      }
      try {
        settings.read(options)
        return []
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error
        return {
          name: list,
          kind: error.kind,
          message: `${list} has an invalid ${prefix}* setting. ${error.message}`,
        }
      }
    })
  }

  /** The settings must be valid. */
  warnings(properties: Properties): string[] {
    return this.#all(properties).flatMap(
      ({ prefix, options, settings }) =>
        settings?.warnings(options).map((warning) => prefix + warning) ?? [],
    )
  }

  #all(
    properties: Properties,
  ): (DebeziumComponent & { settings?: ConnectorSettings<SettingTable> })[] {
    return (['converters', 'post.processors'] as const)
      .flatMap((list) => componentsOf(properties, list))
      .map((each) => ({ ...each, settings: this.#builtIns[each.list].get(each.className) }))
  }
}
