import { ConnectionError, TimeoutError } from '../../base/errors.ts'
import type { Clock, Timer } from '../../ports/clock.ts'
import type { Address, Network } from '../../ports/network.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { apiVersionsApi, type ApiVersionsResponse } from '../../wire/messages/18-api-versions.ts'
import type { Api, Input } from '../../wire/schema.ts'
import { ApiVersions, type VersionLimits } from './api-versions.ts'
import { ClientConnection } from './connection.ts'
import { KafkaError, UnsupportedVersionError } from '../kafka-error.ts'

const FIRST_API_VERSIONS_VERSION = 4
const SOFTWARE = { clientSoftwareName: 'kafkette', clientSoftwareVersion: '0.5.0' } as const

/** A request whose version is chosen after the ApiVersions exchange. */
export interface Call<Req, Res> {
  readonly api: Api<Req, Res>
  /** Builds the body for the negotiated version. `UnsupportedVersionError` fails the call. */
  readonly body: (version: number) => Input<Req>
  readonly limits?: VersionLimits
  /** Default: `request.timeout.ms`. */
  readonly timeoutMs?: number
}

/** Called once, asynchronously. `version` is -1 if no version was negotiated. */
export type CallDone<Res> = (error: Error | null, response: Res | null, version: number) => void

export interface BrokerChannelOptions {
  readonly network: Network
  readonly clock: Clock
  readonly address: Address
  readonly clientId: string | null
  /** Replaces the API versions that the broker advertises. */
  readonly knownApis?: Readonly<ApiVersionsResponse['apiKeys']>
  readonly setupTimeoutMs: number
  /** Applies to the ApiVersions request, and to calls without a timeout. */
  readonly requestTimeoutMs: number
  /** Called when the ApiVersions exchange completes. */
  readonly onReady?: () => void
  readonly onClosed?: (error: Error | null) => void
}

interface WaitingCall {
  readonly start: () => void
  readonly fail: (error: Error) => void
  readonly timer: Timer
}

/**
 * A connection with version negotiation, opened by the first call. It starts with ApiVersions v4,
 * falls back if the broker requires it (KIP-511), and sends each call in the highest common
 * version.
 */
export class BrokerChannel {
  readonly #options: BrokerChannelOptions
  readonly #connection: ClientConnection
  #versions: ApiVersions | null = null
  #isNegotiating = false
  #waiting: WaitingCall[] = []

