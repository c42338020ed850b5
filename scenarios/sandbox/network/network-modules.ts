import type * as http from 'node:http'
import { getBuiltinModule } from 'node:process'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { Factories, Runtime } from '../runtime.ts'
import { restrictedCopyOf, escaping } from '../module-copy.ts'
import { createDns } from './dns.ts'
import { createFetch } from './fetch.ts'
import { createHttp } from './http.ts'
import { createNet } from './net.ts'
import { NetworkStack, type ProcessGlobals } from './network-stack.ts'
import { tolerateTelemetry } from './telemetry.ts'
import { createHttp2, createHttps, createTls } from './unsupported-protocols.ts'

export function createNetworkModules(process: Runtime & ProcessGlobals): {
  modules: Factories
  globals: Factories
} {
  const runtime = tolerateTelemetry(process)
  const stack = once(() => new NetworkStack(runtime))
  const net = once(() => createNet(stack()))
  const dns = once(() => createDns(stack()))

  return {
    modules: {
      net,
      dns,
      'dns/promises': () => dns().promises,
      http: () => createHttp(stack(), net()),
      https: () => createHttps(runtime),
      http2: () => createHttp2(runtime),
      tls: () => createTls(runtime),
      dgram: () =>
        restrictedCopyOf(runtime, 'dgram', getBuiltinModule('node:dgram'), {
          need: 'a UDP socket',
        }),
    },
    globals: {
      // As in Node, a service that patches `http` does not affect `fetch`.
      fetch: () =>
        createFetch(
          stack(),
          once(() => createHttp(stack(), net())),
        ),
      WebSocket: () => escaping(runtime, 'a WebSocket'),
      EventSource: () => escaping(runtime, 'an EventSource'),
    },
  }
}

/**
 * `node:http` on a simulated node, for code that runs outside a service. Call `dispose` after the
 * simulation: an HTTP connection that is still open would keep the whole simulation in memory.
 */
export function httpOn(ports: NodePorts): typeof http & { dispose(): void } {
  const exitListeners: (() => void)[] = []
  const stack = new NetworkStack({
    clock: ports.clock,
    network: ports.network,
    random: ports.random,
    openHandle: () => ({ ref() {}, unref() {} }),
    onExit: (listener) => exitListeners.push(listener),
    canReach: () => true,
    escape(need) {
      throw new Error(`The simulation does not support ${need}`)
    },
  })

  return Object.assign(createHttp(stack, createNet(stack)), {
    dispose(): void {
      for (const listener of exitListeners.splice(0)) listener()
    },
  })
}

function once<T>(create: () => T): () => T {
  let value: T | undefined
  return () => (value ??= create())
}
