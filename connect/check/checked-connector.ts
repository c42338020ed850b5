// Prepares a connector for the checks: resolves its references and finds its plugins.
import { ConfigDef } from '../../src/base/config-def.ts'
import { referencesIn } from '../../src/base/config-references.ts'
import { Redactor } from '../../src/base/redaction.ts'
import { splitList } from '../../src/base/split-list.ts'
import { withPrefix } from '../../src/base/with-prefix.ts'
import type { ConnectorDefinition } from '../../src/real/connector-files/index.ts'
import type { AnyPlugin, ConnectorPlugin, Properties } from '../api/plugin-types.ts'
import type { ConnectorConfig } from '../config/connector-config.ts'
import { collectSecrets } from '../config/connector-secrets.ts'
import { connectorSettings } from '../config/connector-settings.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { selectConverter } from '../runtime/task-plugins.ts'
import type { ConnectorFindings } from './findings.ts'
import type { JarResult } from './jars/plugin-jars.ts'
import { resolveOffline, type OfflineWorker } from './offline-worker.ts'
import { hasPlaceholder, hasTemplateVariable } from './placeholders.ts'
import { addJarPlugins, addStubs, guessConnectorKind, type ClassSetting } from './stub-plugins.ts'

const LIST_SETTINGS = new ConfigDef(
  [...connectorSettings.common.keys.values()].filter(({ type }) => type === 'list'),
)

export const CONVERTERS = ['key.converter', 'value.converter', 'header.converter'] as const

export type ConverterName = (typeof CONVERTERS)[number]

const VERSION_SETTING =
  /^(?:connector|\w+\.converter|(?:transforms|predicates)\..+)\.plugin\.version$/

/** A converter, transform or predicate of a connector. */
export interface Component {
  /** The setting that names the class. */
  readonly setting: string
  readonly prefix: string
  /** Null if the class is missing from the settings, or is another kind of plugin. */
  readonly plugin: AnyPlugin | null
  /** The component's settings, without the prefix. */
  readonly settings: Properties
}

export interface CheckedConverter extends Component {
  readonly isInherited: boolean
}

export interface Aliased extends Component {
  readonly alias: string
}

export interface ResolvedConnector {
  readonly definition: ConnectorDefinition
  readonly worker: OfflineWorker
  readonly findings: ConnectorFindings
  /**
   * The settings with references resolved where possible, and with those of an older Debezium
   * release replaced by their current equivalents.
   */
  readonly properties: Properties
  /** Hides the connector's secrets in the message of a plugin. */
  readonly redactor: Redactor
  /** A stub for each class in the user's jars. */
  readonly jarPlugins: readonly AnyPlugin[]
  /** The validation result from the jars, keyed by the setting that names the class. */
  readonly jars: ReadonlyMap<string, JarResult>
}

export interface CheckedConnector extends ResolvedConnector {
  readonly plugins: Plugins
  readonly plugin: ConnectorPlugin
  readonly converters: Readonly<Record<ConverterName, CheckedConverter>>
  readonly transforms: readonly Aliased[]
  readonly predicates: readonly Aliased[]
  /** Collects the classes for which the user's jars overrule a validation error of Kafkette's. */
  readonly overruled: Set<string>
}

export async function resolveConnector(
  definition: ConnectorDefinition,
  worker: OfflineWorker,
  findings: ConnectorFindings,
): Promise<ResolvedConnector> {
  const { config, format } = definition
  // This format has no name in its body, because `PUT /connectors/NAME/config` has it in the URL.
  const submitted = format === 'config' ? { name: 'unnamed', ...config } : config
  const properties = await resolveOffline(worker.resolver, submitted)

  const redactor = new Redactor()
  collectSecrets(redactor, worker.plugins, submitted, properties)
  collectSecrets(redactor, worker.plugins, worker.given, worker.config.properties)
  return { definition, worker, findings, properties, redactor, jarPlugins: [], jars: new Map() }
}

/**
 * Uses stubs for the `overruled` classes. Returns null, after adding a finding, if
 * `connector.class` does not name a connector.
 */
export function prepareConnector(
  resolved: ResolvedConnector,
  overruled: Set<string> = new Set(),
): CheckedConnector | null {
  const { definition, worker, findings } = resolved
  const classes = classSettings(resolved.properties, worker)
  const properties = withoutVersions(resolved, classes)
  const installed = addJarPlugins(worker.plugins, resolved.jarPlugins, overruled)
  const plugins = addStubs(installed, classes, findings)

  const className = (properties['connector.class'] ?? '').trim()
  const plugin = plugins.lookUp(['source', 'sink'], className)
  if (plugin === null) {
    findings.add('invalid', 'connector.class', noConnectorMessage(className, definition))
    return null
  }

  const converterOf = (setting: ConverterName): CheckedConverter => {
    const { className: selected, settings } = selectConverter(worker.config, properties, setting)
    const found = plugins.lookUp(['converter', 'header-converter'], selected)
    const isInherited = (properties[setting] ?? '').trim() === ''
    return { setting, prefix: `${setting}.`, plugin: found, settings, isInherited }
  }
  const aliased = (kind: 'transform' | 'predicate'): Aliased[] =>
    aliasesOf(properties, kind).map((alias) => {
      const prefix = `${kind}s.${alias}.`
      const settings = withPrefix(properties, prefix)
      const found = plugins.lookUp([kind], (settings.type ?? '').trim())
      return { alias, setting: `${prefix}type`, prefix, plugin: found, settings }
    })
  const connector = {
    ...resolved,
    plugins,
    plugin,
    properties,
    overruled,
    converters: {
      'key.converter': converterOf('key.converter'),
      'value.converter': converterOf('value.converter'),
      'header.converter': converterOf('header.converter'),
    },
    transforms: aliased('transform'),
    predicates: aliased('predicate'),
  }
  reportPlaceholders(connector)
  return connector
}

