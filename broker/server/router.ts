import { messageOf } from '../../src/base/errors.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { produceApi } from '../../src/wire/messages/00-produce.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'
import {
  decodeRequestHeader,
  encodeResponse,
  type DecodedRequestHeader,
} from '../../src/wire/request.ts'
import { decodeMessage, type Input } from '../../src/wire/schema.ts'
import type { AppendResult } from '../log/append-result.ts'
import type { RequestQuota } from '../quota/request-quota.ts'
import type { FrameRoute, ProducePipeline, RequestOrigin, RoutedResponse } from './frame-route.ts'
import type { Release, VersionRange } from '../release/release.ts'
import { emitRequestOutcome } from './request-events.ts'
import { isNodeClient, RequestExchange, type RequestInterceptor } from './request-exchange.ts'
import { versionRefusal } from './version-refusal.ts'
import type {
  ApiRoute,
  RequestHandler,
  ListenerKind,
  NodeServices,
  Respond,
  ServedApi,
} from '../api/request-context.ts'
import { isExemptClient } from '../release/exempt-clients.ts'

export type AnyHandler = RequestHandler<unknown, unknown>

/** Watches the requests of a listener without affecting them. */
export interface RequestAudit {
  /** Also called for a version that is then refused. */
  onRequest(origin: RequestOrigin, handler: AnyHandler, header: DecodedRequestHeader): void
  onAppended(origin: RequestOrigin, results: readonly AppendResult[]): void
  onResponse(origin: RequestOrigin, exchange: RequestExchange, response: unknown): void
}

/**
 * Dispatches requests by API key and version. An unknown key or version, or a malformed body,
 * throws `WireError` and closes the connection. The exception is ApiVersions, which returns a
 * version 0 UNSUPPORTED_VERSION response so that the client can retry (KIP-511).
 */
export class Router implements FrameRoute {
  readonly produces: ProducePipeline | null
  readonly #routes: ReadonlyMap<number, ApiRoute>
  /** The handlers of the APIs that have been requested. */
  readonly #handlers = new Map<number, AnyHandler>()
  readonly #listener: ListenerKind
  readonly #services: NodeServices
  readonly #release: Release | null
  readonly #interceptor: RequestInterceptor | null
  readonly #audit: RequestAudit | null

  /** `release` selects the versions that clients see. `interceptor` runs before each handler. */
  constructor(
    routes: readonly ApiRoute[],
    listener: ListenerKind,
    services: NodeServices,
    release: Release | null = null,
    interceptor: RequestInterceptor | null = null,
    audit: RequestAudit | null = null,
  ) {
    this.#routes = new Map(
      routes
        .filter((route) => route.listeners.includes(listener))
        .map((route) => [route.apiKey, route]),
    )
    this.#listener = listener
    this.#services = services
    this.#release = release
    this.#interceptor = interceptor
    this.#audit = audit

