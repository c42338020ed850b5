import { describe, expect, test } from 'vitest'
import { messageOf } from '../../../../src/base/errors.ts'
import { withPrefix } from '../../../../src/base/with-prefix.ts'
import { parseExactJson } from '../../../../src/base/exact-json.ts'
import type { Properties, SinkRecord } from '../../../../connect/api/plugin-types.ts'
import { ToleratedError } from '../../../../connect/api/preview.ts'
import { elasticsearchSinkPlugin } from '../../../../connectors/elasticsearch/elasticsearch-sink.ts'
import { openSearchSinkPlugins } from '../../../../connectors/opensearch/opensearch-sink.ts'
import { jsonConverterPlugin } from '../../../../connect/converters/json-converter.ts'
import { simpleHeaderConverterPlugin } from '../../../../connect/converters/simple-header-converter.ts'
import { stringConverterPlugin } from '../../../../connect/converters/string-converter.ts'
import { Schema, Struct } from '../../../../connect/plugin-api.ts'
import { transformPlugins } from '../../../../connect/transforms/builtin-transforms.ts'
import {
  CASES,
  needsServer,
  recorded,
  resolveCase,
  type SearchCase,
} from '../../../connectors/search/recorded-inputs.ts'
import { sinkRecords } from '../../../support/connectors/storage-run.ts'

const ELASTIC = elasticsearchSinkPlugin
const AIVEN = openSearchSinkPlugins[0]!
const RECORD = { key: 'a', value: new Map([['n', 1]]) }

async function preview(
  settings: Properties,
  records: readonly Partial<SinkRecord>[],
  { plugin = ELASTIC, strict = true } = {},
) {
  const seen = {
    writes: [] as Record<string, string>[],
    warnings: [] as string[],
    skipped: [] as string[],
    errors: [] as string[],
  }
  const warn = (message: string) => void seen.warnings.push(message)
  const sink = await plugin.preview!(
    { 'connection.url': '${file:secrets:url}', 'schema.ignore': 'true', ...settings },
    { connector: 'test', strict, warn, report: (_harm, _setting, message) => warn(message) },
  )

  for (const record of sinkRecords(records)) {
    try {
      const parts = await sink.write(record)
      seen.writes.push(Object.fromEntries(parts.map(({ name, text }) => [name, text])))
    } catch (error) {
      seen[error instanceof ToleratedError ? 'skipped' : 'errors'].push(messageOf(error))
    }
  }
  return seen
}

test.for([ELASTIC, AIVEN])('$className shows a write and a delete', async (plugin) => {
  const price = new Schema('FLOAT32', { defaultValue: Math.fround(19.99) })
  const valueSchema = new Schema('STRUCT', { fields: [{ name: 'p', schema: price }] })
  const key = 2n ** 53n + 1n
  const { writes } = await preview(
    { 'schema.ignore': 'false', 'behavior.on.null.values': 'delete' },
    [
      { key, valueSchema, value: new Struct(valueSchema) },
      { key, value: null },
    ],
    { plugin },
  )

  const target = { index: 't', id: '9007199254740993' }
  const mapping = '{"properties":{"p":{"type":"float","null_value":19.99}}}'
  expect(writes).toEqual([
    { ...target, action: 'index', mapping, document: '{"p":19.99}' },
    { ...target, action: 'delete' },
  ])
})

test.for<[string, Properties, Partial<SinkRecord>]>([
  ['change the topic', {}, { topic: 'other' }],
  ['stops committing', { 'behavior.on.null.values': 'delete' }, { key: null, value: null }],
  [
    'unless errors.tolerance=all',
    { 'drop.invalid.message': 'true', 'errors.log.enable': 'true' },
    { key: null },
  ],
  ['Check value.converter', { 'behavior.on.malformed.documents': 'warn' }, { value: 'text' }],
])('only the strict Elasticsearch sink fails with "%s"', async ([text, settings, change]) => {
  const records = [{ ...RECORD, ...change }]
  const messages = [expect.stringContaining(text)]
  expect(await preview(settings, records)).toMatchObject({ errors: messages })
  expect(await preview(settings, records, { strict: false })).toMatchObject({
    errors: [],
    warnings: expect.arrayContaining(messages),
  })
  expect(await preview(settings, records, { plugin: AIVEN })).toMatchObject({
    errors: [],
    warnings: [],
  })
})

