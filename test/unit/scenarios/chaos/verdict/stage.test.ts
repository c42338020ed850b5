import { describe, expect, it } from 'vitest'
import { eventsOf } from '../../../../../scenarios/chaos/history/history.ts'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { explainDelivery } from '../../../../../scenarios/chaos/verdict/explain.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { commit, fetch, historyOf, RELAY, runOf, send } from '../relay-history.ts'

const DENIED = { error: 'TOPIC_AUTHORIZATION_FAILED' }
const EXACT = new OutputTarget({ output: 'out', guarantee: 'exactly-once' })

/** One stage handles a record. `at` is its offset in the topic that the stage reads. */
const hop = (id: number, from: string, to: string, more = {}, at = id) => [
  fetch(at, at, { topic: from, clientId: from }),
  send(id, { topic: to, clientId: from, ...more }),
  { ...commit(at + 1), topic: from },
]
const chain = (id: number, ...topics: string[]) =>
  topics.slice(1).flatMap((to, index) => hop(id, topics[index]!, to))

/** Each topic counts its own offsets. A send with `reuses` follows a truncation. */
function explain(steps: object[], target = RELAY, inputs = 2) {
  const run = runOf(historyOf(inputs, steps))
  for (const each of eventsOf(run, 'produce')) each.baseOffset = 0
  const sends = eventsOf(run, 'produce').filter(({ error }) => error === 'NONE')
  for (const inTopic of Map.groupBy(sends, ({ topic }) => topic).values())
    inTopic.forEach((each, index) => (each.baseOffset = index - Number('reuses' in each)))

  const outputs = sends
    .filter(({ topic }) => topic === 'out')
    .map(({ records, baseOffset: offset }) => ({
      ...records[0]!,
      topic: 'out',
      partition: 0,
      offset,
    }))
  const violation = explainDelivery(compareDelivery(target, run.contents.inputs, outputs), run)!
  const topics = violation.timeline.flatMap(({ text }) => text.match(/\w+(?=-0)/) ?? [])
  return { ...violation, result: `${violation.cause}: ${topics.join(' ')}` }
}

describe('in a chain of three stages', () => {
  const FIRST = chain(0, 'in', 'a', 'b', 'out')

  it.each<[string, object[]]>([
    ['in a in', hop(1, 'in', 'a', DENIED)],
    ['a b a', [chain(1, 'in', 'a'), hop(1, 'a', 'b', DENIED)]],
    ['b out b', [chain(1, 'in', 'a', 'b'), hop(1, 'b', 'out', DENIED)]],
  ])('a loss has the timeline of its stage: %s', (topics, steps) => {
    expect(explain([FIRST, ...steps])).toMatchObject({
      result: `ignored-send-error: ${topics}`,
      record: { id: '1', input: { topic: 'in', offset: 1 } },
    })
  })

  it('a truncated copy has not reached the next stage', () => {
    const next = [
      hop(2, 'in', 'a', { reuses: true }),
      hop(2, 'a', 'b', {}, 1),
      hop(2, 'b', 'out', {}, 1),
    ]
    const steps = [FIRST, hop(1, 'in', 'a', { acks: 1 }), ...next]

    expect(explain(steps, RELAY, 3).result).toBe('weak-acks: in a in')
  })

  it('an aborted copy has not reached the next stage', () => {
    const abort = { kind: 'end-txn', producerId: 1, isCommit: false, error: 'NONE' }
    const steps = [FIRST, hop(1, 'in', 'a', { isTransactional: true, producerId: 1 }), abort]

    expect(explain(steps).result).toBe('offsets-outside-transaction: in a in')
  })

  it('a duplicate belongs to the first stage that wrote it twice', () => {
    const steps = [
      chain(0, 'in', 'a'),
      hop(0, 'a', 'b', { isDelivered: false }).toSpliced(2, 0, send(0, { topic: 'b' })),
      hop(0, 'b', 'out'),
      hop(0, 'b', 'out', {}, 1),
    ]
    expect(explain(steps, EXACT, 1).result).toBe('non-idempotent-retry: a b b a')
  })
})

it('blames a reordering on the stage that swapped the records', () => {
  const swap = [fetch(0, 1), send(1, { topic: 'a' }), send(0, { topic: 'a' })]
  const steps = [swap, hop(1, 'a', 'out', {}, 0), hop(0, 'a', 'out', {}, 1)]

  expect(explain(steps).result).toBe('concurrent-sends: in a a')
})

it('follows a record into a retry topic, without its earlier attempt', () => {
  const parked = hop(1, 'in', 'retry').toSpliced(1, 0, send(1, DENIED))
  const dropped = hop(1, 'retry', 'out', {}, 0).toSpliced(1, 1)
  const { result, summary } = explain([hop(0, 'in', 'out'), parked, dropped])

  expect(result).toBe('commit-before-processing: retry retry')
  expect(summary).toContain('the stage that reads it from retry-0')
})

it.each([
  ['follows the output', 3, 'other'],
  ['is by another client', 2, 'in'],
])('does not follow a side topic whose fetch %s', (_, at, clientId) => {
  const fanOut = (id: number, more = {}) =>
    hop(id, 'in', 'side')
      .toSpliced(2, 0, send(id, { clientId, ...more }))
      .toSpliced(at, 0, ...hop(id, 'side', 'audit'))

  expect(explain([fanOut(0), fanOut(1, DENIED)]).result).toBe('ignored-send-error: in out in')
})