/** An alias may contain dots, so a setting belongs to the longest prefix that it has. */
export function componentOf(connector: CheckedConnector, name: string): Component {
  const { plugin, properties, converters, transforms, predicates } = connector
  const [component = { plugin, prefix: '', setting: 'connector.class', settings: properties }] = [
    ...Object.values(converters),
    ...transforms,
    ...predicates,
  ]
    .filter(({ prefix }) => name.startsWith(prefix))
    .sort((a, b) => b.prefix.length - a.prefix.length)
  return component
}

/** The connector itself, and then its converters, transforms and predicates. */
export function componentsOf(connector: CheckedConnector): readonly Component[] {
  const { converters, transforms, predicates } = connector
  return [componentOf(connector, ''), ...Object.values(converters), ...transforms, ...predicates]
}

/** Unlike `parseConnectorConfig`, it accepts invalid settings, and parses only the aliases. */
export function lenientConfig(plugin: ConnectorPlugin, properties: Properties): ConnectorConfig {
  const config = LIST_SETTINGS.parse({
    transforms: aliasesOf(properties, 'transform').join(),
    predicates: aliasesOf(properties, 'predicate').join(),
  })
  const errors = { retryTimeoutMs: 0, retryDelayMaxMs: 0, isLogged: false, logsMessages: false }
  return {
    ...{ name: properties.name ?? '', plugin, config, properties, maxTasks: 1 },
    errors: { ...errors, tolerance: 'none' },
    topics: [],
    topicsPattern: null,
  }
}

function aliasesOf(properties: Properties, kind: 'transform' | 'predicate'): readonly string[] {
  return [...new Set(splitList(properties[`${kind}s`]))].filter((alias) => !hasPlaceholder(alias))
}

export function classSettings(
  properties: Properties,
  worker: OfflineWorker,
): readonly ClassSetting[] {
  const named = (name: string, kind: ClassSetting['kind'], prefix: string): ClassSetting => ({
    name,
    kind,
    prefix,
    className: (properties[name] ?? '').trim(),
    settings: withPrefix(properties, prefix),
  })
  return [
    named('connector.class', guessConnectorKind(properties), ''),
    ...CONVERTERS.map((name) => {
      const own = named(name, 'converter', `${name}.`)
      if (own.className !== '') return own
      return { ...own, ...selectConverter(worker.config, properties, name), isInherited: true }
    }),
    ...(['transform', 'predicate'] as const).flatMap((kind) =>
      aliasesOf(properties, kind).map((alias) =>
        named(`${kind}s.${alias}.type`, kind, `${kind}s.${alias}.`),
      ),
    ),
  ]
}

export function versionSetting({ prefix }: ClassSetting): string {
  return `${prefix || 'connector.'}plugin.version`
}

/** Kafkette's plugins do not have the version numbers of the Java plugins. */
function withoutVersions(
  { properties, findings, jars }: ResolvedConnector,
  classes: readonly ClassSetting[],
): Properties {
  const checked = new Set(classes.filter(({ name }) => jars.has(name)).map(versionSetting))
  const entries = Object.entries(properties).filter(([name, text]) => {
    if (!VERSION_SETTING.test(name)) return true
    if (checked.has(name) && !hasPlaceholder(text)) return false
    findings.add('unchecked', name, `${name}: the plugin versions on the worker are not known`)
    return false
  })
  return Object.fromEntries(entries)
}

function noConnectorMessage(className: string, { config, format }: ConnectorDefinition): string {
  if (className !== '') return `connector.class: ${className} is not a connector`
  if (format === 'strimzi') return 'spec.class is missing'
  const hint = 'bootstrap.servers' in config ? "; pass a worker's file with --worker-config" : ''
  return `connector.class is missing${hint}`
}

/** The messages omit the placeholder, because it may be part of a literal password. */
function reportPlaceholders({ properties, converters, worker, findings }: CheckedConnector): void {
  const inherited = Object.values(converters)
    .filter(({ isInherited }) => isInherited)
    .flatMap(({ prefix, settings }) =>
      Object.entries(settings).map(([name, text]) => ({
        name: prefix + name,
        text,
        owner: "the worker's ",
      })),
    )
  const own = Object.entries(properties).map(([name, text]) => ({ name, text, owner: '' }))
  for (const { name, text, owner } of [...own, ...inherited]) {
    const references = referencesIn(text)
    if (hasTemplateVariable(text)) {
      const message = `${owner}${name} was not checked: it has a template variable, which Connect does not replace`
      findings.add('unchecked', name, message)
    } else if (references.some(({ provider }) => worker.providers?.has(provider) === false)) {
      const message = `${owner}${name} refers to a provider that the worker's config.providers does not list, so the reference is used as it is`
      findings.add('task-fails', name, message)
    } else if (references.length > 0) {
      const message = `${owner}${name} was not checked: its config provider reference cannot be resolved offline`
      findings.add('unchecked', name, message)
    }
  }
}
