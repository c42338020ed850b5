import { spawn, type ChildProcess } from 'node:child_process'
import { constants } from 'node:os'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { lazyPackage } from '../../src/base/lazy-package.ts'
import type { StopRequest } from '../shutdown.ts'

/** Shells report a process killed by a signal as 128 plus the signal number. */
const SIGNAL_BASE = 128

/** On Windows, commands such as `npm` are .cmd files, which need cmd.exe and its quoting rules. */
const windowsSpawn = lazyPackage<typeof spawn>('cross-spawn')

/**
 * Runs a command with `env` added to its environment and returns its exit code. A shutdown request
 * also stops the command. Throws `KafketteError` if it cannot be started.
 */
export async function startApplication(
  [file = '', ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
  stop: StopRequest,
): Promise<number> {
  const start = process.platform === 'win32' ? windowsSpawn() : spawn
  const child = start(file, args, { stdio: 'inherit', env: { ...process.env, ...env } })
  void stop.requested.then((reason) => {
    // A terminal signals both processes, and many programs force an exit on a second signal.
    const isFromTerminal = (reason === 'SIGINT' || reason === 'SIGBREAK') && process.stdin.isTTY
    if (!isFromTerminal) terminate(child)
  })
  return new Promise((resolve, reject) => {
    child.once('error', (error) => {
      const isAbsent = (error as NodeJS.ErrnoException).code === 'ENOENT'
      const reason = isAbsent
        ? `not found on the PATH; if it is installed in your project, use "npx ${file}"`
        : messageOf(error)
      reject(new KafketteError('COMMAND', `cannot run ${file}: ${reason}`, { cause: error }))
    })
    child.once('exit', (code, signal) => {
      resolve(code ?? SIGNAL_BASE + (signal === null ? 0 : constants.signals[signal]))
    })
  })
}

function terminate(child: ChildProcess): void {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
  if (process.platform !== 'win32') {
    child.kill('SIGTERM')
    return
  }
  // Windows has no SIGTERM, and killing cmd.exe alone would leave the application running.
  const taskkill = spawn('taskkill', ['/pid', String(child.pid), '/t', '/f'], { stdio: 'ignore' })
  taskkill.once('error', () => child.kill())
}
