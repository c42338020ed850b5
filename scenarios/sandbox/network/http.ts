import http from 'node:http'
import type { Clock } from '../../../src/ports/clock.ts'
import { restrictedCopyOf, escaping } from '../module-copy.ts'
import { Server as BaseServer } from './http-server.ts'
import { bindClass, extendBuiltin } from './module-exports.ts'
import type { NetModule } from './net.ts'
import type { NetworkStack } from './network-stack.ts'

/** The headers that Node generates after `Date`, and the final blank line. */
const HEADER_END =
  /(?<=\n)(?:Connection: .*\r\n(?:Keep-Alive: .*\r\n)?(?:(?:Content-Length|Transfer-Encoding): .*\r\n)?)?\r\n$/

interface ResponseInternals extends http.ServerResponse {
  _header: string
  _storeHeader(statusLine: string, headers: unknown): void
}

/** Node's own HTTP implementation on simulated sockets and virtual time. */
export function createHttp(stack: NetworkStack, net: NetModule): typeof http {
  const { runtime } = stack
  const ServerResponse = createResponseClass(runtime.clock)
  const Server = bindClass(runtime, BaseServer, { stack, Socket: net.Socket, ServerResponse })

  const Agent = extendBuiltin(http.Agent, {
    createConnection(this: { options?: http.AgentOptions } | undefined, ...args: unknown[]) {
      const env = this?.options?.proxyEnv
      if (env?.http_proxy || env?.HTTP_PROXY)
        runtime.escape('an HTTP proxy (the option "proxyEnv")')
      return net.createConnection(...args)
    },
  })
  const ClientRequest = extendBuiltin(http.ClientRequest, {}, (args) =>
    withDefaultAgent(args, exports.globalAgent),
  )
  const request = (...args: unknown[]): http.ClientRequest =>
    Reflect.construct(ClientRequest, args) as http.ClientRequest

  const exports: typeof http = restrictedCopyOf(runtime, 'http', http, {
    need: 'an HTTP feature that is not simulated',
    pure: [
      'IncomingMessage',
      'OutgoingMessage',
      'validateHeaderName',
      'validateHeaderValue',
      '_connectionListener',
    ],
    simulated: {
      ServerResponse,
      Server,
      createServer: (options: unknown, listener: unknown) => new Server(options, listener),
      Agent,
      globalAgent: new Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }),
      ClientRequest,
      request,
      get: (...args: unknown[]) => request(...args).end(),
      // Reading these three from Node's module would load its copy of undici.
      WebSocket: escaping(runtime, 'a WebSocket'),
      CloseEvent: escaping(runtime, 'a WebSocket (http.CloseEvent)'),
      MessageEvent: escaping(runtime, 'a WebSocket (http.MessageEvent)'),
    },
  })
  return exports
}

/** Node uses `_defaultAgent` when a request has no agent, and its class for `agent: false`. */
function withDefaultAgent(args: unknown[], _defaultAgent: http.Agent): unknown[] {
  const url = isUrl(args[0]) ? [args[0]] : []
  const [options, callback] = args.slice(url.length)

  if (typeof options === 'function') return [...url, { _defaultAgent }, options]
  return [...url, { ...(options as object), _defaultAgent }, callback]
}

/** Like Node, accepts other implementations of `URL`, but not the result of `url.parse`. */
function isUrl(value: unknown): boolean {
  if (typeof value === 'string') return true
  const { href, protocol, auth, path } = (value ?? {}) as Record<string, unknown>
  return Boolean(href && protocol) && auth === undefined && path === undefined
}

/** Node's own `Date` header comes from the real clock, and is cached with a real timer. */
function createResponseClass(clock: Clock): typeof http.ServerResponse {
  const base = http.ServerResponse.prototype as ResponseInternals

  return extendBuiltin(http.ServerResponse, {
    _storeHeader(this: ResponseInternals, statusLine: string, headers: unknown): void {
      const { sendDate } = this
      this.sendDate = false
      try {
        base._storeHeader.call(this, statusLine, headers)
      } finally {
        this.sendDate = sendDate
      }
      if (!sendDate || /\ndate:/i.test(this._header)) return

      // oxlint-disable-next-line no-restricted-globals
      const date = new Date(clock.wallMs()).toUTCString()
      this._header = this._header.replace(HEADER_END, `Date: ${date}\r\n$&`)
    },
  })
}
