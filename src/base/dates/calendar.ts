const DAY_MS = 86_400_000
export const WEEKDAYS: readonly string[] =
  'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ')
export const MONTHS: readonly string[] =
  'January February March April May June July August September October November December'.split(' ')
/** The Gregorian calendar repeats every 400 years. */
const ERA_DAYS = 146_097
/** Days from 0000-03-01 to 1970-01-01. */
const EPOCH_DAYS = 719_468

/** A UTC time in each of the formats that Connect writes. */
export interface DateStrings {
  /** `2024-01-31` */
  readonly date: string
  /** `23:59:59.999Z` */
  readonly time: string
  /** `2024-01-31T23:59:59.999Z` */
  readonly timestamp: string
  /** `Wed Jan 31 23:59:59 UTC 2024`, Java's Date.toString. */
  readonly javaDate: string
}

/** Days since 1970-01-01 and milliseconds since midnight. Both are safe integers for any int64. */
export function splitDays(epochMs: number | bigint): readonly [days: number, ofDayMs: number] {
  if (typeof epochMs === 'number') {
    const days = Math.floor(epochMs / DAY_MS)
    return [days, epochMs - days * DAY_MS]
  }
  const [carry, msOfDay] = splitDays(Number(epochMs % BigInt(DAY_MS)))
  return [Number(epochMs / BigInt(DAY_MS)) + carry, msOfDay]
}

export function formatDateStrings(epochMs: number | bigint): DateStrings {
  const [days, msOfDay] = splitDays(epochMs)
  const { year, month, day } = civilFromDays(days)
  const clock = [3_600_000, 60_000, 1000]
    .map((unit, index) => pad(Math.floor(msOfDay / unit) % (index === 0 ? 24 : 60), 2))
    .join(':')
  const date = `${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)}`
  const time = `${clock}.${pad(msOfDay % 1000, 3)}Z`
  const weekday = (WEEKDAYS[weekdayIndex(days)] ?? '').slice(0, 3)
  const javaDate = `${weekday} ${(MONTHS[month - 1] ?? '').slice(0, 3)} ${pad(day, 2)} ${clock} UTC ${year}`
  return { date, time, timestamp: `${date}T${time}`, javaDate }
}

/** Formats as Connect does: a time before 1970-01-02, a date at midnight, otherwise a timestamp. */
export function formatConnectDate(epochMs: number | bigint): string {
  const strings = formatDateStrings(epochMs)
  if (epochMs < DAY_MS) return strings.time
  return splitDays(epochMs)[1] === 0 ? strings.date : strings.timestamp
}

/** Returns the days since 1970-01-01, or null for an invalid date. */
export function daysFromCivil(year: number, month: number, day: number): number | null {
  const shifted = month <= 2 ? year - 1 : year
  const era = Math.floor(shifted / 400)
  const dayOfEra = shifted - era * 400
  const dayOfYear = Math.floor((153 * (month + (month > 2 ? -3 : 9)) + 2) / 5) + day - 1
  const days =
    era * ERA_DAYS +
    dayOfEra * 365 +
    Math.floor(dayOfEra / 4) -
    Math.floor(dayOfEra / 100) +
    dayOfYear
  const found = civilFromDays(days - EPOCH_DAYS)
  const isValid = found.year === year && found.month === month && found.day === day
  return isValid ? days - EPOCH_DAYS : null
}

/** Howard Hinnant's civil_from_days: years begin in March, so that the leap day is the last. */
export function civilFromDays(epochDays: number): { year: number; month: number; day: number } {
  const days = epochDays + EPOCH_DAYS
  const era = Math.floor(days / ERA_DAYS)
  const dayOfEra = days - era * ERA_DAYS
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / 146_096)) /
      365,
  )
  const dayOfYear =
    dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100))
  const shifted = Math.floor((5 * dayOfYear + 2) / 153)
  const month = shifted < 10 ? shifted + 3 : shifted - 9
  const day = dayOfYear - Math.floor((153 * shifted + 2) / 5) + 1
  return { year: yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, day }
}

/** From 0 for Sunday to 6 for Saturday. */
export function weekdayIndex(days: number): number {
  return (((days + 4) % 7) + 7) % 7
}

/** From 1 for Monday to 7 for Sunday. */
export function isoWeekday(days: number): number {
  return weekdayIndex(days - 1) + 1
}

/** Adds leading zeros to a non-negative integer. */
export function pad(value: number, width = 2): string {
  return String(value).padStart(width, '0')
}
