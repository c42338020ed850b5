import { once } from 'node:events'
import type * as Http from 'node:http'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { unescape } from 'node:querystring'
import { markOwnServer } from '../../../src/real/http-direct.ts'
import { ActiveEffects, type ActiveEffect } from './active-effects.ts'
import { MIB, OutputLimits, toText, type SinkRow } from './hook-output.ts'

const MAX_BODY_BYTES = 16 * MIB
const MAX_RECEIVING_BYTES = 64 * MIB
const READ_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])

export interface RecordingEndpoint {
  readonly port: number
  /** Responds with this status and records nothing, until the effect is removed. */
  reject(status: number): ActiveEffect
}

/** The HTTP sink. It listens on a free port of 127.0.0.1. */
export class HttpRecorder implements RecordingEndpoint {
  readonly name = 'the HTTP sink'
  readonly http: RecordingEndpoint = this
  readonly port: number
  readonly #server: Server
  readonly #rejections = new ActiveEffects<'reject'>()
  readonly #limits = new OutputLimits(this.name, 'request')
  readonly #rows: SinkRow[] = []
  #receivingBytes = 0
  #failure: Error | null = null

  static async start(simulatedHttp?: typeof Http): Promise<HttpRecorder> {
    // Closing an idle connection could fail a request while no fault is active.
    const options = { keepAliveTimeout: 0 }
    const server =
      simulatedHttp?.createServer(options) ??
      process.getBuiltinModule('node:http').createServer(options)
    if (simulatedHttp === undefined) markOwnServer(server)

    await once(server.listen(0, '127.0.0.1'), 'listening')
    return new HttpRecorder(server)
  }

  private constructor(server: Server) {
    this.#server = server.on('request', (request, response) => this.#receive(request, response))
    this.port = (server.address() as AddressInfo).port
  }

  reject(status: number): ActiveEffect {
    return this.#rejections.add('reject', status)
  }

  read(): Promise<readonly SinkRow[]> {
    return this.#failure === null ? Promise.resolve([...this.#rows]) : Promise.reject(this.#failure)
  }

  async close(): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve).closeAllConnections())
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    const chunks: Buffer[] = []
    let bytes = 0
    request.on('close', () => (this.#receivingBytes -= bytes))
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      this.#receivingBytes += chunk.length
      try {
        this.#limits.checkSize(bytes, MAX_BODY_BYTES)
        if (this.#receivingBytes > MAX_RECEIVING_BYTES) {
          throw this.#limits.error(
            `the requests in progress exceed the limit of ${MAX_RECEIVING_BYTES / MIB} MiB`,
          )
        }
        chunks.push(chunk)
      } catch (error) {
        this.#failure ??= error as Error
        request.destroy()
      }
    })
    request.on('end', () => {
      const status = this.#rejections.hit('reject') ?? this.#record(request, Buffer.concat(chunks))
      if (status === 429 || status === 503) response.setHeader('Retry-After', '1')
      response.statusCode = status
      response.setHeader('Content-Type', 'application/json').end('{}')
    })
  }

  /** Returns the status of the response. */
  #record(request: IncomingMessage, body: Buffer): number {
    const { method = '', url = '', rawHeaders, headersDistinct } = request
    if (READ_METHODS.has(method)) return 200
    try {
      this.#limits.count(url.length + rawHeaders.join('').length + body.length)
    } catch (error) {
      this.#failure ??= error as Error
      return 507
    }
    const segments = url.replace(/\?.*/, '').split('/')
    const headers = Object.entries(headersDistinct).map(
      ([name, values = []]) => [name, values.join(', ')] as const,
    )
    this.#rows.push({
      id: unescape(segments.findLast((segment) => segment !== '') ?? ''),
      value: body.length === 0 ? null : toText(body),
      headers: { ...Object.fromEntries(headers), ':path': url },
    })
    return 200
  }
}
