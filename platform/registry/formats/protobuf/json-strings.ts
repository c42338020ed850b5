// The well-known types that the JSON mapping writes as strings. See json-mapping.ts.
import { daysFromCivil, formatDateStrings } from '../../../../src/base/dates/calendar.ts'
import { defaultJsonName } from './model.ts'
import type { WireMessage, WireValue } from './wire-codec.ts'

export interface StringForm {
  readonly example: string
  /** Returns null for invalid text. */
  parse(text: string): WireMessage | null
  /** Returns null for a value outside the range of the type. */
  format(values: WireMessage): string | null
}

/** 0001-01-01T00:00:00Z and 9999-12-31T23:59:59Z. */
const MIN_SECONDS = -62_135_596_800
const MAX_SECONDS = 253_402_300_799
const MAX_DURATION_SECONDS = 315_576_000_000
const MAX_NANOS = 999_999_999
const TIMESTAMP =
  /^(\d{4})-(\d\d)-(\d\d)T([01]\d|2[0-3]):([0-5]\d):([0-5]\d)(?:\.(\d{1,9}))?(?:Z|([+-])(\d\d):([0-5]\d))$/

function toTime(seconds: number, nanos: number): WireMessage {
  // Adding zero turns -0 into 0.
  return new Map<number, WireValue>().set(1, seconds + 0).set(2, nanos + 0)
}

function parseNanos(digits = ''): number {
  return Number(digits.padEnd(9, '0'))
}

/** Uses 0, 3, 6 or 9 digits. */
function formatNanos(nanos: number): string {
  return nanos === 0
    ? ''
    : `.${String(nanos)
        .padStart(9, '0')
        .replace(/(?:000)+$/, '')}`
}

function partsOf(values: WireMessage): readonly [seconds: number, nanos: number] {
  return [Number(values.get(1) ?? 0), Number(values.get(2) ?? 0)]
}

const TIMESTAMP_FORM: StringForm = {
  example: '2024-01-31T12:00:00Z',
  parse(text) {
    const match = TIMESTAMP.exec(text)
    if (match === null) return null
    const part = (index: number): number => Number(match[index] ?? 0)
    const days = daysFromCivil(part(1), part(2), part(3))
    if (days === null) return null
    const offset = (part(9) * 3600 + part(10) * 60) * (match[8] === '-' ? -1 : 1)
    const seconds = days * 86_400 + part(4) * 3600 + part(5) * 60 + part(6) - offset
    return seconds < MIN_SECONDS || seconds > MAX_SECONDS
      ? null
      : toTime(seconds, parseNanos(match[7]))
  },
  format(values) {
    const [seconds, nanos] = partsOf(values)
    if (seconds < MIN_SECONDS || seconds > MAX_SECONDS || nanos < 0 || nanos > MAX_NANOS)
      return null
    const { date, time } = formatDateStrings(seconds * 1000)
    return `${date}T${time.slice(0, 8)}${formatNanos(nanos)}Z`
  },
}

const DURATION_FORM: StringForm = {
  example: '1.5s',
  parse(text) {
    const match = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text)
    if (match === null || Number(match[2]) > MAX_DURATION_SECONDS) return null
    const sign = match[1] === '-' ? -1 : 1
    return toTime(sign * Number(match[2]), sign * parseNanos(match[3]))
  },
  format(values) {
    const [seconds, nanos] = partsOf(values)
    if (
      Math.abs(seconds) > MAX_DURATION_SECONDS ||
      Math.abs(nanos) > MAX_NANOS ||
      seconds * nanos < 0
    )
      return null
    return `${seconds < 0 || nanos < 0 ? '-' : ''}${Math.abs(seconds)}${formatNanos(Math.abs(nanos))}s`
  },
}

const FIELD_MASK_FORM: StringForm = {
  example: 'user.displayName,photo',
  parse(text) {
    const paths = text.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).split(',')
    return new Map([[1, paths.filter((path) => path !== '')]])
  },
  format: (values) => ((values.get(1) ?? []) as string[]).map(defaultJsonName).join(','),
}

export const STRING_FORMS: ReadonlyMap<string, StringForm> = new Map([
  ['google.protobuf.Timestamp', TIMESTAMP_FORM],
  ['google.protobuf.Duration', DURATION_FORM],
  ['google.protobuf.FieldMask', FIELD_MASK_FORM],
])
