import { RegistryError } from '../client/registry-types.ts'
import type { RegistryNode } from '../registry-node.ts'
import { LATEST } from '../service/lookups.ts'
import { GLOBAL_CONTEXT, qualify, splitSubject } from '../store/subject-name.ts'
import type { ApiVersion } from './api-version.ts'
import { parseBody, type RequestBody } from './request-body.ts'

/** Places the rest of a path in a context. */
export const CONTEXT_PREFIX: RegExp = /^\/contexts\/([^/?]+)(?=\/[^/?])/
const MAX_INT = 2 ** 31 - 1

/** A response body that is sent as it is, instead of as a JSON string. */
export class RawText {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export interface RegistryRoute {
  /** The method and path, such as `GET /subjects/:subject/versions`. */
  readonly call: string
  /** Whether the request may change the state, and therefore runs on the leader. */
  readonly writes?: true
  /** Serves a write that changes nothing while the leader is unavailable. Returns null for others. */
  readonly withoutLeader?: (request: RestRequest, node: RegistryNode) => Promise<object | null>
  /** Returns the response body, or undefined for status 204. */
  readonly handle: (request: RestRequest, node: RegistryNode) => unknown
}

/** The arguments of a request. Getters throw the API's error for an invalid one. */
export class RestRequest {
  readonly query: URLSearchParams
  readonly #params: Readonly<Record<string, string | undefined>>
  readonly #body: Buffer | undefined
  readonly #apiVersion: ApiVersion
  /** The context of a path that starts with `/contexts/NAME`. */
  readonly #context: string | undefined

  constructor(
    params: Readonly<Record<string, string | undefined>>,
    query: URLSearchParams,
    body: Buffer | undefined,
    apiVersion: ApiVersion,
  ) {
    this.#apiVersion = apiVersion
    this.#params = params
    this.query = query
    this.#body = body
    const context = params['context']?.replace(/^:|:$/g, '')
    this.#context = context === undefined ? undefined : context.replace(/^\.?/, '.')
  }

  get context(): string | undefined {
    return this.#context
  }

  /** The subject in the path, in its stored form. It is empty for the global config and mode. */
  get subject(): string {
    return qualify(this.#params['subject'] ?? '', this.#context)
  }

  get version(): number {
    const text = this.param('version').trim()
    const version = text.toLowerCase() === 'latest' ? LATEST : integerOf(text)
    if (version === LATEST || version >= 1) return version
    throw new RegistryError(
      42202,
      `The specified version '${text}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
    )
  }

  get id(): number {
    const id = integerOf(this.param('id'))
    if (Number.isNaN(id)) throw new RegistryError(404, 'HTTP 404 Not Found')
    return id
  }

  get body(): RequestBody {
    return this.#apiVersion.knownFields(parseBody(this.#body))
  }

  param(name: string): string {
    return this.#params[name] ?? ''
  }

  flag(name: string): boolean {
    return this.query.get(name)?.toLowerCase() === 'true'
  }

  /** A query parameter that names a subject, or a prefix of subjects. */
  subjectIn(name: string, fallback = ''): string {
    const text = this.query.get(name)
    return this.#context === undefined ? (text ?? fallback) : qualify(text ?? '', this.#context)
  }

  /** Applies the parameters `offset` and `limit`. */
  page<Item>(items: readonly Item[]): readonly Item[] {
    const [offset = 0, limit = -1] = ['offset', 'limit'].map((name) => {
      const text = this.query.get(name)
      if (text === null || !Number.isNaN(integerOf(text)))
        return text === null ? undefined : Number(text)
      throw new RegistryError(400, `Parameter "${name}" must be an integer, not "${text}"`)
    })
    const start = Math.max(0, offset)
    return items.slice(start, limit < 0 ? undefined : start + limit)
  }
}

/** Returns the subject if it is a valid name for something new. Throws 42208. */
export function validSubject(subject: string, use: 'schema' | 'setting'): string {
  const { context, name } = splitSubject(subject)
  const isReserved = ['__GLOBAL', '__EMPTY'].includes(name) || name.startsWith('_kafkette_')
  const isScope = name === '' || context === GLOBAL_CONTEXT
  if (!/\p{Cc}/u.test(subject) && !isReserved && (use === 'setting' || !isScope)) return subject
  throw new RegistryError(42208, `The specified subject '${subject}' is not valid.`)
}

function integerOf(text: string): number {
  return /^-?\d{1,10}$/.test(text) && Math.abs(Number(text)) <= MAX_INT ? Number(text) : NaN
}
