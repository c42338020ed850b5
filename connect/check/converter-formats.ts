import { simpleName } from '../plugins/plugins.ts'
import type { CheckedConnector, CheckedConverter } from './checked-connector.ts'
import { isStub } from './stub-plugins.ts'

export const SIDES = ['key', 'value'] as const

export type RecordSide = (typeof SIDES)[number]

/** How a converter represents data in a topic. */
export type Format =
  | 'json'
  | 'json-envelope'
  | 'string'
  | 'bytes'
  | 'number'
  | 'registry'
  | 'unknown'

export function formatOf({ plugin, settings }: CheckedConverter): Format {
  if (plugin === null || isStub(plugin)) return 'unknown'
  const name = plugin.className.replace(/^org\.apache\.kafka\.connect\.\w+\./, '')
  if (name === 'JsonConverter') {
    const hasSchemas = (settings['schemas.enable'] ?? 'true').trim().toLowerCase()
    return hasSchemas === 'true' ? 'json-envelope' : hasSchemas === 'false' ? 'json' : 'unknown'
  }
  if (name === 'StringConverter') return 'string'
  if (name === 'ByteArrayConverter') return 'bytes'
  if (/^(?:Short|Integer|Long|Float|Double)Converter$/.test(name)) return 'number'
  return name.startsWith('io.confluent.connect.') ? 'registry' : 'unknown'
}

export function describeConverter(
  { worker }: CheckedConnector,
  converter: CheckedConverter,
): string {
  const { plugin, setting, isInherited } = converter
  const format = formatOf(converter)
  const schemas = format.startsWith('json') ? ` with schemas.enable=${format !== 'json'}` : ''
  const name = simpleName(plugin?.className ?? '') + schemas
  if (!isInherited) return name
  const isKnown = setting in worker.given || worker.providers !== null
  return isKnown ? `the worker's ${name}` : `the worker's ${name} (assumed; see --worker-config)`
}

export function describeConverters(connector: CheckedConnector): string {
  const key = describeConverter(connector, connector.converters['key.converter'])
  const value = describeConverter(connector, connector.converters['value.converter'])
  return key === value ? value : `key: ${key}, value: ${value}`
}
