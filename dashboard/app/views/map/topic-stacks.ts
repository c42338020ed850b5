// A CDC connector may write hundreds of topics, which would push all other nodes off the screen.
import { formatCount } from '../../format.ts'
import type { Edge, TopicNode } from './graph.ts'
import { statusOf } from './labels.ts'

const MIN_STACKED_TOPICS = 6

/** Merges the topics that have the same connections and the same health into one node. */
export function stackTopics(edges: readonly Edge[]): readonly Edge[] {
  const byTopic = Map.groupBy(edges, ({ topic }) => topic)
  const alike = Map.groupBy(byTopic, ([topic, own]) => stackKeyOf(topic, own))

  return [...alike.values()].flatMap((entries) => {
    const own = entries.flatMap(([, each]) => each)
    return entries.length < MIN_STACKED_TOPICS ? own : createStack(own).edges
  })
}

function stackKeyOf(topic: TopicNode, edges: readonly Edge[]): string {
  if (topic.errors.length > 0) return topic.id
  return JSON.stringify([statusOf(topic).tone, edges.map(connectionOf).sort()])
}

function connectionOf({ kind, service }: Edge): string {
  return `${kind} ${service.id}`
}

function createStack(edges: readonly Edge[]): TopicNode {
  const topics = [...new Set(edges.map(({ topic }) => topic))]
  const stack: TopicNode = {
    kind: 'topic',
    id: `stack:${topics[0]?.name}`,
    name: formatCount(topics.length, 'topic'),
    isInternal: false,
    partitions: topics.flatMap(({ partitions }) => partitions),
    edges: [],
    errors: [],
    stackedEdges: edges,
  }

  for (const [connection, parallel] of Map.groupBy(edges, connectionOf)) {
    stack.edges.push({
      ...parallel.reduce(addEdges),
      id: `${stack.id} ${connection}`,
      topic: stack,
    })
  }
  return stack
}

function addEdges(a: Edge, b: Edge): Edge {
  return {
    ...a,
    rate: addKnown(a.rate, b.rate),
    isRateShared: a.isRateShared || b.isRateShared,
    records: addExact(a.records, b.records),
    isActive: a.isActive || b.isActive,
    lastRecordMs: Math.max(a.lastRecordMs, b.lastRecordMs),
    lag: addKnown(a.lag, b.lag),
    isLagPartial: a.isLagPartial || b.isLagPartial || (a.lag === null) !== (b.lag === null),
    uncommitted: addExact(a.uncommitted, b.uncommitted),
    isCommitOverdue: a.isCommitOverdue || b.isCommitOverdue,
  }
}

function addExact(a: number | null, b: number | null): number | null {
  return a === null || b === null ? null : a + b
}

function addKnown(a: number | null, b: number | null): number | null {
  return a === null ? b : a + (b ?? 0)
}
