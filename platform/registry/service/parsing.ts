import { parseSchema } from '../formats/load-format.ts'
import { resolveReferences } from '../formats/references.ts'
import {
  InvalidSchemaError,
  type ParsedSchema,
  type SchemaReference,
} from '../formats/schema-format.ts'
import type { SchemaContent, SchemaVersion } from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import { targetOf } from './lookups.ts'

/** Bounds the cache of parsed versions by the length of their texts. */
const MAX_CACHED_CHARACTERS = 8_000_000

/** Parses schemas with their references. Methods throw `InvalidSchemaError`. */
export class SchemaParser {
  readonly #state: RegistryState
  #cache = new WeakMap<SchemaVersion, ParsedSchema>()
  #cachedCharacters = 0

  constructor(state: RegistryState) {
    this.#state = state
  }

  /** A new schema may not refer to a soft-deleted version. */
  async parse(subject: string, content: SchemaContent, isNew: boolean): Promise<ParsedSchema> {
    const imports = await resolveReferences(subject, content.references, (reference, parent) =>
      this.#target(reference, parent, !isNew),
    )
    return parseSchema(content.schemaType, content.schema, { imports, isNew })
  }

  async parseStored(version: SchemaVersion): Promise<ParsedSchema> {
    const cached = this.#cache.get(version)
    if (cached !== undefined) return cached
    const parsed = await this.parse(version.subject, version, false)
    this.#cachedCharacters += version.schema.length
    if (this.#cachedCharacters > MAX_CACHED_CHARACTERS) {
      this.#cache = new WeakMap()
      this.#cachedCharacters = 0
    }
    this.#cache.set(version, parsed)
    return parsed
  }

  /** Replaces version -1 with the latest version, so that the schema's meaning cannot change. */
  pin(subject: string, references: readonly SchemaReference[]): readonly SchemaReference[] {
    return references.map((each) => ({ ...each, version: this.#target(each, subject).version }))
  }

  #target(reference: SchemaReference, parent: string, allowsDeleted = true): SchemaVersion {
    const found = targetOf(this.#state, reference, parent)
    if (found !== null && (allowsDeleted || !found.deleted)) return found
    const { subject, version } = reference
    throw new InvalidSchemaError(
      `No schema reference found for subject "${subject}" and version ${version}`,
    )
  }
}
