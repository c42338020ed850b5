import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { endpointNamed } from '../../metadata/cluster-image.ts'
import type { RequestContext, TopicRef } from '../request-context.ts'

export interface ResolvedTopic extends TopicRef {
  readonly isKnown: boolean
}

/** Looks up a topic by name or ID in the committed metadata. An unknown topic is unchanged. */
export function resolveTopic({ services }: RequestContext, ref: TopicRef): ResolvedTopic {
  const image = services.image()
  const topic =
    ref.id === ZERO_UUID ? image.topicsByName.get(ref.name) : image.topicsById.get(ref.id)
  if (topic === undefined) return { ...ref, isKnown: false }
  return { name: topic.name, id: topic.id, isKnown: true }
}

export interface NodeEndpoint {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/** The endpoints of the leaders that clients are redirected to (KIP-951). */
export function leaderEndpoints(
  { services, listenerName }: RequestContext,
  leaders: ReadonlySet<number>,
): readonly NodeEndpoint[] {
  const endpoints: NodeEndpoint[] = []
  for (const nodeId of leaders) {
    const broker = services.image().brokers.get(nodeId)
    const listener = endpointNamed(broker?.listeners, listenerName)
    if (broker === undefined || listener === undefined) continue
    endpoints.push({ nodeId, host: listener.host, port: listener.port, rack: broker.rack })
  }
  return endpoints
}
