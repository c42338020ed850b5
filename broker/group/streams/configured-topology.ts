import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { GroupError } from '../modern/group-error.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import { PartitionCounts } from './partition-counts.ts'
import {
  inputTopicsOf,
  sortedSubtopologies,
  type TopologyTopic,
  type Subtopology,
  type Topology,
} from './topology.ts'

/** A subtopology whose internal topics all have a partition count. */
export interface ConfiguredSubtopology extends Subtopology {
  readonly taskCount: number
}

/** A topology checked against the cluster's topics. */
export interface ConfiguredTopology {
  /** The hash of the topic metadata that was used. */
  readonly metadataHash: bigint
  /** Why tasks cannot be assigned, or null if the topology is ready. */
  readonly problem: Status | null
  /** Sorted by ID. Empty unless the topology is ready. */
  readonly subtopologies: readonly ConfiguredSubtopology[]
  /** The internal topics to create. */
  readonly missingTopics: readonly TopologyTopic[]
}

/** The conditions that a StreamsGroupHeartbeat response reports without failing. */
export const StatusCode = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const

export interface Status {
  readonly statusCode: (typeof StatusCode)[keyof typeof StatusCode]
  readonly statusDetail: string
}

/** How many topics a status names. */
export const LISTED_TOPICS = 3

/** Returns an error if no set of topics could make the topology ready. */
export function configureTopology(
  topology: Topology,
  topics: TopicDirectory,
  metadataHash: bigint,
): ConfiguredTopology | GroupError {
  const notReady = (
    statusCode: Status['statusCode'],
    statusDetail: string,
    missingTopics: readonly TopologyTopic[] = [],
  ): ConfiguredTopology => {
    return { metadataHash, problem: { statusCode, statusDetail }, subtopologies: [], missingTopics }
  }
  const isMissing = (name: string): boolean => topics.byName(name) === null
  const declared = sortedSubtopologies(topology)
  const sources = declared.flatMap(({ sourceTopics }) => sourceTopics.filter(isMissing))
  if (sources.length > 0) {
    const detail = `Source topics ${summarize(sources)} are missing.`
    return notReady(StatusCode.MISSING_SOURCE_TOPICS, detail)
  }
  const counts = new PartitionCounts(declared, topics)
  const error = counts.derive() ?? validateInputs(declared)
  if (error !== null) return error
  const misaligned = counts.copartition()
  const subtopologies = declared.map((subtopology) => withCounts(subtopology, counts))
  const internal = internalTopicsOf(subtopologies)
  const mismatch = misaligned ?? findMismatch(internal, topics)
  if (mismatch !== null) return notReady(StatusCode.INCORRECTLY_PARTITIONED_TOPICS, mismatch)
  const missing = internal.filter(({ name }) => isMissing(name))
  if (missing.length === 0) return { metadataHash, problem: null, subtopologies, missingTopics: [] }
  const detail = `Internal topics are missing: ${summarize(missing.map(({ name }) => name))}`
  return notReady(StatusCode.MISSING_INTERNAL_TOPICS, detail, missing)
}

function validateInputs(subtopologies: readonly Subtopology[]): GroupError | null {
  const without = subtopologies.find((each) => inputTopicsOf(each).length === 0)
  if (without === undefined) return null
  const message = `No source topics found for subtopology ${without.subtopologyId}`
  return new GroupError(ErrorCode.STREAMS_INVALID_TOPOLOGY, message)
}

/** A changelog topic has one partition for each task. */
function withCounts(subtopology: Subtopology, counts: PartitionCounts): ConfiguredSubtopology {
  const taskCount = counts.taskCount(subtopology)
  return {
    ...subtopology,
    taskCount,
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map((topic) => ({
      ...topic,
      partitions: topic.partitions === 0 ? counts.expected(topic.name) : topic.partitions,
    })),
    stateChangelogTopics: subtopology.stateChangelogTopics.map((topic) => ({
      ...topic,
      partitions: taskCount,
    })),
  }
}

function internalTopicsOf(subtopologies: readonly Subtopology[]): readonly TopologyTopic[] {
  const all = subtopologies.flatMap((each) => [
    ...each.repartitionSourceTopics,
    ...each.stateChangelogTopics,
  ])
  return [...new Map(all.map((topic) => [topic.name, topic])).values()]
}

function findMismatch(internal: readonly TopologyTopic[], topics: TopicDirectory): string | null {
  for (const { name, partitions } of internal) {
    const found = topics.byName(name)?.partitionCount ?? partitions
    if (found === partitions) continue
    return `Existing topic ${name} has different number of partitions: expected ${partitions}, found ${found}`
  }
  return null
}

function summarize(topics: readonly string[]): string {
  const names = [...new Set(topics)].sort()
  const rest = names.length - LISTED_TOPICS
  const listed = names.slice(0, LISTED_TOPICS).join(', ')
  return rest > 0 ? `${listed} and ${rest} additional topics` : listed
}
