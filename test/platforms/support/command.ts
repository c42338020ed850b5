import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempDisposable, open, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const DEFAULT_TIMEOUT_MS = 540_000

export interface RunOptions {
  readonly cwd?: string
  /** Nothing is inherited from this process. */
  readonly env?: NodeJS.ProcessEnv
  readonly timeoutMs?: number
}

export interface RunResult {
  /** The exit code, or the signal that ended the command. A timeout gives SIGKILL. */
  readonly code: number | NodeJS.Signals
  /** Standard output and standard error. */
  readonly output: string
}

/** Collects the output in a file, because Node for Windows cannot write to a Unix pipe. */
export async function runCommand(
  program: string,
  args: readonly string[],
  { cwd, env = {}, timeoutMs = DEFAULT_TIMEOUT_MS }: RunOptions = {},
): Promise<RunResult> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'kafkette-output-'))
  const path = join(directory.path, 'output')
  await using file = await open(path, 'a')

  const child = spawn(program, args, {
    cwd,
    env: { NO_COLOR: '1', LC_ALL: 'C.UTF-8', ...env },
    stdio: ['ignore', file.fd, file.fd],
    signal: AbortSignal.timeout(timeoutMs),
    killSignal: 'SIGKILL',
  })
  await once(child, 'spawn')
  await new Promise((resolve) => child.once('exit', resolve).on('error', () => undefined))

  return { code: child.exitCode ?? child.signalCode!, output: await readFile(path, 'utf8') }
}
