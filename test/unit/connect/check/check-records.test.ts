import { expect, it } from 'vitest'
import { checkRecords } from '../../../../connect/check/check-records.ts'
import { transforms } from './check-files.ts'
import { kindsOf, sampleOf, sinkOf, sourceOf, UNRESOLVED, type Case } from './rule-inputs.ts'

it.each<Case>([
  ['listed', { topics: 'orders' }, 'doubtful'],
  ['unresolved', { topics: UNRESOLVED }],
  ['a pattern', { topics: '', 'topics.regex': '.*' }],
])('judges an idle router if the topics are %s', async (_, settings, ...expected) => {
  const sink = sinkOf({
    ...settings,
    ...transforms({ t: { type: 'RegexRouter', regex: 'other', replacement: 'a' } }),
  })
  await checkRecords([sink], [])
  expect(kindsOf(sink)).toEqual(expected)
})

it.each<Case>([
  ['its only topic', { topics: 'orders' }, 'tombstone'],
  ['one of two topics', { topics: 'orders,users' }, 'tombstone', 'data'],
  ['its pattern', { topics: '', 'topics.regex': '.*' }, 'tombstone'],
])(
  "uses generated rows only where a sink's sample for %s leaves a gap",
  async (_, settings, ...expected) => {
    const sink = sinkOf(settings)
    const results = await checkRecords([sink], [sampleOf({ topic: 'orders', value: null })])
    expect(results.get(sink)?.recordKinds).toEqual(expected)
  },
)

it("does not check a source's topics setting as a subscription", async () => {
  const source = sourceOf({ topics: 'a.*' })
  await checkRecords([source], [])
  expect(kindsOf(source)).toEqual([])
})
