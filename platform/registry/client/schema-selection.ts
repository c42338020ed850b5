import type { ParsedSchema } from '../formats/schema-format.ts'
import type { RegistryClient } from './registry-client.ts'
import type { SchemaDefinition } from './registry-types.ts'
import { schemaPrefix } from './wire-format.ts'

/** A schema to register, an ID, or a version of the subject. */
export type SchemaSelector =
  | SchemaDefinition
  | { readonly id: number }
  | { readonly version: number | 'latest' }

export interface SelectedSchema {
  /** The magic byte and the ID. */
  readonly prefix: Buffer
  readonly parsed: ParsedSchema
}

/** Finds or registers the schema to write with. Throws like `RegistryClient`. */
export async function selectSchema(
  client: RegistryClient,
  subject: string,
  selector: SchemaSelector,
): Promise<SelectedSchema> {
  if ('version' in selector) {
    const found = await client.version(subject, selector.version)
    return { prefix: schemaPrefix(found.id), parsed: await client.parse(found, found.subject) }
  }
  const id = 'id' in selector ? selector.id : await client.register(subject, selector)
  const definition = await client.schema(id, subject)
  return { prefix: schemaPrefix(id), parsed: await client.parse(definition, subject) }
}
