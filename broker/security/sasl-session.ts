import { userPrincipal, type Principal } from '../../src/base/principal.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { SaslHandshakeResponse } from '../../src/wire/messages/17-sasl-handshake.ts'
import type { SaslAuthenticateResponse } from '../../src/wire/messages/36-sasl-authenticate.ts'
import type { SaslExchange, SaslReply } from './sasl-exchange.ts'
import type { SaslMechanisms } from './sasl-mechanisms.ts'

/** As in Kafka, a connection may start to re-authenticate at most once per second. */
const MIN_REAUTHENTICATION_INTERVAL_MS = 1000
const NO_BYTES = Buffer.alloc(0)

/** `tokens` follows SaslHandshake v1. `bare-tokens` follows v0, which has no request headers. */
export type SaslState = 'handshake' | 'tokens' | 'bare-tokens' | 'authenticated' | 'failed'

export interface SaslSessionOptions {
  readonly mechanisms: SaslMechanisms
  readonly clock: Clock
  readonly events: EventSink
  /** The client's host:port. */
  readonly client: string
  readonly listener: string
  readonly onAuthenticated: (principal: Principal) => void
}

/** The SASL state of one connection, which the SaslHandshake and SaslAuthenticate handlers advance. */
export class SaslSession {
  readonly #options: SaslSessionOptions
  #state: SaslState = 'handshake'
  #mechanism = ''
  #exchange: SaslExchange | null = null
  /** Null until the first authentication succeeds. */
  #user: string | null = null
  /** On the monotonic clock. */
  #expiresAtMs = Infinity
  #reauthenticatedAtMs = -Infinity
  #isFailureReported = false
  #hasPrefixedNonce = false

  constructor(options: SaslSessionOptions) {
    this.#options = options
  }

  get state(): SaslState {
    return this.#state
  }

  /** Whether the login had a SCRAM nonce that Kafka 4 rejects. */
  get hasPrefixedNonce(): boolean {
    return this.#hasPrefixedNonce
  }

  /** Expects a handshake again, unless the session has no lifetime or was just renewed (KIP-368). */
  beginReauthentication(): boolean {
    if (this.#expiresAtMs === Infinity) return false
    const nowMs = this.#options.clock.monoMs()
    if (nowMs - this.#reauthenticatedAtMs < MIN_REAUTHENTICATION_INTERVAL_MS) return false
    this.#reauthenticatedAtMs = nowMs
    this.#state = 'handshake'
    return true
  }

  /** Ends the session and returns true if its lifetime has passed. */
  endIfExpired(): boolean {
    const { clock, events } = this.#options
    if (this.#expiresAtMs === Infinity || clock.monoMs() < this.#expiresAtMs) return false
    this.#state = 'failed'
    events.emit('connection.session-expired', { ...this.#describe(), user: this.#user ?? '' })
    return true
  }

  handshake(name: string, version: number): SaslHandshakeResponse | 'close' {
    const mechanisms = [...this.#options.mechanisms.keys()]
    const mechanism = this.#options.mechanisms.get(name)
    const previous = this.#mechanism
    this.#mechanism = name
    if (mechanism === undefined) {
      this.fail(`Unsupported SASL mechanism; enabled: ${mechanisms.join(', ')}`)
      // Kafka sends this error only during the first authentication.
      if (this.#user !== null) return 'close'
      return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms }
    }
    if (this.#user !== null && name !== previous) {
      // Kafka accepts this handshake, and closes the connection at the next request.
      this.fail(`Cannot change the mechanism from ${previous} during re-authentication`)
    } else {
      this.#exchange = mechanism.begin()
      this.#state = version === 0 ? 'bare-tokens' : 'tokens'
    }
    return { errorCode: ErrorCode.NONE, mechanisms }
  }

  /** `hasToken` is false if the mechanism has nothing more to send, not even an empty token. */
  authenticate(
    token: Buffer,
    done: (response: SaslAuthenticateResponse, hasToken: boolean) => void,
  ): void {
    if (this.#exchange === null) return done(this.#reject(null), false)
    this.#exchange(token, (reply) =>
      done(this.#apply(reply), reply.kind !== 'failed' && reply.token !== null),
    )
  }

  /** Ends the session. Each failed attempt emits one event. */
  fail(reason: string): void {
    this.#state = 'failed'
    this.#exchange = null
    if (!this.#isFailureReported) this.#reportFailure(reason)
  }

  #apply(reply: SaslReply): SaslAuthenticateResponse {
    if (reply.kind === 'failed') return this.#reject(reply.message, reply.cause)
    const authBytes = reply.token ?? NO_BYTES
    const response = { errorCode: ErrorCode.NONE, errorMessage: '', authBytes }
    if (reply.kind === 'rejected') this.#reportFailure(reply.reason, reply.isExpired)
    if (reply.kind !== 'authenticated') return { ...response, sessionLifetimeMs: 0 }
    if (this.#user !== null && this.#user !== reply.user) {
      return this.#reject(
        `Cannot change principals during re-authentication from User.${this.#user}: User.${reply.user}`,
      )
    }
    this.#hasPrefixedNonce = reply.hasPrefixedNonce === true
    return { ...response, sessionLifetimeMs: this.#complete(reply.user, reply.expiresAtMs) }
  }

  /** Returns the session lifetime, or 0 if it is unlimited. */
  #complete(user: string, credentialExpiresAtMs = Infinity): number {
    const { clock, events, mechanisms, onAuthenticated } = this.#options
    const maxMs = mechanisms.get(this.#mechanism)?.maxSessionMs ?? 0
    const credentialMs = Math.max(0, credentialExpiresAtMs - clock.wallMs())
    const lifetimeMs = Math.min(credentialMs, maxMs > 0 ? maxMs : Infinity)
    const sessionLifetimeMs = lifetimeMs === Infinity ? 0 : lifetimeMs
    const kind = this.#user === null ? 'connection.authenticated' : 'connection.reauthenticated'
    this.#expiresAtMs = clock.monoMs() + lifetimeMs
    this.#state = 'authenticated'
    this.#exchange = null
    this.#user = user
    this.#isFailureReported = false
    onAuthenticated(userPrincipal(user))
    events.emit(kind, { ...this.#describe(), user, sessionLifetimeMs })
    return sessionLifetimeMs
  }

  #reject(message: string | null, cause?: string): SaslAuthenticateResponse {
    const phase = this.#user === null ? 'authentication' : 're-authentication'
    const errorMessage =
      message ??
      `Authentication failed during ${phase} due to invalid credentials with SASL mechanism ${this.#mechanism}`
    this.fail(cause ?? errorMessage)
    const errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED
    return { errorCode, errorMessage, authBytes: NO_BYTES, sessionLifetimeMs: 0 }
  }

  #reportFailure(reason: string, isExpired = false): void {
    this.#isFailureReported = true
    this.#options.events.emit('authentication.failed', {
      ...this.#describe(),
      reason,
      ...(isExpired && { isExpired }),
    })
  }

  #describe(): Record<'client' | 'listener' | 'mechanism', string> {
    const { client, listener } = this.#options
    return { client, listener, mechanism: this.#mechanism }
  }
}
