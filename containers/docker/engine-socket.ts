// The socket of the Docker API. It lies in a directory that only this user can enter.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { messageOf } from '../../src/base/errors.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import type { Engine } from '../engine/engine.ts'

/** macOS limits the path of a socket to 104 bytes. */
const MAX_PARENT_BYTES = 75

export class EngineSocket {
  readonly path: string
  readonly #directory: string | null
  readonly #engineOf: () => Promise<Engine>
  readonly #server: Server
  readonly #connections = new Set<Socket>()
  #accept: Promise<(socket: Socket) => void> | null = null

  /** The first connection loads the API and calls `engineOf`, so an unused socket costs nothing. */
  constructor(engineOf: () => Promise<Engine>) {
    this.#engineOf = engineOf
    this.#directory = process.platform === 'win32' ? null : privateDirectory()
    this.path =
      this.#directory === null
        ? String.raw`\\.\pipe\kafkette-${randomBytes(16).toString('hex')}`
        : join(this.#directory, 'docker.sock')

    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
      this.#connections.add(socket)
      socket.on('error', () => socket.destroy()).on('close', () => this.#connections.delete(socket))

      this.load().then(
        (accept) => accept(socket),
        (error: unknown) => socket.resume().end(errorResponse(error)),
      )
    })
  }

  /** The variables that point Docker's clients and Testcontainers at this socket. */
  get variables(): Record<string, string> {
    return {
      DOCKER_HOST:
        this.#directory === null
          ? `npipe://${this.path.replaceAll('\\', '/')}`
          : `unix://${this.path}`,
      DOCKER_CONTEXT: '',
      DOCKER_CERT_PATH: '',
      DOCKER_TLS_VERIFY: '',
      // Every container ends with the command, so none needs a reaper.
      TESTCONTAINERS_RYUK_DISABLED: 'true',
      // Older releases for Java would start an Alpine container to check the engine.
      TESTCONTAINERS_CHECKS_DISABLE: 'true',
      // A library that runs in a real container would otherwise use a gateway's address.
      TESTCONTAINERS_HOST_OVERRIDE: 'localhost',
      TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
      TC_HOST: 'localhost',
    }
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(this.path), 'listening')
  }

  /** Loads the API once, and returns the function that serves a connection. */
  load(): Promise<(socket: Socket) => void> {
    return (this.#accept ??= import('./engine-api.ts').then(async (api) =>
      api.serveEngine(await this.#engineOf()),
    ))
  }

  /** Safe to call twice. */
  close(): void {
    this.#server.close()
    for (const socket of this.#connections) socket.destroy()
    if (this.#directory !== null) removeDirectory(this.#directory)
  }
}

function privateDirectory(): string {
  const isShort = Buffer.byteLength(tmpdir()) <= MAX_PARENT_BYTES
  return isShort ? temporaryDirectory() : mkdtempSync('/tmp/kafkette-')
}

/** For a client of an API that could not start. The project's servers keep running. */
function errorResponse(error: unknown): string {
  const head =
    'HTTP/1.1 500 Internal Server Error\r\nContent-Type: application/json\r\nConnection: close'
  return `${head}\r\n\r\n${JSON.stringify({ message: messageOf(error) })}`
}
