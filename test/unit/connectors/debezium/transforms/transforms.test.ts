// Covers what the recorded comparison does not: messages, caches and deliberate differences.
import { describe, expect, it } from 'vitest'
import { jsonConverterPlugin } from '../../../../../connect/converters/json-converter.ts'
import { sourceRecord } from '../../../../../connect/api/source-record.ts'
import { optionalSchema, structSchema } from '../../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../../connect/api/data/struct.ts'
import type { ConnectRecord, Properties } from '../../../../../connect/api/plugin-types.ts'
import { debeziumTransformPlugins } from '../../../../../connectors/debezium/debezium-plugins.ts'
import { withPrefix } from '../../../../../src/base/with-prefix.ts'
import { samplesOf } from '../../../../connectors/support/samples.ts'

const TEXT = optionalSchema('STRING')
const ROW = structSchema(
  { id: TEXT, aggregatetype: TEXT, aggregateid: TEXT, payload: TEXT },
  { name: 'shop.outbox.Value', optional: true },
)
const ENVELOPE = structSchema(
  { before: ROW, after: ROW, op: TEXT, ts_ms: optionalSchema('INT64') },
  { name: 'shop.outbox.Envelope' },
)
const EXPAND = { 'table.expand.json.payload': 'true' }
const PLAIN_JSON = jsonConverterPlugin.create({ 'schemas.enable': 'false' }, 'value')

function event(payload: string, aggregatetype: string | null = 'order', op = 'c'): ConnectRecord {
  const after = new Struct(ROW, { id: 'e-1', aggregatetype, payload })
  const value = new Struct(ENVELOPE, { after, op, ts_ms: 1 })
  const position = { sourcePartition: {}, sourceOffset: {} }
  return sourceRecord({ ...position, topic: 'shop.outbox', valueSchema: ENVELOPE, value })
}

function create(name: string, properties: Properties = {}, strict = false) {
  const warnings: string[] = []
  const plugin = debeziumTransformPlugins.find(({ className }) => className.endsWith(name))!
  const transform = plugin.create(properties, { strict, warn: (message) => warnings.push(message) })
  return { apply: (record: ConnectRecord) => transform.apply(record), warnings }
}

function jsonOf(record: ConnectRecord | null): string {
  return String(PLAIN_JSON.fromConnectData('', record!.valueSchema, record!.value))
}

describe('settings', () => {
  it('of every sample are valid and known', () => {
    const samples = ['postgresql.PostgresConnector', 'mysql.MySqlConnector']
      .flatMap((name) => samplesOf(`io.debezium.connector.${name}`))
      .map((sample) => withPrefix(sample, 'transforms.t1.'))
      .filter(({ type }) => type?.startsWith('io.debezium.'))
    expect(samples.length).toBeGreaterThan(0)
    for (const { type, ...properties } of samples) {
      const plugin = debeziumTransformPlugins.find(({ className }) => className === type)!
      plugin.create(properties)
      const isKnown = (name: string) => plugin.config.keys.has(name) || plugin.knowsSetting?.(name)
      expect(Object.keys(properties).filter((name) => !isKnown(name))).toEqual([])
    }
  })

  it.each([
    ['State', 'drop.tombstones', 'false', { 'delete.tombstone.handling.mode': 'drop' }],
    ['State', 'delete.handling.mode', 'none', { 'delete.tombstone.handling.mode': 'drop' }],
    ['State', 'add.source.fields', 'db', { 'add.fields': 'op' }],
    ['State', 'operation.header', 'true', { 'add.headers': 'op' }],
    ['EventRouter', 'table.field.event.type', 'kind', {}],
    ['EventRouter', 'tracing.operation.name', 'read', {}],
    [
      'EventRouter',
      'debezium.op.invalid.behavior',
      'fatal',
      { 'table.op.invalid.behavior': 'warn' },
    ],
    [
      'EventRouter',
      'table.fields.additional.error.on.missing',
      'false',
      { 'table.field.additional.missing': 'error' },
    ],
  ])('of %s cause a warning if %s has no effect', (transform, name, value, others) => {
    expect(create(transform, others).warnings).toEqual([])
    expect(create(transform, { ...others, [name]: value }).warnings).toEqual([
      expect.stringContaining(`${name} has no effect`),
    ])
  })

  it('are rejected with an unknown placement', () => {
    expect(() => create('EventRouter', { 'table.fields.additional.placement': 'a:body' })).toThrow(
      'Invalid value a:body for configuration table.fields.additional.placement: Expected column:place',
    )
  })
})

describe('errors', () => {
  it.each([
    [
      'State',
      { 'route.by.field': 'kind' },
      'route.by.field needs the field "kind", but the fields are: id,',
    ],
    ['EventRouter', { 'table.field.event.timestamp': 'id' }, 'type INT64, but "id" is STRING'],
    ['EventRouter', { 'route.by.field': 'aggregateid' }, '"aggregateid" (route.by.field) is null'],
  ])('of %s name the setting in %j', (transform, properties, message) => {
    expect(() => create(transform, properties).apply(event('{}'))).toThrow(message)
  })

  it('include a skipped update of an outbox row', () => {
    const { apply, warnings } = create('EventRouter')
    expect(apply(event('{}', 'order', 'u'))).toBeNull()
    expect(warnings).toEqual([expect.stringContaining('shop.outbox was updated')])
  })
})

