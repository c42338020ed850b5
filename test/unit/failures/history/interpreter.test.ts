import { describe, expect, it } from 'vitest'
import { interpretAppend } from '../../../../failures/history/interpreter/nodes.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { APIS, bodyOf, interpret, RECORDS } from '../../../support/interpreted.ts'

const failed = (name: keyof typeof ErrorCode) => ({ errorCode: ErrorCode[name] })

it('interprets the empty request and response of every version of every API', () => {
  for (const { name, request } of APIS) {
    const [oldest, newest] = request.validVersions
    for (let version = oldest; version <= newest; version += 1) {
      expect(interpret(name, version, {}).facts.map(({ kind }) => kind)).not.toContain('rejected')
    }
  }
})

describe('a Produce request', () => {
  it.each([3, 9, 13])('of version %i has a result for each well-formed batch', (version) => {
    const { request, facts } = interpret(
      'Produce',
      version,
      bodyOf({ records: Buffer.from('junk') }, { records: RECORDS }, { records: RECORDS }),
      bodyOf(
        failed('CORRUPT_MESSAGE'),
        { baseOffset: 4 },
        { ...failed('REQUEST_TIMED_OUT'), baseOffset: 7 },
      ),
    )

    expect(request.facts).toMatchObject([
      { kind: 'sent', topic: 't', partition: 1, records: 3 },
      { kind: 'sent', topic: 't', partition: 2 },
    ])
    expect(facts).toMatchObject([
      { kind: 'written', settles: 0, offset: 4 },
      { kind: 'rejected', settles: 1, offset: 7, error: 'REQUEST_TIMED_OUT' },
      { kind: 'rejected', settles: -1, topic: 't', partition: 0 },
    ])
  })

  it('keeps the results of two unknown topics apart', () => {
    const ids = ['AAAAAAAAAAAAAAAAAAAACA', 'AAAAAAAAAAAAAAAAAAAACQ']
    const topicData = ids.map((topicId) => ({ topicId, partitionData: [{ records: RECORDS }] }))
    const responses = ids.map((topicId, baseOffset) => ({
      topicId,
      partitionResponses: [{ baseOffset }],
    }))

    expect(interpret('Produce', 13, { topicData }, { responses }).facts).toMatchObject([
      { topic: '', offset: 0 },
      { topic: '', offset: 1 },
    ])
  })

  it('counts the last entry of a repeated partition', () => {
    const batch = { index: 0, records: RECORDS }
    expect(interpret('Produce', 9, bodyOf(batch, batch)).request.facts).toHaveLength(1)
    expect(
      interpret('Produce', 9, bodyOf(batch, { index: 0, records: null })).request.facts,
    ).toEqual([])
  })

  it('is a retry if the leader already had its batch', () => {
    const append = { topic: 't', partition: 0, error: 0, baseOffset: 4, lastOffset: 5 }
    expect(interpretAppend({ ...append, isDuplicate: true }).kind).toBe('retried')
  })
})

describe('a Fetch response', () => {
  it.each([
    [
      0,
      RECORDS,
      [{ kind: 'fetched', topic: 't', from: 0, to: 2, records: 3, isReadCommitted: false }],
    ],
    [2, RECORDS, [{ from: 2, to: 2, records: 1 }]],
    [3, RECORDS, []],
    [0, RECORDS.subarray(0, -1), []],
  ])('delivers the complete batches from offset %i', (fetchOffset, records, facts) => {
    for (const version of [4, 12, 17]) {
      expect(
        interpret('Fetch', version, bodyOf({ fetchOffset }), bodyOf({ records })).facts,
      ).toMatchObject(facts)
    }
  })

  it('names the topics of a session, which its request omits', () => {
    expect(interpret('Fetch', 17, {}, bodyOf({ records: RECORDS })).facts).toMatchObject([
      { topic: 't', from: 0 },
    ])
  })

  it('invalidates a position that is out of range', () => {
    expect(
      interpret('Fetch', 12, bodyOf({}), bodyOf(failed('OFFSET_OUT_OF_RANGE'))).facts,
    ).toMatchObject([{ kind: 'rejected' }, { kind: 'located', subject: 'committed', offset: -1 }])
  })
})

