import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import {
  isTransientError,
  RegistryClient,
  subjectPath,
} from '../../registry/client/registry-client.ts'
import {
  RegistryError,
  type RegisteredSchema,
  type SchemaDefinition,
} from '../../registry/client/registry-types.ts'
import { selectSchema, type SelectedSchema } from '../../registry/client/schema-selection.ts'
import {
  InvalidDataError,
  InvalidSchemaError,
  type ParsedSchema,
} from '../../registry/formats/schema-format.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { setTimeout } from '../../../src/real/system-timers.ts'
import { StreamsError } from '../api/errors.ts'
import { SerdeNotReady } from '../api/serde.ts'
import type { RegistrySerdeSettings } from './registry-serde-options.ts'

const SUBJECT_NOT_FOUND = 40401
const SCHEMA_NOT_FOUND = 40403
const MAX_BACKOFF_MS = 20_000

function hasRegistryCode(error: unknown, errorCode: number): boolean {
  return error instanceof RegistryError && error.errorCode === errorCode
}

/** The schemas that one serde has loaded. Its promises reject with `StreamsError` SCHEMA_REGISTRY. */
export class SchemaCache {
  readonly #settings: RegistrySerdeSettings
  readonly #client: RegistryClient
  readonly #schemas = new Map<number, ParsedSchema>()
  readonly #lookups = new Map<number, Promise<void>>()
  /** Why the last lookup of an ID found no usable schema. */
  readonly #misses = new Map<number, string>()

  constructor(settings: RegistrySerdeSettings) {
    this.#settings = settings
    this.#client = new RegistryClient(settings.client)
  }

  /** Throws `SerdeNotReady` to look an ID up, and then `InvalidDataError` if it does not exist. */
  get(id: number, subject: string | undefined): ParsedSchema {
    const schema = this.#schemas.get(id)
    if (schema !== undefined) return schema
    const miss = this.#misses.get(id)
    if (miss !== undefined) {
      // The ID may be assigned later, so a miss counts for only one record.
      this.#misses.delete(id)
      throw new InvalidDataError(miss)
    }
    const lookup = this.#lookups.get(id) ?? this.#startLookup(id, subject)
    throw new SerdeNotReady(`Schema ${id} has not been fetched from the schema registry`, lookup)
  }

  /** Registers or finds the schema to write with. */
  async writerSchema(subject: string): Promise<SelectedSchema> {
    const { definition, autoRegister } = this.#settings
    const client = this.#client
    const action =
      definition === null
        ? `find the latest version of subject "${subject}", which a serde without a "schema" writes with`
        : `${autoRegister ? 'register' : 'find'} the schema under subject "${subject}"`
    return this.#call(action, async () => {
      if (definition === null) return selectSchema(client, subject, { version: 'latest' })
      const selector = autoRegister
        ? definition
        : { id: (await client.lookUp(subject, definition)).id }
      return selectSchema(client, subject, selector)
    })
  }

  add(id: number, schema: ParsedSchema): void {
    this.#schemas.set(id, schema)
  }

  /** Loads all versions, even soft-deleted ones, because a state store cannot wait for a lookup. */
  preload(subject: string): Promise<void> {
    return this.#call(`load the versions of subject "${subject}"`, async () => {
      const path = `${subjectPath(subject)}/versions`
      const versions = await this.#client
        .request<number[]>('GET', `${path}?deleted=true`)
        .catch((error: unknown) => {
          if (hasRegistryCode(error, SUBJECT_NOT_FOUND)) return []
          throw error
        })
      for (const version of versions) {
        const versionPath = `${path}/${version}?deleted=true`
        const found = await this.#client.request<RegisteredSchema>('GET', versionPath)
        if (!this.#schemas.has(found.id)) await this.#parse(found.id, found, subject)
      }
    })
  }

  #startLookup(id: number, subject: string | undefined): Promise<void> {
    const lookup = this.#call(`fetch schema ${id}`, async () => {
      try {
        await this.#parse(id, await this.#client.schema(id, subject), subject)
      } catch (error) {
        if (!hasRegistryCode(error, SCHEMA_NOT_FOUND)) throw error
        this.#misses.set(id, `The schema registry has no schema with ID ${id}`)
      }
    }).finally(() => this.#lookups.delete(id))
    // A store that meets an unknown ID does not wait for the lookup.
    lookup.catch(() => undefined)
    this.#lookups.set(id, lookup)
    return lookup
  }

  async #parse(id: number, definition: SchemaDefinition, subject?: string): Promise<void> {
    try {
      this.#schemas.set(id, await this.#client.parse(definition, subject))
    } catch (error) {
      if (!(error instanceof InvalidSchemaError)) throw error
      this.#misses.set(id, `Schema ${id} cannot be used: ${error.message}`)
    }
  }

  async #call<Result>(action: string, call: () => Promise<Result>): Promise<Result> {
    const { maxRetries, retryBackoffMs } = this.#settings
    for (let retries = 0; ; retries += 1) {
      try {
        return await call()
      } catch (cause) {
        if (retries >= maxRetries || !isTransientError(cause)) {
          const message = `Failed to ${action}: ${messageOf(cause)}`
          throw new StreamsError('SCHEMA_REGISTRY', message, { cause })
        }
      }
      const delayMs = exponentialBackoffMs(retries, retryBackoffMs, MAX_BACKOFF_MS)
      await new Promise<void>((resolve) => setTimeout(resolve, delayMs))
    }
  }
}
