import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import type { Socket } from 'node:net'
import { KafketteError, TimeoutError } from '../../src/base/errors.ts'
import { poll } from '../../src/real/until.ts'

const DEFAULT_OUTPUT_CHARS = 8192
const OUTPUT_POLL_MS = 5
/**
 * Runs the arguments beside a guard that kills their process group when standard input closes, which
 * happens when the program or its parent exits. This also ends a program that is suspended.
 */
const GUARD = 'exec 3<&0; (read _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-'

export type Command = readonly [program: string, ...args: string[]]

export interface LaunchOptions {
  /** Identifies the process in errors. Defaults to the program. */
  readonly name?: string
  readonly cwd?: string
  readonly env?: NodeJS.ProcessEnv
  /** Starts a new process group, so that Ctrl-C in the terminal does not reach the child. */
  readonly detached?: boolean
  /**
   * Kills the child when this process ends, even by SIGKILL, but not on a signal that this process
   * handles. The child is detached and has no standard input.
   */
  readonly guarded?: boolean
  /** Only the most recent output is kept. Defaults to 8192. */
  readonly maxOutputChars?: number
  /** Replaces Node's `spawn`. */
  readonly spawn?: typeof spawn
}

export interface ProcessResult {
  /** Null if a signal killed the process or it could not be started. */
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly stdout: string
  readonly stderr: string
}

/**
 * A child process and its output. The child is killed when it is disposed, and when this process
 * exits or receives SIGINT or SIGTERM.
 */
export class LaunchedProcess implements AsyncDisposable {
  readonly child: ChildProcessWithoutNullStreams
  /** Resolves once all output has been read. Never rejects: a spawn error is added to `stderr`. */
  readonly exited: Promise<ProcessResult>
  stdout = ''
  stderr = ''
  /** Both streams, in order of arrival. */
  output = ''
  readonly #name: string
  #isClosed = false

  constructor(command: Command, options: LaunchOptions = {}) {
    const { name = command[0], maxOutputChars = DEFAULT_OUTPUT_CHARS, cwd, env } = options
    const { guarded = false } = options
    // On Windows, Node ends the children that are not detached together with their parent.
    const hasGuard = guarded && process.platform !== 'win32'
    const [program, ...args] = hasGuard ? ['/bin/sh', '-c', GUARD, 'sh', ...command] : command
    const detached = guarded ? hasGuard : options.detached
    const append = (stream: 'stdout' | 'stderr', text: string): void => {
      this[stream] = (this[stream] + text).slice(-maxOutputChars)
      this.output = (this.output + text).slice(-maxOutputChars)
    }
    const child = (options.spawn ?? spawn)(program, args, { cwd, env, detached })
    this.#name = name
    this.child = child
    if (!guarded) track(this)
    child.on('error', (error) => append('stderr', error.message))
    // A child may exit without reading its input.
    child.stdin.on('error', () => undefined)
    child.stdout.setEncoding('utf8').on('data', (text: string) => append('stdout', text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => append('stderr', text))
    this.exited = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        this.#isClosed = true
        untrack(this)
        const { stdout, stderr } = this
        resolve({ code: child.pid === undefined ? null : code, signal, stdout, stderr })
      })
    })
  }

  /** Throws `KafketteError` if the program could not be started. */
  get pid(): number {
    if (this.child.pid !== undefined) return this.child.pid
    throw new KafketteError('PROCESS', `${this.#name} could not be started: ${this.output}`)
  }

  get isRunning(): boolean {
    const { pid, exitCode, signalCode } = this.child
    return pid !== undefined && exitCode === null && signalCode === null
  }

  /** Whether the process has exited and all of its output has been read. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Lets this process exit while the child is running. */
  unref(): void {
    const { child } = this
    child.unref()
    for (const pipe of [child.stdin, child.stdout, child.stderr]) (pipe as Socket).unref()
  }

  /** Sends a signal, unless the process has exited. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): void {
    if (this.isRunning) this.child.kill(signal)
  }

  /** Sends a signal and waits for the process to exit. */
  async stop(signal: NodeJS.Signals = 'SIGTERM', killAfterMs?: number): Promise<void> {
    this.kill(signal)
    await this.wait(killAfterMs)
  }

  /** Waits for the process to exit, and kills it if that takes longer than `killAfterMs`. */
  async wait(killAfterMs?: number): Promise<ProcessResult> {
    const timer = killAfterMs === undefined ? undefined : setTimeout(() => this.kill(), killAfterMs)
    return await this.exited.finally(() => clearTimeout(timer))
  }

  /** Waits for the process to exit, and rejects with its output unless the exit code is 0. */
  async succeeded(): Promise<void> {
    if ((await this.exited).code !== 0) throw this.exitError()
  }

  /** Polls `isDone`. Rejects with the output if the process exits or the timeout expires first. */
  async waitUntil(
    goal: string,
    isDone: () => boolean | Promise<boolean>,
    { intervalMs, timeoutMs }: { readonly intervalMs: number; readonly timeoutMs: number },
  ): Promise<void> {
    const isMet = await poll({ timeoutMs, everyMs: intervalMs }, async () => {
      // Read first, so that the last check sees all of the output.
      const wasClosed = this.#isClosed
      if (await isDone()) return true
      if (wasClosed) throw this.exitError(goal)
      return false
    })
    if (isMet !== null) return
    throw new TimeoutError(`${this.#name} did not ${goal} in ${timeoutMs} ms: ${this.output}`)
  }

  /** Resolves with the first match of `pattern`. Rejects like `waitUntil`. */
  async waitForOutput(
    pattern: RegExp,
    stream: 'stdout' | 'stderr',
    timeoutMs: number,
  ): Promise<RegExpExecArray> {
    const { promise, resolve } = Promise.withResolvers<RegExpExecArray>()
    const isFound = (): boolean => {
      const match = pattern.exec(this[stream])
      if (match !== null) resolve(match)
      return match !== null
    }
    const timing = { intervalMs: OUTPUT_POLL_MS, timeoutMs }
    await this.waitUntil(`print ${pattern} on ${stream}`, isFound, timing)
    return await promise
  }

  /** Describes how the process exited, with its output. */
  exitError(goal?: string): KafketteError {
    const { exitCode, signalCode } = this.child
    const how = signalCode === null ? `exited with code ${exitCode}` : `was killed by ${signalCode}`
    const when = goal === undefined ? '' : ` before it could ${goal}`
    return new KafketteError('PROCESS', `${this.#name} ${how}${when}: ${this.output.trim()}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop('SIGKILL')
  }
}

/** All children share one set of listeners, which is installed only while a child is running. */
const children = new Set<LaunchedProcess>()

function track(child: LaunchedProcess): void {
  if (children.add(child).size > 1) return
  process.prependListener('exit', killChildren)
  process.prependListener('SIGINT', onSignal).prependListener('SIGTERM', onSignal)
}

function untrack(child: LaunchedProcess): void {
  if (!children.delete(child) || children.size > 0) return
  process.off('exit', killChildren).off('SIGINT', onSignal).off('SIGTERM', onSignal)
}

function killChildren(): void {
  for (const child of children) {
    child.kill()
    untrack(child)
  }
}

/** A listener disables the default action, so raise the signal again if no other one handles it. */
function onSignal(signal: NodeJS.Signals): void {
  killChildren()
  if (process.listenerCount(signal) === 0) process.kill(process.pid, signal)
}
