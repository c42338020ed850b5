import { expect, it } from 'vitest'
import type { CheckedConnector } from '../../../../connect/check/checked-connector.ts'
import type { FindingKind } from '../../../../connect/check/findings.ts'
import { createStub } from '../../../../connect/check/stub-plugins.ts'
import { validate } from '../../../../connect/check/validation.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { ConfigDef, setting } from '../../../../src/base/config-def.ts'
import { FILE_SINK, FILE_SOURCE, POSTGRES, transforms, type Settings } from './check-files.ts'
import { connectorOf, jarOf, kindsOf, UNRESOLVED, workerOf } from './rule-inputs.ts'

const MONGODB = { name: 'cdc', 'connector.class': 'MongoDbConnector', 'topic.prefix': 'shop' }
const CREATING = {
  ...FILE_SOURCE,
  'topic.creation.default.partitions': '1',
  'topic.creation.default.replication.factor': '1',
}
const OTHER_DEBEZIUM = { name: 'a', 'connector.class': 'io.debezium.OtherSource' }
const INSERT = { type: 'InsertField$Value', 'static.field': 'a', 'static.value': UNRESOLVED }

async function validated(connector: CheckedConnector): Promise<string[]> {
  await validate(connector)
  return kindsOf(connector)
}

it.each<[name: string, text: string, others: Settings, ...expected: string[]]>([
  ['batch.size', '1 ', FILE_SOURCE],
  ['database.user', 'app ', FILE_SOURCE],
  ['database.user', 'app ', OTHER_DEBEZIUM, 'doubtful'],
  ['database.user', ' ', OTHER_DEBEZIUM],
  ['database.user', 'app ', { ...FILE_SINK, 'connector.class': 'io.debezium.OtherSink' }],
  ['mongodb.connection.string', 'mongodb://db.invalid', MONGODB, 'doubtful'],
  ['mongodb.connection.string', `mongodb://${UNRESOLVED}`, OTHER_DEBEZIUM],
  ['mongodb.connection.string', 'mongodb://db.invalid', FILE_SOURCE],
  ['signal.data.collection', 'a b', OTHER_DEBEZIUM, 'invalid'],
  ['signal.data.collection', '{{ table }}', OTHER_DEBEZIUM],
  ['topic.creation.default.retention.ms', 'x', CREATING, 'task-fails'],
  ['topic.creation.default.retention.ms', 'x', FILE_SINK],
  ['producer.override.acks', '2', FILE_SINK],
  ['max.batch.size', 'x', POSTGRES, 'invalid'],
  [
    'transforms.t.regex',
    '(',
    { ...FILE_SINK, ...transforms({ t: { type: 'RegexRouter', replacement: 'a' } }) },
    'invalid',
  ],
  [
    'transforms.t.predicate',
    'missing',
    { ...FILE_SINK, ...transforms({ t: INSERT }) },
    'task-fails',
  ],
])('validates %s="%s" (%#)', async (name, text, others, ...expected) => {
  expect(await validated(connectorOf({ ...others, [name]: text }))).toEqual(expected)
})

it.each<[string, string, Settings]>([
  ['snapshot.max.threads', '0', POSTGRES],
  ['slot.name', 'a ', OTHER_DEBEZIUM],
  ['transforms.t.predicate', 'missing', { ...FILE_SINK, ...transforms({ t: { type: 'Filter' } }) }],
])('reports %s="%s" unless that setting is already invalid', async (name, text, others) => {
  // The bundled connector would report the Java connector's range itself.
  const stub = createStub(connectorOf(others).plugin)
  const plugins = new Plugins([...builtinPlugins, stub])
  const after = (kind: FindingKind, earlier: string) => {
    const connector = connectorOf({ ...others, [name]: text }, { plugins })
    connector.findings.add(kind, earlier, 'earlier')
    return validated(connector)
  }

  expect(await after('invalid', name)).toHaveLength(1)
  expect(await after('invalid', 'other')).toHaveLength(2)
  expect(await after('note', name)).toHaveLength(2)
})

it("leaves white space to Debezium's jar", async () => {
  const jars = new Map([['connector.class', jarOf()]])
  expect(await validated(connectorOf({ ...OTHER_DEBEZIUM, 'slot.name': 'a ' }, { jars }))).toEqual(
    [],
  )
})

it('ignores topic creation if the worker disables it', async () => {
  const worker = await workerOf({ properties: { 'topic.creation.enable': 'false' } })
  expect(
    await validated(
      connectorOf({ ...CREATING, 'topic.creation.default.retention.ms': 'x' }, { worker }),
    ),
  ).toEqual([])
})

it('applies the override policy to a number', async () => {
  const worker = await workerOf({
    properties: { 'connector.client.config.override.policy': 'None' },
  })
  expect(
    await validated(
      connectorOf({ ...FILE_SOURCE, 'producer.override.linger.ms': '1' }, { worker }),
    ),
  ).toEqual(['invalid'])
})

it.each<[string, Settings, string[], ...string[]]>([
  ['nothing else is wrong', {}, [], 'unchecked'],
  ['another setting is invalid', { 'tasks.max': '0' }, [], 'invalid'],
  ['the jar decides', {}, [POSTGRES['connector.class']]],
  ['the conflicting setting is unresolved', { 'table.exclude.list': UNRESOLVED }, []],
])(
  'checks a combination behind an unresolved value if %s',
  async (_, settings, overruled, ...expected) => {
    const conflict = {
      'snapshot.mode': UNRESOLVED,
      'table.include.list': 'a',
      'table.exclude.list': 'b',
    }
    expect(
      await validated(
        connectorOf({ ...POSTGRES, ...conflict, ...settings }, { overruled: new Set(overruled) }),
      ),
    ).toEqual(expected)
  },
)

it('leaves the combinations unchecked if an unresolved value has no substitute', async () => {
  const config = new ConfigDef([setting('flag', 'boolean', undefined)])
  const plugin = { ...connectorOf(OTHER_DEBEZIUM).plugin, config }
  const connector = connectorOf(
    { ...OTHER_DEBEZIUM, flag: UNRESOLVED },
    { plugin, plugins: new Plugins([...builtinPlugins, plugin]) },
  )
  expect(await validated(connector)).toEqual(['unchecked'])
})
