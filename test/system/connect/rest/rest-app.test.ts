// Tests forwarding, timeouts, authentication, CORS and headers with a scripted herder.
// test/system/connect/connect-rest.test.ts compares the routes' responses with Kafka Connect's.
import type { AddressInfo } from 'node:net'
import type { TlsOptions } from 'node:tls'
import { afterEach, describe, expect, it } from 'vitest'
import { ForwardError, RequestError } from '../../../../connect/api/errors.ts'
import type { Herder } from '../../../../connect/herder/herder.ts'
import { BasicAuth } from '../../../../connect/rest/basic-auth.ts'
import {
  createRestApp,
  type RestApp,
  type RestAppOptions,
} from '../../../../connect/rest/rest-app.ts'
import { connectorStateRoutes } from '../../../../connect/rest/routes/connector-state.ts'
import { connectorRoutes } from '../../../../connect/rest/routes/connectors.ts'
import { internalRoutes } from '../../../../connect/rest/routes/internal.ts'
import { rootRoutes } from '../../../../connect/rest/routes/root.ts'
import { scriptedHerder } from '../../../support/connect/scripted-herder.ts'
import { TEST_CERTIFICATE, TEST_KEY } from '../../../support/ports/test-certificate.ts'
import { Redactor } from '../../../../src/base/redaction.ts'

const INFO = { name: 'c', properties: {}, tasks: [], type: 'source' } as const
const apps: RestApp[] = []
afterEach(async () => {
  await Promise.all(apps.splice(0).map((app) => app.close()))
})

async function app(
  responses: Partial<Herder>,
  more: Partial<RestAppOptions> = {},
): Promise<RestApp> {
  const created = await createRestApp({
    routes: [...rootRoutes, ...connectorRoutes, ...connectorStateRoutes, ...internalRoutes],
    herder: () => scriptedHerder(responses),
    admit: (_, proceed) => proceed(),
    requestTimeoutMs: 10_000,
    tls: null,
    clientTls: () => ({}),
    auth: null,
    allowedOrigins: '',
    allowedMethods: '',
    redactor: new Redactor(),
    headerRules: '',
    hosts: { bindHost: '', allowedHosts: null },
    onRejected: () => undefined,
    onResponse: () => undefined,
    ...more,
  })
  apps.push(created)
  return created
}

/** Starts a REST server and returns its URL. */
async function listening(
  responses: Partial<Herder>,
  tls: TlsOptions | null = null,
): Promise<string> {
  const created = await app(responses, { tls })
  await created.listen({ port: 0, host: '127.0.0.1' })
  const { port } = created.server.address() as AddressInfo
  return `${tls === null ? 'http' : 'https'}://127.0.0.1:${port}/`
}

const reject = (url: string | null) => () => Promise.reject(new ForwardError('not here', url))

describe('a completed request', () => {
  it('is logged in the access log format of Kafka Connect', async () => {
    const lines: string[] = []
    const worker = await app({}, { onResponse: (line) => lines.push(line) })
    const headers = { 'user-agent': 'kcctl/1' }
    await worker.inject({ method: 'GET', url: '/none?a=b', headers })
    expect(lines).toEqual([
      expect.stringMatching(
        /^127\.0\.0\.1 - - \[\d\d\/[A-Z][a-z]{2}\/\d{4}:\d\d:\d\d:\d\d \+0000\] "GET \/none\?a=b HTTP\/1\.1" 404 49 "-" "kcctl\/1" \d+$/,
      ),
    ])
  })
})

describe('a request that another worker must handle', () => {
  it('is forwarded with its body, and the response is returned', async () => {
    const seen: unknown[] = []
    const leader = await listening({
      put: (name, properties) => {
        seen.push(name, properties)
        return Promise.resolve({ isCreated: true, info: INFO })
      },
    })
    const follower = await app({ put: reject(leader) })
    const response = await follower.inject({
      method: 'POST',
      url: '/connectors',
      headers: { 'content-type': 'application/json' },
      payload: '{"name":"c","config":{"a":"b"}}',
    })
    expect([response.statusCode, response.json()]).toEqual([
      201,
      { name: 'c', config: {}, tasks: [], type: 'source' },
    ])
    expect(seen).toEqual(['c', { a: 'b', name: 'c' }])
    expect(response.headers.location).toMatch(/^http:\/\/localhost(:80)?\/connectors\/c$/)
  })

  it('is forwarded over HTTPS if the certificate is trusted', async () => {
    const own = { key: TEST_KEY, cert: TEST_CERTIFICATE }
    const leader = await listening({ remove: () => Promise.resolve() }, own)
    const sendRequest = async (ca?: string): Promise<number> => {
      const follower = await app({ remove: reject(leader) }, { clientTls: () => ({ ca }) })
      return (await follower.inject({ method: 'DELETE', url: '/connectors/c' })).statusCode
    }
    expect([await sendRequest(TEST_CERTIFICATE), await sendRequest()]).toEqual([204, 500])
  })

  it('is forwarded at most twice', async () => {
    const third = await listening({ restartConnector: reject('http://127.0.0.1:1/') })
    const second = await listening({ restartConnector: reject(third) })
    const first = await app({ restartConnector: reject(second) })
    const response = await first.inject({ method: 'POST', url: '/connectors/c/restart' })
    expect([response.statusCode, response.json<{ message: string }>().message]).toEqual([
      409,
      'Cannot complete request because of a conflicting operation (e.g. worker rebalance)',
    ])
  })

  it('returns the error of that worker', async () => {
    const leader = await listening({
      remove: () => Promise.reject(new RequestError(404, 'Connector c not found')),
    })
    const follower = await app({ remove: reject(leader) })
    const response = await follower.inject({ method: 'DELETE', url: '/connectors/c' })
    expect([response.statusCode, response.json()]).toEqual([
      404,
      { error_code: 404, message: 'Connector c not found' },
    ])
  })

  it('gets a 409 while the target worker is unknown', async () => {
    const follower = await app({ remove: reject(null) })
    const response = await follower.inject({ method: 'DELETE', url: '/connectors/c' })
    expect([response.statusCode, response.json<{ message: string }>().message]).toEqual([
      409,
      expect.stringContaining('no known leader URL'),
    ])
  })
})

