// Finds the settings that are unknown, misspelled, removed or ignored.
import { distance } from 'fastest-levenshtein'
import { nearestName } from '../../src/base/nearest-name.ts'
import { splitList } from '../../src/base/split-list.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { connectorSettings } from '../config/connector-settings.ts'
import { findReason } from '../config/ignored-settings.ts'
import { clientsOf } from '../config/override-validation.ts'
import { ownSettings } from '../config/plugin-settings.ts'
import { pluginMode } from '../config/worker-config.ts'
import { simpleName } from '../plugins/plugins.ts'
import {
  componentOf,
  lenientConfig,
  type CheckedConnector,
  type Component,
} from './checked-connector.ts'
import { hasPlaceholder } from './placeholders.ts'
import type { FindingKind } from './findings.ts'
import type { JarResult } from './jars/plugin-jars.ts'
import { usesRegistry } from './offline-plugins.ts'
import { javaSettings } from './java-rules.ts'
import { consequenceOf, hasValue, isFilter, isHarmless } from './setting-harm.ts'
import { isStub } from './stub-plugins.ts'
import { OVERRIDE } from './validation.ts'

const ALIAS_SETTINGS = { transform: ['type', 'predicate', 'negate'], predicate: ['type'] }
const GROUP_SETTINGS = ['include', 'exclude', 'partitions', 'replication.factor']
/** Settings of Confluent's registry client, whose values Kafkette does not validate. */
const REGISTRY_CLIENT =
  /^(?:schema\.registry\.(?:ssl|basic)|bearer\.auth|http|proxy|request\.header|rule|ssl|sasl)\./
const OF_REGISTRY = /^(?:schema\.registry|basic\.auth)\./
const PASSES_TO_DRIVER = /^io\.debezium\.connector\.(?:mysql|postgresql)\./

export function checkNames(connector: CheckedConnector): void {
  const { plugin, properties, transforms, predicates, findings } = connector
  const config = lenientConfig(plugin, properties)
  const decided = new Set<string>()
  for (const name of Object.keys(properties)) {
    const reason = findReason(config, name)
    const component = componentOf(connector, name)
    if (reason !== null) reportIgnored(connector, name, reason)
    else if (OVERRIDE.test(name)) checkOverrideName(connector, name)
    else if (name.startsWith('topic.creation.')) checkTopicCreationName(connector, name)
    else if (checkNameInJar(connector, component, name)) decided.add(name)
    else if (component.prefix !== '') checkComponentSetting(connector, component, name)
    else checkConnectorSetting(connector, name)
  }
  reportNotices(connector, componentOf(connector, ''), decided)
  for (const transform of transforms) reportNotices(connector, transform, decided)
  for (const { alias, setting } of predicates) {
    if (transforms.some(({ settings }) => settings.predicate?.trim() === alias)) continue
    findings.add('doubtful', setting, `no transform uses the predicate "${alias}"`)
  }
}

function reportIgnored(connector: CheckedConnector, name: string, reason: string): void {
  const { properties, converters, findings } = connector
  const [list = ''] = name.split('.')
  if (hasPlaceholder(properties[list])) return
  const converter = Object.values(converters).find(({ prefix }) => name.startsWith(prefix))
  const inherited = converter?.settings[name.slice(converter.prefix.length)]
  const kind = inherited === properties[name]?.trim() ? 'doubtful' : 'ignored'
  // A transform that uses an unlisted predicate has an error of its own.
  findings.add(kind, name, `${name} is ignored because ${reason}`, {
    isHarmless: list === 'predicates',
  })
}

/** Returns false if the jar cannot judge the name, so that Kafkette's own definitions must. */
function checkNameInJar(connector: CheckedConnector, component: Component, name: string): boolean {
  const { plugin, prefix, setting, settings } = component
  const { jars, findings } = connector
  const jar = jars.get(setting)
  const own = name.slice(prefix.length)
  if (jar === undefined || plugin === null || commonNames(component).includes(own)) return false

  const isOurs =
    !isStub(plugin) && (namesOf(component).includes(own) || knows(plugin, own, settings))
  if (isOurs && jar.isConverted === true) return false
  if (jar.names.has(own)) {
    const isUsed = isStub(plugin) || plugin.config.keys.has(own)
    if (!isUsed) findings.add('note', name, `the record checks may not reflect ${name}`)
    return true
  }
  // Many converters define no settings, and a plugin that did not load has none.
  if (jar.names.size === 0 && (!isStub(plugin) || jar.verdict === 'unknown')) return false

  // Plugins also read settings that they do not define, and pass whole prefixes to a client.
  const owner = `${simpleName(jar.className)} ${jar.version ?? ''}`.trim()
  const isRead = jar.hasConstant(own)
  const isPassedOn = !isFilter(own) && hasKnownPrefix(jar, own)
  if (isOurs && (isRead || (isPassedOn && !plugin.config.keys.has(own)))) return false

  const known = [...commonNames(component), ...jar.names]
  const intended = prefix === '' ? intendedName(connector, name, known) : nearestName(own, known)
  const nearest = intended === null ? null : prefix + intended
  const isTypo = nearest !== null && distance(nearest, name) <= 2
  if (isRead || (!isTypo && (isPassedOn || jar.names.size === 0))) {
    const message = `${name} was not validated: ${owner} does not define it, but may read it`
    findings.add('doubtful', name, message)
  } else reportUnknown(connector, name, owner, nearest)
  return true
}

