// Finds subjects, versions and IDs, and throws the REST API's errors for those that do not exist.
import { RegistryError } from '../client/registry-types.ts'
import type { SchemaReference } from '../formats/schema-format.ts'
import { guidOf } from '../store/content-hash.ts'
import type { SchemaVersion } from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import {
  contextOf,
  isQualified,
  joinSubject,
  qualify,
  splitSubject,
} from '../store/subject-name.ts'

export const LATEST = -1
/** After a reset, this subject holds the schemas whose IDs clients may have cached. */
export const RETAINED_SUBJECT = '_kafkette_retained'

/** Retained schemas can be fetched, but are not listed. */
export function isRetained(subject: string): boolean {
  return splitSubject(subject).name === RETAINED_SUBJECT
}

export function subjectNotFound(subject: string): RegistryError {
  return new RegistryError(40401, `Subject '${subject}' not found.`)
}

export function versionsOf(
  state: RegistryState,
  subject: string,
  includesDeleted = false,
): readonly SchemaVersion[] {
  return state.versionsOf(subject).filter(({ deleted }) => includesDeleted || !deleted)
}

/** Throws 40401 or 40402. */
export function findVersion(
  state: RegistryState,
  subject: string,
  version: number,
  includesDeleted = false,
): SchemaVersion {
  const found =
    version === LATEST
      ? versionsOf(state, subject, includesDeleted).at(-1)
      : state.version(subject, version)
  if (found && (includesDeleted || !found.deleted)) return found
  if (versionsOf(state, subject, includesDeleted).length === 0) throw subjectNotFound(subject)
  throw new RegistryError(40402, `Version ${version} not found.`)
}

/** An unqualified subject that the default context lacks is looked for in the other contexts. */
export function searchContexts(state: RegistryState, subject: string): string {
  if (isQualified(subject)) return subject
  const candidates = state.contexts.map((context) => joinSubject(context, subject))
  if (candidates.length === 1) return subject
  return candidates.find((each) => state.versionsOf(each).length > 0) ?? subject
}

/** Returns the versions that have this ID in the context that `subject` selects. Throws 40403. */
export function findId(
  state: RegistryState,
  id: number,
  subject: string,
): readonly [SchemaVersion, ...SchemaVersion[]] {
  const hasId = (context: string): boolean =>
    state.withId(context, id).some((each) => each.subject === joinSubject(context, subject))
  const named = isQualified(subject) ? undefined : state.contexts.find(hasId)
  const found = state.withId(named ?? contextOf(subject), id)
  const [first, ...others] = found.toSorted(
    (a, b) => Number(isRetained(a.subject)) - Number(isRetained(b.subject)),
  )
  if (first === undefined) throw new RegistryError(40403, `Schema ${id} not found`)
  return [first, ...others]
}

/** Throws `RegistryError` if no version has this GUID. */
export function findGuid(
  state: RegistryState,
  guid: string,
): readonly [SchemaVersion, ...SchemaVersion[]] {
  const [first, ...others] = [...state.allVersions()].filter((each) => guidOf(each) === guid)
  if (first === undefined) throw new RegistryError(40403, `Schema ${guid} not found`)
  return [first, ...others]
}

/** An unqualified reference is in the context of the schema that has it. */
export function targetOf(
  state: RegistryState,
  { subject, version }: SchemaReference,
  parentSubject: string,
): SchemaVersion | null {
  const target = qualify(subject, contextOf(parentSubject))
  if (version !== LATEST) return state.version(target, version)
  return versionsOf(state, target).at(-1) ?? null
}

/** The versions that refer directly to one of `targets`. */
export function referrersOf(
  state: RegistryState,
  targets: readonly SchemaVersion[],
): readonly SchemaVersion[] {
  const wanted = new Set<SchemaVersion | null>(targets)
  return [...state.allVersions()].filter(({ references, subject }) =>
    references.some((reference) => wanted.has(targetOf(state, reference, subject))),
  )
}
