import { connect, type Socket } from 'node:net'
import { ConnectionError } from '../../src/base/errors.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'
import { encodeRequest } from '../../src/wire/request.ts'
import { CLIENT_ID, REQUEST_TIMEOUT_MS } from './client.ts'
import type { Route } from './job.ts'

const SIZE_BYTES = 4
/** The position of the correlation ID in a request frame. */
export const CORRELATION_ID_AT = 8
/** All sockets read into this buffer, because each chunk is parsed before the next is read. */
const READ_BUFFER = Buffer.allocUnsafeSlow(1024 * 1024)
const PING = Buffer.concat(encodeRequest(apiVersionsApi, 0, 0, CLIENT_ID, {}))

/** Only the first `length` bytes are valid, and only during the call. */
type OnData = (bytes: Buffer, length: number) => void

/** A TCP connection that allocates nothing per read. */
export class RawSocket {
  readonly socket: Socket
  #onData: OnData
  #onError: (error: unknown) => void

  constructor({ host, port }: Route, onData: OnData, onError: (error: unknown) => void) {
    this.#onData = onData
    this.#onError = onError
    const callback = (length: number): boolean => {
      try {
        this.#onData(READ_BUFFER, length)
      } catch (error) {
        this.#onError(error)
        this.close()
      }
      return true
    }
    const fail = (reason: string): void =>
      this.#onError(new ConnectionError(`the connection to ${host}:${port} ${reason}`))
    this.socket = connect({ host, port, noDelay: true, onread: { buffer: READ_BUFFER, callback } })
      .on('error', (error) => fail(`failed: ${error.message}`))
      .on('end', () => fail('was closed by the broker'))
      .on('timeout', () => fail('timed out'))
  }

  /**
   * Waits for an ApiVersions response, which shows that the broker has accepted the connection and
   * handled all earlier requests. No other response may be outstanding.
   */
  async ping(): Promise<void> {
    const [onData, onError] = [this.#onData, this.#onError]
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    let frame = Buffer.alloc(0)
    this.#onError = reject
    this.#onData = (bytes, length) => {
      frame = Buffer.concat([frame, bytes.subarray(0, length)])
      if (frame.length >= SIZE_BYTES && frame.length >= SIZE_BYTES + frame.readInt32BE(0)) resolve()
    }
    this.socket.setTimeout(REQUEST_TIMEOUT_MS).write(PING)
    await promise
    this.socket.setTimeout(0)
    this.#onData = onData
    this.#onError = onError
  }

  close(): void {
    this.socket.destroy()
  }
}

/** Reads an int64 below 2^53 without creating a BigInt. */
export function readOffset(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4)
}
