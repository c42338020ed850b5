import { fork, type ChildProcess } from 'node:child_process'
import { extname } from 'node:path'
import { KafketteError } from '../../src/base/errors.ts'
import type { GeneratorRequest, GeneratorResponse, GeneratorResult, Job } from './job.ts'

const PROGRAM = new URL(`generator-process${extname(import.meta.url)}`, import.meta.url)
/** kafkajs 2.2.4 sets a negative timeout. */
const NODE_FLAGS = ['--disable-warning=TimeoutNegativeWarning']

/** Controls the load generator's process. Aborting the signal kills it and rejects any call. */
export class Generator implements AsyncDisposable {
  readonly #child: ChildProcess
  readonly #exited: Promise<KafketteError>

  constructor(signal: AbortSignal) {
    const child = fork(PROGRAM, {
      execArgv: NODE_FLAGS,
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      signal,
    })
    this.#child = child
    // An abort and a failed spawn both emit 'error' and then 'close'.
    child.on('error', () => undefined)
    this.#exited = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        resolve(new KafketteError('PROCESS', `the load generator exited with ${signal ?? code}`))
      })
    })
  }

  /** Opens the job's connections. */
  async prepare(job: Job): Promise<void> {
    await this.#call({ type: 'prepare', job })
  }

  async run(): Promise<GeneratorResult> {
    return (await this.#call({ type: 'run' }))!
  }

  /** Ends a failover job, whose run then waits for the outstanding acknowledgements. */
  stop(): void {
    this.#child.send({ type: 'stop' } satisfies GeneratorRequest)
  }

  /** Closes the job's connections. */
  async close(): Promise<void> {
    await this.#call({ type: 'close' })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#exited
  }

  async #call(request: GeneratorRequest): Promise<GeneratorResult | undefined> {
    const responded = new Promise<GeneratorResponse>((resolve) => {
      this.#child.once('message', resolve).send(request)
    })
    const response = await Promise.race([responded, this.#exited])
    if (response instanceof KafketteError) throw response
    if (response.type === 'failed') throw new KafketteError('LOAD', response.message)
    return response.result
  }
}
