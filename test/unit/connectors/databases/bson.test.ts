// The expected text is the output of the Java driver 4.7.2 for the same input.
import * as driver from 'mongodb'
import { describe, expect, it } from 'vitest'
import {
  decodeDocument,
  encodeDocument,
} from '../../../../connectors/databases/bson/bson-values.ts'
import { documentJson, type JsonMode } from '../../../../connectors/databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../../../connectors/databases/bson/json-parser.ts'
import { parseMongoUri } from '../../../../connectors/databases/mongodb-uri.ts'
import { toDriverValue } from '../../../../connectors/databases/mongodb.ts'

const MODES = ['strict', 'extended', 'relaxed', 'simplified'] as const
/** The input, and then the text in each mode. A missing entry repeats the one before it. */
const VALUES: readonly (readonly string[])[] = [
  ['1', '1', '{"$numberInt": "1"}', '1'],
  ['NumberLong(5)', '{"$numberLong": "5"}', '{"$numberLong": "5"}', '5'],
  ['-0.0', '-0.0', '{"$numberDouble": "-0.0"}', '-0.0'],
  ['1e7', '1.0E7', '{"$numberDouble": "1.0E7"}', '1.0E7'],
  ['Infinity', 'Infinity', '{"$numberDouble": "Infinity"}'],
  ['NumberDecimal("-0.00")', ...Array<string>(3).fill('{"$numberDecimal": "-0.00"}'), '"-0.00"'],
  [
    'ISODate("2020-01-02T03:04:00.120+01:00")',
    '{"$date": 1577930640120}',
    '{"$date": {"$numberLong": "1577930640120"}}',
    '{"$date": "2020-01-02T02:04:00.12Z"}',
    '"2020-01-02T02:04:00.12Z"',
  ],
  [
    '{$date: -1}',
    '{"$date": -1}',
    ...Array<string>(2).fill('{"$date": {"$numberLong": "-1"}}'),
    '"1969-12-31T23:59:59.999Z"',
  ],
  [
    'BinData(138, "AQI=")',
    '{"$binary": "AQI=", "$type": "8A"}',
    ...Array<string>(2).fill('{"$binary": {"base64": "AQI=", "subType": "8A"}}'),
    '"AQI="',
  ],
  [
    '/a/mi',
    '{"$regex": "a", "$options": "im"}',
    '{"$regularExpression": {"pattern": "a", "options": "im"}}',
  ],
  ['Timestamp(1, 2)', '{"$timestamp": {"t": 1, "i": 2}}'],
  ['{$code: "x", $scope: {a: true}}', '{"$code": "x", "$scope": {"a": true}}'],
  [String.raw`'é"\n\u0301😀'`, String.raw`"é\"\n\u0301\ud83d\ude00"`],
  ['{"2": null "1": [], __proto__: {},}', '{"2": null, "1": [], "__proto__": {}}'],
  ['{$regex: "a"}', '{"$regex": "a"}'],
]

function rewrite(text: string, mode: JsonMode): string {
  return documentJson(encodeDocument(parseBsonDocument(text)), mode)
}

describe('Extended JSON', () => {
  it.each(VALUES)('reads and writes %s as Java does', (input, ...texts) => {
    expect(MODES.map((mode) => rewrite(`{v: ${input}}`, mode))).toEqual(
      MODES.map((_, index) => `{"v": ${texts[index] ?? texts.at(-1)}}`),
    )
  })

  it.each(VALUES)('hands %s to the driver unchanged', (input) => {
    const bytes = encodeDocument(parseBsonDocument(`{v: ${input}}`))
    const value = toDriverValue(driver, decodeDocument(bytes)) as driver.Document
    expect(Buffer.from(driver.BSON.serialize(value))).toEqual(bytes)
  })

  it('writes a document that is larger than its buffer', () => {
    const text = `{"v": "${'é\\"x'.repeat(50_000)}"}`
    expect(rewrite(text, 'relaxed')).toBe(text)
  })

  it.each([
    ['9223372036854775808', 'an integer of at most 64 bits'],
    ['{$numberInt: 1}', 'malformed $numberInt'],
    ['{$date: "2020-02-30"}', 'malformed $date'],
    ['NumberDecimal("1E+6145")', 'does not fit'],
    ['"open', 'a closing quote'],
    ['word', 'expected a value at position 4'],
    ['['.repeat(10_000), 'at most 256 levels'],
  ])('rejects invalid value %#', (input, message) => {
    expect(() => parseBsonDocument(`{v: ${input}}`)).toThrow(message)
  })

  it('rejects truncated BSON', () => {
    const bytes = encodeDocument(parseBsonDocument('{a: "text"}'))
    expect(() => decodeDocument(bytes.subarray(0, -1))).toThrow('Invalid BSON')
  })
})

describe('connection strings', () => {
  it('sorts the hosts, and drops the options that Java does not know', () => {
    expect(parseMongoUri('mongodb://u:p@b:2,a:1/db?ssl=true;tlsCAFile=x&w=1')).toEqual({
      scheme: 'mongodb',
      hosts: ['a:1', 'b:2'],
      driverUri: 'mongodb://u:p@b:2,a:1/db?tls=true&w=1',
      usesTls: true,
      ignoredOptions: ['tlsCAFile'],
    })
  })

  it('keeps a plus sign in a password, and reads any spelling of true', () => {
    expect(parseMongoUri('mongodb://u:a+b@a,b/?ssl=YES').driverUri).toBe(
      'mongodb://u:a+b@a,b/?tls=true',
    )
  })

  it('connects directly to a single host, unless it names a replica set', () => {
    expect(parseMongoUri('mongodb://a').driverUri).toBe('mongodb://a/?directconnection=true')
    expect(parseMongoUri('mongodb://a/?replicaSet=r').driverUri).toBe('mongodb://a/?replicaset=r')
  })

  it.each([
    'http://u:hunter2@a',
    'mongodb://u:hunter2@x@a',
    'mongodb://u:hunter2/x@a',
    'mongodb://u:hunter2?x@a',
    'mongodb://u:hunter2@a:0',
    'mongodb+srv://u:hunter2@a:1',
    'mongodb://u:hunter2@a/?authMechanism=GSSAPI',
  ])('rejects %s without quoting the password', (uri) => {
    expect(() => parseMongoUri(uri)).toThrow(/^(?!.*hunter2).*(?:invalid|not supported)/)
  })
})
