import { KafketteError } from '../../../src/base/errors.ts'
import type { ClusterComponents } from '../../../fixture/cluster/cluster-components.ts'
import { topicBytes } from '../../../fixture/control/cluster-cost.ts'
import { route, type RequestContext, type Route } from '../../../fixture/control/route.ts'
import { NUMBER, optional, STRING } from '../../../fixture/control/schema.ts'
import { isInternal } from '../../../platform/history/service-topics.ts'
import type { Frame } from '../../model/frame.ts'
import type { ConfigRow } from '../../model/responses.ts'
import { emptyTopic } from './empty-topic.ts'
import { requireInteger } from './require-integer.ts'
import { alterConfig, describeConfigs, queueConfigChange } from './topic-configs.ts'

export const TOPIC_ROUTES: readonly Route[] = [
  route(
    'GET /configs',
    "Lists a topic's configs.",
    { topic: STRING },
    ({ k }, { topic }): Promise<readonly ConfigRow[]> => describeConfigs(k.admin, topic),
  ),
  route(
    'PUT /topic/config',
    "Sets a topic config. Without a value, the topic inherits the broker's again.",
    { topic: STRING, name: STRING, value: optional(STRING) },
    async ({ k }, { topic, name, value }) => {
      requireUserTopic(k.components, topic)
      // The admin client would retry an unknown topic until its timeout.
      await k.admin.describeTopics([topic])
      await queueConfigChange(k.admin, () => alterConfig(k.admin, topic, name, value ?? null))
    },
  ),
  route(
    'PUT /topic/partitions',
    'Increases the number of partitions.',
    { topic: STRING, count: NUMBER },
    (context, { topic, count }) => addPartitions(context, topic, count),
  ),
  route(
    'POST /topic/empty',
    'Deletes the records below the last stable offset of each partition.',
    { topic: STRING },
    ({ k }, { topic }) => {
      requireUserTopic(k.components, topic)
      return emptyTopic(k.admin, topic)
    },
  ),
  route('DELETE /topic', 'Deletes a topic.', { topic: STRING }, async ({ k }, { topic }) => {
    requireUserTopic(k.components, topic)
    await k.admin.describeTopics([topic])
    await k.admin.deleteTopics([topic])
  }),
]

/** The observer knows the topics of Connect and the registry only by their default names. */
export function markServiceTopics(cluster: ClusterComponents, frame: Frame): Frame {
  const topics = frame.topics.map((topic) =>
    isServiceTopic(cluster, topic.id) ? { ...topic, isInternal: true } : topic,
  )
  return { ...frame, topics }
}

function isServiceTopic({ connect, registry }: ClusterComponents, topic: string): boolean {
  return (
    isInternal(topic) || connect?.ownTopics.includes(topic) || registry?.components.topic === topic
  )
}

function requireUserTopic(cluster: ClusterComponents, topic: string): void {
  if (!isServiceTopic(cluster, topic)) return

  throw new KafketteError(
    'UNSUPPORTED',
    `The dashboard does not change the internal topic "${topic}", because a service keeps its state there. Use the command-line tools`,
  )
}

async function addPartitions(
  { k, memory }: RequestContext,
  topic: string,
  count: number,
): Promise<void> {
  requireUserTopic(k.components, topic)
  requireInteger('The number of partitions', count, 1)

  const [description] = await k.admin.topics.describe([topic])
  const current = description?.partitions ?? []
  const bytes = topicBytes(k, {
    name: topic,
    partitions: count - current.length,
    replicationFactor: current[0]?.replicas.length,
  })
  await memory.admit(bytes, { subject: 'The topic', remedy: 'add fewer partitions' })

  await k.admin.createPartitions(topic, count)
}
