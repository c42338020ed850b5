import { findTimeZone } from '../../common/time-zone.ts'

const OFFSET = /^(?:UTC?|GMT)?[+-](?:[01]\d|2[0-3])(?::?[0-5]\d){0,2}$/
/** The IDs of the tz database that look like Java's abbreviations, such as PST, or like offsets. */
const SHORT_ID = /^(?:Z|UT|UTC|UCT|GMT(?:[+-]?0)?|[CEMW]ET|[EHM]ST|PRC|RO[CK])$/

/** Unlike `findTimeZone`, Joda-Time is case-sensitive, and has no abbreviations or one-digit offsets. */
export function isJodaTimeZone(id: string): boolean {
  if (OFFSET.test(id) || SHORT_ID.test(id)) return true
  if (/^[A-Za-z]{3}$|^[A-Za-z]*[+-]\d|(?:^|\/)[a-z]/.test(id) || findTimeZone(id) === null)
    return false

  // Intl corrects the case of an ID, but replaces an alias with another ID.
  const { timeZone } = new Intl.DateTimeFormat('en-US', { timeZone: id }).resolvedOptions()
  return timeZone === id || timeZone.toLowerCase() !== id.toLowerCase()
}
