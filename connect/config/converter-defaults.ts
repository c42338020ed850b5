import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import type { WorkerConfig } from './worker-config.ts'

const REGISTRY_URL = 'schema.registry.url'

/**
 * Adds the worker's defaults if the converter defines `schema.registry.url` and has none. A
 * converter with its own URL gets no defaults, so the credentials never go to another registry.
 */
export function withConverterDefaults(
  { converterDefaults }: Pick<WorkerConfig, 'converterDefaults'>,
  plugin: AnyPlugin,
  settings: Properties,
): Properties {
  const needsDefaults = plugin.config.keys.has(REGISTRY_URL) && !(REGISTRY_URL in settings)
  return needsDefaults ? { ...converterDefaults, ...settings } : settings
}
