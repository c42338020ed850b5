import { describe, expect, it } from 'vitest'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'
import {
  FetchSessionClient,
  type FetchTarget,
} from '../../../../../src/client/consumer/fetch-session.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'

const ID = 'TopicIdAAAAAAAAAAAAAAA'
const OTHER_ID = 'OtherIdAAAAAAAAAAAAAAA'

function target(partition: number, change: Partial<FetchTarget> = {}): FetchTarget {
  return {
    topic: 't',
    topicId: ID,
    partition,
    currentLeaderEpoch: 1,
    fetchOffset: 0,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    partitionMaxBytes: 10,
    ...change,
  }
}

function ask(session: FetchSessionClient, ...wanted: readonly FetchTarget[]) {
  const { sessionId, sessionEpoch, topics, forgottenTopicsData } = session.next(wanted)
  return {
    at: [sessionId, sessionEpoch],
    told: topics.flatMap((each) => each.partitions!.map((part) => part.partition)),
    forgotten: forgottenTopicsData.map(({ topicId, partitions }) => [topicId, ...partitions!]),
  }
}

const GOOD = { errorCode: ErrorCode.NONE, sessionId: 7 }

describe('FetchSessionClient', () => {
  it('sends all partitions first, then only changed, added and removed ones', () => {
    const session = new FetchSessionClient()
    expect(ask(session, target(0), target(1))).toEqual({ at: [0, 0], told: [0, 1], forgotten: [] })
    expect(session.onResponse(GOOD)).toBe(true)
    expect(ask(session, target(0), target(1))).toEqual({ at: [7, 1], told: [], forgotten: [] })
    session.onResponse(GOOD)
    const moved = target(1, { fetchOffset: 5 })
    expect(ask(session, moved, target(2))).toEqual({
      at: [7, 2],
      told: [1, 2],
      forgotten: [[ID, 0]],
    })
  })

  it.each([
    { currentLeaderEpoch: 2 },
    { lastFetchedEpoch: 0 },
    { logStartOffset: 1 },
    { partitionMaxBytes: 11 },
  ])('resends a partition after the change %o', (change) => {
    const session = new FetchSessionClient()
    ask(session, target(0))
    session.onResponse(GOOD)
    expect(ask(session, target(0, change)).told).toEqual([0])
  })

  it('forgets the old topic when its name gets a new topic ID', () => {
    const session = new FetchSessionClient()
    ask(session, target(0))
    session.onResponse(GOOD)
    const { told, forgotten } = ask(session, target(0, { topicId: OTHER_ID }))
    expect([told, forgotten]).toEqual([[0], [[ID, 0]]])
  })

  it('keeps sending full fetches if the broker creates no session', () => {
    const session = new FetchSessionClient()
    ask(session, target(0))
    session.onResponse({ errorCode: ErrorCode.NONE, sessionId: 0 })
    expect(ask(session, target(0))).toEqual({ at: [0, 0], told: [0], forgotten: [] })
  })

  it('replaces the session after a lost response', () => {
    const session = new FetchSessionClient()
    ask(session, target(0))
    session.onResponse(GOOD)
    ask(session, target(0))
    session.onLost()
    expect(ask(session, target(0))).toEqual({ at: [7, 0], told: [0], forgotten: [] })
  })

  it('restarts after an error and drops a session ID that the broker does not know', () => {
    const session = new FetchSessionClient()
    ask(session, target(0))
    session.onResponse(GOOD)
    ask(session, target(0))
    const errorCode = ErrorCode.INVALID_FETCH_SESSION_EPOCH
    expect(session.onResponse({ errorCode, sessionId: 0 })).toBe(false)
    expect(ask(session, target(0)).at).toEqual([7, 0])
    session.onResponse({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: 0 })
    expect(ask(session, target(0)).at).toEqual([0, 0])
  })

  it('restarts when topic IDs are no longer available', () => {
    const session = new FetchSessionClient()
    ask(session, target(0))
    session.onResponse(GOOD)
    const nameless = target(0, { topicId: ZERO_UUID })
    expect(ask(session, nameless)).toEqual({ at: [7, 0], told: [0], forgotten: [] })
  })
})