describe('a commit', () => {
  it.each([2, 10])('of version %i covers only its accepted partitions', (version) => {
    const offsets = bodyOf({ committedOffset: 5 }, { committedOffset: 6 })
    expect(
      interpret('OffsetCommit', version, offsets, bodyOf(failed('ILLEGAL_GENERATION'), {})).facts,
    ).toMatchObject([
      { kind: 'rejected', partition: 0, error: 'ILLEGAL_GENERATION', group: 'g' },
      { kind: 'committed', topic: 't', partition: 1, offset: 6 },
    ])
  })

  it.each([
    [-1, true],
    [0, false],
  ])(
    'in a transaction with the generation %i is unfenced: %s',
    (generationIdOrMemberEpoch, isUnfenced) => {
      const { request } = interpret('TxnOffsetCommit', 3, {
        ...bodyOf({}),
        generationIdOrMemberEpoch,
      })
      expect(request.facts).toMatchObject([{ isTransactional: true, isUnfenced }])
    },
  )

  const acknowledgementBatches = [
    { firstOffset: 0, lastOffset: 4, acknowledgeTypes: [1] },
    { firstOffset: 5, lastOffset: 6, acknowledgeTypes: [2, 3] },
  ]

  it("covers a share group's accepted and rejected records, but not its released ones", () => {
    expect(
      interpret('ShareAcknowledge', 1, bodyOf({ acknowledgementBatches }), bodyOf({})).facts,
    ).toMatchObject([
      { kind: 'committed', from: 0, offset: 5 },
      { kind: 'committed', from: 6, offset: 7 },
    ])
  })

  it.each([
    [{}, 2],
    [bodyOf(failed('NOT_LEADER_OR_FOLLOWER')), 2],
    [bodyOf({ acknowledgeErrorCode: ErrorCode.INVALID_RECORD_STATE }), 0],
    [failed('SHARE_SESSION_NOT_FOUND'), 0],
  ])('in a ShareFetch request has a result of its own (%#)', (response, commits) => {
    const { facts } = interpret('ShareFetch', 1, bodyOf({ acknowledgementBatches }), response)
    expect(facts.filter(({ kind }) => kind === 'committed')).toHaveLength(commits)
  })
})

it('locates both ends of a log, but not a timestamp', () => {
  const queries = bodyOf({ timestamp: -1 }, { timestamp: -2 }, { timestamp: 5 })
  expect(
    interpret('ListOffsets', 5, queries, bodyOf({ offset: 9 }, { offset: 1 }, { offset: 4 })).facts,
  ).toMatchObject([
    { subject: 'latest', offset: 9 },
    { subject: 'earliest', offset: 1 },
  ])
})

it('locates a committed offset unless its lookup fails', () => {
  const groups = [bodyOf({ committedOffset: 5 }, failed('UNSTABLE_OFFSET_COMMIT'))]
  expect(interpret('OffsetFetch', 8, { groups }, { groups }).facts).toMatchObject([
    { kind: 'located', group: 'g', topic: 't', offset: 5 },
    { kind: 'rejected', partition: 1 },
  ])
})

it.each([
  [0, {}, 'heartbeat joining heartbeat joined'],
  [0, failed('NOT_COORDINATOR'), 'heartbeat joining rejected'],
  [1, {}, 'heartbeat heartbeat'],
  [1, { assignment: { topicPartitions: [] } }, 'heartbeat heartbeat assigned'],
  [-2, {}, 'heartbeat leaving heartbeat'],
])(
  'takes a heartbeat with the epoch %i and the response %j for: %s',
  (memberEpoch, response, kinds) => {
    const { request, facts } = interpret('ConsumerGroupHeartbeat', 1, { memberEpoch }, response)
    expect([...request.facts, ...facts].map(({ kind }) => kind).join(' ')).toBe(kinds)
  },
)
