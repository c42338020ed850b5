// Only requests signed by group members are accepted, and keys are rotated in time (KIP-507).
import { describe, expect, it } from 'vitest'
import { parseDistributedConfig } from '../../../../../connect/config/worker-config.ts'
import type { RequestError } from '../../../../../connect/api/errors.ts'
import { signatureOf } from '../../../../../connect/herder/distributed/request-signing.ts'
import { SessionKeys } from '../../../../../connect/herder/distributed/session-keys.ts'
import { createWorkerLogger } from '../../../../../connect/common/worker-event.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'

function fixture(more: Record<string, string> = {}) {
  const world = new SimWorld({ seed: 1 })
  const { clock, random } = world.node('n').ports
  const converter = 'org.apache.kafka.connect.json.JsonConverter'
  const properties = {
    'bootstrap.servers': 'a:1',
    'group.id': 'g',
    'key.converter': converter,
    'value.converter': converter,
    'config.storage.topic': 'c',
    'offset.storage.topic': 'o',
    'status.storage.topic': 's',
    'inter.worker.key.ttl.ms': '60000',
    ...more,
  }
  const worker = parseDistributedConfig(
    properties,
    createWorkerLogger(() => undefined, null),
  )
  return { world, keys: new SessionKeys(worker, clock, random) }
}

describe('session keys', () => {
  it('are rotated when they expire or the algorithm changes', () => {
    const { world, keys } = fixture()
    const key = keys.create()
    expect([key.algorithm, key.key.length]).toEqual(['HmacSHA256', 32])
    expect(keys.dueInMs(null)).toBe(0)
    expect(keys.dueInMs(key)).toBe(60_000)
    world.runFor(59_000)
    expect(keys.dueInMs(key)).toBe(1000)
    world.runFor(1000)
    expect(keys.dueInMs(key)).toBe(0)
    expect(keys.dueInMs({ ...keys.create(), algorithm: 'HmacSHA1' })).toBe(0)
    const large = fixture({ 'inter.worker.key.size': '512' }).keys
    expect(large.create().key.length).toBe(64)
    expect(large.dueInMs(keys.create())).toBe(0)
    expect(fixture({ 'inter.worker.key.ttl.ms': '0' }).keys.dueInMs(key)).toBe(Infinity)
  })

  it('verify request signatures, with the same errors as Kafka', () => {
    const { keys } = fixture()
    const key = keys.create()
    const body = Buffer.from('[{}]')
    const signer = keys.signer(key)!
    const signed = { body, signature: signatureOf(signer, body), algorithm: signer.algorithm }
    keys.verify(signed, key)
    const statusOf = (change: Partial<typeof signed>, known: typeof key | null = key): number => {
      try {
        keys.verify({ ...signed, ...change }, known)
      } catch (error) {
        return (error as RequestError).status
      }
      return 0
    }
    expect(statusOf({})).toBe(0)
    expect(statusOf({ signature: null as unknown as string })).toBe(400)
    expect(statusOf({ algorithm: 'HmacMD5' })).toBe(400)
    expect(statusOf({}, null)).toBe(503)
    expect(statusOf({ body: Buffer.from('[]') })).toBe(403)
    expect(statusOf({}, keys.create())).toBe(403)
  })
})
