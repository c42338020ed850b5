// The expected time paths and parsed times agree with Joda-Time 2.12.7 on Java 17.
import { describe, expect, test } from 'vitest'
import { dateSchema, Instant, timestampSchema } from '../../../../connect/api/data/logical.ts'
import { optionalSchema, structSchema, type Schema } from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import type { Value } from '../../../../connect/api/data/value.ts'
import { DataError } from '../../../../connect/api/errors.ts'
import type { Properties, SinkRecord } from '../../../../connect/api/plugin-types.ts'
import { ConnectorSettings } from '../../../../connect/api/connector-settings.ts'
import {
  checkPartitioner,
  PARTITIONER_SETTINGS,
} from '../../../../connectors/storage/partitioners/partitioner-settings.ts'
import {
  createPartitioner,
  type Partitioner,
} from '../../../../connectors/storage/partitioners/partitioner.ts'

const SETTINGS = new ConnectorSettings({ settings: PARTITIONER_SETTINGS, check: checkPartitioner })
const TIME = { locale: 'en', timezone: 'UTC', 'partition.duration.ms': '1', 'path.format': 'YYYY' }
const TEXT = optionalSchema('STRING')

function partitioner(kind: string, settings: Properties, reserved?: string): Partitioner {
  const className = `io.confluent.connect.storage.partitioner.${kind}Partitioner`
  return createPartitioner(SETTINGS.read({ 'partitioner.class': className, ...settings }), reserved)
}

function record(value: Value = null, timestampMs: number | null = null): SinkRecord {
  return {
    topic: 't',
    kafkaPartition: 3,
    keySchema: null,
    key: null,
    valueSchema: value instanceof Struct ? value.schema : null,
    value,
    timestampMs,
    headers: [],
    originalTopic: 't',
    originalPartition: 3,
    offset: 0,
    timestampType: 'CreateTime',
  }
}

function withField(schema: Schema, f: Value): SinkRecord {
  return record(new Struct(structSchema({ f: schema }), { f }))
}

test('the default partitioner names the Kafka partition, and ignores the time settings', () => {
  const byPartition = partitioner('Default', { 'path.format': "'topic='${topic}", locale: 'id_ID' })
  expect(byPartition.encodePartition(record(), 0)).toBe('partition=3')
  expect(byPartition.extractTimestamp).toBeNull()
})

