import type * as Http from 'node:http'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { createRequest, isLoopback } from '../../../src/real/http-direct.ts'
import { within } from '../../../src/real/until.ts'
import { formatMs } from '../format-ms.ts'
import { fillId } from '../input/input-records.ts'
import type { HttpWorkload, WorkloadItem } from './external-types.ts'
import { MIB } from './hook-output.ts'
import type { Clock } from '../../../src/ports/clock.ts'

const REQUEST_TIMEOUT_MS = 10_000
const NO_RESPONSE = `no response within ${formatMs(REQUEST_TIMEOUT_MS)}`
const MAX_RESPONSE_BYTES = MIB
const EXCERPT_BYTES = 200
const RETRIABLE_STATUSES = new Set([408, 429])

/** A failed request. The message has the status and the start of the body, or the network error. */
export class RequestFailure extends Error {
  readonly status: number | undefined
  /** Whether a real caller would try again. */
  readonly isRetriable: boolean
  readonly isTimeout: boolean

  constructor(reason: number | string, body = '') {
    super(`${reason} ${body.replaceAll(/\s+/g, ' ')}`.trim())
    this.status = typeof reason === 'number' ? reason : undefined
    this.isTimeout = reason === NO_RESPONSE
    this.isRetriable = typeof reason === 'string' || reason >= 500 || RETRIABLE_STATUSES.has(reason)
  }
}

/** Throws `ConfigError`, which does not quote the URL because it may contain a password. */
export function checkWorkloadUrl(url: string): void {
  if (/^https?:\/\//i.test(url) && URL.canParse(fillIn(url, { id: '1', port: 1 }))) return
  throw new ConfigError('expected an http or https URL, such as http://127.0.0.1:{port}/orders')
}

/** Resolves for a 2xx status. Otherwise it rejects with `RequestFailure`. */
export async function sendRequest(
  workload: HttpWorkload,
  item: WorkloadItem,
  closed: AbortSignal,
  simulated?: { readonly http: typeof Http; readonly clock: Clock },
): Promise<true> {
  const url = new URL(fillIn(workload.url, { ...item, id: encodeURIComponent(item.id) }))
  const method = workload.method?.toUpperCase() ?? 'POST'
  const jsonId = /^(?:0|[1-9]\d*)$/.test(item.id) ? item.id : JSON.stringify(item.id)
  const defaultBody = method === 'GET' || method === 'HEAD' ? '' : `{"id":${jsonId}}`
  const body = workload.body === undefined ? defaultBody : fillIn(workload.body, item)
  const headers: Record<string, string | number> =
    body === ''
      ? {}
      : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) }
  for (const [name, value] of Object.entries(workload.headers ?? {})) {
    headers[name.toLowerCase()] = fillIn(value, item)
  }

  // Without the global agent, no proxy applies and no connection to a killed instance is reused.
  const options = { method, headers, agent: false }
  const sent = simulated?.http.request(url, options) ?? createRequest(url, options, isLoopback(url))

  const { promise: ended, resolve: end } = Promise.withResolvers<string>()
  let status: number | undefined
  let excerpt = ''
  sent.on('error', (error: NodeJS.ErrnoException) => end(error.code ?? messageOf(error)))
  // Closing the connection at once could make the service cancel its work.
  sent.on('response', (response: Http.IncomingMessage) => {
    let bytes = 0
    status = response.statusCode
    response.on('data', (chunk: Buffer) => {
      if (bytes === 0) excerpt = chunk.toString('utf8', 0, EXCERPT_BYTES)
      bytes += chunk.length
      if (bytes > MAX_RESPONSE_BYTES) sent.destroy()
    })
  })
  sent.on('close', () => end('the connection was closed')).end(body)
  // A signal for each request avoids Node's warning about too many listeners.
  const limits = {
    timeoutMs: REQUEST_TIMEOUT_MS,
    clock: simulated?.clock,
    signal: AbortSignal.any([closed]),
  }
  const problem = await within(limits, ended).finally(() => sent.destroy())
  if (status !== undefined && status >= 200 && status < 300) return true

  throw new RequestFailure(status ?? problem ?? NO_RESPONSE, excerpt)
}

function fillIn(template: string, { id, port }: WorkloadItem): string {
  return fillId(template.replaceAll('{port}', String(port)), id)
}
