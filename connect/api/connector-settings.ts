import {
  defineConfig,
  type DefinedConfig,
  type SettingOptions,
  type ValuesOf,
} from './defined-config.ts'
import type { PluginMode, Properties, SettingNotice } from './plugin-types.ts'
import type { ConfigDef } from '../../src/base/config-def.ts'
import { ConfigError, type ConfigProblem } from '../../src/base/errors.ts'

export type SettingTable = Readonly<Record<string, SettingOptions>>

export interface SettingProblem extends ConfigProblem {
  readonly name: string
  /** A complete sentence that names the setting. */
  readonly message: string
}

/** A group of the Java connector's settings that Kafkette does not implement. */
export interface MissingSettings {
  /** Separated by white space. `*` stands for any text. */
  readonly names: string
  /** One sentence. */
  readonly reason: string
  /** Values that request nothing, usually the Java connector's default. The empty value is implied. */
  readonly accepted?: readonly string[]
}

export interface IneffectiveSettings extends MissingSettings {
  /** Set if they have no effect in the Java connector either, which fails a strict check. */
  readonly inJava?: SettingNotice['inOriginal']
}

interface UnsupportedSettings extends MissingSettings {
  /** Set if they also fail in production. Otherwise a check reports them as not checked. */
  readonly inJava?: 'rejected'
}

export interface SettingsDefinition<Table extends SettingTable> {
  /** The name and pinned version of the Java connector or transform, as in "Debezium 3.7.1". */
  readonly javaPlugin?: string
  readonly settings: Table
  /** Implemented settings whose names have a variable part, written with `*`. */
  readonly families?: readonly string[]
  /** Whether a setting is implemented, and has a prefix that another of `properties` declares. */
  declares?(name: string, properties: Properties): boolean
  /** The current name of each older spelling. If both are set, the current one wins. */
  readonly renamed?: Readonly<Record<string, keyof Table & string>>
  /**
   * The replacement of each setting that the Java connector no longer reads, or null for a setting that
   * only Kafkette has. Each causes a warning. It applies only if it is also in `settings` or
   * `renamed`, and never in strict mode.
   */
  readonly removed?: Readonly<Record<string, string | null>>
  /** These affect neither the data nor security, and cause a warning. */
  readonly ineffective?: readonly IneffectiveSettings[]
  /** Ignoring these would change the data or weaken security, so they fail validation. */
  readonly unsupported?: readonly UnsupportedSettings[]
  /** Checks combinations of settings that are each valid. `properties` has the current names. */
  check?(
    values: ValuesOf<Table>,
    properties: Properties,
    mode: PluginMode,
  ): readonly SettingProblem[]
  /** The settings that work here and that the Java connector rejects. Strict mode rejects them too. */
  rejectedByJava?(values: ValuesOf<Table>, properties: Properties): readonly SettingProblem[]
  /** Describes valid settings that are probably a mistake. */
  warn?(values: ValuesOf<Table>, properties: Properties, mode: PluginMode): readonly string[]
}

interface Validation<Table extends SettingTable> {
  /** The properties with their current names. */
  readonly current: Properties
  /** The error for the first invalid value, if there is one. */
  readonly values: ValuesOf<Table> | ConfigError
  readonly problems: readonly SettingProblem[]
}

const UNNAMED_PLUGIN = 'The Java plugin'

/** A connector's settings, including those of the Java connector that are renamed or not implemented. */
export class ConnectorSettings<const Table extends SettingTable> {
  readonly definition: SettingsDefinition<Table>
  #current: DefinedConfig<Table> | null = null
  #config: ConfigDef | null = null

  constructor(definition: SettingsDefinition<Table>) {
    this.definition = definition
  }