  constructor(options: BrokerChannelOptions) {
    this.#options = options
    this.#connection = new ClientConnection({
      network: options.network,
      clock: options.clock,
      address: options.address,
      clientId: options.clientId,
      knownApis: options.knownApis,
      setupTimeoutMs: options.setupTimeoutMs,
      onClosed: (error) => this.#onClosed(error),
    })
  }

  get isReady(): boolean {
    return this.#versions !== null && this.#connection.state === 'open'
  }

  get isClosed(): boolean {
    return this.#connection.state === 'closed'
  }

  get isEstablished(): boolean {
    return this.#connection.isEstablished
  }

  get securityHint(): string | null {
    return this.#connection.securityHint
  }

  get pendingCount(): number {
    return this.#connection.pendingCount + this.#waiting.length
  }

  /** Null until the ApiVersions exchange completes. */
  get versions(): ApiVersions | null {
    return this.#versions
  }

  request<Req, Res>(call: Call<Req, Res>, done: CallDone<Res>): void {
    this.#whenReady(call, (error, versions, remainingMs) => {
      if (error !== null || versions === null) return done(error, null, -1)
      const built = buildRequest(call, versions)
      if (built instanceof KafkaError) {
        this.#options.clock.after(0, 'client.refused', () => done(built, null, -1))
        return
      }
      const { version, body } = built
      this.#connection.request(
        call.api,
        version,
        body,
        this.#timeoutOf(call),
        (failed, response) => done(failed, response, version),
        remainingMs,
      )
    })
  }

  /** Sends a request that has no response (Produce with acks=0). Succeeds once it is written. */
  requestOneWay<Req, Res>(call: Call<Req, Res>, done: (error: Error | null) => void): void {
    this.#whenReady(call, (error, versions, remainingMs) => {
      if (error !== null || versions === null) return done(error)
      const finish = (failure: Error | null): void => {
        this.#options.clock.after(0, 'client.one-way', () => done(failure))
      }
      const built = buildRequest(call, versions)
      if (built instanceof KafkaError) return finish(built)
      const { version, body } = built
      const isQueued = this.#connection.requestOneWay(
        call.api,
        version,
        body,
        this.#timeoutOf(call),
        finish,
        remainingMs,
      )
      if (!isQueued) finish(new ConnectionError(`${call.api.name} was not sent`))
    })
  }

  close(): void {
    this.#connection.close()
  }

  #timeoutOf<Req, Res>(call: Call<Req, Res>): number {
    return call.timeoutMs ?? this.#options.requestTimeoutMs
  }

  #whenReady<Req, Res>(
    call: Call<Req, Res>,
    proceed: (error: Error | null, versions: ApiVersions | null, remainingMs: number) => void,
  ): void {
    const timeoutMs = this.#timeoutOf(call)
    if (this.#versions !== null) return proceed(null, this.#versions, timeoutMs)
    const { name } = call.api
    const { clock, address } = this.#options
    const deadlineMs = clock.monoMs() + timeoutMs
    const waiting: WaitingCall = {
      start: () => proceed(null, this.#versions, Math.max(1, deadlineMs - clock.monoMs())),
      fail: (error) => proceed(error, null, 0),
      timer: clock.after(timeoutMs, `client.${name}.timeout`, () => {
        this.#waiting = this.#waiting.filter((each) => each !== waiting)
        const where = `${address.host}:${address.port}`
        waiting.fail(new TimeoutError(`${where} did not respond within ${timeoutMs} ms (${name})`))
      }),
    }
    this.#waiting.push(waiting)
    if (!this.#isNegotiating) this.#negotiate(FIRST_API_VERSIONS_VERSION)
  }

  #negotiate(version: number): void {
    this.#isNegotiating = true
    const timeoutMs = this.#options.setupTimeoutMs + this.#options.requestTimeoutMs
    const body = version >= 3 ? SOFTWARE : {}
    this.#connection.request(apiVersionsApi, version, body, timeoutMs, (error, response) => {
      if (error !== null || response === null) this.#failAll(error)
      else this.#onVersions(version, response)
    })
  }

  #onVersions(version: number, response: ApiVersionsResponse): void {
    if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION && version > 0) {
      const own = response.apiKeys.find((each) => each.apiKey === apiVersionsApi.key)
      return this.#negotiate(
        own === undefined ? 0 : Math.max(0, Math.min(own.maxVersion, version - 1)),
      )
    }
    if (response.errorCode !== ErrorCode.NONE) {
      this.#failAll(
        new KafkaError(response.errorCode, 'the broker rejected the ApiVersions request'),
      )
      this.#connection.close()
      return
    }
    this.#versions = new ApiVersions(response, this.#options.knownApis)
    this.#options.onReady?.()
    for (const waiting of this.#takeWaiting()) waiting.start()
  }

  #onClosed(error: Error | null): void {
    this.#options.onClosed?.(error)
    const { host, port } = this.#options.address
    this.#failAll(error ?? new ConnectionError(`connection to ${host}:${port} was closed`))
  }

  #failAll(error: Error | null): void {
    const failure = error ?? new ConnectionError('the broker sent no ApiVersions response')
    for (const waiting of this.#takeWaiting()) waiting.fail(failure)
  }

  #takeWaiting(): readonly WaitingCall[] {
    const waiting = this.#waiting
    this.#waiting = []
    for (const each of waiting) this.#options.clock.cancel(each.timer)
    return waiting
  }
}

function buildRequest<Req, Res>(
  call: Call<Req, Res>,
  versions: ApiVersions,
): { readonly version: number; readonly body: Input<Req> } | UnsupportedVersionError {
  const version = versions.choose(call.api, call.limits)
  if (version instanceof KafkaError) return version

  try {
    return { version, body: call.body(version) }
  } catch (error) {
    if (error instanceof UnsupportedVersionError) return error
    throw error
  }
}
