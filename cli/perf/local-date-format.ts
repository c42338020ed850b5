import { DatePattern, type ZoneOffset } from '../../src/base/dates/date-pattern.ts'
import { messageOf } from '../../src/base/errors.ts'
import { ToolError } from '../tool-errors.ts'

export type DateFormat = (epochMs: number) => string

const MINUTE_MS = 60_000

/** Java's SimpleDateFormat in English and the local time zone. Throws `ToolError` if invalid. */
export function localDateFormat(source: string): DateFormat {
  try {
    const pattern = new DatePattern(source)
    return (epochMs) => pattern.format(epochMs, localZoneAt(new Date(epochMs)))
  } catch (error) {
    throw new ToolError(messageOf(error))
  }
}

function localZoneAt(date: Date): ZoneOffset {
  return {
    offsetMs: -date.getTimezoneOffset() * MINUTE_MS,
    name: (timeZoneName) => {
      const parts = new Intl.DateTimeFormat('en-US', { timeZoneName }).formatToParts(date)
      return parts.find(({ type }) => type === 'timeZoneName')?.value ?? ''
    },
  }
}
