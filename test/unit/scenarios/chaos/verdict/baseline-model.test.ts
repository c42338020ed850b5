import { describe, expect, it } from 'vitest'
import type { Comparison } from '../../../../../scenarios/chaos/index.ts'
import type { Item } from '../../../../../scenarios/chaos/record-id.ts'
import {
  hasMatches,
  isAggregate,
  isUniform,
  learn,
  type BaselineObservation,
} from '../../../../../scenarios/chaos/verdict/baseline-model.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'

type Options = Partial<Comparison> & { readonly sink?: () => never[] }

const SINK = { sink: () => [] }
const BY_KEY = { match: 'key' } as const
const FINAL = { guarantee: 'final-value' } as const
const problem = (text: string) => ({ problem: expect.stringContaining(text) as string })

/** Parses `key=value key=value`. A record without a value is a tombstone. */
function items(topic: string, text: string): Item[] {
  return text.split(' ').map((pair, offset) => {
    const [keyBytes = null, bytes = null] = pair
      .split('=')
      .map((part) => (part === '' ? null : Buffer.from(part)))
    return { topic, partition: 0, offset, keyBytes, bytes, headers: {} }
  })
}

function observe(inputs: string, outputs: string, options: Options = {}): BaselineObservation {
  const target = new OutputTarget({ output: 'out', guarantee: 'at-least-once', ...options })
  return { target, inputs: items('in', inputs), outputs: items('out', outputs) }
}

it.each<[string, string, Options, boolean]>([
  ['1 2', '1 2', FINAL, true],
  ['1 2', 'x', {}, true],
  ['1 2', 'x', { guarantee: 'ordered' }, false],
  ['1 2', 'x', BY_KEY, false],
  ['1 2', 'x=a', SINK, true],
  ['1 1', '1', {}, true],
  ['=a =b', 'x', {}, false],
])('"%s" into "%s" with %o is an aggregate: %s', (inputs, outputs, options, expected) => {
  expect(isAggregate(observe(inputs, outputs, options))).toBe(expected)
})

it.each<[string, Options, boolean, boolean]>([
  ['1 2', {}, true, true],
  ['1 2 2', {}, false, true],
  ['1 2', FINAL, false, true],
  ['x', FINAL, false, true],
  ['x', BY_KEY, false, false],
])(
  'the outputs "%s" with %j are uniform (%s) and have matches (%s)',
  (outputs, options, ...expected) => {
    const observation = observe('1 2', outputs, options)
    expect([isUniform(observation), hasMatches(observation)]).toEqual(expected)
  },
)

it.each<Options>([{ values: 'input' }, FINAL])(
  'rejects %j for a sink that lists only IDs',
  (options) => {
    expect(() => learn([observe('1', '1', { ...SINK, ...options })], null)).toThrow(
      'lists only IDs',
    )
    expect(learn([observe('1', '1=a', { ...SINK, ...options })], null)).toHaveProperty('topics')
    expect(learn([observe('1', '1', SINK)], null)).toHaveProperty('topics')
  },
)

it('accepts a dead letter topic as the named output', () => {
  expect(learn([observe('1', '1', { deadLetters: ['out'] })], null)).toHaveProperty('topics', [
    'out',
  ])
})

it('does not suspect tombstones whose inputs are tombstones', () => {
  expect(learn([observe('1', '1')], null)).toHaveProperty('hasNoValues', false)
})

it('predicts nothing for an input that it has not seen', () => {
  const lesson = learn([observe('1', '1')], null)
  expect('expected' in lesson && lesson.expected('2')).toBeUndefined()
})

it('keeps regular copies after a redelivery, but never excuses them from exactly-once delivery', () => {
  const lessonOf = (options: Options) =>
    learn([{ ...observe('1', '1 1', options), hasRedelivery: true }], null)

  expect(lessonOf({})).toHaveProperty('summary', 'Of 1 inputs, 1 had 2 outputs in "out"')
  expect(lessonOf({ guarantee: 'exactly-once' })).toMatchObject(
    problem('nothing tells the copies apart'),
  )
})

it.each([
  ['1 2', '1'],
  ['2 4', '2 4'],
])('needs two inputs for each position of a cycle, unlike "%s"', (inputs, outputs) => {
  expect(learn([observe(inputs, outputs)], 2)).toMatchObject(problem('the ID does not determine'))
})

it('takes neither the output nor an alternative route for a side topic', () => {
  const observation = observe('1 2', '1 x')
  const outputs = [...observation.outputs, ...items('large', '2'), ...items('audit', '1')]

  expect(learn([{ ...observation, outputs }], null)).toMatchObject({
    topics: ['large', 'out'],
    sideTopics: ['audit'],
  })
})

describe('an aggregate', () => {
  const run = (outputs: string) => observe('1=a 2=b 3=c', outputs)

  it.each([
    ['x=7 y=7', 'x=7', 'only one of two runs wrote key "y"'],
    ['x=7', 'x=7 y=7', 'only one of two runs wrote key "y"'],
    ['x=7', 'x=8', 'changed between two runs'],
  ])('with "%s" and then "%s" is not repeatable', (first, second, text) => {
    expect(learn([run(first), run(second)], null)).toMatchObject(problem(text))
  })

  it('may have any number of updates if that varies in the baseline', () => {
    expect(learn([run('x=7 x=8'), run('x=8')], null)).not.toHaveProperty('minOutputs')
  })

  it.each(['x=a y=b', 'x=a x=b x=b', 'x=7 x=8'])(
    'with the updates "%s" is not taken for a relay',
    (outputs) => {
      expect(learn([run(outputs)], null)).toHaveProperty('finals')
    },
  )

  it('does not extend to other IDs', () => {
    expect(learn([run('x=7')], 1)).toMatchObject(problem('most outputs have no ID'))
  })
})
