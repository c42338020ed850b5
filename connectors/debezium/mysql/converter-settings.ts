// The settings of Debezium's built-in column converters. Only the MySQL connector has any.
import { ConnectorSettings, type SettingTable } from '../../../connect/api/index.ts'
import { daysFromCivil } from '../../../src/base/dates/calendar.ts'
import type { BuiltIns } from '../common/component-settings.ts'
import { patternsSetting } from '../common/shared-settings.ts'
import type { DateTime } from '../common/temporal-types.ts'

export type TemporalKind = 'date' | 'datetime' | 'timestamp'

const SELECTOR = patternsSetting('Patterns for the qualified names of the columns to convert.')
const DATE = String.raw`(?<year>\d{4})-(?<month>\d\d)-(?<day>\d\d)`
const MINUTE = String.raw`(?<hour>[01]\d|2[0-3]):(?<minute>[0-5]\d)`
const SECOND = String.raw`:(?<second>[0-5]\d)`
const ZONE = String.raw`(?:Z|(?<sign>[+-])(?<zoneHour>\d\d):(?<zoneMinute>[0-5]\d))`
const FORMATS: Readonly<Record<TemporalKind, readonly [RegExp, string]>> = {
  date: [new RegExp(`^${DATE}$`), '1970-01-01'],
  datetime: [new RegExp(`^${DATE} ${MINUTE}${SECOND}$`), '1970-01-01 00:00:00'],
  timestamp: [
    new RegExp(String.raw`^${DATE}T${MINUTE}(?:${SECOND}(?<fraction>\.\d{1,6})?)?${ZONE}$`),
    '1970-01-01T00:00:00Z',
  ],
}

export const TINY_INT_SETTINGS = new ConnectorSettings({
  settings: { selector: SELECTOR, 'length.checker': { type: 'boolean', default: true } },
})

export const JDBC_SINK_SETTINGS = new ConnectorSettings({
  settings: {
    'selector.boolean': SELECTOR,
    'selector.real': SELECTOR,
    'selector.string': SELECTOR,
    'treat.real.as.double': { type: 'boolean', default: true },
  },
})

export const ZERO_DATE_SETTINGS = new ConnectorSettings({
  settings: {
    selector: SELECTOR,
    'target.types': { type: 'list', default: ['DATE', 'DATETIME', 'TIMESTAMP'] },
    'fallback.date': fallbackSetting('date'),
    'fallback.datetime': fallbackSetting('datetime'),
    'fallback.timestamp': fallbackSetting('timestamp'),
  },
  families: ['column.*.fallback'],
})

/** The classes in the `mysql` package are deprecated aliases. */
export const MYSQL_CONVERTERS: BuiltIns = new Map<string, ConnectorSettings<SettingTable>>([
  ['io.debezium.connector.binlog.converters.TinyIntOneToBooleanConverter', TINY_INT_SETTINGS],
  ['io.debezium.connector.binlog.converters.JdbcSinkDataTypesConverter', JDBC_SINK_SETTINGS],
  ['io.debezium.connector.binlog.converters.ZeroDateFallbackConverter', ZERO_DATE_SETTINGS],
  ['io.debezium.connector.mysql.converters.TinyIntOneToBooleanConverter', TINY_INT_SETTINGS],
  ['io.debezium.connector.mysql.converters.JdbcSinkDataTypesConverter', JDBC_SINK_SETTINGS],
])

/**
 * Parses the replacement of a zero date. Returns null for `NULL` or no text, and a message for
 * invalid text. The time of day is in UTC, so it may be negative or exceed a day.
 */
export function parseFallback(kind: TemporalKind, text: string): DateTime | null | string {
  if (/^\s*(?:null)?\s*$/i.test(text)) return null
  const [pattern, example] = FORMATS[kind]
  const parts = pattern.exec(text.trim())?.groups
  const part = (name: string): number => Number(parts?.[name] ?? 0)
  const days = parts === undefined ? null : daysFromCivil(part('year'), part('month'), part('day'))
  if (days === null) return `Expected NULL or a ${kind} such as ${example}, but found ${text}`
  const zone = (part('zoneHour') * 60 + part('zoneMinute')) * (parts?.['sign'] === '-' ? -1 : 1)
  const seconds = (part('hour') * 60 + part('minute') - zone) * 60 + part('second')
  return { days, micros: seconds * 1e6 + Math.round(part('fraction') * 1e6) }
}

function fallbackSetting(kind: TemporalKind): {
  readonly type: 'string'
  readonly default: string
  readonly check: (value: unknown) => string | null
} {
  const check = (value: unknown): string | null => {
    const parsed = parseFallback(kind, String(value))
    return typeof parsed === 'string' ? `Invalid fallback.${kind}: ${parsed}` : null
  }
  return { type: 'string', default: 'NULL', check }
}
