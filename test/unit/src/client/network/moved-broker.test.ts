// Broker 2 returns at the address "b3", while the client can still reach broker 1.
import { describe, expect, it } from 'vitest'
import { AdminChannel, type AdminTarget } from '../../../../../src/client/admin/admin-channel.ts'
import { metadataApi } from '../../../../../src/wire/messages/03-metadata.ts'
import { findCoordinatorApi } from '../../../../../src/wire/messages/10-find-coordinator.ts'
import { heartbeatApi } from '../../../../../src/wire/messages/12-heartbeat.ts'
import { ScriptedCluster } from '../../../../support/client/scripted-cluster.ts'
import { settle } from '../../../../support/sim/sim-promise.ts'

const PORT = 9092

describe('a broker at a new address', () => {
  it.each<[string, AdminTarget]>([
    ['as a coordinator', { group: 'g' }],
    ['by its ID', 2],
  ])('is reached %s before the metadata expires', async (_, to) => {
    const scripted = new ScriptedCluster({ brokers: 3 })
    const moved = { nodeId: 2, host: 'b2', port: PORT }
    const brokers = [{ nodeId: 1, host: 'b1', port: PORT }, moved]
    for (const broker of scripted.brokers.values()) {
      broker.on(metadataApi, (_request, reply) => reply({ brokers, controllerId: 1 }))
      broker.on(findCoordinatorApi, (_request, reply) => reply({ coordinators: [moved] }))
      broker.on(heartbeatApi, (_request, reply) => reply({}))
    }
    const channel = new AdminChannel(
      { 'bootstrap.servers': `b1:${PORT}` },
      scripted.clientNode.ports,
    )
    await settle(scripted.world, channel.findBrokers(), 1000)

    scripted.broker(2).stop()
    moved.host = 'b3'
    const request = { what: 'send a heartbeat', to, api: heartbeatApi, body: () => ({}) }
    await settle(scripted.world, channel.request(request), 5000)

    expect(scripted.broker(3).requests(heartbeatApi)).toHaveLength(1)
  })
})
