import { RegistryError } from '../client/registry-types.ts'
import {
  InvalidSchemaError,
  type ParsedSchema,
  type SchemaReference,
} from '../formats/schema-format.ts'
import { identityOf, sortedJson } from '../store/content-hash.ts'
import {
  schemaRecord,
  type SchemaContent,
  type SchemaVersion,
  type StoreRecord,
} from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import type { RegistryChange } from '../store/schema-store.ts'
import { contextOf, DEFAULT_CONTEXT } from '../store/subject-name.ts'
import { checkCompatibility } from './compatibility.ts'
import { tombstoneOf } from './deletion.ts'
import { isRetained, referrersOf, subjectNotFound, versionsOf } from './lookups.ts'
import { SchemaParser } from './parsing.ts'
import {
  checkWritable,
  configOf,
  mergeMetadata,
  mergeRuleSets,
  modeOf,
  notPermitted,
  type EffectiveConfig,
} from './subject-settings.ts'

const MAX_INT = 2 ** 31 - 1

/** The body of a request to register, look up or test a schema, and its `normalize` parameter. */
export interface SchemaRequest extends SchemaContent {
  readonly id?: number
  readonly version?: number
  readonly normalize: boolean
}

interface Candidate extends SchemaContent {
  readonly parsed: ParsedSchema
  readonly isNormalized: boolean
}

/** Decides about new schemas. Methods throw `RegistryError` and `InvalidSchemaError`. */
export class Registration {
  readonly parser: SchemaParser
  readonly #state: RegistryState
  readonly #defaultLevel: string

  constructor(state: RegistryState, defaultLevel: string) {
    this.parser = new SchemaParser(state)
    this.#state = state
    this.#defaultLevel = defaultLevel
  }

