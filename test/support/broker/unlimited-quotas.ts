import { parseBrokerConfig } from '../../../broker/config/config.ts'
import { MetadataImage } from '../../../broker/metadata/image.ts'
import { createNodeQuotas, type NodeQuotas } from '../../../broker/quota/node-quotas.ts'
import { replicationQuotas } from '../../../broker/replica/replication-quota.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'

const config = parseBrokerConfig({
  'node.id': '1',
  'process.roles': 'broker',
  'controller.listener.names': 'CONTROLLER',
})
const EMPTY = new MetadataImage()
const image = (): MetadataImage => EMPTY

/** The quotas of a broker with one listener, default settings and empty metadata. */
export function unlimitedQuotas({ clock, events }: NodePorts): NodeQuotas {
  return createNodeQuotas({
    config,
    image,
    clock,
    events,
    perBroker: () => new Map(),
    listenerNames: { broker: ['PLAINTEXT'], controller: [] },
    interBrokerName: 'PLAINTEXT',
  })
}

export function unlimitedReplication(ports: NodePorts): ReturnType<typeof replicationQuotas> {
  return replicationQuotas({ ...ports, brokerId: 1, config, image })
}
