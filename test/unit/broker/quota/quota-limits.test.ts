import { describe, expect, it } from 'vitest'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import {
  QuotaLimits,
  canonicalAddress,
  connectionOverrideOf,
} from '../../../../broker/quota/quota-limits.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'

type Entity = Readonly<Record<string, string | null>>

const RATE = 'producer_byte_rate'
const PRECEDENCE: readonly Entity[] = [
  { user: 'ann', 'client-id': 'app' },
  { user: 'ann', 'client-id': null },
  { user: 'ann' },
  { user: null, 'client-id': 'app' },
  { user: null, 'client-id': null },
  { user: null },
  { 'client-id': 'app' },
  { 'client-id': null },
]

function setUp() {
  const image = new MetadataImage()
  const set = (types: Entity, value: number, key = RATE): void => {
    const entity = Object.entries(types).map(([entityType, entityName]) => ({
      entityType,
      entityName,
    }))
    image.apply(metadataRecord('ClientQuotaRecord', { entity, key, value, remove: value === 0 }))
  }
  return { set, limits: new QuotaLimits(() => image) }
}

describe('QuotaLimits', () => {
  it("follows Kafka's precedence as quotas are removed", () => {
    const { set, limits } = setUp()
    for (const [index, entity] of PRECEDENCE.entries()) set(entity, index + 1)
    for (const [index, entity] of PRECEDENCE.entries()) {
      expect(limits.ofClient(RATE, 'ann', 'app')?.value).toBe(index + 1)
      set(entity, 0)
    }
    expect([limits.ofClient(RATE, 'ann', 'app'), limits.isEmpty]).toEqual([null, true])
  })

  it('resolves each quota separately', () => {
    const { set, limits } = setUp()
    set({ user: 'ann' }, 5, 'consumer_byte_rate')
    set({ 'client-id': null }, 7)
    expect(limits.ofClient(RATE, 'ann', 'app')?.value).toBe(7)
    expect(limits.ofClient(RATE, 'ann', '')).toBeNull()
  })

  it.each([
    [{ user: null }, [true, false]],
    [{ 'client-id': null }, [false, true]],
    [{ user: null, 'client-id': null }, [false, false]],
  ])('shares the quota of %j among the clients that differ in another type', (entity, shared) => {
    const { set, limits } = setUp()
    set(entity, 1)
    const keyOf = (user: string, id: string) => limits.ofClient(RATE, user, id)!.sensorKey
    const own = keyOf('ann', 'app')
    expect([keyOf('ann', 'other') === own, keyOf('bob', 'app') === own]).toEqual(shared)
    expect(keyOf('an', 'napp')).not.toBe(own)
  })

  it('matches any spelling of an address', () => {
    const { set, limits } = setUp()
    set({ ip: '0:0:0:0:0:0:0:1' }, 3, 'connection_creation_rate')
    expect(['::1', '::2'].map((host) => limits.ofAddress(canonicalAddress(host)))).toEqual([
      3,
      null,
    ])
  })
})

it.each([
  ['10.0.0.1', 7],
  ['::ffff:10.0.0.1', 7],
  ['fe80::1', 9],
  ['127.0.0.1', 3],
  ['10.0.0.2', null],
])('overrides the connection limit of %s with %s', (host, limit) => {
  const address = canonicalAddress(host)
  expect(connectionOverrideOf(address, '10.0.0.1:7, [FE80::0:1]:9,localhost:3')).toBe(limit)
  expect(connectionOverrideOf(address, '')).toBeNull()
})
