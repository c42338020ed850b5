import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { lineFormat } from '../../../../cli/console/line-reader.ts'
import { schemaFormatter } from '../../../../cli/console/schema-formatter.ts'
import { schemaReader } from '../../../../cli/console/schema-reader.ts'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import type { SchemaType } from '../../../../platform/registry/formats/schema-format.ts'
import type { ConsumerRecord, Properties } from '../../../../src/client/index.ts'

const ID = { name: 'id', type: 'long' }
const avro = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
const AVRO = avro(ID)
const JSON_SCHEMA = '{\n"type":"object",\n"properties":{"id":{"type":"integer"}}\n}'
const PROTO =
  'syntax = "proto3";\npackage shop;\nmessage Order { int64 id = 1; }\nmessage Note { string text = 1; }'
const SERDE = 'org.apache.kafka.common.serialization.'
const MAX = '9223372036854775807'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-console-'))
const context = {
  warn: (text: string) => warnings.push(text),
  signal: new AbortController().signal,
}
let k: Cluster
let topic: string
let topics = 0
let warnings: string[]

beforeAll(async () => {
  k = await startCluster({ registry: true, leaks: 'ignore' })
})
beforeEach(() => {
  topic = `t${(topics += 1)}`
  warnings = []
})
afterAll(async () => {
  await k.stop()
  rmSync(directory, { recursive: true })
})

function optionsOf(properties: Properties, type: SchemaType | null) {
  return { type, properties: { 'schema.registry.url': k.registry.url, ...properties } }
}

async function encode(line: string, properties: Properties, type: SchemaType | null = null) {
  const format = lineFormat(properties)
  const read = await schemaReader(optionsOf(properties, type), { topic, format }, context)
  return read(line, 3) as Partial<ConsumerRecord>
}

async function show(
  record: Partial<ConsumerRecord>,
  properties: Properties = {},
  type: SchemaType | null = null,
) {
  const format = schemaFormatter(optionsOf(properties, type), context)
  const whole = { topic, partition: 0, offset: 5, key: null, headers: [], ...record }
  return String(await format(whole as ConsumerRecord))
}

const idOf = ({ value }: Partial<ConsumerRecord>) => value!.readInt32BE(1)
const latest = (subject: string) =>
  k.registry.request('GET', `/subjects/${subject}/versions/latest`)

describe.each([
  ['AVRO', JSON.stringify(JSON.parse(AVRO), null, 1), `{"id":${MAX}}`],
  ['JSON', JSON_SCHEMA, `{"id":${MAX}}`],
  ['PROTOBUF', PROTO, `{"id":"${MAX}"}`],
] as const)('%s', (type, schema, shown) => {
  it('keeps an int64 exact, with a schema from any source', async () => {
    const line = `{"id": ${MAX}}`
    const record = await encode(line, { 'value.schema': schema }, type)
    expect(await show(record, {}, type)).toBe(`${shown}\n`)
    const file = join(directory, type)
    writeFileSync(file, `\uFEFF${schema.replaceAll('\n', ' \r\n')}\r\n`)
    const sources: Properties[] = [
      { 'value.schema.file': file },
      { 'value.schema.id': String(idOf(record)) },
      { 'value.schema': schema, 'auto.register.schemas': 'false' },
      {},
    ]
    for (const properties of sources) expect(await encode(line, properties)).toEqual(record)
    expect(warnings).toEqual([])
  })

  it('rejects a value that does not match', async () => {
    await expect(encode('{"id":true}', { 'value.schema': schema })).rejects.toThrow(
      /^Invalid value on line number 3: .*id/,
    )
  })
})

