export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

const MAX_CACHED_TOPICS = 500
const MAX_CACHED_PARTITIONS = 100

/** Reusing key strings saves hashing and comparing a new string on every map lookup. */
const recent = new Map<string, string[]>()

/** Returns `topic-partition`, which serves as a map key and as the partition's directory name. */
export function topicPartitionKey(topic: string, partition: number): string {
  const keys = recent.get(topic)
  const known = keys?.[partition]
  if (known !== undefined) return known
  const key = `${topic}-${partition}`
  if (!(partition >= 0 && partition < MAX_CACHED_PARTITIONS)) return key
  if (keys !== undefined) {
    keys[partition] = key
    return key
  }
  if (recent.size >= MAX_CACHED_TOPICS) recent.clear()
  const added: string[] = []
  added[partition] = key
  recent.set(topic, added)
  return key
}

export function keyOf({ topic, partition }: TopicPartition): string {
  return topicPartitionKey(topic, partition)
}

export function partitionOfKey(key: string): TopicPartition {
  const dash = key.lastIndexOf('-')
  return { topic: key.slice(0, dash), partition: Number(key.slice(dash + 1)) }
}

/** Flattens the descriptions of topics. */
export function partitionsOfTopics<Partition extends { readonly partition: number }>(
  topics: readonly { readonly name: string; readonly partitions: readonly Partition[] }[],
): (Partition & TopicPartition)[] {
  return topics.flatMap(({ name, partitions }) => partitions.map((it) => ({ ...it, topic: name })))
}

/** Orders by topic, in UTF-16 code units as Java does, and then by partition. */
export function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition
}
