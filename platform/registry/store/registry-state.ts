import { identityOf } from './content-hash.ts'
import {
  schemaRecord,
  type SchemaContent,
  type SchemaVersion,
  type StoreRecord,
  type SubjectConfig,
} from './records.ts'
import { contextOf, DEFAULT_CONTEXT, splitSubject } from './subject-name.ts'

/** The contents of `_schemas`. Loading and live operation both go through `apply`. */
export class RegistryState {
  readonly #subjects = new Map<string, Map<number, SchemaVersion>>()
  readonly #byId = new Index()
  readonly #byContent = new Index()
  readonly #configs = new Map<string, SubjectConfig>()
  readonly #modes = new Map<string, string>()
  readonly #contexts = new Set<string>()
  readonly #maxIds = new Map<string, number>()

  /** By subject. */
  get configs(): ReadonlyMap<string, SubjectConfig> {
    return this.#configs
  }

  /** By subject. */
  get modes(): ReadonlyMap<string, string> {
    return this.#modes
  }

  /** Sorted, so the default context is first. */
  get contexts(): readonly string[] {
    return [DEFAULT_CONTEXT, ...[...this.#contexts].sort()]
  }

  /** Sorted. A subject exists until all its versions are hard-deleted. */
  get subjects(): readonly string[] {
    return [...this.#subjects.keys()].sort()
  }

  /** Oldest first, including soft-deleted versions. */
  versionsOf(subject: string): readonly SchemaVersion[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])].sort((a, b) => a.version - b.version)
  }

  version(subject: string, version: number): SchemaVersion | null {
    return this.#subjects.get(subject)?.get(version) ?? null
  }

  *allVersions(): Generator<SchemaVersion> {
    for (const versions of this.#subjects.values()) yield* versions.values()
  }

  withId(context: string, id: number): readonly SchemaVersion[] {
    return this.#byId.get(context, id)
  }

  withContent(context: string, content: SchemaContent): readonly SchemaVersion[] {
    return this.#byContent.get(context, identityOf(content))
  }

  /** The highest ID that the context has ever used, or 0. */
  maxId(context: string): number {
    return this.#maxIds.get(context) ?? 0
  }

  apply(record: StoreRecord): void {
    switch (record.type) {
      case 'SCHEMA':
        return this.#put(record.subject, record.version, record.value)
      case 'CONFIG':
        return setOrDelete(this.#configs, record.subject, record.value)
      case 'MODE':
        return setOrDelete(this.#modes, record.subject, record.value)
      case 'DELETE_SUBJECT':
        for (const each of this.versionsOf(record.subject)) {
          if (each.version > (record.value ?? 0)) break
          this.#put(each.subject, each.version, { ...each, deleted: true })
        }
        return
      case 'CLEAR_SUBJECT':
        if (record.value === null) return
        for (const each of this.versionsIn(record.subject)) {
          if (each.deleted) this.#put(each.subject, each.version, null)
        }
        return
      case 'CONTEXT':
        if (record.value === null) this.#contexts.delete(record.context)
        else if (record.context !== DEFAULT_CONTEXT) this.#contexts.add(record.context)
        return
      case 'MAX_ID':
        return this.#useId(record.context, record.value ?? 0)
    }
  }

  /** The versions of a subject, or of a whole context if the subject has no name. */
  versionsIn(subject: string): readonly SchemaVersion[] {
    const { context, name } = splitSubject(subject)
    if (name !== '') return this.versionsOf(subject)
    return [...this.allVersions()].filter((each) => contextOf(each.subject) === context)
  }

  /** Returns records that restate what is currently known under this record's key. */
  restate(record: StoreRecord): readonly StoreRecord[] {
    switch (record.type) {
      case 'SCHEMA':
        return [{ ...record, value: this.version(record.subject, record.version) }]
      case 'CONFIG':
        return [{ ...record, value: this.#configs.get(record.subject) ?? null }]
      case 'MODE':
        return [{ ...record, value: this.#modes.get(record.subject) ?? null }]
      case 'CONTEXT':
        return [{ ...record, value: this.#contexts.has(record.context) || null }]
      case 'MAX_ID':
        return [{ ...record, value: this.maxId(record.context) }]
      default: {
        const deleted = this.versionsOf(record.subject).filter((each) => each.deleted)
        return [...deleted.map(schemaRecord), { ...record, value: null }]
      }
    }
  }

  #put(subject: string, version: number, value: SchemaVersion | null): void {
    const context = contextOf(subject)
    const versions = this.#subjects.get(subject) ?? new Map<number, SchemaVersion>()
    const old = versions.get(version)
    if (old !== undefined) {
      this.#byId.delete(context, old.id, old)
      this.#byContent.delete(context, identityOf(old), old)
    }
    setOrDelete(versions, version, value)
    setOrDelete(this.#subjects, subject, versions.size === 0 ? null : versions)
    if (value === null) return
    this.#byId.add(context, value.id, value)
    this.#byContent.add(context, identityOf(value), value)
    this.#useId(context, value.id)
  }

  #useId(context: string, id: number): void {
    this.#maxIds.set(context, Math.max(id, this.maxId(context)))
  }
}

/** Finds the versions of a context that share a key. */
class Index {
  readonly #versions = new Map<string, Set<SchemaVersion>>()

  get(context: string, key: string | number): readonly SchemaVersion[] {
    return [...(this.#versions.get(`${context}:${key}`) ?? [])]
  }

  add(context: string, key: string | number, version: SchemaVersion): void {
    const name = `${context}:${key}`
    this.#versions.set(name, (this.#versions.get(name) ?? new Set()).add(version))
  }

  delete(context: string, key: string | number, version: SchemaVersion): void {
    const name = `${context}:${key}`
    const versions = this.#versions.get(name)
    versions?.delete(version)
    if (versions?.size === 0) this.#versions.delete(name)
  }
}

function setOrDelete<Key, Value>(map: Map<Key, Value>, key: Key, value: Value | null): void {
  if (value === null) map.delete(key)
  else map.set(key, value)
}
