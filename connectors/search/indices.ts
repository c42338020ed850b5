import {
  ConnectError,
  Decimal,
  DECIMAL_NAME,
  decimalText,
  exactMsOf,
  Instant,
  javaText,
  logicalTypeOf,
  rejectDifference,
  warnOnce,
  type PluginContext,
  type Schema,
} from '../../connect/api/index.ts'
import { quoted } from '../../connect/converters/index.ts'
import { alreadyExists, parseBody, type SearchClient } from './search-client.ts'
import { followsConfluent, type SearchSinkOptions } from './sink-options.ts'

const FIELD_TYPES = {
  BOOLEAN: 'boolean',
  INT8: 'byte',
  INT16: 'short',
  INT32: 'integer',
  INT64: 'long',
  FLOAT32: 'float',
  FLOAT64: 'double',
} as const

export const LEADING_TOMBSTONE =
  "A tombstone may be the first record for an index without a mapping here, but that fails the task of Confluent's Elasticsearch sink. Set schema.ignore=true, or create the mapping first"
export const INDIRECT_MAPPING =
  "A record without a schema uses the mapping behind an alias or a data stream here, but fails the task of Confluent's Elasticsearch sink. Set schema.ignore=true"
const OTHER_PRODUCT =
  "The server is OpenSearch, which works here, but Confluent's Elasticsearch sink accepts only Elasticsearch"

/** The index operations of a server, or of the stub that a preview uses. */
export interface Indices {
  ensureIndex(name: string): void | Promise<void>
  /** Called if the first record, which should give the mapping, has no value and no schema. */
  checkLeadingTombstone(name: string): void | Promise<void>
  ensureMapping(name: string, schema: Schema | null): void | Promise<void>
}

/** Creates indices, data streams and mappings. Names must have passed `indexNameProblem`. */
export class IndexAdmin implements Indices {
  readonly #client: SearchClient
  readonly #options: SearchSinkOptions
  readonly #context: PluginContext

  constructor(client: SearchClient, options: SearchSinkOptions, context: PluginContext) {
    this.#context = context
    this.#client = client
    this.#options = options
  }

  /** Rejects if the login fails or a resource that must exist is missing. */
  async checkCluster(): Promise<void> {
    const { product, existingResources, requiresAliases } = this.#options
    // The status is not checked, because a user who may only write gets 403.
    const about = parseBody(await this.#client.request('GET', '/'))
    const version = about?.version as { distribution?: string } | undefined
    // This is only a warning, because tests often use OpenSearch in place of Elasticsearch.
    if (version?.distribution === 'opensearch' && followsConfluent(this.#options, this.#context)) {
      warnOnce(this.#context, OTHER_PRODUCT)
    }

    for (const [topic, name] of existingResources ?? []) {
      if (!(await this.#exists('', name))) {
        throw new ConnectError(
          `Topic ${topic} is mapped to "${name}", but ${product} has no such index, alias or data stream`,
        )
      }
      if (requiresAliases && !(await this.#exists('/_alias', name))) {
        rejectDifference(
          this.#context,
          `"${name}" is not an alias. That works here, but Confluent's Elasticsearch sink rejects it. Correct external.resource.usage`,
        )
      }
    }
  }

  async ensureIndex(name: string): Promise<void> {
    const { existingResources, dataStream } = this.#options
    if (existingResources !== null || (await this.#exists('', name))) return
    if (dataStream === null) return await this.#create('index', '', name)
    const template = dataStream.templateOf?.(name)
    if (template !== undefined && !(await this.#exists('/_index_template', template.name))) {
      const body = JSON.stringify(template.body)
      await this.#create('index template', '/_index_template', template.name, body)
    }
    await this.#create('data stream', '/_data_stream', name)
  }

  async checkLeadingTombstone(name: string): Promise<void> {
    const mapped = await this.#mappedIndices(name)
    if (!mapped.includes(name)) rejectDifference(this.#context, LEADING_TOMBSTONE)
  }

  /** Leaves an index with a mapping alone. An alias or a data stream always gets the mapping. */
  async ensureMapping(name: string, schema: Schema | null): Promise<void> {
    const mapped = await this.#mappedIndices(name)
    if (mapped.includes(name)) return

    if (schema === null) {
      if (mapped.length === 0) throw new ConnectError(missingSchemaProblem(name))
      if (this.#options.product === 'Elasticsearch') {
        rejectDifference(this.#context, INDIRECT_MAPPING)
      }
      return
    }

    const path = `/${encodeURIComponent(name)}/_mapping`
    const response = await this.#client.request('PUT', path, mappingOf(schema))
    if (response.status === 200) return
    throw this.#client.rejection(`create the mapping of "${name}"`, response)
  }

  /** The indices behind a name that have a mapping. */
  async #mappedIndices(name: string): Promise<readonly string[]> {
    const response = await this.#client.request('GET', `/${encodeURIComponent(name)}/_mapping`)
    if (response.status !== 200) {
      throw this.#client.rejection(`get the mapping of "${name}"`, response)
    }

    const indices = (parseBody(response) ?? {}) as Record<string, { mappings?: object } | undefined>
    return Object.keys(indices).filter(
      (index) => Object.keys(indices[index]?.mappings ?? {}).length > 0,
    )
  }

  async #exists(api: string, name: string): Promise<boolean> {
    const response = await this.#client.request('HEAD', `${api}/${encodeURIComponent(name)}`)
    if (response.status === 200 || response.status === 404) return response.status === 200
    throw this.#client.rejection(`check whether "${name}" exists`, response)
  }

  async #create(kind: string, api: string, name: string, body?: string): Promise<void> {
    const response = await this.#client.request('PUT', `${api}/${encodeURIComponent(name)}`, body)
    // Another task may have created it first.
    if (response.status === 200 || alreadyExists(response)) return
    throw this.#client.rejection(`create the ${kind} "${name}"`, response)
  }
}

export function missingSchemaProblem(index: string): string {
  return `Cannot infer the mapping of "${index}" from a record without a schema. Set schema.ignore=true, or create the mapping first.`
}

export function mappingOf(schema: Schema): string {
  if (schema.name === DECIMAL_NAME) return fieldMapping('double', schema)
  if (logicalTypeOf(schema) !== null) return fieldMapping('date', schema)
  switch (schema.type) {
    case 'ARRAY':
      return mappingOf(schema.valueSchema)
    case 'MAP':
      return `{"properties":{"key":${mappingOf(schema.keySchema)},"value":${mappingOf(schema.valueSchema)}}}`
    case 'STRUCT': {
      const fields = schema.fields.map((each) => `${quoted(each.name)}:${mappingOf(each.schema)}`)
      return `{"properties":{${fields.join(',')}}}`
    }
    case 'STRING':
      return '{"type":"text","fields":{"keyword":{"type":"keyword","ignore_above":256}}}'
    case 'BYTES':
      return '{"type":"binary"}'
    default:
      return fieldMapping(FIELD_TYPES[schema.type], schema)
  }
}

function fieldMapping(type: string, schema: Schema): string {
  const value = schema.defaultValue
  let text: string | null = null
  if (value instanceof Decimal) text = decimalText(value)
  else if (value instanceof Instant) text = String(exactMsOf(value))
  else if (typeof value === 'bigint' || typeof value === 'boolean') text = String(value)
  else if (typeof value === 'number' && Number.isFinite(value)) text = javaText(value, schema)
  return text === null ? `{"type":"${type}"}` : `{"type":"${type}","null_value":${text}}`
}