  /** For the worker. A required setting that has an older spelling is enforced by `problems`. */
  get config(): ConfigDef {
    if (this.#config !== null) return this.#config
    const table: Record<string, SettingOptions> = { ...this.definition.settings }
    for (const [old, name] of Object.entries(this.definition.renamed ?? {})) {
      const options = table[name]
      if (options === undefined) continue
      table[name] = { default: null, ...options }
      const documentation = `An older name of ${name}.`
      table[old] = { type: options.type, default: null, importance: 'low', documentation }
    }
    return (this.#config = defineConfig(table))
  }

  /** Whether a setting that is not in `config` belongs to the connector. */
  knows(name: string, properties: Properties = {}): boolean {
    if (this.definition.declares?.(name, properties) === true) return true
    const { families = [], removed = {}, ineffective = [], unsupported = [] } = this.definition
    const lists = [...families, ...[...ineffective, ...unsupported].map(({ names }) => names)]
    return Object.hasOwn(removed, name) || lists.some((names) => isListed(name, names))
  }

  /** Replaces older spellings by the current names. */
  withCurrentNames(properties: Properties): Properties {
    const current = { ...properties }
    for (const [old, name] of Object.entries(this.definition.renamed ?? {})) {
      const value = properties[old]
      if (value !== undefined) current[name] ??= value
    }
    return current
  }

  /** Drops the `removed` settings that do not apply. */
  effective(properties: Properties, mode: PluginMode): Properties {
    const { settings, renamed = {}, removed } = this.definition
    if (removed === undefined) return properties
    const applies = (name: string): boolean =>
      !Object.hasOwn(removed, name) ||
      (mode.strict !== true && (Object.hasOwn(settings, name) || Object.hasOwn(renamed, name)))
    return Object.fromEntries(Object.entries(properties).filter(([name]) => applies(name)))
  }

  /** Throws `ConfigError` for the first problem. */
  read(given: Properties, mode: PluginMode = {}): ValuesOf<Table> {
    const { values, problems } = this.#validate(this.effective(given, mode), mode)
    if (values instanceof ConfigError) throw values

    const [first] = problems
    if (first === undefined) return values
    throw new ConfigError(first.message, { kind: first.kind, setting: first.name })
  }

  /** The problems that the worker cannot find with `config`. */
  problems(given: Properties, mode: PluginMode = {}): readonly SettingProblem[] {
    return this.#validate(this.effective(given, mode), mode).problems
  }

  /** Names the settings that are removed, have no effect or are probably a mistake. */
  warnings(properties: Properties, mode: PluginMode = {}): readonly string[] {
    return this.notices(properties, mode).map(({ message }) => message)
  }

  /** Like `warnings`, with the kind and name of each. */
  notices(given: Properties, mode: PluginMode = {}): readonly SettingNotice[] {
    const { javaPlugin = UNNAMED_PLUGIN, renamed = {}, removed = {}, ineffective } = this.definition
    const properties = this.effective(given, mode)
    const { current, values, problems } = this.#validate(properties, mode)
    const isOverridden = ([old, name]: [string, string | null]): boolean =>
      name !== null &&
      (old in renamed ? properties[old] !== current[name] : (current[name] ?? '') !== '')
    const overridden = Object.entries({ ...renamed, ...removed })
      .filter((names) => names[0] in properties && isOverridden(names))
      .map(([name, by]) => ({ name, message: `${name} has no effect, because ${by} replaces it` }))
    const outdated = Object.entries(removed)
      .filter(([old]) => old in given && !overridden.some(({ name }) => name === old))
      .map(([name, by]) => {
        const outcome = name in properties ? 'applies here, but not in production' : 'has no effect'
        const reason =
          by === null ? 'does not have this setting' : `ignores this removed setting; use ${by}`
        return { name, message: `${name} ${outcome}. ${javaPlugin} ${reason}` }
      })
    const missing = this.#find(properties, ineffective).map(({ name, group }) => ({
      name,
      inOriginal: group.inJava,
      message: `${name} has no effect. ${group.reason}`,
    }))
    const likelyMistakes: Omit<SettingNotice, 'kind'>[] = []
    if (!(values instanceof ConfigError) && problems.length === 0) {
      const warnings = this.definition.warn?.(values, current, mode) ?? []
      likelyMistakes.push(...warnings.map((message) => ({ name: null, message })))
      if (mode.strict !== true) likelyMistakes.push(...this.#differences(values, current))
    }
    return [
      ...outdated.map((each) => ({ kind: 'removed' as const, ...each })),
      ...[...overridden, ...missing].map((each) => ({ kind: 'ineffective' as const, ...each })),
      ...likelyMistakes.map((each) => ({ ...each, kind: 'doubtful' as const })),
    ]
  }

