// Node reports a host whose addresses all fail as an AggregateError without a message.
import dns from 'node:dns'
import type { LookupFunction } from 'node:net'
import { beforeEach, expect, it, vi } from 'vitest'
import { messageOf } from '../../../../src/base/errors.ts'
import { exchange } from '../../../../src/real/http-exchange.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { skipWithout } from '../../../support/platform.ts'
import { connectTo, listenOn } from '../../../support/ports/network-contract.ts'
import { untilInEventLoop as until } from '../../../support/ports/port-contracts.ts'

const ADDRESSES = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }))
const REASONS = /ECONNREFUSED 127\.0\.0\.1:\d+; .*127\.0\.0\.2/
const network = new NodeNetwork({ unref: true })
let port: number

beforeEach(async () => {
  const harness = { server: network, client: network, host: '127.0.0.1', until, dispose() {} }
  const { listener } = await listenOn(harness)
  port = listener.address.port
  await new Promise<void>((resolve) => listener.close(resolve))
  const lookup: LookupFunction = (_host, _options, done) => process.nextTick(done, null, ADDRESSES)
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as typeof dns.lookup)
  return () => spy.mockRestore()
})

it('an HTTP request reports the failure of each address', async () => {
  skipWithout('127.0.0.2')

  const options = { server: 'The server', mediaType: 'text/plain', timeoutMs: 5000 }
  const request = { method: 'GET', path: '/', headers: {} }

  const response = exchange(new URL(`http://localhost:${port}`), request, options)

  await expect(response).rejects.toThrow(REASONS)
})

it('a Kafka connection reports the failure of each address', async () => {
  skipWithout('127.0.0.2')

  // A connection to localhost would bypass the mocked lookup.
  const client = connectTo(network, { host: 'kafka.invalid', port })

  await until(() => client.closes.length > 0)

  expect(client.closes[0]?.message).toMatch(REASONS)
})

it('an AggregateError keeps a message of its own', () => {
  expect(messageOf(new AggregateError([new Error('inner')], 'outer'))).toBe('outer')
})
