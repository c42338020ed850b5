import { expect, it } from 'vitest'
import { OfflineTask } from '../../../../connect/check/offline-task.ts'
import {
  serializeSample,
  toPreviewSample,
  withSampleMetadata,
} from '../../../../connect/check/sample-input.ts'
import type { SampleRecord } from '../../../../connect/check/sample-records.ts'
import type { Json } from '../../../../src/base/exact-json.ts'
import { FILE_SOURCE, POSTGRES, type Settings } from './check-files.ts'
import { connectorOf, recordOf, sampleOf, sinkOf } from './rule-inputs.ts'

const EVENT = { value: { op: 'c', after: {} } }
const MONGODB = { 'connector.class': 'MongoDbConnector' }

it.each<[string, Settings, Partial<SampleRecord>, boolean, Json]>([
  ['an event for Debezium', POSTGRES, EVENT, true, null],
  ['a generated event', POSTGRES, { ...EVENT, isGenerated: true }, false, null],
  ['an event for another source', FILE_SOURCE, EVENT, false, null],
  ['a tombstone', FILE_SOURCE, { value: null }, true, null],
  ['an event for MongoDB', MONGODB, EVENT, true, { id: '1' }],
  ['a document', MONGODB, {}, false, null],
])('decides whether %s is a finished record', (_, settings, parts, isEmitted, key) => {
  const input = toPreviewSample(connectorOf(settings), sampleOf(parts), 'orders')
  expect([input.isEmitted, input.json.key]).toEqual([isEmitted, key])
})

it("adds a sample's partition or headers", () => {
  expect(withSampleMetadata(recordOf(), sampleOf({ partition: 2 })).kafkaPartition).toBe(2)
  expect(withSampleMetadata(recordOf(), sampleOf({ headers: [['h', 1]] })).headers).toHaveLength(1)
})

it.each<[string, Partial<SampleRecord>, string]>([
  ['StringConverter', { value: { a: 1 } }, '{"a":1}'],
  ['ByteArrayConverter', {}, 'a'],
  ['com.example.XmlConverter', {}, 'a'],
  ['RegexRouter', {}, 'a'],
  ['ShortConverter', { value: 7 }, '\u0000\u0007'],
  ['ShortConverter', { isGenerated: true }, '\u0000\u0001'],
])('writes for %s the sample %j', async (converter, parts, expected) => {
  const task = new OfflineTask(sinkOf({ 'value.converter': converter }), 'unused')
  const { value } = await serializeSample(task, sampleOf(parts), 'orders')
  expect(value?.toString()).toBe(expected)
})
