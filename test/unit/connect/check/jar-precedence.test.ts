// The jars have another version of a bundled plugin. test/comparison/connect/check-jars.test.ts runs a JVM.
import { expect, it } from 'vitest'
import type { PluginJars } from '../../../../connect/check/jars/plugin-jars.ts'
import { check, JDBC_SINK, POSTGRES, type Settings } from './check-files.ts'

type Validation = Awaited<ReturnType<PluginJars['validate']>>

/** Its validator accepts everything. */
function jarsOf(file: Settings, version: string, names: readonly string[]): PluginJars {
  const types = Object.fromEntries([...Object.keys(file), ...names].map((name) => [name, 'STRING']))
  const kind = 'topics' in file ? 'sink' : 'source'
  return {
    classes: [{ className: file['connector.class']!, kind, classPath: [] }],
    allowsConnections: false,
    describe: async () => ({ kind: 'returned', result: { version, types } }),
    parse: async () => ({ kind: 'returned', result: [] }),
    validate: async () => ({ kind: 'returned', result: [] }),
    hasConstant: () => false,
  }
}

it.each<[Settings, string, string]>([
  [{ 'brand.new': 'x' }, 'passed', 'may not reflect brand.new'],
  [{ 'insert.mode': 'merge' }, 'passed', 'its record code was not run'],
  [{ 'connection.url': 'jdbc:sqlserver://db.invalid' }, 'passed', 'its record code was not run'],
  [{ 'delete.enabled': 'true' }, 'incomplete', 'a task may fail on it'],
  [{ 'auto.evolve': 'true' }, 'failed', 'auto.evolve is not a setting of JdbcSinkConnector 5.0'],
  [{ 'tasks.max': '0' }, 'failed', 'tasks.max'],
  [{ 'connector.plugin.version': '5.0' }, 'passed', 'JdbcSinkConnector 5.0'],
  [{ 'connector.plugin.version': '[6,)' }, 'failed', 'the jars have only 5.0'],
])('gives %j the verdict %s', async (settings, verdict, text) => {
  const jars = jarsOf(JDBC_SINK, '5.0', ['brand.new', 'insert.mode', 'delete.enabled', 'pk.mode'])
  const report = await check([{ ...JDBC_SINK, ...settings }], { jars })

  expect(JSON.stringify(report)).toContain(text)
  expect(report.verdict).toBe(verdict)
})

it.each([
  ['2.7.4.Final', 'passed'],
  ['3.6.1.Final', 'failed'],
])(
  "takes Debezium's release from the jar %s, and checks what its validator skips",
  async (version, verdict) => {
    const file = { ...POSTGRES, 'snapshot.mode': 'never' }
    const report = await check([file], { jars: jarsOf(file, version, []), debeziumVersion: '1.9' })

    expect(JSON.stringify(report)).toContain('--debezium-version 1.9 was not used')
    expect(report.verdict).toBe(verdict)
  },
)

const REJECTION: Validation = { kind: 'returned', result: [{ setting: 'topics', message: 'bad' }] }
const BLOCKED: Validation = { kind: 'blocked', operations: ['connect to db:5432'] }
const ACCEPTED: Validation = { kind: 'returned', result: [] }

it.each<[Validation, Validation, string]>([
  [REJECTION, ACCEPTED, 'failed'],
  [ACCEPTED, REJECTION, 'incomplete'],
  [BLOCKED, ACCEPTED, 'incomplete'],
  [BLOCKED, REJECTION, 'failed'],
  [{ kind: 'unknown', reason: 'it timed out' }, ACCEPTED, 'incomplete'],
  [{ kind: 'threw', message: 'bad' }, ACCEPTED, 'failed'],
])(
  'judges the validation %j with the ConfigDef result %j as %s',
  async (validated, parsed, verdict) => {
    const jars = {
      ...jarsOf(JDBC_SINK, '5.0', []),
      validate: async () => validated,
      parse: async () => parsed,
    }
    expect((await check([JDBC_SINK], { jars })).verdict).toBe(verdict)
  },
)

it.each([
  [true, 'incomplete'],
  [false, 'failed'],
])(
  'gives a validator an unresolved password only if it cannot connect (%s)',
  async (allowsConnections, verdict) => {
    const file = { ...JDBC_SINK, 'connection.password': '${vault:password}' }
    const jars = { ...jarsOf(file, '5.0', []), allowsConnections, validate: async () => REJECTION }
    expect((await check([file], { jars })).verdict).toBe(verdict)
  },
)
