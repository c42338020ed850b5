import type { NodeStatus, ReplicaStatus } from '../../broker/index.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Attempt } from '../../platform/history/logs/produce-log.ts'
import type { LogRange } from './log-files.ts'
import type { Observations, TracedCluster } from './traced-cluster.ts'

/** The replica of a partition whose records a trace shows. */
export interface TracedLog extends LogRange, TopicPartition {
  /** When an offset was appended, counted from the start of the test. */
  readonly timeOf: (offset: number) => number
}

/** At this time, a log had the offsets from `start` to just before `end`. */
interface Sighting {
  readonly atMs: number
  readonly start: number
  readonly end: number
}

/** The partitions that had records when the test failed. */
export function findLogs(
  { history }: TracedCluster,
  { samples, startMs }: Observations,
): readonly TracedLog[] {
  const statuses = new Map<number, NodeStatus>()
  const replicas = new Map<string, ReplicaStatus>()
  const sampled = new Map<string, Sighting[]>()
  for (const { atMs, nodes } of samples) {
    for (const { id, status } of nodes) {
      if (status !== null) statuses.set(id, status)
      for (const replica of status?.replicas ?? []) {
        const name = `${replica.topicId} ${replica.key}`
        const sightings = sampled.get(name) ?? []
        const end = replica.logEndOffset
        if (end > (sightings.at(-1)?.end ?? 0)) sightings.push({ atMs, start: 0, end })
        sampled.set(name, sightings)
        replicas.set(`${id} ${name}`, replica)
      }
    }
  }

  const endMs = samples.at(-1)?.atMs ?? startMs
  const running = new Set(samples.at(-1)?.nodes.flatMap(({ id, status }) => (status ? id : [])))
  const attempts = Map.groupBy(
    history.produces.attempts().filter(({ request }) => request.arrivedMs <= endMs),
    ({ batch }) => `${batch.topicId} ${topicPartitionKey(batch.topic, batch.partition)}`,
  )
  const [latest] = [...statuses.values()].sort((a, b) => b.metadata.offset - a.metadata.offset)

  return (latest?.metadata.topics ?? []).flatMap(({ name: topic, id: topicId, partitions }) =>
    partitions.flatMap(({ partition, leader, replicas: brokers }): TracedLog | [] => {
      const id = topicPartitionKey(topic, partition)
      const name = `${topicId} ${id}`
      const endOn = (broker: number): number => replicas.get(`${broker} ${name}`)?.logEndOffset ?? 0
      const broker = leader >= 0 ? leader : brokers.reduce((a, b) => (endOn(b) > endOn(a) ? b : a))

      // A broker that is down may have appended records after its last sample.
      const appends = (attempts.get(name) ?? []).flatMap(appendOf)
      const end = Math.max(endOn(broker), running.has(broker) ? 0 : (appends.at(-1)?.end ?? 0))
      const start = replicas.get(`${broker} ${name}`)?.logStartOffset ?? 0

      const timeOf = (offset: number): number => {
        const has = (each: Sighting): boolean => each.start <= offset && offset < each.end
        return ((appends.findLast(has) ?? sampled.get(name)?.find(has))?.atMs ?? endMs) - startMs
      }
      return start < end ? { id, topic, partition, broker, start, end, timeOf } : []
    }),
  )
}

/** The offsets that a batch added to its log. A rejected or deduplicated batch added none. */
export function appendOf({ request, index, batch }: Attempt): readonly Sighting[] {
  const start = request.appended?.[index]?.offset
  const position = request.positions?.[index]
  if (position === undefined || start === undefined || start < position.endOffset) return []
  return [{ atMs: position.atMs, start, end: start + batch.records }]
}
