import { AsyncResource } from 'node:async_hooks'
import { isIP, type AddressInfo } from 'node:net'
import { realTurn } from '#real-turn'
import type { Address } from '../../../src/ports/network.ts'
import type { Runtime } from '../runtime.ts'

export const LOOPBACK = '127.0.0.1'

export type NetworkRuntime = Pick<
  Runtime,
  'clock' | 'network' | 'random' | 'openHandle' | 'onExit' | 'canReach' | 'escape'
> &
  ProcessGlobals

export interface ProcessGlobals {
  /** The properties that the process has added to its `globalThis`. */
  readonly globals?: Readonly<Record<symbol, unknown>>
}

/** The native parser that `node:http` attaches to a socket. */
export interface HttpParser {
  [callbackIndex: number]: () => void
  onIncoming: (message: { readonly complete: boolean }, keepAlive: boolean) => unknown
  close(): void
}

/** The state that the network modules of one process share. */
export class NetworkStack {
  readonly runtime: NetworkRuntime
  readonly sockets = new Set<{ parser?: HttpParser | null }>()
  readonly #ipsByName = new Map<string, string>([['localhost', LOOPBACK]])
  readonly #namesByIp = new Map<string, string>()

  constructor(runtime: NetworkRuntime) {
    this.runtime = runtime
    // The process may end inside a parser's callback, where closing the parser is unsafe.
    runtime.onExit(() => void realTurn().then(() => this.#closeParsers()))
  }

  /** The simulated network routes by name, so each name gets an address in a range for tests (RFC 2544). */
  ipOf(host: string): string {
    const known = isIP(host) === 0 ? this.#ipsByName.get(host) : host
    if (known !== undefined) return known

    const index = this.#ipsByName.size
    const ip = `198.18.${index >> 8}.${index & 0xff}`
    this.#ipsByName.set(host, ip)
    this.#namesByIp.set(ip, host)
    return ip
  }

  /** Returns the address for `Network.connect`, or ends the run if the simulation does not have it. */
  route(host: string, port: number): Address {
    const address = { host: this.#namesByIp.get(host) ?? host, port }
    if (this.runtime.canReach(address)) return address
    return this.runtime.escape(`a connection to ${address.host}:${port}, which no --proxy names`)
  }

  /** Calls `fn` in a later event, and keeps the process running until then. */
  defer(tag: string, fn: () => void): void {
    const handle = this.runtime.openHandle()
    const context = new AsyncResource(tag)
    this.runtime.clock.after(0, tag, () => {
      handle.unref()
      context.runInAsyncScope(fn)
    })
  }

  /** An open parser is a root for the garbage collector, and references the whole process. */
  #closeParsers(): void {
    for (const socket of this.sockets) {
      socket.parser?.close()
      socket.parser = null
    }
    this.sockets.clear()
  }
}

export function addressInfo(address: string, port: number): AddressInfo {
  return { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port }
}
