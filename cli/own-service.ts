// Lets a server that has no properties file configure itself as a container image would.
import { lstatSync } from 'node:fs'
import { hostname } from 'node:os'
import { fileReaders } from '../containers/images/file-readers.ts'
import { hasVariablesOf } from '../containers/images/identify.ts'
import type { Environment, Note, ServiceDefinition } from '../containers/images/index.ts'
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { colors } from '../src/real/colors.ts'
import { printError } from './print-problem.ts'
import { removeFile } from '../src/real/remove-files.ts'
import { OutputOption } from './output-option.ts'
import { writeOutput } from '../src/real/output-file.ts'

export interface ReadyFlags {
  readonly readyFile?: string
}

/** This process as a service of an unknown image. */
export function ownService(env: Environment): ServiceDefinition {
  const readers = fileReaders(
    (path) => path,
    () => null,
  )
  return { image: null, hostname: hostname(), env, command: [], ...readers }
}

export function printNotes(notes: readonly Note[], warn: (message: string) => void): void {
  for (const { level, text } of notes) {
    if (level === 'warning') warn(text)
    else process.stderr.write(`${colors.dim(`note: ${text}`)}\n`)
  }
}

export function readyFileOption(): OutputOption {
  return new OutputOption(
    '--ready-file <path>',
    'create this file when ready, for a health check',
    'ready',
  )
}

/**
 * Removes the file of an earlier run, and returns a function that creates it until the process
 * exits. A failure is printed, and does not stop the server.
 */
export function prepareReadyFile(path: string | null | undefined): () => void {
  const attempt = (action: (path: string) => void): void => {
    try {
      if (typeof path === 'string') action(path)
    } catch (error) {
      printError(error instanceof ConfigError ? error.message : `--ready-file: ${messageOf(error)}`)
    }
  }
  // The path may be a pipe or a device.
  const remove = (file: string): void => {
    if (lstatSync(file, { throwIfNoEntry: false })?.isFile() === true) removeFile(file)
  }
  attempt(remove)
  return () =>
    attempt((file) => {
      writeOutput('--ready-file', file, '')
      process.once('exit', () => attempt(remove))
    })
}

/** For a server that was given a properties file. */
export function warnOfImageVariables(
  env: Environment,
  kind: 'connect' | 'registry',
  warn: (message: string) => void,
): void {
  if (!hasVariablesOf(kind, env)) return
  warn("The variables of the server's container image are read only without a properties file")
}
