import { expect, it } from 'vitest'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { refineDeliveries } from '../../../../../scenarios/chaos/verdict/pipeline-deliveries.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { IN, item, OUT, range, RELAY } from '../relay-history.ts'

const SINK = new OutputTarget({ sink: () => [], guarantee: 'at-least-once' })
const SOURCE = { topic: 'table', partition: -1 }

/** Three of four inputs are due. Only input 1 has reached the topic, and the sink is empty. */
function lostOf(place: typeof IN, targets: OutputTarget[]): string[][] {
  const inputs = range(4).map((id) => item(place, id, id))
  const deliveries = targets.map((target) =>
    compareDelivery(target, inputs, target.isSink ? [] : [item(OUT, 0, 1)]),
  )

  return refineDeliveries(deliveries, ({ offset }) => offset < 3).map(({ lost }) =>
    lost.map(({ id, input }) => `${input.topic} ${id}`),
  )
}

it('requires of a source what follows its first record, and of a sink what is in the topic', () => {
  expect(lostOf(SOURCE, [RELAY, SINK])).toEqual([['table 2'], ['out 1']])
})

it('requires every due input of a sink without a source', () => {
  expect(lostOf(SOURCE, [SINK])).toEqual([['table 0', 'table 1', 'table 2']])
})

it('requires every due input from a topic', () => {
  expect(lostOf(IN, [RELAY, SINK])).toEqual([
    ['in 0', 'in 2'],
    ['in 0', 'in 1', 'in 2'],
  ])
})
