// Runs the real jq, compiled to WebAssembly. Its memory is limited to 256 MiB.
//
// The package's own interface trims the output, and has no files or variables. So we replace those
// system calls, and call `main` ourselves. No call reaches the host's files or sockets.
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { runInNewContext } from 'node:vm'
import type * as JqWasm from 'jq-wasm'
import { messageOf } from '../../src/base/errors.ts'
import { lazyPackage, packageFilePath } from '../../src/base/lazy-package.ts'
import { UnsupportedCall } from '../model/program.ts'
import { MAX_OUTPUT_BYTES, type CommandCall, type Output } from './command.ts'

type SystemCall = (...args: number[]) => number
type SystemCalls = Record<string, SystemCall>

/** The build's minified names. */
interface Exports {
  readonly F: { readonly buffer: ArrayBuffer }
  /** `main` */
  readonly H: (count: number, pointers: number) => number
  /** Allocates on the stack. */
  readonly K: (sizeBytes: number) => number
}

/** The project's `lib` has no types for WebAssembly. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports }
}

const TIMEOUT_MS = 20_000
const STACK_BYTES = 2 ** 20
/** The arguments are on the stack. */
const MAX_ARGUMENT_BYTES = 512 * 2 ** 10
const FIRST_FILE = 100
const ENOENT = 44

const library = lazyPackage<typeof JqWasm>('jq-wasm')
let compiled: object | null = null

export async function jq(call: CommandCall, timeoutMs = TIMEOUT_MS): Promise<Output> {
  const module = (compiled ??= new WebAssembly.Module(
    readFileSync(packageFilePath('jq-wasm/jq.wasm')),
  ))
  const process = new JqProcess(call)
  // Each run has a new instance, because jq keeps its options in global variables.
  await library().loadJq({
    instantiateWasm: (imports, onSuccess) =>
      onSuccess(process.instantiate(module, imports['a'] as SystemCalls), module),
  })

  try {
    return runInNewContext('run()', { run: () => process.run() }, { timeout: timeoutMs }) as Output
  } catch (error) {
    if ((error as { code?: string }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    throw new UnsupportedCall(`jq has not finished after ${timeoutMs / 1000} seconds`)
  }
}

class JqProcess {
  readonly #call: CommandCall
  /** The unread bytes, by file descriptor. */
  readonly #inputs = new Map<number, Buffer>()
  readonly #stdout: Buffer[] = []
  readonly #stderr: Buffer[] = []
  #outputBytes = 0
  #exports!: Exports

  constructor(call: CommandCall) {
    this.#call = call
    this.#inputs.set(0, call.stdin)
  }

  instantiate(module: object, defaults: SystemCalls): object {
    const variables = Object.entries(this.#call.env).map((entry) => entry.join('='))
    const replacements: Record<string, (original: SystemCall) => SystemCall> = {
      ___syscall_openat: () => (_, path) => this.#open(path),
      // A file behaves like the standard input.
      ___syscall_fstat64: (original) => (_, stats) => original(0, stats),
      ___syscall_fcntl64: (original) => (_, command, args) => original(0, command, args),
      _fd_close: () => () => 0,
      _fd_read: () => (fd, vectors, count, result) =>
        this.#transfer(vectors, count, result, (target) => this.#read(fd, target)),
      _fd_write: () => (fd, vectors, count, result) =>
        this.#transfer(vectors, count, result, (source) => this.#write(fd, source)),
      _environ_sizes_get: () => (count, size) => {
        this.#memory.writeUInt32LE(variables.length, count)
        this.#memory.writeUInt32LE(sizeOf(variables), size)
        return 0
      },
      _environ_get: () => (pointers, text) => this.#store(variables, pointers, text),
      __localtime_js: () => () => reject('does not support local time'),
      __abort_js: () => () => reject('has run out of memory'),
    }

    const calls = Object.entries(defaults).map(([key, each]) => [
      key,
      replacements[each.name]?.(each) ?? each,
    ])
    const instance = new WebAssembly.Instance(module, { a: Object.fromEntries(calls) })
    this.#exports = instance.exports
    return instance
  }

  run(): Output {
    const words = ['jq', ...this.#call.args]
    if (sizeOf(words) > MAX_ARGUMENT_BYTES) reject('does not support over 512 KiB of arguments')

    const stackEnd = this.#exports.K(0) - STACK_BYTES
    const pointers = this.#exports.K(4 * (words.length + 1))
    this.#store(words, pointers, this.#exports.K(sizeOf(words)))

    let exitCode: number
    try {
      exitCode = this.#exports.H(words.length, pointers)
    } catch (error) {
      // That is how `exit` returns.
      const { status } = error as { status?: number }
      if (error instanceof UnsupportedCall) throw error
      if (status === undefined) reject(`has crashed: ${messageOf(error)}`)
      exitCode = status
    }

    // The build does not detect an overflow, which damages its global variables.
    if (this.#memory.subarray(stackEnd, stackEnd + 2 ** 16).some((byte) => byte !== 0))
      reject('has run out of stack')

    const stderr = String(Buffer.concat(this.#stderr))
    if (stderr.startsWith('jq: error: module not found')) reject('does not support modules')
    return { exitCode: exitCode & 0xff, stdout: Buffer.concat(this.#stdout), stderr }
  }

  get #memory(): Buffer {
    return Buffer.from(this.#exports.F.buffer)
  }

  /** Writes C strings, and an array of pointers to them. */
  #store(texts: readonly string[], pointers: number, start: number): number {
    let offset = start
    for (const [index, text] of texts.entries()) {
      this.#memory.writeUInt32LE(offset, pointers + 4 * index)
      offset += this.#memory.write(`${text}\0`, offset)
    }
    return 0
  }

  #open(pointer: number): number {
    const { shell, cwd, stdin } = this.#call
    const path = posix.resolve(
      cwd,
      this.#memory.toString('utf8', pointer, this.#memory.indexOf(0, pointer)),
    )
    const fd = FIRST_FILE + this.#inputs.size
    try {
      this.#inputs.set(fd, path === '/dev/stdin' ? stdin : shell.files.read(path))
      return fd
    } catch {
      return -ENOENT
    }
  }

  /** Implements `readv` and `writev`. `copy` returns the number of bytes that it has transferred. */
  #transfer(
    vectors: number,
    count: number,
    result: number,
    copy: (bytes: Buffer) => number,
  ): number {
    const memory = this.#memory
    let totalBytes = 0
    for (let vector = vectors; vector < vectors + 8 * count; vector += 8) {
      const start = memory.readUInt32LE(vector)
      totalBytes += copy(memory.subarray(start, start + memory.readUInt32LE(vector + 4)))
    }

    memory.writeUInt32LE(totalBytes, result)
    return 0
  }

  #read(fd: number, target: Buffer): number {
    const unread = this.#inputs.get(fd) ?? Buffer.of()
    this.#inputs.set(fd, unread.subarray(target.length))
    return unread.copy(target)
  }

  #write(fd: number, source: Buffer): number {
    this.#outputBytes += source.length
    if (this.#outputBytes > MAX_OUTPUT_BYTES) reject('has printed over 32 MiB')

    const chunks = fd === 1 ? this.#stdout : this.#stderr
    if (source.length > 0) chunks.push(Buffer.from(source))
    return source.length
  }
}

function sizeOf(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + Buffer.byteLength(text) + 1, 0)
}

function reject(problem: string): never {
  throw new UnsupportedCall(`Kafkette's jq ${problem}`)
}
