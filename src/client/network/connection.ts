import { assert } from '../../base/assert.ts'
import { bufferPool } from '../../base/buffer-pool.ts'
import {
  ConfigError,
  ConnectionError,
  messageOf,
  TimeoutError,
  TlsError,
  WireError,
} from '../../base/errors.ts'
import type { Clock, Timer } from '../../ports/clock.ts'
import type { Address, Connection, Network } from '../../ports/network.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { FrameDecoder } from '../../wire/frame.ts'
import type { ApiVersionsResponse } from '../../wire/messages/18-api-versions.ts'
import { correlationIdOf, decodeResponse, encodeRequest } from '../../wire/request.ts'
import type { Api, Input } from '../../wire/schema.ts'
import { KafkaError } from '../kafka-error.ts'
import {
  mismatchHint,
  tlsAlertError,
  type HandshakeProgress,
} from '../security/protocol-mismatch.ts'
import { SaslSession } from '../security/sasl-session.ts'
import type { ClientNetwork } from '../security/secured-network.ts'

const API_VERSIONS_KEY = 18
const CORRELATION_ID_BYTES = 4
const DEFAULT_MAX_FRAME_BYTES = 104_857_600
/** Covers the default replica.fetch.response.max.bytes. */
const PREALLOCATE_MAX_BYTES = 16 * 1024 * 1024
const DEFAULT_MAX_IN_FLIGHT = 100
const DEFAULT_MAX_QUEUED = 10_000
const DEFAULT_SETUP_TIMEOUT_MS = 10_000

/** A connection is `idle` until its first request. A closed connection cannot be reopened. */
export type ConnectionState = 'idle' | 'connecting' | 'open' | 'closed'

/** Called once, asynchronously, with either an error or the response. */
export type ResponseCallback<Res> = (error: Error | null, response: Res | null) => void

export interface ClientConnectionOptions {
  readonly network: ClientNetwork
  readonly clock: Clock
  readonly address: Address
  readonly clientId: string | null
  /** For the SASL exchange, replaces the API versions that the broker advertises. */
  readonly knownApis?: Readonly<ApiVersionsResponse['apiKeys']>
  /** The maximum response size. Default: 100 MiB. */
  readonly maxFrameBytes?: number
  /** The maximum number of requests in flight. Further requests are queued. Default: 100. */
  readonly maxInFlight?: number
  /** The maximum number of queued requests. Further requests fail. Default: 10,000. */
  readonly maxQueued?: number
  /** The timeout for connecting, including the TLS handshake, and for each SASL request. Default: 10 s. */
  readonly setupTimeoutMs?: number
  /** If true, the buffers in a response are valid only until its callback returns. */
  readonly borrowsResponses?: boolean
  /** Called once. The error is null after `close` or the peer's clean close while idle. */
  readonly onClosed?: (error: Error | null) => void
}

interface Pending {
  readonly correlationId: number
  readonly chunks: readonly Buffer[]
  readonly api: Api<unknown, unknown>
  readonly version: number
  /** A one-way request has no response, and finishes when it is written. */
  readonly isOneWay: boolean
  readonly finish: (error: Error | null, response: unknown) => void
  readonly timeoutMs: number
  /** In monotonic time. Throttling postpones it. */
  deadlineMs: number
}

/**
 * A connection to one broker, with framing, correlation IDs, pipelining, timeouts and backpressure.
 *
 * Responses arrive in request order, so an unexpected correlation ID or a malformed response closes
 * the connection. As in Java's NetworkClient, so does the timeout of a request in flight, because
 * that request blocks all later ones.
 *
 * Requests stay queued while the connection authenticates, and while the broker throttles it.
 */
export class ClientConnection {
  readonly address: Address
  readonly #options: ClientConnectionOptions
  readonly #clock: Clock
  readonly #decoder: FrameDecoder
  readonly #maxInFlight: number
  readonly #maxQueued: number
  readonly #sasl: SaslSession | null
  #state: ConnectionState = 'idle'
  #connection: Connection | null = null
  #setupTimer: Timer | null = null
  #wakeTimer: Timer | null = null
  /** When the timer fires, or `Infinity` if it is not set. */
  #wakeAtMs = Infinity
  #isBlocked = false
  #progress: HandshakeProgress = 'none'
  #securityHint: string | null = null
  #throttle: { readonly timer: Timer; readonly untilMs: number } | null = null
  /** Whether the chunk being decoded still belongs to the network. */
  #isChunkBorrowed = false
  /** Receives the next frame, which is a raw SASL token. */
  #onToken: ((token: Buffer) => void) | null = null
  #lastCorrelationId = -1
  #queued: Pending[] = []
  #inFlight: Pending[] = []

