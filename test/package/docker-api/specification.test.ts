// Compares the Docker API with its specification.
import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { packTar } from 'modern-tar'
import { beforeAll, expect, it } from 'vitest'
import { UserProject } from '../support/user-project.ts'
import { servedRoutes } from './support/served-routes.ts'
import {
  loadSpecification,
  withoutNames,
  type EngineSpecification,
} from './support/specification.ts'

const IMAGE = 'apache/kafka:4.1.0'

let project: UserProject
let specification: EngineSpecification

beforeAll(async () => {
  project = await UserProject.shared()
  specification = await loadSpecification()
})

it('serves only routes of the specification', async () => {
  const routes = await servedRoutes()

  expect(routes).toContain('POST /containers/{}/start')
  expect(routes.filter((route) => !specification.has(route))).toEqual([])
})

it('responds on every route with a specified status and body', async () => {
  await using command = project.start(
    `kafkette containers -- sh -c 'echo "socket $DOCKER_HOST"; exec sleep 600'`,
  )
  const socket = /^socket unix:\/\/(.*)\n/m
  await expect.poll(() => command.output).toMatch(socket)
  const client = new CheckingClient(socket.exec(command.output)![1]!)

  await callSystemRoutes(client)
  await createContainer(client)
  await callProcessRoutes(client)
  await changeStates(client)

  expect(client.violations).toEqual([])
  expect([...client.routes].sort()).toEqual(await servedRoutes())
})

it('reports a response that differs from the specification', () => {
  const check = (status: number, body: string): string[] =>
    specification.violations('GET /version', { status, contentType: 'application/json', body })

  expect(check(200, '{"Version":"1"}')).toEqual([])
  expect(check(200, '{"Version":1}')).toEqual(['GET /version: 200 /Version must be string'])
  expect(check(204, '')).toEqual(['GET /version: status 204 is not specified'])
})

async function callSystemRoutes(client: CheckingClient): Promise<void> {
  await client.call(200, 'HEAD /_ping')
  for (const path of ['_ping', 'version', 'info', 'images/json', 'volumes']) {
    await client.call(200, `GET /${path}`)
  }

  await client.call(200, `GET /images/{${IMAGE}}/json`)
  await client.call(200, 'POST /images/create?fromImage=apache/kafka&tag=4.1.0')
  await client.call(200, 'POST /images/prune')

  await client.call(201, 'POST /volumes/create', { Name: 'data' })
  await client.call(200, 'GET /volumes/{data}')
  await client.call(204, 'DELETE /volumes/{data}')
  await client.call(404, 'GET /volumes/{data}')
  await client.call(200, 'POST /volumes/prune')
}

async function createContainer(client: CheckingClient): Promise<void> {
  const definition = {
    Image: IMAGE,
    HostConfig: { Binds: ['data:/data'], PortBindings: { '9092/tcp': [{ HostPort: '' }] } },
    Healthcheck: { Test: ['CMD', 'true'] },
  }
  await client.call(201, 'POST /containers/create?name=first', definition)
  await client.call(204, 'POST /containers/{first}/rename?name=broker')
  const renames = encodeURIComponent('{"event":["rename"]}')
  await client.call(200, `GET /events?until=0s&filters=${renames}`)
  await client.call(409, 'POST /containers/create?name=broker', definition)
  await client.call(400, 'POST /containers/create', { Image: 1 })
  await client.call(200, 'GET /containers/{broker}/json')
  await client.call(404, 'GET /containers/{absent}/json')

  await client.call(201, 'POST /networks/create', { Name: 'shop' })
  for (const action of ['connect', 'disconnect', 'connect']) {
    await client.call(200, `POST /networks/{shop}/${action}`, { Container: 'broker' })
  }

  const archive = await packTar([{ header: { name: 'file', size: 1 }, body: 'a' }])
  await client.call(200, 'PUT /containers/{broker}/archive?path=/tmp', archive)
  await client.call(200, 'HEAD /containers/{broker}/archive?path=/tmp/file')
  await client.call(200, 'GET /containers/{broker}/archive?path=/tmp/file')
  await client.call(404, 'GET /containers/{broker}/archive?path=/absent')

  await client.call(204, 'POST /containers/{broker}/start')
  await client.call(304, 'POST /containers/{broker}/start')
  for (const path of [
    'containers/json',
    'containers/{broker}/json',
    'networks',
    'networks/{shop}',
  ]) {
    await client.call(200, `GET /${path}`)
  }
}

async function callProcessRoutes(client: CheckingClient): Promise<void> {
  const created = await client.call(201, 'POST /containers/{broker}/exec', { Cmd: ['true'] })
  const { Id: id } = JSON.parse(created) as { Id: string }
  await client.call(200, `POST /exec/{${id}}/resize?h=24&w=80`)
  await client.call(200, `GET /exec/{${id}}/json`)
  await client.call(200, `POST /exec/{${id}}/start`, {})
  await client.call(200, `GET /exec/{${id}}/json`)
  await client.call(404, 'GET /exec/{absent}/json')

  await client.call(200, 'POST /containers/{broker}/resize?h=24&w=80')
  await client.call(200, 'GET /containers/{broker}/logs?stdout=1')
  await client.call(200, 'POST /containers/{broker}/attach?logs=1&stdout=1')
}

async function changeStates(client: CheckingClient): Promise<void> {
  await client.call(204, 'POST /containers/{broker}/pause')
  await client.call(409, 'POST /containers/{broker}/exec', { Cmd: ['true'] })
  await client.call(204, 'POST /containers/{broker}/unpause')
  await client.call(204, 'POST /containers/{broker}/restart?t=0')
  await client.call(409, 'DELETE /containers/{broker}')
  await client.call(403, 'DELETE /networks/{shop}')

  await client.call(204, 'POST /containers/{broker}/kill')
  await client.call(409, 'POST /containers/{broker}/kill')
  await client.call(304, 'POST /containers/{broker}/stop')
  await client.call(200, 'POST /containers/{broker}/wait')
  await client.call(200, 'GET /containers/json?all=1')

  await client.call(204, 'DELETE /containers/{broker}')
  await client.call(204, 'DELETE /networks/{shop}')
  await client.call(200, 'POST /containers/prune')
  await client.call(200, 'POST /networks/prune')
}

class CheckingClient {
  readonly routes = new Set<string>()
  readonly violations: string[] = []
  readonly #socketPath: string

  constructor(socketPath: string) {
    this.#socketPath = socketPath
  }

  /** `line` has its path parameters in braces: `GET /containers/{broker}/json`. Returns the body. */
  async call(expectedStatus: number, line: string, content?: object): Promise<string> {
    const [method, path] = line.replaceAll(/[{}]/g, '').split(' ')
    const isArchive = content instanceof Uint8Array
    // Java's client sends this invalid type with an archive.
    const type = isArchive ? 'tar' : 'application/json'
    const headers = content === undefined ? {} : { 'content-type': type }

    const sent = request({ socketPath: this.#socketPath, method, path, headers, agent: false })
    sent.end(isArchive ? content : JSON.stringify(content))
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    const status = response.statusCode!
    const body = await text(response)
    expect(status, `${line}: ${body}`).toBe(expectedStatus)

    const route = withoutNames(line.replace(/\?.*/, ''))
    const contentType = response.headers['content-type'] ?? ''
    this.routes.add(route)
    this.violations.push(...specification.violations(route, { status, contentType, body }))
    return body
  }
}
