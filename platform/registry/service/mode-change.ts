import { RegistryError } from '../client/registry-types.ts'
import type { StoreRecord } from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import { checkUnreferenced, removeVersions } from './deletion.ts'
import { isRetained } from './lookups.ts'
import { modeOf } from './subject-settings.ts'

/** An import starts from nothing unless it is forced, so it also drops soft-deleted versions. */
export function changeMode(
  state: RegistryState,
  subject: string,
  mode: string | null,
  isForced: boolean,
): readonly StoreRecord[] {
  const record: StoreRecord = { type: 'MODE', subject, value: mode }
  if (mode !== 'IMPORT' || isForced || modeOf(state, subject) === 'IMPORT') return [record]
  const versions = state.versionsIn(subject).filter((each) => !isRetained(each.subject))
  if (versions.some(({ deleted }) => !deleted)) {
    throw new RegistryError(42205, 'Cannot import since found existing subjects')
  }
  checkUnreferenced(state, versions, true)
  return [...removeVersions(state, versions), record]
}