  constructor(options: ClientConnectionOptions) {
    this.#options = options
    this.#clock = options.clock.steady
    this.address = options.address
    this.#maxInFlight = options.maxInFlight ?? DEFAULT_MAX_IN_FLIGHT
    this.#maxQueued = options.maxQueued ?? DEFAULT_MAX_QUEUED
    assert(this.#maxInFlight >= 1, 'maxInFlight must be at least 1')
    assert(this.#maxQueued >= 1, 'maxQueued must be at least 1')
    const onFrame = (frame: Buffer, isInChunk: boolean): void => {
      const needsCopy = isInChunk && this.#isChunkBorrowed && options.borrowsResponses !== true
      this.#onFrame(needsCopy ? Buffer.from(frame) : frame)
      if (!isInChunk && options.borrowsResponses === true) bufferPool.release(frame)
    }
    const maxFrameBytes = options.maxFrameBytes ?? DEFAULT_MAX_FRAME_BYTES
    this.#decoder = new FrameDecoder(maxFrameBytes, onFrame, PREALLOCATE_MAX_BYTES)
    this.#sasl = this.#createSaslSession()
  }

  get state(): ConnectionState {
    return this.#state
  }

  /** Whether the broker has responded to a request other than ApiVersions. */
  get isEstablished(): boolean {
    return this.#progress === 'established'
  }

  /** Set if the broker closed the connection in a way that suggests a wrong security protocol. */
  get securityHint(): string | null {
    return this.#securityHint
  }

  /** The number of queued and in-flight requests. */
  get pendingCount(): number {
    return this.#inFlight.length + this.#queued.length
  }

  /**
   * Sends a request. It fails with `TimeoutError` after `timeoutMs` (which may be `Infinity`), with
   * `ConnectionError` if the connection closes, with the cause if authentication fails, or with `WireError` if the request cannot be
   * encoded or the response cannot be decoded. A caller that has already used part of `timeoutMs`
   * passes the rest as `remainingMs`.
   */
  request<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    timeoutMs: number,
    done: ResponseCallback<Res>,
    remainingMs: number = timeoutMs,
  ): void {
    const rejection = this.#checkCanSend(api.name)
    if (rejection !== null) return this.#later(() => done(rejection, null))
    const correlationId = this.#nextCorrelationId()
    let chunks: readonly Buffer[]
    try {
      chunks = encodeRequest(api, version, correlationId, this.#options.clientId, body)
    } catch (error) {
      const failure = error instanceof Error ? error : new WireError(messageOf(error))
      return this.#later(() => done(failure, null))
    }
    const deadlineMs = this.#sendableAtMs() + Math.max(0, remainingMs)
    const finish = done as (error: Error | null, response: unknown) => void
    this.#enqueue({
      correlationId,
      api,
      version,
      chunks,
      isOneWay: false,
      finish,
      timeoutMs,
      deadlineMs,
    })
    this.#wakeAt(deadlineMs)
  }