function hasKnownPrefix(jar: JarResult, name: string): boolean {
  const prefixes = [...name.matchAll(/\./g)].map(({ index }) => name.slice(0, index + 1))
  // Debezium defines a name with a variable part as a regular expression.
  return prefixes.some(
    (each) => jar.hasConstant(each) || [...jar.names].some((known) => known.startsWith(`${each}(`)),
  )
}

function knows(plugin: AnyPlugin, name: string, settings: Properties): boolean {
  return 'knowsSetting' in plugin && plugin.knowsSetting?.(name, settings) === true
}

function checkConnectorSetting(connector: CheckedConnector, name: string): void {
  const { plugin, findings } = connector
  const common = connectorSettings[plugin.kind]
  const javaKeys = javaSettings(plugin.className).keys
  if (common.keys.has(name) || javaKeys.has(name)) return
  if (isStub(plugin)) {
    // The plugin may have a setting with a similar name.
    const near = [...common.keys.keys()].find(
      (each) => each.length > 8 && distance(each, name) <= 2,
    )
    if (near !== undefined) findings.add('doubtful', name, `${name} is similar to "${near}"`)
    return
  }
  const isKnown = plugin.config.keys.has(name) || plugin.knowsSetting?.(name, connector.properties)
  if (isKnown === true || name === 'task.isolation') return
  const other = plugin.kind === 'sink' ? 'source' : 'sink'
  if (connectorSettings[other].keys.has(name)) {
    // Without errors.tolerance=all, no record would go to a dead letter queue.
    const skipsRecords = connector.properties['errors.tolerance']?.trim().toLowerCase() === 'all'
    findings.add('ignored', name, `${name} is ignored because it applies only to ${other}s`, {
      isHarmless: name.startsWith('errors.deadletterqueue.') && !skipsRecords,
    })
    return
  }
  const known = [...common.keys.keys(), ...plugin.config.keys.keys(), ...javaKeys.keys()]
  const suggestion = intendedName(connector, name, known)
  if (
    suggestion === null &&
    name.startsWith('database.') &&
    PASSES_TO_DRIVER.test(plugin.className)
  ) {
    findings.add(
      'unchecked',
      name,
      `${name} was not checked: Debezium does not have it, and passes it to the JDBC driver`,
    )
  } else reportUnknown(connector, name, simpleName(plugin.className), suggestion)
}

/** Returns the setting that was probably meant, even if its prefix is missing or misspelled. */
function intendedName(
  connector: CheckedConnector,
  name: string,
  known: readonly string[],
): string | null {
  const { plugin, converters, transforms, predicates } = connector
  const prefixed = [...Object.values(converters), ...transforms, ...predicates].flatMap((each) =>
    namesOf(each).map((own) => each.prefix + own),
  )
  const [, client = plugin.kind === 'sink' ? 'consumer' : 'producer', rest = name] =
    /^(producer|consumer|admin)\.(?:over\w*\.)?(.+)$/.exec(name) ?? []
  const override = javaSettings(client).keys.has(rest) ? `${client}.override.${rest}` : null
  if (override !== null && rest !== name) return override
  if (/^schemas?\./.test(name) && prefixed.includes(`value.converter.${name}`))
    return `value.converter.${name}`
  const nearest = nearestName(name, [...known, ...prefixed])
  const edits = nearest === null ? Infinity : distance(nearest.toLowerCase(), name.toLowerCase())
  if (edits <= 2) return nearest
  return override ?? (edits <= Math.max(3, name.length / 5) ? nearest : null)
}

/** The settings that the worker defines for this kind of plugin. */
function commonNames({ plugin }: Component): readonly string[] {
  const kind = plugin?.kind
  if (kind === 'source' || kind === 'sink') return [...connectorSettings[kind].keys.keys()]
  return kind === 'transform' || kind === 'predicate' ? ALIAS_SETTINGS[kind] : []
}

function namesOf(component: Component): readonly string[] {
  const { plugin } = component
  if (plugin === null) return ['type']
  const javaNames = javaSettings(plugin.className).keys.keys()
  return [...commonNames(component), ...ownSettings(plugin).map(({ name }) => name), ...javaNames]
}

function checkComponentSetting(
  connector: CheckedConnector,
  component: Component,
  name: string,
): void {
  const { plugin, prefix } = component
  const own = name.slice(prefix.length)
  const known = namesOf(component)
  if (
    known.includes(own) ||
    (plugin?.kind === 'transform' && knows(plugin, own, component.settings))
  )
    return
  const nearest = nearestName(own, known)
  if (plugin === null || isStub(plugin)) {
    if (plugin === null && nearest !== null)
      reportUnknown(connector, name, 'Connect', prefix + nearest)
    return
  }
  const owner = simpleName(plugin.className)
  const isOfOtherConverter =
    (/^schemas?\.enabled?$/.test(own) && !known.includes('schemas.enable')) ||
    (OF_REGISTRY.test(own) && !usesRegistry(component))
  if (isOfOtherConverter && plugin.kind === 'converter') {
    connector.findings.add('doubtful', name, `${name} has no effect on ${owner}`)
  } else if (!usesRegistry(component) || !REGISTRY_CLIENT.test(own)) {
    reportUnknown(connector, name, owner, nearest === null ? null : prefix + nearest)
  }
}

