import { createHash, createHmac } from 'node:crypto'
import { createConnection, type Socket } from 'node:net'
import { saltedPasswordOf, SCRAM_MECHANISMS } from '../../../src/base/scram.ts'
import { saslHandshakeApi } from '../../../src/wire/messages/17-sasl-handshake.ts'
import { saslAuthenticateApi } from '../../../src/wire/messages/36-sasl-authenticate.ts'
import { decodeResponse, encodeRequest } from '../../../src/wire/request.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'

export const CLOSED = 'closed'

/** A connection that can send invalid SASL exchanges. Any response may be `CLOSED` instead. */
export class SaslClient {
  readonly #socket: Socket
  #received = Buffer.alloc(0)
  #isClosed = false
  #correlationId = 0
  #wake: () => void = () => undefined

  constructor(to: number | Socket) {
    this.#socket = typeof to === 'number' ? createConnection(to, '127.0.0.1') : to
    this.#socket.on('data', (data: Buffer) => {
      this.#received = Buffer.concat([this.#received, data])
      this.#wake()
    })
    this.#socket.on('error', () => undefined)
    this.#socket.on('close', () => {
      this.#isClosed = true
      this.#wake()
    })
  }

  async ask<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
  ): Promise<Res | typeof CLOSED> {
    this.#correlationId += 1
    const frame = await this.#exchange(
      Buffer.concat(encodeRequest(api, version, this.#correlationId, 'test', body)),
    )
    return frame === CLOSED ? CLOSED : decodeResponse(api, version, frame).body
  }

  /** A token without a header, as before Kafka 1.0. */
  sendBareToken(token: string | Buffer): Promise<Buffer | typeof CLOSED> {
    const size = Buffer.alloc(4)
    size.writeInt32BE(Buffer.byteLength(token))
    return this.#exchange(Buffer.concat([size, Buffer.from(token)]))
  }

  /** The size prefix of a request whose body never follows. */
  sendSize(bytes: number): Promise<Buffer | typeof CLOSED> {
    const size = Buffer.alloc(4)
    size.writeInt32BE(bytes)
    return this.#exchange(size)
  }

  /** Sends the requests in one write, and returns the response frame for each. */
  async pipeline(requests: readonly (readonly Buffer[])[]): Promise<(Buffer | typeof CLOSED)[]> {
    const responses = [await this.#exchange(Buffer.concat(requests.flat()))]
    while (responses.length < requests.length) responses.push(await this.#exchange(Buffer.alloc(0)))
    return responses
  }

  shakeHands(mechanism: string, version = 1) {
    return this.ask(saslHandshakeApi, version, { mechanism })
  }

  authenticate(token: string, version = 2) {
    return this.ask(saslAuthenticateApi, version, { authBytes: Buffer.from(token) })
  }

  close(): void {
    this.#socket.destroy()
  }

  async #exchange(bytes: Buffer): Promise<Buffer | typeof CLOSED> {
    this.#socket.write(bytes)
    for (;;) {
      const size = this.#received.length < 4 ? Infinity : 4 + this.#received.readInt32BE(0)
      if (this.#received.length >= size) {
        const frame = this.#received.subarray(4, size)
        this.#received = this.#received.subarray(size)
        return frame
      }
      if (this.#isClosed) return CLOSED
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
  }
}

export interface ScramProof {
  readonly last: string
  /** The server-final message expected from a server that knows the password. */
  readonly answer: string
}

/** Computes the SCRAM client-final message (RFC 5802). `bare` is client-first-message-bare. */
export function scramProof(
  mechanismName: string,
  password: string,
  bare: string,
  serverFirst: string,
  given: { readonly nonce?: string | undefined; readonly binding?: string | undefined } = {},
): ScramProof {
  const mechanism = SCRAM_MECHANISMS.find(({ name }) => name === mechanismName)!
  const [, nonce = '', salt = '', iterations = ''] =
    /^r=([^,]*),s=([^,]*),i=(\d+)$/.exec(serverFirst) ?? []
  const hash = mechanism.digest
  const salted = saltedPasswordOf(
    mechanism,
    password,
    Buffer.from(salt, 'base64'),
    Number(iterations),
  )
  const keyed = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest()
  const clientKey = keyed(salted, 'Client Key')
  const unproven = `c=${given.binding ?? 'biws'},r=${given.nonce ?? nonce}`
  const said = `${bare},${serverFirst},${unproven}`
  const signature = keyed(createHash(hash).update(clientKey).digest(), said)
  const proof = Buffer.from(clientKey.map((byte, index) => byte ^ signature[index]!))
  return {
    last: `${unproven},p=${proof.toString('base64')}`,
    answer: `v=${keyed(keyed(salted, 'Server Key'), said).toString('base64')}`,
  }
}
