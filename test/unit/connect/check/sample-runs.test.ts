import { expect, it } from 'vitest'
import { UnavailableError } from '../../../../connect/check/offline-plugins.ts'
import { Pipeline } from '../../../../connect/check/pipeline.ts'
import { outputsOf, runSamples } from '../../../../connect/check/sample-runs.ts'
import {
  kindsOf,
  runOf,
  sampleOf,
  sinkOf,
  sourceOf,
  stepOf,
  traceOf,
  type Case,
  type Route,
} from './rule-inputs.ts'

const OWN = { from: 'users' }

it.each<Case<Route[]>>([
  ['writes another topic', [OWN]],
  ['has unknown topics', [{ ...OWN, isRealistic: false }], 'orders'],
  ['lists the topic too', [OWN, {}], 'orders'],
  [
    'routes a table to it',
    [
      { isAssumed: true, to: 'other' },
      { ...OWN, to: 'orders' },
    ],
    'users',
  ],
])(
  "decides whether another source's sample enters a source that %s",
  async (_, routes, ...expected) => {
    const source = sourceOf()
    const generated = [runOf(sourceOf()), ...routes.map((route) => runOf(source, route))]

    const runs = await runSamples(
      new Pipeline([]),
      [source],
      [sampleOf({ topic: 'orders' })],
      generated,
    )
    expect(runs.map(({ entry }) => entry.topic)).toEqual(expected)
  },
)

it.each([
  ['orders', true, false],
  ['users', true, true],
  ['orders', false, true],
])(
  'gives a sink of %s the sample itself unless its source took it (%s)',
  async (topics, isTaken, isDirect) => {
    const source = sourceOf()
    const sink = sinkOf({ topics })

    const runs = await runSamples(
      new Pipeline([sink]),
      isTaken ? [source, sink] : [sink],
      [sampleOf()],
      [runOf(source)],
    )
    expect(runs.some(({ entry }) => entry.connector === sink)).toBe(isDirect)
  },
)

it('runs a sample whose topic no source is known to write', async () => {
  const source = sourceOf()
  expect(
    await runSamples(new Pipeline([]), [source], [sampleOf({ topic: 'new' })], [runOf(source)]),
  ).toHaveLength(1)
})

it.each<Case<Error>>([
  ['is invalid', new Error('bad'), 'record-fails'],
  ['has no converter', new UnavailableError('bad')],
])('judges a sample that %s', async (_, error, ...expected) => {
  const sink = sinkOf()
  await runSamples({ run: () => Promise.reject(error) } as never, [sink], [sampleOf()], [])
  expect(kindsOf(sink)).toEqual(expected)
})

it("takes only a source's own rows for its output", () => {
  const steps = [stepOf()]
  expect(
    outputsOf([traceOf(sinkOf(), { steps }), traceOf(sourceOf(), { steps, isMain: false })]),
  ).toEqual([])
})
