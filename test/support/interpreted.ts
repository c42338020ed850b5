// Interprets messages as they are after a round trip through one version of their API.
import { interpretRequest } from '../../failures/history/interpreter/requests.ts'
import { interpretResponse } from '../../failures/history/interpreter/responses.ts'
import { apiByKey } from '../../src/wire/messages/lookup.ts'
import { writeBatch } from '../../src/wire/record-batch.ts'
import { requestedTopics } from '../../src/wire/requested-topics.ts'
import { decodeFromBuffer, encodeToBuffer } from '../../src/wire/schema.ts'

export const APIS = Array.from({ length: 200 }, (_, key) => apiByKey(key) ?? []).flat()
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAABw'
export const RECORDS = writeBatch({
  timestampMs: 0,
  records: ['a', 'b', 'c'].map((value) => ({ key: null, value: Buffer.from(value) })),
})

const nameOf = (id: string) => (id === TOPIC_ID ? 't' : '')

/** The partitions of the topic `t` and the group `g`, under the field names of every API. */
export function bodyOf(...entries: object[]) {
  const partitions = entries.map((entry, index) => ({
    index,
    partition: index,
    partitionIndex: index,
    ...entry,
  }))
  const lists = { partitions, partitionData: partitions, partitionResponses: partitions }
  const topics = [{ name: 't', topic: 't', topicId: TOPIC_ID, ...lists }]
  return { groupId: 'g', topics, topicData: topics, responses: topics }
}

export function interpret(api: string, version: number, sent: object, received: object = {}) {
  const schemas = APIS.find(({ name }) => name === api)!
  const roundTrip = (schema: typeof schemas.request, value: object) =>
    decodeFromBuffer(schema, version, encodeToBuffer(schema, version, value)) as object

  const body = roundTrip(schemas.request, sent)
  const topics = requestedTopics(schemas.request, body).map((topic) => ({
    ...topic,
    name: topic.name || nameOf(topic.id),
  }))
  const request = interpretRequest({ api, body, topics }, nameOf)
  return { request, facts: interpretResponse(request, roundTrip(schemas.response, received)) }
}
