import { RegistryError } from '../client/registry-types.ts'
import { schemaRecord, type SchemaVersion, type StoreRecord } from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import type { RegistryChange } from '../store/schema-store.ts'
import { contextOf } from '../store/subject-name.ts'
import {
  findVersion,
  isRetained,
  LATEST,
  referrersOf,
  subjectNotFound,
  targetOf,
} from './lookups.ts'
import { checkWritable } from './subject-settings.ts'

/** Returns the deleted version numbers. */
export function deleteSubject(
  state: RegistryState,
  subject: string,
  isPermanent: boolean,
): RegistryChange<readonly number[]> {
  const all = state.versionsOf(subject)
  const newest = all.at(-1)
  if (newest === undefined) throw subjectNotFound(subject)
  checkWritable(state, subject)
  const live = all.filter(({ deleted }) => !deleted)
  checkOrder(`Subject '${subject}'`, live.length === 0, isPermanent, [40404, 40405])
  const targets = isPermanent ? all : live
  checkUnreferenced(state, targets, isPermanent)
  const records: readonly StoreRecord[] = isPermanent
    ? [...removeVersions(state, targets), ...removeSettings(state, subject)]
    : [{ type: 'DELETE_SUBJECT', subject, value: newest.version }]
  return {
    records,
    result: targets.map(({ version }) => version),
  }
}

export function deleteVersion(
  state: RegistryState,
  subject: string,
  version: number,
  isPermanent: boolean,
): RegistryChange<number> {
  const target = findVersion(state, subject, version, isPermanent || version !== LATEST)
  checkWritable(state, subject)
  const name = `Subject '${subject}' Version ${target.version}`
  checkOrder(name, target.deleted, isPermanent, [40406, 40407])
  checkUnreferenced(state, [target], isPermanent)
  const records = isPermanent
    ? removeVersions(state, [target])
    : [schemaRecord({ ...target, deleted: true })]
  const isLast = isPermanent && state.versionsOf(subject).length === 1
  return {
    records: [...records, ...(isLast ? removeSettings(state, subject) : [])],
    result: target.version,
  }
}

/** A hard delete must follow a soft delete. */
function checkOrder(
  name: string,
  isSoftDeleted: boolean,
  isPermanent: boolean,
  [repeated, premature]: readonly [number, number],
): void {
  if (isSoftDeleted === isPermanent) return
  throw isPermanent
    ? new RegistryError(premature, `${name} was not deleted first before being permanently deleted`)
    : new RegistryError(
        repeated,
        `${name} was soft deleted.Set permanent=true to delete permanently`,
      )
}

/** Throws 42206 if a version other than the targets refers to one of them. */
export function checkUnreferenced(
  state: RegistryState,
  targets: readonly SchemaVersion[],
  isPermanent: boolean,
): void {
  const referrer = referrersOf(state, targets).find(
    (each) => !targets.includes(each) && (isPermanent || !each.deleted),
  )
  if (referrer === undefined) return
  const target = referrer.references
    .map((reference) => targetOf(state, reference, referrer.subject))
    .find((each) => each !== null && targets.includes(each))
  const key = `{magic=1,keytype=SCHEMA,subject=${target?.subject},version=${target?.version}}`
  throw new RegistryError(42206, `One or more references exist to the schema ${key}.`)
}

/** Hard-deletes versions. An ID that loses its last visible version also loses its retained copy. */
export function removeVersions(
  state: RegistryState,
  versions: readonly SchemaVersion[],
): readonly StoreRecord[] {
  const removed = new Set(versions)
  const copies = versions.flatMap(({ subject, id }) => {
    const others = state.withId(contextOf(subject), id).filter((each) => !removed.has(each))
    const isOrphan = others.length > 0 && others.every((each) => isRetained(each.subject))
    return isOrphan && referrersOf(state, others).length === 0 ? others : []
  })
  const contexts = new Set(versions.map(({ subject }) => contextOf(subject)))
  return [
    ...[...contexts].map((context): StoreRecord => ({
      type: 'MAX_ID',
      context,
      value: state.maxId(context),
    })),
    ...[...versions, ...new Set(copies)].map(tombstoneOf),
  ]
}

export function tombstoneOf({ subject, version }: SchemaVersion): StoreRecord {
  return { type: 'SCHEMA', subject, version, value: null }
}

export function removeSettings(
  { configs, modes }: RegistryState,
  subject: string,
): readonly StoreRecord[] {
  return [
    ...(configs.has(subject) ? [{ type: 'CONFIG', subject, value: null } as const] : []),
    ...(modes.has(subject) ? [{ type: 'MODE', subject, value: null } as const] : []),
  ]
}
