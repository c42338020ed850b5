import type http from 'node:http'
import { versions } from 'node:process'
import { checkOrigin, FetchDispatcher } from './fetch-dispatcher.ts'
import type { NetworkStack } from './network-stack.ts'

// oxlint-disable-next-line no-restricted-globals
const nodeFetch = globalThis.fetch

/** Where `setGlobalDispatcher` of the undici package stores the dispatcher for Node's `fetch`. */
const GLOBAL_DISPATCHER = Symbol.for(
  `undici.globalDispatcher.${Number.parseInt(versions.undici ?? '') >= 8 ? 2 : 1}`,
)

/** Node's own `fetch`, with a dispatcher that uses the simulated network. */
export function createFetch(stack: NetworkStack, getHttp: () => typeof http): typeof nodeFetch {
  let ownDispatcher: FetchDispatcher | undefined

  return async function fetch(input, init) {
    let dispatcher: unknown = init?.dispatcher ?? stack.runtime.globals?.[GLOBAL_DISPATCHER]
    if (!dispatcher) {
      // The dispatcher checks too, but by then the caller's line is no longer on the stack.
      const url = URL.parse(input instanceof Request ? input.url : String(input))
      if (url !== null) checkOrigin(stack, url)
      ownDispatcher ??= new FetchDispatcher(stack, getHttp())
      dispatcher = ownDispatcher
    }

    // Spreading would lose inherited options, for example if `init` is a `Request`.
    const get = (_: object, key: string): unknown =>
      key === 'dispatcher' ? dispatcher : init?.[key as keyof RequestInit]
    return nodeFetch(input, new Proxy({}, { get }))
  }
}
