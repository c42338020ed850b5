// `node:worker_threads`. A worker is a simulated process that ends with its parent.
import { EventEmitter } from 'node:events'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import real, { type WorkerOptions } from 'node:worker_threads'
import { restrictedCopyOf, type Members } from '../module-copy.ts'
import type { ProcessContext } from '../process/context.ts'
import { PortEndpoint, endpointOf, MessagePort, seal } from './message-port.ts'

const UNSUPPORTED_OPTIONS = ['eval', 'stdin', 'stdout', 'stderr'] as const
const TERMINATED = 1

export function createWorkerThreads(context: ProcessContext, own: Members = {}): Members {
  class MessageChannel {
    readonly port1: MessagePort
    readonly port2: MessagePort

    constructor() {
      const [left, right] = PortEndpoint.pair()
      this.port1 = left.attach(context)
      this.port2 = right.attach(context)
    }
  }

  return restrictedCopyOf(context, 'worker_threads', real, {
    pure: ['markAsUncloneable', 'markAsUntransferable'],
    simulated: {
      Worker: createWorkerClass(context),
      MessageChannel,
      MessagePort,
      receiveMessageOnPort: (port: object) => endpointOf(port).take(),
      ...own,
    },
  })
}

function createWorkerClass(parent: ProcessContext): unknown {
  return class Worker extends EventEmitter {
    readonly threadId: number
    readonly #thread: ProcessContext
    readonly #port: MessagePort
    readonly #handle = parent.openHandle()
    readonly #exit = Promise.withResolvers<number>()

    constructor(file: string | URL, options: WorkerOptions = {}) {
      super()
      const unsupported = UNSUPPORTED_OPTIONS.find((name) => options[name] === true)
      if (unsupported !== undefined) {
        parent.escape(`a worker thread with the option "${unsupported}"`)
      }

      const [outer, inner] = PortEndpoint.pair()
      const data = seal(options.workerData, options.transferList)
      const errors: unknown[] = []
      this.threadId = ++parent.threads.lastId
      this.#port = outer.attach(parent).on('message', (value) => this.emit('message', value))
      this.#port.unref()
      parent.loop.after(0, 'sandbox.online', () => this.emit('online'))

      this.#thread = parent.startThread({
        entry: typeof file === 'string' ? resolve(parent.cwd(), file) : fileURLToPath(file),
        args: options.argv?.map(String) ?? [],
        execArgv: options.execArgv,
        env: (typeof options.env === 'object' ? options.env : parent.process.env) as never,
        createModule: (thread) =>
          createWorkerThreads(thread, {
            isMainThread: false,
            threadId: this.threadId,
            parentPort: inner.attach(thread),
            workerData: data.open(thread),
          }),
        onError: (error) => errors.push(error),
        onExit: (code) => {
          parent.loop.after(0, 'sandbox.message', () => this.#onExit(code ?? TERMINATED, errors))
        },
      })

      this.#thread.process.kill = parent.process.kill.bind(null)
      if (options.env === real.SHARE_ENV) this.#thread.process.env = parent.process.env
    }

    postMessage(...args: Parameters<MessagePort['postMessage']>): void {
      this.#port.postMessage(...args)
    }

    ref(): void {
      if (this.#thread.isAlive) this.#handle.ref()
    }

    unref(): void {
      this.#handle.unref()
    }

    terminate(): Promise<number> {
      this.ref()
      parent.loop.after(0, 'sandbox.terminate', () => this.#thread.kill('SIGKILL'))
      return this.#exit.promise
    }

    #onExit(code: number, errors: readonly unknown[]): void {
      const endpoint = endpointOf(this.#port)
      for (let next = endpoint.take(); next !== undefined; next = endpoint.take()) {
        this.emit('message', next.message)
      }

      this.#handle.unref()
      this.#exit.resolve(code)
      for (const error of errors) this.emit('error', error)
      this.emit('exit', code)
    }
  }
}
