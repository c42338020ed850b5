type Restore = () => void

const GLOBAL_FUNCTIONS = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'fetch',
] as const

const CRYPTO_FUNCTIONS = [
  'randomBytes',
  'randomFill',
  'randomFillSync',
  'randomInt',
  'randomUUID',
] as const

/**
 * Runs `fn` while the global clocks, timers and random sources throw, to test that code uses only
 * its ports. Only the synchronous part of `fn` is guarded.
 *
 * Microtasks are forbidden too, because a node's behaviour must not depend on the order in which
 * promises settle. Sandboxed clients that use promises run outside this guard; see
 * `SimWorld.runUntilAsync`.
 */
export function withForbiddenGlobals<T>(fn: () => T): T {
  const restores: Restore[] = []
  const nodeCrypto = process.getBuiltinModule('node:crypto')
  const { syncBuiltinESMExports } = process.getBuiltinModule('node:module')
  try {
    for (const name of GLOBAL_FUNCTIONS) restores.push(forbid(globalThis, name))
    for (const name of CRYPTO_FUNCTIONS) restores.push(forbid(nodeCrypto, name))
    restores.push(forbid(Math, 'random'))
    restores.push(forbid(performance, 'now'))
    restores.push(forbid(process, 'nextTick'))
    restores.push(forbid(AbortSignal, 'timeout'))
    restores.push(replace(process, 'hrtime', forbiddenHrtime()))
    restores.push(forbid(globalThis.crypto, 'randomUUID'))
    restores.push(forbid(globalThis.crypto, 'getRandomValues'))
    restores.push(replace(globalThis, 'Date', TimelessDate))
    // Named imports of built-in modules are not updated without this call.
    syncBuiltinESMExports()
    return fn()
  } finally {
    for (const restore of restores.toReversed()) restore()
    syncBuiltinESMExports()
  }
}

function forbiddenHrtime(): () => never {
  return Object.assign(() => throwForbidden('process.hrtime'), {
    bigint: () => throwForbidden('process.hrtime.bigint'),
  })
}

/** Allows dates with an explicit time, but not the current time. */
const TimelessDate = new Proxy(Date, {
  apply: () => throwForbidden('Date'),
  construct: (target, args: unknown[], newTarget) =>
    args.length === 0
      ? throwForbidden('new Date')
      : (Reflect.construct(target, args, newTarget) as object),
  get: (target, name, receiver) =>
    name === 'now'
      ? () => throwForbidden('Date.now')
      : (Reflect.get(target, name, receiver) as unknown),
})

function forbid(owner: object, name: string): Restore {
  return replace(owner, name, () => throwForbidden(name))
}

function replace(owner: object, name: string, value: unknown): Restore {
  const own = Object.getOwnPropertyDescriptor(owner, name)
  Object.defineProperty(owner, name, { value, configurable: true, writable: true })
  return () => {
    if (own === undefined) Reflect.deleteProperty(owner, name)
    else Object.defineProperty(owner, name, own)
  }
}

function throwForbidden(name: string): never {
  throw new Error(`${name} is forbidden in simulation: use the ports`)
}
