import { expect, it } from 'vitest'
import type { SinkPreview } from '../../../../connect/api/preview.ts'
import { judgeGenerated, type GeneratedRun } from '../../../../connect/check/generated-problems.ts'
import { BARE_ROW, type GeneratedRow } from '../../../../connect/check/generated-rows.ts'
import type { RecordTrace } from '../../../../connect/check/trace-types.ts'
import { transforms, UNWRAP } from './check-files.ts'
import {
  BYTES,
  failureOf,
  problemOf,
  runOf,
  sinkOf,
  sourceOf,
  stepOf,
  STRINGS,
  traceOf,
  WORKER,
  writtenBy,
  type Case,
} from './rule-inputs.ts'

const SINK = sinkOf()
const KEYED = transforms({ t: { type: 'ValueToKey', fields: 'bad' } })
const UNWRAPPING = sinkOf(transforms({ t: { type: UNWRAP } }))
const WRITTEN = writtenBy(sourceOf())
const IN_SINK = { steps: [stepOf(), stepOf(), stepOf({ stage: 'connector', outcome: 'failed' })] }
const IN_CONVERTER = { problems: [problemOf({ step: 1, setting: 'value.converter' })] }
const DIFFERENT = failureOf(SINK, { problems: [problemOf({ message: 'other' })] })
const PASSING = traceOf(SINK, { steps: [stepOf(), stepOf(), stepOf()] })
const EVENT_ROW = { form: 'change event' } as const
const DELETE = { kind: 'delete', isMain: false }

interface Situation {
  readonly traces?: RecordTrace[]
  readonly row?: Partial<GeneratedRow>
  readonly run?: Partial<GeneratedRun>
  readonly sample?: RecordTrace
  readonly sink?: Partial<SinkPreview>
}

const retyped = (trace: RecordTrace) => ({
  others: [{ row: BARE_ROW, isRetyped: true, traces: [trace] }],
})
const failing = (parts: Partial<RecordTrace>, connector = SINK) => ({
  traces: [failureOf(connector, parts)],
})

it.each<Case<Situation>>([
  ['every row has it', {}, 'every row'],
  ['the records are not realistic', { run: { isRealistic: false } }],
  ['the source copies bytes', failing({ written: writtenBy(sourceOf(BYTES)) })],
  [
    'that source has it itself',
    failing({ written: writtenBy(sourceOf(BYTES)) }, sourceOf(BYTES)),
    'every row',
  ],
  ['another row passes', { run: retyped(PASSING) }],
  ['another row fails differently', { run: retyped(DIFFERENT) }, 'one row'],
  ['the sample fails differently', { sample: DIFFERENT }],
  ['the sample fails alike', { sample: failureOf(SINK) }, 'every row'],
  ['the sample is better evidence', { sample: failureOf(SINK), run: { others: null } }],
  [
    'the formats disagree',
    { ...failing({ ...IN_CONVERTER, written: WRITTEN }), run: { others: null } },
    'every row',
  ],
  ['a converter rejects its own output', failing(IN_CONVERTER), 'one row'],
  [
    'a string may hold JSON',
    failing({ ...IN_CONVERTER, written: writtenBy(sourceOf(STRINGS)) }),
    'most rows',
  ],
  ['the sink needs a sample', { ...failing(IN_SINK), sink: { needsSample: true } }, 'one row'],
  ['it precedes such a sink', { sink: { needsSample: true } }, 'every row'],
  [
    'such a sink gets its event',
    { ...failing(IN_SINK), sink: { needsSample: true, readsEvents: true } },
    'every row',
  ],
  [
    'such a sink gets no event',
    { ...failing({ ...IN_SINK, kind: 'data' }), sink: { needsSample: true, readsEvents: true } },
    'one row',
  ],
  [
    "the user's own code runs",
    failing(
      {},
      { ...SINK, worker: { ...WORKER, userPlugins: [SINK.converters['key.converter'].plugin!] } },
    ),
    'one row',
  ],
  ['the row has a struct', { row: { fields: [['a', 'struct']] } }, 'one row'],
  ['the step does not fail', { ...failing({ steps: PASSING.steps }), row: EVENT_ROW }, 'every row'],
  [
    'an event is not expected',
    { ...failing(IN_SINK, sinkOf(transforms({ t: { type: 'Filter' } }))), row: EVENT_ROW },
    'one row',
  ],
  ['an event was unwrapped', { ...failing(IN_SINK, UNWRAPPING), row: EVENT_ROW }, 'every row'],
  ['an event fails in a transform', { ...failing({}, UNWRAPPING), row: EVENT_ROW }, 'one row'],
  [
    'a transform uses paths',
    failing({}, sinkOf(transforms({ t: { 'field.syntax.version': 'V2' } }))),
    'one row',
  ],
  ['a lone sink names a field', failing({}, sinkOf(KEYED)), 'one row'],
  ['a linked sink names a field', failing({ written: WRITTEN }, sinkOf(KEYED)), 'most rows'],
  [
    'only a delete has it',
    { traces: [traceOf(sourceOf()), failureOf(SINK, DELETE), PASSING] },
    'every row',
  ],
  [
    'the insert stops before a delete',
    { traces: [traceOf(SINK), failureOf(SINK, DELETE)] },
    'one row',
  ],
  [
    'it stops before a heartbeat',
    { traces: [traceOf(SINK), failureOf(SINK, { ...DELETE, kind: 'heartbeat' })] },
    'every row',
  ],
])('weighs a problem if %s', async (_, situation, ...expected) => {
  const { traces = [failureOf(SINK)], row, run, sample, sink } = situation
  const pipeline = { taskOf: async () => ({ sink }) } as never
  const best = { row: { ...BARE_ROW, ...row }, isRetyped: false, traces }

  const found = await judgeGenerated(
    pipeline,
    { ...runOf(SINK), best, ...run },
    sample ? [[sample]] : [],
  )
  expect(found.map(({ evidence }) => evidence)).toEqual(expected)
})

it('does not run a row again that its source has written', async () => {
  const mismatch = failureOf(SINK, { ...IN_CONVERTER, written: WRITTEN })
  const pipeline = { taskOf: async () => ({}), run: async () => [mismatch] } as never
  expect(await judgeGenerated(pipeline, runOf(sourceOf()), [])).toEqual([])
})
