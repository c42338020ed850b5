// The results and messages are those of Apache Kafka 4.4.0.
import { expect, it } from 'vitest'
import { findDecidingAcl } from '../../../../broker/authorizer/acl-rules.ts'
import { isInCidr, parseCidr } from '../../../../src/base/cidr.ts'

it.each([
  ['10.0.0.0/8', true, false],
  ['10.0.0.1/8', true, false],
  ['010.0.0.0/08', true, false],
  ['10.1.2.3/32', true, false],
  ['10.1.2.4/31', false, false],
  ['0.0.0.0/0', true, false],
  ['::/0', false, true],
  ['::1/128', false, true],
  ['[::1]/64', false, true],
  ['fe80::1%1/64', false, false],
  ['64:ff9b::10.0.0.0/96', false, false],
])('%s contains 10.1.2.3: %s, and ::1: %s', (cidr, hasIpv4, hasIpv6) => {
  expect(parseCidr(cidr)).toHaveProperty('prefixBits')
  expect(['10.1.2.3', '::ffff:10.1.2.3', '::1'].map((host) => isInCidr(host, cidr))).toEqual([
    hasIpv4,
    hasIpv4,
    hasIpv6,
  ])
})

it.each([
  ['10.0.0.0/33', 'Value [33] not in range [0,32]'],
  ['300.0.0.0/8', 'Value [300] not in range [0,255]'],
  ['10.0.0.0/', 'Could not parse [10.0.0.0/]'],
  ['10.0.0/8', 'Could not parse [10.0.0/8]'],
  ['::1/129', 'Could not parse [::1/129] - prefix length must be between 0 and 128'],
  ['::1/1/1', 'Could not parse [::1/1/1] - invalid prefix length'],
  ['1:2/8', 'Could not parse [1:2]'],
  ['::ffff:10.0.0.0/104', 'Could not parse [::ffff:10.0.0.0] - not an IPv6 address'],
])('%s is not a range', (cidr, message) => {
  expect(parseCidr(cidr)).toBe(message)
  expect(isInCidr('10.0.0.1', cidr)).toBe(false)
})

it('applies an ACL to the clients in its range, if the release has ranges', () => {
  const principal = 'User:a'
  const acl = {
    id: 'id',
    resourceType: 2,
    resourceName: 't',
    patternType: 3,
    principal,
    host: '10.0.0.0/8',
    operation: 3,
    permissionType: 3,
  }
  const find = (host: string, hasCidr: boolean) =>
    findDecidingAcl([new Map([[principal, [acl]]])], { principal, client: { host } }, 3, hasCidr)

  expect([find('10.1.2.3', true), find('11.1.2.3', true), find('10.1.2.3', false)]).toEqual([
    acl,
    null,
    null,
  ])
})
