import { expect, it } from 'vitest'
import {
  BARE_ROW,
  editedRows,
  fieldNamesOf,
  withFields,
} from '../../../../connect/check/generated-rows.ts'
import type { SampleEntry, PipelineOptions } from '../../../../connect/check/pipeline.ts'
import { compareAt, searchRows, type SearchResult } from '../../../../connect/check/row-search.ts'
import type { SampleRecord } from '../../../../connect/check/sample-records.ts'
import type { RecordTrace } from '../../../../connect/check/trace-types.ts'
import { ConfigDef, setting } from '../../../../src/base/config-def.ts'
import { jsonText } from '../../../../src/base/exact-json.ts'
import { transforms } from './check-files.ts'
import { failureOf, problemOf, runOf, sinkOf, sourceOf, stepOf, traceOf } from './rule-inputs.ts'

const SINK = sinkOf()
const OTHER = sinkOf()
const PASSED = { steps: [stepOf(), stepOf(), stepOf()] }
const DELETE = { kind: 'delete', isMain: false }
const WARNING = { problems: [problemOf({ harm: 'doubtful' })] }

/** Every row gets the same traces, as far as the search selects them. */
function search(traces: readonly RecordTrace[], earlier?: SearchResult) {
  const run = async (_entry: SampleEntry, _sample: SampleRecord, { selects }: PipelineOptions) =>
    traces.filter((trace) => selects?.(trace.connector, trace) ?? true)
  return searchRows({ run } as never, runOf(sourceOf()).entry, earlier)
}

it.each<[string, Partial<RecordTrace>, string]>([
  ['of another connector', { connector: OTHER }, 'not reached'],
  ['of a tombstone', { kind: 'tombstone' }, 'not reached'],
  ['of a delete', DELETE, 'not reached'],
  ['that stops earlier', { steps: [] }, 'not reached'],
  ['of a sample', { kind: 'data' }, 'same'],
  ['that fails otherwise', { problems: [] }, 'differs'],
  ['with the same harm', { ...PASSED, problems: [problemOf({ message: 'other' })] }, 'differs'],
])('compares a problem with a trace %s', (_, parts, expected) => {
  expect(compareAt(failureOf(SINK), problemOf(), [failureOf(SINK, parts)])).toBe(expected)
})

it.each<[string, RecordTrace[], number[]]>([
  ['a failed insert', [failureOf(SINK), traceOf(OTHER), traceOf(SINK, DELETE)], [1, 1]],
  ['a rare insert', [failureOf(SINK, { isRare: true })], [1, 1]],
  ['a warning', [traceOf(SINK, WARNING)], [1]],
  ['two warnings', [traceOf(SINK, WARNING), traceOf(SINK, { ...WARNING, ...DELETE })], [2]],
  ['a failed delete', [failureOf(SINK, DELETE)], [1]],
  ['a rare delete', [failureOf(SINK, { ...DELETE, isRare: true })], []],
  ['a delete that fails like the insert', [failureOf(SINK), failureOf(SINK, DELETE)], [1, 1]],
  ['a delete in another sink', [failureOf(SINK), failureOf(OTHER, DELETE)], [2, 2]],
  [
    'a delete in another step',
    [failureOf(SINK), failureOf(SINK, { ...DELETE, problems: [problemOf({ step: 1 })] })],
    [2, 2],
  ],
  ['a row that cannot be written', [], [0, 0]],
])('tries other rows only where they may avoid %s', async (_, traces, tracesPerRow) => {
  const { others } = await search(traces)
  expect(others?.map((other) => other.traces.length)).toEqual(tracesPerRow)
})

const BY_TOPIC = traceOf(sinkOf({ 'topic.override.a.b': 'c' }))

it.each<[string, RecordTrace[], RecordTrace[], boolean]>([
  ['the same path', [traceOf(SINK)], [traceOf(SINK)], true],
  ['fewer sinks', [traceOf(SINK), traceOf(OTHER)], [traceOf(SINK)], false],
  ['another sink', [traceOf(SINK)], [traceOf(OTHER)], false],
  ['other steps', [traceOf(SINK)], [traceOf(SINK, PASSED)], false],
  ['settings for single topics', [BY_TOPIC], [BY_TOPIC], false],
])('decides whether a table with %s reuses the last row', async (_, traces, next, isReused) => {
  const row = withFields(BARE_ROW, ['a'])
  const { best } = await search(next, {
    best: { row, traces, isRetyped: false },
    others: [],
    hasAllFields: true,
  })
  expect(best.row === row).toBe(isReused)
})

it.each<[string, RegExp, boolean]>([
  ['has them', /^/, true],
  ['lacks one', /^\{"sample_id":1\}$/, false],
  ['is an event', /"op"/, false],
])(
  'knows whether the named fields are at the top if the best row %s',
  async (_, accepted, expected) => {
    const sink = sinkOf(transforms({ t: { type: 'ValueToKey', fields: 'a' } }))
    const run = async (_entry: SampleEntry, { value }: SampleRecord) => [
      accepted.test(jsonText(value)) ? traceOf(sink, PASSED) : failureOf(sink),
    ]
    expect((await searchRows({ run } as never, runOf(sink).entry)).hasAllFields).toBe(expected)
  },
)

it('starts with the fields that are read, and edits only those', () => {
  const sink = sinkOf(
    transforms({
      i: { type: 'InsertField$Value', 'static.field': 'added', 'static.value': 'text' },
      m: { type: 'MaskField$Value', fields: 'a' },
    }),
  )
  expect(fieldNamesOf(sink)).toEqual(['a'])
  expect(editedRows(BARE_ROW)).toEqual([])
})

it('takes no field name from a boolean setting', () => {
  const config = new ConfigDef([setting('skip.fields', 'boolean', true)])
  expect(fieldNamesOf({ ...SINK, plugin: { ...SINK.plugin, config } })).toEqual([])
})
