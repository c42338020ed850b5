import { expect, it } from 'vitest'
import { prepareConnector } from '../../../../connect/check/checked-connector.ts'
import {
  addStubs,
  guessConnectorKind,
  type ClassSetting,
} from '../../../../connect/check/stub-plugins.ts'
import type { Settings } from './check-files.ts'
import {
  kindsOf,
  messagesOf,
  resolvedOf,
  sinkOf,
  UNKNOWN_CLASS,
  UNRESOLVED,
  WORKER,
} from './rule-inputs.ts'

it.each<[Settings, string]>([
  [{ topics: 'a' }, 'sink'],
  [{ 'topics.regex': 'a' }, 'sink'],
  [{}, 'source'],
  [{ 'connector.class': 'a.Source', topics: 'a' }, 'source'],
])('takes an unknown connector with %j for a %s', (settings, kind) => {
  expect(guessConnectorKind(settings)).toBe(kind)
})

it.each<[string, Partial<ClassSetting>, string | RegExp]>([
  ['', {}, /^$/],
  [UNRESOLVED, {}, /^$/],
  [UNRESOLVED, { isInherited: true }, 'Kafkette does not have'],
  ['a b', {}, 'not a valid class name'],
  ['org.apache.kafka.connect.transforms.Nonsense', {}, 'Apache Kafka has no class'],
  ['org.apache.kafka.connect.transforms.Flatten', {}, 'Flatten$Value"?'],
  ['org.apache.kafka.RegexRouter', {}, 'transforms.RegexRouter"?'],
  ['FileStreamSnk', { kind: 'source' }, '"FileStreamSink"?'],
  ['FileStreamSourc', { kind: 'sink' }, '"FileStreamSource"?'],
])('explains the missing class "%s" with %j', (className, parts, expected) => {
  const { findings } = sinkOf()
  addStubs(
    WORKER.plugins,
    [{ name: 'type', className, kind: 'transform', prefix: '', settings: {}, ...parts }],
    findings,
  )
  expect(messagesOf({ findings })).toMatch(expected)
})

it.each([
  ['invalid', 'connector.class', false],
  ['invalid', 'topics', true],
  ['note', 'connector.class', true],
] as const)('reports a missing class after the finding "%s %s": %s', (kind, name, expected) => {
  const resolved = resolvedOf(UNKNOWN_CLASS)
  resolved.findings.add(kind, name, 'earlier')

  prepareConnector(resolved)
  expect(kindsOf(resolved).includes('unchecked')).toBe(expected)
})
