// A request of a workload that fails must reach all of its outputs, or none.
import { describe, expect, it } from 'vitest'
import { NO_CONTENTS } from '../../../../../scenarios/chaos/history/history.ts'
import {
  findPartialWrites,
  listUnfollowed,
} from '../../../../../scenarios/chaos/verdict/partial-writes.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { IN, item, OUT } from '../relay-history.ts'

/** In the baseline, each input had this many outputs in the topic. */
function learned(topic: string, count: number, aliases?: Map<string, string>): OutputTarget {
  const expected = () => Array.from({ length: count }, () => ({ topic, fields: new Map() }))
  return new OutputTarget(
    { output: topic, guarantee: 'at-least-once' },
    { model: { expected } as never, aliases },
  )
}

const DUAL_WRITE = [learned('out', 1), learned('audit', 1)]

describe('the ID of a failed request', () => {
  function inputsAfter(targets: OutputTarget[], outputIds: number[][], previous = NO_CONTENTS) {
    const outputs = outputIds.map((ids) => ids.map((id) => item(OUT, 0, id)))
    return findPartialWrites(['7', '8'], targets, { inputs: [item(IN, 4, 1)], outputs }, previous)
  }

  it.each<[string, OutputTarget[], number[][], string[]]>([
    ['one of two places', DUAL_WRITE, [[1], [7]], ['7']],
    ['one of two records in a topic', [learned('out', 2)], [[8]], ['8']],
    ['no place', DUAL_WRITE, [[1], [1]], []],
    ['the only place', [learned('out', 1)], [[7]], []],
  ])('counts as an input or not if it has reached %s', (_, targets, outputIds, ids) => {
    expect(inputsAfter(targets, outputIds).map(({ keyBytes }) => String(keyBytes))).toEqual(ids)
  })

  it('remains the same input, until the service removes its output', () => {
    const previous = { ...NO_CONTENTS, inputs: inputsAfter(DUAL_WRITE, [[7], []]) }

    expect(inputsAfter(DUAL_WRITE, [[7], []], previous)[0]).toBe(previous.inputs[0])
    expect(inputsAfter(DUAL_WRITE, [[], []], previous)).toEqual([])
  })
})

it.each([
  [2, 'assigned', 1],
  [2, '1', 0],
  [1, 'assigned', 0],
])(
  'with %i outputs under the ID "%s", the report has %i notes on failed requests',
  (count, alias, notes) => {
    const contents = { ...NO_CONTENTS, acceptedMs: new Map([['1', 0]]) }

    expect(listUnfollowed(contents, [learned('out', count, new Map([['1', alias]]))])).toHaveLength(
      notes,
    )
  },
)
