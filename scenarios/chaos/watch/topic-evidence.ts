// Records how the application uses each topic, and which of its groups consume it.
import type { ObservedRequest } from '../../../fixture/index.ts'
import type { SubscriptionEntry, TopicEntry } from '../../../platform/history/entries.ts'

/** The requests that matter here, apart from those that carry records. */
export const TOPIC_APIS = [
  'CreateTopics',
  'ListOffsets',
  'OffsetFetch',
  'StreamsGroupHeartbeat',
] as const

const USES: Readonly<Record<string, TopicEntry['use']>> = {
  CreateTopics: 'create',
  StreamsGroupHeartbeat: 'create',
  Produce: 'produce',
  Fetch: 'fetch',
  ShareFetch: 'fetch',
  ListOffsets: 'list-offsets',
}

export class TopicEvidence {
  readonly #known = new Set<string>()

  entriesOf(request: ObservedRequest, atMs: number): readonly (TopicEntry | SubscriptionEntry)[] {
    if (request.api === 'OffsetFetch') {
      const group = request.body.groups[0]?.groupId ?? request.body.groupId
      return topicsOf(request).map((topic) => ({ kind: 'subscription', atMs, group, topic }))
    }

    const use = USES[request.api]
    if (use === undefined) return []

    const topics = topicsOf(request).filter((topic) => !this.#known.has(`${use} ${topic}`))
    for (const topic of topics) this.#known.add(`${use} ${topic}`)
    return topics.map((topic) => ({ kind: 'topic', atMs, topic, use }))
  }
}

function topicsOf(request: ObservedRequest): readonly string[] {
  // With KIP-1071, the broker creates the internal topics of the topology.
  const topics =
    request.api === 'StreamsGroupHeartbeat'
      ? (request.body.topology?.subtopologies ?? []).flatMap((each) => [
          ...each.stateChangelogTopics,
          ...each.repartitionSourceTopics,
        ])
      : request.topics
  return topics.map(({ name }) => name).filter((name) => name !== '')
}
