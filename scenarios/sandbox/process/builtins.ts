// The built-in modules and globals of a service, apart from those for the network and for files.
import { Console } from 'node:console'
import { EventEmitter } from 'node:events'
import process from 'node:process'
import util from 'node:util'
import type { Factories } from '../runtime.ts'
import { copyOf, escaping, restrictedCopyOf, withLazy, type Members } from '../module-copy.ts'
import { createWorkerThreads } from '../threads/worker-threads.ts'
import { createAsyncHooks } from './async-hooks.ts'
import { runOutside, type ProcessContext } from './context.ts'
import { createCrypto } from './crypto.ts'
import { createDiagnosticsChannel } from './diagnostics-channel.ts'
import { createOs, createV8 } from './machine.ts'
import { createPerfHooks } from './perf-hooks.ts'
import { createTimerPromises } from './timer-modules.ts'
import { createVm } from './vm.ts'

/** These use no time, randomness or I/O, except through the functions that `installSandbox` patches. */
const PURE = new Set(
  [
    ['assert', 'assert/strict', 'buffer', 'constants', 'events', 'punycode', 'querystring', 'url'],
    ['path', 'path/posix', 'path/win32', 'readline', 'readline/promises', 'string_decoder'],
    ['stream', 'stream/consumers', 'stream/promises', 'stream/web', 'util/types', 'zlib', 'sea'],
    ['_stream_duplex', '_stream_passthrough', '_stream_readable', '_stream_transform'],
    ['_stream_writable'],
  ].flat(),
)

const SIMULATED: Readonly<Record<string, (context: ProcessContext) => unknown>> = {
  async_hooks: createAsyncHooks,
  child_process: createChildProcess,
  cluster: createCluster,
  console: createConsole,
  crypto: createCrypto,
  diagnostics_channel: createDiagnosticsChannel,
  os: createOs,
  perf_hooks: createPerfHooks,
  process: (context) => context.process,
  sys: (context) => context.builtin('util'),
  timers: (context) =>
    withLazy({ ...context.timers }, { promises: () => context.builtin('timers/promises') }),
  'timers/promises': createTimerPromises,
  tty: (context) => restrict(context, 'tty', [], { isatty: () => false }),
  inspector: (context) => restrict(context, 'inspector', [], { url: () => undefined }),
  util: createUtil,
  v8: createV8,
  vm: createVm,
  worker_threads: createWorkerThreads,
  // Merely loading either of these would change how the host handles errors.
  domain: (context) => ({ active: null, create: escaping(context, 'domain.create()') }),
  repl: (context) => ({ start: escaping(context, 'repl.start()') }),
}

const REFLECT = Object.getOwnPropertyDescriptors(Reflect)

/** Garbage collection times differ between runs, so a service's weak references are never cleared. */
class StrongRef {
  readonly #target: unknown

  constructor(target: unknown) {
    this.#target = target
  }

  deref(): unknown {
    return this.#target
  }
}

export function createBuiltin(context: ProcessContext, name: string): unknown {
  const create = SIMULATED[name]
  if (create !== undefined) return create(context)
  if (!PURE.has(name)) return restrict(context, name)

  const real = load(name)
  return typeof real === 'function' ? real : copyOf(real)
}

export function globalFactories(context: ProcessContext): Factories {
  const member = (module: string, name: string) => (): unknown =>
    (context.builtin(module) as Members)[name]

  return {
    console: () => context.builtin('console'),
    crypto: member('crypto', 'webcrypto'),
    performance: member('perf_hooks', 'performance'),
    PerformanceObserver: member('perf_hooks', 'PerformanceObserver'),
    MessageChannel: member('worker_threads', 'MessageChannel'),
    MessagePort: member('worker_threads', 'MessagePort'),
    BroadcastChannel: member('worker_threads', 'BroadcastChannel'),
    // reflect-metadata keeps its registry on this object.
    Reflect: () => Object.defineProperties({}, REFLECT),
    WeakRef: () => StrongRef,
  }
}

function load(name: string): object {
  return runOutside(() => process.getBuiltinModule(`node:${name}`)) ?? {}
}

function restrict(
  context: ProcessContext,
  name: string,
  pure?: string[],
  simulated?: Members,
): Members {
  return restrictedCopyOf(context, name, load(name), { pure, simulated })
}

function createChildProcess(context: ProcessContext): Members {
  const module: Members = {}
  for (const name of Object.keys(load('child_process'))) {
    module[name] = function (command: unknown) {
      context.escape(`a child process (${name} "${String(command)}")`)
    }
  }
  return module
}

function createCluster(context: ProcessContext): object {
  const fork = escaping(context, 'a child process (cluster.fork)')
  const state = { isPrimary: true, isMaster: true, isWorker: false, workers: {}, settings: {} }
  return Object.assign(new EventEmitter(), state, { fork, setupPrimary: fork, setupMaster: fork })
}

function createUtil(context: ProcessContext): Members {
  return copyOf(util, {
    parseArgs: (config?: util.ParseArgsConfig) =>
      util.parseArgs({ ...config, args: config?.args ?? context.process.argv.slice(2) }),
  })
}

function createConsole({ process, loop }: ProcessContext): object {
  const { stdout, stderr } = process
  const output = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false })
  const startsMs = new Map<string, number>()

  const timeLog = (label = 'default', ...values: unknown[]): void => {
    const startMs = startsMs.get(label)
    if (startMs === undefined) process.emitWarning(`No such label '${label}'`)
    else output.log('%s: %dms', label, (loop.monoMs() - startMs).toFixed(3), ...values)
  }

  return Object.assign(output, {
    Console,
    time: (label = 'default') => void startsMs.set(label, loop.monoMs()),
    timeLog,
    timeEnd: (label = 'default') => {
      timeLog(label)
      startsMs.delete(label)
    },
  })
}
