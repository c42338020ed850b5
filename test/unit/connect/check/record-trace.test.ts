import { expect, it } from 'vitest'
import type { SinkPreview } from '../../../../connect/api/preview.ts'
import type { CheckedConnector } from '../../../../connect/check/checked-connector.ts'
import { OfflineTask } from '../../../../connect/check/offline-task.ts'
import { Pipeline } from '../../../../connect/check/pipeline.ts'
import { RecordTracer } from '../../../../connect/check/record-trace.ts'
import type { RecordKind } from '../../../../connect/check/trace-types.ts'
import { ConfigError } from '../../../../src/base/errors.ts'
import { registryConverter, transforms, type Settings } from './check-files.ts'
import {
  kindsOf,
  recordOf,
  runOf,
  sampleOf,
  sinkOf,
  sourceOf,
  STRINGS,
  structOf,
  UNRESOLVED,
  writtenBy,
  type Case,
} from './rule-inputs.ts'

const ROW = structOf({ type: 'int32' }, 1)
const OUTBOX = transforms({ t: { type: 'EventRouter' } })

function tracerOf(
  connector: CheckedConnector,
  kind: Partial<RecordKind> = {},
  write?: SinkPreview['write'],
) {
  const task = new OfflineTask(connector, 'unused')
  if (write !== undefined) task.sink = { needsServer: [], write }
  return new RecordTracer(task, { kind: 'insert', isMain: true, ...kind })
}

it.each<[string, Settings, true | undefined]>([
  ['update', OUTBOX, true],
  ['insert', OUTBOX, undefined],
  ['update', {}, undefined],
])('takes only the update of an outbox for rare (%s, %j)', (kind, settings, isRare) => {
  expect(tracerOf(sourceOf(settings), { kind }).trace.isRare).toBe(isRare)
})

it.each([
  [true, 2],
  [false, 0],
])("checks the converters only for a sample's own record (%s)", async (isMain, problems) => {
  const keys = { 'key.converter': 'StringConverter' }
  const source = tracerOf(sourceOf({ ...keys, ...STRINGS }), { isMain })
  await source.throughSource(recordOf({ key: ROW, value: ROW }), false)
  expect(source.trace.problems).toHaveLength(problems)

  const written = writtenBy(sourceOf(registryConverter()))
  const sink = tracerOf(sinkOf({ ...keys, ...STRINGS }), { isMain }, () => [
    { name: 'id', text: 'k' },
  ])
  await sink.throughSink(written.stored, written)
  expect(sink.trace.problems).toHaveLength(problems)
})

it('shows a record for which the sink writes nothing as dropped', async () => {
  const tracer = tracerOf(sinkOf(STRINGS), {}, () => [])
  await tracer.throughSink({ ...writtenBy(sourceOf()).stored, key: null }, null)
  expect(tracer.trace.steps.at(-1)).toMatchObject({ stage: 'connector', outcome: 'dropped' })
})

it.each<Case>([
  ['cannot be created', transforms({ t: { type: 'Cast$Value' } }), 'unchecked'],
  [
    'is selected and changes nothing',
    {
      ...transforms({
        t: { type: 'RegexRouter', regex: 'a', replacement: 'b', predicate: 'p', negate: 'true' },
      }),
      predicates: 'p',
      'predicates.p.type': 'RecordIsTombstone',
    },
    'ok',
  ],
])('shows a transform that %s', async (_, settings, outcome) => {
  const tracer = tracerOf(sourceOf(settings))
  await tracer.throughSource(recordOf(), false)
  expect(tracer.trace.steps[1]?.outcome).toBe(outcome)
})

it('does not reject an unresolved topic name', async () => {
  const tracer = tracerOf(sourceOf())
  await tracer.throughSource(recordOf({ topic: UNRESOLVED }), false)
  expect(tracer.trace.written?.stored.topic).toBe(UNRESOLVED)
})

it('leaves a record unchecked that Kafkette does not support', () => {
  const sink = sinkOf()
  tracerOf(sink).failInConnector(new ConfigError('bad', { kind: 'unsupported' }))
  expect(kindsOf(sink)).toEqual(['unchecked'])
})

it.each<[string, string[]]>([
  ['source', []],
  ['sink', ['source']],
  ['none', ['source', 'sink']],
])(
  'omits the traces of the connector "%s" if a run does not select it',
  async (omitted, expected) => {
    const selects = ({ definition }: CheckedConnector) => definition.name !== omitted
    const traces = await new Pipeline([sinkOf()]).run(runOf(sourceOf()).entry, sampleOf(), {
      scope: 'a',
      selects,
    })
    expect(traces.map(({ connector }) => connector.definition.name)).toEqual(expected)
  },
)
