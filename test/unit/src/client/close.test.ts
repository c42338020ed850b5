import { describe, expect, it } from 'vitest'
import { ConnectionError } from '../../../../src/base/errors.ts'
import { createClient, OffsetSpec, type Client } from '../../../../src/client/index.ts'
import { ScriptedCluster } from '../../../support/client/scripted-cluster.ts'
import { trackTimers } from '../../../support/ports/tracked-timers.ts'
import { settle, settleFor } from '../../../support/sim/sim-promise.ts'

const PARTITION = { topic: 't', partition: 0 }
const OFFSETS = [{ ...PARTITION, offset: 1 }]
const LATEST = [{ ...PARTITION, timestampMs: OffsetSpec.LATEST }]

function consumerOf(client: Client) {
  const consumer = client.consumer({ 'group.id': 'g', 'enable.auto.commit': 'false' })
  consumer.assign([PARTITION])
  return consumer
}

const CALLS: Record<string, (client: Client) => Promise<unknown>> = {
  'a request to partition leaders': async (client) =>
    (await client.admin().records.delete(OFFSETS)).get('t-0'),
  'an admin offset lookup': (client) => client.admin().listOffsets(LATEST),
  'an admin request': (client) => client.admin().groups.list(),
  'an offset alteration': (client) => client.admin().groups.alterOffsets('g', OFFSETS),
  'a commit': (client) => consumerOf(client).commitSync(OFFSETS),
  'a committed offset lookup': (client) => consumerOf(client).committed([PARTITION]),
  'a position lookup': (client) => consumerOf(client).position(PARTITION),
}

function unreachableClient() {
  const { world, clientNode } = new ScriptedCluster({ brokers: 1 })
  const { clock, pending } = trackTimers(clientNode.ports.clock)
  const ports = { ...clientNode.ports, clock }
  return { world, pending, client: createClient({ bootstrapServers: 'b1:1', ports }) }
}

describe('closing a client', () => {
  describe.each([0, 5000])('after %i ms of retries', (elapsedMs) => {
    it.each(Object.keys(CALLS))('ends %s and leaves no timers', async (name) => {
      const { world, pending, client } = unreachableClient()
      const outcome = CALLS[name]!(client).catch((error: unknown) => error)
      await settleFor(world, elapsedMs)
      await settle(world, client.close(), 1)
      expect(await settle(world, outcome, 1)).toBeInstanceOf(ConnectionError)
      await settleFor(world, 1)
      expect(pending()).toEqual([])
    })
  })

  it('ends a transactional request that outlasts the close timeout', async () => {
    const { world, pending, client } = unreachableClient()
    const producer = client.producer({ 'transactional.id': 'tx' })
    const outcome = producer.initTransactions().catch((error: unknown) => error)
    await settle(world, producer.close({ timeoutMs: 1000 }))
    expect(await settle(world, outcome, 1)).toMatchObject({ message: 'the producer is closed' })
    await settleFor(world, 1)
    expect(pending()).toEqual([])
  })

  it('fails a later call without retrying it', async () => {
    const { world, client } = unreachableClient()
    const admin = client.admin()
    await admin.close()
    const outcomes = await settle(world, admin.records.delete(OFFSETS), 1)
    expect(outcomes.get('t-0')).toBeInstanceOf(ConnectionError)
  })
})
