import { expect, it } from 'vitest'
import { findSkips } from '../../../../../scenarios/chaos/verdict/skipped-inputs.ts'
import { commit, fetch, historyOf, reading, RELAY, rulesOf } from '../relay-history.ts'

it.each([
  ['fetched, and never committed anything', [fetch(0, 2)], 3],
  ['not fetched', [], 0],
  ['fetched, and not committed yet', [commit(0), fetch(0, 2)], 0],
])('counts the inputs that an application has %s: %j', (_, steps, leading) => {
  const history = historyOf(3, [...steps, reading(0, 3)])
  expect(findSkips(history, rulesOf(RELAY), false).routes).toMatchObject([{ leading }])
})
