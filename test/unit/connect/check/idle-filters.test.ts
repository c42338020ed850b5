import { expect, it } from 'vitest'
import { checkFilters, type SampleCoverage } from '../../../../connect/check/idle-filters.ts'
import type { RecordTraceStep, RecordTrace } from '../../../../connect/check/trace-types.ts'
import { FILE_SOURCE, transforms, UNWRAP, type Settings } from './check-files.ts'
import { messagesOf, recordOf, sinkOf, stepOf, traceOf, UNRESOLVED } from './rule-inputs.ts'

const IDLE = { type: 'RegexRouter', regex: 'other', replacement: 'a' }
const FILTER = { type: 'Filter', predicate: 'p' }
const SOME_TOPICS = { hasAllTopics: false }
const ROW = recordOf({ value: new Map([['a', 1]]) })

interface Chain extends Partial<SampleCoverage> {
  /** Precedes the transform under test. */
  readonly first?: Settings
  readonly settings?: Settings
  readonly step?: Partial<RecordTraceStep>
  readonly trace?: Partial<RecordTrace>
  readonly other?: Partial<RecordTrace>
  readonly input?: typeof ROW
}

const predicate = (type: string, pattern = 'other') => ({
  predicates: 'p',
  'predicates.p.type': type,
  'predicates.p.pattern': pattern,
})
const SKIPPED = { outcome: 'skipped' } as const
const DROPPED = { outcome: 'dropped', record: undefined } as const
const STOPPED = { steps: [stepOf({ outcome: 'failed' })] }
const PREFIXED = { ...FILE_SOURCE, 'topic.prefix': 'ord' }

function warningsOf(transform: Settings, chain: Chain): string {
  const { first = { type: 'DropHeaders' }, settings, step, trace, other, input = ROW } = chain
  const connector = sinkOf({ ...transforms({ first, t: transform }), ...settings })
  const steps = [stepOf({ record: input }), stepOf({ alias: 'first', record: { ...ROW } })]
  const last = stepOf({ alias: 't', record: steps[1]?.record, ...step })
  const traces = [traceOf(connector, { steps: [...steps, last], ...trace })]
  if (other !== undefined) traces.push(traceOf(connector, other))

  checkFilters(connector, traces, {
    hasAllTopics: true,
    hasAllFields: true,
    hasOnlySamples: true,
    ...chain,
  })
  return messagesOf(connector)
}

it.each<[string, boolean, Chain]>([
  ['all topics are known', true, {}],
  ['other topics may match', false, SOME_TOPICS],
  [
    'the subscription excludes a match',
    true,
    { ...SOME_TOPICS, settings: { 'topics.regex': 'ord.*' } },
  ],
  [
    'the prefix excludes a match',
    true,
    { ...SOME_TOPICS, settings: PREFIXED, other: { isMain: false } },
  ],
  ['a row lacks the prefix', false, { ...SOME_TOPICS, settings: PREFIXED, other: {} }],
  ['another row fails earlier', false, { other: STOPPED }],
  ['another row is not checked', false, { other: { steps: [stepOf({ outcome: 'unchecked' })] } }],
  ['only a further record fails', true, { other: { ...STOPPED, isMain: false } }],
  ['a setting is unresolved', false, { settings: { 'transforms.t.replacement': UNRESOLVED } }],
  ['a predicate skips it', false, { step: SKIPPED }],
  ['it follows RegexRouter', true, { first: IDLE }],
  [
    'that router gets other topics',
    false,
    { first: IDLE, ...SOME_TOPICS, settings: { 'topics.regex': 'ord.*' } },
  ],
  ['it follows another router', false, { first: { type: 'TimestampRouter' } }],
  ['another transform changes the topic', false, { input: recordOf({ topic: 'a' }) }],
])('reports an idle router if %s: %s', (_, warns, chain) => {
  expect(warningsOf(IDLE, chain)).toMatch(warns ? 't.regex matches none' : /^$/)
})

it.each<[string, Settings, Chain, string | null]>([
  ['an idle topic.regex', { 'topic.regex': 'other' }, {}, '(orders)'],
  [
    'a topic.regex that matches',
    { 'topic.regex': 'orders' },
    { step: { record: recordOf() } },
    null,
  ],
  [
    'topics that are not all known',
    IDLE,
    { ...SOME_TOPICS, settings: PREFIXED },
    '(orders and others)',
  ],
  [
    'an unresolved pattern',
    FILTER,
    { step: SKIPPED, settings: predicate('TopicNameMatches', UNRESOLVED) },
    null,
  ],
  [
    'a predicate that no record reaches',
    FILTER,
    { trace: { steps: [] }, settings: predicate('TopicNameMatches') },
    null,
  ],
  [
    'a filter of all topics',
    FILTER,
    { step: DROPPED, settings: predicate('TopicNameMatches') },
    'drops every',
  ],
  [
    'a filter of some topics',
    FILTER,
    { ...SOME_TOPICS, step: DROPPED, settings: predicate('TopicNameMatches') },
    null,
  ],
  [
    'a filter that keeps only tombstones',
    FILTER,
    { step: DROPPED, settings: predicate('RecordIsTombstone') },
    'drops every',
  ],
  ['a filter by header', FILTER, { step: DROPPED, settings: predicate('HasHeaderKey') }, null],
  ['a filter of further records', FILTER, { step: DROPPED, trace: { isMain: false } }, null],
  [
    'a filter of tombstones',
    FILTER,
    {
      first: FILTER,
      trace: {
        steps: [
          stepOf({ record: recordOf({ value: null }) }),
          stepOf({ alias: 'first', ...DROPPED }),
        ],
      },
    },
    null,
  ],
  ['another transform that drops', { type: UNWRAP }, { step: DROPPED }, null],
  ['a missing field', { type: 'MaskField$Value', fields: 'b' }, {}, 'the field b'],
  ['one of two fields', { type: 'MaskField$Value', fields: 'a,b' }, {}, null],
  [
    'a field of a partial row',
    { type: 'MaskField$Value', fields: 'b' },
    { hasAllFields: false },
    null,
  ],
  ['a field of a null key', { type: 'MaskField$Key', fields: 'b' }, {}, null],
  [
    'a field after Flatten',
    { type: 'MaskField$Value', fields: 'b' },
    { first: { type: 'Flatten$Value' } },
    'the field b',
  ],
  [
    'a field of a generated row',
    { type: 'MaskField$Value', fields: 'b' },
    { hasOnlySamples: false },
    'the field b',
  ],
])('judges %s', (_, transform, chain, warning) => {
  expect(warningsOf(transform, chain)).toMatch(warning ?? /^$/)
})

it('lists only three topics', () => {
  const sink = sinkOf(transforms({ t: IDLE }))
  const records = ['a', 'b', 'c', 'd'].map((topic) => recordOf({ topic }))
  const traces = records.map((record) =>
    traceOf(sink, { steps: [stepOf({ record }), stepOf({ record, alias: 't' })] }),
  )

  checkFilters(sink, traces, { hasAllTopics: true, hasAllFields: true, hasOnlySamples: true })
  expect(messagesOf(sink)).toContain('(a, b, c and others)')
})
