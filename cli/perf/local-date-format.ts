import { DatePattern } from '../../src/base/dates/date-pattern.ts'
import { messageOf } from '../../src/base/errors.ts'
import { ToolError } from '../tool-errors.ts'

export type DateFormat = (epochMs: number) => string

const MINUTE_MS = 60_000
/** `DatePattern` knows only UTC, so this character holds the place of each time zone field. */
const ZONE_MARK = '\uE000'

/** Java's SimpleDateFormat in English and the local time zone. Throws `ToolError` if invalid. */
export function localDateFormat(source: string): DateFormat {
  const zoneFields: string[] = []
  const marked = source.replaceAll(/'[^']*'|z+|Z+|X+/g, (token) => {
    if (token.startsWith("'")) return token
    zoneFields.push(token)
    return ZONE_MARK
  })
  let pattern: DatePattern
  try {
    pattern = new DatePattern(marked)
  } catch (error) {
    throw new ToolError(messageOf(error))
  }
  return (epochMs) => {
    const date = new Date(epochMs)
    return zoneFields.reduce(
      (text, field) => text.replace(ZONE_MARK, formatZone(field, date)),
      pattern.format(epochMs - date.getTimezoneOffset() * MINUTE_MS),
    )
  }
}

function formatZone(field: string, date: Date): string {
  if (field.startsWith('z')) {
    const timeZoneName = field.length < 4 ? 'short' : 'long'
    const parts = new Intl.DateTimeFormat('en-US', { timeZoneName }).formatToParts(date)
    return parts.find(({ type }) => type === 'timeZoneName')?.value ?? ''
  }
  const offset = -date.getTimezoneOffset()
  if (field.startsWith('X') && offset === 0) return 'Z'
  const twoDigits = (value: number): string => String(Math.floor(value)).padStart(2, '0')
  const hours = `${offset < 0 ? '-' : '+'}${twoDigits(Math.abs(offset) / 60)}`
  if (field === 'X') return hours
  return `${hours}${/^X{3}/.test(field) ? ':' : ''}${twoDigits(Math.abs(offset) % 60)}`
}
