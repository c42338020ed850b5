import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import type { Properties } from '../process/properties.ts'
import { serverJars } from './server-software.ts'

/** Returns the settings that give a Java Connect worker the Debezium connectors and transforms. */
export async function debeziumPluginSettings(directory: string): Promise<Properties> {
  const plugins = join(directory, 'plugins')
  mkdirSync(plugins, { recursive: true })
  symlinkSync(await serverJars('debezium'), join(plugins, 'debezium'))
  return { 'plugin.path': plugins, 'plugin.discovery': 'service_load' }
}
