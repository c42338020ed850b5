import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { fetched, served, simulatedHost } from '../../../../support/sandbox-network.ts'

describe('simulated http and fetch', () => {
  it('sends a virtual date, and closes an idle connection in virtual time', async () => {
    const { run, clock } = simulatedHost()
    const response = await run(
      served(({ net, port }) => {
        const socket = net.connect(port)
        socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
        return text(socket)
      }),
    )

    expect(response).toContain('\r\nDate: Tue, 14 Nov 2023 22:13:20 GMT\r\n')
    expect(clock.monoMs()).toBeCloseTo(6000, -2)
  })

  it('responds with 408 after the headers timeout', async () => {
    const { run, clock } = simulatedHost()
    expect(await run(served(({ net, port }) => text(net.connect(port))))).toContain('408')
    expect(clock.monoMs()).toBeCloseTo(90_000, -2)
  })

  it.each([
    ['UND_ERR_CONNECT_TIMEOUT', 'http://peer', 10_000],
    ['UND_ERR_HEADERS_TIMEOUT', '/hang', 300_000],
    ['UND_ERR_BODY_TIMEOUT', '/partial', 300_000],
  ])('rejects a fetch with %s', async (code, path, timeoutMs) => {
    const { run, clock, world } = simulatedHost()
    world.network.cut('service', 'peer')

    const result = run(served(async ({ fetch, url }) => (await fetch(new URL(path, url))).text()))
    await expect(result).rejects.toMatchObject({ name: 'TypeError', cause: { code } })
    expect(clock.monoMs()).toBeCloseTo(timeoutMs, -2)
  })

  it('sends the same form boundary in each run', async () => {
    const body = new FormData()
    body.set('name', new Blob(['value']))
    const scenario = fetched('/', () => ({ method: 'POST', body }))

    const first = await simulatedHost().run(scenario)
    expect(String(first)).toMatch(/boundary=([\w-]+).*--\1\r\n.*value\r\n--\1--/s)
    expect(await simulatedHost().run(scenario)).toEqual(first)
  })
})
