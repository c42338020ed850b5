import { WireError } from '../../src/base/errors.ts'
import { userPrincipal } from '../../src/base/principal.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { errorResponse } from '../../src/wire/error-response.ts'
import { ErrorCode, errorName } from '../../src/wire/error-codes.ts'
import { saslHandshakeApi } from '../../src/wire/messages/17-sasl-handshake.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'
import { saslAuthenticateApi } from '../../src/wire/messages/36-sasl-authenticate.ts'
import { apis } from '../../src/wire/messages/index.ts'
import {
  decodeRequestHeader,
  encodeResponse,
  type DecodedRequestHeader,
} from '../../src/wire/request.ts'
import { decodeMessage, type Api } from '../../src/wire/schema.ts'
import type { SaslExchange, SaslReply } from '../security/sasl-exchange.ts'
import type { SaslMechanisms } from '../security/sasl-mechanisms.ts'
import type { FrameRoute, RequestOrigin, RouteOutcome } from './frame-route.ts'

const SIZE_BYTES = 4

export interface SaslAuthenticatorOptions {
  /** The route for requests after authentication. */
  readonly next: FrameRoute
  readonly mechanisms: SaslMechanisms
  readonly clock: Clock
  readonly events: EventSink
  /** connection.failed.authentication.delay.ms */
  readonly failureDelayMs: number
}

type Done = (outcome: RouteOutcome) => void

/** `tokens` follows SaslHandshake v1. `bare-tokens` follows v0, which has no request headers. */
type AuthState = 'new' | 'handshake' | 'tokens' | 'bare-tokens' | 'authenticated'

/**
 * Authenticates a connection on a SASL listener (KIP-43, KIP-152). Until it succeeds, only
 * ApiVersions, SaslHandshake and SaslAuthenticate are allowed, in that order. Any other request
 * closes the connection.
 */
export class SaslAuthenticator implements FrameRoute {
  readonly #options: SaslAuthenticatorOptions
  #state: AuthState = 'new'
  #mechanism = ''
  #exchange: SaslExchange | null = null

  constructor(options: SaslAuthenticatorOptions) {
    this.#options = options
  }

  route(frame: Buffer, origin: RequestOrigin, done: Done): void {
    if (this.#state === 'authenticated') return this.#options.next.route(frame, origin, done)
    if (this.#state === 'bare-tokens') return this.#handleBareToken(frame, origin, done)
    const header = decodeRequestHeader(frame)
    if (this.#state === 'tokens') return this.#handleToken(header, origin, done)
    if (header.apiKey === apiVersionsApi.key && this.#state === 'new') {
      // A client whose version is too new gets UNSUPPORTED_VERSION and may try again.
      if (isSupported(apiVersionsApi, header.apiVersion)) this.#state = 'handshake'
      return this.#options.next.route(frame, origin, done)
    }
    if (header.apiKey === saslHandshakeApi.key) return this.#handleHandshake(header, origin, done)
    throw new WireError(`Expected SaslHandshake on a SASL listener, but received ${nameOf(header)}`)
  }

  get produces(): FrameRoute['produces'] {
    return this.#state === 'authenticated' ? this.#options.next.produces : null
  }

  #handleHandshake(header: DecodedRequestHeader, origin: RequestOrigin, done: Done): void {
    const { apiVersion, correlationId, reader } = header
    apiOf(header)
    const { mechanism } = decodeMessage(saslHandshakeApi.request, apiVersion, reader)
    const { names } = this.#options.mechanisms
    this.#exchange = this.#options.mechanisms.begin(mechanism)
    this.#mechanism = mechanism
    this.#state = apiVersion === 0 ? 'bare-tokens' : 'tokens'
    const errorCode =
      this.#exchange === null ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE
    if (this.#exchange === null) {
      this.#emitFailure(origin, `Unsupported SASL mechanism; enabled: ${names.join(', ')}`)
    }
    const response = { errorCode, mechanisms: names }
    const frames = encodeResponse(saslHandshakeApi, apiVersion, correlationId, response)
    done(this.#exchange === null ? { last: frames } : frames)
  }

  #handleToken(header: DecodedRequestHeader, origin: RequestOrigin, done: Done): void {
    const { apiVersion, correlationId, reader } = header
    if (header.apiKey !== saslAuthenticateApi.key) {
      const last = illegalStateResponse(header)
      this.#emitFailure(origin, `Expected SaslAuthenticate, but received ${nameOf(header)}`)
      return done({ last })
    }
    apiOf(header)
    const { authBytes } = decodeMessage(saslAuthenticateApi.request, apiVersion, reader)
    const reply = this.#reply(authBytes, origin)
    const encoded = (errorCode: ErrorCode, errorMessage: string, token: Buffer): Buffer[] =>
      encodeResponse(saslAuthenticateApi, apiVersion, correlationId, {
        errorCode,
        errorMessage,
        authBytes: token,
      })
    if (reply.kind !== 'failed') return done(encoded(ErrorCode.NONE, '', reply.token))
    const { message } = reply
    this.#afterFailureDelay(() =>
      done({ last: encoded(ErrorCode.SASL_AUTHENTICATION_FAILED, message, Buffer.alloc(0)) }),
    )
  }

  /** Clients older than Kafka 1.0 send tokens without a header and get no error response. */
  #handleBareToken(frame: Buffer, origin: RequestOrigin, done: Done): void {
    const reply = this.#reply(frame, origin)
    if (reply.kind === 'failed') return this.#afterFailureDelay(() => done('close'))
    const size = Buffer.alloc(SIZE_BYTES)
    size.writeInt32BE(reply.token.length)
    done([size, reply.token])
  }

