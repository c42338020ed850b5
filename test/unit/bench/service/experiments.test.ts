import { expect, it } from 'vitest'
import {
  conclude,
  describeUncertainty,
  listSuspects,
} from '../../../../bench/service/experiments.ts'
import type { Drain } from '../../../../bench/service/service-load.ts'

const NONE = { events: 0, requests: 0, waitedMs: 0 }
const SEND = { kind: 'send', name: 'Produce', perRecord: 1, meanMs: 2, addedMs: 10 } as const

const timesOf = (requests: number, meanMs: number) => ({
  events: requests,
  requests,
  waitedMs: requests * meanMs,
})

it('suspects only the waits that could take a relevant part of the time, the longest first', () => {
  const drain = {
    records: 100,
    elapsedMs: 1000,
    requests: {
      commit: timesOf(2, 3),
      send: timesOf(100, 2),
      transaction: NONE,
      connection: NONE,
      fetch: NONE,
      rebalance: NONE,
    },
    dependencies: new Map([['API_URL', timesOf(50, 14)]]),
  } as unknown as Drain

  expect(listSuspects([drain])).toMatchObject([
    { kind: 'dependency', name: 'API_URL', perRecord: 0.5, meanMs: 14, addedMs: 28 },
    SEND,
  ])
})

it.each([
  ['does nothing else', 2, 12, 1],
  ['also sleeps for 18 ms', 20, 30, 0.1],
  ['does not wait, but was a little slower', 20, 22, 0],
])('finds the share of a 2 ms request in a service that %s', (_name, usualMs, delayedMs, share) => {
  expect(conclude(SEND, 1000 / usualMs, 1000 / delayedMs).wait.share).toBeCloseTo(share)
})

it.each([
  [12, 0.08, []],
  [12, 0.5, [expect.stringContaining('uncertain: their estimates added up to 1.5 times')]],
  [22, 0, [expect.stringContaining('added up to 2 times')]],
])(
  'doubts %d ms per delayed record and a CPU share of %d only if they are far too much',
  (delayedMs, cpuShare, warnings) => {
    const { experiment } = conclude(SEND, 1000 / 2, 1000 / delayedMs)
    expect(describeUncertainty([experiment], cpuShare)).toEqual(warnings)
  },
)
