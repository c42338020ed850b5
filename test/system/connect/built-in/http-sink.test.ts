// Every record reaches the HTTP server, even if it is temporarily busy. Records that it rejects go
// to the dead letter queue.
import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { HttpSinkClient } from '../../../../connect/built-in/http-sink-client.ts'
import { HTTP_SINK_CONFIG } from '../../../../connect/built-in/http-sink-config.ts'
import { startConnector, type TestSettings } from '../../../../connectors/testing.ts'

interface Request {
  readonly method: string | undefined
  readonly url: string | undefined
  readonly headers: IncomingMessage['headers']
  readonly body: string
  readonly bytes: Buffer
}

let server: Server
let requests: Request[]
/** Returns the response's status and headers, or null for 200. */
let answer: (request: Request) => readonly [number, Readonly<Record<string, string>>] | null
let url: string

beforeEach(async () => {
  requests = []
  answer = () => null
  server = createServer((incoming, response) => {
    const chunks: Buffer[] = []
    incoming.on('data', (chunk: Buffer) => chunks.push(chunk))
    incoming.on('end', () => {
      const { method, url: path, headers } = incoming
      const bytes = Buffer.concat(chunks)
      const request = { method, url: path, headers, body: bytes.toString(), bytes }
      requests.push(request)
      const [status, more] = answer(request) ?? [200, {}]
      response.writeHead(status, more).end(status === 200 ? '' : (more['x-body'] ?? 'no\nthanks'))
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterEach(async () => {
  server.closeAllConnections()
  await new Promise((resolve) => server.close(resolve))
})

const config = (more: TestSettings = {}): TestSettings => ({
  'connector.class': 'HttpSink',
  topics: 'orders',
  'http.api.url': `${url}/\${topic}`,
  ...more,
})

describe('HttpSink', () => {
  it('sends each record alone, with its headers', async () => {
    const headers = 'Authorization: Bearer a:b | X-From:kafka'
    await using sink = await startConnector({ config: config({ headers }) })
    sink.send({ value: { id: 1 } }, { value: null }, { value: 'text' })
    await sink.processed()
    expect(requests.map(({ body }) => body)).toEqual(['{"id":1}', '"text"'])
    expect(requests[0]).toMatchObject({
      method: 'POST',
      url: '/orders',
      headers: {
        'content-type': 'application/json',
        authorization: 'Bearer a:b',
        'x-from': 'kafka',
      },
    })
  })

  it('sends batches as an array or as lines', async () => {
    const sent = [1, 2, 3, 4, 5].map((id) => ({ value: { id } }))
    for (const [format, bodies] of [
      ['json', ['[{"id":1},{"id":2},{"id":3}]', '[{"id":4},{"id":5}]']],
      ['string', ['{id=1}\n{id=2}\n{id=3}', '{id=4}\n{id=5}']],
    ] as const) {
      requests = []
      const more = { 'batch.max.size': 3, 'request.body.format': format }
      await using sink = await startConnector({ config: config(more) })
      sink.send(...sent)
      await sink.processed()
      expect(requests.map(({ body }) => body)).toEqual(bodies)
    }
  })

  it('deletes for tombstones when it is told', async () => {
    const more = { 'http.api.url': `${url}/o/\${key}`, 'behavior.on.null.values': 'delete' }
    await using sink = await startConnector({ config: config(more) })
    sink.send({ key: 'a/b', value: 1 }, { key: 'a/b', value: null })
    await sink.processed()
    const seen = requests.map(({ method, url: path }) => `${method} ${path}`)
    expect(seen).toEqual(['POST /o/a%2Fb', 'DELETE /o/a%2Fb'])
  })

  it('retries while the server is busy and honours Retry-After', async () => {
    answer = () => {
      if (requests.length > 3) return null
      return requests.length === 1 ? [429, { 'retry-after': '5' }] : [503, {}]
    }
    await using sink = await startConnector({ config: config({ 'retry.backoff.ms': 100 }) })
    sink.send({ value: 1 })
    await sink.processed()
    expect(requests).toHaveLength(4)
    expect(sink.events.map(({ message }) => message).join()).toContain('503 no thanks; retrying')
  })

  it('fails when the retries are exhausted', async () => {
    answer = () => [500, {}]
    const more = { 'max.retries': 2, 'retry.backoff.ms': 10 }
    const sink = await startConnector({ config: config(more) })
    sink.send({ value: 1 })
    await expect(sink.processed()).rejects.toThrow('failed 3 times: the server returned 500')
    await sink.stop()
  })

  it('finds the rejected record in a batch and sends it to the dead letter queue', async () => {
    answer = ({ body }) => (body.includes('bad') ? [400, {}] : null)
    await using sink = await startConnector({
      config: config({
        'batch.max.size': 10,
        'errors.tolerance': 'all',
        'errors.deadletterqueue.topic.name': 'dead',
        'errors.deadletterqueue.context.headers.enable': true,
      }),
    })
    sink.send({ value: 'a' }, { value: 'bad' }, { value: 'c' })
    await sink.processed()
    expect(requests.map(({ body }) => body)).toEqual([
      '["a","bad","c"]',
      '["a"]',
      '["bad"]',
      '["c"]',
    ])
    const [dead, ...others] = sink.deadLetters()
    expect(others).toEqual([])
    expect(dead!.value).toBe('bad')
    expect(dead!.headers['__connect.errors.exception.message']).toContain('returned 400 no thanks')
  })

  it('reports invalid settings', async () => {
    const wrong = async (more: TestSettings): Promise<string> => {
      const failure: unknown = await startConnector({ config: config(more) }).catch(
        (error: unknown) => error,
      )
      return (failure as Error).message
    }
    expect(await wrong({ 'http.api.url': 'localhost:80' })).toContain('expected a URL')
    expect(await wrong({ headers: 'a:b|secret' })).toContain('[hidden]')
    expect(await wrong({ headers: 'a:b|secret' })).not.toContain('secret')
  })
})

const DEAD_LETTERS = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'dead' }
const requestLines = (): string[] => requests.map((request) => `${request.method} ${request.url}`)

/** Sends one record, expects the task to fail without a commit, and returns its messages. */
async function failureReport(settings: TestSettings): Promise<string> {
  const sink = await startConnector({ config: config({ ...DEAD_LETTERS, ...settings }) })
  sink.send({ value: 1 })
  await expect(sink.processed()).rejects.toThrow('POST')
  expect(sink.deadLetters()).toEqual([])
  expect(JSON.stringify(await sink.offsets())).not.toContain('"kafka_offset":1')
  const report = JSON.stringify([sink.status(), sink.events])
  await sink.stop()
  return report
}

describe('HttpSink redirects', () => {
  it.each([301, 302, 303])('fail the task on %i', async (status) => {
    answer = ({ method }) => (method === 'POST' ? [status, { location: '/login?t=1' }] : null)
    expect(await failureReport({})).toContain(`(${status}) to ${url}/login. `)
    expect(requestLines()).toEqual(['POST /orders'])
  })

  it.each([
    ['POST', 307],
    ['POST', 308],
    ['PUT', 301],
    ['PATCH', 302],
  ])('are followed with the body for %s on %i', async (method, status) => {
    answer = () => (requests.length === 1 ? [status, { location: '/v2' }] : null)
    await using sink = await startConnector({ config: config({ 'request.method': method }) })
    sink.send({ value: 1 })
    await sink.processed()
    expect(requests[1]).toMatchObject({ method, url: '/v2', body: '1' })
  })

  it('are not followed to another origin', async () => {
    const location = url.replace('127.0.0.1', 'localhost')
    answer = () => [307, { location }]
    expect(await failureReport({})).toContain(location)
    expect(requests).toHaveLength(1)
  })

  it('fail the task when they loop', async () => {
    answer = () => [307, { location: '/orders' }]
    expect(await failureReport({})).toContain('up to 20 times')
  })
})

describe('HttpSink URL templates', () => {
  it.each([
    ['/users/${key}', [null, '', '.', '..', '\ud800'], '/users/%252e'],
    ['/users/%2E${key}/a', ['.'], '/users/%2E%252e/a'],
    ['/users?id=${key}', [null, ''], '/users?id=%252e'],
  ])('report keys that would make %s address another resource', async (path, keys, expected) => {
    const settings = {
      ...DEAD_LETTERS,
      'http.api.url': url + path,
      'behavior.on.null.values': 'delete',
    }
    await using sink = await startConnector({ config: config(settings) })
    sink.send(...[...keys, '%2e'].map((key) => ({ key, value: null })))
    await sink.processed()
    expect(requestLines()).toEqual([`DELETE ${expected}`])
    expect(sink.deadLetters()).toHaveLength(keys.length)
  })
})

it('HttpSink sends binary keys and values unchanged', async () => {
  const converter = 'org.apache.kafka.connect.converters.ByteArrayConverter'
  await using sink = await startConnector({
    config: config({
      'http.api.url': `${url}/\${key}`,
      'key.converter': converter,
      'value.converter': converter,
      'request.body.format': 'string',
      'batch.max.size': 2,
      'behavior.on.null.values': 'delete',
    }),
  })
  sink.send(
    { key: Buffer.of(0xff), value: Buffer.of(0x80) },
    { key: Buffer.of(0xff), value: Buffer.of(0x81) },
    { key: Buffer.of(0xfe, 0x09), value: null },
    { key: Buffer.from('é/a~'), value: null },
  )
  await sink.processed()
  expect(requestLines()).toEqual(['POST /%FF', 'DELETE /%FE%09', 'DELETE /%C3%A9%2Fa~'])
  expect(requests[0]?.bytes).toEqual(Buffer.of(0x80, 0x0a, 0x81))
})

describe('HttpSink secrets', () => {
  it.each([
    [503, { 'x-body': 'Cannot POST /hooks/s3cret/orders' }],
    [301, { location: 'https://localhost/hooks/s3cret/orders' }],
  ])('in the path are hidden when a %i response quotes the path', async (status, headers) => {
    answer = () => [status, headers]
    const settings = { 'http.api.url': `${url}/hooks/s3cret/\${topic}`, 'max.retries': 0 }
    const report = await failureReport(settings)
    expect(report).toContain('[hidden]/orders')
    expect(report).not.toContain('s3cret')
  })

  it.each<Record<string, string>>([
    { 'http.api.url': 'http://bob:s3cret@a.test/' },
    { 'http.api.url': 'htp://a.test/s3cret' },
    { 'http.api.url': 'http://${key}/s3cret' },
    { headers: 'a:s3cret\nmore' },
  ])('are hidden when %j is rejected', (settings) => {
    const parse = (): unknown => HTTP_SINK_CONFIG.parse({ 'http.api.url': url, ...settings })
    expect(parse).toThrow(/^Invalid value \[hidden\](?!.*s3cret)/s)
  })

  it('stay out of the status and events', async () => {
    answer = () => [503, { 'x-body': 'bad s3cret-b or s3cret-c' }]
    const report = await failureReport({
      'http.api.url': `${url}/s3cret-a?token=s3cret-b`,
      headers: 'Authorization: Bearer s3cret-c',
      'max.retries': 1,
      'retry.backoff.ms': 1,
    })
    expect(report).toContain('bad [hidden] or [hidden]')
    expect(report).not.toContain('s3cret')
  })
})

it.each([
  ['Thu, 01 Jan 2026 00:01:00 GMT', 60_000],
  ['99999999999', 3_600_000],
  ['', 3000],
])(
  'HttpSink waits for Retry-After "%s", with the largest request timeout',
  async (retryAfter, expectedMs) => {
    const headers = { 'retry-after': retryAfter, date: 'Thu, 01 Jan 2026 00:00:00 GMT' }
    answer = () => (requests.length === 1 ? [429, headers] : null)
    const settings = { 'http.api.url': url, 'http.request.timeout.ms': '9223372036854775807' }
    const waits: number[] = []
    const client = new HttpSinkClient(HTTP_SINK_CONFIG.parse(settings), {
      connector: 'c',
      task: 0,
      signal: new AbortController().signal,
      nowMs: () => 0,
      sleep: async (ms) => void waits.push(ms),
      warn: () => undefined,
    })
    await client.send({ method: 'POST', url, body: Buffer.from('1') })
    expect(waits).toEqual([expectedMs])
  },
)
