import { WireError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { errorAnswer } from '../../src/wire/error-answer.ts'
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
import type { FrameRoute, RouteOutcome } from './frame-route.ts'
import type { RequestOrigin } from './router.ts'

const SIZE_BYTES = 4

export interface SaslGateOptions {
  /** The route for requests after authentication. */
  readonly inside: FrameRoute
  readonly mechanisms: SaslMechanisms
  readonly clock: Clock
  readonly events: EventSink
  /** connection.failed.authentication.delay.ms */
  readonly failureDelayMs: number
}

type Done = (outcome: RouteOutcome) => void

/** `tokens` follows SaslHandshake v1. `bare-tokens` follows v0, which has no request headers. */
type Stage = 'new' | 'asked' | 'tokens' | 'bare-tokens' | 'known'

/**
 * Authenticates a connection on a SASL listener (KIP-43, KIP-152). Until it succeeds, only
 * ApiVersions, SaslHandshake and SaslAuthenticate are allowed, in that order. Any other request
 * closes the connection.
 */
export class SaslGate implements FrameRoute {
  readonly #options: SaslGateOptions
  #stage: Stage = 'new'
  #mechanism = ''
  #exchange: SaslExchange | null = null

  constructor(options: SaslGateOptions) {
    this.#options = options
  }

  route(frame: Buffer, origin: RequestOrigin, done: Done): void {
    if (this.#stage === 'known') return this.#options.inside.route(frame, origin, done)
    if (this.#stage === 'bare-tokens') return this.#takeBareToken(frame, origin, done)
    const header = decodeRequestHeader(frame)
    if (this.#stage === 'tokens') return this.#takeToken(header, origin, done)
    if (header.apiKey === apiVersionsApi.key && this.#stage === 'new') {
      // A client whose version is too new gets UNSUPPORTED_VERSION and may try again.
      if (isServed(apiVersionsApi, header.apiVersion)) this.#stage = 'asked'
      return this.#options.inside.route(frame, origin, done)
    }
    if (header.apiKey === saslHandshakeApi.key) return this.#shakeHands(header, origin, done)
    throw new WireError(`${nameOf(header)} came before SaslHandshake on a SASL listener`)
  }

  #shakeHands(header: DecodedRequestHeader, origin: RequestOrigin, done: Done): void {
    const { apiVersion, correlationId, reader } = header
    apiOf(header)
    const { mechanism } = decodeMessage(saslHandshakeApi.request, apiVersion, reader)
    const { names } = this.#options.mechanisms
    this.#exchange = this.#options.mechanisms.begin(mechanism)
    this.#mechanism = mechanism
    this.#stage = apiVersion === 0 ? 'bare-tokens' : 'tokens'
    const errorCode =
      this.#exchange === null ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE
    if (this.#exchange === null) {
      this.#emitFailure(origin, `Unsupported SASL mechanism; enabled: ${names.join(', ')}`)
    }
    const answer = { errorCode, mechanisms: names }
    const frames = encodeResponse(saslHandshakeApi, apiVersion, correlationId, answer)
    done(this.#exchange === null ? { last: frames } : frames)
  }

  #takeToken(header: DecodedRequestHeader, origin: RequestOrigin, done: Done): void {
    const { apiVersion, correlationId, reader } = header
    if (header.apiKey !== saslAuthenticateApi.key) {
      const last = refusalOf(header)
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
    if (reply.kind !== 'refused') return done(encoded(ErrorCode.NONE, '', reply.token))
    const { message } = reply
    this.#later(() =>
      done({ last: encoded(ErrorCode.SASL_AUTHENTICATION_FAILED, message, Buffer.alloc(0)) }),
    )
  }

  /** Clients older than Kafka 1.0 send tokens without a header and get no error response. */
  #takeBareToken(frame: Buffer, origin: RequestOrigin, done: Done): void {
    const reply = this.#reply(frame, origin)
    if (reply.kind === 'refused') return this.#later(() => done('close'))
    const size = Buffer.alloc(SIZE_BYTES)
    size.writeInt32BE(reply.token.length)
    done([size, reply.token])
  }

  #reply(token: Buffer, origin: RequestOrigin): SaslReply {
    const reply: SaslReply = this.#exchange?.(token) ?? { kind: 'refused', message: '' }
    if (reply.kind === 'authenticated') {
      this.#stage = 'known'
      this.#exchange = null
      this.#options.events.emit('connection.authenticated', {
        ...this.#describe(origin),
        user: reply.user,
      })
    } else if (reply.kind === 'refused') {
      this.#emitFailure(origin, reply.message)
    }
    return reply
  }

  #emitFailure(origin: RequestOrigin, reason: string): void {
    this.#options.events.emit('authentication.failed', { ...this.#describe(origin), reason })
  }

  #describe({ client, listenerName }: RequestOrigin): Readonly<Record<string, string>> {
    return {
      client: `${client.host}:${client.port}`,
      listener: listenerName,
      mechanism: this.#mechanism,
    }
  }

  /** Delays a failure to slow down password guessing. */
  #later(fn: () => void): void {
    this.#options.clock.after(this.#options.failureDelayMs, 'sasl.refusal', fn)
  }
}

/** A response to the request with ILLEGAL_SASL_STATE in every error field. */
function refusalOf(header: DecodedRequestHeader): Buffer[] {
  const { apiVersion, correlationId, reader } = header
  const api = apiOf(header)
  const code = ErrorCode.ILLEGAL_SASL_STATE
  const request = decodeMessage(api.request, apiVersion, reader)
  const answer = errorAnswer(api, apiVersion, request, { code, name: errorName(code) })
  return encodeResponse(api, apiVersion, correlationId, answer)
}

function isServed({ request }: Api<unknown, unknown>, version: number): boolean {
  const [first, last] = request.validVersions
  return version >= first && version <= last
}

/** Throws `WireError` for an unknown API or version. */
function apiOf(header: DecodedRequestHeader): Api<unknown, unknown> {
  const api = apis.find(({ key }) => key === header.apiKey)
  if (api !== undefined && isServed(api, header.apiVersion)) return api
  throw new WireError(`${nameOf(header)} v${header.apiVersion} is not served`)
}

function nameOf({ apiKey }: DecodedRequestHeader): string {
  return apis.find(({ key }) => key === apiKey)?.name ?? `API key ${apiKey}`
}
