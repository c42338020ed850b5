import { expect, it } from 'vitest'
import type { CheckedConnector } from '../../../../connect/check/checked-connector.ts'
import type { FindingKind } from '../../../../connect/check/findings.ts'
import { Pipeline } from '../../../../connect/check/pipeline.ts'
import { reportGaps, reportUnreadSource } from '../../../../connect/check/record-gaps.ts'
import type { RecordTrace } from '../../../../connect/check/trace-types.ts'
import { FILE_SINK } from './check-files.ts'
import {
  connectorOf,
  kindsOf,
  messagesOf,
  runOf,
  sinkOf,
  sourceOf,
  STRINGS,
  traceOf,
  type Case,
} from './rule-inputs.ts'

interface Gap {
  readonly connector?: CheckedConnector
  readonly earlier?: FindingKind
  readonly failure?: string
  readonly sampled?: RecordTrace[]
}

const withoutPreview = () =>
  connectorOf(FILE_SINK, { plugin: { ...sinkOf().plugin, preview: undefined } })

it.each<Case<Gap>>([
  ['a connector without a preview', { connector: withoutPreview() }, 'note'],
  ['such a connector with an error', { connector: withoutPreview(), earlier: 'invalid' }],
  ['a plugin that was not created', { failure: 'bad' }, 'note'],
  ['such a plugin with an error', { failure: 'bad', earlier: 'invalid' }],
  ['such a plugin that is unchecked', { failure: 'bad', earlier: 'unchecked' }],
  ['such a plugin with a sample', { failure: 'bad', sampled: [] }, 'unchecked'],
  ['a source that no sample reaches', { sampled: [] }, 'doubtful'],
  ['such a source with an error', { sampled: [], earlier: 'invalid' }],
  [
    'a registry setting without a registry',
    {
      connector: sourceOf({ ...STRINGS, 'value.converter.auto.register.schemas': 'false' }),
      sampled: [traceOf(sourceOf())],
    },
  ],
])('reports the gaps of %s', (_, gap, ...expected) => {
  const { connector = sourceOf(), earlier, failure = null, sampled = null } = gap
  if (earlier !== undefined) connector.findings.add(earlier, null, 'earlier')

  reportGaps(connector, failure, sampled)
  expect(kindsOf(connector).filter((kind) => kind !== earlier)).toEqual(expected)
})

it.each([0, 1])('does not name the topics of a source with %i unrealistic runs', (length) => {
  const source = sourceOf()
  const runs = Array.from({ length }, () => runOf(source, { isRealistic: false }))

  reportUnreadSource(new Pipeline([]), source, runs, [])
  expect(messagesOf(source)).toContain('the topics of this source are not known')
})
