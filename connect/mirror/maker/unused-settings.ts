// Apache ignores a key of mm2.properties silently if it is misspelled or at the wrong level.
import { isProviderSetting } from '../../../src/base/config-references.ts'
import { nearestName } from '../../../src/base/nearest-name.ts'
import { listedNames, settingRowOf } from '../../../src/base/setting-support.ts'
import { clientConfigDefs } from '../../../src/client/index.ts'
import type { Properties } from '../../api/plugin-types.ts'
import type { WorkerEvent } from '../../common/worker-event.ts'
import { connectorSettings } from '../../config/connector-settings.ts'
import { DISTRIBUTED_CONFIG } from '../../config/worker-settings.ts'
import { removedNameWarnings } from '../settings.ts'
import {
  CLIENT_KINDS,
  isConnectionSetting,
  SHARED_CONNECTOR_NAMES,
  WORKER_PREFIXES,
} from './flow-configs.ts'
import {
  booleanSetting,
  clusterAliases,
  flowName,
  isTrue,
  leadingAlias,
  parseFlowKey,
  type ClusterPair,
} from './flows.ts'
import { INTERNAL_REST, isRestSetting, REST_NAMES } from './internal-rest.ts'
import { checkMirrorRestriction, findUnusedSecurity } from './mirror-restrictions.ts'

export interface UnusedSetting {
  readonly kind: 'setting.unknown' | 'setting.ignored'
  readonly message: string
}

/** The settings of plugins and topics, which the worker or the broker validates. */
const WORKER_FAMILY = /^((key|value|header)\.converter|(config|offset|status)\.storage)\./
const CONNECTOR_FAMILY = /^(transforms|predicates|topic\.creation|(key|value|header)\.converter)\./
const FLOW_CLIENT =
  /^(?:(?:source|target)\.)?(producer|consumer|admin|cluster)\.(?:override\.)?(.+)/
const CLUSTER_CLIENT = /^(producer|consumer|admin)\.(.+)/

const securityNames = listedNames('worker').filter(isConnectionSetting)
const clientNames = (kind: (typeof CLIENT_KINDS)[number]): readonly string[] => [
  ...clientConfigDefs[kind].keys.keys(),
  ...securityNames,
]
const ANY_CLIENT = new Set(CLIENT_KINDS.flatMap(clientNames))
const PREFIXED_CLIENT = new Set(
  CLIENT_KINDS.flatMap((kind) => clientNames(kind).map((name) => `${kind}.${name}`)),
)
const WORKER = new Set(
  [...DISTRIBUTED_CONFIG.keys.keys()].filter(
    (name) =>
      !isRestSetting(name) && name !== 'admin.listeners' && name !== 'rest.extension.classes',
  ),
)
const CLUSTER = new Set([...WORKER, ...ANY_CLIENT, ...PREFIXED_CLIENT])
const FLOW = new Set([
  ...SHARED_CONNECTOR_NAMES,
  ...[...connectorSettings.source.keys.keys()].filter(
    (name) => name !== 'name' && name !== 'connector.class',
  ),
  'task.isolation',
])
const TOP = new Set([
  'clusters',
  'plugin.path',
  INTERNAL_REST,
  ...REST_NAMES,
  ...SHARED_CONNECTOR_NAMES,
  ...[...ANY_CLIENT].filter(isConnectionSetting),
  ...[...WORKER].filter((name) => WORKER_PREFIXES.some((prefix) => name.startsWith(prefix))),
])

/**
 * Returns a warning for each key without effect, or throws `ConfigError` if ignoring it would weaken
 * security. The aliases must be valid.
 */
