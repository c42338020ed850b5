import type { SecureContextOptions } from 'node:tls'
import { RequestError, type ForwardError } from '../api/errors.ts'
import { connectorPath, type Method, type RestResponse } from './rest-route.ts'
import { sendToWorker } from './worker-request.ts'

const NO_LEADER =
  'Cannot complete request momentarily due to no known leader URL, likely because a rebalance was underway.'
const TOO_MANY_HOPS =
  'Cannot complete request because of a conflicting operation (e.g. worker rebalance)'

export interface ForwardedRequest {
  readonly method: Method
  /** The original path, without the query. */
  readonly path: string
  readonly query: URLSearchParams
  readonly body: Buffer
  readonly authorization: string | null
}

/**
 * Forwards a request to the worker that can handle it. The first hop sets `forward=true` and the
 * second `forward=false`. Needing a third hop means that the assignment has changed.
 */
export async function forward(
  { url }: ForwardError,
  { method, path, query, body, authorization }: ForwardedRequest,
  tls: SecureContextOptions | null,
  signal?: AbortSignal,
): Promise<RestResponse> {
  const flag = query.get('forward')
  if (flag !== null && flag.toLowerCase() !== 'true') throw new RequestError(409, TOO_MANY_HOPS)
  if (url === null) throw new RequestError(409, NO_LEADER)
  const nextQuery = new URLSearchParams(query)
  nextQuery.set('forward', String(flag === null))
  const response = await sendToWorker({
    method,
    url: `${url.replace(/\/$/, '')}${path}?${nextQuery.toString()}`,
    body: body.length === 0 ? null : body,
    headers: authorization === null ? {} : { authorization },
    tls,
    signal,
  })
  const { status, body: json } = response
  if (json.length === 0) return { status }
  return status === 201 ? { status, json, location: locationOf(json) } : { status, json }
}

/** Builds a Location for this worker, because the other worker's header has its own address. */
function locationOf(json: Buffer): string {
  const { name } = JSON.parse(json.toString()) as { readonly name: string }
  return connectorPath(name)
}
