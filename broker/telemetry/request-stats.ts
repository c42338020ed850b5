import { errorName } from '../../src/wire/error-codes.ts'
import { ERROR_CODE, hasErrorCode } from '../../src/wire/error-response.ts'
import { isArray, isInVersions } from '../../src/wire/field.ts'
import { fetchApi, type FetchRequest } from '../../src/wire/messages/01-fetch.ts'
import type { Api, Field } from '../../src/wire/schema.ts'
import type { Struct } from '../../src/wire/topic-layout.ts'

export interface RequestCount {
  /** An API name. Each Fetch also counts as `FetchConsumer` or `FetchFollower`, as in Kafka. */
  readonly request: string
  readonly version: number
  readonly count: number
}

/** How often an error code, including NONE, occurred at any level of an API's responses. */
export interface ErrorCount {
  readonly request: string
  readonly error: string
  readonly count: number
}

/** The error code fields of a response struct, and the lists that contain more of them. */
interface ErrorFields {
  readonly codes: readonly string[]
  readonly lists: readonly (ErrorFields & { readonly name: string })[]
}

interface VersionCounters {
  readonly errorFields: ErrorFields
  requests: number
  followerRequests: number
}

interface ApiCounters {
  readonly name: string
  readonly versions: Map<number, VersionCounters>
  readonly errors: Map<number, number>
}

/** Counts a node's completed requests, like Kafka's RequestMetrics. */
export class RequestStats {
  readonly #apis = new Map<number, ApiCounters>()

  /**
   * Returns whether the response has an error. `response` is null if none was sent. Allocates only
   * for the first request of each version.
   */
  count(api: Api<unknown, unknown>, version: number, request: unknown, response: unknown): boolean {
    let counters = this.#apis.get(api.key)
    if (counters === undefined) {
      counters = { name: api.name, versions: new Map(), errors: new Map() }
      this.#apis.set(api.key, counters)
    }
    let ofVersion = counters.versions.get(version)
    if (ofVersion === undefined) {
      const errorFields = findErrorFields(api.response.fields, version)
      ofVersion = { errorFields, requests: 0, followerRequests: 0 }
      counters.versions.set(version, ofVersion)
    }
    ofVersion.requests += 1
    if (api.key === fetchApi.key && isFromReplica(request as FetchRequest)) {
      ofVersion.followerRequests += 1
    }
    return (
      response !== null && countErrors(ofVersion.errorFields, response as Struct, counters.errors)
    )
  }

  requests(): readonly RequestCount[] {
    const counts: RequestCount[] = []
    for (const { name, versions } of this.#apis.values()) {
      for (const [version, { requests, followerRequests }] of versions) {
        counts.push({ request: name, version, count: requests })
        if (name !== fetchApi.name) continue
        counts.push(
          { request: 'FetchConsumer', version, count: requests - followerRequests },
          { request: 'FetchFollower', version, count: followerRequests },
        )
      }
    }
    return counts
  }

  errors(): readonly ErrorCount[] {
    return [...this.#apis.values()].flatMap(({ name, errors }) =>
      [...errors].map(([code, count]) => ({ request: name, error: errorName(code), count })),
    )
  }
}

/** Version 15 moved the replica ID into `replicaState`. The unused field defaults to -1. */
function isFromReplica({ replicaId, replicaState }: FetchRequest): boolean {
  return replicaId >= 0 || replicaState.replicaId >= 0
}

function findErrorFields(fields: readonly Field[], version: number): ErrorFields {
  const present = fields.filter(({ versions = '0+' }) => isInVersions(versions, version))
  return {
    codes: present.map(({ name }) => name).filter((name) => ERROR_CODE.test(name)),
    lists: present
      .filter((field) => isArray(field) && hasErrorCode(field))
      .map(({ name, fields: inner = [] }) => ({ name, ...findErrorFields(inner, version) })),
  }
}

function countErrors(fields: ErrorFields, value: Struct, counts: Map<number, number>): boolean {
  let hasErrors = false
  for (const name of fields.codes) {
    const code = (value[name] as number | undefined) ?? 0
    counts.set(code, (counts.get(code) ?? 0) + 1)
    if (code !== 0) hasErrors = true
  }
  for (const list of fields.lists) {
    const elements = value[list.name] as readonly Struct[] | null | undefined
    if (elements === null || elements === undefined) continue
    for (const element of elements) if (countErrors(list, element, counts)) hasErrors = true
  }
  return hasErrors
}
