import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { DIST, ROOT } from './manifest.ts'

/** Files that the sources read at run time. */
const DATA_FILES = [
  'broker/config/config-documentation.json',
  'fixture/connect/java/PluginValidator.java',
  'fixture/launch/apache-kafka/pom.xml',
  'fixture/launch/apache-kafka/broker-pom.xml',
  'fixture/launch/apache-kafka/connect-pom.xml',
]

export function copyDataFiles(): void {
  for (const file of DATA_FILES) cpSync(join(ROOT, file), join(DIST, file))
}
