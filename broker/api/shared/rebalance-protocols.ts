import { GROUP_VERSION } from '../../metadata/features.ts'
import type { NodeServices } from '../request-context.ts'

/** Whether this broker coordinates groups of the consumer protocol: its own setting, and the level of the cluster. */
export function servesConsumerGroups({ config, image }: NodeServices): boolean {
  const protocols = config.list('group.coordinator.rebalance.protocols')
  return (
    protocols.some((protocol) => protocol.toLowerCase() === 'consumer') &&
    (image().features.get(GROUP_VERSION) ?? 0) >= 1
  )
}
