// Runs the worker's validation, and then the checks that a task performs when it starts.
import { splitList } from '../../src/base/split-list.ts'
import { problemFromError } from '../api/problem-kind.ts'
import { ConfigError, type ConfigProblem } from '../../src/base/errors.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { clientsOf } from '../config/override-validation.ts'
import { runValidation } from '../config/validate-connector.ts'
import { pluginMode } from '../config/worker-config.ts'
import { creationGroups } from '../runtime/source/topic-creation.ts'
import { closeConverters } from '../runtime/task-plugins.ts'
import {
  componentOf,
  CONVERTERS,
  type CheckedConnector,
  type Component,
} from './checked-connector.ts'
import { findSubstitute, hasPlaceholder } from './placeholders.ts'
import { createOfflinePlugins, NEUTRAL_CONVERTERS } from './offline-plugins.ts'
import { javaProblem, javaSettings } from './java-rules.ts'
import { reportError } from './reported-errors.ts'

export const OVERRIDE = /^(producer|consumer|admin)\.override\.(.+)$/

const NUMBER_TYPE = /^(?:int|short|long)$/

export async function validate(connector: CheckedConnector): Promise<void> {
  const { plugin, properties } = connector
  // The worker stops at the first override of the wrong type, so we check overrides one by one.
  const usable = Object.entries(properties).filter(
    ([name, text]) => checkOverride(connector, name, text) && !isUnknownNumber(plugin, name, text),
  )
  try {
    const errors = await findErrors(connector, usable)
    for (const [name, error] of errors) reportError(connector, 'invalid', name, error)
    await checkCombinations(connector, usable, errors)
  } catch (error) {
    reportError(connector, 'invalid', null, problemFromError(error))
    return
  }
  checkJavaRules(connector, componentOf(connector, ''))
  for (const transform of connector.transforms) checkJavaRules(connector, transform)
  checkWhiteSpace(connector)
  checkDebeziumNames(connector)
  checkTopicCreation(connector)
  for (const name of CONVERTERS) {
    const { [name]: _, ...others } = NEUTRAL_CONVERTERS
    instantiate(connector, connector.converters[name], { ...others, transforms: '' })
  }
  for (const transform of connector.transforms) {
    instantiate(connector, transform, { ...NEUTRAL_CONVERTERS, transforms: transform.alias })
  }
}

type Entries = readonly (readonly [name: string, text: string])[]

/** Keeps only each setting's first error. Later ones, such as "null is not valid", follow from it. */
async function findErrors(
  { worker, plugins }: CheckedConnector,
  settings: Entries,
): Promise<ReadonlyMap<string, ConfigProblem>> {
  const context = { worker: worker.config, plugins, distributed: worker.distributed }
  const { problems } = await runValidation(Object.fromEntries(settings), context)

  const first = new Map<string, ConfigProblem>()
  for (const problem of problems) {
    if (!first.has(problem.name)) first.set(problem.name, problem)
  }
  return first
}

/**
 * A plugin checks combinations of settings only if each is valid. If it has rejected a value that
 * production may accept, this validates the other settings with a substitute for that value.
 */
async function checkCombinations(
  connector: CheckedConnector,
  settings: Entries,
  earlier: ReadonlyMap<string, ConfigProblem>,
): Promise<void> {
  const { plugin, findings, redactor } = connector
  const { config } = plugin
  if (connector.overruled.has(plugin.className)) return
  if (findings.has(({ kind }) => kind === 'invalid')) return
  const open = settings
    .filter(([name]) => earlier.has(name) && config.keys.has(name))
    .flatMap(([name, text]) => (config.problemWith(name, text) === null ? [] : name))
  if (open.length === 0) return
  const substituted = settings.flatMap(([name, text]): Entries => {
    if (!open.includes(name)) return [[name, text]]
    const substitute = findSubstitute(config, name)
    return substitute === undefined ? [] : [[name, substitute]]
  })
  const reason = `was not checked, because it may depend on ${open.join(' and ')}`
  for (const [name, error] of await findErrors(connector, substituted)) {
    if (open.includes(name) && !substituted.some(([each]) => each === name)) {
      findings.add('unchecked', 'connector.class', `the combination of settings ${reason}`)
    } else if (!earlier.has(name) && !hasPlaceholder(connector.properties[name])) {
      const message = `${name} ${reason}. With a substitute value: ${redactor.redact(error.message)}`
      findings.add('unchecked', name, message)
    }
  }
}

function checkJavaRules(
  connector: CheckedConnector,
  { plugin, prefix, settings }: Component,
): void {
  const { findings, worker } = connector
  for (const [name, text] of Object.entries(settings)) {
    // A Java plugin may accept more names than the choices that it recommends.
    if (plugin === null || plugin.config.keys.get(name)?.type === 'string') continue
    const problem = javaProblem(plugin.className, name, text)
    if (
      problem === null ||
      findings.has(({ kind, setting }) => kind === 'invalid' && setting === prefix + name)
    )
      continue
    reportError(
      connector,
      pluginMode(worker.config).strict ? 'invalid' : 'doubtful',
      prefix + name,
      problem,
    )
  }
}

/** An unresolved number is validated with its default, so that combinations are still checked. */
function isUnknownNumber({ config }: AnyPlugin, name: string, text: string): boolean {
  const { type = '', defaultValue } = config.keys.get(name) ?? {}
  return NUMBER_TYPE.test(type) && defaultValue !== undefined && hasPlaceholder(text)
}

