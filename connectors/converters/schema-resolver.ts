import {
  DataError,
  rejectDifference,
  type ConverterContext,
  type Schema,
} from '../../connect/api/index.ts'
import {
  RegistryClient,
  RegistryError,
  subjectPath,
  type RegisteredSchema,
  type RegistryClientOptions,
  type SchemaDefinition,
} from '../../platform/registry/client/index.ts'
import { schemaPrefix } from '../../platform/registry/client/wire-format.ts'
import type {
  ParsedSchema,
  SchemaReference,
  SchemaType,
} from '../../platform/registry/formats/schema-format.ts'
import { present } from '../../src/base/assert.ts'
import { monotonicMs } from '../../src/real/system-timers.ts'
import { setBounded } from '../../src/base/bounded-map.ts'
import type { ConnectFormat, ReadValue, WriteValue } from './connect-format.ts'
import type { CommonSettings } from './converter-settings.ts'
import { callRegistry } from './registry-calls.ts'
import { strategyOf, type SubjectOf } from './subject-names.ts'

export interface SchemaResolverOptions {
  readonly type: SchemaType
  readonly use: 'key' | 'value'
  readonly settings: CommonSettings
  readonly format: ConnectFormat
  readonly context: ConverterContext
  readonly client: RegistryClientOptions & { readonly signal: AbortSignal }
}

export interface Writer {
  readonly write: WriteValue
  readonly prefix: Buffer
  /** The expiry on the monotonic clock. It is finite only with `latest.cache.ttl.sec`. */
  readonly expiryMs: number
}

interface FetchedSchema {
  readonly id: number
  readonly definition: SchemaDefinition
  readonly parsed: ParsedSchema
}

interface Cached<Result> {
  readonly result: Result
  readonly expiryMs: number
}

/** Builds writers and readers from the schemas in the registry. It caches only successes. */
export class SchemaResolver {
  readonly #options: SchemaResolverOptions
  readonly #client: RegistryClient
  readonly #subjectOf: SubjectOf
  readonly #cache = new Map<string, Cached<unknown>>()
  readonly #warnings = new Set<string>()

  constructor(options: SchemaResolverOptions) {
    const { settings, use, client } = options
    this.#options = options
    this.#client = new RegistryClient(client)
    this.#subjectOf = present(strategyOf(settings[`${use}.subject.name.strategy`]), 'the strategy')
  }

  async writer(topic: string, schema: Schema | null): Promise<Writer> {
    const { type, use, settings, format } = this.#options
    const text = format.schemaText(schema)
    const parse = (): Promise<ParsedSchema> =>
      this.#client.parse({ schema: text, schemaType: type })
    const { result: own } = await this.#call(`convert the schema to ${type}`, text, parse)
    const subject = this.#subjectOf(topic, use, own.name)
    if (subject === null) {
      throw new DataError(
        `${use}.subject.name.strategy requires a named record schema, but the ${use} for topic ${topic} has none`,
      )
    }
    const selected = await this.#select(subject)
    if (selected === null) {
      const write = format.writer(schema, own)
      const id = await this.#idOf(subject, await this.#define(text))
      return { write, prefix: schemaPrefix(id), expiryMs: Infinity }
    }
    const { id, parsed } = selected.result
    const strict =
      settings['use.schema.id'] >= 0 ? 'id.compatibility.strict' : 'latest.compatibility.strict'
    const problems = settings[strict] ? parsed.findIncompatibilities(own, { reader: 'new' }) : []
    if (problems.length > 0) {
      const reasons = problems.map(({ description }) => description).join('; ')
      throw new DataError(
        `Schema ${id} is not backward compatible with the schema of the ${use} for subject ${subject}: ${reasons}. Set ${strict}=false to skip this check`,
      )
    }
    return {
      write: format.writer(schema, parsed),
      prefix: schemaPrefix(id),
      expiryMs: selected.expiryMs,
    }
  }

  async reader(topic: string, id: number): Promise<ReadValue> {
    const { use, format, settings, context } = this.#options
    this.#warnAboutSelection("when reading; records are read with the writer's schema")
    const { definition, parsed } = (await this.#byId(id)).result
    const subject = this.#subjectOf(topic, use, parsed.name)
    if (context.strict === true && settings['use.latest.version'] && subject !== null) {
      const { result: latest } = await this.#latest(subject)
      const difference = `With use.latest.version, Confluent's converter reads schema ${id} as schema ${latest.id}`
      if (latest.id !== id) rejectDifference(context, difference)
    }
    return format.reader(
      parsed,
      subject === null ? null : await this.#versionOf(subject, id, definition),
    )
  }

  /** Returns the schema that replaces the record's own, with Confluent's order of precedence. */
  async #select(subject: string): Promise<Cached<FetchedSchema> | null> {
    const { settings } = this.#options
    if (settings['auto.register.schemas']) {
      this.#warnAboutSelection('because auto.register.schemas is true')
      return null
    }
    if (settings['use.schema.id'] >= 0) {
      if (settings['use.latest.version'])
        this.#warn('use.latest.version is ignored because use.schema.id is set')
      return await this.#byId(settings['use.schema.id'])
    }
    return settings['use.latest.version'] ? await this.#latest(subject) : null
  }

