import { AsyncResource } from 'node:async_hooks'
import { isIP, type AddressInfo, type OnReadOpts, type TcpNetConnectOpts } from 'node:net'
import { Duplex } from 'node:stream'
import { present } from '../../../src/base/assert.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { Connection, ConnectionHandler } from '../../../src/ports/network.ts'
import type { Handle } from '../runtime.ts'
import { abortError, codedError } from '../coded-errors.ts'
import { addressInfo, LOOPBACK, type HttpParser, type NetworkStack } from './network-stack.ts'
import { checkTimeout, parsePort, systemCodeOf, systemError } from './node-errors.ts'
import { catchAbsentCollector } from './telemetry.ts'

const UNSUPPORTED_OPTIONS = ['fd', 'handle', 'blockList'] as const

/** A symbol cannot collide with the properties that libraries add to a socket. */
export const ACCEPT = Symbol('accept')

export interface SocketOptions extends Partial<TcpNetConnectOpts> {
  readonly path?: string | null
  readonly highWaterMark?: number | undefined
}

type Done = (error?: Error | null) => void

interface Chunk {
  readonly chunk: string | Buffer
  readonly encoding: BufferEncoding
}

/** The state of one connection. A socket can connect again after it has closed. */
interface Link {
  readonly handle: Handle
  /** Events run in the asynchronous context that opened the connection. */
  readonly context: AsyncResource
  /** Null during a custom lookup. */
  connection: Connection | null
  /** Once the connection has ended, one write is lost. The peer's reset makes the next one fail. */
  state: 'reading' | 'paused' | 'ended' | 'broken'
  blockedWrite: Done | null
  onDestroy: (() => void) | null
}

/** `net.Socket` on the simulated network. */
export class Socket extends Duplex {
  connecting = false
  bytesRead = 0
  bytesWritten = 0
  timeout: number | undefined
  server: object | null = null
  declare parser?: HttpParser | null
  declare _undestroy: () => void
  readonly #stack: NetworkStack
  #link: Link | null = null
  #local: AddressInfo | undefined
  #remote: AddressInfo | undefined
  #hasRef = true
  #idleTimer: Timer | null = null
  #idleDeadlineMs = 0

  constructor(stack: NetworkStack, options?: SocketOptions) {
    const { signal, highWaterMark, allowHalfOpen = false } = options ?? {}
    super({ highWaterMark, allowHalfOpen, emitClose: false, decodeStrings: false })
    this.#stack = stack

    for (const name of UNSUPPORTED_OPTIONS) {
      if ((options?.[name] ?? null) !== null) stack.runtime.escape(`the socket option "${name}"`)
    }
    if (options?.onread) readIntoBuffer(this, options.onread)
    if (signal) this.#destroyOnAbort(signal)
  }

  get pending(): boolean {
    return this.#link === null || this.connecting
  }

  get readyState(): string {
    if (this.connecting) return 'opening'
    if (this.readable) return this.writable ? 'open' : 'readOnly'
    return this.writable ? 'writeOnly' : 'closed'
  }

  get bufferSize(): number {
    return this.writableLength
  }

  get localAddress(): string | undefined {
    return this.#local?.address
  }

  get localFamily(): string | undefined {
    return this.#local?.family
  }

  get localPort(): number | undefined {
    return this.#local?.port
  }

  get remoteAddress(): string | undefined {
    return this.#remote?.address
  }

  get remoteFamily(): string | undefined {
    return this.#remote?.family
  }

  get remotePort(): number | undefined {
    return this.#remote?.port
  }

