import type { ClusterPlan, TopicPlan } from '../../checker/plan/plan.ts'
import { DEAD_LETTERS } from '../../checker/plan/poison.ts'
import type { Draw } from './draw.ts'

/** The topic that most clients use, and the ones that only some plans have. */
export const MAIN_TOPIC = 't'
const SECOND_TOPIC = 'u'
/** Is deleted and created again; nothing else is asked of it. */
export const RECREATED_TOPIC = 'r'
/** Is copied into, of the transactions. */
export const COPY_TOPIC = 'copy'
/** Is compacted under transactions. */
export const KEYED_TOPIC = 'keyed'
const KEYED_PERMILLE = 300
const KEYED_CONFIGS = { 'cleanup.policy': 'compact', 'internal.segment.bytes': '3000' }
const MAX_REPLICAS = 3
/** Dead letters have the reason in their headers, which is longer than some segments. */
const ROOM_FOR_CONTEXT = { 'internal.segment.bytes': '65536' }
const SECOND_TOPIC_PERMILLE = 250
const UNCLEAN_PERMILLE = 60
/** Of the second topic only: of most plans every record is to be found again. */
const RETENTION_PERMILLE = 500
/** Of what is left of the second topics. */
const COMPACTED_PERMILLE = 600

export interface TopicWishes {
  readonly hasRecreated: boolean
  readonly mayBeUnclean: boolean
  readonly hasCopies: boolean
  readonly hasDeadLetters: boolean
}

/** The topics of a seed; the first is the main one. */
export function topicsOfSeed(
  draw: Draw,
  cluster: ClusterPlan,
  wishes: TopicWishes,
): readonly TopicPlan[] {
  const topics = [topicOf(draw.part(MAIN_TOPIC), MAIN_TOPIC, cluster, wishes.mayBeUnclean)]
  if (draw.chance('second', SECOND_TOPIC_PERMILLE)) {
    topics.push(withCleanup(draw, topicOf(draw.part(SECOND_TOPIC), SECOND_TOPIC, cluster, false)))
  }
  if (wishes.hasRecreated) {
    topics.push(topicOf(draw.part(RECREATED_TOPIC), RECREATED_TOPIC, cluster, false))
  }
  if (wishes.hasCopies) {
    topics.push(topicOf(draw.part(COPY_TOPIC), COPY_TOPIC, cluster, false))
    if (draw.chance(KEYED_TOPIC, KEYED_PERMILLE)) {
      const topic = topicOf(draw.part(KEYED_TOPIC), KEYED_TOPIC, cluster, false)
      topics.push({ ...topic, partitions: 1, configs: { ...topic.configs, ...KEYED_CONFIGS } })
    }
  }
  if (wishes.hasDeadLetters) {
    const topic = topicOf(draw.part(DEAD_LETTERS), DEAD_LETTERS, cluster, false)
    topics.push({ ...topic, configs: { ...topic.configs, ...ROOM_FOR_CONTEXT } })
  }
  return topics
}

/** So small that a minute of records needs many segments. */
export function segmentBytesOf(topic: TopicPlan): number {
  return Number(topic.configs['internal.segment.bytes'])
}

/** Whether nothing is ever removed from the topic. */
export function keepsRecords(topic: TopicPlan): boolean {
  return topic.configs['retention.bytes'] === undefined && !isCompacted(topic)
}

/** Every record needs a key. */
export function isCompacted({ configs }: TopicPlan): boolean {
  return configs['cleanup.policy'] === 'compact'
}

/** Sometimes old segments go while new ones are written, or are compacted. */
function withCleanup(draw: Draw, topic: TopicPlan): TopicPlan {
  if (!draw.chance('retention', RETENTION_PERMILLE)) {
    if (!draw.chance('compacted', COMPACTED_PERMILLE)) return topic
    return { ...topic, configs: { ...topic.configs, 'cleanup.policy': 'compact' } }
  }
  const bytes = draw.pick('retention bytes', [1, 3000, 20_000])
  return { ...topic, configs: { ...topic.configs, 'retention.bytes': String(bytes) } }
}

function topicOf(draw: Draw, name: string, cluster: ClusterPlan, mayBeUnclean: boolean): TopicPlan {
  const most = Math.min(MAX_REPLICAS, cluster.brokers)
  const replicationFactor = draw.weighted('replicas', [
    [most, 85],
    [Math.max(1, most - 1), 10],
    [1, 5],
  ])
  // RF and 1 are the ends; the usual choice is one less than RF.
  const minInsync = draw.weighted('min.isr', [
    [Math.max(1, replicationFactor - 1), 60],
    [1, 15],
    [replicationFactor, 25],
  ])
  const isUnclean = mayBeUnclean && draw.chance('unclean', UNCLEAN_PERMILLE)
  return {
    name,
    partitions: draw.between('partitions', 1, 4),
    replicationFactor,
    configs: {
      'min.insync.replicas': String(minInsync),
      'internal.segment.bytes': String(draw.pick('segment', [1024, 4096, 32_768, 1_048_576])),
      ...(draw.chance('append time', 150) && { 'message.timestamp.type': 'LogAppendTime' }),
      ...(isUnclean && { 'unclean.leader.election.enable': 'true' }),
    },
  }
}
