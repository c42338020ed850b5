import { expect, it } from 'vitest'
import type { SampleEntry } from '../../../../connect/check/pipeline.ts'
import { guessEntry, searchRoutedInputs } from '../../../../connect/check/source-inputs.ts'
import { runOf, sourceOf, type Route } from './rule-inputs.ts'

const ROUTE = { from: 'db.table', to: 'a-table-z', isAssumed: true }

it.each([
  ['a-table-z', 'a-users-z', 'db.users'],
  ['a-table-z', 'b-users-z', undefined],
  ['a-table-z', 'a-users-y', undefined],
  ['db.table', 'db.users', undefined],
  ['all', 'all', undefined],
])('infers from the route to %s that %s comes from %s', (to, topic, expected) => {
  expect(guessEntry(runOf(sourceOf(), { ...ROUTE, to }), topic)?.topic).toBe(expected)
})

it.each<[string, Route[], string, ...string[]]>([
  ['one source can write it', [{}], 'a-users-z', 'db.users'],
  ['two sources can', [{}, {}], 'a-users-z'],
  ['the source lists its tables', [{ isAssumed: false }], 'a-users-z'],
  ['its records are not known', [{ isRealistic: false }], 'a-users-z'],
  ['the table is routed elsewhere', [{}], 'other'],
])('looks for the table of a topic if %s', async (_, routes, to, ...expected) => {
  const run = async ({ connector }: SampleEntry) => runOf(connector, { to }).best.traces
  const runs = routes.map((route) => runOf(sourceOf(), { ...ROUTE, ...route }))

  const found = await searchRoutedInputs({ run } as never, runs, ['a-users-z'])
  expect(found.map(({ entry }) => entry.topic)).toEqual(expected)
})
