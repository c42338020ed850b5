import dns from 'node:dns'
import { once } from 'node:events'
import http from 'node:http'
import net, { type AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { createNetworkModules } from '../../scenarios/sandbox/network/network-modules.ts'
import type { Handle } from '../../scenarios/sandbox/runtime.ts'
import { SimWorld } from '../../src/sim/sim-world.ts'

export const HOST = '127.0.0.1'
export const REAL = { net, http, dns, fetch }
export type Modules = typeof REAL
export type Scenario = (modules: Modules) => Promise<unknown>

/** The network modules of a process on the node `service`. It can also reach the node `peer`. */
export function simulatedHost() {
  const world = new SimWorld({ seed: 1, cutPermille: 0 })
  const { clock, network, random } = world.node('service').ports
  const handles = new Set<Handle>()

  const { modules, globals } = createNetworkModules({
    clock,
    network,
    random,
    isAlive: true,
    cwd: () => '/',
    openHandle() {
      const handle: Handle = { ref: () => handles.add(handle), unref: () => handles.delete(handle) }
      handle.ref()
      return handle
    },
    onExit() {},
    canReach: ({ host }) => [HOST, 'localhost', 'peer'].includes(host),
    beforeEffect: () => 'proceed',
    escape(need) {
      throw new Error(`needs ${need}`)
    },
    print() {},
  })
  const load = <T>(name: string): T => (modules[name] ?? globals[name])!() as T
  const loaded: Modules = {
    net: load('net'),
    http: load('http'),
    dns: load('dns'),
    fetch: load('fetch'),
  }

  async function run<T>(scenario: (modules: Modules) => Promise<T>): Promise<T> {
    let isSettled = false
    const result = scenario(loaded)
    void Promise.allSettled([result]).then(() => (isSettled = true))

    if (!(await world.runUntilAsync(() => isSettled, 1_000_000)))
      throw new Error('The scenario hangs')
    return result
  }

  return { world, clock, handles, load, run, ...loaded }
}

export async function listen(server: net.Server): Promise<number> {
  await once(server.listen(0, HOST), 'listening')
  return (server.address() as AddressInfo).port
}

/** The parts of an error that do not depend on a port number. */
export function describeError(error: unknown): object {
  const { name, code, errno, syscall, message, cause } = error as NodeJS.ErrnoException
  const text = code === undefined || syscall !== undefined ? message.replace(/:\d+/, '') : ''
  return { name, code, errno, syscall, text, cause: cause ? describeError(cause) : null }
}

/** Resolves with the socket's events when it has closed. */
export function eventsOf(socket: net.Socket): Promise<unknown[]> {
  const events: unknown[] = []
  for (const name of ['connect', 'ready', 'data', 'end', 'finish', 'close']) {
    socket.on(name, (value: unknown) => events.push([name, String(value), socket.readyState]))
  }
  socket.on('error', (error) => events.push(describeError(error)))
  return new Promise((resolve) => socket.once('close', () => resolve([...events])))
}

interface Served extends Modules {
  readonly server: http.Server
  readonly port: number
  readonly url: string
}

const route: http.RequestListener = (request, response) => {
  const { url, method, rawHeaders, socket } = request
  if (url === '/hang') return

  void text(request).then((body) => {
    if (url === '/close') socket.destroy()
    else if (url === '/reset') socket.resetAndDestroy()
    else if (url === '/partial') response.write('a')
    else if (url === '/large') response.end(Buffer.alloc(3_000_000))
    else if (url === '/redirect') response.writeHead(307, { location: '/' }).end()
    else
      response.setHeader('set-cookie', ['a', 'b']).end(
        `${method} ${rawHeaders
          .slice(2)
          .map((each) => each.toLowerCase())
          .sort()
          .join()} ${body}`,
      )
  })
}

export function served(act: (served: Served) => Promise<unknown>): Scenario {
  return async (modules) => {
    const server = modules.http.createServer(route)
    const port = await listen(server)
    try {
      return await act({ ...modules, server, port, url: `http://${HOST}:${port}` })
    } finally {
      server.close().closeAllConnections()
    }
  }
}

export function fetched(path: string, init: () => RequestInit = () => ({})): Scenario {
  return served(({ fetch, url }) =>
    fetch(url + path, init()).then(async (response) => {
      const { status, redirected, headers } = response
      const body = await response.text()
      return [status, redirected, headers.getSetCookie(), body.length, body.slice(0, 500)]
    }, describeError),
  )
}
