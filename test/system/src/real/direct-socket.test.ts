import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { Socket, type AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { installRoutes } from '../../../../containers/network/routes.ts'
import { generateCertificates } from '../../../../fixture/security/certificates.ts'
import {
  createReadingSocket,
  createSocket,
  withDirectListen,
} from '../../../../src/real/direct-socket.ts'
import { findFreePort } from '../../../../src/real/free-port.ts'
import { markOwnServer } from '../../../../src/real/http-direct.ts'
import { exchange, probeStatus, type ExchangeOptions } from '../../../../src/real/http-exchange.ts'
import { openJwks } from '../../../../src/real/node-jwks.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { nodeTokenEndpoint } from '../../../../src/real/node-token-endpoint.ts'
import { PATIENCE_MS } from '../../../support/eventually.ts'
import { BLOCKED, useBrokenNetwork } from '../../../support/ports/broken-network.ts'
import { describeNetwork } from '../../../support/ports/network-contract.ts'
import { untilInEventLoop as until } from '../../../support/ports/port-contracts.ts'
import { TEST_CERTIFICATE, TEST_KEY } from '../../../support/ports/test-certificate.ts'
import { skipWithout } from '../../../support/platform.ts'

const BODY = '{"keys":[]}'
const ON_READ = { buffer: Buffer.alloc(1), callback: () => true }

async function serve(
  owner: 'kafkette' | 'user',
  server: Server = createServer(),
  host = '127.0.0.1',
) {
  if (owner === 'kafkette') markOwnServer(server)
  else withDirectListen(server)

  server.on('request', (_, response) => response.end(BODY))
  onTestFinished(() => server.close().closeAllConnections())
  await once(server.listen(0, host), 'listening')
  return (server.address() as AddressInfo).port
}

async function get(url: string, tls?: ExchangeOptions['tls']) {
  const options = { server: 'The server', mediaType: '*/*', timeoutMs: PATIENCE_MS, tls }
  return (await exchange(new URL(url), { method: 'GET', path: '/', headers: {} }, options)).text
}

const loadKeys = (url: string) => new Promise((resolve) => openJwks(url).load(resolve))

it("uses Node's own socket if nothing is replaced", () => {
  expect(createReadingSocket('localhost', ON_READ)?.constructor).toBe(Socket)
})

it('follows the routes of a Compose service', async () => {
  const connect = Reflect.get(Socket.prototype, 'connect')
  onTestFinished(() => void (Socket.prototype.connect = connect))
  const port = await findFreePort()
  installRoutes({ [`127.0.0.1:${port}`]: { port: await serve('user') } })

  expect(await probeStatus(`http://127.0.0.1:${port}`, PATIENCE_MS)).toBe(200)
  expect(createReadingSocket('kafka', ON_READ)).not.toBeNull()
})

it.each(['kafkette', 'user'] as const)(
  'checks the IPv6 address in the certificate of a %s server',
  async (owner) => {
    skipWithout('::1')

    const getWith = async (key: string, cert: string) => {
      const port = await serve(owner, createHttpsServer({ key, cert }), '::1')
      return get(`https://[::1]:${port}`, { ca: cert, allowPartialTrustChain: true })
    }
    const { key, cert } = (await generateCertificates([], [])).broker

    expect(await getWith(key, cert)).toBe(BODY)
    await expect(getWith(TEST_KEY, TEST_CERTIFICATE)).rejects.toThrow('altnames')
  },
)

describe('in a process whose network clients are replaced', () => {
  useBrokenNetwork()

  describeNetwork('NodeNetwork', () => {
    const network = new NodeNetwork({ unref: true })
    return { server: network, client: network, host: '127.0.0.1', until, dispose: () => {} }
  })

  it('reports a refused connection as Node does', async () => {
    const address = { host: 'localhost', port: await findFreePort() }
    const socket = createSocket(address.host).connect(address)

    await expect(once(socket, 'connect')).rejects.toMatchObject({
      code: 'ECONNREFUSED',
      message: `connect ECONNREFUSED 127.0.0.1:${address.port}`,
    })
  })

  it('leaves another host to the mock, without onread', () => {
    expect(createSocket('kafka.invalid').constructor).toBe(Socket)
    expect(createReadingSocket('kafka.invalid', ON_READ)).toBeNull()
  })

  it.each(['127.0.0.1', 'localhost'])('reaches our HTTP server at %s', async (host) => {
    expect(await get(`http://${host}:${await serve('kafkette')}`)).toBe(BODY)
  })

  it("verifies our HTTPS server's certificate", async () => {
    const server = createHttpsServer({ key: TEST_KEY, cert: TEST_CERTIFICATE })
    const url = `https://127.0.0.1:${await serve('kafkette', server)}`

    expect(await get(url, { ca: TEST_CERTIFICATE })).toBe(BODY)
    await expect(get(url)).rejects.toThrow('self-signed certificate')
    await expect(get(url, { ca: TEST_CERTIFICATE, servername: 'other' })).rejects.toThrow(
      'altnames',
    )
  })

  it("leaves a user's server to the mock, even on a loopback address", async () => {
    await expect(get(`http://127.0.0.1:${await serve('user')}`)).rejects.toThrow(BLOCKED)
  })

  it('leaves the port of a closed server to the mock', async () => {
    const server = createServer()
    const port = await serve('kafkette', server)
    await once(server.close(), 'close')

    await expect(get(`http://127.0.0.1:${port}`)).rejects.toThrow(BLOCKED)
  })

  it('reaches a local identity provider', async () => {
    const url = `http://127.0.0.1:${await serve('user')}`
    const request = { url, authorization: '', form: '', tls: {}, timeoutMs: PATIENCE_MS }
    const token = await new Promise((resolve) => nodeTokenEndpoint.request(request, resolve))

    expect(token).toEqual({ status: 200, body: BODY })
    expect(await loadKeys(url)).toHaveProperty('verify')
  })

  it('loads a mocked key set if no server listens at its URL', async () => {
    vi.mocked(fetch).mockResolvedValue(new Response(BODY))

    expect(await loadKeys(`http://127.0.0.1:${await findFreePort()}`)).toHaveProperty('verify')
  })
})