export function findUnusedSettings(properties: Properties): readonly UnusedSetting[] {
  const aliases = clusterAliases(properties)
  const [first = '', second = ''] = aliases
  const flows = Object.keys(properties).flatMap((key) => parseFlowKey(key, aliases)?.flow ?? [])
  const isEnabled = (flow: ClusterPair): boolean =>
    isTrue(properties[`${flowName(flow)}.enabled`] ?? properties['enabled'])
  // Suggestions refer to a flow that the file uses.
  const example = flows.find(isEnabled) ?? { source: first, target: second }
  const found = Object.keys(properties).flatMap((key) => {
    checkMirrorRestriction(key, properties, aliases)
    const removed = removedNameWarnings({ [key]: '' })
    if (removed.length > 0) return removed.map(ignored)
    const inFlow = parseFlowKey(key, aliases)
    if (inFlow !== null) return checkFlowKey(key, inFlow.name, inFlow.flow) ?? []
    const alias = leadingAlias(key, aliases)
    if (isUnsupportedSecuritySetting(key.slice(alias === null ? 0 : alias.length + 1))) return []
    if (alias === null || TOP.has(key)) return checkTopKey(key, example, properties) ?? []
    const flow = flows.find((each) => isEnabled(each) && [each.source, each.target].includes(alias))
    return checkClusterKey(key, alias, flow ?? example) ?? []
  })
  return [
    ...found,
    ...findUnusedSecurity(properties, aliases).map(ignored),
    ...findForgottenFlows(
      properties,
      aliases,
      flows.filter((flow) => !isEnabled(flow)),
    ),
  ]
}

/**
 * Whether the event is a worker's or connector's warning about an unknown setting. Those receive
 * settings that are meant for others, and do not know the keys as the file spells them.
 */
export function isCoveredByFileCheck({ kind, setting = '' }: WorkerEvent): boolean {
  return kind === 'setting.unknown' && !/^(transforms|predicates)\./.test(setting)
}

function checkTopKey(
  key: string,
  example: ClusterPair,
  properties: Properties,
): UnusedSetting | null {
  if (isRestSetting(key) && !booleanSetting(properties, INTERNAL_REST, false)) {
    return ignored(`${key} has no effect without ${INTERNAL_REST}=true`)
  }
  const isFamily = WORKER_FAMILY.test(key) || isProviderSetting(key) || isRestSetting(key)
  if (TOP.has(key) || isFamily) return null
  if (key === 'name' || key === 'connector.class') {
    return ignored(`${key} has no effect: every flow runs the same three connectors`)
  }
  if (CLUSTER.has(key)) {
    const scoped = clientScoped(key)
    const name = `${scoped.startsWith('consumer.') ? example.source : example.target}.${scoped}`
    return ignored(`${key} has no effect at the top level. Set it for a cluster, as in ${name}`)
  }
  if (isFlowSetting(key)) {
    const name = `${flowName(example)}.${key}`
    return ignored(`${key} has no effect at the top level. Set it for a flow, as in ${name}`)
  }
  const [, alias] = /^(.+)\.bootstrap\.servers$/.exec(key) ?? []
  if (alias !== undefined)
    return ignored(`${key} has no effect: "${alias}" is not listed in clusters`)
  const prefixed = clusterAliases(properties).flatMap((source, _, aliases) => [
    ...[...CLUSTER].map((name) => `${source}.${name}`),
    ...aliases
      .filter((target) => target !== source)
      .flatMap((target) => [...FLOW].map((name) => `${flowName({ source, target })}.${name}`)),
  ])
  return unknown(key, '', [...TOP, ...prefixed])
}

function checkClusterKey(key: string, alias: string, example: ClusterPair): UnusedSetting | null {
  const name = key.slice(alias.length + 1)
  if (clientScoped(name) !== name) {
    const text = `${key} does not apply to mirrored records. Name the client, as in ${alias}.${clientScoped(name)}`
    return ignored(text)
  }
  if (CLUSTER.has(name) || WORKER_FAMILY.test(name) || isProviderSetting(name)) return null
  if (isRestSetting(name) || name === INTERNAL_REST) return atTopLevel(key, name)
  if (FLOW.has(name)) {
    const text = `${key} has no effect: ${name} is a connector setting. Set it at the top level or for a flow, as in ${flowName(example)}.${name}`
    return ignored(text)
  }
  return unknown(key, `${alias}.`, CLUSTER_CLIENT.test(name) ? PREFIXED_CLIENT : CLUSTER)
}

