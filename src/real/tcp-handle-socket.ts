import { Socket, type SocketConstructorOpts } from 'node:net'
import type { Address } from '../ports/network.ts'

interface ConnectRequest {
  oncomplete: (status: number) => void
}

interface TcpHandle {
  connect(request: ConnectRequest, address: string, port: number): number
  connect6(request: ConnectRequest, address: string, port: number): number
  close(): void
}

interface TcpBinding {
  readonly TCP: new (type: number) => TcpHandle
  readonly TCPConnectWrap: new () => ConnectRequest
  readonly constants: { readonly SOCKET: number }
}

/** Null if Node does not expose the binding, as under its permission model. */
export function loadTcpBinding(): TcpBinding | null {
  try {
    return (process as unknown as { binding(name: string): TcpBinding }).binding('tcp_wrap')
  } catch {
    return null
  }
}

/** A socket that connects without `Socket.prototype.connect`, to the first address that accepts. */
export class TcpHandleSocket extends Socket {
  readonly #binding: TcpBinding
  readonly #handle: TcpHandle
  readonly #addresses: readonly string[]

  constructor(binding: TcpBinding, addresses: readonly string[], options: SocketConstructorOpts) {
    const handle = new binding.TCP(binding.constants.SOCKET)
    super({ ...options, handle, manualStart: true } as object)
    this.#binding = binding
    this.#handle = handle
    this.#addresses = addresses

    // Node postpones reads and writes until `connect` while this is set.
    Reflect.set(this, 'connecting', true)
  }

  override connect(target: unknown): this {
    void this.#open((target as Address).port)
    return this
  }

  async #open(port: number): Promise<void> {
    const address = await this.#chooseAddress(port)
    if (this.destroyed) return

    this.#connectHandle(this.#handle, address, port, (status) => {
      if (this.destroyed) return
      if (status !== 0) return void this.destroy(connectError(status, address, port))

      Reflect.set(this, 'connecting', false)
      this.emit('connect')
      this.emit('ready')
      if (!this.isPaused()) this.read(0)
    })
  }

  /** A handle can make only one attempt, so other handles try the candidates. */
  async #chooseAddress(port: number): Promise<string> {
    const [first = '', second] = this.#addresses
    if (second === undefined) return first

    for (const address of this.#addresses) {
      const probe = new this.#binding.TCP(this.#binding.constants.SOCKET)
      const status = await new Promise((done) => this.#connectHandle(probe, address, port, done))
      probe.close()
      if (status === 0) return address
    }
    return first
  }

  #connectHandle(
    handle: TcpHandle,
    address: string,
    port: number,
    done: (status: number) => void,
  ): void {
    const request = new this.#binding.TCPConnectWrap()
    request.oncomplete = done

    const status = handle[address.includes(':') ? 'connect6' : 'connect'](request, address, port)
    if (status !== 0) done(status)
  }
}

/** Has the message and the fields of Node's own error. */
function connectError(errno: number, address: string, port: number): Error {
  const code = process.getBuiltinModule('node:util').getSystemErrorName(errno)
  const error = new Error(`connect ${code} ${address}:${port}`)
  return Object.assign(error, { errno, code, syscall: 'connect', address, port })
}
