import { expect, it } from 'vitest'
import type { Comparison } from '../../../../../scenarios/chaos/index.ts'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { addTallies, checkOf, tallyOf } from '../../../../../scenarios/chaos/verdict/tally.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { IN, item, OUT } from '../relay-history.ts'

const USUAL = '1 input records, 1 output records, 0 missing, 0 duplicated'

function tally(comparison: Partial<Comparison>, outputs = [item(OUT, 0, 0)]) {
  const target = new OutputTarget({ output: 'out', guarantee: 'at-least-once', ...comparison })
  return tallyOf(compareDelivery(target, [item(IN, 0, 0)], outputs), 'passed')
}

it.each<[Partial<Comparison>, string]>([
  [{}, USUAL],
  [{ guarantee: 'ordered' }, `${USUAL}, 0 out of order`],
  [{ values: 'input' }, `${USUAL}, 0 with a wrong value`],
  [{ guarantee: 'final-value' }, '1 input records, 0 keys, 1 wrong'],
])('shows only the counts that apply to %j', (comparison, detail) => {
  expect(checkOf(tally(comparison)).detail).toBe(detail)
})

it('counts dead letters and outputs without an input', () => {
  const outputs = [item({ ...OUT, topic: 'rejected' }, 0, 0), item(OUT, 0, 9)]
  expect(tally({ deadLetters: ['rejected'] }, outputs).counts).toMatchObject({
    'in a dead letter topic instead': 1,
    'without an input': 1,
  })
})

it('has no total if one part of a schedule has no result', () => {
  expect(addTallies([[tally({})], []])).toEqual([])
})
