import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import type { ConnectWorker } from '../../fixture/launch/index.ts'
import { HOST, type Properties } from '../../fixture/launch/process/properties.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { putConnector } from '../support/measured-worker.ts'

const START = { intervalMs: 20, timeoutMs: 120_000 }

/** The benchmark's end of a task's control socket. */
export class ControlledTask {
  readonly #worker: ConnectWorker
  readonly #socket: Socket
  readonly #lines: ReturnType<typeof createInterface>

  private constructor(worker: ConnectWorker, socket: Socket) {
    this.#worker = worker
    this.#socket = socket
    // Killing the worker may reset the connection.
    this.#lines = createInterface(socket).on('error', () => undefined)
  }

  /** Creates a connector, and resolves when its only task has started. */
  static async start(
    worker: ConnectWorker,
    name: string,
    config: Properties,
  ): Promise<ControlledTask> {
    const sockets: Socket[] = []
    const server = createServer((socket) => sockets.push(socket))
    try {
      await once(server.listen(0, HOST), 'listening')
      const { port } = server.address() as AddressInfo
      await putConnector(worker, name, { ...config, 'control.port': `${port}` })
      await worker.waitUntil(`start the ${name} task`, () => sockets.length > 0, START)
      return new ControlledTask(worker, sockets[0]!)
    } finally {
      server.close()
    }
  }

  /** Returns the time of one run in milliseconds. Rejects unless the task reports `expected`. */
  async run(expected: string): Promise<number> {
    const fromMs = performance.now()
    this.#socket.write('.')
    const signal = AbortSignal.timeout(START.timeoutMs)
    const [line] = await once(this.#lines, 'line', { signal }).catch(() => ['nothing'])
    if (line === expected) return performance.now() - fromMs
    throw new KafketteError(
      'BENCH',
      `Expected the task to report "${expected}", found "${line}". Its worker wrote: ${this.#worker.output}`,
    )
  }
}
