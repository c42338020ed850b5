import type { ClusterPlan, TopicPlan } from '../plan/plan.ts'
import { DEAD_LETTERS } from '../plan/poison.ts'
import type { Sampler } from './sampler.ts'

/** The topic that most clients use, and the ones that only some plans have. */
export const MAIN_TOPIC = 't'
const SECOND_TOPIC = 'u'
/** Used only for deletion and re-creation. */
export const RECREATED_TOPIC = 'r'
/** The output of the copier. */
export const COPY_TOPIC = 'copy'
/** A compacted topic for transactional producers. */
export const KEYED_TOPIC = 'keyed'
const KEYED_PERMILLE = 300
const KEYED_CONFIGS = { 'cleanup.policy': 'compact', 'internal.segment.bytes': '3000' }
const MAX_REPLICAS = 3
/** Dead letters carry error context in headers, which may exceed the smallest segments. */
const ROOM_FOR_CONTEXT = { 'internal.segment.bytes': '65536' }
const SECOND_TOPIC_PERMILLE = 250
const UNCLEAN_PERMILLE = 60
/** Applies to the second topic only, so that most plans can check every record. */
const RETENTION_PERMILLE = 500
/** The share of the remaining second topics. */
const COMPACTED_PERMILLE = 600

export interface SeedTopicOptions {
  readonly hasRecreated: boolean
  readonly mayBeUnclean: boolean
  readonly hasCopies: boolean
  readonly hasDeadLetters: boolean
}

/** The topics of a seed; the first is the main one. */
export function topicsOfSeed(
  sampler: Sampler,
  cluster: ClusterPlan,
  options: SeedTopicOptions,
): readonly TopicPlan[] {
  const topics = [topicOf(sampler.fork(MAIN_TOPIC), MAIN_TOPIC, cluster, options.mayBeUnclean)]
  if (sampler.chance('second', SECOND_TOPIC_PERMILLE)) {
    topics.push(
      withCleanup(sampler, topicOf(sampler.fork(SECOND_TOPIC), SECOND_TOPIC, cluster, false)),
    )
  }
  if (options.hasRecreated) {
    topics.push(topicOf(sampler.fork(RECREATED_TOPIC), RECREATED_TOPIC, cluster, false))
  }
  if (options.hasCopies) {
    topics.push(topicOf(sampler.fork(COPY_TOPIC), COPY_TOPIC, cluster, false))
    if (sampler.chance(KEYED_TOPIC, KEYED_PERMILLE)) {
      const topic = topicOf(sampler.fork(KEYED_TOPIC), KEYED_TOPIC, cluster, false)
      topics.push({ ...topic, partitions: 1, configs: { ...topic.configs, ...KEYED_CONFIGS } })
    }
  }
  if (options.hasDeadLetters) {
    const topic = topicOf(sampler.fork(DEAD_LETTERS), DEAD_LETTERS, cluster, false)
    topics.push({ ...topic, configs: { ...topic.configs, ...ROOM_FOR_CONTEXT } })
  }
  return topics
}

/** Segments are small so that a run rolls many of them. */
export function segmentBytesOf(topic: TopicPlan): number {
  return Number(topic.configs['internal.segment.bytes'])
}

/** Whether nothing is ever removed from the topic. */
export function keepsRecords(topic: TopicPlan): boolean {
  return topic.configs['retention.bytes'] === undefined && !isCompacted(topic)
}

/** Records of a compacted topic need keys. */
export function isCompacted({ configs }: TopicPlan): boolean {
  return configs['cleanup.policy'] === 'compact'
}

/** Sometimes enables retention or compaction. */
function withCleanup(sampler: Sampler, topic: TopicPlan): TopicPlan {
  if (!sampler.chance('retention', RETENTION_PERMILLE)) {
    if (!sampler.chance('compacted', COMPACTED_PERMILLE)) return topic
    return { ...topic, configs: { ...topic.configs, 'cleanup.policy': 'compact' } }
  }
  const bytes = sampler.pick('retention bytes', [1, 3000, 20_000])
  return { ...topic, configs: { ...topic.configs, 'retention.bytes': String(bytes) } }
}

function topicOf(
  sampler: Sampler,
  name: string,
  cluster: ClusterPlan,
  mayBeUnclean: boolean,
): TopicPlan {
  const most = Math.min(MAX_REPLICAS, cluster.brokers)
  const replicationFactor = sampler.weighted('replicas', [
    [most, 85],
    [Math.max(1, most - 1), 10],
    [1, 5],
  ])
  // The extremes are 1 and the replication factor; the usual choice is one less than the latter.
  const minInsync = sampler.weighted('min.isr', [
    [Math.max(1, replicationFactor - 1), 60],
    [1, 15],
    [replicationFactor, 25],
  ])
  const isUnclean = mayBeUnclean && sampler.chance('unclean', UNCLEAN_PERMILLE)
  return {
    name,
    partitions: sampler.between('partitions', 1, 4),
    replicationFactor,
    configs: {
      'min.insync.replicas': String(minInsync),
      'internal.segment.bytes': String(sampler.pick('segment', [1024, 4096, 32_768, 1_048_576])),
      ...(sampler.chance('append time', 150) && { 'message.timestamp.type': 'LogAppendTime' }),
      ...(isUnclean && { 'unclean.leader.election.enable': 'true' }),
    },
  }
}

export function allPartitions({ partitions }: TopicPlan): readonly number[] {
  return Array.from({ length: partitions }, (_, index) => index)
}
