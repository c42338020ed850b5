import { schemaRecord, type SchemaVersion } from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import type { RegistryChange } from '../store/schema-store.ts'
import { contextOf, joinSubject } from '../store/subject-name.ts'
import { removeSettings, tombstoneOf } from './deletion.ts'
import { isRetained, RETAINED_SUBJECT, targetOf } from './lookups.ts'

/**
 * Removes every subject, config and mode. Each schema moves to the retained subject of its context,
 * with its ID as the version, so that records and clients that have the ID can still resolve it.
 */
export function deleteAllButIds(state: RegistryState): RegistryChange<void> {
  const visible = [...state.allVersions()].filter(({ subject }) => !isRetained(subject))
  const retainedOf = ({ subject }: SchemaVersion): string =>
    joinSubject(contextOf(subject), RETAINED_SUBJECT)
  const copies = new Map<string, SchemaVersion>()
  for (const each of visible) {
    const subject = retainedOf(each)
    if (state.version(subject, each.id) !== null) continue
    const references = each.references.map((reference) => {
      const target = targetOf(state, reference, each.subject)
      if (target === null) return reference
      const isNeighbor = contextOf(target.subject) === contextOf(subject)
      const name = isNeighbor
        ? RETAINED_SUBJECT
        : `:${contextOf(target.subject)}:${RETAINED_SUBJECT}`
      return { name: reference.name, subject: name, version: target.id }
    })
    const copy = { ...each, subject, version: each.id, references, deleted: false }
    copies.set(`${subject}:${each.id}`, copy)
  }
  const settings = new Set([...state.configs.keys(), ...state.modes.keys()])
  const records = [
    ...[...copies.values()].map(schemaRecord),
    ...visible.map(tombstoneOf),
    ...[...settings].flatMap((subject) => removeSettings(state, subject)),
    ...state.contexts
      .slice(1)
      .map((context) => ({ type: 'CONTEXT', context, value: null }) as const),
  ]
  return { records, result: undefined }
}

/** Writes the schemas and highest IDs of a deleted topic to its successor. */
export function copyIds(old: RegistryState): RegistryChange<void> {
  const versions = [...old.allVersions()]
  const contexts = new Set([...old.contexts, ...versions.map(({ subject }) => contextOf(subject))])
  const maxIds = [...contexts].map(
    (context) => ({ type: 'MAX_ID', context, value: old.maxId(context) }) as const,
  )
  return { records: [...maxIds, ...versions.map(schemaRecord)], result: undefined }
}
