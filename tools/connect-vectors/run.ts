// Records the results of Kafka's transforms, predicates and converters in test/vectors/connect.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ApacheKafka } from '../../chaos/apache-kafka/apache-kafka.ts'

const HERE = fileURLToPath(new URL('.', import.meta.url))
const OUT = fileURLToPath(new URL('../../test/vectors/connect', import.meta.url))

const { java, jars } = await ApacheKafka.find()
const classes = mkdtempSync(join(tmpdir(), 'connect-vectors-'))
try {
  const sources = readdirSync(HERE).filter((name) => name.endsWith('.java'))
  run(`${java}c`, ['-nowarn', '-d', classes, '-cp', join(jars, '*'), ...sources])
  // Kafka formats dates in the zone and language of its machine.
  const settings = [
    '-Duser.timezone=UTC',
    '-Duser.language=en',
    '-Duser.country=US',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
  ]
  run(java, [...settings, '-cp', `${classes}:${join(jars, '*')}`, 'Main', '.', OUT])
} finally {
  rmSync(classes, { recursive: true, force: true })
}

function run(program: string, parameters: readonly string[]): void {
  const { status, error } = spawnSync(program, [...parameters], { cwd: HERE, stdio: 'inherit' })
  if (error !== undefined) throw error
  if (status !== 0) throw new Error(`${program} exited with code ${status}`)
}
