import { describe, expect, it } from 'vitest'
import {
  findLaggingPartitions,
  type StallEvidence,
} from '../../../../../scenarios/chaos/verdict/lagging-partitions.ts'
import { commit, exit, fetch, historyOf, IN, NOT_LEADER, OUT, reading } from '../relay-history.ts'

const LAG = reading(2, 5)
const NO_GROUP = { ...LAG, groups: [] }
const CRASH = exit({})
const FAILING = { result: NOT_LEADER.error }
const request = (more = {}) => ({
  kind: 'last-request',
  ...IN,
  api: 'Fetch',
  clientId: 'm',
  group: null,
  offset: 2,
  lastMs: 0,
  result: 'NONE',
  count: 9,
  isPending: false,
  ...more,
})

function find(steps: object[], more: Partial<StallEvidence> = {}) {
  const { events } = historyOf(0, steps)
  const crashes = events.filter(({ kind }) => kind === 'process')
  return findLaggingPartitions({
    events,
    crashes,
    inputTopic: 'in',
    missing: [],
    recentMs: 0,
    isCrashLoop: false,
    ...more,
  })
}

it.each<[string, string, object[]]>([
  ['a fetch without a group', 'fetched-not-committed', [fetch(2, 4), NO_GROUP]],
  [
    "another share consumer's fetch",
    'fetched-not-committed',
    [fetch(2, 4, { clientId: 'other' }), reading(2, 5, { protocolType: 'share' })],
  ],
  ['a ShareFetch request', 'empty-fetches', [request({ api: 'ShareFetch', topic: null }), LAG]],
  ["another partition's errors", 'not-fetched', [request({ partition: 1, ...FAILING }), LAG]],
  [
    "its group's errors",
    'request-loop',
    [request({ api: 'JoinGroup', topic: null, group: 'g', ...FAILING }), LAG],
  ],
  [
    "an unknown group's errors",
    'request-loop',
    [request({ group: 'other', ...FAILING }), NO_GROUP],
  ],
  [
    'a recent failed lookup',
    'not-fetched',
    [request({ api: 'ListOffsets', count: 1, ...FAILING }), LAG],
  ],
  [
    'a write after an old failed lookup',
    'not-retried',
    [request({ api: 'ListOffsets', lastMs: -1, ...FAILING }), request({ api: 'Produce' }), LAG],
  ],
  ['a crash at an earlier offset', 'crashing', [fetch(3, 4), CRASH, fetch(2, 4), CRASH, LAG]],
  ['a crash before any fetch', 'crashing', [fetch(2, 4), CRASH, CRASH, fetch(2, 4), LAG]],
])('a partition with %s has the pattern %s', (_, pattern, steps) => {
  expect(find(steps)).toMatchObject([{ pattern }])
})

it('counts a missing output as unprocessed only between the commit and the last fetch', () => {
  const missing = [
    { ...IN, offset: 1 },
    { ...IN, offset: 4 },
  ]
  expect(find([fetch(2, 3), LAG], { missing })).toMatchObject([{ pattern: 'not-fetched' }])
})

it('lists a committed partition only for a missing output that nothing else explains', () => {
  const missing = [{ ...IN, offset: 4 }]
  const groups = [...reading(5).groups, ...reading(2, 5, { groupId: 'slow' }).groups]

  expect(
    find([reading(5)], {
      missing: [
        { ...OUT, offset: 4 },
        { ...IN, offset: 5 },
      ],
    }),
  ).toEqual([])
  expect(find([reading(5)], { missing, isCrashLoop: true })).toEqual([])
  expect(find([{ ...LAG, groups }], { missing })).toMatchObject([{ group: 'slow' }])
})

it('lists partitions in order, without the input of a workload', () => {
  const ends = new Map([
    [1, 3],
    [0, 5],
    [-1, 5],
  ])
  expect(find([{ ...LAG, ends }]).map(({ partition }) => partition)).toEqual([0, 1])
})

it('omits a partition that still advances while another is stuck', () => {
  const steps = [fetch(0, 4), commit(2), commit(2)]
  const both = [steps, { ...LAG, ends: new Map([...LAG.ends, [1, 5]]) }]
  const listed = (...args: Parameters<typeof find>) => find(...args).map((each) => each.partition)

  expect(listed(both)).toEqual([1])
  expect(listed(both, { recentMs: 15 })).toEqual([0, 1])
  expect(listed(both, { missing: [{ ...IN, offset: 1 }] })).toEqual([0, 1])
  expect(listed([steps, LAG])).toEqual([0])
})

describe('in a crash loop', () => {
  it('the highest known offset is the end', () => {
    expect(
      find([LAG, fetch(2, 8), fetch(2, 3), fetch(3, Infinity)], { isCrashLoop: true }),
    ).toMatchObject([{ endOffset: 9, pattern: 'crashing' }])
  })

  it.each<[object, number]>([
    [{}, 3],
    [{ partition: 1 }, 2],
    [{ group: 'other' }, 2],
    [{ error: 'NOT_COORDINATOR' }, 2],
    [{ isTransactional: true }, 2],
  ])('a commit with %j after the last reading gives the offset %i', (change, committedOffset) => {
    const steps = [LAG, { ...commit(3), ...change }]

    expect(find(steps, { isCrashLoop: true })).toMatchObject([{ committedOffset }])
    expect(find(steps)).toMatchObject([{ committedOffset: 2 }])
  })
})
