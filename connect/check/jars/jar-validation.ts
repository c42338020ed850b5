// Validates a connector's settings, as the user wrote them, with the plugins in the user's jars.
import { messageOf } from '../../../src/base/errors.ts'
import type { AnyPlugin, Properties } from '../../api/plugin-types.ts'
import { PluginVersionRange } from '../../config/version-range.ts'
import { Plugins, simpleName } from '../../plugins/plugins.ts'
import { classSettings, versionSetting, type ResolvedConnector } from '../checked-connector.ts'
import type { FindingKind } from '../findings.ts'
import { hasPlaceholder } from '../placeholders.ts'
import { createStub, type ClassSetting } from '../stub-plugins.ts'
import type { JarClass, JarDescription, JarProblem, JarResult, PluginJars } from './plugin-jars.ts'

const MAX_MESSAGE_CHARS = 1000
const MAX_OPERATIONS = 3

interface Described extends JarDescription {
  readonly jarClass: JarClass
}

/** Returns the connector with the results, and with full class names instead of aliases. */
export async function validateWithJars(
  connector: ResolvedConnector,
  jars: PluginJars,
): Promise<ResolvedConnector> {
  const jarPlugins = jars.classes.map((each) => stubFor(each, jars.classes))
  const index = new Plugins(jarPlugins)
  const properties = { ...connector.properties }

  // All plugins are described first, because one plugin's message may quote another's password.
  const validations: JarValidation[] = []
  for (const use of classSettings(properties, connector.worker)) {
    const found = index.lookUp(kindsOf(use), use.className)
    if (found === null) continue
    const validation = new JarValidation(connector, jars, { ...use, className: found.className })
    await validation.select(found.kind)
    validations.push(validation)

    const written = properties[use.name] ?? ''
    if (!use.isInherited)
      properties[use.name] = written.replace(use.className, () => found.className)
  }

  const results = new Map<string, JarResult>()
  for (const validation of validations) results.set(validation.use.name, await validation.run())
  return { ...connector, properties, jarPlugins, jars: results }
}

function stubFor(plugin: JarClass, all: readonly JarClass[]): AnyPlugin {
  const stub = createStub(plugin)
  const convertsHeaders = all.some(
    ({ className, kind }) => className === plugin.className && kind === 'header-converter',
  )
  return stub.kind === 'converter' && !convertsHeaders ? { ...stub, convertsHeaders } : stub
}

function kindsOf({ name, kind }: ClassSetting): readonly JarClass['kind'][] {
  if (name === 'connector.class') return ['source', 'sink']
  return name === 'header.converter' ? ['header-converter'] : [kind]
}

/** The validation of one connector, converter, transform or predicate. */
class JarValidation {
  readonly use: ClassSetting
  readonly #connector: ResolvedConnector
  readonly #jars: PluginJars
  readonly #settings: Properties
  /** The settings whose values are unresolved placeholders. */
  readonly #open: readonly string[]
  #plugin: Described | null = null

  constructor(connector: ResolvedConnector, jars: PluginJars, use: ClassSetting) {
    this.use = use
    this.#connector = connector
    this.#jars = jars
    this.#settings = settingsFor(use)
    this.#open = Object.keys(use.settings).filter((name) => hasPlaceholder(use.settings[name]))
  }

  /** Like the worker, selects the newest version in the range that the connector asks for. */
  async select(kind: JarClass['kind']): Promise<void> {
    const { className, settings } = this.use
    const all: Described[] = []
    for (const jarClass of this.#jars.classes) {
      if (jarClass.className !== className || jarClass.kind !== kind) continue
      const outcome = await this.#jars.describe(jarClass)
      if (outcome.kind === 'returned') all.push({ ...outcome.result, jarClass })
      else if (outcome.kind === 'unknown') this.#skip(outcome.reason)
      else if (outcome.kind === 'threw') this.#add('invalid', this.use.name, outcome.message)
      else {
        this.#reportBlocked(outcome.operations, [])
        if (outcome.result !== undefined) all.push({ ...outcome.result, jarClass })
      }
    }
    for (const { types } of all) {
      this.#connector.redactor.addSettings(settings, (name) => types[name] === 'PASSWORD')
    }

    all.sort((a, b) => (b.version ?? '').localeCompare(a.version ?? '', 'en', { numeric: true }))
    if (all.length > 0) this.#plugin = this.#findInRange(all)
  }

  async run(): Promise<JarResult> {
    const plugin = this.#plugin
    return {
      className: this.use.className,
      version: plugin?.version ?? null,
      names: new Set(Object.keys(plugin?.types ?? {})),
      verdict: plugin === null ? 'unknown' : await this.#validate(plugin.jarClass),
      hasConstant: (text) => plugin !== null && this.#jars.hasConstant(plugin.jarClass, text),
    }
  }

