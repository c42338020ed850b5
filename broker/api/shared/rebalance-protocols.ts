import { GROUP_VERSION, STREAMS_VERSION } from '../../metadata/features.ts'
import type { NodeServices } from '../request-context.ts'

export function servesConsumerGroups(services: NodeServices): boolean {
  return isEnabled(services, 'consumer', GROUP_VERSION)
}

export function servesStreamsGroups(services: NodeServices): boolean {
  return isEnabled(services, 'streams', STREAMS_VERSION)
}

/** A protocol must be enabled in both the broker config and its feature level. */
function isEnabled({ config, image }: NodeServices, protocol: string, feature: string): boolean {
  const protocols = config.list('group.coordinator.rebalance.protocols')
  return (
    protocols.some((each) => each.toLowerCase() === protocol) &&
    (image().features.get(feature) ?? 0) >= 1
  )
}
