import { expect, it } from 'vitest'
import { compareContents } from '../../../../../scenarios/chaos/verdict/compare-contents.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { historyOf, IN, item, RELAY, rulesOf, send } from '../relay-history.ts'

it('finds the output of an aborted record with its own ID, however it was fetched', () => {
  const extras = [{ item: item(IN, 0, 9), original: null, isAborted: true, fault: 1 }]
  expect(compareContents(historyOf(0, [send(9)], { extras }), rulesOf(RELAY))).toMatchObject([
    { aborted: [{ id: '9' }] },
  ])
})

it.each([
  ['new', 1],
  ['side', 0],
  ['read-back', 0],
])('a copy in a %s topic delivers %i records', (topic, count) => {
  const model = { topics: ['out'], sideTopics: ['side'], expected: () => undefined } as never
  const target = new OutputTarget({ output: 'out', guarantee: 'at-least-once' }, { model })
  const history = historyOf(1, [{ kind: 'topic', topic: 'read-back', use: 'fetch' }], {
    others: [item({ topic, partition: 0 }, 0, 0)],
  })

  expect(compareContents(history, rulesOf(target))[0]?.delivered).toHaveLength(count)
})
