import {
  ConnectError,
  RequestError,
  signatureOf,
  type Herder,
  type InterWorkerClient,
  type Properties,
  type RequestSigner,
  type RestAddress,
  type RestApi,
} from '../../../../connect/index.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import type { ClientPorts } from '../../../../src/client/index.ts'
import type { Connection, ConnectionHandler, Listener } from '../../../../src/ports/network.ts'
import { FrameDecoder } from '../../../../src/wire/frame.ts'

const TIMEOUT_MS = 3000
const MAX_FRAME_BYTES = 1_048_576
const SIZE_BYTES = 4
const HOST = '127.0.0.1'

interface Request {
  readonly connector: string
  /** Null in a request to fence zombie producers. */
  readonly configs: readonly Properties[] | null
  readonly algorithm: string | null
  readonly signature: string | null
}

interface Response {
  /** An HTTP status code; 204 on success. */
  readonly status: number
  readonly message: string
}

/**
 * Carries inter-worker requests over the network port instead of HTTP, so that they are subject to
 * faults and behave the same in simulation and over sockets. Each connection has one request.
 */
export class ConnectWire implements RestApi, InterWorkerClient {
  readonly #ports: ClientPorts
  #listener: Listener | null = null
  #herder: Herder | null = null

  constructor(ports: ClientPorts) {
    this.#ports = ports
  }

  listen(): Promise<RestAddress> {
    return new Promise((resolve, reject) => {
      const accept = (connection: Connection): ConnectionHandler => this.#serveOne(connection)
      this.#ports.network.listen({ host: HOST, port: 0 }, accept, (error, listener) => {
        if (listener === null) {
          reject(new ConnectError(`a worker cannot listen: ${messageOf(error)}`, { cause: error }))
          return
        }
        this.#listener = listener
        const workerId = `${listener.address.host}:${listener.address.port}`
        resolve({ workerId, advertisedUrl: `http://${workerId}/` })
      })
    })
  }

  serve(herder: Herder): void {
    this.#herder = herder
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      const listener = this.#listener
      this.#listener = null
      if (listener === null) resolve()
      else listener.close(resolve)
    })
  }

  putTaskConfigs(
    leaderUrl: string,
    connector: string,
    configs: readonly Properties[],
    signer: RequestSigner | null,
  ): Promise<void> {
    return this.#forward(leaderUrl, connector, configs, signer)
  }

  fenceZombies(leaderUrl: string, connector: string, signer: RequestSigner | null): Promise<void> {
    return this.#forward(leaderUrl, connector, null, signer)
  }

  async #forward(
    leaderUrl: string,
    connector: string,
    configs: readonly Properties[] | null,
    signer: RequestSigner | null,
  ): Promise<void> {
    const signature = signer === null ? null : signatureOf(signer, bodyOf(configs))
    const algorithm = signer?.algorithm ?? null
    const response = await this.#exchange(leaderUrl, { connector, configs, algorithm, signature })
    if (response.status >= 400) throw new RequestError(response.status, response.message)
  }

  #exchange(leaderUrl: string, request: Request): Promise<Response> {
    const { clock, network } = this.#ports
    const { hostname: host, port } = new URL(leaderUrl)
    return new Promise((resolve, reject) => {
      const end = (): void => {
        clock.cancel(timer)
        connection.destroy()
      }
      const cutter = new FrameDecoder(MAX_FRAME_BYTES, (frame) => {
        end()
        resolve(JSON.parse(frame.toString()) as Response)
      })
      const connection = network.connect(
        { host, port: Number(port) },
        {
          onOpen: () => void connection.write([frameOf(request)]),
          onData: (bytes) => cutter.push(bytes),
          onClose: (error) => {
            end()
            reject(new ConnectError(`${leaderUrl} has gone: ${messageOf(error)}`, { cause: error }))
          },
        },
      )
      const timer = clock.after(TIMEOUT_MS, 'chaos.connect-request', () => {
        end()
        reject(new ConnectError(`${leaderUrl} did not respond within ${TIMEOUT_MS} ms`))
      })
    })
  }

  #serveOne(connection: Connection): ConnectionHandler {
    const cutter = new FrameDecoder(MAX_FRAME_BYTES, (frame) => {
      const request = JSON.parse(frame.toString()) as Request
      void this.#respond(request).then((response) => {
        connection.write([frameOf(response)])
        connection.close()
      })
    })
    return { onData: (bytes) => cutter.push(bytes), onClose: () => undefined }
  }

  async #respond({ connector, configs, algorithm, signature }: Request): Promise<Response> {
    const herder = this.#herder
    if (herder === null) return { status: 404, message: 'HTTP 404 Not Found' }
    const signed = { algorithm, signature, body: bodyOf(configs) }
    try {
      if (configs === null) await herder.fenceZombies(connector, signed)
      else await herder.putTaskConfigs(connector, configs, signed)
      return { status: 204, message: '' }
    } catch (error) {
      return {
        status: error instanceof RequestError ? error.status : 500,
        message: messageOf(error),
      }
    }
  }
}

/** Returns the bytes that the request signature covers. */
function bodyOf(configs: readonly Properties[] | null): Buffer {
  return configs === null ? Buffer.alloc(0) : Buffer.from(JSON.stringify(configs))
}

function frameOf(value: Request | Response): Buffer {
  const text = Buffer.from(JSON.stringify(value))
  const frame = Buffer.alloc(SIZE_BYTES + text.length)
  frame.writeInt32BE(text.length)
  text.copy(frame, SIZE_BYTES)
  return frame
}