describe('derived schemas', () => {
  const inEnvelope = { ...EXPAND, 'table.fields.additional.placement': 'id:envelope' }

  it.each([
    ['State', { 'add.fields': 'op' }],
    ['EventRouter', EXPAND],
    ['EventRouter', inEnvelope],
    ['TableRouter', { 'topic.regex': '.*', 'topic.replacement': 'all' }],
  ])('of %s %j are shared by records of the same shape', (transform, properties) => {
    const { apply } = create(transform, properties)
    expect(apply(event('{"a":1}'))!.valueSchema).toBe(apply(event('{"a":2}'))!.valueSchema)
  })

  it('are evicted when payloads have many shapes', () => {
    const { apply } = create('EventRouter', EXPAND)
    const first = apply(event('{"a":1}'))!.valueSchema
    for (let index = 0; index < 256; index += 1) apply(event(`{"a${index}":1}`))
    expect(apply(event('{"a":1}'))!.valueSchema).not.toBe(first)
  })

  it.each([
    ['each event', false, 'refund'],
    ['the first event in strict mode', true, 'order'],
  ])('are named after the route of %s', (_title, strict, second) => {
    const { apply, warnings } = create('EventRouter', inEnvelope, strict)
    const names = ['order', 'refund'].map((route) => apply(event('{}', route))!.valueSchema!.name)
    expect(names).toEqual(['shop.outbox.order.Value', `shop.outbox.${second}.Value`])
    expect(warnings).toHaveLength(strict ? 0 : 1)
  })
})

describe('JSON expansion', () => {
  it.each([
    ['{"a-b":1}', '{"a_b":1}'],
    [
      '{"l":[{"o":{"a":1}},{"o":{"b":2}}]}',
      '{"l":[{"o":{"a":1,"b":null}},{"o":{"a":null,"b":2}}]}',
    ],
  ])('keeps every value of %s', (payload, expected) => {
    const { apply } = create('EventRouter', { ...EXPAND, 'field.name.adjustment.mode': 'avro' })
    expect(jsonOf(apply(event(payload)))).toBe(expected)
  })

  it.each([
    ['trailing text', '{"a":1} private', 'not valid JSON'],
    ['an unterminated string', `{"a":"${'\\"'.repeat(200_000)}`, 'not valid JSON'],
    ['101 levels', `${'{"a":'.repeat(101)}1${'}'.repeat(101)}`, 'more than 100 levels'],
    ['100,000 levels', `{"a":${'['.repeat(99_999)}`, 'nesting depth'],
    ['names that collide', '{"a-b":"private","a.b":2}', 'two fields with the same name'],
    ['mixed items', '{"a":[1,"private"]}', 'different types'],
  ])('warns and keeps a payload with %s', (_title, payload, reason) => {
    const { apply, warnings } = create('EventRouter', {
      ...EXPAND,
      'field.name.adjustment.mode': 'avro',
    })
    expect(apply(event(payload))).toMatchObject({ valueSchema: TEXT, value: payload })
    expect(warnings.at(-1)).toContain(reason)
    expect(warnings.join()).not.toContain('private')
  })

  it.each([
    ['a renamed member', '{"a-b":1}', '{"a_b":null}'],
    ['trailing text', '{"a":1} more', '{"a":1}'],
    [
      'nested members',
      '{"l":[{"o":{"a":1}},{"o":{"b":2}}]}',
      '{"l":[{"o":{"a":1}},{"o":{"a":null}}]}',
    ],
  ])('loses %s in strict mode, and otherwise warns once', (_title, payload, expected) => {
    const properties = { ...EXPAND, 'field.name.adjustment.mode': 'avro' }
    const [strict, usual] = [true, false].map((mode) => create('EventRouter', properties, mode))
    expect(jsonOf(strict!.apply(event(payload)))).toBe(expected)
    for (const _ of [1, 2]) expect(jsonOf(usual!.apply(event(payload)))).not.toBe(expected)
    expect(usual!.warnings.filter((text) => text.includes('Debezium 3.7.1'))).toHaveLength(1)
  })

  it('rejects 101 levels in strict mode, because Debezium expands them', () => {
    const payload = `${'{"a":'.repeat(101)}1${'}'.repeat(101)}`
    expect(() => create('EventRouter', EXPAND, true).apply(event(payload))).toThrow(
      'Strict mode rejects',
    )
  })

  it.each([
    ['objects', `${'{"a":'.repeat(100)}1${'}'.repeat(100)}`],
    ['arrays', `{"a":${'['.repeat(99)}1${']'.repeat(99)}}`],
  ])('accepts 100 levels of %s', (_title, payload) => {
    expect(create('EventRouter', EXPAND).apply(event(payload))!.value).toBeInstanceOf(Struct)
  })
})