  async #latest(subject: string): Promise<Cached<FetchedSchema>> {
    const ttlSec = this.#options.settings['latest.cache.ttl.sec']
    const fetch = async (): Promise<FetchedSchema> => {
      const latest = await this.#client.version(subject, 'latest')
      return await this.#parse(latest.id, latest, subject)
    }
    return await this.#call(
      `fetch the latest version of subject ${subject}`,
      '',
      fetch,
      ttlSec < 0 ? Infinity : ttlSec * 1000,
    )
  }

  /** Registers or finds each import, in the subject that has its name, as Confluent does. */
  async #define(text: string): Promise<SchemaDefinition> {
    const { type, format } = this.#options
    const references: SchemaReference[] = []
    for (const imported of format.importsOf?.(text) ?? []) {
      const version = await this.#importedVersion(imported.name, await this.#define(imported.text))
      references.push({ name: imported.name, subject: imported.name, version })
    }
    return {
      schema: text,
      ...(type !== 'AVRO' && { schemaType: type }),
      ...(references.length > 0 && { references }),
    }
  }

  /**
   * A subject with another copy of the file is left unchanged, because the built-in text is abridged
   * and would be incompatible. The result is not cached, because the subject may be deleted later.
   */
  #importedVersion(subject: string, definition: SchemaDefinition): Promise<number> {
    const { settings, client } = this.#options
    const { 'auto.register.schemas': registers, 'normalize.schemas': normalize } = settings
    const action = `${registers ? 'register' : 'find'} the imported schema in subject ${subject}`
    const lookUp = (): Promise<RegisteredSchema> =>
      this.#client.lookUp(subject, definition, normalize)
    return callRegistry(action, settings, client.signal, async () => {
      const found =
        (await nullIfNotFound(lookUp())) ??
        (await nullIfNotFound(this.#client.version(subject, 'latest')))
      if (found === null && registers) await this.#client.register(subject, definition, normalize)
      return (found ?? (await lookUp())).version
    })
  }

  async #idOf(subject: string, definition: SchemaDefinition): Promise<number> {
    const { 'auto.register.schemas': registers, 'normalize.schemas': normalize } =
      this.#options.settings
    const action = `${registers ? 'register' : 'find'} the schema in subject ${subject}`
    const { result } = await this.#call(action, definition.schema, async () =>
      registers
        ? await this.#client.register(subject, definition, normalize)
        : (await this.#client.lookUp(subject, definition, normalize)).id,
    )
    return result
  }

  #byId(id: number): Promise<Cached<FetchedSchema>> {
    return this.#call(`fetch schema ${id}`, '', async () =>
      this.#parse(id, await this.#client.schema(id)),
    )
  }

  async #versionOf(
    subject: string,
    id: number,
    definition: SchemaDefinition,
  ): Promise<number | null> {
    // A soft-deleted version keeps its number.
    const path = `${subjectPath(subject)}?deleted=true`
    const { result } = await this.#call(`find schema ${id} in subject ${subject}`, '', () =>
      nullIfNotFound(this.#client.request<RegisteredSchema>('POST', path, definition)),
    )
    return result?.version ?? null
  }

  async #parse(id: number, found: SchemaDefinition, subject?: string): Promise<FetchedSchema> {
    const { schema, schemaType = 'AVRO', references } = found
    const { type } = this.#options
    if (schemaType !== type)
      throw new DataError(
        `The converter expects type ${type}, but the schema has type ${schemaType}`,
      )
    const definition = { schema, schemaType, references }
    return { id, definition, parsed: await this.#client.parse(definition, subject) }
  }

  /** `action` and `text` together identify the result in the cache. */
  async #call<Result>(
    action: string,
    text: string,
    call: () => Promise<Result>,
    ttlMs = Infinity,
  ): Promise<Cached<Result>> {
    const { settings, client } = this.#options
    const key = `${action}\n${text}`
    const known = this.#cache.get(key) as Cached<Result> | undefined
    if (known !== undefined && known.expiryMs > monotonicMs()) return known
    const result = await callRegistry(action, settings, client.signal, call)
    const cached = { result, expiryMs: monotonicMs() + ttlMs }
    setBounded(this.#cache, key, cached, settings['schemas.cache.config'])
    return cached
  }

  #warnAboutSelection(reason: string): void {
    const { settings } = this.#options
    if (settings['use.latest.version']) this.#warn(`use.latest.version is ignored ${reason}`)
    if (settings['use.schema.id'] >= 0) this.#warn(`use.schema.id is ignored ${reason}`)
  }

  #warn(message: string): void {
    if (!this.#warnings.has(message)) this.#options.context.warn(message)
    this.#warnings.add(message)
  }
}

async function nullIfNotFound(
  request: Promise<RegisteredSchema>,
): Promise<RegisteredSchema | null> {
  try {
    return await request
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return null
    throw error
  }
}
