import { isArray, type Field } from './field.ts'
import {
  isRequestedTopics,
  layoutOf,
  listOf,
  readTopic,
  type RequestedTopic,
  type Struct,
} from './topic-layout.ts'

type Collect = (value: Struct, into: RequestedTopic[]) => void

const NOTHING: Collect = () => undefined

const compiled = new WeakMap<object, Collect>()

/** Returns the topics named by a decoded request or by a struct within it. */
export function requestedTopics(schema: Pick<Field, 'fields'>, request: unknown): RequestedTopic[] {
  let collect = compiled.get(schema)
  if (collect === undefined) {
    collect = collector(schema.fields)
    compiled.set(schema, collect)
  }
  const topics: RequestedTopic[] = []
  collect(request as Struct, topics)
  return topics
}

export function canNameTopics(schema: Pick<Field, 'fields'>): boolean {
  return collector(schema.fields) !== NOTHING
}

/** Topics can be nested in groups, transactions, markers or log directories. */
function collector(fields: readonly Field[] = []): Collect {
  const lists = fields.filter(isArray).flatMap((field) => {
    const each = isRequestedTopics(field) ? topicCollector(field) : collector(field.fields)
    return each === NOTHING ? [] : [{ field, each }]
  })
  if (lists.length === 0) return NOTHING
  return (value, into) => {
    for (const { field, each } of lists) {
      for (const element of listOf(value, field)) each(element, into)
    }
  }
}

function topicCollector(field: Field): Collect {
  const layout = layoutOf(field)
  return (element, into) => {
    const topic = readTopic(layout, element)
    if (topic !== null) into.push(topic)
  }
}
