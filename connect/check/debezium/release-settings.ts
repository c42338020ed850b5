// Checks one plugin's settings as a release of Debezium reads them, and converts them to the
// current settings with the same effect, which Kafkette's plugins understand.
import { ConfigDef, setting } from '../../../src/base/config-def.ts'
import { javaHash } from '../../../src/base/java-hash.ts'
import type { Redactor } from '../../../src/base/redaction.ts'
import { splitList } from '../../../src/base/split-list.ts'
import type { AnyPlugin, Properties } from '../../api/plugin-types.ts'
import type { FindingKind, ConnectorFindings } from '../findings.ts'
import { hasPlaceholder } from '../placeholders.ts'
import { consequenceOf, isHarmless, isInert, isSameValue, isSuperseded } from '../setting-harm.ts'
import {
  adjustsFieldNames,
  currentValue,
  DELETE_MODE,
  renamedTo,
  replacementOf,
} from './migrations.ts'
import { isBefore, type PluginHistory } from './releases.ts'
import type { SettingFacts } from './setting-facts.ts'

/** The newest release that a bundled plugin follows. */
const BUNDLED_RELEASE = '3.7'

export interface ReleaseContext {
  readonly release: string
  readonly history: PluginHistory
  /** Kafkette's implementation, if there is one. */
  readonly plugin: AnyPlugin | null
  readonly prefix: string
  readonly settings: Properties
  /** The settings that the user's jar defines. */
  readonly declared: ReadonlySet<string>
  readonly findings: ConnectorFindings
  readonly redactor: Redactor
}

/** Returns the equivalent current settings, and reports the changes in later releases. */
export function toCurrentSettings(context: ReleaseContext): Properties {
  return new Conversion(context).run()
}

class Conversion {
  readonly #context: ReleaseContext
  readonly #current: Record<string, string>
  /** Maps each converted setting to the older setting that it came from. */
  readonly #origins = new Map<string, string>()

  constructor(context: ReleaseContext) {
    this.#context = context
    this.#current = { ...context.settings }
  }

  run(): Properties {
    const { history, settings, declared } = this.#context
    const unread = Object.keys(settings).filter(
      (name) =>
        this.#factsOf(name) === null &&
        history.releases.some((each) => history.factsOf(name, each) !== null) &&
        !declared.has(name),
    )
    for (const name of unread) delete this.#current[name]

    for (const [name, text] of Object.entries(this.#current)) {
      const facts = this.#factsOf(name)
      if (facts !== null) this.#convert(name, text, facts)
    }
    this.#keepImplicitBehavior()
    for (const name of history.names) {
      if (!(name in this.#current)) this.#keepDefault(name)
    }

    for (const name of unread) this.#reportUnread(name)
    this.#registerNames()
    return this.#current
  }

  #convert(name: string, text: string, facts: SettingFacts): void {
    const { history, release, plugin } = this.#context
    const problem = hasPlaceholder(text) ? null : problemWith(text, facts)
    if (problem !== null) {
      this.#rejectValue(name, text, problem)
      return
    }

    const removal = this.#findLater(name, (later) => later === null)
    const isNewer = isBefore(BUNDLED_RELEASE, release) && !history.factsOf(name, BUNDLED_RELEASE)
    if (removal !== undefined) this.#replaceSetting(name, removal)
    else if (isNewer && plugin?.config.keys.has(name) === false) this.#omit(name)
    else this.#replaceValue(name, text)
  }

  /** Some of Debezium's validators leave values to the task, so this also applies with a jar. */
  #rejectValue(name: string, text: string, expected: string): void {
    const { release, prefix, declared, findings } = this.#context
    delete this.#current[name]
    if (findings.has(({ kind, setting: each }) => kind === 'invalid' && each === prefix + name))
      return

    // The jar may be a patch version that already has the value of a later release.
    const isNew = this.#findLater(name, (later) => later !== null && !problemWith(text, later))
    const kind = declared.has(name) && isNew !== undefined ? 'unchecked' : 'invalid'
    this.#add(kind, name, `${prefix}${name} must be ${expected} in Debezium ${release}`)
  }

  #replaceSetting(name: string, removal: string): void {
    const { settings, prefix } = this.#context
    const replacement = replacementOf(name, settings)
    const change = `upgrade to ${removal}: ${prefix}${name} is ignored`
    if (replacement === null) {
      this.#add('upgrade', name, change)
      this.#omit(name)
      return
    }

    const isRenamed = renamedTo(name) !== null && replacement.text === settings[name]
    const target = prefix + replacement.name
    const remedy = isRenamed ? `rename it to ${target}` : `set ${target}=${replacement.text}`
    delete this.#current[name]
    const actual = this.#current[replacement.name]
    if (actual === undefined) {
      this.#current[replacement.name] = replacement.text
      this.#origins.set(replacement.name, name)
    } else if (!isSuperseded(name, replacement.text, actual)) {
      this.#add(
        'ignored',
        name,
        `${prefix}${name} is overridden by ${target}${consequenceOf(name)}`,
      )
      return
    }

