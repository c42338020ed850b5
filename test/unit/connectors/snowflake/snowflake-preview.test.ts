import { expect, test } from 'vitest'
import { setFloatHint } from '../../../../connect/api/data/float-hints.ts'
import type { Properties, SinkConnectorPlugin } from '../../../../connect/api/plugin-types.ts'
import { ToleratedError } from '../../../../connect/api/preview.ts'
import {
  COMPATIBILITY_CHECK,
  SCHEMATIZATION,
} from '../../../../connectors/snowflake/java-validation.ts'
import { snowflakePlugins } from '../../../../connectors/snowflake/snowflake-plugins.ts'
import { DataError, Schema } from '../../../../connect/plugin-api.ts'
import { sinkRecords } from '../../../support/connectors/storage-run.ts'

const [V3, V4] = snowflakePlugins as [SinkConnectorPlugin, SinkConnectorPlugin]
const BASE = {
  'snowflake.url.name': '${env:URL}',
  'snowflake.user.name': 'app',
  'snowflake.private.key': '${env:KEY}',
  'snowflake.database.name': 'APP',
  'snowflake.schema.name': 'PUBLIC',
  'snowflake.role.name': 'LOADER',
  [SCHEMATIZATION]: 'false',
}
const STREAMING = { 'snowflake.ingestion.method': 'SNOWPIPE_STREAMING' }
const RECORD = sinkRecords([{ topic: 'a-b', timestampMs: 5 }])[0]!

function open(plugin: SinkConnectorPlugin, more: Properties = {}) {
  const ignore = () => undefined
  return plugin.preview!({ ...BASE, ...more }, { connector: 'test', warn: ignore, report: ignore })
}

test('a row keeps the digits of a schemaless FLOAT32 key and value', async () => {
  const record = { ...RECORD, key: Math.fround(0.1), value: Math.fround(19.99) }
  for (const side of ['key', 'value']) setFloatHint(record, side, new Schema('FLOAT32'))

  expect((await open(V3)).write(record)).toEqual([
    { name: 'table', text: '"A_B_94710"' },
    {
      name: 'RECORD_METADATA',
      text: '{"topic":"a-b","offset":0,"partition":0,"CreateTime":5,"key":0.1}',
    },
    { name: 'RECORD_CONTENT', text: '19.99' },
  ])
})

test('a tombstone follows behavior.on.null.values', async () => {
  const record = { ...RECORD, value: null }
  expect((await open(V4)).write(record)).toContainEqual({ name: 'RECORD_CONTENT', text: 'NULL' })
  expect((await open(V4, { 'behavior.on.null.values': 'ignore' })).write(record)).toEqual([])
})

test.for([
  ['none', DataError],
  ['all', ToleratedError],
] as const)('an invalid table name follows errors.tolerance=%s', async ([tolerance, type]) => {
  const sink = await open(V4, { 'errors.tolerance': tolerance })
  expect(() => sink.write({ ...RECORD, topic: 'a'.repeat(256) })).toThrow(type)
})

test('schematized rows are not previewed', async () => {
  await expect(open(V4, { [SCHEMATIZATION]: 'true' })).rejects.toThrow('not supported')
})

test.for<[string[], SinkConnectorPlugin, Properties]>([
  [[], V3, STREAMING],
  [[], V4, { [COMPATIBILITY_CHECK]: 'false' }],
  [[COMPATIBILITY_CHECK], V4, {}],
  [['snowflake.role.name'], V3, { ...STREAMING, 'snowflake.role.name': '' }],
  [['snowflake.streaming.max.client.lag'], V3, { 'snowflake.streaming.max.client.lag': '1' }],
  [[SCHEMATIZATION], V3, { [SCHEMATIZATION]: 'true' }],
  [['key.converter'], V3, { ...STREAMING, 'key.converter': snowflakePlugins[2]!.className }],
  [
    ['value.converter'],
    V3,
    { ...STREAMING, [SCHEMATIZATION]: 'true', 'value.converter': 'StringConverter' },
  ],
])('only strict mode rejects %j', async ([names, plugin, more]) => {
  const lenient = await plugin.create().validate!({ ...BASE, ...more })
  const strict = await plugin.create().validate!({ ...BASE, ...more }, { strict: true })
  expect(strict.slice(lenient.length).map(({ name }) => name)).toEqual(names)
})
