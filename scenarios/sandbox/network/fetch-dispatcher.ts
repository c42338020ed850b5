import { once } from 'node:events'
import type http from 'node:http'
import type { Random } from '../../../src/ports/random.ts'
import { codedError } from '../coded-errors.ts'
import type { NetworkStack } from './network-stack.ts'

// The defaults of undici, which implements `fetch` in Node.
const CONNECT_TIMEOUT_MS = 10_000
const RESPONSE_TIMEOUT_MS = 300_000
const KEEP_ALIVE_TIMEOUT_MS = 4000
const REJECTED_HEADERS = /^(?:transfer-encoding|keep-alive|upgrade|expect)$/i
const RANDOM_BOUNDARY = /(?<=boundary=-+formdata-undici-)\d+/

interface DispatchOptions {
  readonly origin: string
  readonly path: string
  readonly method: string
  readonly headers: Record<string, string>
  readonly body: AsyncIterable<Uint8Array> | null
}

/** The callbacks of `fetch` up to undici 7. */
interface Handler {
  onConnect(abort: (reason: Error) => void): void
  onHeaders(status: number, rawHeaders: Buffer[], resume: () => void, statusText: string): void
  /** Returns false to pause the response. */
  onData(chunk: Buffer): boolean | undefined
  onComplete(): void
  onError(error: Error): void
}

/** The callbacks of `fetch` since undici 8. */
interface ControllerHandler {
  onRequestStart(controller: object): void
  onResponseStart(controller: object, status: number, headers: object, statusText: string): void
  onResponseData(controller: object, chunk: Buffer): void
  onResponseEnd(controller: object, trailers: object): void
  onResponseError(controller: object, error: Error): void
}

/** Sends the requests of `fetch` with the simulated `http` module, and fails as undici does. */
export class FetchDispatcher {
  readonly #stack: NetworkStack
  readonly #http: typeof http
  readonly #agent: http.Agent

  constructor(stack: NetworkStack, httpModule: typeof http) {
    this.#stack = stack
    this.#http = httpModule
    this.#agent = new httpModule.Agent({ keepAlive: true, timeout: KEEP_ALIVE_TIMEOUT_MS })
  }

  dispatch(options: DispatchOptions, callbacks: Handler | ControllerHandler): boolean {
    const handler = 'onConnect' in callbacks ? callbacks : adaptHandler(callbacks)
    const request = this.#createRequest(options)
    let response: http.IncomingMessage | null = null
    let hasFailed = false

    const fail = (error: Error): void => {
      if (hasFailed || response?.readableEnded) return
      hasFailed = true
      request.destroy()
      handler.onError(error)
    }

    request.on('error', (error) => fail(translateError(error)))
    request.setTimeout(RESPONSE_TIMEOUT_MS, () => {
      if (response === null) fail(timeoutError(request.socket?.connecting ? 'Connect' : 'Headers'))
      else if (!response.isPaused()) fail(timeoutError('Body'))
    })
    request.on('response', (received) => {
      response = received.on('error', (error) => fail(translateError(error)))
      this.#receive(received, handler)
    })

    handler.onConnect(fail)
    sendBody(request, options.body, this.#stack.runtime.random).catch(fail)
    return true
  }

  #createRequest({ origin, path, method, headers }: DispatchOptions): http.ClientRequest {
    const url = new URL(origin)
    checkOrigin(this.#stack, url)

    const rejected = Object.keys(headers).find((name) => REJECTED_HEADERS.test(name))
    if (rejected !== undefined) {
      throw undiciError('InvalidArgumentError', 'INVALID_ARG', `invalid ${rejected} header`)
    }

    const request = this.#http.request(url, {
      path,
      method,
      headers: { host: url.host, connection: 'keep-alive', ...headers },
      agent: this.#agent,
      timeout: CONNECT_TIMEOUT_MS,
    })
    // Unlike `http`, `fetch` sends a method such as "patch" in lower case, which servers reject.
    request.method = method
    return request
  }

  #receive(response: http.IncomingMessage, handler: Handler): void {
    const { statusCode = 0, statusMessage = '' } = response
    const rawHeaders = response.rawHeaders.map((text) => Buffer.from(text, 'latin1'))
    handler.onHeaders(statusCode, rawHeaders, () => response.resume(), statusMessage)

    response.on('data', (chunk: Buffer) => handler.onData(chunk) === false && response.pause())
    response.on('end', () => handler.onComplete())
  }
}

