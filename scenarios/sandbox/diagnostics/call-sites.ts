// Finds the line of the user's code that caused an operation, across asynchronous steps.
import {
  createHook,
  executionAsyncId,
  executionAsyncResource,
  type AsyncHook,
} from 'node:async_hooks'
import { getCallSites } from 'node:util'
import { present } from '../../../src/base/assert.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type {
  ConnectAddress,
  Connection,
  ConnectionHandler,
  Network,
} from '../../../src/ports/network.ts'
import type { CompiledService } from '../modules/program.ts'
import type { SourceLine } from '../runtime.ts'

/** The most that `getCallSites` allows. */
const MAX_FRAMES = 200
const MAX_CALLERS = 2

type Locator = Pick<CompiledService, 'locate'>

interface Frame {
  readonly site: SourceLine
  readonly functionName: string
}

interface Call {
  readonly site: SourceLine
  /** The user's functions on the stack, innermost first. */
  readonly frames: readonly Frame[]
  /** The library file that the line called, if any. */
  readonly callee: string | null
  /** The call in whose context the line ran. */
  readonly parent: Call | null
  hasUsedNetwork?: boolean
}

/** The innermost line of the user's code on the synchronous stack. */
export function siteOfStack(program: Locator): SourceLine | null {
  return callOnStack(program, null)?.site ?? null
}

function callOnStack(program: Locator, parent: Call | null): Call | null {
  const frames: Frame[] = []
  let callee: string | null = null

  // Unlike Error.stack, this ignores Error.stackTraceLimit and Error.prepareStackTrace.
  for (const frame of getCallSites(MAX_FRAMES, { sourceMap: false })) {
    const site = program.locate(frame.scriptName, frame.lineNumber, frame.columnNumber)
    if (site !== null) frames.push({ site, functionName: frame.functionName })
    else if (frames.length === 0)
      callee = frame.scriptName.includes('node_modules') ? frame.scriptName : null
  }

  const [first] = frames
  if (first === undefined) return null
  return { site: first.site, frames: withEarlierCallers(frames, parent), callee, parent }
}

/** An async function resumes without its callers, which were on the stack when it began to wait. */
function withEarlierCallers(frames: readonly Frame[], parent: Call | null): readonly Frame[] {
  const { site, functionName } = present(frames.at(-1), 'the outermost frame')
  const earlier = functionName === '' ? [] : (parent?.frames ?? [])
  const index = earlier.findLastIndex(
    (frame) => frame.functionName === functionName && frame.site.file === site.file,
  )

  return index < 0 ? frames : [...frames, ...earlier.slice(index + 1)]
}

/** A callback on the line of its caller adds nothing. */
function lineOf({ site, frames }: Call): SourceLine {
  const lines = new Map(
    frames.map((frame) => [`${frame.site.file}:${frame.site.line}`, frame.site]),
  )
  return { ...site, callers: [...lines.values()].slice(1, 1 + MAX_CALLERS) }
}

/** Captures a stack for every promise and tick until it is disposed, which is slow. */
export class CallSites {
  readonly #program: Locator
  readonly #hook: AsyncHook
  readonly #causes = new WeakMap<object, Call>()
  /** The running process's unfinished library calls, by the async IDs of their promises. */
  #pending = new Map<number, Call>()
  /** Set during a callback. An AsyncResource would also change the service's AsyncLocalStorage. */
  #scope: { readonly cause: Call | null; readonly lastId: number } | null = null
  #lastId = 0

