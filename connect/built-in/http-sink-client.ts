import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import type { Config } from '../../src/base/config-def.ts'
import { messageOf } from '../../src/base/errors.ts'
import type { TaskContext } from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'
import { headersOf } from './http-sink-config.ts'
import { listPathLiterals } from './http-sink-url.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { Redactor } from '../../src/base/redaction.ts'

const MAX_BACKOFF_MS = 60_000
const MAX_RETRY_AFTER_MS = 3_600_000
/** The longest delay that Node's timers support. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1
const MAX_REDIRECTS = 20
const MAX_RESPONSE_BYTES = 65_536
const SHOWN_CHARS = 200
const RETRIABLE_STATUSES = new Set([408, 425, 429, 500, 502, 503, 504])

export interface HttpRequest {
  readonly method: string
  readonly url: string
  readonly body: Buffer<ArrayBuffer> | null
}

interface RetriableFailure {
  readonly problem: string
  readonly retryAfterMs: number | null
}

/** The server rejected the records, and a retry would not help. */
export class RejectedRequestError extends ConnectError {}

/** Sends the requests of an HttpSink task, with retries. Its messages omit configured secrets. */
export class HttpSinkClient {
  readonly #config: Config
  readonly #context: TaskContext
  readonly #headers: Headers
  readonly #redactor = new Redactor()

  constructor(config: Config, context: TaskContext) {
    this.#config = config
    this.#context = context
    const isJson = config.string('request.body.format') === 'json'
    this.#headers = new Headers({
      'content-type': isJson ? 'application/json' : 'text/plain; charset=utf-8',
    })
    for (const [name, value] of Object.entries(headersOf(config))) this.#headers.set(name, value)
    for (const secret of listSecrets(config)) this.#redactor.add(secret)
  }

  /** Resolves after a 2xx response. Rejects with `RejectedRequestError` or `ConnectError`. */
  async send(request: HttpRequest): Promise<void> {
    const context = this.#context
    const retries = this.#config.int('max.retries')
    const backoffMs = this.#config.long('retry.backoff.ms')
    for (let attempt = 0; !context.signal.aborted; attempt += 1) {
      const failure = await this.#attempt(request)
      if (failure === null) return
      const { problem, retryAfterMs } = failure
      if (attempt >= retries) {
        throw new ConnectError(`${describe(request)} failed ${attempt + 1} times: ${problem}`)
      }
      if (!context.signal.aborted) context.warn(`${describe(request)}: ${problem}; retrying`)
      const maxMs = attempt === 0 ? backoffMs : MAX_BACKOFF_MS
      await context.sleep(retryAfterMs ?? exponentialBackoffMs(attempt, backoffMs, maxMs))
    }
    throw new ConnectError('The task was stopped before its records were sent')
  }

  async #attempt(request: HttpRequest, redirects = 0): Promise<RetriableFailure | null> {
    const { method, url, body } = request
    const timeoutMs = Math.min(this.#config.long('http.request.timeout.ms'), MAX_TIMEOUT_MS)
    const timeout = new AbortController()
    const timer = setTimeout(
      () => timeout.abort(new Error(`request timeout after ${timeoutMs} ms`)),
      timeoutMs,
    )
    const signal = AbortSignal.any([timeout.signal, this.#context.signal])
    let response: Response
    let text: string
    try {
      response = await fetch(url, {
        method,
        body,
        signal,
        headers: this.#headers,
        redirect: 'manual',
      })
      text = await readBodyPrefix(response)
    } catch (error) {
      return {
        problem: this.#redact(messageOf((error as Error).cause ?? error)),
        retryAfterMs: null,
      }
    } finally {
      clearTimeout(timer)
    }
    const { ok, status, headers } = response
    if (ok) return null
    if (status < 400 && headers.has('location')) return this.#redirect(request, response, redirects)
    const problem = `the server returned ${status} ${this.#redact(text)}`.trim()
    if (!RETRIABLE_STATUSES.has(status))
      throw new RejectedRequestError(`${describe(request)}: ${problem}`)
    return { problem, retryAfterMs: parseRetryAfter(headers, this.#context.nowMs()) }
  }

  /**
   * Follows a redirect that keeps the method and body under the Fetch standard, unless it would
   * send the headers to another origin. Other redirects fail the task: the URL is at fault, so the
   * records are not dead letters.
   */
  #redirect(
    request: HttpRequest,
    { status, headers }: Response,
    redirects: number,
  ): Promise<RetriableFailure | null> {
    const target = URL.parse(headers.get('location') ?? '', request.url)
    const followed = request.method === 'POST' ? [307, 308] : [301, 302, 307, 308]
    const isSameOrigin = target?.origin === new URL(request.url).origin
    if (followed.includes(status) && isSameOrigin && redirects < MAX_REDIRECTS) {
      const url = `${target.origin}${target.pathname}${target.search}`
      return this.#attempt({ ...request, url }, redirects + 1)
    }
    const location =
      target === null ? 'an invalid URL' : target.origin + this.#redact(target.pathname)
    throw new ConnectError(
      `${describe(request)} was redirected (${status}) to ${location}. HttpSink follows only ` +
        `${followed.join(', ')} within the same origin, up to ${MAX_REDIRECTS} times; check http.api.url`,
    )
  }

  /** Servers often quote the credentials that they reject. */
  #redact(text: string): string {
    return this.#redactor.redact(text).replaceAll(/\s+/g, ' ').slice(0, SHOWN_CHARS)
  }
}

/** Omits the path and query, where webhook URLs carry their tokens. */
function describe({ method, url }: HttpRequest): string {
  return `${method} ${new URL(url).origin}`
}

/** Header values, also without a scheme such as `Bearer`; the path; query values. */
function listSecrets(config: Config): readonly string[] {
  const template = config.string('http.api.url')
  const query = new URLSearchParams(/\?[^#]*/.exec(template)?.[0])
  return [
    ...listPathLiterals(template),
    ...Object.values(headersOf(config)).flatMap((value) => [value, value.replace(/^\S+ +/, '')]),
    ...query.values(),
  ]
}

async function readBodyPrefix({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes >= MAX_RESPONSE_BYTES) break
  }
  return Buffer.concat(chunks).toString()
}

/** Seconds or a date (RFC 9110). A date is relative to the server's clock, if it sent its time. */
function parseRetryAfter(headers: Headers, nowMs: number): number | null {
  const value = headers.get('retry-after') ?? ''
  const waitMs = /^[\d.]+$/.test(value)
    ? Number(value) * 1000
    : Date.parse(value) - (Date.parse(headers.get('date') ?? '') || nowMs)
  return waitMs >= 0 ? Math.min(waitMs, MAX_RETRY_AFTER_MS) : null
}
