import { KafketteError } from '../../../src/base/errors.ts'
import type { SchemaReference, SchemaType } from '../formats/schema-format.ts'

/** The content type of the REST API. */
export const REGISTRY_JSON = 'application/vnd.schemaregistry.v1+json'
/** The HTTP options that all requests to a registry share. */
export const REGISTRY_PEER = { server: 'The schema registry', mediaType: REGISTRY_JSON }
/** Starts the URL of an in-memory registry. */
export const MOCK_PREFIX = 'mock://'

/** A schema as the REST API represents it. */
export interface SchemaDefinition {
  readonly schema: string
  /** Default: `AVRO`. */
  readonly schemaType?: SchemaType
  readonly references?: readonly SchemaReference[]
}

/** One version of a subject. */
export interface RegisteredSchema extends SchemaDefinition {
  readonly subject: string
  readonly version: number
  readonly id: number
}

/** An error response of the schema registry. Its `code` is `REGISTRY_REST`. */
export class RegistryError extends KafketteError {
  /** The HTTP status. */
  readonly status: number
  /** The `error_code` of the response, such as 40401. */
  readonly errorCode: number

  constructor(errorCode: number, message: string, status?: number) {
    super('REGISTRY_REST', message)
    this.errorCode = errorCode
    // A five-digit code starts with its HTTP status.
    this.status = status ?? (errorCode > 999 ? Math.floor(errorCode / 100) : errorCode)
  }
}
