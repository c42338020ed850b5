// Applies field.exclude.list and field.renames to documents and to the descriptions of updates.
import { DataError } from '../../../connect/api/index.ts'
import {
  decodeDocument,
  encodeDocument,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../../databases/bson/bson-values.ts'
import type { MongoValues } from './mongodb-settings.ts'

interface Rule {
  readonly path: readonly string[]
  /** Replaces the last part of the path. Null removes the field. */
  readonly newName: string | null
}

const INDEX = /^\d+$/

/** The rules of one collection. A rename throws `DataError` if the new name is taken. */
export class FieldRules {
  readonly #rules: readonly Rule[]

  constructor(
    values: Pick<MongoValues, 'field.exclude.list' | 'field.renames'>,
    namespace: string,
  ) {
    const entries = [values['field.exclude.list'], values['field.renames']].join().split(',')
    this.#rules = entries.flatMap((entry) => {
      const [qualified = '', newName = null] = entry.trim().split(':')
      const path = qualified.split('.').slice(2)
      const pattern = namespacePatternOf(qualified)
      const applies = path.length > 0 && new RegExp(`^(?:${pattern})$`, 'i').test(namespace)
      return applies ? [{ path, newName }] : []
    })
  }

  applyToDocument(bytes: Buffer): Buffer {
    return this.#edit(bytes, (document, rule) => editValue(document, rule, 0))
  }

  /** The names in `updatedFields` are dotted paths, which may contain array indexes. */
  applyToUpdatedFields(bytes: Buffer): Buffer {
    return this.#edit(bytes, editUpdatedFields)
  }

  /**
   * For a removed field or a truncated array. As in Debezium, a rule applies to its own field and
   * to the field's ancestors. Returns null for a name that is excluded.
   */
  applyToName(dotted: string): string | null {
    const rule = this.#rules.find(({ path }) => startsWith(path, namesIn(dotted)))
    return rule === undefined ? dotted : renamed(dotted, rule)
  }

  #edit(bytes: Buffer, edit: (document: BsonDocument, rule: Rule) => void): Buffer {
    if (this.#rules.length === 0) return bytes
    const document = decodeDocument(bytes)
    for (const rule of this.#rules) edit(document, rule)
    return encodeDocument(document)
  }
}

/** The regular expression for the collections that a rule applies to. */
export function namespacePatternOf(rule: string): string {
  return rule.split('.', 2).join('\\.').replaceAll('*', '.*')
}

/** A path continues through an array of documents, but not through an array of arrays. */
function editValue(value: BsonValue | undefined, rule: Rule, depth: number): void {
  const name = rule.path[depth] ?? ''
  for (const document of Array.isArray(value) ? value : [value]) {
    if (!isDocument(document)) continue
    if (depth + 1 < rule.path.length) editValue(document.get(name), rule, depth + 1)
    else move(document, name, rule.newName)
  }
}

function editUpdatedFields(fields: BsonDocument, rule: Rule): void {
  const exact = rule.path.join('.')
  for (const dotted of fields.has(exact) ? [exact] : Array.from(fields.keys())) {
    const names = dotted === exact ? rule.path : namesIn(dotted)
    if (startsWith(names, rule.path)) move(fields, dotted, renamed(dotted, rule))
    // Debezium looks no further than the first ancestor, even if several array items changed.
    else if (startsWith(rule.path, names)) return editValue(fields.get(dotted), rule, names.length)
  }
}

/** A renamed field becomes the last of its document. */
function move(document: BsonDocument, name: string, newName: string | null): void {
  const value = document.get(name)
  if (value === undefined) return
  if (newName !== null && document.has(newName)) {
    throw new DataError(`field.renames cannot rename "${name}", because "${newName}" exists`)
  }
  document.delete(name)
  if (newName !== null) document.set(newName, value)
}

function renamed(dotted: string, { path, newName }: Rule): string | null {
  if (newName === null) return null
  let depth = 0
  const rename = (part: string): string =>
    !INDEX.test(part) && (depth += 1) === path.length ? newName : part
  return dotted.split('.').map(rename).join('.')
}

/** Drops the array indexes of a path, unless it leads into an array of arrays. */
function namesIn(dotted: string): readonly string[] {
  const parts = dotted.split('.')
  const keepsIndexes = parts.length === 1 || /(?:^|\.)\d+\.\d+(?:\.|$)/.test(dotted)
  return keepsIndexes ? parts : parts.filter((part) => !INDEX.test(part))
}

function startsWith(path: readonly string[], prefix: readonly string[]): boolean {
  return prefix.every((name, index) => path[index] === name)
}