describe('the REST API', () => {
  it('reports the current stage when a request times out', async () => {
    const slow = await app(
      {
        info: () => new Promise(() => undefined),
        stage: () => ({ description: 'flushing', startedMs: 0, completedMs: null }),
      },
      { requestTimeoutMs: 20 },
    )
    const response = await slow.inject('/connectors/c')
    expect([response.statusCode, response.json()]).toEqual([
      500,
      {
        error_code: 500,
        message:
          'Request timed out. The worker is currently flushing, which began at 1970-01-01T00:00:00Z.',
      },
    ])
  })

  it('returns 404 until there is a herder', async () => {
    const early = await app({}, { herder: () => null })
    const response = await early.inject('/connectors')
    expect([response.statusCode, response.json()]).toEqual([
      404,
      { error_code: 404, message: 'HTTP 404 Not Found' },
    ])
  })

  it('reports worker health in the status code', async () => {
    for (const [status, code] of [
      ['healthy', 200],
      ['starting', 503],
      ['unhealthy', 500],
    ] as const) {
      const worker = await app({ health: () => Promise.resolve({ status, message: 'm' }) })
      const response = await worker.inject('/health')
      expect([response.statusCode, response.json()]).toEqual([code, { status, message: 'm' }])
    }
  })

  it('admits only known users and internal requests', async () => {
    const guarded = await app(
      { connectors: () => [], putTaskConfigs: () => Promise.resolve() },
      { auth: new BasicAuth({ ann: 'pa:ss' }) },
    )
    const sendRequest = async (user?: string): Promise<number> => {
      const authorization = `Basic ${Buffer.from(user ?? '').toString('base64')}`
      const headers = user === undefined ? {} : { authorization }
      return (await guarded.inject({ url: '/connectors', headers })).statusCode
    }
    expect(
      await Promise.all([
        sendRequest(),
        sendRequest('ann:pa:ss'),
        sendRequest('ann:pass'),
        sendRequest('bob:'),
      ]),
    ).toEqual([401, 200, 401, 401])
    const internal = await guarded.inject({
      method: 'POST',
      url: '/connectors/c/tasks',
      payload: '[]',
      headers: { 'content-type': 'application/json' },
    })
    expect(internal.statusCode).toBe(204)
  })

  it('allows cross-origin requests from the configured origins', async () => {
    const open = await app({ connectors: () => [] }, { allowedOrigins: 'http://a, http://b' })
    const origin = async (name: string): Promise<unknown> =>
      (await open.inject({ url: '/connectors', headers: { origin: name } })).headers[
        'access-control-allow-origin'
      ]
    expect([await origin('http://b'), await origin('http://c')]).toEqual(['http://b', undefined])
    const preflight = await open.inject({
      method: 'OPTIONS',
      url: '/connectors',
      headers: { origin: 'http://a', 'access-control-request-method': 'POST' },
    })
    expect(preflight.headers['access-control-allow-methods']).toBe('GET, POST, HEAD')
  })

  it('adds the headers of response.http.headers.config', async () => {
    const rules =
      'set X-Frame-Options:DENY, "add Cache-Control:no-cache, no-store", setDate Expires:0'
    const { headers } = await (
      await app({ connectors: () => [] }, { headerRules: rules })
    ).inject('/connectors')
    expect(headers).toMatchObject({
      'x-frame-options': 'DENY',
      'cache-control': 'no-cache, no-store',
      expires: 'Thu, 01 Jan 1970 00:00:00 GMT',
    })
  })
})
