import { expect, it } from 'vitest'
import {
  formatIpAddress,
  ipAddressBytes,
  javaHostAddress,
} from '../../../../src/base/ip-address.ts'

it.each([
  ['127.0.0.1', '127.0.0.1'],
  ['::ffff:10.1.2.3', '10.1.2.3'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['fe80::A:1%eth0', 'fe80:0:0:0:0:0:a:1'],
  ['2001:db8::', '2001:db8:0:0:0:0:0:0'],
])('writes %s as Java does, also after a round trip through an Envelope', (host, expected) => {
  expect(javaHostAddress(host)).toBe(expected)
  expect(formatIpAddress(ipAddressBytes(host)!)).toBe(expected)
})

it('leaves a host name unchanged', () => {
  expect([javaHostAddress('broker-1'), ipAddressBytes('broker-1')]).toEqual(['broker-1', null])
})
