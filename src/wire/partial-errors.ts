// Fails selected topics or partitions of a request, for any API whose response has an error code
// per topic or partition. The message schemas determine where the codes go.
import { requestedTopics } from './requested-topics.ts'
import { ERROR_CODE, hasErrorCode } from './error-response.ts'
import { isArray, isInVersions, type Field } from './field.ts'
import {
  isRequestedTopics,
  layoutOf,
  listOf,
  readPartition,
  readTopic,
  TOPIC_RESOURCE,
  type RequestedTopic,
  type Struct,
} from './topic-layout.ts'

/** Returns the error code for a partition (null: the entire topic), or undefined for no error. */
export type ErrorFor = (topic: RequestedTopic, partition: number | null) => number | undefined

type Schema = Pick<Field, 'fields'>

/** The fields that identify a group, transaction, marker or directory that contains topics. */
const OWNER_KEYS = new Set(['groupId', 'transactionalId', 'producerId', 'id'])
/** Kafka reports these as -1 with an error. */
const UNKNOWN_ON_ERROR = /(offset|watermark)$/i

/** Whether a response has an error code for each topic or partition. */
export function hasTopicResults({ fields = [] }: Schema): boolean {
  return fields.some((field) => isTopicResults(field) || (isArray(field) && hasTopicResults(field)))
}

/** A copy of a request without the topics and partitions that fail. */
export function withoutFailed(
  { fields = [] }: Schema,
  request: Struct,
  errorFor: ErrorFor,
): Struct {
  const rest = { ...request }
  for (const field of fields) {
    if (!isArray(field) || request[field.name] === null) continue
    const elements = listOf(request, field)
    if (isRequestedTopics(field)) rest[field.name] = remainingTopics(field, elements, errorFor)
    else if (field.fields !== undefined) {
      rest[field.name] = elements.map((element) => withoutFailed(field, element, errorFor))
    }
  }
  return rest
}

function remainingTopics(field: Field, topics: readonly Struct[], errorFor: ErrorFor): Struct[] {
  const layout = layoutOf(field)
  return topics.flatMap((element) => {
    const topic = readTopic(layout, element)
    if (topic === null) return [element]
    if (errorFor(topic, null) !== undefined) return []
    if (layout.partitions === undefined) return [element]
    const partitions = listOf(element, layout.partitions).filter(
      (each) => errorFor(topic, readPartition(layout, each)) === undefined,
    )
    return partitions.length === 0 ? [] : [{ ...element, [layout.partitions.name]: partitions }]
  })
}

/** Adds error entries to a response, replacing any results it has for the parts that fail. */
export class ErrorMerger {
  readonly #version: number
  readonly #errorFor: ErrorFor

  constructor(version: number, errorFor: ErrorFor) {
    this.#version = version
    this.#errorFor = errorFor
  }

  /** `request` is the original request, which determines the order of topics and partitions. */
  merge(schema: { request: Schema; response: Schema }, request: Struct, response: Struct): Struct {
    const merged = { ...response }
    for (const field of this.#fieldsOf(schema.response).filter(isArray)) {
      const results = listOf(response, field)
      if (isTopicResults(field)) {
        merged[field.name] = this.#topics(field, requestedTopics(schema.request, request), results)
      } else if (hasTopicResults(field)) {
        const key = field.fields?.find(({ name }) => OWNER_KEYS.has(name))?.name ?? ''
        const owners = schema.request.fields?.find((each) =>
          each.fields?.some(({ name }) => name === key),
        )
        merged[field.name] = listOf(request, owners).map((owner) => {
          const result = results.find((each) => each[key] === owner[key]) ?? { [key]: owner[key] }
          return this.merge({ request: owners ?? {}, response: field }, owner, result)
        })
      }
    }
    return merged
  }

  #topics(
    field: Field,
    requested: readonly RequestedTopic[],
    results: readonly Struct[],
  ): Struct[] {
    const layout = layoutOf(field)
    const others = new Set(results)
    const byTopic = Map.groupBy(requested, ({ name, id }) => name || id)
    const merged = [...byTopic.values()].flatMap((mentions): Struct[] => {
      const { name = '', id = '' } = mentions[0] ?? {}
      const topic = { name, id, partitions: mentions.flatMap(({ partitions }) => partitions) }
      const own = results.filter((each) => {
        const found = readTopic(layout, each)
        return name === '' ? found?.id === id : found?.name === name
      })
      for (const each of own) others.delete(each)
      const failed = this.#topic(field, topic, own)
      return failed === null ? own : [failed]
    })
    return [...merged, ...others]
  }

  /** Returns null if neither the topic nor any of its partitions fails. */
  #topic(field: Field, topic: RequestedTopic, results: readonly Struct[]): Struct | null {
    const layout = layoutOf(field)
    const { partitions, partitionIndex } = layout
    const identity = {
      resourceType: TOPIC_RESOURCE,
      ...(topic.id !== '' && { topicId: topic.id }),
      ...(layout.name !== undefined && { [layout.name.name]: topic.name }),
    }
    const topicCode = this.#errorFor(topic, null)
    const hasOwnCode = field.fields?.some(({ name }) => ERROR_CODE.test(name)) === true
    if (topicCode !== undefined && hasOwnCode)
      return { ...identity, ...this.#error(field, topicCode) }
    if (partitions === undefined || partitionIndex === undefined) return null
    const real = new Map(
      results
        .flatMap((each) => listOf(each, partitions))
        .map((each) => [readPartition(layout, each), each]),
    )
    const indexes = [...new Set([...topic.partitions, ...real.keys()])]
    if (indexes.every((index) => this.#errorFor(topic, index) === undefined)) return null
    const entries = indexes.flatMap((index) => {
      const code = this.#errorFor(topic, index)
      if (code === undefined) return real.get(index) ?? []
      // Metadata still lists the replicas of a partition that has an error.
      const kept = hasOwnCode ? { ...real.get(index), leaderId: -1 } : {}
      return { ...kept, [partitionIndex.name]: index, ...this.#error(partitions, code) }
    })
    return { ...identity, ...results[0], [partitions.name]: entries }
  }

  #error(list: Field, code: number): Struct {
    const entry: Record<string, number> = {}
    for (const { name, type } of this.#fieldsOf(list)) {
      if (ERROR_CODE.test(name)) entry[name] = code
      else if (type === 'int64' && UNKNOWN_ON_ERROR.test(name)) entry[name] = -1
    }
    return entry
  }

  #fieldsOf({ fields = [] }: Schema): readonly Field[] {
    return fields.filter(
      ({ versions }) => versions === undefined || isInVersions(versions, this.#version),
    )
  }
}

function isTopicResults(field: Field): boolean {
  const { name, id } = layoutOf(field)
  return isArray(field) && (name ?? id) !== undefined && hasErrorCode(field)
}