function checkOverrideName(connector: CheckedConnector, name: string): void {
  const { plugin, properties, worker, findings } = connector
  const [, client = '', own = ''] = OVERRIDE.exec(name) ?? []
  const { keys } = javaSettings(client)
  const used: readonly string[] = clientsOf(plugin, properties, worker.distributed.isExactlyOnce)
  // The worker also uses an admin client to read and alter offsets.
  if (client !== 'admin' && !used.includes(client)) {
    // Credentials and addresses were probably meant for the client that the connector does have.
    const other = client === 'producer' ? 'consumer' : 'producer'
    const isMisplaced =
      javaSettings(other).keys.has(own) && !(`${other}.override.${own}` in properties)
    findings.add(
      'ignored',
      name,
      `${name} is ignored because this ${plugin.kind} has no ${client}`,
      { isHarmless: !isMisplaced },
    )
  } else if (!keys.has(own)) {
    const nearest = nearestName(own, keys.keys())
    const suggestion = nearest === null ? null : `${client}.override.${nearest}`
    reportUnknown(connector, name, `Kafka's ${client} client`, suggestion)
  }
}

function checkTopicCreationName(connector: CheckedConnector, name: string): void {
  const { plugin, properties, findings } = connector
  const groups = ['default', ...splitList(properties['topic.creation.groups'])]
  const prefix = groups
    .map((each) => `topic.creation.${each}.`)
    .find((each) => name.startsWith(each))
  if (plugin.kind === 'sink') {
    findings.add('ignored', name, `${name} is ignored because it applies only to sources`, {
      isHarmless: true,
    })
  } else if (name === 'topic.creation.enable') {
    findings.add(
      'doubtful',
      name,
      `${name} is a worker setting; in a connector it only makes topic.creation.default.partitions and .replication.factor required`,
    )
  } else if (prefix !== undefined) {
    const known = [...GROUP_SETTINGS, ...javaSettings('topic').keys.keys()]
    const own = name.slice(prefix.length)
    const nearest = nearestName(own, known)
    if (nearest !== own)
      reportUnknown(connector, name, 'a topic', nearest === null ? null : prefix + nearest)
  } else if (name !== 'topic.creation.groups' && !groups.some(hasPlaceholder)) {
    const message = `${name} is ignored because its group is not listed in "topic.creation.groups"`
    findings.add('ignored', name, message)
  }
}

function reportUnknown(
  connector: CheckedConnector,
  name: string,
  owner: string,
  suggestion: string | null,
): void {
  const { findings, properties } = connector
  const component = componentOf(connector, name)
  const message = `${name} is not a setting of ${owner}`
  if (suggestion === null) {
    findings.add('unknown', name, message, {
      isHarmless: isHarmless(component, name.slice(component.prefix.length)),
    })
    return
  }

  const target = componentOf(connector, suggestion)
  findings.add('misspelled', name, `${message} (did you mean "${suggestion}"?)`, {
    suggestion,
    isHarmless: hasValue(target, suggestion.slice(target.prefix.length), properties[name] ?? ''),
  })
}

/** Reports the warnings that the plugin would log, except for the settings in `decided`. */
function reportNotices(
  { worker, findings, redactor }: CheckedConnector,
  component: Component,
  decided: ReadonlySet<string>,
): void {
  const { plugin, prefix, setting, settings } = component
  if (plugin === null) return

  const notices = plugin.notices?.(settings, pluginMode(worker.config)) ?? []
  for (const { kind, inOriginal, name, message } of notices) {
    if (name === null) findings.add('doubtful', setting, redactor.redact(message))
    if (name === null || decided.has(prefix + name)) continue

    const harmless = isHarmless(component, name)
    const add = (as: FindingKind, text = prefix + message): void =>
      findings.add(as, prefix + name, text, { isHarmless: harmless })
    if (kind === 'removed' || inOriginal === 'removed') {
      const isExposing = !harmless && isFilter(name)
      add(
        'removed',
        prefix +
          message +
          (isExposing ? `. Production ignores the filter${consequenceOf(name)}` : ''),
      )
    } else if (/^database\.history\b/.test(name)) {
      const renamed = `${name} has no effect. Debezium 2.0 renamed database.history to schema.history.internal`
      add('removed', inOriginal === 'ignored' ? message : renamed)
    } else if (kind === 'doubtful' || plugin.config.keys.has(name)) add('doubtful')
    else if (inOriginal === 'ignored') add('ignored')
    else if (!javaSettings(plugin.className).keys.has(name)) {
      add('note', `${prefix}${name}: the value was not checked, because Kafkette does not use it`)
    }
  }
}
