import { decimalText } from '../../api/data/java-text.ts'
import { Decimal, DECIMAL_NAME, exactMsOf, Instant, logicalTypeOf } from '../../api/data/logical.ts'
import type { Schema } from '../../api/data/schema.ts'
import { ConnectError } from '../../api/errors.ts'
import { quoted } from '../../converters/json-writer.ts'
import { parseBody, type SearchClient, type ServerError } from './search-client.ts'
import type { SinkOptions } from './sink-options.ts'

const FIELD_TYPES = {
  BOOLEAN: 'boolean',
  INT8: 'byte',
  INT16: 'short',
  INT32: 'integer',
  INT64: 'long',
  FLOAT32: 'float',
  FLOAT64: 'double',
} as const

/** Creates indices, data streams and mappings. Names must have passed `indexNameProblem`. */
export class IndexAdmin {
  readonly #client: SearchClient
  readonly #options: SinkOptions

  constructor(client: SearchClient, options: SinkOptions) {
    this.#client = client
    this.#options = options
  }

  /** Rejects if the login fails or a resource that must exist is missing. */
  async checkCluster(): Promise<void> {
    const { product, existingResources } = this.#options
    // The status is not checked, because a user who may only write gets 403.
    await this.#client.request('HEAD', '/')
    for (const [topic, name] of existingResources ?? []) {
      if (await this.#exists('', name)) continue
      throw new ConnectError(
        `Topic ${topic} is mapped to "${name}", but ${product} has no such index, alias or data stream`,
      )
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

  /** Leaves an index with a mapping alone. An alias or a data stream always gets the mapping. */
  async ensureMapping(name: string, schema: Schema | null): Promise<void> {
    const path = `/${encodeURIComponent(name)}/_mapping`
    const current = await this.#client.request('GET', path)
    if (current.status !== 200)
      throw this.#client.rejection(`get the mapping of "${name}"`, current)
    const indices = (parseBody(current) ?? {}) as Record<string, { mappings?: object } | undefined>
    const isMapped = (index: string): boolean =>
      Object.keys(indices[index]?.mappings ?? {}).length > 0
    if (schema === null ? Object.keys(indices).some(isMapped) : isMapped(name)) return
    if (schema === null) {
      throw new ConnectError(
        `Cannot infer the mapping of "${name}" from a record without a schema. Set schema.ignore=true, or create the mapping first.`,
      )
    }
    const response = await this.#client.request('PUT', path, mappingOf(schema))
    if (response.status === 200) return
    throw this.#client.rejection(`create the mapping of "${name}"`, response)
  }

  async #exists(api: string, name: string): Promise<boolean> {
    const response = await this.#client.request('HEAD', `${api}/${encodeURIComponent(name)}`)
    if (response.status === 200 || response.status === 404) return response.status === 200
    throw this.#client.rejection(`check whether "${name}" exists`, response)
  }

  async #create(kind: string, api: string, name: string, body?: string): Promise<void> {
    const response = await this.#client.request('PUT', `${api}/${encodeURIComponent(name)}`, body)
    const error = parseBody(response)?.error as ServerError | undefined
    // Another task may have been first.
    if (response.status === 200 || error?.type === 'resource_already_exists_exception') return
    throw this.#client.rejection(`create the ${kind} "${name}"`, response)
  }
}

function mappingOf(schema: Schema): string {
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

function fieldMapping(type: string, { defaultValue: value }: Schema): string {
  let text: string | null = null
  if (value instanceof Decimal) text = decimalText(value)
  else if (value instanceof Instant) text = String(exactMsOf(value))
  else if (typeof value === 'bigint' || typeof value === 'boolean') text = String(value)
  else if (typeof value === 'number' && Number.isFinite(value)) text = String(value)
  return text === null ? `{"type":"${type}"}` : `{"type":"${type}","null_value":${text}}`
}
