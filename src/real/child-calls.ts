// Runs native code that neither a timer nor the termination of a thread can interrupt.
import { fork, type ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { Worker } from 'node:worker_threads'
import { ConnectionError, messageOf } from '../base/errors.ts'
import { programUrl } from './program-url.ts'

/** Kills the child after its parent, even while the child's main thread is blocked. */
const WATCHDOG = `
  const parent = require('node:worker_threads').workerData
  setInterval(() => {
    try {
      if (process.ppid === parent) return process.kill(parent, 0)
    } catch {}
    process.kill(process.pid, 'SIGKILL')
  }, 500)`

export type Methods = Readonly<Record<string, (...args: never[]) => unknown>>

interface Request {
  readonly id: number
  readonly method: string
  readonly args: never[]
}

interface Response {
  readonly id: number
  readonly result?: unknown
  readonly error?: object
}

interface Notice {
  readonly notice: never
}

export interface ChildOptions {
  readonly execArgv?: readonly string[]
  readonly env?: NodeJS.ProcessEnv
  /** Receives both output streams. By default, the child shares this process's standard error. */
  readonly onLine?: (line: string) => void
  /** Receives the values that the child passes to `notifyParent`. */
  readonly onNotice?: (notice: never) => void
  /** If true, not even a pending call keeps the parent alive. */
  readonly unref?: boolean
}

/** Calls the methods that a child process passes to `serveCalls`. */
export class ChildCalls<Served extends Methods> {
  /** Resolves with the signal or exit code once the process has ended and its output is read. */
  readonly ended: Promise<string>
  readonly #child: ChildProcess
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  readonly #keepsParentAlive: boolean
  #lastId = 0
  #failure: Error | null = null

  /** `entry` is a file beside `moduleUrl`, as for `programUrl`. `signal` kills the process. */
  constructor(entry: string, moduleUrl: string, signal: AbortSignal, options: ChildOptions = {}) {
    const { execArgv = [], env, onLine, unref = false } = options
    this.#keepsParentAlive = !unref
    this.#child = fork(programUrl(entry, moduleUrl), [String(process.pid)], {
      execArgv: ['--disable-warning=ExperimentalWarning', ...execArgv],
      env,
      stdio: onLine ? ['ignore', 'pipe', 'pipe', 'ipc'] : ['ignore', 'ignore', 'inherit', 'ipc'],
      serialization: 'advanced',
      // The parent decides what Ctrl-C means. On Windows, a detached process would get a console.
      detached: process.platform !== 'win32',
      signal,
      killSignal: 'SIGKILL',
    })

    // Bun's channel has neither `ref` nor `unref`.
    const channel: Partial<ChildProcess['channel']> = this.#child.channel
    channel?.unref?.()

    const fail = (reason: unknown): void => {
      // A caller may wait for `ended`, which follows both the exit and the end of the channel.
      this.#child.ref()
      channel?.ref?.()
      this.#failure ??= new ConnectionError(`The process ${entry} ended: ${messageOf(reason)}`)
      for (const { reject } of this.#pending.values()) reject(this.#failure)
    }
    this.#child.on('error', fail).on('exit', (code, name) => fail(name ?? `exit code ${code}`))
    this.#child.on('message', (message: Response | Notice) => {
      if ('notice' in message) return options.onNotice?.(message.notice)

      const { id, result, error } = message
      if (error === undefined) this.#pending.get(id)?.resolve(result)
      else this.#pending.get(id)?.reject(Object.assign(new Error('The call failed'), error))
    })

    for (const input of [this.#child.stdout, this.#child.stderr]) {
      if (input && onLine) createInterface({ input }).on('line', onLine)
    }
    this.ended = new Promise((resolve) => {
      this.#child.once('close', (code, name) => resolve(name ?? `exit code ${code}`))
    })
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  kill(signal?: NodeJS.Signals | number): boolean {
    return this.#child.kill(signal)
  }

  /**
   * Rejects with the message and the fields of the method's error, but not with its class, or with
   * `ConnectionError` if the process has ended. Only a pending call keeps the parent alive.
   */
  async call<Name extends keyof Served & string>(
    method: Name,
    ...args: Parameters<Served[Name]>
  ): Promise<Awaited<ReturnType<Served[Name]>>> {
    if (this.#failure !== null) throw this.#failure
    const id = ++this.#lastId
    const response = Promise.withResolvers<unknown>()
    this.#pending.set(id, response)
    if (this.#keepsParentAlive) this.#child.ref()
    else this.#child.unref()
    try {
      this.#child.send({ id, method, args })
      return (await response.promise) as Awaited<ReturnType<Served[Name]>>
    } finally {
      this.#pending.delete(id)
      if (this.#pending.size === 0 && this.#failure === null) this.#child.unref()
    }
  }
}

/** Makes this process the child of a `ChildCalls`. */
export function serveCalls(methods: Methods): void {
  new Worker(WATCHDOG, { eval: true, workerData: Number(process.argv[2]) }).unref()
  const respond = async ({ id, method, args }: Request): Promise<Response> => {
    try {
      return { id, result: await methods[method]?.(...args) }
    } catch (error) {
      return { id, error: { ...(error as object), message: messageOf(error) } }
    }
  }
  process.on('message', (request: Request) => {
    // The callback drops the error of a response to a parent that has exited.
    void respond(request).then((response) => process.send?.(response, () => undefined))
  })
}

/** Does nothing if the parent has exited. */
export function notifyParent(notice: object): void {
  process.send?.({ notice }, () => undefined)
}
