// The rules that decide how much a problem matters.
import { expect, it } from 'vitest'
import { parseSamples } from '../../../../connect/check/index.ts'
import {
  reportObservations,
  type RecordObservation,
} from '../../../../connect/check/record-findings.ts'
import { isHarmless, isSuperseded } from '../../../../connect/check/setting-harm.ts'
import {
  check,
  FILE_SINK,
  FILE_SOURCE,
  registryConverter,
  summaryOf,
  transforms,
  type Settings,
} from './check-files.ts'

const SIDE_RECORD = { isMain: false }

it.each<[RecordObservation['evidence'], string, object, string[]]>([
  ['sample', 'fails', {}, ['record-fails']],
  ['every row', 'fails', {}, ['mismatch']],
  ['most rows', 'fails', {}, ['doubtful']],
  ['one row', 'fails', {}, ['note']],
  ['one row', 'fails', SIDE_RECORD, []],
  ['one row', 'doubtful', {}, []],
  ['every row', 'corrupts', {}, ['mismatch']],
  ['sample', 'corrupts', {}, ['doubtful']],
  ['most rows', 'exposes', {}, ['exposes']],
  ['every row', 'tolerated', {}, ['mismatch']],
  ['every row', 'tolerated', SIDE_RECORD, ['doubtful']],
  ['every row', 'fails', { isRare: true }, ['doubtful']],
  ['every row', 'fails', { isRare: true, ...SIDE_RECORD }, ['note']],
])('reports a problem of %s that %s, with %j, as %j', (evidence, harm, record, expected) => {
  const kinds: string[] = []
  const connector = {
    plugin: { kind: 'source' },
    properties: {},
    findings: { add: (kind: string) => kinds.push(kind) },
  }
  const trace = { connector, isMain: true, steps: [], written: null, ...record }

  reportObservations([{ trace, evidence, problem: { harm, message: '', setting: null } } as never])
  expect(kinds).toEqual(expected)
})

it.each([
  ['socket.timeout.ms', '5', true],
  ['insert.mode', ' ', true],
  ['insert.mode', 'upsert', false],
  ['timeout.exclude.list', 'a', false],
  ['database.history.kafka.topic', 'a', false],
])('an unread %s=%s is harmless: %s', (name, text, expected) => {
  expect(isHarmless({ plugin: null, settings: { [name]: text } }, name)).toBe(expected)
})

it('lets a filter supersede another only if it withholds at least as much', () => {
  const superseding = (name: string) =>
    ['a', 'a,b', 'a,b,c'].filter((actual) => isSuperseded(name, 'a,b', actual))
  expect(superseding('column.blacklist')).toEqual(['a,b', 'a,b,c'])
  expect(superseding('column.whitelist')).toEqual(['a', 'a,b'])
})

it.each<[Settings, string]>([
  [{ predicates: 'p', 'predicates.p.type': 'RecordIsTombstone' }, 'doubtful predicates.p.type'],
  [{ 'topic.creation.wide.partitions': '3' }, 'ignored topic.creation.wide.partitions'],
  [
    { 'topic.creation.default.retention.mss': '3' },
    'misspelled topic.creation.default.retention.mss',
  ],
  [
    transforms({ t: { type: 'TimestampRouter', 'timestamp.format': 'yyyyMMDD' } }),
    'doubtful transforms.t.timestamp.format',
  ],
])('reports a source with %j as %s', async (settings, finding) => {
  expect(summaryOf(await check([{ ...FILE_SOURCE, ...settings }]))).toContain(finding)
})

it('fails a sink that reads Avro as a string', async () => {
  const report = await check([
    { ...FILE_SOURCE, ...registryConverter() },
    { ...FILE_SINK, 'value.converter': 'StringConverter' },
  ])
  expect(summaryOf(report)).toContain('mismatch value.converter')
})

it("does not pass a sample that needs the registry's own schema", async () => {
  const source = {
    ...FILE_SOURCE,
    ...registryConverter(),
    'value.converter.auto.register.schemas': 'false',
  }
  const report = await check([source], { samples: parseSamples('{"value":"a"}') })
  expect(summaryOf(report)).toContain('unchecked value.converter')
  expect(report.verdict).toBe('incomplete')
})