  constructor(program: Locator) {
    this.#program = program
    this.#hook = createHook({
      init: (id, type, _trigger, resource) => {
        this.#lastId = id
        const inherited = this.#inherited()
        const call = callOnStack(program, inherited)
        if (type === 'PROMISE' && call?.callee) this.#pending.set(id, call)

        const cause = call ?? inherited
        if (cause !== null) this.#causes.set(resource, cause)
      },
      promiseResolve: (id) => this.#pending.delete(id),
    }).enable()
  }

  /** Null if the line is unknown, or if several lines could be the cause. */
  current(): SourceLine | null {
    const call = this.#cause()
    return call && lineOf(call)
  }

  /** Attributes the callback's work to the current line. */
  bind<F extends (...args: never[]) => unknown>(fn: F): F {
    const cause = this.#cause()
    const pending = this.#pending
    const run = (work: () => unknown): unknown => this.#run(pending, cause, work)
    return function (this: unknown, ...args: never[]): unknown {
      return run(() => fn.apply(this, args))
    } as F
  }

  /**
   * Wraps the ports of one process. A library that uses callbacks continues a call when a connection
   * opens or a response arrives, which async_hooks cannot see on a simulated network.
   */
  follow<P extends { readonly clock: Clock; readonly network: Network }>(ports: P): P {
    const pending = new Map<number, Call>()
    const clock = override(ports.clock, {
      after: (delayMs, tag, fn) => {
        const cause = pending === this.#pending ? this.#cause() : null
        return ports.clock.after(delayMs, tag, () => this.#run(pending, cause, fn))
      },
    })
    const network = override(ports.network, {
      connect: (address, handler) => this.#connect(pending, ports.network, address, handler),
      listen: (address, accept, done) => {
        const acceptInScope = (connection: Connection): ConnectionHandler =>
          wrapHandler(accept(connection), (work) => this.#run(pending, null, work))
        ports.network.listen(address, acceptInScope, (error, listener) =>
          this.#run(pending, null, () => done(error, listener)),
        )
      },
    })
    return { ...ports, clock, network }
  }

  dispose(): void {
    this.#hook.disable()
  }

  #connect(
    pending: Map<number, Call>,
    network: Network,
    address: ConnectAddress,
    handler: ConnectionHandler,
  ): Connection {
    let cause = this.#useNetwork()
    let awaitsResponse = false
    const wrapped = wrapHandler(handler, (work) => {
      awaitsResponse = false
      this.#run(pending, cause, work)
    })

    const connection = network.connect(address, wrapped)
    return override(connection, {
      write: (chunks, onSent) => {
        const writer = this.#useNetwork()
        // With requests from two lines in flight, the next response could belong to either.
        cause = awaitsResponse && !isSameLine(cause, writer) ? null : writer
        awaitsResponse = true
        return connection.write(chunks, onSent)
      },
    })
  }

  #useNetwork(): Call | null {
    const cause = this.#cause()
    for (const call of this.#pending.values()) call.hasUsedNetwork ||= isSameLine(call, cause)
    return cause
  }

  #run<T>(pending: Map<number, Call>, cause: Call | null, work: () => T): T {
    const outer = this.#scope
    // This is not restored, because the microtasks that follow belong to the same process.
    this.#pending = pending
    this.#scope = {
      cause: cause === null || this.#isAmbiguous(cause) ? null : cause,
      lastId: this.#lastId,
    }
    try {
      return work()
    } finally {
      this.#scope = outer
    }
  }

  #inherited(): Call | null {
    // A callback may run the next ticks that it has queued, which have their own causes.
    if (this.#scope !== null && executionAsyncId() <= this.#scope.lastId) return this.#scope.cause
    return this.#causes.get(executionAsyncResource()) ?? null
  }

  #cause(): Call | null {
    const inherited = this.#inherited()
    const call = callOnStack(this.#program, inherited)
    if (call === null) return inherited

    // A call without a promise, such as a pool's `release`, may send another line's queued request.
    const hasPromise = [...this.#pending.values()].some((other) => isSameLine(call, other))
    return !hasPromise && this.#isAmbiguous(call) ? null : call
  }

  /** Whether another line waits for the same library, which may have queued or batched its request. */
  #isAmbiguous(call: Call): boolean {
    const pending = [...this.#pending.values()]
    const own = [call, ...pending.filter((other) => isSameLine(call, other))]
    const callees = new Set(own.map(({ callee }) => callee))
    const packages = new Set(own.map(packageOf))

    // Calls into different files, such as a producer and a consumer, are independent once under way.
    const mayBeQueued = (other: Call): boolean =>
      other.hasUsedNetwork ? callees.has(other.callee) : packages.has(packageOf(other))
    return pending.some((other) => mayBeQueued(other) && !isWithin(call, other))
  }
}

function packageOf({ callee }: Call): string | undefined {
  return /^.*node_modules[\\/]([^\\/]+)/.exec(callee ?? '')?.[1]
}

function isSameLine(left: Call | null, right: Call | null): boolean {
  return left?.site.file === right?.site.file && left?.site.line === right?.site.line
}

/** True for the same line, and for a statement in the callback of `transaction(callback)`. */
function isWithin(call: Call, outer: Call): boolean {
  for (let step: Call | null = call; step !== null && step !== outer.parent; step = step.parent) {
    if (isSameLine(step, outer)) return true
  }
  return false
}

function wrapHandler(
  handler: ConnectionHandler,
  run: (work: () => void) => void,
): ConnectionHandler {
  return override(handler, {
    onOpen: () => run(() => handler.onOpen?.()),
    onData: (bytes) => run(() => handler.onData(bytes)),
    onClose: (error) => run(() => handler.onClose(error)),
  })
}

export function override<T extends object>(target: T, methods: Partial<T>): T {
  return new Proxy(target, {
    get: (_target, name): unknown => {
      const value: unknown = methods[name as keyof T] ?? target[name as keyof T]
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
}
