import { fileURLToPath } from 'node:url'
import {
  LaunchedProcess,
  type ProcessResult,
} from '../../../fixture/launch/process/launched-process.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { skipWithout } from '../platform.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
export const MAIN = currentMain()
const TIMEOUT_MS = 55_000
const NODE = [process.execPath, '--disable-warning=ExperimentalWarning'] as const

/** A script that runs in the repository root without colours. All of its output is kept. */
export class CliProcess extends LaunchedProcess {
  /** `file` is a Node script, or a shell script if its name ends in `.sh`. */
  constructor(file: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    super([...(file.endsWith('.sh') ? (['sh'] as const) : NODE), file, ...args], {
      name: file,
      cwd: ROOT,
      env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, ...env },
      maxOutputChars: Infinity,
    })
  }

  /** Windows turns every signal into a kill, so a test that sends another one is skipped there. */
  override kill(signal: NodeJS.Signals = 'SIGKILL'): void {
    super.kill(signal)
    if (signal !== 'SIGKILL') skipWithout('POSIX signals')
  }

  /** Resolves with the first match of `pattern`. Rejects if the process exits without one. */
  text(pattern: RegExp, stream: 'stdout' | 'stderr' = 'stdout'): Promise<RegExpExecArray> {
    return this.waitForOutput(pattern, stream, TIMEOUT_MS)
  }

  /** Waits for the process to exit. Rejects with its output if that takes too long. */
  async end(): Promise<ProcessResult> {
    await this.waitUntil('exit', () => this.isClosed, { intervalMs: 5, timeoutMs: TIMEOUT_MS })
    return await this.exited
  }
}

/** Runs this checkout's `kafkette`. */
export function kafkette(...args: readonly string[]): CliProcess {
  return new CliProcess(MAIN, args)
}

/** Runs this checkout's `kafkette` with additional environment variables. */
export function kafketteWith(env: NodeJS.ProcessEnv, ...args: readonly string[]): CliProcess {
  return new CliProcess(MAIN, args, env)
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}
