// The inputs that Confluent's Elasticsearch sink was run on. "{name}" stands for the topic of a
// case, and "{url}" for the server.
import { readFileSync } from 'node:fs'
import { RecordedConnector, type RecordedCase } from '../support/recorded-connector.ts'

export interface Fault {
  readonly status: number
  readonly times: number
  /** Default: POST, which only bulk requests use. */
  readonly method?: string
  /** Smaller bulk requests succeed. */
  readonly minItems?: number
  /** If set, the request succeeds, and each item has the status and this type of error. */
  readonly itemError?: string
}

export interface SearchCase extends RecordedCase {
  readonly settings: Readonly<Record<string, string>>
  readonly records: readonly {
    readonly key: string | null
    readonly value: string | null
    readonly headers?: Readonly<Record<string, string>>
  }[]
  /** PUT requests that prepare the server. */
  readonly setup?: readonly (readonly [path: string, body: object])[]
  readonly fault?: Fault
  /** Recorded on OpenSearch, because the Elasticsearch node had no module for data streams. */
  readonly server?: 'opensearch'
}

export const CASES = readFileSync(new URL('recorded-inputs.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as SearchCase)

export const recorded = new RecordedConnector(
  new URL('recorded-results.jsonl', import.meta.url),
  'KAFKETTE_ELASTICSEARCH_PLUGIN_PATH',
)

export const TIMESTAMP_MS = 1_700_000_000_000

const DEFAULTS = {
  'connector.class': 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  topics: '{name}',
  'connection.url': '{url}',
  'read.timeout.ms': '60000',
  'retry.backoff.ms': '1',
  'linger.ms': '100',
  // The Java connector's concurrent requests can overtake each other.
  'max.in.flight.requests': '1',
  'schema.ignore': 'true',
  'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
  'errors.deadletterqueue.topic.replication.factor': '1',
  'errors.deadletterqueue.context.headers.enable': 'true',
}

/** The results of these depend on the server, the worker or the connection settings. */
const BEYOND_PREVIEW =
  /^(?:setting-|order-|resource-|router-date-math|numbers-upsert|types-upsert|defaults|key-long|key-types|version-order)/

/** The other cases are replayed through the preview in a unit test, which is much faster. */
export function needsServer({ name, setup, fault }: SearchCase): boolean {
  return setup !== undefined || fault !== undefined || BEYOND_PREVIEW.test(name)
}

/** Adds the default settings and fills in the placeholders. No topic contains another's name. */
export function resolveCase(given: SearchCase, url: string): SearchCase {
  const text = JSON.stringify({
    ...given,
    name: '{name}',
    settings: { ...DEFAULTS, ...given.settings },
  })
  return JSON.parse(
    text.replaceAll('{name}', `in_${given.name}_t`).replaceAll('{url}', url),
  ) as SearchCase
}
