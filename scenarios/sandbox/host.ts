// Patches the functions that Node's own modules and generated code reach without the module loader.
// Each patch acts only while a simulated process is running.
import { getEventListeners } from 'node:events'
import { registerHooks } from 'node:module'
import process from 'node:process'
import zlib from 'node:zlib'
import { currentProcess, runOutside, type ProcessContext } from './process/context.ts'
import { cellOf } from './threads/thread-group.ts'
import { createDate } from './time.ts'
import { checkCallback } from './timers.ts'

type Method = (this: unknown, ...args: unknown[]) => unknown
type Replacement = (
  context: ProcessContext,
  args: unknown[],
  real: Method,
  self: unknown,
) => unknown

interface ZlibHandle {
  init: Method
  writeSync: Method
  onWritten: Method
}

declare const WebAssembly: {
  Module: new (bytes: unknown) => object
  Instance: new (module: object, imports: unknown) => object
}

let isInstalled = false

/** Prepares this process to run simulated ones. It cannot be undone. */
export function installSandbox(): void {
  if (isInstalled) return
  isInstalled = true

  routeErrors()
  patchQueues()
  patchTime()
  patchAtomics()
  patchCombinedSignals()
  patchZlib()
  patchWebAssembly()
  guardImports()
  intercept(Math, 'random', ({ randomness }) => randomness.random())
  intercept(process, 'cwd', (context) => context.cwd())

  // Finalizers run at random times, and those of `fetch` would keep an ended process in memory.
  intercept(FinalizationRegistry.prototype, 'register', () => {})
}

/** The loader cannot rewrite an `import()` in generated code, which therefore reaches Node's loader. */
function guardImports(): void {
  registerHooks({
    resolve(specifier, request, next) {
      const context = currentProcess()
      if (context !== undefined && new Set(request.conditions).has('import')) {
        context.escape(`import("${specifier}") in code that is generated at run time`)
      }
      return next(specifier, request)
    },
  })
}

function intercept(target: object, name: string, replacement: Replacement): void {
  const real = Reflect.get(target, name) as Method
  Reflect.set(target, name, function (this: unknown, ...args: unknown[]) {
    const context = currentProcess()
    return context === undefined ? real.apply(this, args) : replacement(context, args, real, this)
  })
}

/** A listener would also handle the runner's errors, which must keep their default action. */
function routeErrors(): void {
  intercept(process, 'emit', (context, args, real) => {
    const [event, error, promise] = args
    if (event === 'uncaughtException') {
      context.onUncaught(error)
    } else if (event === 'unhandledRejection') {
      context.loop.guard(() => context.onUnhandledRejection(error, promise as Promise<unknown>))
    } else {
      return runOutside(() => real.apply(process, args))
    }
    return true
  })

  // Without a listener, Node warns each time that a service handles a rejection late.
  process.on('rejectionHandled', () => {})

  // Node's other warnings appear once per host, so they would make the first run differ.
  intercept(process, 'emitWarning', (context, args, real) => {
    const [warning] = args
    const isOwn = warning instanceof Error && warning.name === 'MaxListenersExceededWarning'
    if (isOwn) context.process.emitWarning(warning)
    else runOutside(() => real.apply(process, args))
  })
}

function patchQueues(): void {
  intercept(process, 'nextTick', ({ loop }, [fn, ...values]) => {
    checkCallback(fn)
    loop.nextTick(() => fn(...values))
  })
  intercept(globalThis, 'queueMicrotask', ({ loop }, [fn], real) => {
    checkCallback(fn)
    real(() => loop.guard(fn))
  })
}

