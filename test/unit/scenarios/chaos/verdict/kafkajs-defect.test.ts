import { expect, it } from 'vitest'
import {
  showsKafkajsDefect,
  showsKafkajsHang,
} from '../../../../../scenarios/chaos/verdict/kafkajs-defect.ts'
import { EvidenceIndex } from '../../../../../scenarios/chaos/verdict/record-history.ts'
import { commit, historyOf, NOT_LEADER, OUT, PENDING, RELAY, send } from '../relay-history.ts'

const move = (more = {}) => ({ kind: 'log', ...OUT, partition: 1, leader: 1, ...more })
const sibling = (more = {}) => send(0, { clientId: 'kafkajs', ...more })
const failure = (more = {}) => send(1, { partition: 1, broker: 2, ...NOT_LEADER, ...more })
const COMMIT = commit(2)

it.each<[string, boolean, object[]]>([
  ['a move to a broker that has responded', true, [move(), sibling(), failure(), COMMIT]],
  ['a request that never arrived', true, [move(), sibling(), COMMIT]],
  ['a request to the former leader', true, [move(), failure(), sibling(), COMMIT]],
  ['no commit', false, [move(), sibling(), failure()]],
  ['a fatal error', false, [move(), sibling(), failure({ error: 'INVALID_RECORD' }), COMMIT]],
  ['a failure after the commit', false, [move(), sibling(), COMMIT, failure()]],
  ['a failure in another partition', false, [move(), sibling(), failure({ partition: 2 }), COMMIT]],
  ['a failure on the new leader', false, [move(), sibling(), failure({ broker: 1 }), COMMIT]],
  ['a second move', false, [move(), move({ leader: 3 }), sibling(), COMMIT]],
  ['an unacknowledged sibling', false, [move(), sibling(PENDING), COMMIT]],
  ['a sibling after the commit', false, [move(), COMMIT, sibling()]],
  ['a move in another topic', false, [move({ topic: 'audit' }), sibling(), COMMIT]],
  ['a sibling in the same partition', false, [sibling({ partition: 1 }), move(), COMMIT]],
  ['a move that the client knew of', false, [move(), send(9, { partition: 1 }), sibling(), COMMIT]],
])('a loss with %s fits a dropped partition: %s', (_, fits, steps) => {
  const { events, contents } = historyOf(2, steps)
  const index = new EvidenceIndex(events, RELAY)
  const [delivered, lost] = contents.inputs.map((input) =>
    index.historyOf({ id: `${input.offset}`, input, outputs: [] }),
  )

  expect(showsKafkajsDefect(events, lost!, [delivered!])).toBe(fits)
})

it.each([
  ['Heartbeat', 'NONE', true],
  ['Fetch', 'NONE', false],
  ['Heartbeat', 'GROUP_AUTHORIZATION_FAILED', false],
])('a pending %s request after the result %s fits a hang: %s', (api, result, fits) => {
  const request = { kind: 'last-request', clientId: 'kafkajs', isPending: true, api, result }
  expect(showsKafkajsHang(historyOf(0, [request]).events)).toBe(fits)
})
