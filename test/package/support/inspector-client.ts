import { EventEmitter, on, once } from 'node:events'
import type { Debugger } from 'node:inspector'

interface Message {
  readonly id?: number
  readonly method?: string
  readonly params?: unknown
  readonly result?: unknown
  readonly error?: { readonly message: string }
}

/** Attaches to Node's inspector over its WebSocket, as an editor does. */
export class InspectorClient {
  readonly #socket: WebSocket
  readonly #messages = new EventEmitter()
  readonly #pauses = on(this.#messages, 'Debugger.paused', { close: ['close'] })
  #nextId = 1

  private constructor(socket: WebSocket) {
    this.#socket = socket
    socket.addEventListener('close', () => this.#messages.emit('close'))
    socket.addEventListener('message', ({ data }) => {
      const message = JSON.parse(String(data)) as Message
      this.#messages.emit(message.method ?? String(message.id), message)
    })
  }

  static async connect(url: string) {
    const socket = new WebSocket(url)
    await once(socket, 'open')
    return new InspectorClient(socket)
  }

  async call(method: string, params: object = {}) {
    const id = this.#nextId++
    this.#socket.send(JSON.stringify({ id, method, params }))

    const [{ result, error }] = (await once(this.#messages, String(id))) as [Message]
    if (error !== undefined) throw new Error(`${method}: ${error.message}`)
    return result
  }

  /** Yields each pause until the connection closes. */
  async *pauses() {
    for await (const [message] of this.#pauses)
      yield (message as Message).params as Debugger.PausedEventDataType
  }

  [Symbol.dispose]() {
    this.#socket.close()
  }
}
