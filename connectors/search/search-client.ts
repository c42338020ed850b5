import type { Agent } from 'node:http'
import type { AgentOptions } from 'node:https'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import { tryParseJson } from '../../src/base/lenient-json.ts'
import {
  ConnectError,
  rejectDifference,
  type Properties,
  type TaskContext,
} from '../../connect/api/index.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { withPrefix } from '../../src/base/with-prefix.ts'
import { exchange, type HttpRequest, type HttpResponse } from '../../src/real/http-exchange.ts'
import { clientTls } from '../../src/real/tls-settings.ts'
import { parseNodeUrl, type CommonValues } from './common-settings.ts'
import { followsConfluent, type SearchSinkOptions } from './sink-options.ts'

const MAX_BACKOFF_MS = 86_400_000
/** How long a node that has failed is used only as a last resort. */
const NODE_PENALTY_MS = 60_000
const MAX_QUOTED_LENGTH = 1000
const NO_BACKOFF =
  "retry.backoff.ms=0 retries at once here, but fails the task of Confluent's Elasticsearch sink at its first retry"

const compress = promisify(gzip)

export interface SearchResponse extends HttpResponse {
  /** Whether the request was sent before, so that it may have been applied twice. */
  readonly isRepeat: boolean
}

/** The `error` member of a response or a bulk item. */
export interface ServerError {
  readonly type?: string
  readonly reason?: string | null
  readonly caused_by?: ServerError
}

interface SearchNode {
  readonly url: URL
  readonly agent: Agent
  avoidUntilMs: number
}

/** Sends REST requests to the nodes of a cluster, with failover and retries. */
export class SearchClient {
  readonly #options: SearchSinkOptions
  readonly #context: TaskContext
  readonly #nodes: SearchNode[]
  readonly #headers: Readonly<Record<string, string>>
  readonly #closing = new AbortController()

