import { ZERO_UUID } from '../base/uuid.ts'
import { isArray, type Field } from './field.ts'

export type Struct = Readonly<Record<string, unknown>>

/** The fields of a topic entry that hold its name, ID and partitions. */
export interface TopicLayout {
  readonly name: Field | undefined
  readonly id: Field | undefined
  readonly partitions: Field | undefined
  /** Undefined if the partitions are bare numbers. */
  readonly partitionIndex: Field | undefined
}

/** A topic that a message names, with the partitions that it lists. */
export interface RequestedTopic {
  /** Empty if only the ID is given. */
  readonly name: string
  /** Empty if only the name is given. */
  readonly id: string
  /** Empty if the message applies to the entire topic. */
  readonly partitions: readonly number[]
}

/** The `resourceType` of a topic in the config APIs. */
export const TOPIC_RESOURCE = 2

const NAMES = new Set(['name', 'topic', 'topicName', 'resourceName'])
const PARTITIONS = /^(partition|resultsByPartition)/
const INDEXES = new Set(['partition', 'partitionIndex', 'index', 'partitionId'])

export function layoutOf({ fields = [] }: Field): TopicLayout {
  const partitions = fields.find((field) => isArray(field) && PARTITIONS.test(field.name))
  return {
    name: fields.find(({ name }) => NAMES.has(name)),
    id: fields.find(({ name }) => name === 'topicId'),
    partitions,
    partitionIndex: partitions?.fields?.find(({ name }) => INDEXES.has(name)),
  }
}

/** Whether a field of a request lists its topics. Forgotten topics do not count. */
export function isRequestedTopics(field: Field): boolean {
  return isArray(field) && /^(?!forgotten).*topic|^resources$/i.test(field.name)
}

/** Reads a topic entry. Returns null for a config resource that is not a topic. */
export function readTopic(layout: TopicLayout, element: unknown): RequestedTopic | null {
  if (typeof element === 'string') return { name: element, id: '', partitions: [] }
  const topic = element as Struct
  if ((topic['resourceType'] ?? TOPIC_RESOURCE) !== TOPIC_RESOURCE) return null
  const id = (topic['topicId'] ?? '') as string
  return {
    name: ((layout.name && topic[layout.name.name]) ?? '') as string,
    id: id === ZERO_UUID ? '' : id,
    partitions: listOf(topic, layout.partitions).map((each) => readPartition(layout, each)),
  }
}

export function readPartition({ partitionIndex }: TopicLayout, element: unknown): number {
  return (
    partitionIndex === undefined ? element : (element as Struct)[partitionIndex.name]
  ) as number
}

/** The elements of a list field; none if it is absent or null. */
export function listOf(struct: Struct, field: Field | undefined): readonly Struct[] {
  return ((field && struct[field.name]) ?? []) as readonly Struct[]
}
