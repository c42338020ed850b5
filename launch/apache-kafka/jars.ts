import { createHash } from 'node:crypto'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { KafketteError } from '../../src/base/errors.ts'
import { cacheDirectory } from '../../src/real/data-directory.ts'
import { LaunchedProcess } from '../process/launched-process.ts'
import { findMaven } from './requirements.ts'

const POM = fileURLToPath(new URL('pom.xml', import.meta.url))
const CONNECT_POM = fileURLToPath(new URL('connect-pom.xml', import.meta.url))

/** Reads the version of Apache Kafka from pom.xml, which is the only place that sets it. */
export function kafkaVersion(): string {
  const pom = readFileSync(POM, 'utf8')
  const [, version] = /<artifactId>kafka_2\.13<\/artifactId>\s*<version>([^<]+)</.exec(pom) ?? []
  if (version === undefined) throw new KafketteError('POM', `${POM} has no version for kafka_2.13`)
  return version
}

/**
 * Returns the directory that contains the jars of Apache Kafka, and downloads them on first use.
 * Throws `MissingRequirementError` without Maven, and `KafketteError` if Maven fails.
 */
export async function jarsDirectory(
  env: NodeJS.ProcessEnv,
  onNotice: (text: string) => void,
): Promise<string> {
  return downloadJars(POM, `Apache Kafka ${kafkaVersion()}`, env, onNotice)
}

/** Like `jarsDirectory`, with only the jars of a Connect worker. */
export async function connectJarsDirectory(
  env: NodeJS.ProcessEnv,
  onNotice: (text: string) => void,
): Promise<string> {
  const version = kafkaVersion()
  const flags = [`-Dkafka.version=${version}`]
  return downloadJars(CONNECT_POM, `Apache Kafka Connect ${version}`, env, onNotice, flags)
}

/** Like `jarsDirectory`, for the dependencies of any POM. `title` names the cached directory. */
export async function downloadJars(
  pom: string,
  title: string,
  env: NodeJS.ProcessEnv,
  onNotice: (text: string) => void,
  mavenFlags: readonly string[] = [],
): Promise<string> {
  const directory = cachedDirectory(title, readFileSync(pom, 'utf8'), env)
  if (existsSync(directory)) return directory
  const maven = findMaven(env)
  onNotice(`Downloading ${title} to ${directory} (first run only)`)
  // The directory is renamed at the end, so that an interrupted download never looks complete.
  mkdirSync(dirname(directory), { recursive: true })
  const partial = mkdtempSync(`${directory}.`)
  // Other users may share the cache.
  chmodSync(partial, 0o755)
  try {
    const options = ['--batch-mode', '--quiet', '--file', pom, '-DincludeScope=runtime']
    const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${partial}`, ...mavenFlags]
    await new LaunchedProcess([maven, ...options, ...goal], { name: 'Maven', env }).succeeded()
    if (!existsSync(directory)) renameSync(partial, directory)
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
  return directory
}

/** The path of a download in the user's cache. It changes with the `specification`. */
export function cachedDirectory(
  title: string,
  specification: string,
  env: NodeJS.ProcessEnv,
): string {
  const hash = createHash('sha256').update(specification).digest('hex').slice(0, 8)
  return join(cacheDirectory(env), `${title.toLowerCase().replaceAll(' ', '-')}-${hash}`)
}