  constructor(options: SearchSinkOptions, context: TaskContext) {
    this.#options = options
    this.#context = context
    this.#nodes = nodeUrls(options.settings).map((url) => {
      const { Agent } =
        url.protocol === 'https:'
          ? process.getBuiltinModule('node:https')
          : process.getBuiltinModule('node:http')
      const agent = new Agent({ ...options.tls, keepAlive: true, timeout: options.idleTimeoutMs })
      return { url, agent, avoidUntilMs: 0 }
    })
    const { 'connection.username': user, 'connection.password': password } = options.settings
    const login = Buffer.from(`${user}:${password}`).toString('base64')
    this.#headers = user === null || password === null ? {} : { authorization: `Basic ${login}` }
  }

  /** Rejects if the retries are exhausted or the login fails. Other statuses are returned. */
  async request(method: string, path: string, json?: string): Promise<SearchResponse> {
    return await this.#send({ method, path, headers: this.#headers, body: json })
  }

  async bulk(lines: string): Promise<SearchResponse> {
    const headers: Record<string, string> = {
      ...this.#headers,
      'content-type': 'application/x-ndjson',
    }
    let body: Buffer = Buffer.from(lines)
    if (this.#options.compressesRequests) {
      headers['content-encoding'] = 'gzip'
      body = await compress(body, { level: 1 })
    }
    // Every item keeps its status, so the items still correspond to the operations by position.
    const path = '/_bulk?filter_path=items.*.status,items.*.error'
    return await this.#send({ method: 'POST', path, headers, body })
  }

  /** Waits before retry number `retry`, counted from 1. Rejects if there must not be one. */
  async backOff(retry: number, problem: string): Promise<void> {
    const { 'max.retries': maxRetries, 'retry.backoff.ms': backoffMs } = this.#options.settings
    this.#throwIfStopping()
    if (retry > maxRetries) throw new ConnectError(`${problem} (max.retries=${maxRetries} reached)`)
    if (backoffMs === 0 && this.#options.product === 'Elasticsearch') {
      rejectDifference(this.#context, NO_BACKOFF)
    }

    this.#context.warn(`${problem} (retry ${retry} of ${maxRetries})`)
    const limitMs = exponentialBackoffMs(retry, backoffMs, MAX_BACKOFF_MS)
    await this.#context.sleep(Math.ceil(Math.random() * limitMs))
    this.#throwIfStopping()
  }

  /** `action` completes "rejected the request to". */
  rejection(action: string, response: HttpResponse): ConnectError {
    const problem = describeResponse(response)
    return new ConnectError(
      `${this.#options.product} rejected the request to ${action}: ${problem}`,
    )
  }

  /** Aborts the requests in flight and closes all connections. */
  close(): void {
    this.#closing.abort()
    for (const { agent } of this.#nodes) agent.destroy()
  }

  async #send(request: HttpRequest): Promise<SearchResponse> {
    let isRepeat = false
    for (let retry = 1; ; retry += 1) {
      let problem = ''
      for (const node of this.#nodesToTry()) {
        const response = await this.#exchange(node, request).catch(messageOf)
        if (typeof response === 'string') problem = response
        else if (!this.#isRetried(request, response, retry)) {
          if (response.status === 401) throw this.#loginFailure(node)
          return { ...response, isRepeat }
        } else {
          problem = `${this.#options.product} at ${node.url.origin} responded with ${describeResponse(response)}`
          // Another node would forward the request to the same overloaded shards.
          if (response.status === 429) break
        }
        isRepeat = true
        node.avoidUntilMs = this.#context.nowMs() + NODE_PENALTY_MS
      }
      await this.backOff(retry, problem)
    }
  }

  #isRetried({ method, path }: HttpRequest, response: HttpResponse, retry: number): boolean {
    const { status } = response
    if (isRetriableStatus(status)) return true
    if (status < 400 || !followsConfluent(this.#options, this.#context)) return false

    // Confluent's connector retries every error. The caller explains the last response.
    const isExpected =
      path === '/' || (method === 'HEAD' && status === 404) || alreadyExists(response)
    return !isExpected && retry <= this.#options.settings['max.retries']
  }

  async #exchange({ url, agent }: SearchNode, request: HttpRequest): Promise<HttpResponse> {
    const { product, settings } = this.#options
    const { 'read.timeout.ms': readMs, 'connection.timeout.ms': connectMs } = settings
    const { signal } = this.#closing
    signal.throwIfAborted()
    return await exchange(url, request, {
      server: product,
      mediaType: 'application/json',
      timeoutMs: readMs === 0 ? Infinity : readMs + connectMs,
      tls: { agent },
      signal,
    })
  }

  /** Rotates the nodes, and puts those that have recently failed last. */
  #nodesToTry(): readonly SearchNode[] {
    const nowMs = this.#context.nowMs()
    const penaltyOf = (node: SearchNode): number => Math.max(node.avoidUntilMs, nowMs)
    const nodes = this.#nodes.toSorted((a, b) => penaltyOf(a) - penaltyOf(b))
    this.#nodes.push(...this.#nodes.splice(0, 1))
    return nodes
  }

  #loginFailure({ url }: SearchNode): ConnectError {
    return new ConnectError(
      `${this.#options.product} at ${url.origin} rejected the login (HTTP 401). Check connection.username and connection.password.`,
    )
  }

  #throwIfStopping(): void {
    if (this.#context.signal.aborted || this.#closing.signal.aborted) {
      throw new ConnectError('The task is stopping')
    }
  }
}

/** Reads the stores that the `ssl.*` settings under `prefix` name. Throws `ConfigError`. */
export function readTls(
  settings: CommonValues,
  properties: Properties,
  prefix: string,
): AgentOptions | null {
  if (nodeUrls(settings).every(({ protocol }) => protocol === 'http:')) return null
  try {
    return clientTls(withPrefix(properties, prefix), '')
  } catch (error) {
    throw new ConfigError(messageOf(error).replaceAll(/(?<=^| )ssl\./g, `${prefix}ssl.`))
  }
}

export function isRetriableStatus(status: number): boolean {
  return status === 429 || (status >= 502 && status <= 504)
}

export function alreadyExists(response: HttpResponse): boolean {
  const error = parseBody(response)?.error as ServerError | undefined
  return error?.type === 'resource_already_exists_exception'
}

/** Returns null unless the body is a JSON object, as it may not be if it comes from a proxy. */
export function parseBody({ text }: HttpResponse): Readonly<Record<string, unknown>> | null {
  const body = tryParseJson<Record<string, unknown>>(text)
  return typeof body === 'object' ? body : null
}

export function describeError({ type, reason, caused_by: cause }: ServerError): string {
  const text = `${type}: ${reason ?? 'no reason given'}`.slice(0, MAX_QUOTED_LENGTH)
  return cause === undefined ? text : `${text}; ${describeError(cause)}`
}

/** Quotes only the server's own errors, because a proxy's error page may echo credentials. */
function describeResponse(response: HttpResponse): string {
  const error = parseBody(response)?.error as ServerError | undefined
  return `HTTP ${response.status}${error?.type === undefined ? '' : `, ${describeError(error)}`}`
}

function nodeUrls(settings: CommonValues): readonly URL[] {
  return settings['connection.url'].flatMap((text) => parseNodeUrl(text) ?? [])
}
