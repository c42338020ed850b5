import { GROUP_VERSION } from '../../metadata/features.ts'
import type { NodeServices } from '../request-context.ts'

/** The consumer protocol must be enabled in both the broker config and group.version. */
export function servesConsumerGroups({ config, image }: NodeServices): boolean {
  const protocols = config.list('group.coordinator.rebalance.protocols')
  return (
    protocols.some((protocol) => protocol.toLowerCase() === 'consumer') &&
    (image().features.get(GROUP_VERSION) ?? 0) >= 1
  )
}
