import { expect, it } from 'vitest'
import { ConnectorFindings, type FindingKind } from '../../../../connect/check/findings.ts'
import type { JarResult } from '../../../../connect/check/jars/plugin-jars.ts'
import { reportError } from '../../../../connect/check/reported-errors.ts'
import type { ConfigProblemKind } from '../../../../src/base/errors.ts'
import {
  FILE_SINK,
  FILE_SOURCE,
  JDBC_SINK,
  POSTGRES,
  transforms,
  type Settings,
} from './check-files.ts'
import {
  connectorOf,
  jarOf,
  kindsOf,
  messagesOf,
  sinkOf,
  UNKNOWN_CLASS,
  UNRESOLVED,
  WORKER,
  type Case,
} from './rule-inputs.ts'

const ROUTED = { ...JDBC_SINK, ...transforms({ t: { type: 'RegexRouter', regex: 'a' } }) }
const DEBEZIUM_SINK = { 'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector' }

it.each<[string, string, ConfigProblemKind | undefined, string | undefined, Settings]>([
  [`transforms.${UNRESOLVED}.type`, 'a', undefined, undefined, JDBC_SINK],
  ['transforms.t.a', 'a', 'unsupported', 'error', { ...JDBC_SINK, transforms: 't' }],
  ['connection.url', 'jdbc:oracle:thin:a', undefined, 'error', JDBC_SINK],
  ['connection.url', 'jdbc:mysql:a', undefined, 'error', DEBEZIUM_SINK],
  ['snapshot.mode', 'custom', 'unknown-choice', 'note', POSTGRES],
  ['snapshot.mode', 'custom', undefined, 'error', POSTGRES],
  ['snapshot.mode', 'other', 'unknown-choice', 'error', POSTGRES],
  ['max.batch.size', '1', 'unknown-choice', 'error', POSTGRES],
  ['database.sslfactory', 'a', 'unknown-choice', 'error', POSTGRES],
  ['extra', 'a', 'unsupported', 'note', FILE_SINK],
  ['topics', 'a', 'unsupported', 'unchecked', FILE_SINK],
  ['tasks.max', '1', 'unsupported', 'unchecked', FILE_SOURCE],
  ['file', 'a', 'missing-file', 'note', FILE_SINK],
  ['file', 'a', 'unreadable-file', 'unchecked', FILE_SINK],
  ['topics', 'a', 'missing-file', 'unchecked', FILE_SINK],
])(
  'rates the allowed %s=%s with a problem of the kind %s as %s',
  (name, text, kind, severity, base) => {
    const connector = connectorOf({ ...base, [name]: text })
    const findings = new ConnectorFindings(connector.definition, {
      strict: true,
      isAllowed: () => true,
    })

    reportError({ ...connector, findings }, 'invalid', name, { kind, message: 'bad' })
    expect(findings.list()[0]?.severity).toBe(severity)
  },
)

it('cannot allow a limitation without a setting in the file', () => {
  const findings = new ConnectorFindings(sinkOf().definition, {
    strict: true,
    isAllowed: () => true,
  })
  reportError({ ...sinkOf(), findings }, 'invalid', 'unset', {
    kind: 'unsupported',
    message: 'bad',
  })
  findings.add('unchecked', null, 'other')
  expect(findings.list()).toMatchObject([{ severity: 'unchecked' }, { severity: 'unchecked' }])
})

it("takes a limitation of the user's plugin for an error", () => {
  const sink = connectorOf(FILE_SINK, { worker: { ...WORKER, userPlugins: [sinkOf().plugin] } })
  reportError(sink, 'invalid', 'file', { kind: 'unsupported', message: 'bad' })
  expect(kindsOf(sink)).toEqual(['invalid'])
})

it.each([
  [null, 'bad file'],
  ['file', 'bad file'],
  ['topics', 'topics: bad file'],
])('names the setting %s once', (name, expected) => {
  const sink = sinkOf()
  reportError(sink, 'invalid', name, { message: 'bad file' })
  expect(messagesOf(sink)).toBe(expected)
})

interface Dispute extends Partial<JarResult> {
  readonly settings?: Settings
  readonly kind?: ConfigProblemKind
  readonly earlier?: [FindingKind, string]
}

it.each<Case<Dispute>>([
  ['batch.size', {}, 'doubtful'],
  ['batch.size', { verdict: 'rejected' }],
  ['batch.size', { verdict: 'unknown' }, 'unchecked'],
  ['batch.size', { kind: 'unsupported' }, 'note'],
  ['batch.size', { settings: UNKNOWN_CLASS }, 'invalid'],
  ['batch.size', { earlier: ['invalid', 'batch.size'] }, 'invalid'],
  ['batch.size', { earlier: ['invalid', 'topics'] }, 'invalid', 'doubtful'],
  ['batch.size', { earlier: ['note', 'batch.size'] }, 'note', 'doubtful'],
  ['batch.size', { isConverted: true }, 'invalid'],
  ['batch.size', { isConverted: true, names: new Set(['batch.size']) }, 'doubtful'],
  ['batch.size', { isConverted: true, kind: 'unsupported' }, 'note'],
  ['extra', {}, 'unchecked'],
  ['consumer.override.acks', {}, 'invalid'],
  ['transforms.t.regex', { isConverted: true }, 'doubtful'],
  ['transforms.t.regex', { settings: { 'transforms.t.type': '' } }, 'invalid'],
  ['transforms.t.negate', {}, 'invalid'],
  ['connection.url', { settings: { 'connection.url': 'jdbc:db2:a' } }, 'note'],
])(
  'weighs an error in %s against a jar with %j',
  (name, { settings, kind, earlier, ...jar }, ...expected) => {
    const jars = new Map(['connector.class', 'transforms.t.type'].map((each) => [each, jarOf(jar)]))
    const sink = connectorOf({ ...ROUTED, 'batch.size': 'many', ...settings }, { jars })
    if (earlier !== undefined) sink.findings.add(...earlier, 'earlier')

    reportError(sink, 'invalid', name, { kind, message: 'bad' })
    expect(kindsOf(sink)).toEqual(expected)
  },
)