test('a document without a timestamp is skipped, and the next one is written', async () => {
  const settings = {
    'data.stream.type': 'logs',
    'data.stream.dataset': 'app',
    'data.stream.timestamp.field': 'n',
    'behavior.on.malformed.documents': 'warn',
  }
  expect(await preview(settings, [{ key: 'b', value: new Map() }, RECORD])).toMatchObject({
    skipped: [expect.stringContaining('needs the field @timestamp')],
    writes: [{ 'data stream': 'logs-app-t', action: 'create' }],
  })
})

test('skipping with an error log needs errors.tolerance=all, whatever the records', async () => {
  const settings = { 'behavior.on.null.values': 'ignore', 'errors.log.enable': 'true' }
  expect((await preview(settings, [])).warnings).toEqual([expect.stringContaining('tolerance')])
  expect((await preview({ ...settings, 'errors.tolerance': 'all' }, [])).warnings).toEqual([])
})

test('topics whose generated IDs collide cause one warning', async () => {
  const records = ['a', 'a', 'b', 'c'].map((originalTopic) => ({ ...RECORD, originalTopic }))
  const { warnings } = await preview({ 'key.ignore': 'true' }, records, { plugin: AIVEN })
  expect(warnings).toEqual([expect.stringContaining('a and b both become t')])
})

describe("the recorded results of Confluent's connector", () => {
  const cases = CASES.filter((given) => !needsServer(given))
  const runs = (given: SearchCase) => recorded.resultOf(given).outcome === 'running'

  test.for(cases.filter((given) => !runs(given)))('$name is reported', async (given) => {
    const { errors, warnings } = await replay(given)
    expect([...errors, ...warnings.filter((text) => text.includes('mapping'))]).not.toEqual([])
  })

  test.for(cases.filter(runs))('$name shows the stored documents', async (given) => {
    const { errors, writes } = await replay(given)
    expect(errors).toEqual([])

    // The server merges upserts, so only their targets are compared.
    const isUpsert = given.settings['write.method'] === 'upsert'
    const read = (line: string) => {
      const [target, document] = line.replace('(generated by the server)', '*').split(/ (\{.*)/)
      return [target, isUpsert || parseExactJson(document!, true)]
    }
    const { documents } = recorded.resultOf(given).data as { documents: string[] }
    const shown = writes
      .filter(({ document }) => document)
      .map(({ index, id, document }) => read(`${index} ${id} ${document}`))
    expect(shown).toEqual(expect.arrayContaining(documents.map(read)))
  })
})

function replay(given: SearchCase) {
  const { name: topic, settings, records } = resolveCase(given, 'unused')
  const convert = (side: 'key' | 'value', text: string | null) => {
    const isJson = settings[`${side}.converter`] === jsonConverterPlugin.className
    return (isJson ? jsonConverterPlugin : stringConverterPlugin)
      .create(withPrefix(settings, `${side}.converter.`), side)
      .toConnectData(topic, text === null ? null : Buffer.from(text))
  }

  const converted = sinkRecords(
    records.map((record) => {
      const { schema: keySchema, value: key } = convert('key', record.key)
      const { schema: valueSchema, value } = convert('value', record.value)
      const headers = Object.entries(record.headers ?? {}).map(([name, text]) => ({
        key: name,
        ...simpleHeaderConverterPlugin.create({}).toConnectHeader(topic, name, Buffer.from(text)),
      }))
      return { topic, originalTopic: topic, keySchema, key, valueSchema, value, headers }
    }),
  )

  const plugin = transformPlugins.find(
    ({ className }) => className === settings['transforms.t.type'],
  )
  if (plugin?.kind !== 'transform') return preview(settings, converted)

  const transform = plugin.create(withPrefix(settings, 'transforms.t.'))
  return preview(
    settings,
    converted.map((record) => transform.apply(record)!),
  )
}