describe('the schema reader', () => {
  it('encodes keys, headers and nulls', async () => {
    const properties = {
      'key.schema': '"string"',
      'value.schema': AVRO,
      'parse.key': 'true',
      'parse.headers': 'true',
      'key.separator': '|',
      'null.marker': 'NIL',
    }
    const record = await encode('h:1\t"a"|NIL', properties)
    expect(record.headers).toEqual([{ key: 'h', value: '1' }])
    expect(await show(record, { 'print.key': 'true', 'print.schema.ids': 'true' })).toBe(
      `"a"\t${record.key!.readInt32BE(1)}\tnull\tnull\n`,
    )
    expect(await encode(' ', properties)).toBeNull()
  })

  it.each([
    ['String', 'a', '61', null],
    ['Short', '-2', 'fffe', '32768'],
    ['Integer', '1', '00000001', '1.5'],
    ['Long', MAX, '7fffffffffffffff', ''],
  ])('writes a plain %s key', async (name, key, hex, invalid) => {
    const properties = {
      'value.schema': AVRO,
      'parse.key': 'true',
      'key.serializer': `${SERDE}${name}Serializer`,
    }
    const record = await encode(`${key}\t{"id":1}`, properties)
    expect(record.key!.toString('hex')).toBe(hex)
    const printing = {
      'print.key': 'true',
      'print.schema.ids': 'true',
      'schema.id.separator': '#',
      'key.deserializer': `${SERDE}${name}Deserializer`,
    }
    expect(await show(record, printing, 'AVRO')).toBe(`${key}\t{"id":1}#${idOf(record)}\n`)
    if (invalid === null) return
    await expect(encode(`${invalid}\t{"id":1}`, properties)).rejects.toThrow('Invalid key on line')
  })

  it('names the subject after the selected Protobuf message', async () => {
    const record = await encode('{"text":"a"}', {
      'value.schema': PROTO,
      'value.schema.full.name': 'Note',
      'value.subject.name.strategy':
        'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy',
    })
    expect(await show(record)).toBe('{"text":"a"}\n')
    expect(await latest(`${topic}-shop.Note`)).toMatchObject({ id: idOf(record) })
  })

  it('resolves references', async () => {
    await k.registry.register('order', { schema: AVRO })
    const record = await encode('[{"id":1}]', {
      'value.schema': '{"type":"array","items":"Order"}',
      'value.refs': '[{"name":"Order","subject":"order","version":1}]',
    })
    expect(await show(record)).toBe('[{"id":1}]\n')
  })

  it('normalizes a schema on request', async () => {
    const write = (schema: string) =>
      encode('{}', { 'value.schema': schema, 'normalize.schemas': 'true' })
    expect(await write('{"type":"object","title":"A"}')).toEqual(
      await write('{"title":"A","type":"object"}'),
    )
  })

  it('uses the latest version only if it does not register', async () => {
    const first = await encode('{"id":1}', { 'value.schema': AVRO })
    await k.registry.register(`${topic}-value`, {
      schema: avro(ID, { name: 'n', type: 'int', default: 2 }),
    })
    const properties = { 'value.schema': AVRO, 'use.latest.version': 'true' }
    const fixed = { ...properties, 'auto.register': 'false' }
    expect(await show(await encode('{"id":1}', fixed))).toBe('{"id":1,"n":2}\n')
    expect(await encode('{"id":1}', { 'use.schema.id': String(idOf(first)) })).toEqual(first)
    expect(await encode('{"id":1}', properties)).toEqual(first)
    expect(warnings).toEqual([expect.stringContaining('use.latest.version is ignored')])
    await expect(encode('1', { ...fixed, 'value.schema': '"int"' })).rejects.toThrow(
      'latest.compatibility.strict=false',
    )
    await expect(encode('{}', {}, 'JSON')).rejects.toThrow('expects type JSON, but')
  })

  it.each<[Properties, RegExp]>([
    [{}, /latest version of subject t\d+-value: .*Set value.schema or/],
    [{ 'parse.key': 'true' }, /or key.serializer for a key without a schema/],
    [{ 'parse.key': 'true', 'key.serializer': 'Foo' }, /key.serializer must be/],
    [{ 'value.schema.id': '999' }, /Cannot fetch schema 999/],
    [{ 'value.schema.id': 'x' }, /must be a schema ID/],
    [{ 'value.schema.file': join(directory, 'none') }, /Cannot read value.schema.file: ENOENT/],
    [{ 'value.schema': '{' }, /Cannot parse the value schema as AVRO/],
    [{ 'value.schema': AVRO, 'value.refs': '[null]' }, /value.refs must be a JSON array/],
    [{ 'value.schema': AVRO, 'auto.register.schemas': 'false' }, /Cannot find the value schema/],
    [{ 'value.schema': AVRO, 'auto.register.schemas': 'no' }, /must be true or false/],
    [{ 'value.schema': PROTO, 'value.schema.full.name': 'X' }, /no message named X/],
    [{ 'value.subject.name.strategy': 'RecordNameStrategy' }, /requires a named schema/],
    [{ 'value.rule.set': '{}' }, /not supported/],
  ])('rejects %j', async (properties, message) => {
    await expect(encode('{}', properties)).rejects.toThrow(message)
  })

  it('warns about unused properties without their values', async () => {
    await encode('{"id":1}', {
      'value.schema': AVRO,
      'parse.kye': 'true',
      'basic.auth.user.info:alice:secret': '',
    })
    expect(warnings).toEqual([
      'property parse.kye has no effect (did you mean "parse.key"?)',
      'property basic.auth.user.info has no effect',
    ])
  })
})

describe('the schema formatter', () => {
  it("prints data without a schema ID, unless Confluent's class is selected", async () => {
    const record = { value: Buffer.from('plain') }
    expect(await show(record)).toBe('plain\n')
    await expect(show(record, {}, 'AVRO')).rejects.toThrow(
      `Cannot decode the value at offset 5 of ${topic}-0: Unknown magic byte!`,
    )
  })

  it('suggests a deserializer for a plain key', async () => {
    const record = { key: Buffer.from('plain'), value: null }
    await expect(show(record, { 'print.key': 'true' }, 'AVRO')).rejects.toThrow('key.deserializer')
  })

  it('does not decode a key that it does not print', async () => {
    expect(await show({ key: Buffer.from('plain'), value: null }, {}, 'AVRO')).toBe('null\n')
  })
})