describe('FieldPartitioner', () => {
  const byField = partitioner('Field', { 'partition.field.name': 'f' })

  test('joins nested fields, defaults and nulls', () => {
    const inner = structSchema({ id: optionalSchema('INT64') }, { optional: true })
    const flag = optionalSchema('BOOLEAN').with({ defaultValue: true })
    const schema = structSchema({ a: inner, b: inner, flag })
    const value = new Struct(schema, { a: new Struct(inner, { id: 2n ** 63n - 1n }) })
    const byFields = partitioner('Field', { 'partition.field.name': 'a.id, b.id, flag' })
    expect(byFields.encodePartition(record(value), 0)).toBe(
      'a.id=9223372036854775807/b.id=null/flag=true',
    )
  })

  test.each([
    ...['', '..', 'Zoë 😀', '100%', 'a=b+c?$1:"', '__proto__'].map((text) => [text, text]),
    ['../../x', '..%2F..%2Fx'],
    ['..%2F', '..%252F'],
    ['a\\b\0\n', 'a%5Cb%00%0A'],
    ['\ud800', '%ED%A0%80'],
  ])('encodes %j as %j', (text, expected) => {
    expect(byField.encodePartition(withField(TEXT, text), 0)).toBe(`f=${expected}`)
  })

  test('gives different values different directories', () => {
    const alphabet = ['', '%', '2', '5', 'F', '/']
    const extend = (texts: string[]): string[] => texts.flatMap((a) => alphabet.map((b) => a + b))
    const texts = [...new Set(extend(extend(extend(extend(alphabet)))))]
    const paths = new Set(texts.map((text) => byField.encodePartition(withField(TEXT, text), 0)))
    expect(paths.size).toBe(texts.length)
  })

  test('encodes reserved characters, and text that imitates another field', () => {
    const settings = { 'partition.field.name': 'f,f', 'directory.delim': '_' }
    expect(partitioner('Field', settings, ':').encodePartition(withField(TEXT, '1:_f=2'), 0)).toBe(
      'f=1%3A_f%3D2_f=1%3A_f%3D2',
    )
  })

  test.each([
    [record(new Map([['f', 1]])), /needs a struct/],
    [record(new Struct(structSchema({ g: TEXT }))), /"f" is not in the record's schema/],
    [withField(optionalSchema('FLOAT64'), 1), /must be an integer, a string or a boolean/],
    [withField(dateSchema(), new Instant(0)), /must be an integer, a string or a boolean/],
  ])('rejects record %#', (bad, message) => {
    expect(() => byField.encodePartition(bad, 0)).toThrow(DataError)
    expect(() => byField.encodePartition(bad, 0)).toThrow(message)
  })
})

describe('time-based partitioners', () => {
  const pathAt = (kind: string, settings: Properties, time: string): string =>
    partitioner(kind, { ...TIME, ...settings }).encodePartition(record(), Date.parse(time))

  test('daily and hourly use local time', () => {
    const zone = { timezone: 'Asia/Kathmandu' }
    expect(pathAt('Daily', zone, '2024-12-31T18:15Z')).toBe('year=2025/month=01/day=01')
    expect(pathAt('Hourly', { ...zone, 'directory.delim': '_' }, '2024-12-31T18:14Z')).toBe(
      'year=2024_month=12_day=31_hour=23',
    )
  })

  test.each([
    ["'year'=YYYY/'month'=MM/'day'=dd/'hour'=HH/", 'en-US', 'year=2024/month=12/day=30/hour=00'],
    ["xxxx-'W'ww-e/YY/D/C", 'en', '2025-W01-1/24/365/20'],
    ['k K h a m s S SSSS G', 'en', '24 0 12 AM 4 5 6 6780 AD'],
    ["'it''s' ZZ ZZZ 'open dd", 'en', "it's +00:00 UTC open dd"],
    ['MMMM EEEE', 'en', 'December Monday'],
    ['MMMM EEEE', 'fr', 'décembre lundi'],
    ['MMMM EEEE', 'fr_FR', 'Dec Mon'],
  ])('formats %s in %s', (pattern, locale, expected) => {
    const settings = { 'path.format': pattern, locale }
    expect(pathAt('TimeBased', settings, '2024-12-30T00:04:05.678Z')).toBe(expected)
  })

  test.each([
    ['America/New_York', 1, '2018-11-04T06:30Z', '04 01 -0400'],
    ['Europe/Berlin', 1, '2018-10-28T00:30Z', '28 02 +0100'],
    ['America/New_York', 2, '2018-03-11T07:30Z', '11 03 -0400'],
    ['Europe/Berlin', 2, '2018-03-25T01:30Z', '25 03 +0200'],
    ['America/Sao_Paulo', 24, '2018-11-04T12:00Z', '04 01 -0200'],
    ['-03:30', 24, '2018-11-04T03:00Z', '03 00 -0330'],
  ])('rounds in %s to %i hours at %s', (timezone, hours, time, expected) => {
    const duration = String(hours * 3_600_000)
    const settings = { timezone, 'partition.duration.ms': duration, 'path.format': 'dd HH Z' }
    expect(pathAt('TimeBased', settings, time)).toBe(expected)
  })

  test.each([
    ['path.format', ''],
    ['path.format', "'topic='${topic}/YYYY"],
    ['path.format', '../YYYY'],
    ['path.format', "YYYY/'.''/'/'.'./dd"],
    ['path.format', '/YYYY'],
    ['path.format', 'YYYY//MM'],
    ['path.format', 'YYYY\0MM'],
    ['path.format', 'z'],
    ['partition.duration.ms', '0'],
    ['locale', ''],
    ['timezone', 'Mars/Olympus'],
    ['timestamp.extractor', 'com.example.Extractor'],
    ['directory.delim', '/../'],
    ['partitioner.class', 'com.example.Partitioner'],
  ])('reject %s=%j', (name, value) => {
    expect(() => partitioner('TimeBased', { ...TIME, [name]: value })).toThrow(name)
  })
})

describe('timestamp extractors', () => {
  const extract = (kind: string, from: SinkRecord, field = 'f'): number | undefined => {
    const settings = { ...TIME, 'timestamp.extractor': kind, 'timestamp.field': field }
    return partitioner('Daily', settings).extractTimestamp?.(from, 99)
  }

  test('read the clock, the record and its fields', () => {
    expect(extract('Wallclock', record(null, 5))).toBe(99)
    expect(extract('Record', record(null, 5))).toBe(5)
    expect(extract('RecordField', withField(timestampSchema(), new Instant(6)))).toBe(6)
    expect(extract('RecordField', withField(TEXT, '-7'))).toBe(-7)
    expect(extract('RecordField', record(new Map([['a', new Map([['b', 8.9]])]])), 'a.b')).toBe(8)
  })

  test.each([
    ['2024-03-05T10:20:30.123456Z', '2024-03-05T10:20:30.123Z'],
    ['2024-03-05T10:20:30-0800', '2024-03-05T18:20:30Z'],
    ['2024-03-05T10.5', '2024-03-05T10:30Z'],
    ['2024-065', '2024-03-05'],
    ['2024-W10-2', '2024-03-05'],
  ])('parse %s', (text, expected) => {
    expect(extract('RecordField', withField(TEXT, text))).toBe(Date.parse(expected))
  })

  test.each([
    ['Record', record()],
    ['RecordField', record('text')],
    ['RecordField', withField(TEXT, null)],
    ['RecordField', withField(TEXT, '2024-02-30')],
    ['RecordField', withField(TEXT, '2024-03-05 10:20:30')],
    ['RecordField', withField(dateSchema(), new Instant(0))],
    ['RecordField', withField(optionalSchema('INT64'), 2n ** 62n)],
    ['RecordField', record(new Map([['f', NaN]]))],
  ])('%s rejects record %#', (kind, bad) => {
    expect(() => extract(kind, bad)).toThrow(DataError)
  })
})
