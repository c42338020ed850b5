// Finds the settings that are unknown, misspelled, removed or ignored.
import { distance } from 'fastest-levenshtein'
import { nearestName } from '../../src/base/nearest-name.ts'
import { connectorSettings } from '../config/connector-settings.ts'
import { findReason } from '../config/ignored-settings.ts'
import { clientsOf } from '../config/override-validation.ts'
import { ownSettings } from '../config/plugin-settings.ts'
import { pluginMode } from '../config/worker-config.ts'
import { simpleName } from '../plugins/plugins.ts'
import {
  componentOf,
  lenientConfig,
  listOf,
  type CheckedConnector,
  type Component,
} from './checked-connector.ts'
import { hasPlaceholder } from './placeholders.ts'
import type { FindingKind } from './findings.ts'
import { usesRegistry } from './offline-plugins.ts'
import { originalSettings } from './original-rules.ts'
import { isStandIn } from './stand-ins.ts'
import { OVERRIDE } from './validation.ts'

const ALIAS_SETTINGS = { transform: ['type', 'predicate', 'negate'], predicate: ['type'] }
const GROUP_SETTINGS = ['include', 'exclude', 'partitions', 'replication.factor']
/** Settings of Confluent's registry client, whose values Kafkette does not validate. */
const REGISTRY_CLIENT =
  /^(?:schema\.registry\.(?:ssl|basic)|bearer\.auth|http|proxy|request\.header|rule|ssl|sasl)\./
const PASSES_TO_DRIVER = /^io\.debezium\.connector\.(?:mysql|postgresql)\./

export function checkNames(connector: CheckedConnector): void {
  const { plugin, properties, transforms, predicates, findings } = connector
  const config = lenientConfig(plugin, properties)
  for (const name of Object.keys(properties)) {
    const reason = findReason(config, name)
    const component = componentOf(connector, name)
    if (reason !== null) reportIgnored(connector, name, reason)
    else if (component.prefix !== '') checkComponentSetting(connector, component, name)
    else if (OVERRIDE.test(name)) checkOverrideName(connector, name)
    else if (name.startsWith('topic.creation.')) checkTopicCreationName(connector, name)
    else checkConnectorSetting(connector, name)
  }
  reportNotices(connector, componentOf(connector, ''))
  for (const transform of transforms) reportNotices(connector, transform)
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
  findings.add(kind, name, `${name} is ignored because ${reason}`)
}

function checkConnectorSetting(connector: CheckedConnector, name: string): void {
  const { plugin, findings } = connector
  const common = connectorSettings[plugin.kind]
  const original = originalSettings(plugin.className).keys
  if (common.keys.has(name) || original.has(name)) return
  if (isStandIn(plugin)) {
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
    findings.add('ignored', name, `${name} is ignored because it applies only to ${other}s`)
    return
  }
  const known = [...common.keys.keys(), ...plugin.config.keys.keys(), ...original.keys()]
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

/** Also considers a missing or misspelled prefix. */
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
  const override = originalSettings(client).keys.has(rest) ? `${client}.override.${rest}` : null
  if (override !== null && rest !== name) return override
  if (/^schemas?\./.test(name) && prefixed.includes(`value.converter.${name}`))
    return `value.converter.${name}`
  const nearest = nearestName(name, [...known, ...prefixed])
  const edits = nearest === null ? Infinity : distance(nearest.toLowerCase(), name.toLowerCase())
  if (edits <= 2) return nearest
  return override ?? (edits <= Math.max(3, name.length / 5) ? nearest : null)
}

function namesOf({ plugin }: Component): readonly string[] {
  if (plugin === null) return ['type']
  const common =
    plugin.kind === 'transform' || plugin.kind === 'predicate' ? ALIAS_SETTINGS[plugin.kind] : []
  const original = originalSettings(plugin.className).keys.keys()
  return [...common, ...ownSettings(plugin).map(({ name }) => name), ...original]
}

