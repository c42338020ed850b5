// The result of `fs.promises.open`.
import { EventEmitter } from 'node:events'
import { createInterface, type Interface } from 'node:readline'
import { Readable, type Writable } from 'node:stream'
import { present } from '../../../src/base/assert.ts'
import { codedError } from '../coded-errors.ts'

export type PromiseForms = Record<string, (...args: unknown[]) => Promise<unknown>>

export interface StreamFactories {
  createReadStream(path: unknown, options?: unknown): Readable
  createWriteStream(path: unknown, options?: unknown): Writable
}

/** The methods that pass the descriptor to an operation. */
const OPERATIONS = {
  appendFile: 'appendFile',
  chmod: 'fchmod',
  chown: 'fchown',
  datasync: 'fdatasync',
  read: 'read',
  readFile: 'readFile',
  readv: 'readv',
  stat: 'fstat',
  sync: 'fsync',
  truncate: 'ftruncate',
  utimes: 'futimes',
  write: 'write',
  writeFile: 'writeFile',
  writev: 'writev',
}

export class FileHandle extends EventEmitter {
  fd: number
  readonly #forms: PromiseForms
  readonly #streams: StreamFactories
  #closed: Promise<unknown> | undefined

  static {
    for (const [method, name] of Object.entries(OPERATIONS)) {
      Reflect.set(this.prototype, method, function (this: FileHandle, ...args: unknown[]) {
        return this.#run(name, args)
      })
    }
  }

  constructor(fd: number, forms: PromiseForms, streams: StreamFactories) {
    super()
    this.fd = fd
    this.#forms = forms
    this.#streams = streams
  }

  readonly close = async (): Promise<void> => {
    if (this.#closed === undefined) {
      this.#closed = this.#run('close', [])
      this.fd = -1
      this.emit('close')
    }
    await this.#closed
  }

  createReadStream(options?: object): Readable {
    return this.#streams.createReadStream(undefined, { ...options, fd: this })
  }

  createWriteStream(options?: object): Writable {
    return this.#streams.createWriteStream(undefined, { ...options, fd: this })
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity })
  }

  readableWebStream(options?: object): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose: false, ...options }))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #run(name: string, args: unknown[]): Promise<unknown> {
    if (this.fd === -1) throw Object.assign(codedError('EBADF', 'file closed'), { syscall: name })
    return present(this.#forms[name], name)(this.fd, ...args)
  }
}
