import { describe, expect, it } from 'vitest'
import { parseProtobufSchema as parse } from '../../../../../../platform/registry/formats/protobuf/protobuf-schema.ts'

const proto3 = (body: string): string => `syntax = "proto3"; message M { ${body} }`
const proto2 = (body: string): string => `message M { ${body} }`

function compare(before: string, after: string, imported: readonly string[] = []): string[] {
  const [writer, reader] = [before, after].map((text, index) =>
    parse(text, { imports: [{ name: 'lib.proto', text: imported[index] ?? '' }] }),
  )
  return reader!.findIncompatibilities(writer!, { reader: 'new' }).map(({ errorType }) => errorType)
}

describe('Protobuf compatibility', () => {
  it.each([
    ['int32 a = 1;', 'int32 renamed = 1; string added = 2;', []],
    ['int32 a = 1; bool b = 2;', 'uint64 a = 1;', []],
    ['int32 a = 1;', 'e a = 1; enum e { X = 0; }', []],
    ['enum e { X = 0; Y = 1; }', 'enum e { Z = 0; }', []],
    ['string a = 1;', 'bytes a = 1;', []],
    ['optional string a = 1;', 'repeated string a = 1;', []],
    ['int32 a = 1;', 'repeated int32 a = 1;', []],
    ['optional int32 a = 1;', 'repeated int32 a = 1;', ['FIELD_NUMERIC_LABEL_CHANGED']],
    ['int32 a = 1;', 'sint32 a = 1;', ['FIELD_SCALAR_KIND_CHANGED']],
    ['float a = 1;', 'double a = 1;', ['FIELD_SCALAR_KIND_CHANGED']],
    ['fixed32 a = 1;', 'fixed64 a = 1;', ['FIELD_SCALAR_KIND_CHANGED']],
    ['bytes a = 1;', 'M a = 1;', ['FIELD_KIND_CHANGED']],
    ['map<string, M> a = 1;', 'repeated M a = 1;', ['FIELD_KIND_CHANGED']],
    ['map<string, int32> a = 1;', 'map<string, int64> renamed = 1;', []],
    ['map<string, int32> a = 1;', 'map<int32, int32> a = 1;', ['FIELD_SCALAR_KIND_CHANGED']],
    ['M a = 1; message N {}', 'N a = 1; message N {}', ['FIELD_NAMED_TYPE_CHANGED']],
    ['message N {} message O {}', 'message O {} message N {}', []],
    ['message N {}', '', ['MESSAGE_REMOVED']],
    ['message N { bool a = 1; }', 'message N { string a = 1; }', ['FIELD_SCALAR_KIND_CHANGED']],
    ['bool a = 1;', 'oneof o { bool a = 1; bool b = 2; }', []],
    ['oneof o { bool a = 1; bool b = 2; }', 'bool a = 1; bool b = 2;', []],
    ['oneof o { bool a = 1; bool b = 2; }', '', []],
    ['oneof o { bool a = 1; bool b = 2; }', 'oneof p { bool a = 1; }', ['ONEOF_FIELD_REMOVED']],
    [
      'bool a = 1; bool b = 2;',
      'oneof o { bool a = 1; bool b = 2; }',
      ['MULTIPLE_FIELDS_MOVED_TO_ONEOF'],
    ],
    [
      'bool a = 1; oneof o { bool b = 2; }',
      'oneof o { bool a = 1; bool b = 2; }',
      ['FIELD_MOVED_TO_EXISTING_ONEOF'],
    ],
  ])('from { %s } to { %s } finds %j', (before, after, expected) => {
    expect(compare(proto3(before), proto3(after))).toEqual(expected)
  })

  it('checks required fields and the package', () => {
    const required = proto2('required bool a = 1;')
    expect(compare(proto2(''), required)).toEqual(['REQUIRED_FIELD_ADDED'])
    expect(compare(required, proto2(''))).toEqual(['REQUIRED_FIELD_REMOVED'])
    expect(compare(required, `package p; ${required}`)).toEqual(['PACKAGE_CHANGED'])
  })

  it('compares imported messages by structure, even recursive ones', () => {
    const text = 'import "lib.proto"; message Root { optional M m = 1; }'
    const node = (type: string): string => proto3(`M next = 1; ${type} value = 2;`)
    expect(compare(text, text, [node('int32'), node('int64')])).toEqual([])
    expect(compare(text, text, [node('int32'), node('string')])).toEqual([
      'FIELD_SCALAR_KIND_CHANGED',
      'FIELD_NAMED_TYPE_CHANGED',
    ])
  })

  it('compares each imported message once, and limits the depth', () => {
    const text = 'import "lib.proto"; message Root { optional M0 m = 1; }'
    const chain = (length: number): string =>
      Array.from(
        { length },
        (_, i) => `message M${i} { optional M${i + 1} a = 1; optional M${i + 1} b = 2; }`,
      )
        .concat(`message M${length} {}`)
        .join('')
    expect(compare(text, text, [chain(200), chain(200)])).toEqual([])
    expect(() => compare(text, text, [chain(600), chain(600)])).toThrow('nested more than 500')
  })

  it('names the path and both schemas', () => {
    const [reader, writer] = [parse(proto3('')), parse(proto3('message N {}'))]
    expect(reader.findIncompatibilities(writer, { reader: 'old' })[0]?.description).toBe(
      "The old schema lacks the message '#/M/N' of the new schema",
    )
  })
})
