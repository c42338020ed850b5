import { EventEmitter } from 'node:events'
import type * as Fs from 'node:fs'
import { isBuiltin } from 'node:module'
import { constants } from 'node:os'
import { resolve } from 'node:path'
import host from 'node:process'
import { Readable, Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { inspect, parseEnv } from 'node:util'
import { codedError } from '../coded-errors.ts'
import type { NodeCommand } from '../modules/node-command.ts'
import { createHrtime } from '../time.ts'
import { escaping, withLazy, type Members } from '../module-copy.ts'
import type { ProcessContext } from './context.ts'
import { resourceMembers } from './machine.ts'
import { setTimeZone } from './shared-objects.ts'

const SAME_AS_HOST = [
  ['version', 'versions', 'arch', 'platform', 'release', 'config', 'features', 'execPath'],
  ['debugPort', 'getuid', 'geteuid', 'getgid', 'getegid', 'getgroups', 'nextTick'],
].flat()

/** A worker has these for its IPC channel. Libraries test for them to detect a parent process. */
const IPC_FUNCTIONS = new Set(['send', '_send', 'disconnect', '_disconnect'])

const HOST_FUNCTIONS = Object.entries(Object.getOwnPropertyDescriptors(host))
  .filter(([name, { value }]) => typeof value === 'function' && !IPC_FUNCTIONS.has(name))
  .map(([name]) => name)
  .filter((name) => !(name in EventEmitter.prototype))

const HARMLESS_SIGNALS = new Set(['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGUSR1', 'SIGWINCH'])
const SIGNAL_NUMBERS: Readonly<Record<string, number>> = constants.signals

export function createProcessObject(
  context: ProcessContext,
  command: NodeCommand,
  pid: number,
  env: Readonly<Record<string, string>>,
): NodeJS.Process {
  const { loop } = context
  const process = new EventEmitter() as EventEmitter & Members
  for (const name of HOST_FUNCTIONS) process[name] = escaping(context, `process.${name}()`)
  for (const name of SAME_AS_HOST) process[name] = Reflect.get(host, name)

  Object.assign(
    process,
    resourceMembers(),
    lifetimeMembers(context, pid),
    fileMembers(context, command.cwd),
    {
      [Symbol.toStringTag]: 'process',
      pid,
      ppid: 1,
      title: 'node',
      argv0: 'node',
      argv: [host.execPath, command.entry, ...command.args],
      execArgv: [...command.execArgv],
      env: createEnv(context, env),
      hrtime: createHrtime(() => loop.monoMs()),
      uptime: () => loop.uptimeMs() / 1000,
      emitWarning: emitWarning.bind(null, context, command.hidesWarnings),
      sourceMapsEnabled: false,
      setSourceMapsEnabled: (isEnabled: boolean) => void (process.sourceMapsEnabled = isEnabled),
      hasUncaughtExceptionCaptureCallback: () => false,
      getBuiltinModule: (id: string) =>
        isBuiltin(id) ? context.builtin(id.replace(/^node:/, '')) : undefined,
      dlopen: (_: unknown, file: string) => context.escape(`a native addon (${file})`),
      // safer-buffer reads a limit from this binding when it loads.
      binding: (name: string) =>
        name === 'buffer' ? context.builtin(name) : context.escape(`process.binding("${name}")`),
    },
  )

  let exitCode: number | undefined
  Object.defineProperty(process, 'exitCode', {
    enumerable: true,
    get: () => exitCode,
    set: (code: unknown) => {
      exitCode = parseExitCode(code)
    },
  })

  return withLazy(process, {
    stdout: () => createOutput(context, 1),
    stderr: () => createOutput(context, 2),
    stdin: () => Object.assign(Readable.from([], { objectMode: false }), { fd: 0 }),
    allowedNodeEnvironmentFlags: () => host.allowedNodeEnvironmentFlags,
    report: () => ({
      getReport: describeLibraries,
      writeReport: escaping(context, 'process.report.writeReport()'),
    }),
  }) as unknown as NodeJS.Process
}

/** Returns whether the process survives the signal. */
export function emitSignal(process: NodeJS.EventEmitter, name: string): boolean {
  return process.emit(name, name, SIGNAL_NUMBERS[name]) || HARMLESS_SIGNALS.has(name)
}

function lifetimeMembers(context: ProcessContext, pid: number): Members {
  const die = (signal: string): void => {
    context.kill(signal)
    context.checkAlive()
  }

  return {
    abort: () => die('SIGABRT'),
    exit: (code?: number) => {
      if (code !== undefined) context.process.exitCode = code
      context.exit()
      context.checkAlive()
    },
    kill: (target: unknown, signal: string | number = 'SIGTERM') => {
      if (Number(target) !== pid) context.escape(`another process (process.kill ${String(target)})`)
      if (signal === 0) return true

      const name = signalName(signal)
      if (name === 'SIGSTOP' || name === 'SIGTSTP') context.escape(`job control (${name})`)
      if (name !== 'SIGKILL' && context.process.listenerCount(name) > 0) context.signal(name)
      else if (!HARMLESS_SIGNALS.has(name)) die(name)
      return true
    },
  }
}

function signalName(signal: string | number): string {
  const entry = Object.entries(SIGNAL_NUMBERS).find((each) => each.includes(signal))
  if (entry !== undefined) return entry[0]
  throw codedError('ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`, TypeError)
}

function parseExitCode(code: unknown): number | undefined {
  if (code === undefined || code === null) return undefined

  const value = typeof code === 'string' && code !== '' ? Number(code) : code
  if (Number.isInteger(value)) return value as number

  const message = `Expected an integer exit code, found ${inspect(code)}`
  throw codedError('ERR_INVALID_ARG_TYPE', message, TypeError)
}

function fileMembers(context: ProcessContext, initialCwd: string): Members {
  const fs = (): typeof Fs => context.builtin('fs') as typeof Fs
  let cwd = initialCwd

  return {
    cwd: () => cwd,
    chdir: (directory: string) => {
      const path = resolve(cwd, directory)
      fs().readdirSync(path) // Throws unless it is a directory.
      cwd = path
    },
    umask: (mask?: unknown) => (mask === undefined ? 0o22 : context.escape('process.umask(mask)')),
    loadEnvFile: (path = '.env') => {
      const variables = parseEnv(fs().readFileSync(path, 'utf8'))
      for (const [name, value] of Object.entries(variables)) context.process.env[name] ??= value
    },
  }
}

function createEnv(context: ProcessContext, env: Readonly<Record<string, string>>): object {
  const set = (target: object, name: string | symbol, value: unknown): boolean => {
    if (name === 'TZ' && context.isAlive) setTimeZone(String(value))
    return Reflect.set(target, name, String(value))
  }
  return new Proxy({ ...env }, { set })
}

function createOutput(context: ProcessContext, fd: number): Writable {
  const decoder = new StringDecoder()
  const stream = new Writable({
    autoDestroy: false,
    write: (chunk: Buffer, _, done) => {
      context.print(decoder.write(chunk))
      done()
    },
  })

  // `pipe` ends every destination except the host's standard streams, but this one must stay open.
  const end = (...args: unknown[]): Writable => {
    const [chunk] = args
    const done = args.at(-1)
    if (typeof chunk === 'string' || chunk instanceof Uint8Array) stream.write(chunk)
    if (typeof done === 'function') stream.once('finish', done as () => void)
    context.loop.nextTick(() => stream.emit('finish'))
    return stream
  }
  return Object.assign(stream, { fd, end, _isStdio: true })
}

function emitWarning(
  context: ProcessContext,
  isQuiet: boolean,
  warning: string | Error,
  type?: string | { type?: string; code?: string },
  code?: unknown,
): void {
  const { process, loop } = context
  const options = typeof type === 'object' ? type : { type, code }
  const name = typeof options.type === 'string' ? options.type : 'Warning'
  const error: Error & { code?: unknown } =
    typeof warning === 'string'
      ? Object.assign(new Error(warning), { name, code: options.code })
      : warning

  loop.nextTick(() => {
    const label = typeof error.code === 'string' ? `[${error.code}] ` : ''
    if (!isQuiet) context.print(`(node:${process.pid}) ${label}${String(error)}\n`)
    process.emit('warning', error)
  })
}

let libraries: object | undefined

/** The part of a diagnostic report from which packages detect the C library. */
function describeLibraries(): object {
  if (libraries === undefined) {
    Reflect.set(host.report, 'excludeNetwork', true)
    const { header } = host.report.getReport() as { header: Members }
    libraries = { header: { glibcVersionRuntime: header.glibcVersionRuntime }, sharedObjects: [] }
  }
  return structuredClone(libraries)
}