  /**
   * Sends a request that has no response (Produce with acks=0). Returns false if the connection is
   * closed or the queue is full. Otherwise `done` is called, possibly synchronously, when the
   * request is written or has failed. Throws `WireError` if the request cannot be encoded.
   */
  requestOneWay<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    timeoutMs: number,
    done: (error: Error | null) => void,
    remainingMs: number = timeoutMs,
  ): boolean {
    if (this.#checkCanSend(api.name) !== null) return false
    const correlationId = this.#nextCorrelationId()
    const chunks = encodeRequest(api, version, correlationId, this.#options.clientId, body)
    const deadlineMs = this.#sendableAtMs() + remainingMs
    this.#enqueue({
      correlationId,
      api,
      version,
      chunks,
      isOneWay: true,
      finish: done,
      timeoutMs,
      deadlineMs,
    })
    if (this.#queued.length > 0) this.#wakeAt(deadlineMs)
    return true
  }

  /** Flushes written data, closes the connection and fails pending requests. Safe to call twice. */
  close(): void {
    if (this.#state === 'closed') return
    this.#connection?.close()
    this.#end(null, new ConnectionError(`connection to ${this.#name()} was closed`))
  }

  #createSaslSession(): SaslSession | null {
    const mechanism = this.#options.network.security?.sasl ?? null
    if (mechanism === null) return null
    return new SaslSession(mechanism, this.#clock, {
      host: this.address.host,
      send: (api, version, body, done) => this.#sendSasl(api, version, body, done),
      sendToken: (frame, done) => this.#sendToken(frame, done),
      knownApis: this.#options.knownApis,
      onAuthenticated: () => this.#flushQueue(),
      onFailed: (error) => this.#failAuthentication(error),
    })
  }

  #sendSasl<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done: (response: Res) => void,
  ): void {
    if (this.#state !== 'open') return
    const correlationId = this.#nextCorrelationId()
    const chunks = encodeRequest(api, version, correlationId, this.#options.clientId, body)
    const timeoutMs = this.#options.setupTimeoutMs ?? DEFAULT_SETUP_TIMEOUT_MS
    const deadlineMs = this.#clock.monoMs() + timeoutMs
    const finish = (error: Error | null, response: unknown): void => {
      if (error === null) done(response as Res)
    }
    const pending = { correlationId, api, version, chunks, finish, timeoutMs, deadlineMs }
    this.#inFlight.push({ ...pending, isOneWay: false })
    this.#connection?.write(chunks)
    this.#wakeAt(deadlineMs)
  }

  #sendToken(frame: Buffer, done: (response: Buffer) => void): void {
    if (this.#state !== 'open') return
    this.#startSetupTimer()
    this.#onToken = (response) => {
      this.#onToken = null
      this.#cancelSetupTimer()
      done(response)
    }
    this.#connection?.write([frame])
  }

  #failAuthentication(error: Error): void {
    if (this.#state === 'closed') return
    this.#options.network.security?.onFailure?.(this.address, error)
    this.#fail(error)
  }

  #enqueue(pending: Pending): void {
    this.#queued.push(pending)
    if (this.#state === 'idle') this.#connect()
    else this.#writeQueued()
  }

  #connect(): void {
    assert(this.#state === 'idle', 'a connection must be opened only once')
    this.#state = 'connecting'
    this.#startSetupTimer()
    this.#connection = this.#options.network.connect(this.address, {
      onOpen: () => this.#onOpen(),
      onData: (bytes) => this.#onData(bytes, false),
      onBorrowedData: (bytes) => this.#onData(bytes, true),
      readTarget: () => this.#decoder.readTarget(),
      onDrain: () => this.#onDrain(),
      onClose: (error) => this.#onClose(error),
    })
  }

  #onOpen(): void {
    if (this.#state !== 'connecting') return
    this.#state = 'open'
    this.#cancelSetupTimer()
    this.#writeQueued()
  }

  #onDrain(): void {
    this.#isBlocked = false
    this.#writeQueued()
  }

  #onClose(error: Error | null): void {
    if (this.#state === 'closed') return
    if (error instanceof TlsError || error instanceof ConfigError) {
      return this.#failAuthentication(error)
    }
    if (error === null && this.#onToken !== null) {
      const detail = `${this.#name()} closed the connection during authentication, which is how Kafka before 1.0 rejects credentials`
      return this.#failAuthentication(new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, detail))
    }
    const why = error === null ? 'closed by the peer' : messageOf(error)
    const failure = new ConnectionError(`connection to ${this.#name()} ended: ${why}`, {
      cause: error,
      socketCode: error === null ? 'EOF' : undefined,
    })
    // A broker rejects a request by closing the connection normally.
    const isClean = error === null && this.#inFlight.length === 0 && !this.#isInTlsHandshake()
    const isUnreachable =
      failure.socketCode === 'ECONNREFUSED' || failure.socketCode === 'ENOTFOUND'
    const wasAccepted = this.#state === 'open' || (this.#isInTlsHandshake() && !isUnreachable)
    if (!isClean && wasAccepted) {
      this.#securityHint = mismatchHint(this.#options.network.security, this.#progress)
    }
    this.#end(isClean ? null : failure, failure)
  }

  #isInTlsHandshake(): boolean {
    return this.#state === 'connecting' && this.#options.network.security?.usesTls === true
  }

  #onData(bytes: Buffer, isBorrowed: boolean): void {
    if (this.#state === 'closed') return
    this.#isChunkBorrowed = isBorrowed
    try {
      this.#decoder.push(bytes, this.#options.borrowsResponses === true ? bufferPool : null)
    } catch (error) {
      if (!(error instanceof WireError)) throw error
      const alert = this.#progress === 'none' ? tlsAlertError(bytes, this.#name()) : null
      if (alert !== null) this.#failAuthentication(alert)
      else this.#fail(invalidResponseError(this.#name(), error))
    }
  }

  #onFrame(frame: Buffer): void {
    if (this.#state === 'closed') return
    if (this.#onToken !== null) return this.#onToken(frame)
    const pending = this.#inFlight[0]
    if (pending === undefined) throw new WireError('received a response with no request in flight')
    const correlationId = correlationIdOf(frame)
    if (correlationId !== pending.correlationId) {
      throw new WireError(
        `expected correlation ID ${pending.correlationId} (${pending.api.name}), found ${correlationId}`,
      )
    }
    this.#inFlight.shift()
    if (pending.api.key !== API_VERSIONS_KEY) this.#progress = 'established'
    else if (this.#progress === 'none') this.#progress = 'api-versions'
    let response: unknown
    try {
      response = decodeResponseBody(pending.api, pending.version, frame)
    } catch (error) {
      if (!(error instanceof WireError)) throw error
      const failure = new WireError(
        `cannot decode the ${pending.api.name} response: ${error.message}`,
      )
      this.#fail(invalidResponseError(this.#name(), failure))
      pending.finish(failure, null)
      return
    }
    const { throttleTimeMs = 0 } = response as { readonly throttleTimeMs?: number }
    if (throttleTimeMs > 0) this.#startThrottle(throttleTimeMs)
    pending.finish(null, response)
    this.#writeQueued()
  }

  /**
   * A broker responds at once and then mutes the connection for the throttle time (KIP-219). The
   * client waits too, and that time does not count towards the timeouts of its requests.
   */
  #startThrottle(throttleTimeMs: number): void {
    const untilMs = this.#clock.monoMs() + throttleTimeMs
    const addedMs = untilMs - this.#sendableAtMs()
    if (addedMs <= 0) return
    for (const pending of [...this.#inFlight, ...this.#queued]) pending.deadlineMs += addedMs
    if (this.#throttle !== null) this.#clock.cancel(this.#throttle.timer)
    const timer = this.#clock.after(throttleTimeMs, 'client.throttle', () => {
      this.#throttle = null
      this.#writeQueued()
    })
    this.#throttle = { timer, untilMs }
  }

  #sendableAtMs(): number {
    return Math.max(this.#clock.monoMs(), this.#throttle?.untilMs ?? -Infinity)
  }

  /**
   * All requests share one timer, which is not cancelled when a response arrives. Timeouts are
   * rare, so this is cheaper than a timer per request.
   */
  #wakeAt(deadlineMs: number): void {
    if (deadlineMs >= this.#wakeAtMs) return
    this.#cancelWake()
    this.#wakeAtMs = deadlineMs
    const delayMs = Math.max(0, deadlineMs - this.#clock.monoMs())
    this.#wakeTimer = this.#clock.after(delayMs, 'client.timeout', () => this.#onWake())
  }

  #onWake(): void {
    this.#wakeTimer = null
    this.#wakeAtMs = Infinity
    const nowMs = this.#clock.monoMs()
    if (this.#firstDeadlineMs() <= nowMs) {
      for (const pending of [...this.#inFlight, ...this.#queued]) {
        if (pending.deadlineMs <= nowMs && this.#isPending(pending)) this.#onTimeout(pending)
      }
    }
    this.#wakeAt(this.#firstDeadlineMs())
  }

  #firstDeadlineMs(): number {
    let firstMs = Infinity
    for (const { deadlineMs } of this.#inFlight) firstMs = Math.min(firstMs, deadlineMs)
    for (const { deadlineMs } of this.#queued) firstMs = Math.min(firstMs, deadlineMs)
    return firstMs
  }

  /** An earlier timeout may have closed the connection and already failed this request. */
  #isPending(pending: Pending): boolean {
    return this.#inFlight.includes(pending) || this.#queued.includes(pending)
  }

  #onTimeout(pending: Pending): void {
    const failure = new TimeoutError(
      `${this.#name()} did not respond to ${pending.api.name} within ${pending.timeoutMs} ms`,
    )
    const waiting = this.#queued.indexOf(pending)
    if (waiting >= 0) {
      this.#queued.splice(waiting, 1)
    } else {
      this.#inFlight.splice(this.#inFlight.indexOf(pending), 1)
      this.#fail(new ConnectionError(`connection dropped: ${failure.message}`))
    }
    pending.finish(failure, null)
  }

  #writeQueued(): void {
    if (this.#state !== 'open' || this.#throttle !== null || this.#queued.length === 0) return
    if (this.#sasl === null || this.#sasl.isValid) this.#flushQueue()
    // A SASL request behind a long poll would time out.
    else if (this.#inFlight.length === 0) this.#sasl.authenticate()
  }

  #flushQueue(): void {
    const connection = this.#connection
    while (
      this.#state === 'open' &&
      !this.#isBlocked &&
      this.#inFlight.length < this.#maxInFlight
    ) {
      const pending = this.#queued.shift()
      if (pending === undefined || connection === null) return
      if (!pending.isOneWay) this.#inFlight.push(pending)
      this.#isBlocked = !connection.write(pending.chunks)
      if (pending.isOneWay) pending.finish(null, null)
    }
  }

  #fail(failure: Error): void {
    if (this.#state === 'closed') return
    this.#connection?.destroy()
    this.#end(failure, failure)
  }

  #end(error: Error | null, pendingError: Error): void {
    assert(this.#state !== 'closed', 'a connection must be closed only once')
    this.#state = 'closed'
    this.#cancelSetupTimer()
    this.#cancelWake()
    if (this.#throttle !== null) this.#clock.cancel(this.#throttle.timer)
    const pending = [...this.#inFlight, ...this.#queued]
    this.#inFlight = []
    this.#queued = []
    this.#options.onClosed?.(error)
    for (const each of pending) each.finish(pendingError, null)
  }

  #checkCanSend(name: string): ConnectionError | null {
    if (this.#state === 'closed') {
      return new ConnectionError(`connection to ${this.#name()} is closed, so ${name} was not sent`)
    }
    if (this.#queued.length < this.#maxQueued) return null
    return new ConnectionError(
      `${this.#maxQueued} requests are already queued for ${this.#name()}, so ${name} was not sent`,
    )
  }

  #nextCorrelationId(): number {
    this.#lastCorrelationId = (this.#lastCorrelationId + 1) % 0x8000_0000
    return this.#lastCorrelationId
  }

  #cancelWake(): void {
    if (this.#wakeTimer !== null) this.#clock.cancel(this.#wakeTimer)
    this.#wakeTimer = null
    this.#wakeAtMs = Infinity
  }

  #startSetupTimer(): void {
    const timeoutMs = this.#options.setupTimeoutMs ?? DEFAULT_SETUP_TIMEOUT_MS
    this.#setupTimer = this.#clock.after(timeoutMs, 'client.connect.timeout', () =>
      this.#fail(
        new ConnectionError(`connection to ${this.#name()} timed out after ${timeoutMs} ms`),
      ),
    )
  }

  #cancelSetupTimer(): void {
    if (this.#setupTimer !== null) this.#clock.cancel(this.#setupTimer)
    this.#setupTimer = null
  }

  #later(fn: () => void): void {
    this.#clock.after(0, 'client.refused', fn)
  }

  #name(): string {
    return `${this.address.host}:${this.address.port}`
  }
}

