import { ConnectionError } from '../../base/errors.ts'
import type { Clock } from '../../ports/clock.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { saslHandshakeApi } from '../../wire/messages/17-sasl-handshake.ts'
import { apiVersionsApi, type ApiVersionsResponse } from '../../wire/messages/18-api-versions.ts'
import { saslAuthenticateApi } from '../../wire/messages/36-sasl-authenticate.ts'
import type { Api, Input } from '../../wire/schema.ts'
import { Writer } from '../../wire/writer.ts'
import { KafkaError } from '../kafka-error.ts'
import { ApiVersions } from '../network/api-versions.ts'
import { saslFailure, type SaslClient, type SaslMechanism } from './sasl-mechanism.ts'

/** Java re-authenticates after 85% to 95% of the session's lifetime. */
const LIFETIME_FRACTION = 0.85
/** Kafka rejects a second re-authentication within one second. */
const MIN_REAUTHENTICATION_INTERVAL_MS = 1000

/** A SaslAuthenticate version. Brokers before Kafka 1.0 exchange raw tokens instead (KIP-152). */
type ExchangeVersion = number | 'raw'

/** The connection that a session authenticates. */
export interface SaslTransport {
  /** The broker's host, which is part of its Kerberos principal. */
  readonly host: string
  /** Sends a request ahead of the queued ones. `done` is not called if the connection fails. */
  readonly send: <Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done: (response: Res) => void,
  ) => void
  /** Like `send`, for a frame that has only a size and a token. */
  readonly sendToken: (frame: Buffer, done: (token: Buffer) => void) => void
  readonly knownApis?: Readonly<ApiVersionsResponse['apiKeys']>
  readonly onAuthenticated: () => void
  readonly onFailed: (error: Error) => void
}

/** The SASL authentication and re-authentication (KIP-368) of one connection. */
export class SaslSession {
  readonly #mechanism: SaslMechanism
  readonly #clock: Clock
  readonly #transport: SaslTransport
  /** Null before the first authentication. */
  #version: ExchangeVersion | null = null
  #hasAuthenticated = false
  #isAuthenticating = false
  #dueAtMs = -Infinity
  /** The monotonic clock misses a suspended machine and a test that advances time. */
  #dueAtWallMs = -Infinity

  constructor(mechanism: SaslMechanism, clock: Clock, transport: SaslTransport) {
    this.#mechanism = mechanism
    this.#clock = clock
    this.#transport = transport
  }

  /** Whether requests may be sent. If not, the connection must call `authenticate` first. */
  get isValid(): boolean {
    if (this.#isAuthenticating) return false
    if (this.#dueAtMs === Infinity) return true
    return this.#clock.monoMs() < this.#dueAtMs && this.#clock.wallMs() < this.#dueAtWallMs
  }

  /** Does nothing if an exchange is in progress. */
  authenticate(): void {
    if (this.#isAuthenticating) return
    this.#isAuthenticating = true
    this.#mechanism.start(this.#transport.host, (client) => {
      if (client instanceof Error) this.#transport.onFailed(client)
      else if (this.#version === null) this.#negotiate(client)
      else this.#handshake(client, this.#version)
    })
  }

  #negotiate(client: SaslClient): void {
    this.#transport.send(apiVersionsApi, 0, {}, (response) => {
      if (response.errorCode !== ErrorCode.NONE) {
        const { code } = new KafkaError(response.errorCode)
        return this.#transport.onFailed(new ConnectionError(`ApiVersions failed with ${code}`))
      }
      const version = new ApiVersions(response, this.#transport.knownApis).choose(
        saslAuthenticateApi,
      )
      // Such a broker does not respond to the last token, so success looks like silence.
      if (version instanceof Error && this.#mechanism.name === 'GSSAPI') {
        return this.#transport.onFailed(saslFailure('GSSAPI needs a broker of Kafka 1.0 or later'))
      }
      this.#version = version instanceof Error ? 'raw' : version
      this.#handshake(client, this.#version)
    })
  }

  #handshake(client: SaslClient, version: ExchangeVersion): void {
    const mechanism = this.#mechanism.name
    this.#transport.send(saslHandshakeApi, version === 'raw' ? 0 : 1, { mechanism }, (response) => {
      const { errorCode, mechanisms } = response
      if (errorCode === ErrorCode.NONE)
        return this.#exchange(client, version, client.initialResponse)
      this.#transport.onFailed(this.#handshakeError(errorCode, mechanisms))
    })
  }

  #handshakeError(errorCode: number, enabled: readonly string[]): KafkaError {
    const { name } = this.#mechanism
    if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
      return new KafkaError(
        errorCode,
        `Client SASL mechanism '${name}' not enabled in the server, enabled mechanisms are [${enabled.join(', ')}]`,
      )
    }
    const isUnexpected = errorCode === ErrorCode.ILLEGAL_SASL_STATE && !this.#hasAuthenticated
    const hint = 'The listener does not use SASL; check security.protocol'
    return new KafkaError(errorCode, isUnexpected ? hint : null)
  }

  #exchange(client: SaslClient, version: ExchangeVersion, authBytes: Buffer): void {
    const onToken = (token: Buffer, lifetimeMs = 0): void =>
      client.respond(token, (next) => {
        if (next === null) this.#complete(lifetimeMs)
        else if (next instanceof Error) this.#transport.onFailed(next)
        else this.#exchange(client, version, next)
      })

    if (version === 'raw') return this.#transport.sendToken(frameOf(authBytes), onToken)
    this.#transport.send(saslAuthenticateApi, version, { authBytes }, (response) => {
      const { errorCode, errorMessage } = response
      if (errorCode === ErrorCode.NONE) onToken(response.authBytes, response.sessionLifetimeMs)
      else this.#transport.onFailed(new KafkaError(errorCode, errorMessage))
    })
  }

  #complete(lifetimeMs: number): void {
    const minMs = this.#hasAuthenticated ? MIN_REAUTHENTICATION_INTERVAL_MS : 0
    const validMs = lifetimeMs > 0 ? Math.max(minMs, lifetimeMs * LIFETIME_FRACTION) : Infinity
    this.#dueAtMs = this.#clock.monoMs() + validMs
    this.#dueAtWallMs = this.#clock.wallMs() + validMs
    this.#hasAuthenticated = true
    this.#isAuthenticating = false
    this.#transport.onAuthenticated()
  }
}

function frameOf(token: Buffer): Buffer {
  const writer = new Writer()
  writer.nullableBytes(token)
  return writer.toBuffer()
}
