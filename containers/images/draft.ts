import type { PropertyEntry } from '../../src/base/properties-text.ts'
import { mergeSettings, type Restriction } from '../../src/base/restrictions.ts'
import { commandText } from './command-text.ts'
import type { Note, Properties, ScramUser, ServiceDefinition, VariableSetting } from './service.ts'

/** The result of a translation while it is being built. */
export class Draft {
  readonly service: ServiceDefinition
  /** The command and the mounted scripts that it names. */
  readonly commandText: string
  readonly properties: Record<string, string> = {}
  readonly variables = new Map<string, string>()
  readonly users: ScramUser[] = []
  readonly notes: Note[] = []

  constructor(service: ServiceDefinition) {
    this.service = service
    this.commandText = commandText(service)
  }

  /** The trimmed value of a variable, or undefined if it is unset or blank. */
  variable(name: string): string | undefined {
    return this.service.env[name]?.trim() || undefined
  }

  /** The names of the variables that match and are not blank. */
  variablesLike(pattern: RegExp): readonly string[] {
    return Object.keys(this.service.env).filter(
      (name) => pattern.test(name) && this.variable(name) !== undefined,
    )
  }

  /** The trimmed value of a setting, or undefined if it is unset or blank. */
  get(name: string): string | undefined {
    return this.properties[name]?.trim() || undefined
  }

  /** Removes a setting and returns its value. */
  take(name: string): string | undefined {
    const value = this.get(name)
    delete this.properties[name]
    return value
  }

  /** Removes the settings that give parts of an address, with a note if `list` overrides them. */
  takeAddress(names: readonly string[], list: string): readonly (string | undefined)[] {
    const unused = names.filter((name) => this.get(name) && this.get(list))
    this.ignore(unused, `${list} is set`)
    return names.map((name) => this.take(name))
  }

  /** Merges the sources in rising order of precedence. Throws `ConfigError`. */
  merge(
    sources: readonly (PropertyEntry | VariableSetting)[],
    restrictions: readonly Restriction[],
  ): void {
    const entries = sources.map((source): PropertyEntry => {
      if (!('variable' in source)) return source
      this.variables.set(source.name, source.variable)
      return [source.name, source.value]
    })
    Object.assign(
      this.properties,
      mergeSettings(entries, restrictions, (text) => this.warn(text)),
    )
  }

  /** Sets each of these settings that has no value yet. */
  setDefaults(defaults: Partial<Properties>): void {
    for (const [name, value] of Object.entries(defaults)) {
      if (value !== undefined) this.properties[name] ??= value
    }
  }

  inform(text: string): void {
    this.notes.push({ level: 'info', text })
  }

  warn(text: string): void {
    this.notes.push({ level: 'warning', text })
  }

  /** Adds one note for all of `names`, unless there are none. */
  ignore(names: readonly string[], reason: string, level: Note['level'] = 'info'): void {
    if (names.length > 0)
      this.notes.push({ level, text: `ignoring ${names.join(', ')}: ${reason}` })
  }
}
