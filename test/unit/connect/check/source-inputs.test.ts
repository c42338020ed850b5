import { expect, it } from 'vitest'
import type { CheckedConnector } from '../../../../connect/check/checked-connector.ts'
import type { SampleEntry } from '../../../../connect/check/pipeline.ts'
import { searchSources } from '../../../../connect/check/source-inputs.ts'
import type { Settings } from './check-files.ts'
import { runOf, sourceOf, UNKNOWN_CLASS, type Route } from './rule-inputs.ts'

interface Writer extends Route {
  readonly settings?: Settings
}

it.each<[string, Writer, string]>([
  ['of the same class lists it', {}, 'orders'],
  ['of another class lists it', { settings: UNKNOWN_CLASS }, 'fallback'],
  ['routes another table to it', { from: 'table' }, 'fallback'],
  ['may route a table to it', { from: 'table', isAssumed: true }, 'orders'],
  ['without a preview routes a table to it', { from: 'table', isRealistic: false }, 'orders'],
])('decides whether to assume a table for a topic if a source %s', async (_, writer, expected) => {
  const { from = 'orders', isAssumed = false, isRealistic = true, settings } = writer
  const first = sourceOf(settings)
  const taskOf = async (connector: CheckedConnector) => {
    const inputs = ([topic = 'fallback']: string[]) => [
      connector === first ? { topic: from, isAssumed } : { topic, isAssumed: true },
    ]
    return { connector, hasPreview: isRealistic, source: { inputs } }
  }
  const run = async ({ connector }: SampleEntry) => runOf(connector).best.traces

  const runs = await searchSources({ taskOf, run } as never, [first, sourceOf()], ['orders'])
  expect(runs.map(({ entry }) => entry.topic)).toEqual([from, expected])
})
