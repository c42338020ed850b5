import { expect, it } from 'vitest'
import type { Harm } from '../../../../connect/api/preview.ts'
import type { CheckedConnector } from '../../../../connect/check/checked-connector.ts'
import type { FindingKind } from '../../../../connect/check/findings.ts'
import { OfflineTask } from '../../../../connect/check/offline-task.ts'
import { POSTGRES, type Settings } from './check-files.ts'
import { connectorOf, kindsOf, sinkOf, sourceOf, UNRESOLVED } from './rule-inputs.ts'

async function loaded(connector: CheckedConnector, preview: (properties: Settings) => unknown) {
  const plugin = { ...connector.plugin, preview } as never
  const task = new OfflineTask({ ...connector, plugin }, 'unused')
  await task.loadPreview()
  return task
}

it.each<[FindingKind, ...string[]]>([
  ['invalid'],
  ['task-fails'],
  ['unchecked', 'note'],
  ['doubtful', 'task-fails'],
])('judges a preview that fails after a finding of the kind %s', async (kind, ...expected) => {
  const sink = sinkOf()
  sink.findings.add(kind, null, 'earlier')

  await loaded(sink, () => Promise.reject(new Error('bad')))
  expect(kindsOf(sink)).toEqual([kind, ...expected])
})

it.each<[Harm, string, ...string[]]>([
  ['exposes', 'a', 'exposes'],
  ['doubtful', 'a', 'doubtful'],
  ['fails', 'a', 'task-fails'],
  ['fails', UNRESOLVED],
])('reports the harm "%s" of the value %s', (harm, file, ...expected) => {
  const sink = sinkOf({ file })
  new OfflineTask(sink, 'unused').report(harm, 'file', 'bad')
  expect(kindsOf(sink)).toEqual(expected)
})

it.each([
  ['batch.size', UNRESOLVED, '2000'],
  ['batch.size', 'x', 'x'],
  ['file', UNRESOLVED, UNRESOLVED],
  ['extra', UNRESOLVED, UNRESOLVED],
  ['a.whitelist', UNRESOLVED, undefined],
])('passes %s=%s to a preview as %s', async (name, text, expected) => {
  const values: unknown[] = []
  await loaded(sourceOf({ [name]: text }), (properties) => void values.push(properties[name]))
  expect(values).toEqual([expected])
})

it('does not approximate a source that has its own preview', async () => {
  const source = connectorOf({
    ...POSTGRES,
    'connector.class': 'io.debezium.connector.oracle.OracleConnector',
  })
  expect((await loaded(source, () => undefined)).isApproximated).toBe(false)
})