/** A broker rejects an unsupported ApiVersions version with a v0 response (KIP-511). */
function decodeResponseBody<Req, Res>(api: Api<Req, Res>, version: number, frame: Buffer): Res {
  const isFallback =
    api.key === API_VERSIONS_KEY &&
    frame.length >= CORRELATION_ID_BYTES + 2 &&
    frame.readInt16BE(CORRELATION_ID_BYTES) === ErrorCode.UNSUPPORTED_VERSION
  return decodeResponse(api, isFallback ? 0 : version, frame).body
}

function invalidResponseError(name: string, error: WireError): ConnectionError {
  return new ConnectionError(`connection to ${name} dropped: ${error.message}`, { cause: error })
}

export interface SwitchableConnectionOptions {
  readonly network: Network
  readonly clock: Clock
  readonly clientId: string
}

/** Keeps one lazily opened connection to a target that can move, such as the active controller. */
export class SwitchableConnection {
  readonly #options: SwitchableConnectionOptions
  #current: ClientConnection | null = null

  constructor(options: SwitchableConnectionOptions) {
    this.#options = options
  }

  /** Returns the connection to `address`, replacing one that is closed or has another address. */
  to(address: Address | null): ClientConnection | null {
    const current = this.#current
    const isSame =
      address !== null &&
      current?.address.host === address.host &&
      current.address.port === address.port
    if (isSame && current !== null && current.state !== 'closed') return current
    this.close()
    if (address === null) return null
    const { network, clock, clientId } = this.#options
    this.#current = new ClientConnection({ network, clock, address, clientId })
    return this.#current
  }

  /** Closes the current connection. The next `to` call creates a new one. */
  close(): void {
    const current = this.#current
    this.#current = null
    current?.close()
  }
}