  #findInRange(all: readonly Described[]): Described | null {
    const name = versionSetting(this.use)
    const wanted = this.#connector.properties[name] ?? null
    try {
      const range = PluginVersionRange.parse(hasPlaceholder(wanted ?? '') ? null : wanted)
      const found = all.find(({ version }) => range?.includes(version ?? 'undefined') ?? true)
      if (found !== undefined) return found
      const versions = all.map(({ version }) => version ?? 'undefined').join(', ')
      this.#add('invalid', name, `${name} is ${wanted}, but the jars have only ${versions}`)
    } catch (error) {
      this.#add('invalid', name, messageOf(error))
    }
    return null
  }

  async #validate(plugin: JarClass): Promise<JarResult['verdict']> {
    const open = this.#open.map((name) => this.use.prefix + name).join(' and ')
    // A login with a placeholder as the password could lock the account.
    const outcome =
      this.#jars.allowsConnections && open !== ''
        ? ({
            kind: 'unknown',
            reason: `its validator was not run, because it could send the unresolved ${open} to a server`,
          } as const)
        : await this.#jars.validate(plugin, this.#settings)
    const parsed = await this.#jars.parse(plugin, this.#settings)
    const unparsable = (parsed.kind === 'returned' ? parsed.result : []).filter(
      (problem) => !this.#isOpen(problem),
    )
    if (outcome.kind === 'returned') return this.#reportResult(outcome.result, unparsable, open)

    // These errors hold even if the validator did not finish, but it may waive a required setting.
    const reported = outcome.kind === 'blocked' ? outcome.result : undefined
    const certain = unparsable.filter(
      ({ setting }) =>
        setting in this.#settings || (reported?.some((each) => each.setting === setting) ?? true),
    )
    for (const problem of certain) this.#reject(problem)

    if (outcome.kind === 'blocked') {
      const rest = reported?.filter(({ setting }) =>
        certain.every((each) => each.setting !== setting),
      )
      this.#reportBlocked(outcome.operations, rest ?? [])
    } else if (outcome.kind === 'unknown') this.#skip(outcome.reason)
    else if (open !== '')
      this.#skip(`the unresolved ${open} may cause this error: ${outcome.message}`)
    else if (certain.length === 0) {
      this.#add(this.use.prefix === '' ? 'invalid' : 'task-fails', this.use.name, outcome.message)
      return 'rejected'
    }

    return certain.length > 0 ? 'rejected' : 'unknown'
  }

  #reportResult(
    problems: readonly JarProblem[],
    unparsable: readonly JarProblem[],
    open: string,
  ): JarResult['verdict'] {
    if (problems.length === 0) {
      // A connector may override its validator with one that ignores its ConfigDef.
      for (const { setting, message } of unparsable) {
        const text = `the validator accepts what the plugin's ConfigDef rejects, so a task may fail: ${message}`
        this.#add(
          setting in this.#settings ? 'unchecked' : 'doubtful',
          this.use.prefix + setting,
          text,
        )
      }
      return 'accepted'
    }

    const certain = problems.filter((problem) => !this.#isOpen(problem))
    for (const problem of certain) this.#reject(problem)
    if (certain.length > 0) return 'rejected'

    this.#skip(`its validator may have stopped at the unresolved ${open}`)
    return 'unknown'
  }

  #isOpen({ setting, message }: JarProblem): boolean {
    return this.#open.some(
      (name) => name === setting || message.includes(this.use.settings[name]?.trim() ?? ''),
    )
  }

  #reportBlocked(operations: readonly string[], problems: readonly JarProblem[]): void {
    const attempts = operations.slice(0, MAX_OPERATIONS).join(' and ')
    const errors = problems.map(({ setting, message }) => `${setting}: ${message}`).join('; ')
    this.#skip(
      `its validator tried to ${attempts}, which was blocked. Pass --allow-connections to let it contact servers` +
        (errors === '' ? '' : `. The block may have caused what it reported: ${errors}`),
    )
  }

  #reject({ setting, message }: JarProblem): void {
    this.#add('invalid', this.use.prefix + setting, message)
  }

  #skip(reason: string): void {
    const { name, className } = this.use
    this.#add('unchecked', name, `${simpleName(className)} was not fully validated: ${reason}`)
  }

  #add(kind: FindingKind, name: string, message: string): void {
    const { findings, redactor } = this.#connector
    const text = redactor.redact(message).replaceAll(/\s+/g, ' ').slice(0, MAX_MESSAGE_CHARS)
    const subject = this.use.isInherited ? `the worker's ${name}` : name
    findings.add(kind, name, text.includes(subject) ? text : `${subject}: ${text}`)
  }
}

/** The settings as the worker passes them to the plugin. */
function settingsFor({ name, kind, settings }: ClassSetting): Properties {
  if (kind === 'converter') return { ...settings, 'converter.type': name.replace('.converter', '') }
  if (kind !== 'transform') return settings
  const { predicate: _predicate, negate: _negate, ...own } = settings
  return own
}
