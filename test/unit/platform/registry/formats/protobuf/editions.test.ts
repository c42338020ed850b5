import { expect, it } from 'vitest'
import { parseProtobufSchema as parse } from '../../../../../../platform/registry/formats/protobuf/protobuf-schema.ts'

const edition = (fields: string, feature = ''): string =>
  `edition = "2023"; ${feature && `option features.${feature};`}
  message A { ${fields} } message B { int32 n = 1; } enum e { X = 0; }`
const DELIMITED = 'message_encoding = DELIMITED'
const REQUIRED = 'int32 a = 1 [features.field_presence = LEGACY_REQUIRED];'
const GROUP = 'message A { repeated group G = 1 { optional int32 n = 1; } }'

it.each<[string, object, string]>([
  [edition('int32 a = 1; int32 b = 2; reserved c;'), { a: 0 }, '0800'],
  [edition('int32 a = 1;', 'field_presence = IMPLICIT'), { a: 0 }, ''],
  [edition(REQUIRED, 'field_presence = IMPLICIT'), { a: 0 }, '0800'],
  [edition('repeated int32 a = 1;'), { a: [1, 2] }, '0a020102'],
  [
    edition('repeated int32 a = 1;', 'repeated_field_encoding = EXPANDED'),
    { a: [1, 2] },
    '08010802',
  ],
  [edition('e a = 1;'), { a: 5 }, '0805'],
  [edition('B a = 1;', DELIMITED), { a: { n: 1 } }, '0b08010c'],
  [edition('map<int32, B> a = 1;', DELIMITED), { a: { 1: { n: 1 } } }, '0a06080112020801'],
  [
    'edition = "2024"; import option "confluent/meta.proto"; export message A { local enum e { X = 0; } }',
    {},
    '',
  ],
  [GROUP, { g: [{ n: 1 }, { n: 2 }] }, '0b08010c0b08020c'],
  ['syntax = "proto3"; message A { e a = 1; } enum e { X = 1; Y = 0; }', { a: 'Y' }, '0800'],
])('encodes alike from the text, the stored text and the descriptor (%#)', (text, value, hex) => {
  const given = parse(text)
  for (const schema of [given, parse(given.canonicalText), parse(given.serializedText!())]) {
    const payload = schema.encode(value)
    expect(payload.toString('hex', 1)).toBe(hex)
    expect(schema.decode(payload)).toEqual(value)
    expect(JSON.parse(schema.decodeJson(payload))).toEqual(value)
    expect(schema.normalizedText()).toBe(given.normalizedText())
  }
})

it('rejects values that the features do not allow', () => {
  expect(() => parse(edition(REQUIRED)).encode({})).toThrow('A.a is missing')
  expect(() => parse(edition('e a = 1;', 'enum_type = CLOSED')).encode({ a: 5 })).toThrow(
    'a value of e',
  )
  expect(() => parse(edition('string a = 1;')).decode(Buffer.of(0, 10, 1, 255))).toThrow('at A.a')
  expect(() => parse(GROUP).decode(Buffer.of(0, 11, 8, 1))).toThrow('truncated')
})

it.each([
  [edition('optional int32 a = 1;'), 'use features.field_presence'],
  [edition('group G = 1 {}'), 'use features.message_encoding'],
  [edition('', 'enum_type = SHUT'), 'sets enum_type to "SHUT"; expected OPEN or CLOSED'],
  [edition('', 'presence = IMPLICIT'), 'unknown feature "presence"'],
  [edition(`option features.${DELIMITED};`), 'A cannot set message_encoding'],
])('rejects an invalid edition (%#)', (text, message) => {
  expect(() => parse(text)).toThrow(message)
})

it.each([
  ['syntax = "proto3"; message A { int32 a = 1; }', edition('int32 a = 1;'), []],
  ['message A { required int32 a = 1; }', edition(REQUIRED), []],
  [edition(''), edition(REQUIRED), ['REQUIRED_FIELD_ADDED']],
  [edition('B a = 1;'), edition('B a = 1;', DELIMITED), ['FIELD_KIND_CHANGED']],
  [GROUP, 'message A {}', []],
])('compares by the resolved features (%#)', (old, next, expected) => {
  const found = parse(next).findIncompatibilities(parse(old), { reader: 'new' })
  expect(found.map(({ errorType }) => errorType)).toEqual(expected)
})
