// Records the results of Kafka's transforms, predicates and converters, and of Debezium's
// transforms and validation, in test/vectors/connect.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ApacheKafka } from '../../fixture/launch/apache-kafka/apache-kafka.ts'
import { downloadJars } from '../../fixture/launch/apache-kafka/jars.ts'
import { serverJars } from '../../fixture/launch/servers/server-software.ts'
import { JVM_SETTINGS, run } from './java.ts'

const HERE = fileURLToPath(new URL('.', import.meta.url))
const OUT = fileURLToPath(new URL('../../test/vectors/connect', import.meta.url))
/** The last releases that had the settings which later ones removed. */
const OLDER_DEBEZIUM = ['3.1.3', '1.9.7', '1.1.2']

const { java, jars } = await ApacheKafka.find()
const classes = mkdtempSync(join(tmpdir(), 'connect-vectors-'))
try {
  const sources = readdirSync(HERE).filter((name) => name.endsWith('.java'))
  const libraries = [jars, await serverJars('debezium')].map((directory) => join(directory, '*'))
  run(`${java}c`, ['-nowarn', '-d', classes, '-cp', libraries.join(':'), ...sources])
  run(java, [...JVM_SETTINGS, '-cp', `${classes}:${join(jars, '*')}`, 'Main', '.', OUT])
  for (const version of ['3.7.1', '3.6.1', ...OLDER_DEBEZIUM]) {
    const isOlder = OLDER_DEBEZIUM.includes(version)
    const current = version === '3.6.1' ? 'debezium-mongodb' : 'debezium'
    const debezium = await (isOlder ? downloadOlderDebezium(version) : serverJars(current))
    const path = [classes, join(jars, '*'), join(debezium, '*')].join(':')
    const quiet = '-Dorg.slf4j.simpleLogger.log.io.debezium=off'
    run(java, [...JVM_SETTINGS, quiet, '-cp', path, 'DebeziumVectors', version, OUT])
    // Only this release's jars have the PostgreSQL and MySQL connectors.
    if (version === '3.7.1')
      run(java, [...JVM_SETTINGS, quiet, '-cp', path, 'DebeziumSettingVectors', OUT])
  }
} finally {
  rmSync(classes, { recursive: true, force: true })
}

async function downloadOlderDebezium(version: string): Promise<string> {
  const pom = join(classes, 'pom.xml')
  const artifact = (group: string, name: string, release: string): string =>
    `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${release}</version>`
  const dependency = artifact('io.debezium', 'debezium-core', `${version}.Final`)
  writeFileSync(
    pom,
    `<project><modelVersion>4.0.0</modelVersion>${artifact('kafkette', 'vectors', '1')}
    <dependencies><dependency>${dependency}</dependency></dependencies></project>`,
  )
  return await downloadJars(pom, `Debezium ${version}`, process.env, console.error)
}
