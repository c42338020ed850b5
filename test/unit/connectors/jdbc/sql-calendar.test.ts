import { describe, expect, it } from 'vitest'
import {
  dateTextOf,
  epochNanosOf,
  SqlCalendar,
  timestampOfNanos,
} from '../../../../connectors/jdbc/sql-calendar.ts'
import { findTimeZone } from '../../../../connectors/common/time-zone.ts'

const calendarOf = (zone: string, isProleptic = false) =>
  new SqlCalendar(findTimeZone(zone)!, isProleptic)

describe('SqlCalendar', () => {
  it.each([
    ['UTC', '1969-12-31 23:59:59.999999999', '1969-12-31T23:59:59.999Z'],
    ['GMT+05:45', '2024-01-01 05:45:00.000001000', '2024-01-01T00:00:00.000Z'],
    ['America/New_York', '2024-03-10 03:00:00.000000000', '2024-03-10T07:00:00.000Z'],
    ['America/New_York', '2024-11-03 00:30:00.000000000', '2024-11-03T04:30:00.000Z'],
    ['America/New_York', '2024-11-03 01:30:00.000000000', '2024-11-03T06:30:00.000Z'],
    ['UTC', '1582-10-04 00:00:00.000000000', '1582-10-14T00:00:00.000Z'],
    ['UTC', '0001-01-01 00:00:00.000000000', '0000-12-30T00:00:00.000Z'],
  ])('converts in %s between %s and %s', (zone, text, instant) => {
    const calendar = calendarOf(zone)
    const timestamp = calendar.parse(text)
    expect(new Date(timestamp.epochMs).toISOString()).toBe(instant)
    const local = calendar.localTimeOf(timestampOfNanos(epochNanosOf(timestamp)))
    expect(`${dateTextOf(local)} ${local.time}`).toBe(text)
  })

  it('has a proleptic mode', () => {
    expect(calendarOf('UTC', true).parse('0001-01-01').epochMs).toBe(Date.parse('0001-01-01'))
  })

  it.each(['', 'Z', '0000-00-00', '2023-02-29', '838:59:59', 'infinity'])(
    'rejects "%s"',
    (text) => {
      expect(() => calendarOf('UTC').parse(text)).toThrow('is not a valid date or time')
    },
  )
})
