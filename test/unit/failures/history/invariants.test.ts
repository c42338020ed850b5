import { expect, it } from 'vitest'
import { Journal } from '../../../../failures/history/journal/journal.ts'
import { TrafficHistory, type TrafficNote } from '../../../../failures/history/traffic-history.ts'
import { bodyOf, interpret } from '../../../support/interpreted.ts'

const PRODUCE: TrafficNote = {
  kind: 'produce',
  id: 1,
  batches: [],
  request: {
    broker: 1,
    clientId: 'app',
    clientPort: 1,
    isFromFixture: false,
    acks: -1,
    arrivedMs: 0,
    arrivedWallMs: 0,
  },
}
const RESPONSE: TrafficNote = { kind: 'progress', id: 1, progress: { respondedMs: 1 } }

function record(...notes: TrafficNote[]) {
  const history = new TrafficHistory(() => 0)
  history.onBrokerStart(1)
  history.record(1, structuredClone(notes))
}

it('rejects a Produce request that gets two responses', () => {
  expect(() => record(PRODUCE, RESPONSE)).not.toThrow()
  expect(() => record(PRODUCE, RESPONSE, RESPONSE)).toThrow('at most one response')
})

it('rejects a second response or a second delivery in a journal', () => {
  const journal = new Journal({ entries: [], maxBytes: Infinity, onIncomplete: () => undefined })
  const { request, facts } = interpret('Fetch', 5, bodyOf({}), bodyOf({}))
  const open = journal.addRequest({ broker: 1, clientId: 'app', version: 5, atMs: 0 }, request)
  open.respond(facts, 1)
  expect(() => open.respond(facts, 2)).toThrow('at most one response')

  open.deliver(facts, 2)
  expect(() => open.deliver(facts, 3)).toThrow('delivered at most once')
})