function patchTime(): void {
  const realNow = globalThis.Date.now
  const now = (): number => currentProcess()?.loop.wallMs() ?? realNow()
  globalThis.Date = createDate(now)
  globalThis.Date.prototype.constructor = globalThis.Date

  const formats = Intl.DateTimeFormat.prototype
  const realFormat = Object.getOwnPropertyDescriptor(formats, 'format')
  intercept(formats, 'formatToParts', (_, [date = now()], real, self) => real.call(self, date))
  Object.defineProperty(formats, 'format', {
    get() {
      const format = realFormat?.get?.call(this) as Method
      return (date = now()) => format(date)
    },
  })

  intercept(AbortSignal, 'timeout', ({ timers }, [delayMs], real) => {
    if (delayMs !== Number(delayMs) >>> 0) return real(delayMs) // Throws Node's error.

    const controller = new AbortController()
    const message = 'The operation was aborted due to timeout'
    const abort = (): void => controller.abort(new DOMException(message, 'TimeoutError'))
    timers.setTimeout(abort, delayMs).unref()
    return controller.signal
  })
}

/** Node keeps a combined signal while it has a listener, which would keep an ended process too. */
function patchCombinedSignals(): void {
  intercept(AbortSignal, 'any', (context, args, real) => {
    const signal = real(...args) as AbortSignal

    context.onExit(() => {
      for (const listener of getEventListeners(signal, 'abort'))
        signal.removeEventListener('abort', listener as () => void)
    })
    return signal
  })
}

/** Node's functions check the arguments and compare the value. */
function patchAtomics(): void {
  const toLimit = (given: unknown): number =>
    Number.isNaN(Number(given)) ? Infinity : Math.max(0, Number(given))

  intercept(Atomics, 'wait', (context, [array, index, value, timeoutMs], real) => {
    const result = real(array, index, value, 0)
    if (result !== 'timed-out') return result
    return context.threads.wait(context, cellOf(array, index), toLimit(timeoutMs))
  })
  intercept(Atomics, 'waitAsync', (context, [array, index, value, timeoutMs], real) => {
    const result = real(array, index, value, 0) as { value: string }
    if (result.value !== 'timed-out' || toLimit(timeoutMs) === 0) return result

    const wait = context.threads.waitAsync(context, cellOf(array, index), toLimit(timeoutMs))
    return { async: true, value: wait }
  })
  intercept(Atomics, 'notify', ({ threads }, [array, index, count], real) => {
    real(array, index, 0)
    return threads.notify(cellOf(array, index), toLimit(count))
  })
}

/** All of Node's asynchronous compression reaches the thread pool through a handle's `write`. */
function patchZlib(): void {
  const streams = [
    zlib.createGunzip(),
    zlib.createBrotliCompress(),
    zlib.createBrotliDecompress(),
    zlib.createZstdCompress(),
    zlib.createZstdDecompress(),
  ]

  for (const stream of streams) {
    const prototype = Object.getPrototypeOf(Reflect.get(stream, '_handle')) as ZlibHandle
    stream.close()

    intercept(prototype, 'init', (_, args, real, self) => {
      const handle = self as ZlibHandle
      handle.onWritten = args.find((each) => typeof each === 'function') as Method
      return real.apply(handle, args)
    })
    intercept(prototype, 'write', ({ timers }, args, _, self) => {
      const handle = self as ZlibHandle
      handle.writeSync(...args)
      timers.setImmediate(() => handle.onWritten())
    })
  }
}

function patchWebAssembly(): void {
  const { Module, Instance } = WebAssembly
  const instantiate = async (source: unknown, imports: unknown): Promise<object> => {
    if (source instanceof Module) return new Instance(source, imports)
    const module = new Module(source)
    return { module, instance: new Instance(module, imports) }
  }
  const read = async (response: unknown): Promise<ArrayBuffer> =>
    ((await response) as Response).arrayBuffer()

  intercept(WebAssembly, 'compile', async (_, [bytes]) => new Module(bytes))
  intercept(WebAssembly, 'instantiate', (_, [source, imports]) => instantiate(source, imports))
  intercept(WebAssembly, 'compileStreaming', async (_, [source]) => new Module(await read(source)))
  intercept(WebAssembly, 'instantiateStreaming', async (_, [source, imports]) =>
    instantiate(await read(source), imports),
  )
}
