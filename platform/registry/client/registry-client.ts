import { parseSchema } from '../formats/load-format.ts'
import { resolveReferences } from '../formats/references.ts'
import type { ParsedSchema } from '../formats/schema-format.ts'
import { ConnectionError, TimeoutError } from '../../../src/base/errors.ts'
import {
  exchange,
  type ExchangeOptions,
  type HttpResponse,
} from '../../../src/real/http-exchange.ts'
import {
  MOCK_PREFIX,
  REGISTRY_PEER,
  RegistryError,
  type RegisteredSchema,
  type SchemaDefinition,
} from './registry-types.ts'

const DEFAULT_TIMEOUT_MS = 60_000
const SHOWN_CHARACTERS = 200

export interface RegistryClientOptions extends Partial<
  Pick<ExchangeOptions, 'timeoutMs' | 'tls' | 'createConnection' | 'signal'>
> {
  /** The base URLs of the instances. A request goes to the next one if an instance is down. */
  readonly urls: readonly string[]
  /** Sent with every request, for example `authorization`. */
  readonly headers?: Readonly<Record<string, string>>
}

/**
 * A client of Confluent's REST API, without caches or retries. Methods throw `RegistryError` for an
 * error response, and `ConnectionError` or `TimeoutError` if no instance responds.
 */
export class RegistryClient {
  readonly #options: RegistryClientOptions
  readonly #urls: readonly URL[]
  readonly #mockUrl: string | undefined
  /** The index of the instance that responded last. */
  #current = 0

  constructor(options: RegistryClientOptions) {
    this.#options = options
    this.#mockUrl = options.urls.find((url) => url.startsWith(MOCK_PREFIX))
    this.#urls = this.#mockUrl === undefined ? options.urls.map((url) => new URL(url)) : []
  }

  /** Returns the schema's ID. A schema that the subject already has is not added again. */
  async register(subject: string, schema: SchemaDefinition, normalize = false): Promise<number> {
    const path = `${subjectPath(subject)}/versions?normalize=${normalize}`
    return (await this.request<{ readonly id: number }>('POST', path, schema)).id
  }

  /** Finds the version of the subject that has this schema. */
  lookUp(subject: string, schema: SchemaDefinition, normalize = false): Promise<RegisteredSchema> {
    return this.request('POST', `${subjectPath(subject)}?normalize=${normalize}`, schema)
  }

  version(subject: string, version: number | 'latest'): Promise<RegisteredSchema> {
    return this.request('GET', `${subjectPath(subject)}/versions/${version}`)
  }

  /** IDs are unique within a context, which `subject` selects. */
  schema(id: number, subject?: string): Promise<SchemaDefinition> {
    const query = subject === undefined ? '' : `?subject=${encodeURIComponent(subject)}`
    return this.request('GET', `/schemas/ids/${id}${query}`)
  }

  /** Fetches a schema's references and parses it. Also throws `InvalidSchemaError`. */
  async parse(definition: SchemaDefinition, subject = ''): Promise<ParsedSchema> {
    const { schema, schemaType = 'AVRO', references = [] } = definition
    const imports = await resolveReferences(subject, references, (reference, parent) => {
      const context = reference.subject.startsWith(':.') ? '' : /^:\.[^:]*:/.exec(parent)?.[0]
      const path = subjectPath((context ?? '') + reference.subject)
      return this.request('GET', `${path}/versions/${reference.version}?deleted=true`)
    })
    return parseSchema(schemaType, schema, { imports })
  }

  /** Sends any request. `path` starts with a slash and is percent-encoded. */
  async request<Result>(method: string, path: string, body?: unknown): Promise<Result> {
    if (this.#mockUrl !== undefined) {
      const { mockRegistryAt } = await import('./mock-registry.ts')
      return (await mockRegistryAt(this.#mockUrl).request(method, path, body)) as Result
    }
    const { headers = {}, timeoutMs = DEFAULT_TIMEOUT_MS } = this.#options
    const request = { method, path, headers, body: JSON.stringify(body) }
    const first = this.#current
    let failure: unknown = new Error('No schema registry URL is configured')
    for (const [tried, url] of rotate(this.#urls, first).entries()) {
      try {
        const response = await exchange(url, request, {
          ...this.#options,
          ...REGISTRY_PEER,
          timeoutMs,
        })
        const result = resultOf(response)
        this.#current = (first + tried) % this.#urls.length
        return result as Result
      } catch (error) {
        if (error instanceof RegistryError && error.status < 500) throw error
        failure = error
      }
    }
    throw failure
  }
}

/** Whether a request that failed with this error may succeed if it is retried. */
export function isTransientError(error: unknown): boolean {
  if (error instanceof RegistryError)
    return [408, 429].includes(error.status) || error.status >= 500
  return error instanceof ConnectionError || error instanceof TimeoutError
}

export function subjectPath(subject: string): string {
  // The server would read `/subjects//versions` as a subject named "versions".
  if (subject === '') throw new RegistryError(42208, 'A subject name must not be empty')
  return `/subjects/${encodeURIComponent(subject)}`
}

function rotate<Item>(items: readonly Item[], first: number): readonly Item[] {
  return [...items.slice(first), ...items.slice(0, first)]
}

function resultOf({ status, text }: HttpResponse): unknown {
  let body: unknown = null
  try {
    if (text !== '') body = JSON.parse(text)
  } catch {
    const problem = `Expected JSON from the schema registry, but found status ${status} with: `
    throw new RegistryError(status, problem + text.slice(0, SHOWN_CHARACTERS))
  }
  if (status < 300) return body
  const { error_code = status, message = `HTTP status ${status}` } = Object(body) as {
    readonly error_code?: number
    readonly message?: string
  }
  throw new RegistryError(error_code, message, status)
}
