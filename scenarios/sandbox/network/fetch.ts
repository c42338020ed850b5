import type http from 'node:http'
import { checkOrigin, FetchDispatcher } from './fetch-dispatcher.ts'
import type { NetworkStack } from './network-stack.ts'

// oxlint-disable-next-line no-restricted-globals
const nodeFetch = globalThis.fetch

/** Node's own `fetch`, with a dispatcher that uses the simulated network. */
export function createFetch(stack: NetworkStack, getHttp: () => typeof http): typeof nodeFetch {
  let ownDispatcher: FetchDispatcher | undefined
  // Node cancels the body of a collected response, and stops following the signal of a collected
  // request. They are kept for the life of the process, so garbage collection has no effect.
  const retained: unknown[] = []
  stack.runtime.onExit(() => (retained.length = 0))

  return async function fetch(input, init) {
    let dispatcher: unknown = init?.dispatcher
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

    retained.push(input, init)
    const response = await nodeFetch(input, new Proxy({}, { get }))
    retained.push(response)
    return response
  }
}