    const isPrepared = isSameValue(settings[replacement.name], this.#current[replacement.name])
    if (isPrepared) this.#add('note', name, `${change}, and ${target} replaces it`)
    else this.#add('upgrade', name, `${change}${consequenceOf(name)}; ${remedy}`)
  }

  #replaceValue(name: string, text: string): void {
    const removal = this.#findLater(name, (later) => problemWith(text, later ?? {}) !== null)
    if (removal === undefined || hasPlaceholder(text)) return

    const value = currentValue(name, text)
    const change = `upgrade to ${removal}: ${this.#context.prefix}${name}=${text} is rejected`
    this.#add('upgrade', name, value === null ? change : `${change}; the nearest value is ${value}`)
    if (value === null) this.#omit(name)
    else this.#current[name] = value
  }

  #omit(name: string): void {
    delete this.#current[name]
    if (isInert(name)) return
    const message = `records were checked without ${this.#context.prefix}${name}, for which Kafkette has no equivalent`
    this.#add('note', name, message)
  }

  /** Preserves the behavior of older releases that no single setting's default describes. */
  #keepImplicitBehavior(): void {
    const { settings, plugin, prefix } = this.#context
    if (this.#factsOf('delete.handling.mode') !== null && !(DELETE_MODE in this.#current)) {
      const removal = this.#findLater('delete.handling.mode', (later) => later === null)
      const message = `upgrade to ${removal}: a delete becomes a record with a null value instead of being dropped; set ${prefix}${DELETE_MODE}=drop`
      this.#current[DELETE_MODE] = 'drop'
      if (!(DELETE_MODE in settings)) this.#add('upgrade', DELETE_MODE, message)
    }

    const headers = 'extended.headers.enabled'
    const added = this.#findLater(headers, (later) => later !== null)
    if (this.#factsOf(headers) === null && added !== undefined) {
      this.#current[headers] = 'false'
      const message = `upgrade to ${added}: records get __debezium.context headers, unless ${headers}=false`
      if (!(headers in settings)) this.#add('upgrade', headers, message)
    }

    const mode = 'field.name.adjustment.mode'
    if (plugin?.config.keys.has(mode) !== true) {
      // MongoDB's connector writes documents as text, so it has no field names to adjust.
      if (this.#origins.has(mode)) delete this.#current[mode]
    } else if (adjustsFieldNames(settings) && (this.#current[mode] ?? 'none') === 'none') {
      this.#current[mode] = 'avro'
    }
  }

  #keepDefault(name: string): void {
    const { history, release, plugin, prefix, settings } = this.#context
    const facts = this.#factsOf(name)
    if (facts !== null && name in settings) return
    if (facts !== null) this.#checkRequired(name, facts)

    // Schema names were always adjusted, and the first default of the setting kept that behavior.
    const isImplied = facts === null && name === 'schema.name.adjustment.mode'
    const since = isImplied ? this.#findLater(name, (later) => later !== null) : release
    const old = history.factsOf(name, since ?? release)?.default
    if (old === undefined || isInert(name) || plugin?.config.keys.has(name) === false) return
    const change = history.findLater(
      name,
      since ?? release,
      (later) => (later?.default ?? old) !== old,
    )
    if (change === undefined) return

    const value = history.factsOf(name, change)?.default
    this.#current[name] = old
    if (name in settings) return
    const message = `upgrade to ${change}: the default of ${prefix}${name} changes from ${old} to ${value}`
    this.#add('upgrade', name, message)
  }

  /** The current validation reports a missing setting that every release requires in some form. */
  #checkRequired(name: string, { isRequired = false, type }: SettingFacts): void {
    const { release, declared } = this.#context
    const change = this.#findLater(name, (later) => (later?.isRequired ?? false) !== isRequired)
    if (change === undefined || replacementOf(name, {}) !== null) return

    if (!isRequired) {
      this.#add('upgrade', name, `upgrade to ${change}: ${name} is required`)
      // Debezium 1 chooses a random server ID, so the substitute must differ between connectors.
      if (type === 'long') this.#current[name] = String(this.#substituteId())
    } else if (!declared.has(name)) {
      this.#add('invalid', name, `${name} is required in Debezium ${release}`)
    }
  }

  #substituteId(): number {
    return javaHash(`${this.#context.settings.name} ${this.#current['topic.prefix']}`) >>> 0 || 1
  }

  #reportUnread(name: string): void {
    const { history, release, prefix, settings, plugin } = this.#context
    const text = settings[name] ?? ''
    const subject = `${prefix}${name} has no effect in Debezium ${release}`
    const added = this.#findLater(name, (later) => later !== null)

    if (added === undefined) {
      const replacement = replacementOf(name, settings)
      const remedy = replacement === null ? '' : `; use ${prefix}${replacement.name}`
      const harmless = isHarmless({ plugin, settings: { ...settings, ...this.#current } }, name)
      const message = `${subject}, which no longer has it${harmless ? '' : consequenceOf(name)}${remedy}`
      this.#add('removed', name, message, harmless)
      return
    }

    const actual = this.#current[name] ?? history.factsOf(name, added)?.default ?? ''
    const harmless =
      isInert(name) ||
      isSameValue(actual, text) ||
      (this.#origins.has(name) && isSuperseded(name, text, actual))
    const older = this.#olderNames().filter((each) => replacementOf(each, {})?.name === name)
    const remedy = older.length === 0 ? '' : `, and ${release} reads ${older.join(' and ')}`
    const message = `${subject}${harmless ? '' : consequenceOf(name)}. It was added in ${added}${remedy}`
    this.#add('unknown', name, message, harmless)
  }

  /** Later findings are about the current settings, but must name those that production reads. */
  #registerNames(): void {
    const { findings, prefix } = this.#context
    for (const old of this.#olderNames()) {
      const name = renamedTo(old) ?? (old === 'mongodb.hosts' ? 'mongodb.connection.string' : null)
      if (name !== null && this.#factsOf(name) === null)
        findings.rename(prefix + name, prefix + old)
    }
    for (const [name, old] of this.#origins) {
      if (renamedTo(old) !== null) findings.rename(prefix + name, prefix + old)
    }
  }

  #olderNames(): readonly string[] {
    return [...this.#context.history.names].filter((name) => this.#factsOf(name) !== null)
  }

  #factsOf(name: string): SettingFacts | null {
    return this.#context.history.factsOf(name, this.#context.release)
  }

  #findLater(name: string, test: (facts: SettingFacts | null) => boolean): string | undefined {
    return this.#context.history.findLater(name, this.#context.release, test)
  }

  #add(kind: FindingKind, name: string, message: string, harmless = false): void {
    const { findings, prefix, redactor } = this.#context
    findings.add(kind, prefix + name, redactor.redact(message), { isHarmless: harmless })
  }
}

/** Returns what was expected, or null if the value is valid. */
function problemWith(text: string, { choices, entries, type }: SettingFacts): string | null {
  if (entries !== undefined) {
    const isListed = splitList(text.toLowerCase()).every((each) => entries.includes(each))
    return isListed ? null : `a list of ${entries.join(', ')}`
  }
  if (choices !== undefined) {
    const isListed = choices.some((each) => each.toLowerCase() === text.trim().toLowerCase())
    return isListed ? null : `one of ${choices.join(', ')}`
  }
  if (type === undefined) return null
  const problem = new ConfigDef([setting('value', type, null)]).problemWith('value', text)
  return problem === null ? null : `of type ${type}`
}