function checkComponentSetting(
  connector: CheckedConnector,
  component: Component,
  name: string,
): void {
  const { plugin, prefix } = component
  const own = name.slice(prefix.length)
  const known = namesOf(component)
  if (known.includes(own) || (plugin?.kind === 'transform' && plugin.knowsSetting?.(own) === true))
    return
  const nearest = nearestName(own, known)
  if (plugin === null || isStandIn(plugin)) {
    if (plugin === null && nearest !== null)
      reportUnknown(connector, name, 'Connect', prefix + nearest)
    return
  }
  const owner = simpleName(plugin.className)
  if (/^(?:schemas\.enable|schema\.registry\.url)$/.test(own) && plugin.kind === 'converter') {
    connector.findings.add('doubtful', name, `${name} has no effect on ${owner}`)
  } else if (!usesRegistry(component) || !REGISTRY_CLIENT.test(own)) {
    reportUnknown(connector, name, owner, nearest === null ? null : prefix + nearest)
  }
}

function checkOverrideName(connector: CheckedConnector, name: string): void {
  const { plugin, properties, worker, findings } = connector
  const [, client = '', own = ''] = OVERRIDE.exec(name) ?? []
  const { keys } = originalSettings(client)
  const used: readonly string[] = clientsOf(plugin, properties, worker.distributed.isExactlyOnce)
  // The worker also uses an admin client to read and alter offsets.
  if (client !== 'admin' && !used.includes(client)) {
    findings.add('ignored', name, `${name} is ignored because this ${plugin.kind} has no ${client}`)
  } else if (!keys.has(own)) {
    const nearest = nearestName(own, keys.keys())
    const suggestion = nearest === null ? null : `${client}.override.${nearest}`
    reportUnknown(connector, name, `Kafka's ${client} client`, suggestion)
  }
}

function checkTopicCreationName(connector: CheckedConnector, name: string): void {
  const { plugin, properties, findings } = connector
  const groups = ['default', ...listOf(properties['topic.creation.groups'])]
  const prefix = groups
    .map((each) => `topic.creation.${each}.`)
    .find((each) => name.startsWith(each))
  if (plugin.kind === 'sink') {
    findings.add('ignored', name, `${name} is ignored because it applies only to sources`)
  } else if (name === 'topic.creation.enable') {
    findings.add(
      'doubtful',
      name,
      `${name} is a worker setting; in a connector it only makes topic.creation.default.partitions and .replication.factor required`,
    )
  } else if (prefix !== undefined) {
    const known = [...GROUP_SETTINGS, ...originalSettings('topic').keys.keys()]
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
  { findings }: CheckedConnector,
  name: string,
  owner: string,
  suggestion: string | null,
): void {
  const message = `${name} is not a setting of ${owner}`
  if (suggestion === null) findings.add('unknown', name, message)
  else
    findings.add('misspelled', name, `${message} (did you mean "${suggestion}"?)`, { suggestion })
}

/** Reports the warnings that the plugin would log when it starts. */
function reportNotices(
  { worker, findings, redactor }: CheckedConnector,
  { plugin, prefix, setting, settings }: Component,
): void {
  if (plugin === null) return
  const notices = plugin.notices?.(settings, pluginMode(worker.config)) ?? []
  for (const { kind, inOriginal, name, message } of notices) {
    const add = (as: FindingKind, text = prefix + message): void =>
      findings.add(as, prefix + name, text)
    if (name === null) findings.add('doubtful', setting, redactor.redact(message))
    else if (kind === 'removed' || inOriginal === 'removed') add('removed')
    else if (/^database\.history\b/.test(name)) {
      add(
        'removed',
        `${name} has no effect. Debezium 2.0 renamed database.history to schema.history.internal`,
      )
    } else if (kind === 'doubtful' || plugin.config.keys.has(name)) add('doubtful')
    else if (inOriginal === 'ignored') add('ignored')
    else if (!originalSettings(plugin.className).keys.has(name)) {
      add('note', `${prefix}${name}: the value was not checked, because Kafkette does not use it`)
    }
  }
}