  address(): Partial<AddressInfo> {
    return { ...this.#local }
  }

  connect(...args: unknown[]): this {
    const { options, callback } = parseAddressArguments<SocketOptions>(args)
    if (options.path) this.#stack.runtime.escape(`a Unix socket (${options.path})`)
    if (options.port === undefined) {
      throw codedError('ERR_MISSING_ARGS', 'Expected a port to connect to', TypeError)
    }
    const port = parsePort(options.port)
    const host = options.host || 'localhost'
    if (this.#link !== null) {
      return this.destroy(systemError('connect', this.connecting ? 'EALREADY' : 'EISCONN'))
    }

    if (callback !== undefined) this.once('connect', callback)
    if (this.destroyed) this._undestroy()
    this.connecting = true
    const link = this.#openLink()

    if (!options.lookup || isIP(host) !== 0) {
      this.#dial(link, host, host, port)
      return this
    }
    options.lookup(host, { family: options.family, all: true }, (error, found) => {
      if (this.#link !== link) return
      if (error) this.destroy(error)
      else
        this.#dial(
          link,
          host,
          typeof found === 'string' ? found : (found[0]?.address ?? host),
          port,
        )
    })
    return this
  }

  [ACCEPT](connection: Connection, local: AddressInfo, onDestroy: () => void): ConnectionHandler {
    const link = this.#openLink()
    link.connection = connection
    link.onDestroy = onDestroy

    this.#local = local
    this.#remote = addressInfo(local.address, connection.remote.port)
    this.read(0)
    return this.#createHandler(link, this.#remote)
  }

  setTimeout(timeoutMs: number, callback?: () => void): this {
    if (this.destroyed) return this
    checkTimeout(timeoutMs)

    this.timeout = timeoutMs
    this.#cancelIdleTimer()
    this._unrefTimer()

    if (callback === undefined) return this
    return timeoutMs === 0 ? this.off('timeout', callback) : this.once('timeout', callback)
  }

  /** The simulated network never delays a small write. */
  setNoDelay(): this {
    return this
  }

  /** The simulated network never drops an idle connection. */
  setKeepAlive(): this {
    return this
  }

  ref(): this {
    this.#hasRef = true
    this.#updateHandle()
    return this
  }

  unref(): this {
    this.#hasRef = false
    this.#updateHandle()
    return this
  }

  destroySoon(): void {
    if (this.writable) this.end()
    if (this.writableFinished) this.destroy()
    else this.once('finish', () => this.destroy())
  }

  resetAndDestroy(): this {
    if (this.#link === null) return this.destroy(closedError())
    if (this.connecting) return this.once('connect', () => this.resetAndDestroy())

    this.#link.connection?.destroy()
    return this.destroy()
  }

  override write(chunk: unknown, encoding?: BufferEncoding | Done, done?: Done): boolean {
    if (!this.writableEnded || !this.readableEnded || this.allowHalfOpen) {
      return super.write(chunk, encoding as BufferEncoding, done)
    }

    const error = codedError('EPIPE', 'This socket has been ended by the other party')
    const callback = typeof encoding === 'function' ? encoding : done
    this.destroy(error)
    return super.write(chunk, () => callback?.(error))
  }

  /** Node's name for restarting the idle timeout. Moving the deadline is cheaper than a new timer. */
  _unrefTimer(): void {
    if (!this.timeout) return
    this.#idleDeadlineMs = this.#stack.runtime.clock.monoMs() + this.timeout
    if (this.#idleTimer === null) this.#startIdleTimer(this.timeout)
  }

  override _read(): void {
    if (this.#link?.state !== 'paused') return
    this.#link.state = 'reading'
    this.#link.connection?.resumeReading()
    this.#updateHandle()
  }

  override _write(chunk: string | Buffer, encoding: BufferEncoding, done: Done): void {
    this.#send(copyBytes({ chunk, encoding }), done)
  }

  override _writev(chunks: Chunk[], done: Done): void {
    const buffers = chunks.map((each) =>
      typeof each.chunk === 'string' ? copyBytes(each) : each.chunk,
    )
    this.#send(Buffer.concat(buffers), done)
  }

  override _final(done: Done): void {
    const link = this.#link
    if (link === null) return done()
    if (this.connecting) return void this.once('connect', () => this._final(done))

    this.#stack.defer('socket.shutdown', done)
    link.connection?.close()
  }

  override _destroy(error: Error | null, done: Done): void {
    const link = this.#link
    this.#link = null
    this.#local = undefined
    this.connecting = false
    this.#cancelIdleTimer()

    this.#stack.defer('socket.close', () => {
      link?.blockedWrite?.(error ?? systemError('write', 'ECANCELED'))
      this.emit('close', error !== null)
      if (this.#link === null && !this.parser) this.#stack.sockets.delete(this)
    })
    link?.handle.unref()
    link?.connection?.close()

    done(error)
    link?.onDestroy?.()
  }

  #destroyOnAbort(signal: AbortSignal): void {
    const abort = (): void => void this.destroy(abortError(signal.reason))
    if (signal.aborted) return this.#stack.defer('socket.abort', abort)

    signal.addEventListener('abort', abort)
    this.once('close', () => signal.removeEventListener('abort', abort))
  }

  #openLink(): Link {
    this.bytesRead = 0
    this.bytesWritten = 0
    this.#remote = undefined
    this.#stack.sockets.add(this)
    this.#link = {
      handle: this.#stack.runtime.openHandle(),
      context: new AsyncResource('TCPWRAP'),
      connection: null,
      state: 'reading',
      blockedWrite: null,
      onDestroy: null,
    }
    return this.#link
  }

