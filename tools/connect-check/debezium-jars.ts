import { join } from 'node:path'
import { downloadJars } from '../../fixture/launch/apache-kafka/jars.ts'

const POM = join(import.meta.dirname, 'debezium-pom.xml')

/** The patch version that stands for each release, oldest first. */
export const VERSIONS: readonly string[] = `
  1.0.0 1.1.2 1.2.5 1.3.1 1.4.2 1.5.4 1.6.4 1.7.2 1.8.1 1.9.8
  2.0.0 2.1.4 2.2.1 2.3.4 2.4.2 2.5.4 2.6.2 2.7.4
  3.0.8 3.1.3 3.2.5 3.3.2 3.4.1 3.5.0 3.6.1 3.7.1 3.8.0`
  .trim()
  .split(/\s+/)
/** Another patch version, or null if the connector was not available for the release. */
const MONGODB: Readonly<Record<string, string | null>> = {
  '1.2.5': '1.2.1',
  '2.0.0': '2.0.1',
  '3.7.1': null,
  '3.8.0': null,
}
const JDBC = ['2.4.2', '2.7.0', '3.0.7', '3.1.2', '3.2.0', '3.3.1', '3.4.3', '3.5.0', '3.6.0']

export function releaseOf(version: string): string {
  return version.split('.', 2).join('.')
}

/** Returns the directory with the connectors of a release, and downloads them on first use. */
export function debeziumJars(version: string): Promise<string> {
  const connectors = {
    postgres: version,
    mysql: version,
    mongodb: version in MONGODB ? MONGODB[version] : version,
    jdbc: JDBC.find((each) => releaseOf(each) === releaseOf(version)),
  }
  const flags = Object.entries(connectors).flatMap(([name, own]) => (own ? `-D${name}=${own}` : []))

  return downloadJars(POM, `Debezium release ${version}`, process.env, console.error, flags)
}
