import { expect, it } from 'vitest'
import type { Claim } from '../../../../connect/api/preview.ts'
import type { CheckedConnector } from '../../../../connect/check/checked-connector.ts'
import { checkClaims } from '../../../../connect/check/shared-resources.ts'
import type { Settings } from './check-files.ts'
import { kindsOf, messagesOf, sourceOf, UNRESOLVED } from './rule-inputs.ts'

const SLOT: Claim = { resource: 'a slot', setting: 'slot', harm: 'fails', consequence: 'bad' }

const claiming = (connector: CheckedConnector, ...claims: Claim[]) =>
  ({ connector, source: { claims }, sink: null }) as never

it.each<[string, Partial<Claim>, Settings, ...string[]]>([
  ['they have different names', {}, {}, 'conflict'],
  ['they have no names', {}, { name: '' }, 'conflict'],
  ['they are versions of one connector', {}, { name: 'same' }, 'doubtful'],
  ['they use it alike', { use: 'same' }, {}],
  ['no task fails', { harm: 'doubtful' }, {}, 'doubtful'],
  ['it is unresolved', { resource: UNRESOLVED }, {}, 'doubtful'],
  ['its setting is unresolved', {}, { slot: UNRESOLVED }, 'doubtful'],
])('judges two sources that claim a resource if %s', (_, claim, settings, ...expected) => {
  const sources = ['a', 'b'].map((name) => sourceOf({ name, ...settings }))
  checkClaims(sources.map((source) => claiming(source, { ...SLOT, ...claim })))
  expect(sources.flatMap(kindsOf)).toEqual(expected)
})

it.each([
  ['a', '"a"'],
  ['', '"file"'],
])('names the owner "%s" with another use as %s', (name, text) => {
  const second = sourceOf()
  checkClaims([
    claiming(sourceOf({ name }), { ...SLOT, use: 'a' }),
    claiming(second, { ...SLOT, use: 'b' }),
  ])
  expect(messagesOf(second)).toContain(text)
})

it('gives a source no consumer group', () => {
  const sources = ['a', 'b'].map((name) =>
    sourceOf({ name, topics: 'a', 'consumer.override.group.id': 'g' }),
  )
  checkClaims(sources.map((source) => claiming(source)))
  expect(sources.flatMap(kindsOf)).toEqual([])
})