  /** `host` differs from the requested `name` only after a custom lookup. */
  #dial(link: Link, name: string, host: string, port: number): void {
    const stack = this.#stack
    const address = catchAbsentCollector(() => stack.route(host, port))
    if (address instanceof Error) return stack.defer('socket.error', () => this.destroy(address))

    const ip = stack.ipOf(host)
    if (isIP(name) === 0)
      stack.defer('socket.lookup', () => this.emit('lookup', null, ip, isIP(ip), name))

    const handler = this.#createHandler(link, addressInfo(ip, port))
    link.connection = stack.runtime.network.connect(address, handler)
  }

  #createHandler(link: Link, remote: AddressInfo): ConnectionHandler {
    const run = (fn: () => void): void => {
      if (this.#link === link) link.context.runInAsyncScope(fn)
    }
    return {
      onOpen: () => run(() => this.#onOpen(link, remote)),
      onData: (bytes) => run(() => this.#onData(link, bytes)),
      onDrain: () => run(() => this.#unblockWrite(link, null)),
      onClose: (error) => run(() => this.#onClose(link, remote, error)),
    }
  }

  #onOpen(link: Link, remote: AddressInfo): void {
    this.connecting = false
    this.#local = addressInfo(LOOPBACK, present(link.connection, 'open connection').local.port)
    this.#remote = remote
    this._unrefTimer()
    this.#updateHandle()

    this.emit('connect')
    this.emit('ready')
    if (!this.isPaused()) this.read(0)
  }

  #onData(link: Link, bytes: Buffer): void {
    this.bytesRead += bytes.length
    this._unrefTimer()
    if (this.push(bytes)) return

    link.state = 'paused'
    link.connection?.pauseReading()
    this.#updateHandle()
  }

  #onClose(link: Link, remote: AddressInfo, error: Error | null): void {
    if (this.connecting) {
      this.destroy(systemError('connect', systemCodeOf(error, 'ECONNREFUSED'), remote))
    } else if (error !== null) {
      this.destroy(systemError('read', systemCodeOf(error, 'ECONNRESET')))
    } else if (link.blockedWrite !== null) {
      this.#unblockWrite(link, systemError('write', 'EPIPE'))
    } else {
      link.state = 'ended'
      this.#updateHandle()
      this.push(null)
      this.read(0)
    }
  }

  #send(bytes: Buffer, done: Done): void {
    if (this.connecting) return this.#sendOnceConnected(bytes, done)
    const link = this.#link
    if (!link?.connection) return done(closedError())
    if (bytes.length === 0) return done()
    if (link.state === 'broken') return done(systemError('write', 'EPIPE'))

    this.bytesWritten += bytes.length
    this._unrefTimer()
    if (link.state === 'ended') {
      link.state = 'broken'
      done()
    } else if (link.connection.write([bytes])) {
      done()
    } else {
      link.blockedWrite = done
      this.#updateHandle()
    }
  }

  #sendOnceConnected(bytes: Buffer, done: Done): void {
    const send = (): void => {
      this.off('close', fail)
      this.#send(bytes, done)
    }
    const fail = (): void => {
      this.off('connect', send)
      done(codedError('ERR_SOCKET_CLOSED_BEFORE_CONNECTION', 'The socket closed while connecting'))
    }
    this.once('connect', send).once('close', fail)
  }

  #unblockWrite(link: Link, error: Error | null): void {
    const done = link.blockedWrite
    link.blockedWrite = null
    this._unrefTimer()
    this.#updateHandle()
    done?.(error)
  }

  /** As in libuv, a pending connect or write keeps the process running even after `unref`. */
  #updateHandle(): void {
    const link = this.#link
    if (link === null) return

    const isBusy = this.connecting || link.blockedWrite !== null
    if (isBusy || (this.#hasRef && link.state === 'reading')) link.handle.ref()
    else link.handle.unref()
  }

  #startIdleTimer(delayMs: number): void {
    const { clock } = this.#stack.runtime
    this.#idleTimer = clock.after(delayMs, 'socket.timeout', () => {
      this.#idleTimer = null
      const remainingMs = this.#idleDeadlineMs - clock.monoMs()
      if (remainingMs > 0) this.#startIdleTimer(remainingMs)
      else if (this.#link === null) this.emit('timeout')
      else this.#link.context.runInAsyncScope(() => this.emit('timeout'))
    })
  }

  #cancelIdleTimer(): void {
    if (this.#idleTimer !== null) this.#stack.runtime.clock.cancel(this.#idleTimer)
    this.#idleTimer = null
  }
}