  #reply(token: Buffer, origin: RequestOrigin): SaslReply {
    const reply: SaslReply = this.#exchange?.(token) ?? { kind: 'failed', message: '' }
    if (reply.kind === 'authenticated') {
      this.#state = 'authenticated'
      this.#exchange = null
      origin.principal = userPrincipal(reply.user)
      this.#options.events.emit('connection.authenticated', {
        ...this.#describe(origin),
        user: reply.user,
      })
    } else if (reply.kind === 'failed') {
      this.#emitFailure(origin, reply.message)
    }
    return reply
  }

  #emitFailure(origin: RequestOrigin, reason: string): void {
    this.#options.events.emit('authentication.failed', { ...this.#describe(origin), reason })
  }

  #describe({
    client,
    listenerName,
  }: RequestOrigin): Record<'client' | 'listener' | 'mechanism', string> {
    return {
      client: `${client.host}:${client.port}`,
      listener: listenerName,
      mechanism: this.#mechanism,
    }
  }

  /** Delays a failure to slow down password guessing. */
  #afterFailureDelay(fn: () => void): void {
    this.#options.clock.after(this.#options.failureDelayMs, 'sasl.refusal', fn)
  }
}

/** A response to the request with ILLEGAL_SASL_STATE in every error field. */
function illegalStateResponse(header: DecodedRequestHeader): Buffer[] {
  const { apiVersion, correlationId, reader } = header
  const api = apiOf(header)
  const code = ErrorCode.ILLEGAL_SASL_STATE
  const request = decodeMessage(api.request, apiVersion, reader)
  const response = errorResponse(api, apiVersion, request, { code, name: errorName(code) })
  return encodeResponse(api, apiVersion, correlationId, response)
}

function isSupported({ request }: Api<unknown, unknown>, version: number): boolean {
  const [first, last] = request.validVersions
  return version >= first && version <= last
}

/** Throws `WireError` for an unknown API or version. */
function apiOf(header: DecodedRequestHeader): Api<unknown, unknown> {
  const api = apis.find(({ key }) => key === header.apiKey)
  if (api !== undefined && isSupported(api, header.apiVersion)) return api
  throw new WireError(`${nameOf(header)} v${header.apiVersion} is not supported`)
}

function nameOf({ apiKey }: DecodedRequestHeader): string {
  return apis.find(({ key }) => key === apiKey)?.name ?? `API key ${apiKey}`
}
