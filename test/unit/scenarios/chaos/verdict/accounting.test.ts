import { expect, it } from 'vitest'
import {
  findDetour,
  findUnaccounted,
  listUncompared,
} from '../../../../../scenarios/chaos/verdict/accounting.ts'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { historyOf, item, RELAY, rulesOf } from '../relay-history.ts'

const EXPECTATION = {
  output: 'out',
  guarantee: 'at-least-once',
  deadLetters: ['rejected'],
} as const

it.each([
  [['rejected', 'rejected'], 'every record went'],
  [['out', 'rejected'], 'may not have recovered'],
  [['rejected', 'out'], 'no detour'],
  [['out'], 'no detour'],
])('outputs in %j give "%s"', (topics, text) => {
  const outputs = topics.map((topic, id) => item({ topic, partition: 0 }, id, id))
  const delivery = compareDelivery(
    new OutputTarget(EXPECTATION),
    historyOf(2, []).contents.inputs,
    outputs,
  )

  expect(findDetour([delivery]) ?? 'no detour').toContain(text)
})

it('lists an uncompared topic only if there are requests and comparisons', () => {
  const history = historyOf(0, [{ kind: 'topic', topic: 'audit', use: 'produce' }])

  expect(listUncompared(history, rulesOf(RELAY))).toHaveLength(1)
  expect(listUncompared(history, { ...rulesOf(RELAY), targets: [] })).toEqual([])
  expect(listUncompared(history, { ...rulesOf(RELAY), hasRequests: false })).toEqual([])
})

it('accounts for a record of an earlier run in another topic', () => {
  const id = 10_000_001
  const history = historyOf(1, [], { others: [item({ topic: 'audit', partition: 0 }, 0, id)] })

  expect(findUnaccounted(history, rulesOf(RELAY), [])).toContain('belongs to no input')
  expect(
    findUnaccounted(history, rulesOf(new OutputTarget(EXPECTATION, { earlierIds: [id] })), []),
  ).toBeNull()
})
