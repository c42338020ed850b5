import { describe, expect, it } from 'vitest'
import type { Comparison } from '../../../../../scenarios/chaos/index.ts'
import type { Item } from '../../../../../scenarios/chaos/record-id.ts'
import { finalsOf } from '../../../../../scenarios/chaos/verdict/baseline-model.ts'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { explainDelivery } from '../../../../../scenarios/chaos/verdict/explain.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { IN, item, OUT, RELAY, runOf } from '../relay-history.ts'

const INPUTS = [item(IN, 0, 5)]
const AUDIT = { topic: 'audit', partition: 0 }
const REJECTED = { topic: 'rejected', partition: 0 }
const target = (comparison: Partial<Comparison>, output = 'out') =>
  new OutputTarget({ output, guarantee: 'ordered', deadLetters: ['rejected'], ...comparison })

it('takes a record for unexpected only in the output, and not if its input was aborted', () => {
  const outputs = [item(OUT, 0, 7), item(OUT, 1, 8), item(AUDIT, 0, 9)]
  const aborted = [item(IN, 1, 6), item(IN, 2, 7)]

  expect(compareDelivery(RELAY, INPUTS, outputs, aborted)).toMatchObject({
    unexpected: [outputs[1]],
    aborted: [{ id: '7' }],
  })
})

it('accepts one output for an ID that was aborted and then committed', () => {
  expect(compareDelivery(RELAY, INPUTS, [item(OUT, 0, 5)], [item(IN, 1, 5)]).aborted).toEqual([])
})

it('accepts an output in any topic for "*"', () => {
  expect(compareDelivery(target({}, '*'), INPUTS, [item(AUDIT, 0, 5)]).lost).toEqual([])
})

it('does not compare the key, the HTTP path or a dead letter with the input', () => {
  const request = { ...item(OUT, 0, 9), headers: { ':path': '/orders' } }

  expect(
    compareDelivery(target({ values: 'input', match: 'value' }), INPUTS, [request]),
  ).toMatchObject({ lost: [], wrong: [] })
  expect(
    compareDelivery(target({ values: 'input' }, '*'), INPUTS, [item(REJECTED, 0, 5, 9)]).wrong,
  ).toEqual([])
})

it('reports the keys of an aggregate that are missing or new', () => {
  const model = { finals: finalsOf(RELAY, [item(OUT, 0, 1)]) } as never
  const aggregate = new OutputTarget({ output: 'out', guarantee: 'final-value' }, { model })

  expect(
    compareDelivery(aggregate, [], [item(OUT, 0, 2)]).wrong.map(({ problem }) => problem),
  ).toEqual([
    'The final value of key "1" in "out" is wrong: it is missing',
    'The final value of key "2" in "out" is wrong: it is not in the baseline',
  ])
})

describe('two inputs with one key', () => {
  const OTHER = { ...OUT, partition: 1 }
  const inputs = [item(IN, 0, 7, 1), item(IN, 1, 7, 2)]
  const swapped = (place: typeof OUT) => [item(place, 0, 7, 2), item(place, 1, 7, 1)]
  const split = [item(OUT, 0, 7, 1), item(OTHER, 0, 7, 2)]
  const unkeyed = (items: Item[]) => items.map((each) => ({ ...each, keyBytes: null }))

  it.each<[name: string, reordered: string[], outputs: Item[], output?: string]>([
    ['swapped outputs', ['1'], swapped(OUT)],
    ['swapped records in another topic', [], swapped(AUDIT)],
    ['swapped dead letters', [], swapped(REJECTED), '*'],
    ['outputs in two partitions', ['2'], [item(OUT, 5, 7, 1), item(OTHER, 0, 7, 2)]],
    ['outputs without a key in two partitions', ['2'], unkeyed(split)],
    ['outputs with new keys in two partitions', [], [item(OUT, 0, 8, 1), item(OTHER, 0, 9, 2)]],
    ['a duplicate in another partition', [], [item(OUT, 0, 7, 1), item(OTHER, 0, 7, 1)]],
  ])('and %s have the reordered records %j', (_, ids, outputs, output) => {
    const { reordered } = compareDelivery(target({ match: 'value' }, output), inputs, outputs)
    expect(reordered.map(({ id }) => id)).toEqual(ids)
  })

  it('must stay in one partition, unlike inputs without a key', () => {
    const explain = (from: Item[]) =>
      explainDelivery(compareDelivery(target({ match: 'value' }), from, unkeyed(split)), runOf())

    expect(explain(inputs)?.cause).toBe('key-not-preserved')
    expect(explain(unkeyed(inputs))).toBeNull()
  })
})
