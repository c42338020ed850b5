// Runs the worker's validation, and then the checks that a task performs when it starts.
import { messageOf } from '../../src/base/errors.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { clientsOf } from '../config/override-validation.ts'
import { validateConnector } from '../config/validate-connector.ts'
import { pluginMode } from '../config/worker-config.ts'
import { creationGroups } from '../runtime/source/topic-creation.ts'
import { closeConverters } from '../runtime/task-plugins.ts'
import { CONVERTERS, type CheckedConnector, type Component } from './checked-connector.ts'
import { hasPlaceholder } from './placeholders.ts'
import type { FindingKind } from './findings.ts'
import { createOfflinePlugins, NEUTRAL_CONVERTERS } from './offline-plugins.ts'
import { originalProblem } from './original-rules.ts'

export const OVERRIDE = /^(producer|consumer|admin)\.override\.(.+)$/

/** Errors that say nothing about production: a limit of Kafkette, or a file that it cannot read. */
const LIMITATION =
  /\b(?:is|are) not (?:supported|implemented)\b|\bsupports only\b|\bOnly \w+ is supported|\bKafkette\b|\bENOENT\b|\b[Cc]annot (?:read|load)\b/
const OTHER_DATABASE = /^jdbc:(?!postgresql:|mysql:|mariadb:|sqlite:|oracle:thin:)\w+:/

export async function validate(connector: CheckedConnector): Promise<void> {
  const { worker, plugins, plugin, properties, findings } = connector
  const context = { worker: worker.config, plugins, distributed: worker.distributed }
  // The worker stops at the first override of the wrong type, so these are checked one by one.
  const usable = Object.entries(properties).filter(
    ([name, text]) => checkOverride(connector, name, text) && !isUnknownNumber(plugin, name, text),
  )
  try {
    const { configs } = await validateConnector(Object.fromEntries(usable), context)
    for (const { name, errors } of configs.map(({ value }) => value)) {
      // Further errors of a setting follow from the first, as in "null is not a valid value".
      const [error] = errors
      if (error !== undefined) report(connector, 'invalid', name, error)
    }
  } catch (error) {
    report(connector, 'invalid', null, messageOf(error))
    return
  }
  for (const { plugin: own, prefix, settings } of [
    { plugin, prefix: '', settings: properties },
    ...connector.transforms,
  ]) {
    for (const [name, text] of Object.entries(settings)) {
      const problem = originalProblem(own?.className ?? '', name, text)
      const isReported = findings.has(
        (each) => each.kind === 'invalid' && each.setting === prefix + name,
      )
      if (problem !== null && !isReported) report(connector, 'invalid', prefix + name, problem)
    }
  }
  for (const name of ['connector.class', ...CONVERTERS]) {
    const text = properties[name] ?? ''
    if (text.trim() === text || text.trim() === '') continue
    const message = `${name} has white space around the class name, so the Java worker cannot load the class`
    findings.add(pluginMode(worker.config).strict ? 'invalid' : 'doubtful', name, message)
  }
  checkReplicaSet(connector)
  checkTopicCreation(connector)
  for (const name of CONVERTERS) {
    const { [name]: _, ...others } = NEUTRAL_CONVERTERS
    instantiate(connector, connector.converters[name], { ...others, transforms: '' })
  }
  for (const transform of connector.transforms) {
    instantiate(connector, transform, { ...NEUTRAL_CONVERTERS, transforms: transform.alias })
  }
}

function report(
  { properties, findings, redactor }: CheckedConnector,
  kind: FindingKind,
  name: string | null,
  error: string,
): void {
  const text = name === null ? undefined : properties[name]
  // An alias that is a placeholder becomes part of the name.
  if (hasPlaceholder(text) || hasPlaceholder(name ?? '')) return
  const prefix = name === null || error.includes(name) ? '' : `${name}: `
  const message = prefix + redactor.redact(error)
  if (OTHER_DATABASE.test(text ?? '')) {
    findings.add('unchecked', name, `${name} was not checked: Kafkette has no dialect for it`)
  } else if (LIMITATION.test(error) && !/\brejects (?:it too|this configuration)\b/.test(error)) {
    findings.add('unchecked', name, `not checked, because Kafkette cannot run it here: ${message}`)
  } else findings.add(kind, name, message)
}

/** A plugin checks combinations of settings only if each is valid, so this one gets its default. */
function isUnknownNumber({ config }: AnyPlugin, name: string, text: string): boolean {
  const { type = '', defaultValue } = config.keys.get(name) ?? {}
  return /^(?:int|short|long)$/.test(type) && defaultValue !== undefined && hasPlaceholder(text)
}

/** Returns false for a client override whose value is invalid or not known. */
function checkOverride(connector: CheckedConnector, name: string, text: string): boolean {
  const [, client, own = ''] = OVERRIDE.exec(name) ?? []
  const { plugin, properties, worker } = connector
  const used: readonly string[] = clientsOf(plugin, properties, worker.distributed.isExactlyOnce)
  if (client === undefined || !used.includes(client)) return true
  const problem = originalProblem(client, own, text)
  if (problem !== null) {
    // Validation parses an override, but only the client applies the validator.
    const isParsed = !/Not a number|Expected value to be/.test(problem)
    report(connector, isParsed ? 'task-fails' : 'invalid', name, problem)
    return isParsed
  }
  const type = clientConfigDefs[client as 'producer'].keys.get(own)?.type ?? 'string'
  return !hasPlaceholder(text) || type === 'string' || type === 'password'
}

/** Only the server can tell whether it is a sharded cluster, which needs no such option. */
function checkReplicaSet({ properties, findings }: CheckedConnector): void {
  const name = 'mongodb.connection.string'
  const text = properties[name]?.trim() ?? ''
  if (!text.startsWith('mongodb:') || /[?&]replicaSet=/i.test(text) || hasPlaceholder(text)) return
  findings.add(
    'doubtful',
    name,
    `${name} has no replicaSet option, which Debezium requires for a replica set`,
  )
}

function checkTopicCreation(connector: CheckedConnector): void {
  const { plugin, properties, worker } = connector
  if (plugin.kind !== 'source' || !worker.config.config.boolean('topic.creation.enable')) return
  for (const [name, text] of Object.entries(properties)) {
    const problem = originalProblem(
      'topic',
      /^topic\.creation\.[^.]+\.(.+)/.exec(name)?.[1] ?? '',
      text,
    )
    if (problem !== null) report(connector, 'task-fails', name, problem)
  }
  try {
    creationGroups(properties)
  } catch (error) {
    const message = messageOf(error)
    report(connector, 'task-fails', /^\S+/.exec(message)?.[0] ?? null, message)
  }
}

/** Creates one converter or transform. `changes` to the connector's settings remove the others. */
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
  const notices = plugin.notices?.(settings, pluginMode(connector.worker.config)) ?? []
  const warn = (message: string): void => {
    // `checkNames` reports these, at the line of the setting.
    const isAboutName = /^\w+\.converter: \S+ has no effect/.test(message)
    if (isAboutName || notices.some((notice) => message.includes(notice.message))) return
    findings.add('doubtful', setting, redactor.redact(message))
  }
  try {
    const created = createOfflinePlugins(connector, changes, { warn, registry: 'unused' })
    closeConverters(created)
    for (const { instance } of created.transforms) instance.close?.()
  } catch (error) {
    if (involved.some((each) => Object.values(each.settings).some(hasPlaceholder))) return
    const message = messageOf(error)
    const own = Object.keys(settings).find((name) => message.includes(prefix + name))
    report(connector, 'task-fails', own === undefined ? setting : prefix + own, message)
  }
}
