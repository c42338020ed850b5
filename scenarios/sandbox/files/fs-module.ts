// Builds `node:fs` and `node:fs/promises` for one process.
import realFs from 'node:fs'
import { promisify } from 'node:util'
import { present } from '../../../src/base/assert.ts'
import type { Runtime } from '../runtime.ts'
import { escapeMissing } from '../module-copy.ts'
import type { Descriptors } from './descriptors.ts'
import { Dir } from './directory-handle.ts'
import { FileHandle, type PromiseForms, type StreamFactories } from './file-handle.ts'
import { createStreams } from './file-streams.ts'
import { toOptions, toPath } from './fs-arguments.ts'
import { invalidType } from './fs-errors.ts'
import type { FileNamespace } from './namespace.ts'
import { runAsPromise, runLater, runNow, type Callback } from './operation-runner.ts'
import {
  descriptorOperations,
  pathOperations,
  wholeFileOperations,
  type Operations,
} from './operations.ts'
import { TreeOperations } from './tree-operations.ts'

export type FsModule = Record<string, unknown>

/** Validates the first argument, and returns the operation with its arguments applied. */
type Prepare = (args: unknown[]) => () => unknown

const DEFAULT_READ_BYTES = 16_384
const EXPORTS_WITHOUT_IO = ['constants', 'Stats', 'Dirent', '_toUnixTimestamp']

/** The operations that return a count and their buffer, with the names of the two. */
const TRANSFER_RESULTS: Readonly<Record<string, readonly [string, string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
}

export function createFsModule(namespace: FileNamespace, descriptors: Descriptors): FsModule {
  const { runtime } = namespace
  const trees = new TreeOperations(namespace, descriptors)
  const { F_OK, R_OK, W_OK, X_OK } = realFs.constants
  const fs: FsModule = { Dir, F_OK, R_OK, W_OK, X_OK, ...existsForms(namespace) }
  const forms: PromiseForms = {}

  function add<First>(operations: Operations<First>, parse: (first: unknown) => First): void {
    for (const [name, operation] of Object.entries(operations)) {
      const prepare: Prepare = ([first, ...rest]) => {
        const parsed = parse(first)
        return () => operation(parsed, ...(rest as never[]))
      }
      fs[`${name}Sync`] = (...args: unknown[]) => runNow(prepare(args))
      fs[name] = callbackForm(runtime, name, prepare)
      forms[name] = promiseForm(runtime, name, prepare)
    }
  }

  function opendir(path: string, options: unknown): Dir {
    const entries = trees.list(path, { ...toOptions(options), withFileTypes: true }, 'opendir')
    return new Dir(runtime, path, entries)
  }

  add({ ...pathOperations(namespace, descriptors, trees), opendir }, toPath)
  add(descriptorOperations(namespace, descriptors), (fd) => fd as number)
  add(wholeFileOperations(descriptors), toFile)

  for (const name of EXPORTS_WITHOUT_IO) fs[name] = Reflect.get(realFs, name)
  for (const form of [fs.realpath, fs.realpathSync]) Reflect.set(form as object, 'native', form)
  for (const name of Object.keys(TRANSFER_RESULTS)) {
    Reflect.set(fs[name] as object, promisify.custom, forms[name])
  }

  const streams = createStreams(fs)
  Object.assign(fs, streams, { promises: createPromises(runtime, forms, streams) })
  escapeMissing(fs, realFs, 'fs', runtime)
  return fs
}

function createPromises(runtime: Runtime, basic: PromiseForms, streams: StreamFactories): FsModule {
  const forms: PromiseForms = {
    ...basic,
    writeFile: iterableForm(basic, 'writeFile', 'w'),
    appendFile: iterableForm(basic, 'appendFile', 'a'),
    async open(...args) {
      const fd = await present(basic.open, 'open')(...args)
      return new FileHandle(fd as number, forms, streams)
    },
  }

  const promises: FsModule = { constants: realFs.constants }
  for (const name in realFs.promises) if (name in forms) promises[name] = forms[name]
  escapeMissing(promises, realFs.promises, 'fs.promises', runtime)
  return promises
}

function callbackForm(runtime: Runtime, name: string, prepare: Prepare): unknown {
  return (...given: unknown[]): void => {
    // Wrappers forward omitted arguments as undefined, also after the callback.
    const index = given.findLastIndex((arg) => typeof arg === 'function')
    if (index === -1 && name === 'close') return runLater(runtime, prepare(given), throwIfFailed)
    if (index === -1) throw invalidType('cb', 'of type function', given.at(-1))

    const callback = given[index] as Callback
    const args = withReadBuffer(name, given.slice(0, index))
    const withBuffer: Callback = (error, count) => callback(error, count ?? 0, args[1])
    runLater(runtime, prepare(args), name in TRANSFER_RESULTS ? withBuffer : callback)
  }
}

function promiseForm(runtime: Runtime, name: string, prepare: Prepare): PromiseForms[string] {
  return async (...given) => {
    const args = withReadBuffer(name, given)
    const result = await runAsPromise(runtime, prepare(args))

    const keys = TRANSFER_RESULTS[name]
    return keys === undefined ? result : { [keys[0]]: result, [keys[1]]: args[1] }
  }
}

/** The promise forms of `writeFile` and `appendFile` also accept streams and other iterables. */
function iterableForm(forms: PromiseForms, name: string, flag: string): PromiseForms[string] {
  const write = present(forms[name], name)

  return async (target, data, given) => {
    const isObject = typeof data === 'object' && data !== null && !ArrayBuffer.isView(data)
    const isIterable = isObject && (Symbol.iterator in data || Symbol.asyncIterator in data)
    if (!isIterable) return write(target, data, given)

    const file = toFile(target)
    const options = toOptions(given)
    const open = present(forms.open, 'open')
    const fd =
      typeof file === 'number' ? file : await open(file, options.flag ?? flag, options.mode)
    try {
      for await (const chunk of data as AsyncIterable<unknown>) await write(fd, chunk, options)
      return undefined
    } finally {
      if (fd !== file) await present(forms.close, 'close')(fd)
    }
  }
}

function existsForms(namespace: FileNamespace): FsModule {
  const { runtime } = namespace

  function existsSync(path: unknown): boolean {
    try {
      return namespace.tryFind(toPath(path)) !== null
    } catch {
      return false
    }
  }

  function exists(path: unknown, callback: (exists: unknown) => void): void {
    runLater(
      runtime,
      () => existsSync(path),
      (_error, result) => callback(result),
    )
  }

  const promised = (path: unknown): unknown => runAsPromise(runtime, () => existsSync(path))
  return { existsSync, exists: Object.assign(exists, { [promisify.custom]: promised }) }
}

/** An asynchronous `read` may take its buffer as an option, or allocate one. */
function withReadBuffer(name: string, args: unknown[]): unknown[] {
  if (name !== 'read' || ArrayBuffer.isView(args[1])) return args

  const options = (args[1] ?? {}) as { buffer?: unknown }
  return [args[0], options.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES), options]
}

function toFile(value: unknown): string | number {
  if (value instanceof FileHandle) return value.fd
  return typeof value === 'number' ? value : toPath(value)
}

function throwIfFailed(error: unknown): void {
  if (error !== null) throw error
}
