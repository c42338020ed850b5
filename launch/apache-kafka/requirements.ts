import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { KafketteError } from '../../src/base/errors.ts'

const MIN_JAVA = 17

/** Apache Kafka cannot run on this machine. The one-line message says what to install. */
export class MissingRequirementError extends KafketteError {
  constructor(message: string) {
    super('MISSING_REQUIREMENT', message)
  }
}

/** Only downloads need Maven, so an installed release avoids this error. */
export class MissingMavenError extends MissingRequirementError {
  override readonly name: string = 'MissingRequirementError'
}

/** Returns `java` from JAVA_HOME if that is set, or from PATH. Throws `MissingRequirementError`. */
export function findJava(env: NodeJS.ProcessEnv): string {
  const home = env['JAVA_HOME'] ?? ''
  const java = home === '' ? 'java' : join(home, 'bin', 'java')
  const output = outputOf(java, ['-version'], env)
  const [, major] = /version "(\d+)/.exec(output ?? '') ?? []
  if (Number(major) >= MIN_JAVA) return java
  const found = output === null ? 'could not be run' : `is version ${major ?? 'unknown'}`
  throw new MissingRequirementError(
    `Apache Kafka requires Java ${MIN_JAVA} or newer, but "${java}" ${found}. ` +
      `Install a JRE such as openjdk-${MIN_JAVA}-jre-headless, or set JAVA_HOME.`,
  )
}

/** Throws `MissingMavenError` if `mvn` is not on PATH. */
export function findMaven(env: NodeJS.ProcessEnv): string {
  if (outputOf('mvn', ['-v'], env) !== null) return 'mvn'
  throw new MissingMavenError(
    'Maven is required to download Apache Kafka, but "mvn" could not be run. ' +
      'Install the "maven" package.',
  )
}

/** Returns stdout and stderr, or null if the program fails. */
function outputOf(program: string, args: readonly string[], env: NodeJS.ProcessEnv): string | null {
  const { status, stdout, stderr } = spawnSync(program, args, { env, encoding: 'utf8' })
  return status === 0 ? `${stdout}${stderr}` : null
}
