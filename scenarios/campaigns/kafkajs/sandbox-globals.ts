import { gunzip, gzip } from '#compression'
import { createHash, createHmac } from '#hashes'
import { EventEmitter, format, nextTick, promisify } from '#kafkajs-platform'
import { assert } from '../../../src/base/assert.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { SandboxNames } from '../../sandbox/commonjs-package.ts'
import { PortSocket } from './port-socket.ts'

/**
 * With Node's 1 ms, a program that keeps setting overdue timers would crawl through virtual time.
 */
const NEGATIVE_DELAY_MS = 50
const MAX_UNZIPPED_BYTES = 2 ** 30
const UINT32 = 2 ** 32

type Callback = (...values: unknown[]) => void

/** Stands in for Node's `Timeout` object. */
class SandboxTimer {
  timer: Timer | null = null

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  hasRef(): boolean {
    return true
  }
}

/**
 * Builds the globals and modules of one client incarnation. Time, timers, randomness and sockets
 * come from the node's ports, so timers stop when it crashes. Compression and hashing are real but
 * synchronous, because Node's thread pool would make their order nondeterministic.
 */
export function sandboxNames(ports: NodePorts): SandboxNames {
  const crypto = cryptoOf(ports)
  const globals: Record<string, unknown> = {
    ...timersOf(ports),
    Date: dateOf(ports),
    Math: mathOf(ports),
    process: processOf(ports),
    performance: { now: () => ports.clock.monoMs() },
    crypto,
    console: { log: ignore, info: ignore, warn: ignore, error: ignore, debug: ignore },
  }
  const global = { ...globals, Buffer }
  return {
    globals: { ...globals, global, globalThis: global },
    modules: {
      assert: (value: unknown, message: string) => assert(Boolean(value), message),
      crypto,
      events: EventEmitter,
      net: {
        connect: (options: object, onConnect: () => void) => connect(ports, options, onConnect),
      },
      tls: { connect: rejectTls },
      util: { format, promisify },
      zlib: zlibOf(),
    },
  }
}

function timersOf({ clock }: NodePorts): Record<string, unknown> {
  const arm = (handle: SandboxTimer, tag: string, delayMs: number, fn: () => void): void => {
    handle.timer = clock.after(delayMs, tag, fn)
  }
  const clear = (handle: unknown): void => {
    if (!(handle instanceof SandboxTimer) || handle.timer === null) return
    clock.cancel(handle.timer)
    handle.timer = null
  }
  return {
    setTimeout: (fn: Callback, delayMs?: number, ...values: unknown[]) => {
      const handle = new SandboxTimer()
      arm(handle, 'sandbox.timeout', delayOf(delayMs), () => fn(...values))
      return handle
    },
    setInterval: (fn: Callback, delayMs?: number, ...values: unknown[]) => {
      const handle = new SandboxTimer()
      const again = (): void =>
        arm(handle, 'sandbox.interval', delayOf(delayMs), () => {
          again()
          fn(...values)
        })
      again()
      return handle
    },
    setImmediate: (fn: Callback, ...values: unknown[]) => {
      const handle = new SandboxTimer()
      arm(handle, 'sandbox.immediate', 0, () => fn(...values))
      return handle
    },
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  }
}

/** As in Node, a delay is an integer of at least 1 ms. */
function delayOf(delayMs: number | undefined): number {
  if (delayMs !== undefined && delayMs < 0) return NEGATIVE_DELAY_MS
  return Math.max(1, Math.trunc(delayMs ?? 0) || 1)
}

function dateOf({ clock }: NodePorts): unknown {
  return new Proxy(Date, {
    construct: (target, args: unknown[], newTarget) =>
      Reflect.construct(target, args.length === 0 ? [clock.wallMs()] : args, newTarget) as object,
    get: (target, name, receiver) =>
      name === 'now' ? () => clock.wallMs() : (Reflect.get(target, name, receiver) as unknown),
  })
}

function mathOf({ random }: NodePorts): unknown {
  const stream = random.fork('sandbox math')
  return Object.assign(Object.create(Math) as object, { random: () => stream.u32() / UINT32 })
}

function processOf({ clock }: NodePorts): unknown {
  const hrtime = (since?: readonly [number, number]): [number, number] => {
    const nowMs = clock.monoMs()
    const seconds = Math.floor(nowMs / 1000)
    const nanos = Math.round((nowMs - seconds * 1000) * 1_000_000)
    if (since === undefined) return [seconds, nanos]
    const borrow = nanos < since[1] ? 1 : 0
    return [seconds - since[0] - borrow, nanos - since[1] + borrow * 1_000_000_000]
  }
  return {
    env: {},
    platform: 'linux',
    version: 'v22.0.0',
    hrtime: Object.assign(hrtime, {
      bigint: () => BigInt(Math.round(clock.monoMs() * 1000)) * 1000n,
    }),
    nextTick: (fn: Callback, ...values: unknown[]) => nextTick(() => fn(...values)),
    emitWarning: ignore,
    on: ignore,
  }
}

function cryptoOf({ random }: NodePorts): object {
  const stream = random.fork('sandbox crypto')
  return {
    createHash,
    createHmac,
    randomBytes: (count: number) => stream.bytes(count),
    getRandomValues: (target: Uint8Array) => {
      target.set(stream.bytes(target.length))
      return target
    },
  }
}

type ZlibDone = (error: Error | null, bytes?: Buffer) => void

function zlibOf(): object {
  const later =
    (work: (bytes: Buffer) => Buffer) =>
    (bytes: Buffer, done: ZlibDone): void => {
      nextTick(() => {
        try {
          done(null, work(bytes))
        } catch (error) {
          done(error instanceof Error ? error : new Error('zlib failed'))
        }
      })
    }
  return {
    gzip: later((bytes) => gzip(bytes)),
    unzip: later((bytes) => gunzip(bytes, MAX_UNZIPPED_BYTES)),
  }
}

function connect(ports: NodePorts, options: object, onConnect: () => void): PortSocket {
  const { host, port } = options as { host: string; port: number }
  return new PortSocket(ports, { host, port }, onConnect)
}

function rejectTls(): never {
  throw new Error('the sandbox has no TLS')
}

function ignore(): void {
  // The checks do not use the program's output.
}
