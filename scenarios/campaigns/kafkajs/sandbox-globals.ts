import { createHash, createHmac } from '#hashes'
import { EventEmitter, format, nextTick, promisify } from '#kafkajs-platform'
import { assert } from '../../../src/base/assert.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import { compress, decompress } from '../../../src/wire/compression/index.ts'
import type { SandboxNames } from '../../sandbox/commonjs-package.ts'
import { createRandomness } from '../../sandbox/randomness.ts'
import { createDate, createHrtime } from '../../sandbox/time.ts'
import { createTimers } from '../../sandbox/timers.ts'
import { PortSocket } from './port-socket.ts'

/** Saved schedules depend on this value. */
const NEGATIVE_DELAY_MS = 50
const GZIP = 1
const MAX_UNZIPPED_BYTES = 2 ** 30

type Callback = (...values: unknown[]) => void

/**
 * Builds the globals and modules of one client incarnation. Time, timers, randomness and sockets
 * come from the node's ports, so timers stop when it crashes. Compression and hashing are real but
 * synchronous, because Node's thread pool would make their order nondeterministic.
 */
export function sandboxNames(ports: NodePorts): SandboxNames {
  const { clock } = ports
  const { random, randomBytes, getRandomValues } = createRandomness(ports.random)
  const crypto = { createHash, createHmac, randomBytes, getRandomValues }
  const globals: Record<string, unknown> = {
    ...createTimers({ clock, overdueDelayMs: () => NEGATIVE_DELAY_MS }),
    Date: createDate(() => clock.wallMs()),
    Math: Object.assign(Object.create(Math) as object, { random }),
    process: processOf(ports),
    performance: { now: () => clock.monoMs() },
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

function processOf({ clock }: NodePorts): unknown {
  return {
    env: {},
    platform: 'linux',
    version: 'v22.0.0',
    hrtime: createHrtime(() => clock.monoMs()),
    nextTick: (fn: Callback, ...values: unknown[]) => nextTick(() => fn(...values)),
    emitWarning: ignore,
    on: ignore,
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
    gzip: later((bytes) => compress(GZIP, bytes)),
    unzip: later((bytes) => decompress(GZIP, bytes, MAX_UNZIPPED_BYTES)),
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
