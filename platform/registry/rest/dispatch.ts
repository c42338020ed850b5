// Runs a route here, or forwards it to the leader.
import type { RequestOptions } from 'node:https'
import { unescape } from 'node:querystring'
import type { FastifyRequest } from 'fastify'
import { messageOf } from '../../../src/base/errors.ts'
import { exchange, type HttpResponse } from '../../../src/real/http-exchange.ts'
import { admitResponse, memoryOf } from '../../../src/real/http-limits.ts'
import { REGISTRY_PEER, RegistryError } from '../client/registry-types.ts'
import { InvalidSchemaError } from '../formats/schema-format.ts'
import type { RegistryNode } from '../registry-node.ts'
import { CONTEXT_PREFIX, RawText, RestRequest, type RegistryRoute } from './route.ts'

const FORWARDED = 'x-forward'

export interface DispatchOptions {
  readonly node: RegistryNode
  /** For HTTPS requests to the leader. */
  readonly clientTls: () => RequestOptions
  /** Aborts forwarded requests when the server closes. */
  readonly signal: AbortSignal
}

export async function dispatch(
  route: RegistryRoute,
  request: FastifyRequest,
  options: DispatchOptions,
): Promise<HttpResponse> {
  const { node } = options
  checkRouteExists(route, request, node)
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
  route: RegistryRoute,
  request: FastifyRequest,
  options: DispatchOptions,
): Promise<HttpResponse> {
  const { node } = options
  const withoutLeader = async (): Promise<HttpResponse | null> => {
    // Only the leader may reject a write, because this instance's state may be out of date.
    const result = await route
      .withoutLeader?.(restRequestOf(route, request, node), node)
      .catch(() => null)
    return result ? responseOf(result, node) : null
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
  route: RegistryRoute,
  request: FastifyRequest,
  node: RegistryNode,
): Promise<HttpResponse> {
  try {
    const result = await memoryOf(request).during(() =>
      route.handle(restRequestOf(route, request, node), node),
    )
    await admitResponse(request, result)
    return responseOf(result, node)
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    throw new RegistryError(node.config.apiVersion.errorCode(error.errorCode), error.message)
  }
}

/** Rejects a request for a route that is newer than the configured release. */
function checkRouteExists(
  route: RegistryRoute,
  request: FastifyRequest,
  { config }: RegistryNode,
): void {
  const { apiVersion } = config
  const hasPath = apiVersion.isAtLeast('7.0') || !CONTEXT_PREFIX.test(request.originalUrl)
  if (hasPath && apiVersion.hasRoute(callOf(route, request))) return
  throw noRouteError(hasPath && /^DELETE \/(config|mode)/.test(route.call))
}

export function noRouteError(hasOtherMethods: boolean): RegistryError {
  return hasOtherMethods
    ? new RegistryError(405, 'HTTP 405 Method Not Allowed')
    : new RegistryError(404, 'HTTP 404 Not Found')
}

/** Resolves a route's optional subject. A context in the path counts as a subject. */
function callOf({ call }: RegistryRoute, { params, originalUrl }: FastifyRequest): string {
  const hasSubject = 'subject' in (params as object) || CONTEXT_PREFIX.test(originalUrl)
  return call.replace('/:subject?', hasSubject ? '/:subject' : '')
}

function restRequestOf(
  route: RegistryRoute,
  request: FastifyRequest,
  node: RegistryNode,
): RestRequest {
  const { apiVersion } = node.config
  const query = new URLSearchParams(/\?(.*)/s.exec(request.url)?.[1])
  for (const name of apiVersion.unknownParameters(callOf(route, request))) query.delete(name)
  const [, context] = CONTEXT_PREFIX.exec(request.originalUrl) ?? []
  const params = { context: context && unescape(context), ...(request.params as object) }
  return new RestRequest(params, query, bodyOf(request), apiVersion)
}

function responseOf(result: unknown, { config }: RegistryNode): HttpResponse {
  if (result === undefined) return { status: 204, text: '' }
  if (result instanceof RawText) return { status: 200, text: result.text }
  const known = (item: unknown): unknown =>
    typeof item === 'object' && item !== null ? config.apiVersion.knownFields(item) : item
  const body = Array.isArray(result) ? result.map(known) : known(result)
  return { status: 200, text: JSON.stringify(body) }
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