/** Ends the run if fetching the URL needs a connection that the simulation cannot make. */
export function checkOrigin(stack: NetworkStack, url: URL): void {
  if (url.protocol === 'https:') stack.runtime.escape(`TLS (fetch ${url.origin})`)
  if (url.protocol === 'http:')
    stack.route(url.hostname.replace(/^\[|\]$/g, ''), Number(url.port || 80))
}

async function sendBody(
  request: http.ClientRequest,
  body: DispatchOptions['body'],
  random: Random,
): Promise<void> {
  if (body !== null) {
    const rewrite = seedBoundary(request, random)
    request.useChunkedEncodingByDefault = true
    Object.assign(request, { strictContentLength: true })

    for await (const chunk of body) {
      if (request.destroyed) return
      if (!request.write(rewrite(chunk))) await once(request, 'drain')
    }
  }
  request.end()
}

/** Node draws the boundary of a `FormData` body from real randomness. No boundary spans two chunks. */
function seedBoundary(
  request: http.ClientRequest,
  random: Random,
): (chunk: Uint8Array) => Uint8Array {
  const contentType = String(request.getHeader('content-type'))
  const digits = RANDOM_BOUNDARY.exec(contentType)?.[0]
  if (digits === undefined) return (chunk) => chunk

  const seeded = digits.replace(/\d/g, () => String(random.below(10)))
  request.setHeader('content-type', contentType.replace(digits, seeded))
  return (chunk) =>
    Buffer.from(Buffer.from(chunk).toString('latin1').replaceAll(digits, seeded), 'latin1')
}

function adaptHandler(handler: ControllerHandler): Handler {
  let pauses = 0
  const controller = { aborted: false, pause: () => pauses++ }

  return {
    onConnect(fail) {
      const abort = (reason: Error): void => {
        controller.aborted = true
        fail(reason)
      }
      handler.onRequestStart(Object.assign(controller, { abort }))
    },
    onHeaders(status, rawHeaders, resume, statusText) {
      const headers = Object.create(null) as Record<string, string[]>
      const texts = rawHeaders.map((bytes) => bytes.toString('latin1'))
      for (let index = 0; index < texts.length; index += 2) {
        const name = String(texts[index]).toLowerCase()
        headers[name] = [...(headers[name] ?? []), String(texts[index + 1])]
      }

      Object.assign(controller, { rawHeaders, resume })
      handler.onResponseStart(controller, status, headers, statusText)
    },
    onData(chunk) {
      const pausesBefore = pauses
      handler.onResponseData(controller, chunk)
      return pauses === pausesBefore
    },
    onComplete: () => handler.onResponseEnd(controller, {}),
    onError: (error) => handler.onResponseError(controller, error),
  }
}

/** `http` reports a clean close before the end of the response as ECONNRESET, without a system call. */
function translateError(error: NodeJS.ErrnoException): Error {
  if (error.code !== 'ECONNRESET' || error.syscall !== undefined) return error
  return undiciError('SocketError', 'SOCKET', 'other side closed')
}

function timeoutError(phase: 'Connect' | 'Headers' | 'Body'): Error {
  return undiciError(
    `${phase}TimeoutError`,
    `${phase.toUpperCase()}_TIMEOUT`,
    `${phase} Timeout Error`,
  )
}

function undiciError(name: string, code: string, message: string): Error {
  return Object.assign(codedError(`UND_ERR_${code}`, message), { name })
}
