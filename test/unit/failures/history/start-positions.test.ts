import { expect, it } from 'vitest'
import type { Located } from '../../../../failures/history/facts.ts'
import { StartPositions } from '../../../../failures/history/start-positions.ts'

type Step = [subject: Located['subject'], offset: number, group?: string]

const ORDERS = { topic: 'orders', partition: 0 }

function after(...steps: Step[]): StartPositions {
  const positions = new StartPositions()
  for (const [subject, offset, group = null] of steps)
    positions.addLookup('key', { ...ORDERS, kind: 'located', subject, offset, group })
  return positions
}

it.each<[Step[], string, string | null, boolean]>([
  [[['latest', 5]], 'latest', null, false],
  [
    [
      ['committed', -1, 'a'],
      ['latest', 5],
    ],
    'latest',
    'a',
    true,
  ],
  [
    [
      ['latest', 5],
      ['committed', 5, 'a'],
    ],
    'committed',
    'a',
    false,
  ],
  [
    [
      ['committed', 5, 'a'],
      ['committed', 7, 'b'],
    ],
    'committed',
    'a',
    false,
  ],
  [
    [
      ['committed', 5, 'a'],
      ['committed', 5, 'b'],
    ],
    'committed',
    null,
    false,
  ],
  [[['committed', 7, 'a']], 'other', 'a', false],
])(
  'after %j, a fetch from offset 5 has the origin %s and the group %s',
  (steps, origin, group, isReset) => {
    expect(after(...steps).take('key', 5)).toEqual({ origin, group, isReset })
  },
)

it("uses each group's lookups once", () => {
  const positions = after(['committed', 5, 'a'], ['committed', 7, 'b'])
  expect([5, 7, 7].map((offset) => positions.take('key', offset)?.group)).toEqual([
    'a',
    'b',
    undefined,
  ])
})
