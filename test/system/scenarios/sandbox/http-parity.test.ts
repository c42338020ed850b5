import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import {
  describeError,
  fetched,
  served,
  HOST,
  REAL,
  simulatedHost,
  type Scenario,
} from '../../../support/sandbox-network.ts'

const SCENARIOS: Record<string, Scenario> = {
  'the default agent and no agent': served(async ({ http, url }) => {
    const results: unknown[] = []
    for (const agent of [undefined, undefined, false]) {
      const request = http.get(url, { agent })
      const [response] = (await once(request, 'response')) as [IncomingMessage]
      results.push(request.reusedSocket, Object.keys(response.headers), await text(response))
    }
    return results
  }),
  'a closed connection': served(async ({ http, url }) =>
    (await once(http.get(`${url}/close`), 'error')).map(describeError),
  ),
  'a graceful close': served(async ({ net, server, port }) => {
    const idle = net.connect(port, HOST)
    idle.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    await once(idle, 'data')

    const busy = net.connect(port, HOST)
    busy.write('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n')
    await once(server, 'request')

    const closed = once(server.close(), 'close')
    await once(idle, 'close')
    busy.write('a')
    const response = String(await once(busy, 'data'))

    server.closeIdleConnections()
    await closed
    return [response.replace(/Date: .*/, 'Date'), server instanceof net.Server]
  }),
  'a GET with fetch': fetched('/'),
  'an empty POST': fetched('/', () => ({ method: 'POST' })),
  'a redirected POST': fetched('/redirect', () => ({ method: 'POST', body: 'é' })),
  'a forbidden redirect': fetched('/redirect', () => ({ redirect: 'error' })),
  'a streamed body': fetched('/', () => ({
    method: 'DELETE',
    body: new Blob(['a', 'b']).stream(),
    duplex: 'half',
  })),
  'a forbidden header': fetched('/', () => ({ headers: { 'transfer-encoding': 'chunked' } })),
  'a large response': fetched('/large'),
  'a fetch whose connection closes': fetched('/close'),
  'a fetch whose connection is reset': fetched('/reset'),
  'a truncated response': served(async ({ fetch, url, server }) => {
    const response = await fetch(`${url}/partial`)
    server.closeAllConnections()
    return response.text().catch(describeError)
  }),
  'an aborted fetch': served(async ({ fetch, url, server }) => {
    const controller = new AbortController()
    const result = fetch(new Request(`${url}/hang`, { signal: controller.signal })).catch(
      describeError,
    )
    const [request] = (await once(server, 'request')) as [IncomingMessage]

    controller.abort()
    await once(request.socket, 'close')
    return result
  }),
}

describe('simulated http and fetch', () => {
  it.each(Object.entries(SCENARIOS))('matches Node for %s', async (_, scenario) => {
    expect(await simulatedHost().run(scenario)).toEqual(await scenario(REAL))
  })
})
