import { ConnectionError, KafketteError, messageOf } from '../../src/base/errors.ts'
import { ChildCalls, type Methods } from '../../src/real/child-calls.ts'

/** kafkajs 2.2.4 sets a negative timeout. */
const NODE_FLAGS = ['--disable-warning=TimeoutNegativeWarning']

/** One of a benchmark's processes. Aborting the signal kills it and rejects any call. */
export class ChildProgram<Served extends Methods> extends ChildCalls<Served> {
  readonly #disposed: AbortController

  constructor(entry: string, moduleUrl: string, signal: AbortSignal) {
    const disposed = new AbortController()
    super(entry, moduleUrl, AbortSignal.any([signal, disposed.signal]), { execArgv: NODE_FLAGS })
    this.#disposed = disposed
  }

  override readonly call: ChildCalls<Served>['call'] = (method, ...args) =>
    super.call(method, ...args).catch((error: unknown) => {
      const code = error instanceof ConnectionError ? 'PROCESS' : 'LOAD'
      throw new KafketteError(code, messageOf(error))
    })

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort()
    await this.ended
  }
}
