// Installs client libraries from their registries into the user's cache.
import { globSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { downloadJars, kafkaVersion } from '../../../fixture/launch/apache-kafka/jars.ts'
import { findJava } from '../../../fixture/launch/apache-kafka/requirements.ts'
import type { Command } from '../../../fixture/launch/process/launched-process.ts'
import { installOnce, requireProgram } from '../../../fixture/launch/servers/server-software.ts'

export interface Launch {
  readonly command: Command
  readonly cwd?: string
}

export interface Program {
  /** A glob for the source files, relative to this directory. */
  readonly sources: string
  /** Throws `MissingRequirementError` if the language's tools are missing. */
  install(): Promise<Launch>
}

/** Without `npmPackage`, the program uses the repository's dependencies. */
export function nodeProgram(file: string, npmPackage?: string): Program {
  const install = async (): Promise<Launch> => {
    const command: Command = [process.execPath, '--no-warnings', pathOf(file)]
    if (npmPackage === undefined) return { command, cwd: import.meta.dirname }

    const flags = ['--ignore-scripts', '--omit=optional', '--no-audit', '--loglevel=error']
    const cwd = await installOnce(npmPackage, npmPackage, (directory) => [
      ['npm', 'install', '--prefix', directory, ...flags, npmPackage],
    ])
    return { command, cwd }
  }
  return { sources: `{${file},node-driver.ts}`, install }
}

export function pythonProgram(file: string, python: string, ...packages: string[]): Program {
  const install = async (): Promise<Launch> => {
    requireProgram(python, 'Install that version of Python, with pip.')
    const target = await installOnce('Python client', [python, ...packages].join(), (directory) => [
      [python, '-m', 'pip', 'install', '--quiet', '--target', directory, ...packages],
    ])
    return { command: ['env', `PYTHONPATH=${target}`, python, '-u', pathOf(file)] }
  }
  return { sources: file, install }
}

export function goProgram(name: string): Program {
  const sources = `go/{go.mod,driver/*,${name}/*}`
  const install = async (): Promise<Launch> => {
    const built = await installOnce(name, readSources(sources), (directory) => {
      requireProgram('go', 'Install it from go.dev/dl.', 'version')
      return [['go', '-C', pathOf('go'), 'build', '-o', join(directory, name), `./${name}`]]
    })
    return { command: [join(built, name)] }
  }
  return { sources, install }
}

export function javaDriver(version: string): Program {
  const sources = 'java/Main.java'
  const install = async (): Promise<Launch> => {
    const java = findJava(process.env)
    const newest = await downloadJavaClient(kafkaVersion())
    const classes = await installOnce('Java driver', readSources(sources), (directory) => [
      [`${java}c`, '-cp', newest, '-d', directory, pathOf(sources)],
    ])

    const classPath = [classes, await downloadJavaClient(version)].join(delimiter)
    const flags = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']
    return { command: [java, ...flags, '-cp', classPath, 'Main'] }
  }
  return { sources, install }
}

export const KCAT_DRIVER: Program = {
  sources: 'kcat/main.sh',
  install: async () => {
    requireProgram('kcat', 'Install the "kcat" package.', '-V')
    return { command: [pathOf('kcat/main.sh')] }
  },
}

export function pathOf(file: string): string {
  return join(import.meta.dirname, file)
}

export function readSources(glob: string): string {
  const files = globSync(glob, { cwd: import.meta.dirname }).sort()
  return files.map((file) => readFileSync(pathOf(file), 'utf8')).join('')
}

/** Returns a class path. */
async function downloadJavaClient(version: string): Promise<string> {
  const title = `kafka-clients ${version}`
  const flags = [`-Dkafka.version=${version}`]
  const jars = await downloadJars(pathOf('java/pom.xml'), title, process.env, console.error, flags)
  return join(jars, '*')
}
