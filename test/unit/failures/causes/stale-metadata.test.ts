import { expect, it } from 'vitest'
import {
  findStaleAddress,
  findStaleEpoch,
  findStaleTopicId,
} from '../../../../failures/causes/stale-metadata.ts'
import type { ApplicationStall } from '../../../../failures/causes/stalled-application.ts'
import { IN } from '../../scenarios/chaos/relay-history.ts'

const MOVED_MS = 50
const RECENT_MS = 100
const NOT_FETCHED = [{ pattern: 'not-fetched' }]

const move = (broker: number) => ({
  kind: 'moved',
  atMs: MOVED_MS,
  broker,
  from: `old:${broker}`,
  to: `new:${broker}`,
})
const request = (api: string, broker: number, lastMs = 0, more = {}) => ({
  kind: 'last-request',
  ...IN,
  clientId: 'billing',
  result: 'NONE',
  api,
  broker,
  lastMs,
  ...more,
})
const metadata = (lastMs: number, name = 'aiokafka') => ({
  kind: 'client',
  api: 'Metadata',
  clientId: 'billing',
  software: { name },
  lastMs,
})
const stallOf = (events: object[], partitions: object[] = NOT_FETCHED) =>
  ({ events, partitions, recentMs: RECENT_MS }) as unknown as ApplicationStall

it('names the addresses that a client had when it lost every broker', () => {
  const events = [metadata(0), request('Fetch', 1), move(1), move(2)]

  expect(findStaleAddress(stallOf(events))).toEqual({
    text: 'The consumer "billing" has not followed the move; it last had old:1 for broker 1 (now new:1), old:2 for broker 2 (now new:2).',
    setting: undefined,
  })
})

it('leaves out the moves that followed the stall', () => {
  const events = [metadata(0), request('Fetch', 1), move(1), { ...move(2), atMs: 300 }]

  expect(findStaleAddress({ ...stallOf(events), endMs: 200 })?.text).toMatch(/\(now new:1\)\.$/)
})

it('names the setting of a library that has one, unless the client still reaches a broker', () => {
  const events = [metadata(0, 'librdkafka'), request('Fetch', 1), move(1)]
  const connected = findStaleAddress(stallOf([...events, request('Heartbeat', 2, RECENT_MS)]))

  expect(findStaleAddress(stallOf(events))?.setting).toMatch(/recovery.strategy=rebootstrap/)
  expect(connected).toEqual({ text: expect.stringContaining('old:1'), setting: undefined })
})

it.each<[string, object[]]>([
  ['has requested metadata since', [request('Fetch', 1), metadata(MOVED_MS + 1)]],
  ['has reached the broker since', [request('Fetch', 1, MOVED_MS + 1)]],
  ['has also left a broker that stayed', [request('Fetch', 1), request('Fetch', 2)]],
  ['is a producer with nothing to write', [request('Produce', 1)]],
])('does not blame the address of a client that %s', (_, events) => {
  expect(findStaleAddress(stallOf([...events, move(1)]))).toBeNull()
})

it('finds a stale consumer beside a working producer with the same client ID', () => {
  const events = [
    request('Fetch', 1),
    move(1),
    metadata(RECENT_MS),
    request('Produce', 1, RECENT_MS),
  ]
  expect(findStaleAddress(stallOf(events))?.text).toMatch(/^The consumer .* old:1 /)
})

it('blames the address of a producer if records wait to be written', () => {
  const stall = stallOf([request('Produce', 1), move(1)], [{ pattern: 'fetched-not-processed' }])
  expect(findStaleAddress(stall)?.text).toContain('old:1')
})

it('names the epoch or the topic ID of a request that still fails', () => {
  const failing = (result: string, lastMs = RECENT_MS) =>
    stallOf([
      { kind: 'destruction', topic: 'in' },
      request('Fetch', 1, lastMs, { result, count: 3, leaderEpoch: 4, topicId: 'abc' }),
    ])

  expect(findStaleEpoch(failing('UNKNOWN_LEADER_EPOCH'))?.text).toContain('leader epoch 4 for in-0')
  expect(findStaleTopicId(failing('UNKNOWN_TOPIC_ID'))?.text).toContain('the topic ID abc')
  expect(findStaleTopicId(failing('UNKNOWN_TOPIC_ID', 0))).toBeNull()
})
