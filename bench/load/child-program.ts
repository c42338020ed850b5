// Calls between a benchmark and one of its processes, one at a time.
import { fork, type ChildProcess } from 'node:child_process'
import { KafketteError, messageOf } from '../../src/base/errors.ts'

/** kafkajs 2.2.4 sets a negative timeout. */
const NODE_FLAGS = ['--disable-warning=TimeoutNegativeWarning']

type Response<Result> =
  | { readonly type: 'done'; readonly result: Result }
  | { readonly type: 'failed'; readonly message: string }

/** Aborting the signal kills the process and rejects any call. */
export class ChildProgram<Request extends object, Result> implements AsyncDisposable {
  /** Resolves with the error that describes the exit. */
  readonly exited: Promise<KafketteError>
  readonly #child: ChildProcess

  constructor(name: string, program: URL, signal: AbortSignal) {
    const child = fork(program, {
      execArgv: NODE_FLAGS,
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      signal,
    })
    this.#child = child
    // An abort and a failed spawn both emit 'error' and then 'close'.
    child.on('error', () => undefined)
    this.exited = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        resolve(new KafketteError('PROCESS', `${name} exited with ${signal ?? code}`))
      })
    })
  }

  get pid(): number {
    return this.#child.pid ?? Number.NaN
  }

  async call(request: Request): Promise<Result> {
    const responded = new Promise<Response<Result>>((resolve) => {
      this.#child.once('message', resolve).send(request)
    })
    const response = await Promise.race([responded, this.exited])
    if (response instanceof KafketteError) throw response
    if (response.type === 'failed') throw new KafketteError('LOAD', response.message)
    return response.result
  }

  /** Sends a request that has no response. */
  protected notify(request: Request): void {
    this.#child.send(request)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.exited
  }
}

/** The child's side. `handle` returns null for a request that has no response. */
export function serveCalls(handle: (request: never) => Promise<unknown> | null): void {
  const respond = (response: Response<unknown>): void => void process.send?.(response)
  process.on('disconnect', () => process.exit())
  process.on('message', (request) => {
    handle(request as never)?.then(
      (result) => respond({ type: 'done', result }),
      (error: unknown) => respond({ type: 'failed', message: messageOf(error) }),
    )
  })
}
