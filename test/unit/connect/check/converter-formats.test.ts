import { expect, it } from 'vitest'
import { describeConverter, formatOf } from '../../../../connect/check/converter-formats.ts'
import type { WorkerSettings } from '../../../../connect/check/offline-worker.ts'
import { FILE_SINK, SCHEMALESS } from './check-files.ts'
import { connectorOf, sinkOf, workerOf } from './rule-inputs.ts'

it.each(['RegexRouter', 'io.confluent.connect.other.XmlConverter'])(
  'does not know the format of %s',
  (name) => {
    expect(formatOf(sinkOf({ 'value.converter': name }).converters['value.converter'])).toBe(
      'unknown',
    )
  },
)

it.each<[Partial<WorkerSettings>, boolean]>([
  [{}, true],
  [{ properties: SCHEMALESS }, false],
  [{ isComplete: true }, false],
])('calls the converter of the worker %j assumed: %s', async (settings, isAssumed) => {
  const sink = connectorOf(FILE_SINK, { worker: await workerOf(settings) })
  expect(describeConverter(sink, sink.converters['value.converter']).includes('assumed')).toBe(
    isAssumed,
  )
})
