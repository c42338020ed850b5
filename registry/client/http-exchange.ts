import type { IncomingMessage } from 'node:http'
import type { RequestOptions } from 'node:https'
import { ConnectionError, messageOf, TimeoutError } from '../../src/base/errors.ts'

/** The content type of the REST API. */
export const REGISTRY_JSON = 'application/vnd.schemaregistry.v1+json'
const MAX_RESPONSE_BYTES = 256 * 1024 * 1024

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
  readonly timeoutMs: number
  readonly tls?: RequestOptions
  readonly signal?: AbortSignal
}

/** Sends one request, without following redirects. Throws `ConnectionError` or `TimeoutError`. */
export async function exchange(
  base: URL,
  { method, path, headers, body }: HttpRequest,
  { timeoutMs, tls, signal }: ExchangeOptions,
): Promise<HttpResponse> {
  // Importing node:http would evaluate its lazy getters, which load undici.
  const { request } =
    base.protocol === 'https:'
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http')
  const timeout = AbortSignal.timeout(timeoutMs)
  // Without an explicit length, Node sends the body of a DELETE request unframed.
  const ofBody = body && {
    'content-type': REGISTRY_JSON,
    'content-length': Buffer.byteLength(body),
  }
  const options: RequestOptions = {
    ...tls,
    method,
    // Passed as text, because a URL would resolve a subject named "..".
    path: base.pathname.replace(/\/$/, '') + path,
    headers: { accept: REGISTRY_JSON, ...ofBody, ...headers },
    signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
  }
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const send = (): void => {
        let hasResponse = false
        const sent = request(base.origin, options, (received) => {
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
    return { status: response.statusCode ?? 0, text: await readText(response) }
  } catch (error) {
    const registry = `The schema registry at ${base.origin}`
    if (timeout.aborted) throw new TimeoutError(`${registry} did not respond in ${timeoutMs} ms`)
    throw new ConnectionError(`${registry} is not reachable: ${messageOf(error)}`, { cause: error })
  }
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
