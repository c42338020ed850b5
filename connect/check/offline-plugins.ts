import { messageOf } from '../../src/base/errors.ts'
import { addPrefix } from '../../src/base/with-prefix.ts'
import type { Properties } from '../api/plugin-types.ts'
import {
  BYTE_ARRAY_CONVERTER,
  createTaskPlugins,
  type TaskPlugins,
} from '../runtime/task-plugins.ts'
import {
  lenientConfig,
  type CheckedConnector,
  type Component,
  type CheckedConverter,
} from './checked-connector.ts'

/** Converters that never fail or warn, for creating a transform in isolation. */
export const NEUTRAL_CONVERTERS: Properties = {
  'key.converter': BYTE_ARRAY_CONVERTER,
  'value.converter': BYTE_ARRAY_CONVERTER,
  'header.converter': BYTE_ARRAY_CONVERTER,
}

/** Transforms copy these values to records. They may be secrets, so they stay unresolved. */
const COPIED_TO_RECORDS = /^transforms\..*\.(?:value|literal|secret|password)$/
const REGISTRY_URL = 'schema.registry.url'
/** With other values, a converter would need the schemas in the real registry. */
const EMPTY_REGISTRY: Properties = {
  'auto.register.schemas': 'true',
  'use.latest.version': 'false',
  'use.schema.id': '-1',
}

interface OfflineOptions {
  /** The name of the in-memory registry that replaces the real one. */
  readonly registry: string
  readonly warn: (message: string) => void
  /** See `PluginContext.omitsNotices`. */
  readonly omitsNotices?: boolean
}

/** Creates a task's converters and transforms, which need no server. Throws `ConfigError`. */
export function createOfflinePlugins(
  { definition, worker, plugin, plugins, properties, converters }: CheckedConnector,
  changes: Properties,
  { registry, ...context }: OfflineOptions,
): TaskPlugins {
  const offline: Record<string, string> = { ...properties }
  for (const [name, submitted] of Object.entries(definition.config)) {
    if (COPIED_TO_RECORDS.test(name)) offline[name] = submitted
  }
  for (const converter of Object.values(converters).filter(usesRegistry)) {
    const { setting, prefix, settings, plugin: own } = converter
    for (const name of Object.keys(offline)) if (name.startsWith(prefix)) delete offline[name]
    const hasUrl = REGISTRY_URL in { ...worker.config.converterDefaults, ...settings }
    const url: Properties = hasUrl ? { [REGISTRY_URL]: `mock://${registry}` } : {}
    Object.assign(offline, addPrefix(prefix, { ...settings, ...EMPTY_REGISTRY, ...url }))
    offline[setting] = own?.className ?? ''
  }
  const config = lenientConfig(plugin, { ...offline, ...changes })
  return createTaskPlugins(worker.config, config, plugins, context, context, context.warn)
}

/** Thrown when a record reaches a converter or transform that could not be created. */
export class UnavailableError extends Error {}

/** Creates the plugins one by one. Those that fail throw `UnavailableError` for every record. */
export function createAvailablePlugins(
  connector: CheckedConnector,
  options: OfflineOptions,
): TaskPlugins {
  const create = (changes: Properties): TaskPlugins => {
    try {
      return createOfflinePlugins(connector, changes, options)
    } catch (error) {
      return unavailablePlugins(connector.redactor.redact(messageOf(error)))
    }
  }

  const transforms = connector.transforms.flatMap(
    ({ alias }) => create({ ...NEUTRAL_CONVERTERS, transforms: alias }).transforms,
  )
  return { ...create({ transforms: '' }), transforms }
}

function unavailablePlugins(reason: string): TaskPlugins {
  const fail = (): never => {
    throw new UnavailableError(reason)
  }
  const plugin = {
    className: 'unavailable',
    instance: {
      apply: fail,
      fromConnectData: fail,
      toConnectData: fail,
      fromConnectHeader: fail,
      toConnectHeader: fail,
    },
  }
  return {
    keyConverter: plugin,
    valueConverter: plugin,
    headerConverter: plugin,
    transforms: [plugin],
  }
}

export function usesRegistry({ plugin }: Component): boolean {
  return plugin?.config.keys.has(REGISTRY_URL) === true
}

export function needsRegisteredSchemas(converter: CheckedConverter): boolean {
  return (
    usesRegistry(converter) &&
    converter.settings['auto.register.schemas']?.trim().toLowerCase() === 'false'
  )
}
