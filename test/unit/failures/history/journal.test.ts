import { expect, it, vi } from 'vitest'
import type { JournalEntry } from '../../../../failures/history/entries.ts'
import { Journal } from '../../../../failures/history/journal/journal.ts'
import { eventsOf } from '../../../../scenarios/chaos/history/history.ts'
import { findTopicRoles } from '../../../../scenarios/chaos/history/topic-use.ts'
import { WATCHED_APIS } from '../../../../scenarios/chaos/watch/watched-apis.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { bodyOf, interpret, RECORDS } from '../../../support/interpreted.ts'

const ARRIVAL = { broker: 1, clientId: 'app', version: 5, atMs: 0 }

function start(maxBytes = Infinity) {
  const events: JournalEntry[] = []
  const onIncomplete = vi.fn<() => void>()
  const journal = new Journal({ entries: events, maxBytes, onIncomplete })

  const exchange = (api: (typeof WATCHED_APIS)[number], entry = {}, result = {}) => {
    const { request, facts } = interpret(api, 5, bodyOf(entry), bodyOf(result))
    const open = journal.addRequest(ARRIVAL, request)
    open.respond(facts, 1)
    open.deliver(facts, 2)
  }
  return { events, journal, exchange, onIncomplete }
}

it('takes a topic that the application creates and looks up for its own state', () => {
  const run = start()
  run.exchange('ListOffsets')
  expect([...findTopicRoles(run).internal]).toEqual([])

  run.exchange('CreateTopics')
  expect([...findTopicRoles(run).internal]).toEqual(['t'])
  expect(WATCHED_APIS).toEqual(expect.arrayContaining(['CreateTopics', 'ListOffsets']))
})

it.each([
  [-1, 9, 1],
  [-1, 0, 0],
  [0, 9, 0],
  [9, 9, 0],
])(
  'after the committed offset %i, a Fetch from %i of 9 is %i resets',
  (committedOffset, fetchOffset, resets) => {
    const run = start()
    run.exchange('OffsetFetch', {}, { committedOffset })
    run.exchange('ListOffsets', { timestamp: -1 }, { offset: 9 })
    run.exchange('Fetch', { fetchOffset })
    expect(eventsOf(run, 'reset')).toHaveLength(resets)
  },
)

it('counts equal responses at one offset, until it is frozen', () => {
  const run = start()
  const countAfter = (fetchOffset: number, errorCode = 0) => {
    run.exchange('Fetch', { fetchOffset }, { errorCode })
    return eventsOf(run, 'last-request')[0]?.count
  }
  const fenced = ErrorCode.FENCED_LEADER_EPOCH

  expect([countAfter(1), countAfter(1), countAfter(2)]).toEqual([1, 2, 1])
  expect([countAfter(2, fenced), countAfter(2, fenced)]).toEqual([1, 2])

  run.journal.latest.isFrozen = true
  expect(countAfter(3)).toBe(2)
})

it("follows a batch to its delivery, and keeps its records when the request's buffer is reused", () => {
  const run = start()
  const { request, facts } = interpret(
    'Produce',
    5,
    bodyOf({ records: RECORDS }),
    bodyOf({ baseOffset: 4 }),
  )
  const open = run.journal.addRequest(ARRIVAL, request)
  request.facts.find((fact) => fact.kind === 'sent')?.bytes?.fill(0)

  const [entry] = eventsOf(run, 'produce')
  expect(entry?.records.map(({ bytes }) => String(bytes))).toEqual(['a', 'b', 'c'])
  expect(() => open.deliver(facts, 1)).toThrow('a delivery follows its response')

  open.respond(facts, 1)
  expect(entry).toMatchObject({ error: 'NONE', baseOffset: 4, isDelivered: false })
  open.deliver(facts, 2)
  expect(entry?.isDelivered).toBe(true)
})

it('stops growing at its limit, and says so', () => {
  const run = start(1000)
  run.exchange('Produce', { records: RECORDS })
  expect(run.onIncomplete).not.toHaveBeenCalled()

  run.exchange('Produce', { records: RECORDS })
  expect(run.onIncomplete).toHaveBeenCalledOnce()
  expect(eventsOf(run, 'produce')).toHaveLength(1)
})
