import { SecurityProtocolError, WireError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { errorResponse } from '../../src/wire/error-response.ts'
import { ErrorCode, errorName } from '../../src/wire/error-codes.ts'
import { saslHandshakeApi } from '../../src/wire/messages/17-sasl-handshake.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'
import { saslAuthenticateApi } from '../../src/wire/messages/36-sasl-authenticate.ts'
import { apiByKey } from '../../src/wire/messages/lookup.ts'
import {
  decodeRequestHeader,
  decodeResponse,
  encodeResponse,
  type DecodedRequestHeader,
} from '../../src/wire/request.ts'
import { decodeMessage, type Api } from '../../src/wire/schema.ts'
import type { SaslMechanisms } from '../security/sasl-mechanisms.ts'
import { SaslSession } from '../security/sasl-session.ts'
import type { FrameRoute, RequestOrigin, RouteOutcome } from './frame-route.ts'

const SIZE_BYTES = 4
const CORRELATION_ID_BYTES = 4

export interface SaslAuthenticatorOptions {
  readonly next: FrameRoute
  readonly mechanisms: SaslMechanisms
  readonly clock: Clock
  readonly events: EventSink
  /** connection.failed.authentication.delay.ms */
  readonly failureDelayMs: number
  /** sasl.server.max.receive.size */
  readonly maxReceiveBytes: number
}

type Done = (outcome: RouteOutcome) => void

/**
 * Guards a connection on a SASL listener (KIP-43, KIP-152). Until authentication succeeds, only
 * ApiVersions, SaslHandshake and SaslAuthenticate reach the router, in that order. Any other request
 * closes the connection, as does a request after the session has expired (KIP-368).
 */
export class SaslAuthenticator implements FrameRoute {
  readonly #options: SaslAuthenticatorOptions
  #session: SaslSession | null = null
  #allowsApiVersions = true

  constructor(options: SaslAuthenticatorOptions) {
    this.#options = options
  }

  get produces(): FrameRoute['produces'] {
    return this.#session?.state === 'authenticated' ? this.#options.next.produces : null
  }

  checkFrameSize(bytes: number): WireError | null {
    const limit = this.#options.maxReceiveBytes
    if (bytes <= limit || this.#session?.state === 'authenticated') return null
    return new WireError(
      `A request of ${bytes} bytes before authentication exceeds sasl.server.max.receive.size=${limit}`,
    )
  }

  route(frame: Buffer, origin: RequestOrigin, done: Done): void {
    const { next } = this.#options
    const session = (this.#session ??= this.#openSession(origin))
    if (session.state === 'authenticated') {
      const isHandshake = frame[0] === 0 && frame[1] === saslHandshakeApi.key
      if (!isHandshake || !session.beginReauthentication()) {
        return session.endIfExpired() ? done('close') : next.route(frame, origin, done)
      }
    }
    const oversized = this.checkFrameSize(frame.length)
    if (oversized !== null) throw oversized
    if (session.state === 'failed') return this.#afterFailureDelay(() => done('close'))
    if (session.state === 'bare-tokens') return this.#handleBareToken(session, frame, done)
    const header = decodeRequestHeader(frame)
    const expected = session.state === 'tokens' ? saslAuthenticateApi : saslHandshakeApi
    if (header.apiKey === expected.key) {
      this.#allowsApiVersions = false
      return next.route(frame, origin, (outcome) => this.#respond(session, header, outcome, done))
    }
    if (session.state === 'tokens') {
      const last = illegalStateResponse(header)
      session.fail(`Expected SaslAuthenticate, but received ${nameOf(header)}`)
      return done({ last })
    }
    if (header.apiKey === apiVersionsApi.key && this.#allowsApiVersions) {
      this.#allowsApiVersions = false
      return next.route(frame, origin, (outcome) => {
        // A client whose version is too new for the broker's release may try again.
        this.#allowsApiVersions = isVersionRejected(outcome)
        done(outcome)
      })
    }
    throw new SecurityProtocolError(
      `Expected SaslHandshake on a SASL listener, but received ${nameOf(header)}`,
    )
  }

  #openSession(origin: RequestOrigin): SaslSession {
    const { mechanisms, clock, events } = this.#options
    origin.sasl = new SaslSession({
      mechanisms,
      clock,
      events,
      client: `${origin.client.host}:${origin.client.port}`,
      listener: origin.listenerName,
      onAuthenticated: (principal) => {
        origin.principal = principal
      },
    })
    return origin.sasl
  }

  /** Any error ends the connection. It is read from the response, which a fault may have replaced. */
  #respond(
    session: SaslSession,
    header: DecodedRequestHeader,
    outcome: RouteOutcome,
    done: Done,
  ): void {
    if (typeof outcome === 'string' || 'last' in outcome) return done(outcome)
    const frame = Buffer.concat(outcome).subarray(SIZE_BYTES)
    const { body } = decodeResponse(apiOf(header), header.apiVersion, frame)
    const { errorCode } = body as { readonly errorCode: number }
    if (errorCode === ErrorCode.NONE) return done(outcome)
    session.fail(`${nameOf(header)} failed with ${errorName(errorCode)}`)
    if (header.apiKey === saslHandshakeApi.key) done({ last: outcome })
    else this.#afterFailureDelay(() => done({ last: outcome }))
  }

  /** Clients older than Kafka 1.0 send tokens without a header and get no error response. */
  #handleBareToken(session: SaslSession, frame: Buffer, done: Done): void {
    session.authenticate(frame, ({ errorCode, authBytes }, hasToken) => {
      if (errorCode !== ErrorCode.NONE) return this.#afterFailureDelay(() => done('close'))
      if (!hasToken) return done('none')
      const size = Buffer.alloc(SIZE_BYTES)
      size.writeInt32BE(authBytes.length)
      done([size, authBytes])
    })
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

/** In every version of an ApiVersions response, the error code follows the correlation ID. */
function isVersionRejected(outcome: RouteOutcome): boolean {
  if (typeof outcome === 'string' || 'last' in outcome) return false

  const errorCode = Buffer.concat(outcome).readInt16BE(SIZE_BYTES + CORRELATION_ID_BYTES)
  return errorCode === ErrorCode.UNSUPPORTED_VERSION
}

function isSupported({ request }: Api<unknown, unknown>, version: number): boolean {
  const [first, last] = request.validVersions
  return version >= first && version <= last
}

/** Throws `WireError` for an unknown API or version. */
function apiOf(header: DecodedRequestHeader): Api<unknown, unknown> {
  const api = apiByKey(header.apiKey)
  if (api !== undefined && isSupported(api, header.apiVersion)) return api
  throw new WireError(`${nameOf(header)} v${header.apiVersion} is not supported`)
}

function nameOf({ apiKey }: DecodedRequestHeader): string {
  return apiByKey(apiKey)?.name ?? `API key ${apiKey}`
}