/** Parses the arguments of `connect` and `listen`: options, a path, or a port and a host. */
export function parseAddressArguments<Options>(args: readonly unknown[]): {
  options: Options
  callback: (() => void) | undefined
} {
  const [first, second] = args
  const last = args.at(-1)
  const callback = typeof last === 'function' ? (last as () => void) : undefined

  if (typeof first === 'object' && first !== null) return { options: first as Options, callback }
  if (typeof first === 'string' && !(Number(first) >= 0)) {
    return { options: { path: first } as Options, callback }
  }

  const port = first === callback ? undefined : first
  const host = typeof second === 'string' ? second : undefined
  return { options: { port, host } as Options, callback }
}

/** With the option `onread`, a callback replaces the `data` event. */
function readIntoBuffer(socket: Duplex, onread: OnReadOpts): void {
  const emit = socket.emit.bind(socket)
  const nextBuffer = (): Uint8Array =>
    typeof onread.buffer === 'function' ? onread.buffer() : onread.buffer
  let target: Uint8Array | undefined

  socket.emit = (event: string | symbol, ...args: unknown[]): boolean => {
    if (event !== 'data') return emit(event, ...args)

    let unread = args[0] as Buffer
    while (unread.length > 0 && !socket.isPaused() && !socket.destroyed) {
      target ??= nextBuffer()
      const count = unread.copy(target)
      unread = unread.subarray(count)

      const result: unknown = onread.callback.call(socket, count, target)
      if (result === false) socket.pause()
      target = nextBuffer()
    }
    if (unread.length > 0 && !socket.destroyed) socket.unshift(unread)
    return true
  }
  socket.resume()
}

function copyBytes({ chunk, encoding }: Chunk): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk)
}

function closedError(): Error {
  return codedError('ERR_SOCKET_CLOSED', 'Socket is closed')
}