    const accepts = (frame: Buffer): boolean => isProduce(frame) && this.#isPipelined
    this.produces = this.#routes.has(produceApi.key)
      ? { accepts, combine: (dispatch) => services.replicas.combineAppends(dispatch) }
      : null
  }

  /** Throws `WireError`, or calls `done` exactly once, possibly synchronously. */
  route(frame: Buffer, origin: RequestOrigin, done: (outcome: RoutedResponse) => void): void {
    const header = decodeRequestHeader(frame)
    const { apiKey, apiVersion, correlationId, clientId, reader } = header
    const handler = this.#handlers.get(apiKey) ?? this.#load(apiKey)
    const range = handler === undefined ? null : this.#rangeOf(handler, clientId)
    if (handler === undefined || range === null) {
      throw versionRefusal(header, origin, { release: this.#release, own: handler, served: null })
    }

    const audit = this.#audit
    audit?.onRequest(origin, handler, header)

    if (apiVersion < range.minVersion || apiVersion > range.maxVersion) {
      if (apiKey !== apiVersionsApi.key) {
        throw versionRefusal(header, origin, {
          release: this.#release,
          own: handler,
          served: range,
        })
      }
      done(this.#rejectApiVersions(range, correlationId))
      return
    }
    const request = decodeMessage(handler.api.request, apiVersion, reader)
    const quota = this.#services.quotas.clients.isEnabled
      ? this.#openQuota(handler, header, request, frame.length, origin)
      : undefined
    const context = {
      apiName: handler.api.name,
      apiVersion,
      clientId,
      listenerName: origin.listenerName,
      client: origin.client,
      principal: origin.principal,
      sasl: origin.sasl,
      listener: this.#listener,
      services: this.#services,
      quota,
      // An interceptor may hold a response or read its records.
      zeroCopy: this.#interceptor === null ? origin.zeroCopy : undefined,
      onDeferred: origin.onDeferred,
      onAppended: audit?.onAppended.bind(audit, origin),
      counter: undefined,
      whenDisconnected: origin.whenDisconnected ?? (() => undefined),
      isDisconnected: origin.isDisconnected,
      isForwarded: origin.isForwarded,
    }
    this.#services.events.emit('request.received', {
      api: handler.api.name,
      version: apiVersion,
      client: clientId ?? '',
    })
    const target = quota === undefined ? handler : withQuota(handler, quota)
    const exchange = new RequestExchange(target, context, request, origin.queuedFrames, frame)
    const respond: Respond<unknown> = (response) => {
      let outcome: RoutedResponse = 'none'
      if (response === 'close') outcome = 'close'
      else if (response !== null)
        outcome = this.#encode(handler, apiVersion, correlationId, response)
      const sent = typeof outcome === 'string' ? null : response
      const hasErrors = this.#services.requestStats.count(handler.api, apiVersion, request, sent)
      if (sent !== null) exchange.counter?.onResponse?.(exchange, sent as object, hasErrors)
      if (sent !== null) audit?.onResponse(origin, exchange, sent)
      emitRequestOutcome(exchange, context, outcome === 'close' ? outcome : response, hasErrors)
      done(outcome)
    }
    if (this.#isPipelined && target.allowsPipelining?.(request) === true) origin.allowPipelining?.()
    if (this.#interceptor === null) target.handle(context, request, respond)
    else this.#interceptor.intercept(exchange, respond)
  }

  /** An interceptor that may hold a request gets one at a time, and in memory of its own. */
  get #isPipelined(): boolean {
    return this.#interceptor === null || this.#interceptor.isPassive === true
  }

  #load(apiKey: number): AnyHandler | undefined {
    const handler = this.#routes.get(apiKey)?.load()
    if (handler !== undefined) this.#handlers.set(apiKey, handler)
    return handler
  }

  #openQuota(
    { api }: AnyHandler,
    { apiVersion, correlationId, clientId }: DecodedRequestHeader,
    body: unknown,
    sizeBytes: number,
    { listenerName, principal, mute, sasl, isForwarded = false }: RequestOrigin,
  ): RequestQuota | undefined {
    // As in Kafka, a login is not charged. Otherwise all logins would share the anonymous quota.
    if (sasl !== undefined && sasl.state !== 'authenticated') return undefined
    return this.#services.quotas.clients.open({
      api,
      apiVersion,
      correlationId,
      body,
      sizeBytes,
      clientId: clientId ?? '',
      hasNodeClientId: isNodeClient(clientId),
      principal,
      listener: this.#listener,
      listenerName,
      isForwarded,
      mute,
    })
  }

  /** A response that cannot be encoded is a broker bug, but it only closes this connection. */
  #encode(
    { api }: AnyHandler,
    version: number,
    correlationId: number,
    response: Input<unknown>,
  ): RoutedResponse {
    try {
      return encodeResponse(api, version, correlationId, response)
    } catch (error) {
      const fields = { api: api.name, version, reason: messageOf(error) }
      this.#services.events.emit('response.failed', fields)
      return 'close'
    }
  }

  #rangeOf(handler: AnyHandler, clientId: string | null): VersionRange | null {
    const release = this.#release
    if (release === null || release.isDefault) return handler

    const range = release.versionsOf(handler.api.key, handler)
    if (!isExemptClient(clientId)) return range

    // An exempt client may also use the advertised versions.
    const minVersion = Math.min(handler.minVersion, range?.minVersion ?? Infinity)
    return { minVersion, maxVersion: handler.maxVersion }
  }

  #rejectApiVersions(range: VersionRange, correlationId: number): readonly Buffer[] {
    const { minVersion, maxVersion } = range
    return encodeResponse(apiVersionsApi, 0, correlationId, {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: apiVersionsApi.key, minVersion, maxVersion }],
    })
  }
}

/** The version ranges that a listener supports, sorted by API key. */
export function servedApis(
  routes: readonly ApiRoute[],
  listener: ListenerKind,
  release: Release | null = null,
): readonly ServedApi[] {
  return routes
    .filter(({ listeners, isHidden }) => listeners.includes(listener) && isHidden !== true)
    .flatMap((route) => {
      const range = release === null ? route : release.versionsOf(route.apiKey, route)
      if (range === null) return []
      const { minVersion, maxVersion } = range
      return [{ apiKey: route.apiKey, minVersion, maxVersion }]
    })
    .sort((a, b) => a.apiKey - b.apiKey)
}

/**
 * Applies the quota before an interceptor sees the response. The request is not pipelined, because
 * its response decides whether the next request may start.
 */
function withQuota(handler: AnyHandler, quota: RequestQuota): AnyHandler {
  return {
    ...handler,
    allowsPipelining: () => false,
    handle: (context, request, respond) => {
      handler.handle(context, request, (response) => respond(quota.complete(response)))
    },
  }
}

function isProduce(frame: Buffer): boolean {
  return frame[0] === 0 && frame[1] === produceApi.key
}
