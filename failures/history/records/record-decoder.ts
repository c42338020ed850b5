import {
  hasSchemaPrefix,
  PREFIX_BYTES,
  readSchemaHeader,
  readSchemaId,
} from '../../../platform/registry/client/wire-format.ts'
import type { RecordContent } from '../entries.ts'
import type { ParsedSchema } from '../../../platform/registry/formats/schema-format.ts'
import { KafketteError, messageOf } from '../../../src/base/errors.ts'
import { SCHEMA_HEADERS } from '../../../src/base/schema-headers.ts'

type Headers = readonly { readonly key: string; readonly value: Buffer | null }[]

interface RawRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers?: Headers
}

interface DecodedSchema extends Pick<ParsedSchema, 'type'> {
  readonly id: SchemaId
  readonly isInHeader?: true
}

type DecodedJson =
  | { readonly json: string; readonly schema: DecodedSchema }
  | { readonly error: string }

/** A payload with its schema. */
export interface FramedData {
  readonly schema: ParsedSchema
  readonly payload: Buffer
}

/** A schema's numeric ID, or its GUID as a string. */
type SchemaId = number | string
type FindSchema = (id: SchemaId, subject: string) => Promise<ParsedSchema>

export class RecordDecoder {
  readonly #find: FindSchema
  readonly #topic: string
  /** By ID: the schema, or the reason why there is none. */
  readonly #schemas = {
    key: new Map<SchemaId, ParsedSchema | string>(),
    value: new Map<SchemaId, ParsedSchema | string>(),
  }

  constructor(find: FindSchema, topic: string) {
    this.#find = find
    this.#topic = topic
  }

  /** Loads the schemas that `open` will need for these records. Never rejects. */
  async load(records: readonly RawRecord[]): Promise<void> {
    for (const part of ['key', 'value'] as const) {
      const schemas = this.#schemas[part]
      for (const record of records) {
        const id = schemaIdOf(part, record)
        if (id !== null && !schemas.has(id))
          schemas.set(id, await this.#find(id, `${this.#topic}-${part}`).catch(messageOf))
      }
    }
  }

  /** Whether `load` has nothing to do for the record. */
  isLoaded(record: RawRecord): boolean {
    return this.#knows('key', record) && this.#knows('value', record)
  }

  #knows(part: 'key' | 'value', record: RawRecord): boolean {
    const id = schemaIdOf(part, record)
    return id === null || this.#schemas[part].has(id)
  }

  /** Whether `load` has found a schema for this part of the record. */
  hasSchema(part: 'key' | 'value', record: RawRecord): boolean {
    const id = schemaIdOf(part, record)
    return id !== null && typeof this.#schemas[part].get(id) === 'object'
  }

  /** Throws `KafketteError` if neither a header nor a prefix names a schema, or if it is unknown. */
  open(part: 'key' | 'value', bytes: Buffer, headers?: Headers): FramedData {
    const header = schemaHeaderOf(part, headers)
    const id = header?.id ?? readSchemaId(bytes)
    const schema = this.#schemas[part].get(id) ?? `Schema ${id} was not loaded`
    if (typeof schema === 'string') throw new KafketteError('NO_SCHEMA', schema)

    const payload = header ? Buffer.concat([header.rest, bytes]) : bytes.subarray(PREFIX_BYTES)
    return { schema, payload }
  }

  /** See `ParsedSchema.skim`. Null if the schema is unavailable, or the payload does not match it. */
  skim(part: 'key' | 'value', id: number, payload: Buffer): string | null {
    const schema = this.#schemas[part].get(id)
    try {
      return typeof schema === 'object' ? schema.skim(payload) : null
    } catch {
      return null
    }
  }

  /** Decodes for display. Returns null if neither a header nor a prefix names a schema. */
  toJson(part: 'key' | 'value', bytes: Buffer, headers?: Headers): DecodedJson | null {
    const id = findSchemaId(part, bytes, headers)
    if (id === null) return null

    // A search may meet millions of unknown IDs, such as 64-bit keys, and throwing is slow.
    const known = this.#schemas[part].get(id)
    if (typeof known === 'string') return { error: known }

    let origin = ''
    try {
      const { schema, payload } = this.open(part, bytes, headers)
      origin = `The data does not match ${schema.type} schema ${id}: `
      const place = schemaHeaderOf(part, headers) && ({ isInHeader: true } as const)
      return { json: schema.decodeJson(payload), schema: { type: schema.type, id, ...place } }
    } catch (error) {
      return { error: origin + messageOf(error) }
    }
  }
}

/** As in Confluent's deserializers, the last such header takes precedence over a prefix. */
function schemaHeaderOf(
  part: 'key' | 'value',
  headers: Headers = [],
): ReturnType<typeof readSchemaHeader> {
  const header = headers.findLast(({ key }) => key === SCHEMA_HEADERS[part])?.value
  return header ? readSchemaHeader(header) : null
}

function schemaIdOf(part: 'key' | 'value', { [part]: bytes, headers }: RawRecord): SchemaId | null {
  return bytes === null ? null : findSchemaId(part, bytes, headers)
}

function findSchemaId(part: 'key' | 'value', bytes: Buffer, headers?: Headers): SchemaId | null {
  return schemaHeaderOf(part, headers)?.id ?? (hasSchemaPrefix(bytes) ? readSchemaId(bytes) : null)
}

/** Returns a key that is equal for records with the same key schema and the same value schema. */
export function schemaIdsOf({ keyBytes, bytes }: RecordContent): string {
  return [keyBytes, bytes]
    .map((part) => (part !== null && hasSchemaPrefix(part) ? readSchemaId(part) : ''))
    .join()
}
