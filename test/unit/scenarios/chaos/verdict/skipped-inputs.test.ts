import { expect, it } from 'vitest'
import {
  findSkips,
  findSuspectPlaces,
  NO_SKIPS,
  skipsDelivered,
  type RouteSkips,
  type Skips,
} from '../../../../../scenarios/chaos/verdict/skipped-inputs.ts'
import { commit, fetch, historyOf, reading, RELAY, relay, rulesOf } from '../relay-history.ts'

const PLACE = '0 out'

function skips(...routes: Partial<RouteSkips>[]): Skips {
  const defaults = { place: PLACE, partition: 0, delivered: 0, leading: 0, later: 0 }
  return { ...NO_SKIPS, routes: routes.map((route) => ({ ...defaults, ...route })) }
}

it.each([
  ['fetched, and never committed anything', [fetch(0, 2)], 3],
  ['not fetched', [], 0],
  ['fetched, and not committed yet', [commit(0), fetch(0, 2)], 0],
])('counts the inputs that an application has %s: %j', (_, steps, leading) => {
  const history = historyOf(3, [...steps, reading(0, 3)])
  expect(findSkips(history, rulesOf(RELAY), false).routes).toMatchObject([{ leading }])
})

it('tells the inputs before the first delivered one from the later ones', () => {
  const history = historyOf(5, [fetch(0, 1), relay(2), fetch(3, 3), relay(4), reading(5)])

  expect(findSkips(history, rulesOf(RELAY), false)).toEqual(
    skips({ delivered: 2, leading: 2, later: 1 }),
  )
  expect(findSkips(history, { ...rulesOf(RELAY), app: 'connectors' }, false)).toEqual(NO_SKIPS)
})

it.each<[Partial<RouteSkips>, boolean, string[]]>([
  [{ leading: 1 }, false, [PLACE]],
  [{ later: 1 }, false, []],
  [{ later: 1 }, true, [PLACE]],
  [{ delivered: 5 }, true, []],
])(
  'after %j, with repeated IDs (%s), suspects an earlier run in %j',
  (route, repeatsIds, places) => {
    expect(findSuspectPlaces(skips(route, { ...route, partition: 1 }), repeatsIds)).toEqual(places)
  },
)

it.each<[first: Partial<RouteSkips>, repeat: Partial<RouteSkips>, expected: boolean]>([
  [{ delivered: 5 }, { leading: 1 }, true],
  [{ delivered: 5 }, {}, false],
  [{ delivered: 5, leading: 2 }, { delivered: 5, leading: 2 }, false],
  [{ delivered: 5, leading: 2 }, { delivered: 5, leading: 4 }, false],
  [{ delivered: 5, leading: 2 }, { delivered: 5, leading: 5 }, true],
  [{ delivered: 100 }, { delivered: 5, leading: 9 }, false],
  [{ delivered: 100 }, { delivered: 5, leading: 10 }, true],
  [{ delivered: 5 }, { delivered: 5, leading: 10, partition: 1 }, false],
  [{ delivered: 5 }, { delivered: 5, leading: 10, place: '0 audit' }, false],
  [{ leading: 2 }, { delivered: 5, leading: 10 }, false],
])('a run with %j and its repeat with %j show stored state: %s', (first, repeat, expected) => {
  expect(skipsDelivered(skips(first), skips(repeat), PLACE)).toBe(expected)
})
