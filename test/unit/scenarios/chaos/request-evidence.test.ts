// The events that the runner derives from an application's requests.
import { expect, it } from 'vitest'
import type { Evidence } from '../../../../scenarios/chaos/history/evidence.ts'
import { eventsOf } from '../../../../scenarios/chaos/history/history.ts'
import { findTopicRoles } from '../../../../scenarios/chaos/history/topic-use.ts'
import { ClientEvidence } from '../../../../scenarios/chaos/watch/client-evidence.ts'
import { noteResults, requestEntries } from '../../../../scenarios/chaos/watch/request-evidence.ts'
import { TOPIC_APIS, TopicEvidence } from '../../../../scenarios/chaos/watch/topic-evidence.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'

const bodyOf = (entry: object) => ({
  topics: [{ name: 't', topic: 't', partitions: [{ partition: 0, partitionIndex: 0, ...entry }] }],
})
const requestOf = (api: string, entry = {}) =>
  ({ api, clientId: 'app', topics: [{ name: 't', partitions: [0] }], body: bodyOf(entry) }) as never

function observe() {
  const events: Evidence[] = []
  const evidence = new ClientEvidence(events)
  const exchange = (api: string, entry: object, result = {}) => {
    const request = requestOf(api, entry)
    evidence.onRequest(request, 0)
    evidence.onResponse({ request, body: bodyOf(result) } as never)
  }
  return { events, exchange }
}

it('takes a topic that the application creates and looks up for its own state', () => {
  const apis = ['CreateTopics', 'ListOffsets']
  const evidence = new TopicEvidence()
  const events = apis.flatMap((api) => evidence.entriesOf(requestOf(api), 0))

  expect(TOPIC_APIS).toEqual(expect.arrayContaining(apis))
  expect([...findTopicRoles({ events }).internal]).toEqual(['t'])
  expect([...findTopicRoles({ events: events.slice(1) }).internal]).toEqual([])
})

it.each([
  [-1, 9, 1],
  [-1, 0, 0],
  [0, 9, 0],
  [9, 9, 0],
])(
  'after the committed offset %i, a Fetch from %i of 9 is %i resets',
  (committedOffset, fetchOffset, resets) => {
    const run = observe()
    run.exchange('OffsetFetch', {}, { committedOffset })
    run.exchange('ListOffsets', { timestamp: -1 }, { offset: 9 })
    run.exchange('Fetch', { fetchOffset })
    expect(eventsOf(run, 'reset')).toHaveLength(resets)
  },
)

it('counts equal responses at one offset, until the runner gives up', () => {
  const run = observe()
  const countAfter = (fetchOffset: number, errorCode = 0) => {
    run.exchange('Fetch', { fetchOffset }, { errorCode })
    return eventsOf(run, 'last-request')[0]?.count
  }
  const fenced = ErrorCode.FENCED_LEADER_EPOCH

  expect([countAfter(1), countAfter(1), countAfter(2)]).toEqual([1, 2, 1])
  expect([countAfter(2, fenced), countAfter(2, fenced)]).toEqual([1, 2])

  run.events.push({ kind: 'crash-loop', atMs: 0, message: '' })
  expect(countAfter(3)).toBe(2)
})

it.each([
  [-1, true],
  [0, false],
])(
  'a TxnOffsetCommit with the generation %i is unfenced: %s',
  (generationIdOrMemberEpoch, isUnfenced) => {
    const request = requestOf('TxnOffsetCommit')
    const entries = requestEntries(
      request,
      { ...bodyOf({ committedOffset: 5 }), generationIdOrMemberEpoch },
      0,
    )
    expect(entries).toMatchObject([{ offset: 5, isTransactional: true, isUnfenced, error: null }])

    noteResults(entries, request, bodyOf({ errorCode: ErrorCode.NOT_COORDINATOR }), 1)
    expect(entries).toMatchObject([{ error: 'NOT_COORDINATOR', isDelivered: false }])
  },
)

it("takes a share group's accepted and rejected records for committed, but not its released ones", () => {
  const acknowledgementBatches = [
    { firstOffset: 0, lastOffset: 4, acknowledgeTypes: [1] },
    { firstOffset: 5, lastOffset: 6, acknowledgeTypes: [2, 3] },
  ]
  expect(
    requestEntries(requestOf('ShareAcknowledge'), bodyOf({ acknowledgementBatches }), 0),
  ).toMatchObject([
    { from: 0, offset: 5 },
    { from: 6, offset: 7 },
  ])
})