  /** Takes the result of `effective`. */
  #validate(properties: Properties, mode: PluginMode): Validation<Table> {
    const { renamed = {}, unsupported } = this.definition
    const current = this.withCurrentNames(properties)
    const problems = this.#find(properties, unsupported).map(({ name, group }): SettingProblem => ({
      name,
      kind: group.inJava === 'rejected' ? undefined : 'unsupported',
      message: `${name} is not supported. ${group.reason}`,
    }))
    for (const name of new Set(Object.values(renamed))) {
      const problem = name in properties ? null : this.#problemWith(name, current[name])
      if (problem !== null) problems.push({ name, ...problem })
    }
    let values: ValuesOf<Table>
    try {
      values = this.#currentConfig.read(current)
    } catch (error) {
      // An invalid value has been reported above, or by the worker.
      if (error instanceof ConfigError) return { current, values: error, problems }
      throw error
    }
    problems.push(...(this.definition.check?.(values, current, mode) ?? []))
    if (mode.strict === true) problems.push(...this.#differences(values, current))
    return { current, values, problems }
  }

  #differences(values: ValuesOf<Table>, current: Properties): readonly SettingProblem[] {
    const { javaPlugin = UNNAMED_PLUGIN } = this.definition
    return (this.definition.rejectedByJava?.(values, current) ?? []).map(({ name, message }) => ({
      name,
      message: `${javaPlugin} rejects this configuration: ${message}`,
    }))
  }

  get #currentConfig(): DefinedConfig<Table> {
    return (this.#current ??= defineConfig(this.definition.settings))
  }

  #problemWith(name: string, text: string | undefined): ConfigProblem | null {
    if (text !== undefined) return this.#currentConfig.findProblem(name, text)
    if (this.definition.settings[name]?.default !== undefined) return null
    return { message: `Missing required configuration "${name}" which has no default value.` }
  }

  #find<Group extends MissingSettings>(
    properties: Properties,
    groups: readonly Group[] | undefined,
  ): readonly { name: string; group: Group }[] {
    return Object.entries(properties).flatMap(([name, text]) => {
      if (this.config.keys.has(name)) return []

      const group = groups?.find(({ names }) => isListed(name, names))
      const value = text.trim().toLowerCase()
      if (group === undefined || value === '') return []
      if (group.accepted?.some((each) => each.toLowerCase() === value) === true) return []
      return [{ name, group }]
    })
  }
}

/** Defines a case-insensitive choice. The default is the first of `choices`. */
export function choiceSetting(
  choices: readonly [string, ...string[]],
  documentation: string,
): SettingOptions & { readonly type: 'string'; readonly default: string } {
  const list = choices.join(', ')
  return {
    type: 'string',
    default: choices[0],
    documentation,
    valid: `(case insensitive) [${list}]`,
    // `valid` is not enforced if a choice contains a dot or a hyphen.
    check: (value) =>
      choices.some((choice) => choice.toLowerCase() === String(value).toLowerCase())
        ? null
        : {
            kind: 'unknown-choice',
            message: `Invalid value ${String(value)}: String must be one of (case insensitive): ${list}`,
          },
  }
}

/** The lists are constants of the plugins, so this stays small. */
const listPatterns = new Map<string, RegExp>()

function isListed(name: string, names: string): boolean {
  let pattern = listPatterns.get(names)
  if (pattern === undefined) {
    const escaped = names.trim().replaceAll(/[.$]/g, '\\$&').replaceAll('*', '.*')
    pattern = new RegExp(`^(?:${escaped.replaceAll(/\s+/g, '|')})$`)
    listPatterns.set(names, pattern)
  }
  return pattern.test(name)
}
