import dns from 'node:dns'
import { once } from 'node:events'
import { createServer, request, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { parseRestConfig } from '../../../../connect/config/worker-config.ts'
import { ForwardError, type Herder } from '../../../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../../../connect/rest/index.ts'
import { scriptedHerder } from '../../../support/connect/scripted-herder.ts'
import { hasIpv6Loopback } from '../../../support/platform.ts'

async function serve(listeners: string, responses: Partial<Herder>) {
  const server = new RestServer()
  onTestFinished(() => server.kill())
  const { advertisedUrl } = await server.listen(parseRestConfig({ listeners }))
  server.serve(scriptedHerder(responses))
  return { server, url: new URL(advertisedUrl) }
}

/** A leader that never responds. */
async function silentLeader() {
  const leader = createServer()
  await once(leader.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => leader.close().closeAllConnections())
  const received = once(leader, 'request').then(([each]) => (each as IncomingMessage).socket)
  return { url: `http://127.0.0.1:${(leader.address() as AddressInfo).port}/`, received }
}

it.runIf(hasIpv6Loopback())(
  'closes the connections to both addresses of localhost on a kill',
  async () => {
    const addresses = ['127.0.0.1', '::1']
    // Not every hosts file has both addresses.
    const lookup = vi.spyOn(dns, 'lookup').mockImplementation(((
      host: string,
      _options: unknown,
      done: (error: null, found: unknown) => void,
    ) => {
      const found = (host === 'localhost' ? addresses : [host]).map((address) => ({
        address,
        family: address === '::1' ? 6 : 4,
      }))
      process.nextTick(done, null, found)
    }) as never)
    onTestFinished(() => lookup.mockRestore())
    const { server, url } = await serve('http://localhost:0', {})
    const headers = { expect: '100-continue', 'content-type': 'application/json' }
    const failed: string[] = []
    for (const host of addresses) {
      const sent = request({ host, port: url.port, method: 'POST', path: '/connectors', headers })
      await once(sent, 'continue')
      sent.on('error', () => failed.push(host))
    }

    await server.kill()

    await expect.poll(() => failed.toSorted()).toEqual(addresses)
  },
)

it('closes a forwarded request on a kill', async () => {
  const leader = await silentLeader()
  const { server, url } = await serve('http://127.0.0.1:0', {
    remove: () => Promise.reject(new ForwardError('Not the leader', leader.url)),
  })
  const response = fetch(new URL('connectors/c', url), { method: 'DELETE' }).catch(() => 'failed')
  const socket = await leader.received

  await server.kill()

  expect(await response).toBe('failed')
  await expect.poll(() => socket.closed).toBe(true)
})

it('closes an internal request when its client is closed', async () => {
  const leader = await silentLeader()
  const client = new HttpInterWorkerClient({})
  const fenced = client.fenceZombies(leader.url, 'c', null)
  const socket = await leader.received

  client.close()

  await expect(fenced).rejects.toThrow('aborted')
  await expect.poll(() => socket.closed).toBe(true)
})
