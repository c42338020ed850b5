import { isInternalTopic } from '../../../broker/index.ts'
import { selectSchema } from '../../../platform/registry/client/schema-selection.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { withBrokerStates } from '../../../fixture/brokers/broker-states.ts'
import type { RecordDecoder } from '../../../platform/history/records/record-decoder.ts'
import type { Cluster } from '../../../fixture/cluster/cluster.ts'
import { chargeConsumer } from '../../../fixture/control/cluster-cost.ts'
import { route, type RequestContext, type Route } from '../../../fixture/control/route.ts'
import { BOOLEAN, NUMBER, objectSchema, optional, STRING } from '../../../fixture/control/schema.ts'
import type { PayloadInput, RecordPage, RecordQuery } from '../../model/records.ts'
import { browseRecords, readFullRecord } from './record-browser.ts'
import { MAX_FETCH_BYTES, TopicReader } from './topic-reader.ts'

const QUERY = {
  topic: STRING,
  partition: optional(NUMBER),
  offset: optional(NUMBER),
  timestampMs: optional(NUMBER),
  after: optional(STRING),
  before: optional(STRING),
  since: optional(STRING),
  search: optional(STRING),
  searchIn: optional(STRING),
  key: optional(STRING),
  committedOnly: optional(BOOLEAN),
  transactions: optional(BOOLEAN),
}

const PAYLOAD = optional({
  ...objectSchema({
    text: STRING,
    isHex: optional(BOOLEAN),
    subject: optional(STRING),
    version: optional(NUMBER),
    schemaId: optional(NUMBER),
    message: optional(STRING),
  }),
  type: 'object',
})
const HEADERS = optional({ type: 'array', items: objectSchema({ name: STRING, value: PAYLOAD }) })

export const RECORD_ROUTES: readonly Route[] = [
  route('GET /records', 'Reads one page of records.', QUERY, readPage),
  route(
    'POST /records/query',
    'Like GET /records, for positions that do not fit in a URL.',
    QUERY,
    readPage,
  ),
  route(
    'GET /record',
    'Reads one record in full.',
    { topic: STRING, partition: NUMBER, offset: NUMBER },
    async (context, query) => {
      const reader = await openReader(context, query.topic)
      const decoder = decoderOf(context.k, query.topic)
      return { record: await readFullRecord(reader, decoder, query, context.memory) }
    },
  ),
  route(
    'POST /records',
    'Serializes and produces one record. Without a value, it is a tombstone.',
    { topic: STRING, partition: optional(NUMBER), key: PAYLOAD, value: PAYLOAD, headers: HEADERS },
    async ({ k }, { topic, partition, ...input }) => {
      const key = await encode(k, 'key', input.key)
      const value = await encode(k, 'value', input.value)
      const headers: { key: string; value: Buffer | string | null }[] = []
      for (const header of (input.headers ?? []) as readonly { name: string; value?: object }[]) {
        headers.push({
          key: header.name,
          value: await encode(k, `header "${header.name}"`, header.value),
        })
      }

      return k.produce(topic, [{ key, value, headers, partition }])
    },
  ),
]

async function readPage(context: RequestContext, query: RecordQuery): Promise<RecordPage> {
  const reader = await openReader(context, query.topic)
  return browseRecords(reader, decoderOf(context.k, query.topic), query)
}

async function openReader(
  { k, memory, signal }: RequestContext,
  name: string,
): Promise<TopicReader> {
  const client = await k.components.client.open()
  const topic = await withBrokerStates(k.components.fleet, () => client.find(name))

  await chargeConsumer(memory, topic)
  memory.charge(MAX_FETCH_BYTES, {
    subject: `Reading topic "${name}"`,
    remedy: 'use a Kafka client',
  })
  return new TopicReader(client.admin, topic, signal)
}

function decoderOf(k: Cluster, topic: string): RecordDecoder | null {
  // The coordinators' records start with a version number, which looks like a schema ID.
  return isInternalTopic(topic) ? null : (k.components.registry?.decoder(topic) ?? null)
}

async function encode(
  k: Cluster,
  part: string,
  input: object | undefined,
): Promise<Buffer | string | null> {
  if (input === undefined) return null
  const {
    text,
    isHex = false,
    subject,
    version = 'latest',
    schemaId,
    message,
  } = input as PayloadInput
  if (subject === undefined ? schemaId !== undefined : isHex) {
    throw new ConfigError(`The ${part} needs a "subject" with "schemaId", and none with "isHex"`)
  }
  if (subject === undefined) return isHex ? parseHex(part, text) : text

  const selector = schemaId === undefined ? ({ version } as const) : { id: schemaId }
  const { prefix, parsed } = await selectSchema(k.registry.components.client, subject, selector)
  try {
    return Buffer.concat([prefix, parsed.encodeJson(text, { message })])
  } catch (error) {
    const schema =
      schemaId === undefined ? `subject "${subject}", version ${version}` : `schema ${schemaId}`
    throw new ConfigError(`The ${part} does not match ${schema}: ${messageOf(error)}`)
  }
}

function parseHex(part: string, text: string): Buffer {
  const digits = text.replaceAll(/^\s*0x|\s+/g, '')
  if (digits.length % 2 === 0 && !/[^\da-f]/i.test(digits)) return Buffer.from(digits, 'hex')
  throw new ConfigError(`The ${part} must consist of pairs of hexadecimal digits, such as "00 ff"`)
}
