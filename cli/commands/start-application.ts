import type { ChildProcess } from 'node:child_process'
import { constants } from 'node:os'
import { commandError, commandSpawner, killWindowsTree } from '../../src/real/user-command.ts'
import type { StopRequest } from '../shutdown.ts'

/** Shells report a process killed by a signal as 128 plus the signal number. */
const SIGNAL_BASE = 128

/**
 * Runs a command with `env` added to its environment and returns its exit code. A shutdown request
 * also stops the command. Throws `KafketteError` if it cannot be started.
 */
export async function startApplication(
  [file = '', ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
  stop: StopRequest,
): Promise<number> {
  const child = commandSpawner()(file, args, { stdio: 'inherit', env: { ...process.env, ...env } })
  void stop.requested.then((reason) => {
    // A terminal signals both processes, and many programs force an exit on a second signal.
    const isFromTerminal = (reason === 'SIGINT' || reason === 'SIGBREAK') && process.stdin.isTTY
    if (!isFromTerminal) terminate(child)
  })
  return new Promise((resolve, reject) => {
    child.once('error', (error) => reject(commandError(file, error)))
    child.once('exit', (code, signal) => {
      resolve(code ?? SIGNAL_BASE + (signal === null ? 0 : constants.signals[signal]))
    })
  })
}

function terminate(child: ChildProcess): void {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
  if (process.platform === 'win32') killWindowsTree(child)
  else child.kill('SIGTERM')
}
