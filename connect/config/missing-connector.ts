import type { Plugins } from '../plugins/plugins.ts'
import { classesOf } from './plugin-settings.ts'

/** Returns Kafka's message for an unknown connector class, or null if the class exists. */
export function missingConnector(className: string, plugins: Plugins): string | null {
  if (plugins.lookUp(['source', 'sink'], className.trim()) !== null) return null
  const available = [...classesOf(plugins, ['sink']), ...classesOf(plugins, ['source'])].map(
    ({ className: name, version, kind }) =>
      `PluginDesc{klass=class ${name}, name='${name}', version='${version}', encodedVersion=${version}, type=${kind}, typeName='${kind}', location='classpath'}`,
  )
  return `Failed to find any class that implements Connector and which name matches ${className}, available connectors are: ${available.join(', ')}`
}
