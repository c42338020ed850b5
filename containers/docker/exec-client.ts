// The client of `kafkette compose exec` and of KafkaContainer's log, so that they need no docker command.
import { once } from 'node:events'
import { request, type ClientRequest, type IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import type { Readable, Writable } from 'node:stream'
import { json } from 'node:stream/consumers'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { SERVICE_LABEL } from '../model/docker-conventions.ts'
import { FRAME_HEADER_BYTES, STDERR_FRAME } from './frames.ts'

export interface RemoteExec {
  readonly socketPath: string
  readonly service: string
  readonly words: readonly string[]
  /** Each is `NAME=value`. */
  readonly variables: readonly string[]
  readonly workingDirectory: string | undefined
  readonly stdin: Readable | null
  readonly stdout: Writable
  readonly stderr: Writable
}

interface ListedContainer {
  readonly Id: string
  readonly Labels: Readonly<Record<string, string>>
}

/** Returns the exit code. Throws `KafketteError`, or the socket's error. */
export async function execInService(options: RemoteExec): Promise<number> {
  const { socketPath, service, stdin } = options
  const container = await findService(socketPath, service)
  const { Id: id } = await call<{ Id: string }>(socketPath, `/containers/${container.Id}/exec`, {
    Cmd: options.words,
    Env: options.variables,
    WorkingDir: options.workingDirectory,
    AttachStdin: stdin !== null,
    AttachStdout: true,
    AttachStderr: true,
  })

  const start = send(socketPath, `/exec/${id}/start`, {}, { connection: 'Upgrade', upgrade: 'tcp' })
  start.once('response', () =>
    start.destroy(new KafketteError('STOPPED', `${service} has stopped`)),
  )
  const [, socket, head] = (await once(start, 'upgrade')) as [IncomingMessage, Socket, Buffer]
  stdin?.pipe(socket)
  await copyFrames(socket, head, options)
  stdin?.destroy()

  return (await call<{ ExitCode: number }>(socketPath, `/exec/${id}/json`)).ExitCode
}

/** Requests the service's log, and its new output until the project stops. */
export async function followLog(socketPath: string, service: string): Promise<IncomingMessage> {
  const { Id: id } = await findService(socketPath, service)
  const path = `/containers/${id}/logs?stdout=1&stderr=1&follow=1`
  const [response] = (await once(send(socketPath, path), 'response')) as [IncomingMessage]
  return response
}

async function findService(socketPath: string, service: string): Promise<ListedContainer> {
  const containers = await call<ListedContainer[]>(socketPath, '/containers/json?all=1')
  const container = containers.find(({ Labels }) => Labels[SERVICE_LABEL] === service)
  if (container !== undefined) return container

  const names = containers.flatMap(({ Labels }) => Labels[SERVICE_LABEL] ?? []).join(', ')
  throw new ConfigError(`The project runs no service "${service}"; its Kafka services are ${names}`)
}

export async function copyFrames(
  socket: Readable,
  head: Buffer,
  { stdout, stderr }: Pick<RemoteExec, 'stdout' | 'stderr'>,
): Promise<void> {
  let pending: Buffer = Buffer.of()
  const receive = (chunk: Buffer): void => {
    pending = Buffer.concat([pending, chunk])
    while (pending.length >= FRAME_HEADER_BYTES) {
      const end = FRAME_HEADER_BYTES + pending.readUInt32BE(4)
      if (pending.length < end) return

      const output = pending[0] === STDERR_FRAME ? stderr : stdout
      output.write(pending.subarray(FRAME_HEADER_BYTES, end))
      pending = pending.subarray(end)
    }
  }

  receive(head)
  for await (const chunk of socket as AsyncIterable<Buffer>) receive(chunk)
}

async function call<T>(socketPath: string, path: string, body?: object): Promise<T> {
  const [response] = (await once(send(socketPath, path, body), 'response')) as [IncomingMessage]
  const content = await json(response)
  if ((response.statusCode ?? 0) < 300) return content as T

  throw new KafketteError('CONTAINER_STATE', (content as { message: string }).message)
}

function send(
  socketPath: string,
  path: string,
  body?: object,
  headers: object = {},
): ClientRequest {
  const method = body === undefined ? 'GET' : 'POST'
  const options = { socketPath, path, method, agent: false, headers: { ...headers } }
  return request(options).end(body === undefined ? undefined : JSON.stringify(body))
}
