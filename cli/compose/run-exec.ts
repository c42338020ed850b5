import { isatty } from 'node:tty'
import { findSocket, SOCKET_VARIABLE } from '../../containers/compose/project-socket.ts'
import { loadProject } from '../../containers/compose/project.ts'
import { execInService } from '../../containers/docker/exec-client.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { selectionOf, type ProjectFlags } from './project-flags.ts'

export interface ExecFlags {
  readonly env?: readonly string[]
  readonly workdir?: string
  readonly input: boolean
}

/** Returns the exit code. */
export async function runExec(
  service: string,
  words: readonly string[],
  flags: ExecFlags,
  project: ProjectFlags,
): Promise<number> {
  const namesProject =
    (project.file ?? project.projectName ?? project.projectDirectory) !== undefined
  const inherited = namesProject ? undefined : process.env[SOCKET_VARIABLE]
  const socketPath =
    inherited ?? findSocket(loadProject({ ...selectionOf(project), warn: () => undefined }))
  const notRunning = new KafketteError(
    'STOPPED',
    'The project is not running; start it with "kafkette compose", and give exec the same -f and -p',
  )
  if (socketPath === '') throw notRunning

  return execInService({
    socketPath,
    service,
    words,
    variables: flags.env ?? [],
    workingDirectory: flags.workdir,
    stdin: flags.input && !isatty(0) ? process.stdin : null,
    stdout: process.stdout,
    stderr: process.stderr,
  }).catch((error: NodeJS.ErrnoException) => {
    throw error.syscall === undefined && error.code !== 'ECONNRESET' ? error : notRunning
  })
}