function checkFlowKey(key: string, name: string, flow: ClusterPair): UnusedSetting | null {
  if (/^(target\.)?producer\.(?!override\.)/.test(name) && isFlowSetting(name)) {
    const setting = name.slice(name.indexOf('producer.') + 'producer.'.length)
    if (setting === 'client.id' || isConnectionSetting(setting)) return null
    const text = `${key} does not apply to mirrored records, which the worker's producer writes. Set ${flowName(flow)}.producer.override.${setting}`
    return ignored(text)
  }
  if (isFlowSetting(name)) return null
  if (isConnectionSetting(name)) {
    return ignored(`${key} has no effect. Set it for a cluster, as in ${flow.source}.${name}`)
  }
  if (isRestSetting(name) || name === INTERNAL_REST) return atTopLevel(key, name)
  if (clientScoped(name) !== name) {
    const scoped = clientScoped(name).replace(/^producer/, 'producer.override')
    return ignored(`${key} has no effect. Name the client, as in ${flowName(flow)}.${scoped}`)
  }
  if (CLUSTER.has(name) || WORKER_FAMILY.test(name)) {
    const text = `${key} has no effect: ${name} is a worker setting. Set it for the target cluster, as in ${flow.target}.${name}`
    return ignored(text)
  }
  const [, kind, setting] = FLOW_CLIENT.exec(name) ?? []
  if (setting === undefined) return unknown(key, `${flowName(flow)}.`, FLOW)
  return unknown(key, key.slice(0, -setting.length), namesOfClient(kind))
}

/** A flow that has settings and no `enabled` key was probably meant to run. */
function findForgottenFlows(
  properties: Properties,
  aliases: readonly string[],
  disabled: readonly ClusterPair[],
): readonly UnusedSetting[] {
  const forgotten = Object.keys(properties).flatMap((key) => {
    const found = parseFlowKey(key, aliases)
    if (found === null || found.name.includes('heartbeats')) return []
    const name = flowName(found.flow)
    const isOff = disabled.some((flow) => flowName(flow) === name)
    return isOff && properties[`${name}.enabled`] === undefined ? [name] : []
  })
  return [...new Set(forgotten)].map((name) =>
    ignored(`The settings of ${name} have no effect without ${name}.enabled=true`),
  )
}

/** The workers and connectors report these, with the reason. */
function isUnsupportedSecuritySetting(name: string): boolean {
  return isConnectionSetting(name) && settingRowOf('worker', name)?.support === 'unsupported'
}

/** Adds the prefix that a setting needs if only consumers or only producers have it. */
function clientScoped(name: string): string {
  if (WORKER.has(name) || isConnectionSetting(name)) return name
  const kind = CLIENT_KINDS.find((each) => clientConfigDefs[each].keys.has(name))
  return kind === undefined ? name : `${kind}.${name}`
}

function isFlowSetting(name: string): boolean {
  if (FLOW.has(name) || CONNECTOR_FAMILY.test(name)) return true
  const [, kind, setting] = FLOW_CLIENT.exec(name) ?? []
  return setting !== undefined && namesOfClient(kind).includes(setting)
}

function namesOfClient(kind: string | undefined): readonly string[] {
  return clientNames(CLIENT_KINDS.find((each) => each === kind) ?? 'admin')
}

function atTopLevel(key: string, name: string): UnusedSetting {
  return ignored(`${key} has no effect. Set ${name} at the top level`)
}

function ignored(message: string): UnusedSetting {
  return { kind: 'setting.ignored', message }
}

function unknown(key: string, prefix: string, known: Iterable<string>): UnusedSetting {
  const nearest = nearestName(key.slice(prefix.length), known)
  const suggestion = nearest === null ? '' : ` (did you mean "${prefix}${nearest}"?)`
  return { kind: 'setting.unknown', message: `unknown setting "${key}"${suggestion}` }
}
