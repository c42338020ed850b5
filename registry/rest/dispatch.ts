// Runs a route here, or forwards it to the leader.
import type { RequestOptions } from 'node:https'
import { unescape } from 'node:querystring'
import type { FastifyRequest } from 'fastify'
import { messageOf } from '../../src/base/errors.ts'
import { exchange, type HttpResponse } from '../../src/real/http-exchange.ts'
import { REGISTRY_PEER } from '../client/registry-types.ts'
import { RegistryError } from '../client/registry-types.ts'
import { InvalidSchemaError } from '../formats/schema-format.ts'
import type { RegistryNode } from '../registry-node.ts'
import { CONTEXT_PREFIX, RawText, RestRequest, type Route } from './route.ts'

const FORWARDED = 'x-forward'

export interface DispatchOptions {
  readonly node: RegistryNode
  /** For HTTPS requests to the leader. */
  readonly clientTls: () => RequestOptions
  /** Aborts forwarded requests when the server closes. */
  readonly signal: AbortSignal
}

export async function dispatch(
  route: Route,
  request: FastifyRequest,
  options: DispatchOptions,
): Promise<HttpResponse> {
  const { node } = options
  if (route.writes === true) return write(route, request, options)
  try {
    return await run(route, request, node)
  } catch (error) {
    if (node.isLeader || !(error instanceof RegistryError) || error.status !== 404) throw error
    // A record can reach a consumer before its schema has reached this instance.
    await node.store.catchUp()
    return run(route, request, node)
  }
}

async function write(
  route: Route,
  request: FastifyRequest,
  options: DispatchOptions,
): Promise<HttpResponse> {
  const { node } = options
  const withoutLeader = async (): Promise<HttpResponse | null> => {
    // Only the leader may reject a write, because this instance's state may be out of date.
    const result = await route.withoutLeader?.(restRequestOf(request), node).catch(() => null)
    return result ? responseOf(result) : null
  }
  const known = node.hasLeader ? null : await withoutLeader()
  if (known !== null) return known
  const leader = await node.leader()
  if (leader.isSelf) return run(route, request, node)
  // Two instances that disagree about the leader must not pass a request back and forth.
  if (FORWARDED in request.headers) throw new RegistryError(50004, 'Leader not known.')
  let response: HttpResponse
  try {
    response = await forward(new URL(leader.url), request, options)
  } catch (error) {
    return (await withoutLeader()) ?? errorResponse(error)
  }
  if (response.status >= 300) return response
  // The client's next request to this instance should see the write.
  const local = await withoutLeader()
  if (local?.text !== response.text) await node.store.catchUp().catch(() => undefined)
  return response
}

async function run(
  route: Route,
  request: FastifyRequest,
  node: RegistryNode,
): Promise<HttpResponse> {
  return responseOf(await route.handle(restRequestOf(request), node))
}

function restRequestOf(request: FastifyRequest): RestRequest {
  const query = new URLSearchParams(/\?(.*)/s.exec(request.url)?.[1])
  const [, context] = CONTEXT_PREFIX.exec(request.originalUrl) ?? []
  const params = { context: context && unescape(context), ...(request.params as object) }
  return new RestRequest(params, query, bodyOf(request))
}

function responseOf(result: unknown): HttpResponse {
  if (result === undefined) return { status: 204, text: '' }
  return { status: 200, text: result instanceof RawText ? result.text : JSON.stringify(result) }
}

async function forward(
  leader: URL,
  request: FastifyRequest,
  { node, clientTls, signal }: DispatchOptions,
): Promise<HttpResponse> {
  const { authorization } = request.headers
  const headers = { [FORWARDED]: 'true', ...(authorization !== undefined && { authorization }) }
  const forwarded = {
    method: request.method,
    path: request.originalUrl,
    headers,
    body: bodyOf(request),
  }
  try {
    const tls = leader.protocol === 'https:' ? clientTls() : undefined
    return await exchange(leader, forwarded, {
      ...REGISTRY_PEER,
      timeoutMs: node.config.forwardTimeoutMs,
      tls,
      signal,
    })
  } catch (error) {
    const text = `Error while forwarding the request to the leader: ${messageOf(error)}`
    throw new RegistryError(50003, text)
  }
}

function bodyOf(request: FastifyRequest): Buffer | undefined {
  return request.body as Buffer | undefined
}

/** Converts any error to the API's error response. */
export function errorResponse(error: unknown): HttpResponse {
  const { status, errorCode, message } = asRegistryError(error)
  return { status, text: JSON.stringify({ error_code: errorCode, message }) }
}

function asRegistryError(error: unknown): RegistryError {
  if (error instanceof RegistryError) return error
  if (error instanceof InvalidSchemaError) {
    return new RegistryError(42201, `Invalid schema: ${error.message}`)
  }
  // Fastify's own errors carry their status.
  const { statusCode = 500 } = Object(error) as { readonly statusCode?: number }
  return new RegistryError(statusCode, messageOf(error))
}
