import { once } from 'node:events'
import { request, type IncomingMessage, type RequestOptions } from 'node:http'
import type { Socket } from 'node:net'
import { duplexPair, type Duplex } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { packTar } from 'modern-tar'
import { expect, onTestFinished } from 'vitest'
import { createEngine } from '../../../cli/compose/run-containers.ts'
import { serveEngine } from '../../../containers/docker/engine-api.ts'
import { EngineSocket } from '../../../containers/docker/engine-socket.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'

export const IMAGE = 'confluentinc/cp-kafka:7.5.0'
/** The command of a container that runs until it is stopped, without a server. */
export const IDLE = { Cmd: ['sleep', 'infinity'] }

/** Serves an engine in this process until the test finishes, and returns a client of its Docker API. */
export async function startDocker() {
  const { engine, printed } = testEngine()
  const socket = new EngineSocket(async () => engine)
  await socket.listen()
  onTestFinished(() => socket.close())

  return { engine, socket, printed, ...dockerClient({ socketPath: socket.path, agent: false }) }
}

/** Like `startDocker`, without a socket. Its containers must not publish a port. */
export async function startOfflineDocker() {
  const { engine, printed } = offlineEngine()
  const serve = await serveEngine(engine)

  function connect(): Duplex {
    const [client, server] = duplexPair()
    client.once('close', () => server.destroy())
    onTestFinished(() => void client.destroy())
    serve(server as Socket)
    return client
  }

  return { engine, printed, connect, ...dockerClient({ createConnection: connect }) }
}

/** No server of this engine starts, because by default its plan waits for a port until it is killed. */
export function offlineEngine(findPort = () => new Promise<number>(() => undefined)) {
  const { engine, printed } = testEngine()
  Object.assign(engine.options, { findPort })
  return { engine, printed }
}

/** An engine that stops when the test finishes, and the lines that it has printed for the user. */
function testEngine() {
  const scratch = temporaryDirectory()
  const engine = createEngine({}, scratch)
  const printed: string[] = []
  Object.assign(engine.options, { print: (_: string, line: string) => printed.push(line) })
  onTestFinished(async () => {
    await engine.stop()
    removeDirectory(scratch)
  })

  return { engine, printed }
}

function dockerClient(connection: RequestOptions) {
  /** Resolves when the headers of the response have arrived. */
  async function open(route: string, body?: object): Promise<IncomingMessage> {
    const [method, path] = route.split(' ')
    const sent = request({ ...connection, method, path: `/v1.44${path}` })
    sent.on('error', () => undefined).end(body instanceof Uint8Array ? body : JSON.stringify(body))

    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    return response
  }

  async function call(route: string, body?: object) {
    const response = await open(route, body)
    const text = String(await buffer(response))
    const isJson = response.headers['content-type'] === 'application/json'
    return { status: response.statusCode, text, json: isJson ? JSON.parse(text) : null }
  }

  async function run(name: string, Image: string, env: object = {}, fields: object = {}) {
    const Env = Object.entries(env).map((entry) => entry.join('='))
    const body = { Image, Env, Tty: true, ...fields }
    expect(await call(`POST /containers/create?name=${name}`, body)).toMatchObject({ status: 201 })
    expect(await call(`POST /containers/${name}/start`)).toMatchObject({ status: 204 })
  }

  async function exec(name: string, script: string) {
    const body = { Cmd: ['sh', '-c', script], AttachStdout: true, AttachStderr: true }
    const { Id } = (await call(`POST /containers/${name}/exec`, body)).json
    const { text } = await call(`POST /exec/${Id}/start`, { Tty: true })
    const { ExitCode } = (await call(`GET /exec/${Id}/json`)).json
    return { exitCode: ExitCode, output: text.replaceAll('\r\n', '\n') }
  }

  async function upload(name: string, files: Record<string, string>) {
    const entries = Object.entries(files).map(([path, body]) => ({
      header: { name: path, size: Buffer.byteLength(body) },
      body,
    }))
    return call(`PUT /containers/${name}/archive?path=/`, await packTar(entries))
  }

  const logs = async (name: string) =>
    (await call(`GET /containers/${name}/logs?stdout=1&stderr=1`)).text
  const inspect = async (name: string) => (await call(`GET /containers/${name}/json`)).json
  const portOf = async (name: string, port: number) =>
    Number((await inspect(name)).NetworkSettings.Ports[`${port}/tcp`][0].HostPort)

  return { open, call, run, exec, upload, logs, inspect, portOf }
}

/** The fields of a container that joins a network and publishes ports. */
export function hostConfig(network = '', ports: number[] = [], more: object = {}) {
  const PortBindings = Object.fromEntries(ports.map((port) => [`${port}/tcp`, [{ HostPort: '' }]]))
  return { HostConfig: { NetworkMode: network, PortBindings, ...more } }
}
