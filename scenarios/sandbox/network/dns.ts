import dns, { type LookupAddress, type LookupOptions } from 'node:dns'
import { isIP } from 'node:net'
import { promisify } from 'node:util'
import { codedError } from '../coded-errors.ts'
import { restrictedCopyOf, type Members } from '../module-copy.ts'
import { defaultAccessors } from './module-exports.ts'
import type { NetworkStack } from './network-stack.ts'

type Callback = (error: Error | null, ...results: unknown[]) => void

/** Simulates `lookup`. The other functions query a name server, so they end the run (see `escape`). */
export function createDns(stack: NetworkStack): { promises: object } {
  function lookup(host: string, ...args: unknown[]): void {
    const callback = args.at(-1) as Callback
    if (typeof host !== 'string' || typeof callback !== 'function') {
      throw codedError('ERR_INVALID_ARG_TYPE', 'Expected a host name and a callback', TypeError)
    }

    const given = (args.length > 1 ? args[0] : null) as LookupOptions | number | null
    const options = typeof given === 'number' ? { family: given } : (given ?? {})
    const found = findAddress(stack, host, options)
    stack.defer('dns.lookup', () => {
      if (options.all) callback(null, [found])
      else callback(null, found.address, found.family)
    })
  }

  function lookupAsync(host: string, options?: unknown): Promise<unknown> {
    return new Promise((resolve) => {
      lookup(host, options, (_: null, address: unknown, family?: number) => {
        resolve(family === undefined ? address : { address, family })
      })
    })
  }

  const resultOrder = defaultAccessors('ResultOrder', 'verbatim')
  const derive = (name: string, real: object, own: Members): Members => {
    const simulated = { ...own, ...resultOrder }
    const exports = restrictedCopyOf(stack.runtime, name, real, {
      need: 'a name server',
      simulated,
    })
    return Object.assign(exports, { Resolver: createResolverClass(exports) })
  }

  Object.assign(lookup, { [promisify.custom]: lookupAsync })
  const promises = derive('dns/promises', dns.promises, { lookup: lookupAsync })
  return { ...derive('dns', dns, { lookup }), promises }
}

function findAddress(stack: NetworkStack, host: string, { family }: LookupOptions): LookupAddress {
  if (isIP(host) !== 0) return { address: host, family: isIP(host) }

  if (family === 6 || family === 'IPv6') {
    if (host !== 'localhost') stack.runtime.escape(`the IPv6 address of ${host}`)
    return { address: '::1', family: 6 }
  }

  if (host !== 'localhost' && !stack.runtime.canReach({ host })) {
    stack.runtime.escape(`the address of ${host}, which no --proxy names`)
  }
  return { address: stack.ipOf(host), family: 4 }
}

/** Constructing a resolver sends no query. Its methods end the run, like the module's functions. */
function createResolverClass(exports: Members): object {
  class Resolver {
    /** No query is ever pending. */
    cancel(): void {}
  }

  for (const [name, method] of Object.entries(exports)) {
    if (name in dns.Resolver.prototype) Reflect.set(Resolver.prototype, name, method)
  }
  return Resolver
}
