import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { readRecordsFile } from '../../../../scenarios/chaos/input/records-file.ts'
import { lowerBudget } from '../../../support/memory-budget.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-records-'))
afterAll(() => rmSync(directory, { recursive: true }))

function read(content: string | Buffer, options = {}) {
  const path = join(directory, 'orders.jsonl')
  writeFileSync(path, content)
  return readRecordsFile(path, options)
}

const CLEAN = `{"key":"é","value":{"id":9007199254740993,"price":1.50},"headers":{"n":1}}
{"key":7,"value":"text","partition":2}
{"value":null}
`

it('sends strings as they are, and other values as JSON with their digits', () => {
  expect(read(CLEAN)).toEqual([
    { key: 'é', value: '{"id":9007199254740993,"price":1.50}', headers: { n: '1' } },
    { key: '7', value: 'text', headers: {}, partition: 2 },
    { key: null, value: null, headers: {} },
  ])
})

it('decodes Base64, with or without padding and line breaks', () => {
  expect(read('{"keyBase64":"AP8=","valueBase64":"_-8\\nA"}\n{"valueBase64":""}')).toEqual([
    { key: Buffer.of(0, 255), value: Buffer.of(255, 239, 0), headers: {} },
    { key: null, value: Buffer.of(), headers: {} },
  ])
})

it('keeps a part that has a schema as a plain value', () => {
  const line = '{"key":7,"value":{"id":9007199254740993,"name":"order {id}"}}'
  expect(read(line, { valueSchema: 'latest' })).toEqual([
    { key: '7', value: { id: 9007199254740993n, name: 'order {id}' }, headers: {} },
  ])
  expect(read(line, { keySchema: 'latest' })[0]?.key).toBe(7)
  expect(() => read('{"valueBase64":"AA=="}', { valueSchema: 'latest' })).toThrow('a value schema')
})

it.each([
  ['a BOM', `\uFEFF${CLEAN}`],
  ['CRLF', CLEAN.replaceAll('\n', '\r\n')],
  ['blank lines and trailing spaces', CLEAN.replaceAll('\n', ' \t\n\n')],
  ['UTF-16', Buffer.from(`\uFEFF${CLEAN}`, 'utf16le')],
])('reads a file with %s like a clean one', (_, content) => {
  expect(read(content)).toEqual(read(CLEAN))
})

it.each([
  ['a bare value', '{"id":9007199254740993,"price":1.50}'],
  ['an indented value', '{\r\n  "id": 9007199254740993,\r\n  "price": 1.50\r\n}\r\n'],
  ['an indented record', '{\n  "value": {\n    "id": 9007199254740993, "price": 1.50 }\n}'],
  ['an array', '[{"id":9007199254740993,"price":1.50}]'],
])('reads %s as one record', (_, content) => {
  const value = '{"id":9007199254740993,"price":1.50}'
  expect(read(content)).toEqual([{ key: null, value, headers: {} }])
})

it('takes an object with an ID for a bare value, although it has the field "value"', () => {
  expect(read('{"sensorId":"a","value":3}')[0]?.value).toBe('{"sensorId":"a","value":3}')
})

it.each([
  ['\n{"value":1}\n{"value":', /orders\.jsonl:3: .*one record per line/],
  ['{"id":1,"key":"a","value":1}', 'unknown field "id"'],
  ['{"kye":"a","value":1}', 'did you mean "key"?'],
  ['{"key":"a"}', 'missing field "value"'],
  ['{"value":null,"valueBase64":"AA=="}', '"value" and "valueBase64" cannot be combined'],
  ['{"valueBase64":"not base64!"}', 'record.valueBase64: expected a Base64 string'],
  ['{"value":1,"keyBase64":"A"}', 'record.keyBase64: expected a Base64 string'],
  ['{\n  "id": 1,\n}', /line 3 column 1.*one JSON document/],
  ['[1]', 'expected an object'],
  ['{"value":1,"partition":-1}', 'record.partition: expected an integer'],
  ['{"value":1,"headers":{"a":{}}}', 'record.headers.a: expected a string'],
  [`{"value":${'['.repeat(200)}${']'.repeat(200)}}`, 'nested more than 100 levels'],
  ['\n', 'has 0 records'],
  [Buffer.from('{"value":"\xe9"}', 'latin1'), 'cannot read the records'],
])('rejects file %#', (content, message) => {
  expect(() => read(content)).toThrow(message)
})

it('counts the records and their values before it parses them', () => {
  expect(() => read('x\n'.repeat(100_001))).toThrow('has 100001 records')
  lowerBudget(1)
  const line = (values: number): string => `{"value":[${'0,'.repeat(values)}0]}\n`
  expect(() => read('\r\n'.repeat(2500) + line(3000))).toThrow(':2501: the input needs more memory')
  expect(read(line(1000).repeat(20))).toHaveLength(20)
  expect(() => read(line(1000).repeat(20), { valueSchema: 'latest' })).toThrow('more memory')
})

it('rejects a decimal that would be rounded for its schema', () => {
  expect(() => read('{"value":0.1234567890123456789}', { valueSchema: 'latest' })).toThrow(
    'would be rounded',
  )
})