  configOf(subject: string): EffectiveConfig {
    return configOf(this.#state, subject, this.#defaultLevel)
  }

  /** Returns the newest version of the subject with this schema. Throws 40401 or 40403. */
  async lookUp(
    subject: string,
    request: SchemaRequest,
    includesDeleted: boolean,
  ): Promise<SchemaVersion> {
    const versions = versionsOf(this.#state, subject, includesDeleted)
    if (versions.length === 0) throw subjectNotFound(subject)
    const found = await this.#find(versions, await this.#prepare(subject, request, false), request)
    if (found === null) throw new RegistryError(40403, 'Schema not found')
    return found
  }

  /** Returns the version that registering would return, or null if a write is needed. */
  async findRegistered(subject: string, request: SchemaRequest): Promise<SchemaVersion | null> {
    const versions = versionsOf(this.#state, subject)
    if (versions.length === 0 || request.schema === '') return null
    const candidate = await this.#prepare(subject, request, false)
    // Configured metadata and rules apply to a known schema too, and may make it a new version.
    const config = this.configOf(subject)
    const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = config
    const isAmended = defaultMetadata ?? overrideMetadata ?? defaultRuleSet ?? overrideRuleSet
    const wanted =
      isAmended && modeOf(this.#state, subject) !== 'IMPORT'
        ? { ...candidate, ...this.#withInherited(subject, candidate) }
        : candidate
    const found = await this.#find(versions, wanted, request)
    const { id = found?.id, version = found?.version } = request
    return found?.id === id && found?.version === version ? found : null
  }

  /** Returns the reasons why the schema may not follow `earlier`. */
  async test(
    subject: string,
    request: SchemaRequest,
    earlier: readonly SchemaVersion[],
  ): Promise<readonly string[]> {
    const candidate = await this.#prepare(subject, request, true)
    const { metadata } = this.#withInherited(subject, candidate)
    const config = this.configOf(subject)
    return checkCompatibility(this.parser, { ...candidate, metadata }, earlier, config)
  }

  async register(subject: string, given: SchemaRequest): Promise<RegistryChange<SchemaVersion>> {
    const state = this.#state
    const registered = await this.findRegistered(subject, given)
    if (registered !== null) return { records: [], result: registered }
    checkWritable(state, subject)
    if (modeOf(state, subject) === 'IMPORT') return this.#import(subject, given)
    if (given.id !== undefined) throw notPermitted(subject, 'not in import mode')
    const live = versionsOf(state, subject)
    const latest = live.at(-1)
    // An empty schema changes only the metadata or the rules.
    const request = given.schema === '' && latest ? { ...given, ...textOf(latest) } : given
    const candidate = await this.#prepare(subject, request, true)
    const content = this.#withInherited(subject, candidate)
    const same = live.findLast((each) => identityOf(each) === identityOf(content))
    if (same !== undefined && given.version === undefined) return { records: [], result: same }
    const { parsed } = candidate
    const { metadata } = content
    const config = this.configOf(subject)
    const problems = await checkCompatibility(this.parser, { parsed, metadata }, live, config)
    if (problems.length > 0) {
      const text = `Schema being registered is incompatible with an earlier schema for subject "${subject}"`
      throw new RegistryError(40901, `${text}, details: [${problems.join(', ')}]`)
    }
    const version = this.#nextVersion(subject)
    if ((given.version ?? version) !== version) {
      throw new RegistryError(
        42201,
        `Version is not one more than previous version; expected ${version}`,
      )
    }
    const context = contextOf(subject)
    const id = state.withContent(context, content)[0]?.id ?? state.maxId(context) + 1
    if (id > MAX_INT) throw new RegistryError(42205, `Context ${context} has no schema IDs left`)
    const superseded = state
      .versionsOf(subject)
      .filter((each) => each.deleted && each.id === id && referrersOf(state, [each]).length === 0)
    return this.#add({ ...content, subject, version, id, deleted: false }, superseded)
  }

  /** Stores the text unchanged and skips the compatibility check, so that a copy is exact. */
  async #import(subject: string, request: SchemaRequest): Promise<RegistryChange<SchemaVersion>> {
    const { id, version = this.#nextVersion(subject), normalize: _normalize, ...given } = request
    if (id === undefined) throw notPermitted(subject, 'not in read-write mode')
    const { references } = await this.#prepare(subject, { ...request, normalize: false }, false)
    const content = { ...given, references }
    const others = this.#state
      .withId(contextOf(subject), id)
      .filter((each) => identityOf(each) !== identityOf(content))
    if (others.some((each) => !isRetained(each.subject))) {
      throw new RegistryError(42205, `Overwrite new schema with id ${id} is not permitted.`)
    }
    const replaced = this.#state.version(subject, version)
    if (replaced !== null && replaced.id !== id) {
      const text = `Version ${version} of subject ${subject} already has the schema with id ${replaced.id}`
      throw new RegistryError(42205, text)
    }
    return this.#add({ ...content, subject, version, id, deleted: false }, others)
  }

  #add(added: SchemaVersion, removed: readonly SchemaVersion[]): RegistryChange<SchemaVersion> {
    const context = contextOf(added.subject)
    const isNewContext = context !== DEFAULT_CONTEXT && !this.#state.contexts.includes(context)
    const records: StoreRecord[] = [
      ...(isNewContext ? [{ type: 'CONTEXT', context, value: true } as const] : []),
      schemaRecord(added),
      ...removed.map(tombstoneOf),
    ]
    return { records, result: added }
  }

  #nextVersion(subject: string): number {
    const last = this.#state.versionsOf(subject).at(-1)?.version ?? 0
    if (last >= MAX_INT) throw new RegistryError(42205, `Subject ${subject} has no versions left`)
    return last + 1
  }

  async #prepare(subject: string, request: SchemaRequest, isNew: boolean): Promise<Candidate> {
    if (request.schema.trim() === '') throw new RegistryError(42201, 'Empty schema')
    const config = this.configOf(subject)
    const isNormalized = request.normalize || config.normalize === true
    const pinned = this.parser.pin(subject, request.references)
    const references = isNormalized ? sortReferences(pinned) : pinned
    const isStrict = isNew && config.validateNewSchemas !== false
    const parsed = await this.parser.parse(subject, { ...request, references }, isStrict)
    const schema = isNormalized ? parsed.normalizedText() : parsed.canonicalText
    const { schemaType, metadata, ruleSet } = request
    return { schemaType, references, metadata, ruleSet, schema, parsed, isNormalized }
  }

  /** Adds the configured metadata and rules, and those of the latest version if none are given. */
  #withInherited(subject: string, given: SchemaContent): SchemaContent {
    const config = this.configOf(subject)
    const latest = versionsOf(this.#state, subject).at(-1)
    const { metadata = latest?.metadata, ruleSet = latest?.ruleSet } = given
    return {
      ...textOf(given),
      metadata: mergeMetadata(config.defaultMetadata, metadata, config.overrideMetadata),
      ruleSet: mergeRuleSets(config.defaultRuleSet, ruleSet, config.overrideRuleSet),
    }
  }

  /** A request without metadata or rules also matches a version that has them, as a last resort. */
  async #find(
    versions: readonly SchemaVersion[],
    candidate: Candidate,
    request: SchemaRequest,
  ): Promise<SchemaVersion | null> {
    const { isNormalized, metadata, ruleSet } = candidate
    const referencesOf = ({ references }: SchemaContent): string =>
      sortedJson(isNormalized ? sortReferences(references) : references)
    const references = referencesOf(candidate)
    const [metadataJson, ruleSetJson] = [sortedJson(metadata), sortedJson(ruleSet)]
    const similar = versions.filter(
      (each) =>
        each.schemaType === candidate.schemaType &&
        (metadata === undefined || metadataJson === sortedJson(each.metadata)) &&
        (ruleSet === undefined || ruleSetJson === sortedJson(each.ruleSet)),
    )
    const exact = similar.filter(
      (each) =>
        [candidate.schema, request.schema].includes(each.schema) &&
        referencesOf(each) === references,
    )
    const best =
      exact.findLast((each) => identityOf(each) === identityOf(candidate)) ?? exact.at(-1)
    if (best !== undefined) return best
    // An imported version, or one from another registry, may be stored in a different layout.
    for (const each of similar.toReversed()) {
      // Java's generated Avro classes have their references inlined.
      const isResolved = candidate.references.length === 0 && each.references.length > 0
      if (!isResolved && referencesOf(each) !== references) continue
      if ((await this.#textOf(each, isNormalized, isResolved)) === candidate.schema) return each
    }
    return null
  }

  async #textOf(
    version: SchemaVersion,
    isNormalized: boolean,
    isResolved: boolean,
  ): Promise<string | null> {
    if (isResolved && version.schemaType !== 'AVRO') return null
    try {
      const parsed = await this.parser.parseStored(version)
      if (isResolved) return parsed.resolvedText?.(isNormalized) ?? null
      return isNormalized ? parsed.normalizedText() : parsed.canonicalText
    } catch (error) {
      if (error instanceof InvalidSchemaError) return null
      throw error
    }
  }
}

function textOf({ schemaType, references, schema }: SchemaContent): SchemaContent {
  return { schemaType, references, schema }
}

function sortReferences(references: readonly SchemaReference[]): readonly SchemaReference[] {
  const distinct = new Map(references.map((each) => [sortedJson(each), each]))
  return [...distinct.values()].sort((a, b) =>
    a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1,
  )
}
