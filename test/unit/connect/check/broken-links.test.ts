import { expect, it } from 'vitest'
import { Schema } from '../../../../connect/api/data/schema.ts'
import {
  checkDeletes,
  checkHistoryReaders,
  checkLinks,
  checkSharedTopics,
} from '../../../../connect/check/broken-links.ts'
import { Pipeline } from '../../../../connect/check/pipeline.ts'
import { toData } from '../../../../connect/check/sample-records.ts'
import type { RecordTrace } from '../../../../connect/check/trace-types.ts'
import { registryConverter, SCHEMALESS, type Settings } from './check-files.ts'
import {
  kindsOf,
  messagesOf,
  problemOf,
  recordOf,
  runOf,
  sinkOf,
  sourceOf,
  stepOf,
  STRINGS,
  structOf,
  traceOf,
  UNRESOLVED,
  type Case,
  type Route,
} from './rule-inputs.ts'

const TOMBSTONE = recordOf({ value: null })
const EVENT = recordOf({ value: toData({ op: 'd', before: {} }, 't').value })
const IN_SINK = stepOf({ stage: 'connector' })

it.each<Case>([
  ['lists the table without its schema', { topics: 'orders' }, 'doubtful'],
  ['also reads the output', { topics: 'orders,shop.orders' }],
  ['has a pattern', { topics: '', 'topics.regex': 'orders' }],
])('judges the link to a sink that %s', (_, settings, ...expected) => {
  const sink = sinkOf(settings)
  checkLinks(
    new Pipeline([sink]),
    [sink],
    [[], runOf(sourceOf(), { from: 'shop.orders' }).best.traces],
  )
  expect(kindsOf(sink)).toEqual(expected)
})

it('lets a sink list the schema history', () => {
  const sink = sinkOf()
  checkHistoryReaders(
    new Pipeline([sink]),
    sourceOf({ 'schema.history.internal.kafka.topic': 'orders' }),
  )
  expect(kindsOf(sink)).toEqual([])
})

it.each<[string, Route, Settings, ...string[]]>([
  ['only one writes schemas', {}, SCHEMALESS, 'doubtful'],
  ['the topic is assumed', { isAssumed: true }, SCHEMALESS],
  ['their records are not known', { isRealistic: false }, SCHEMALESS],
  ['the topic is unresolved', { from: UNRESOLVED }, SCHEMALESS],
  ['a router chose the topic', { to: 'routed' }, SCHEMALESS],
  ['a sink reads the routed topic', { from: 'table', to: 'orders' }, SCHEMALESS, 'doubtful'],
  ['one writes strings', {}, STRINGS],
  ['they have one name', {}, { ...SCHEMALESS, name: 'first' }],
])('compares two sources of a topic if %s', (_, route, settings, ...expected) => {
  const second = sourceOf(settings)
  checkSharedTopics([sinkOf()], [runOf(sourceOf({ name: 'first' }), route), runOf(second, route)])
  expect(kindsOf(second)).toEqual(expected)
})

it('tells registry formats apart, and names a source without a name by its file', () => {
  const second = sourceOf(registryConverter('Protobuf'))
  checkSharedTopics([], [runOf(sourceOf({ ...registryConverter(), name: '' })), runOf(second)])
  expect(messagesOf(second)).toMatch(/"file" .* two formats/)
})

interface Deletion {
  readonly insert?: Partial<RecordTrace>
  readonly deleted?: Partial<RecordTrace>
  readonly appliesDeleteEvents?: boolean
}

const arriving = (record: typeof EVENT) => ({ steps: [stepOf({ record }), IN_SINK] })

it.each<Case<Deletion>>([
  ['arrives as a string', {}, 'doubtful'],
  ['arrives as a tombstone', { deleted: arriving(TOMBSTONE) }],
  ['arrives as an event', { deleted: arriving(EVENT) }],
  [
    'is an event that the sink stores',
    { deleted: arriving(EVENT), appliesDeleteEvents: false },
    'doubtful',
  ],
  [
    'arrives as a row',
    { deleted: arriving(recordOf({ value: structOf({ type: 'int32' }, 1) })) },
    'doubtful',
  ],
  ['is no event, unlike the insert', { insert: arriving(EVENT) }, 'doubtful'],
  [
    'has a primitive schema',
    { deleted: arriving(recordOf({ valueSchema: new Schema('STRING', { name: 'Envelope' }) })) },
    'doubtful',
  ],
  ['does not occur', { deleted: { kind: 'update' } }],
  ['follows an insert that is dropped', { insert: { steps: [] } }],
  ['fails', { deleted: { problems: [problemOf()] } }],
  ['is not checked', { deleted: { steps: [stepOf({ outcome: 'unchecked' })] } }],
  ['follows a rare failure', { insert: { isRare: true, problems: [problemOf()] } }, 'doubtful'],
])('judges a delete that %s', (_, { insert, deleted, appliesDeleteEvents = true }, ...expected) => {
  const sink = sinkOf()
  const path = arriving(recordOf())
  const traces = [
    traceOf(sink, { ...path, ...insert }),
    traceOf(sink, { ...path, kind: 'delete', isMain: false, ...deleted }),
  ]

  checkDeletes(
    sink,
    { deleteSetting: 'delete', appliesDeleteEvents, needsServer: [], write: () => [] },
    [traces],
  )
  expect(kindsOf(sink)).toEqual(expected)
})
