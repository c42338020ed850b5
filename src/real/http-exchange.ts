import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { RequestOptions } from 'node:https'
import { ConnectionError, messageOf, TimeoutError } from '../base/errors.ts'
import { createRequest, isOwnServer } from './http-direct.ts'
import { clearTimeout, setTimeout } from './system-timers.ts'

const MAX_RESPONSE_BYTES = 256 * 1024 * 1024
const MAX_TIMER_MS = 2 ** 31 - 1

export interface HttpRequest {
  readonly method: string
  /** Percent-encoded, with the query. It is appended to the path of the base URL. */
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | Buffer
}

export interface HttpResponse {
  readonly status: number
  readonly text: string
}

export interface ExchangeOptions {
  /** Starts an error message, as in "The schema registry". */
  readonly server: string
  /** The default for `accept`, and for `content-type` if there is a body. */
  readonly mediaType: string
  readonly timeoutMs: number
  readonly tls?: RequestOptions
  readonly createConnection?: RequestOptions['createConnection']
  readonly signal?: AbortSignal
  /** Whether to bypass the process's mocks and proxies. Default: only for our servers in it. */
  readonly isDirect?: boolean
}

/** Sends one request, without following redirects. Throws `ConnectionError` or `TimeoutError`. */
export async function exchange(
  base: URL,
  { method, path, headers, body }: HttpRequest,
  { server, mediaType, timeoutMs, tls, createConnection, signal, isDirect }: ExchangeOptions,
): Promise<HttpResponse & { readonly headers: IncomingHttpHeaders }> {
  const origin = new URL(base.origin)
  const expiry = new AbortController()
  const timeout = expiry.signal
  const timer = setTimeout(() => expiry.abort(), Math.min(timeoutMs, MAX_TIMER_MS)).unref()
  // Without an explicit length, Node sends the body of a DELETE request unframed.
  const ofBody = body && {
    'content-type': mediaType,
    'content-length': Buffer.byteLength(body),
  }
  const options: RequestOptions = {
    ...tls,
    createConnection,
    method,
    // Passed as text, because a URL would resolve a segment named "..".
    path: base.pathname.replace(/\/$/, '') + path,
    headers: { accept: mediaType, ...ofBody, ...headers },
    signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
  }
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const send = (): void => {
        let hasResponse = false
        const sent = createRequest(origin, options, isDirect ?? isOwnServer(origin))
        sent.on('response', (received) => {
          hasResponse = true
          resolve(received)
        })
        // A server may close an idle connection just as it is reused.
        const isStale = (code?: string): boolean =>
          sent.reusedSocket && !hasResponse && code === 'ECONNRESET'
        sent.on('error', (error: NodeJS.ErrnoException) =>
          isStale(error.code) ? send() : reject(error),
        )
        sent.end(body)
      }
      send()
    })
    return {
      status: response.statusCode ?? 0,
      headers: response.headers,
      text: await readText(response),
    }
  } catch (error) {
    const peer = `${server} at ${base.origin}`
    if (timeout.aborted) throw new TimeoutError(`${peer} did not respond in ${timeoutMs} ms`)
    throw new ConnectionError(`${peer} is not reachable: ${messageOf(error)}`, { cause: error })
  } finally {
    clearTimeout(timer)
  }
}

/** The status of a GET request to a server that we launched, or null if it does not respond. */
export async function probeStatus(url: string, timeoutMs: number): Promise<number | null> {
  const { origin, pathname, search } = new URL(url)
  const request = { method: 'GET', path: pathname + search, headers: { connection: 'close' } }
  const options = { server: 'The server', mediaType: '*/*', timeoutMs, isDirect: true }

  const response = await exchange(new URL(origin), request, options).catch(() => null)
  return response?.status ?? null
}

async function readText(response: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response) {
    bytes += chunk.length
    if (bytes > MAX_RESPONSE_BYTES)
      throw new Error(`the response exceeds ${MAX_RESPONSE_BYTES} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
