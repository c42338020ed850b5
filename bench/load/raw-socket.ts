import { connect, type Socket } from 'node:net'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { ConnectionError } from '../../src/base/errors.ts'
import type { Properties } from '../../src/client/index.ts'
import type { SaslMechanism } from '../../src/client/security/sasl-mechanism.ts'
import { SaslSession } from '../../src/client/security/sasl-session.ts'
import {
  securedNetwork,
  type ConnectionSecurity,
} from '../../src/client/security/secured-network.ts'
import { connectTls } from '../../src/real/tls-client.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'
import { decodeResponse, encodeRequest } from '../../src/wire/request.ts'
import { CLIENT_ID, REQUEST_TIMEOUT_MS } from './client.ts'
import type { LoadRoute } from './job.ts'

const SIZE_BYTES = 4
/** The position of the correlation ID in a request frame. */
export const CORRELATION_ID_AT = 8
/** All sockets read into this buffer, because each chunk is parsed before the next is read. */
const READ_BUFFER = Buffer.allocUnsafeSlow(1024 * 1024)
const PING = Buffer.concat(encodeRequest(apiVersionsApi, 0, 0, CLIENT_ID, {}))
const PLAINTEXT: Properties = {}

/** Only the first `length` bytes are valid, and only during the call. */
type OnData = (bytes: Buffer, length: number) => void

/** The connections of a job share their login, so that they need only one token. */
const logins = new WeakMap<Properties, ConnectionSecurity | undefined>()

/** A connection that allocates nothing per read, unless it uses TLS. It does not re-authenticate. */
export class RawSocket {
  readonly socket: Socket
  readonly #host: string
  #pendingLogin: ConnectionSecurity['sasl']
  #onData: OnData
  #onError: (error: unknown) => void

  constructor(
    { host, port }: LoadRoute,
    properties: Properties = PLAINTEXT,
    onData: OnData,
    onError: (error: unknown) => void,
  ) {
    this.#host = host
    this.#onData = onData
    this.#onError = onError
    const receive = (bytes: Buffer, length: number): boolean => {
      try {
        this.#onData(bytes, length)
      } catch (error) {
        this.#onError(error)
        this.close()
      }
      return true
    }
    const fail = (reason: string): void =>
      this.#onError(new ConnectionError(`the connection to ${host}:${port} ${reason}`))
    if (!logins.has(properties)) {
      logins.set(properties, securedNetwork({ ...realPorts(), properties }).security)
    }
    const security = logins.get(properties)
    this.#pendingLogin = security?.sasl ?? null
    const onread = {
      buffer: READ_BUFFER,
      callback: (length: number) => receive(READ_BUFFER, length),
    }
    this.socket =
      security?.usesTls === true
        ? connectTls({ host, port }, properties).on('data', (bytes: Buffer) =>
            receive(bytes, bytes.length),
          )
        : connect({ host, port, onread })
    this.socket
      .setNoDelay(true)
      .on('error', (error) => fail(`failed: ${error.message}`))
      .on('end', () => fail('was closed by the broker'))
      .on('timeout', () => fail('timed out'))
  }

  /**
   * Waits for an ApiVersions response, which shows that the broker has accepted the connection and
   * handled all earlier requests. No other response may be outstanding. The first call logs in.
   */
  async ping(): Promise<void> {
    const mechanism = this.#pendingLogin
    this.#pendingLogin = null
    if (mechanism !== null) await this.#logIn(mechanism)
    await this.#exchange(PING)
  }

  #logIn(mechanism: SaslMechanism): Promise<void> {
    return new Promise((resolve, reject) => {
      new SaslSession(mechanism, realPorts().clock, {
        host: this.#host,
        send: (api, version, body, onResponse) => {
          this.#exchange(Buffer.concat(encodeRequest(api, version, 0, CLIENT_ID, body)))
            .then((frame) => onResponse(decodeResponse(api, version, frame).body))
            .catch(reject)
        },
        sendToken: (frame, onToken) => void this.#exchange(frame).then(onToken).catch(reject),
        onAuthenticated: resolve,
        onFailed: reject,
      }).authenticate()
    })
  }

  /** Sends a request and returns its response without the size prefix. */
  async #exchange(request: Buffer): Promise<Buffer> {
    const [onData, onError] = [this.#onData, this.#onError]
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    let frame = Buffer.alloc(0)
    this.#onError = reject
    this.#onData = (bytes, length) => {
      frame = Buffer.concat([frame, bytes.subarray(0, length)])
      if (frame.length >= SIZE_BYTES && frame.length >= SIZE_BYTES + frame.readInt32BE(0)) resolve()
    }
    this.socket.setTimeout(REQUEST_TIMEOUT_MS).write(request)
    await promise
    this.socket.setTimeout(0)
    this.#onData = onData
    this.#onError = onError
    return frame.subarray(SIZE_BYTES)
  }

  close(): void {
    this.socket.destroy()
  }
}

/** Reads an int64 below 2^53 without creating a BigInt. */
export function readOffset(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4)
}
