// Sends a process's output, either as an HTTP response or on an upgraded connection.
import type { Duplex, Writable } from 'node:stream'
import type { FastifyReply } from 'fastify'
import type { ContainerLogEntry } from '../engine/container-log.ts'
import { frameOf } from './frames.ts'
import { upgrades } from './requests.ts'

/** A stream is closed when its client has this many bytes unread. */
const MAX_UNREAD_BYTES = 64 * 2 ** 20
const PROBE_INTERVAL_MS = 500

export class OutputStream {
  /** The client's standard input. Null unless the connection was upgraded. */
  readonly input: Duplex | null
  readonly #output: Writable
  readonly #hasTerminal: boolean
  readonly #closed = new AbortController()

  constructor(reply: FastifyReply, hasTerminal: boolean) {
    const type = `application/vnd.docker.${hasTerminal ? 'raw' : 'multiplexed'}-stream`
    this.input = upgrades.get(reply.request.raw)?.socket ?? null
    this.#output = this.input ?? reply.raw
    this.#hasTerminal = hasTerminal

    reply.hijack()
    this.#output.once('close', () => this.#closed.abort())
    if (this.input === null) {
      reply.raw.writeHead(200, { 'content-type': type }).flushHeaders()
      return
    }

    this.input.write(
      `HTTP/1.1 101 UPGRADED\r\nContent-Type: ${type}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
    )
    // Only a write shows whether the client has exited, or has just ended its input.
    const probe = setInterval(() => this.#send(Buffer.of()), PROBE_INTERVAL_MS).unref()
    this.input.once('close', () => clearInterval(probe))
  }

  /** Aborts when the client disconnects. */
  get signal(): AbortSignal {
    return this.#closed.signal
  }

  write(stream: ContainerLogEntry['stream'], output: string | Buffer): void {
    const data = Buffer.from(output)
    if (data.length === 0) return
    if (this.#hasTerminal)
      return this.#send(Buffer.from(data.toString('latin1').replaceAll('\n', '\r\n'), 'latin1'))

    this.#send(frameOf(stream, data))
  }

  end(): void {
    this.input?.resume()
    this.#output.end()
  }

  #send(bytes: Buffer): void {
    if (this.#output.writableLength > MAX_UNREAD_BYTES) this.#output.destroy()
    else if (this.#output.writable) this.#output.write(bytes)
  }
}
