// The in-memory registries of `mock://NAME` URLs. They serve the requests of serdes and converters.
import { assert } from '../../../src/base/assert.ts'
import { findId, findVersion, LATEST, subjectNotFound } from '../service/lookups.ts'
import { Registration, type SchemaRequest } from '../service/registration.ts'
import type { SchemaVersion } from '../store/records.ts'
import { RegistryState } from '../store/registry-state.ts'
import { qualify } from '../store/subject-name.ts'
import type { SchemaDefinition } from './registry-types.ts'

const registries = new Map<string, MockRegistry>()

/** All clients with the same URL share a registry, until the process exits. */
export function mockRegistryAt(url: string): MockRegistry {
  const registry = registries.get(url) ?? new MockRegistry()
  registries.set(url, registry)
  return registry
}

export function deleteMockRegistry(url: string): void {
  registries.delete(url)
}

class MockRegistry {
  readonly #state = new RegistryState()
  /** Confluent's mock does not check compatibility either, so unrelated tests can share a name. */
  readonly #registration = new Registration(this.#state, 'NONE')
  #writes: Promise<unknown> = Promise.resolve()

  /** Returns the response body. Throws `RegistryError` and `InvalidSchemaError`. */
  async request(method: string, path: string, body: unknown): Promise<unknown> {
    const state = this.#state
    const [pathname = '', search] = path.split('?')
    const query = new URLSearchParams(search)
    const [, root, name = '', member, version] = pathname.split('/').map(decodeURIComponent)
    if (root === 'schemas') return findId(state, Number(member), query.get('subject') ?? '')[0]
    assert(root === 'subjects', `a mock registry cannot serve ${method} ${path}`)
    const subject = qualify(name)
    if (method === 'POST') {
      const { schema, schemaType = 'AVRO', references = [] } = body as SchemaDefinition
      const request = {
        schema,
        schemaType,
        references,
        normalize: query.get('normalize') === 'true',
      }
      if (member === 'versions') return this.#register(subject, request)
      return this.#registration.lookUp(subject, request, false)
    }
    if (version !== undefined) {
      return findVersion(state, subject, version === 'latest' ? LATEST : Number(version), false)
    }
    const versions = state.versionsOf(subject)
    if (versions.length === 0) throw subjectNotFound(subject)
    return versions.map((each) => each.version)
  }

  /** One at a time, so that two schemas cannot get the same ID. */
  #register(subject: string, request: SchemaRequest): Promise<SchemaVersion> {
    const written = this.#writes.then(async () => {
      const { records, result } = await this.#registration.register(subject, request)
      for (const record of records) this.#state.apply(record)
      return result
    })
    this.#writes = written.catch(() => undefined)
    return written
  }
}