/** Returns false for a client override whose value is invalid or not known. */
function checkOverride(connector: CheckedConnector, name: string, text: string): boolean {
  const [, client, own = ''] = OVERRIDE.exec(name) ?? []
  if (client === undefined) return true
  const { plugin, properties, worker } = connector
  const used: readonly string[] = clientsOf(plugin, properties, worker.distributed.isExactlyOnce)
  if (!used.includes(client)) return true
  const problem = javaProblem(client, own, text)
  if (problem !== null) {
    // Validation parses an override, but only the client applies the validator.
    const isParsed = problem.kind !== 'wrong-type'
    reportError(connector, isParsed ? 'task-fails' : 'invalid', name, problem)
    return isParsed
  }
  const type = clientConfigDefs[client as 'producer'].keys.get(own)?.type ?? 'string'
  return !hasPlaceholder(text) || type === 'string' || type === 'password'
}

/** Kafka trims most values. Java's class loader and Debezium get them as they are written. */
function checkWhiteSpace({ plugin, properties, worker, findings, jars }: CheckedConnector): void {
  const isDebezium = plugin.kind === 'source' && plugin.className.startsWith('io.debezium.')
  const javaKeys = javaSettings(plugin.className).keys
  for (const [name, text] of Object.entries(properties)) {
    if (text.trim() === text || text.trim() === '') continue
    const { type = '' } = plugin.config.keys.get(name) ?? javaKeys.get(name) ?? {}
    const isRejected =
      /^(?:connector\.class|\w+\.converter)$/.test(name) ||
      (isDebezium &&
        !jars.has('connector.class') &&
        (NUMBER_TYPE.test(type) || /^(?:topic\.prefix|slot\.name)$/.test(name)))
    const message = `${name} starts or ends with white space, which`
    if (
      isRejected &&
      !findings.has(({ kind, setting }) => kind === 'invalid' && setting === name)
    ) {
      findings.add(
        pluginMode(worker.config).strict ? 'invalid' : 'doubtful',
        name,
        `${message} the Java worker rejects`,
      )
    } else if (isDebezium && /^database\.(?:user|password|dbname)$/.test(name)) {
      findings.add('doubtful', name, `${message} Debezium sends to the database`)
    }
  }
}

function checkDebeziumNames({ plugin, properties, findings }: CheckedConnector): void {
  if (!plugin.className.startsWith('io.debezium.')) return
  const { 'mongodb.connection.string': uri = '', 'signal.data.collection': tables = '' } =
    properties
  // Only the server can tell whether it is a sharded cluster, which needs no such option.
  if (uri.trim().startsWith('mongodb:') && !/[?&]replicaSet=/i.test(uri) && !hasPlaceholder(uri)) {
    const name = 'mongodb.connection.string'
    findings.add(
      'doubtful',
      name,
      `${name} has no replicaSet option, which Debezium requires for a replica set`,
    )
  }
  if (
    !hasPlaceholder(tables) &&
    splitList(tables).some((table) => /^[^"'`[]*[^\s.]\s+[^\s.]/.test(table))
  ) {
    const name = 'signal.data.collection'
    findings.add('invalid', name, `${name} has a name with white space, which must be quoted`)
  }
}

function checkTopicCreation(connector: CheckedConnector): void {
  const { plugin, properties, worker } = connector
  if (plugin.kind !== 'source' || !worker.config.config.boolean('topic.creation.enable')) return
  for (const [name, text] of Object.entries(properties)) {
    const problem = javaProblem(
      'topic',
      /^topic\.creation\.[^.]+\.(.+)/.exec(name)?.[1] ?? '',
      text,
    )
    if (problem !== null) reportError(connector, 'task-fails', name, problem)
  }
  try {
    creationGroups(properties)
  } catch (error) {
    reportError(connector, 'task-fails', settingOf(error), problemFromError(error))
  }
}

/** Creates one converter or transform. `changes` must remove the others from the settings. */
function instantiate(connector: CheckedConnector, component: Component, changes: Properties): void {
  const { setting, prefix, plugin, settings } = component
  const { findings, predicates, redactor } = connector
  const predicate = predicates.find(({ alias }) => alias === settings.predicate?.trim())
  const involved = predicate === undefined ? [component] : [component, predicate]
  const isRejected = involved.some((each) =>
    findings.has(
      ({ kind, setting: name }) => kind === 'invalid' && `${name}.`.startsWith(each.prefix),
    ),
  )
  if (plugin === null || isRejected) return

  const warn = (message: string): void =>
    findings.add('doubtful', setting, redactor.redact(message))
  // `checkNames` reports the notices, each at the line of its setting.
  const options = { warn, registry: 'unused', omitsNotices: true }
  try {
    const created = createOfflinePlugins(connector, changes, options)
    closeConverters(created)
    for (const { instance } of created.transforms) instance.close?.()
  } catch (error) {
    const problem = problemFromError(error)
    const own = Object.keys(settings).find((name) => prefix + name === settingOf(error))
    if (
      own !== undefined ||
      !involved.some((each) => Object.values(each.settings).some(hasPlaceholder))
    ) {
      reportError(connector, 'task-fails', own === undefined ? setting : prefix + own, problem)
    } else if (!involved.some(rejectsPlaceholder)) {
      const text = `${setting} was not checked, because a value that is not known may cause this error: ${redactor.redact(problem.message)}`
      findings.add('unchecked', setting, text)
    }
  }
}

function settingOf(error: unknown): string | null {
  return error instanceof ConfigError ? (error.setting ?? null) : null
}

function rejectsPlaceholder({ plugin, settings }: Component): boolean {
  return Object.entries(settings).some(
    ([name, text]) =>
      hasPlaceholder(text) &&
      plugin?.config.keys.has(name) === true &&
      plugin.config.problemWith(name, text) !== null,
  )
}
