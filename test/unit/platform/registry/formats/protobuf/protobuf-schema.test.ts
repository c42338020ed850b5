import protobuf from 'protobufjs'
import descriptor from 'protobufjs/ext/descriptor.js'
import { describe, expect, it } from 'vitest'
import { BUILTIN_SOURCES } from '../../../../../../platform/registry/formats/protobuf/builtin-sources.ts'
import { parseProtobufSchema as parse } from '../../../../../../platform/registry/formats/protobuf/protobuf-schema.ts'
import { InvalidSchemaError } from '../../../../../../platform/registry/formats/schema-format.ts'
import { LONG } from '../../../../../support/tiers/long-tests.ts'

const P3 = 'syntax = "proto3";'
const toBase64 = (file: object): string =>
  Buffer.from(
    descriptor.FileDescriptorProto.encode(descriptor.FileDescriptorProto.fromObject(file)).finish(),
  ).toString('base64')

const ORDER = `${P3} /* header */ package shop; option java_package = "org." 'shop';
  import "google/protobuf/timestamp.proto";
  enum phase { NEW = 0; PAID = 2 [deprecated = true]; reserved 5 to max; }
  message Order// the root
  { oneof payment { string card = 7; Line voucher = 6; } reserved 9, 11 to 12; reserved "old";
    map<string, Line> by_sku = 3; optional int64 id = 0x1 [json_name = "ID", deprecated = true];
    google.protobuf.Timestamp at = 2; message Line { phase state = 1; } }
  message Empty {}
  service Shop { rpc Watch (Empty) returns (stream Order); }`

const LEGACY = String.raw`package old; import "google/protobuf/descriptor.proto";
  extend google.protobuf.FieldOptions { optional Unit unit = 5000; repeated string tag = 5001; }
  message Unit { optional string name = 1; optional system kind = 2; enum system { SI = 1; US = 2; } }
  message Reading {
    required int64 big = 1 [default = 9223372036854775807, (unit).name = "m", (unit).kind = US];
    optional bytes raw = 2 [default = "\0\xff\"", (old.tag) = "a", (tag) = "b"];
    optional float ratio = 3 [default = -inf];
    optional string text = 4 [default = "h\u00e9\n"];
    repeated sint32 steps = 5 [packed = true];
    extensions 100 to 199, 50;
  }
  extend Reading { optional bool flag = 100; }`

describe('the text of a Protobuf schema', () => {
  it("is printed in Confluent's layout, with messages in declaration order", () => {
    const schema = parse(ORDER)
    expect(schema.name).toBe('shop.Order')
    expect(schema.canonicalText).toBe(`syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";

option java_package = "org.shop";

message Order {
  reserved 9, 11 to 12;
  reserved "old";

  map<string, Line> by_sku = 3;
  optional int64 id = 1 [
    deprecated = true,
    json_name = "ID"
  ];
  google.protobuf.Timestamp at = 2;

  oneof payment {
    string card = 7;
    Line voucher = 6;
  }

  message Line {
    phase state = 1;
  }
}
message Empty {}
enum phase {
  reserved 5 to max;
  NEW = 0;
  PAID = 2 [deprecated = true];
}

service Shop {
  rpc Watch (Empty) returns (stream Order);
}
`)
  })

  it.each([ORDER, LEGACY])('is stable, and normalizes like its descriptor (%#)', (text) => {
    const schema = parse(text)
    const normalized = schema.normalizedText()
    expect(parse(schema.canonicalText).canonicalText).toBe(schema.canonicalText)
    expect(parse(normalized).normalizedText()).toBe(normalized)
    expect(parse(schema.serializedText!()).normalizedText()).toBe(normalized)
    expect(parse(text.replaceAll('\n', ' \r\n')).canonicalText).toBe(schema.canonicalText)
    expect(() => protobuf.parse(schema.canonicalText)).not.toThrow()
  })

  it('keeps exact defaults and custom options through a descriptor', () => {
    const text = parse(parse(LEGACY).serializedText!()).canonicalText
    expect(text).toContain('default = 9223372036854775807')
    expect(text).toContain(String.raw`default = "\000\377\""`)
    expect(text).toMatch(/\(old\.unit\) = \{\s+kind: US,\s+name: "m"\s+\}/)
  })

  it.each([
    'option (a) = { n: 0, n: 18446744073709551615, e: RED, s: "RED", t: "true", f: 1.0 };',
    'enum e { constructor = 0 [(tag) = "a", (tag) = "b"]; toString = 1; }',
    'message A { reserved 1, 2; reserved "é"; extensions 5, 7 to 8 [(a) = 1]; extensions 9; }',
    'message A { extensions 1 to 2; } extend A { optional A a = 1; } extend A { optional A b = 2; }',
    'package constructor; import public "google/protobuf/any.proto";',
    'message A { optional string s = 1 [default = "// # /* __proto__"]; }',
    'message A {'.repeat(100) + '}'.repeat(100),
  ])('keeps what protobufjs alone would change or reject (%#)', (text) => {
    expect(parse(text).canonicalText.replaceAll(/\s/g, '')).toBe(text.replaceAll(/\s/g, ''))
  })

  it('repeats the name for a list of messages in an option, which protobufjs 7 needs', () => {
    const text = `${P3} option (confluent.file_meta) = { params: [{ key: "a" }, { key: "b" }] };`
    const schema = parse(text)
    expect(schema.canonicalText.replaceAll(/\s/g, '')).toContain(
      '{params:{key:"a"},params:{key:"b"}}',
    )
    expect(parse(schema.canonicalText).serializedText!()).toBe(schema.serializedText!())
  })

  it('may have two fields with one JSON name, and then uses the field names in JSON', () => {
    const schema = parse('message A { optional int32 aB = 1; optional int32 a_b = 2; }')
    expect(schema.decodeJson(schema.encodeJson('{"aB":1,"a_b":2}'))).toBe('{"aB":1,"a_b":2}')
  })

  it('normalizes field order, type names and option order', () => {
    const a = `${P3} package p; message A { B b = 2; int32 n = 1 [deprecated = true, json_name = "n"]; } message B {}`
    const b = `${P3} package p; message A { int32 n = 1 [deprecated = true]; .p.B b = 2; } message B {}`
    expect(parse(a).canonicalText).not.toBe(parse(b).canonicalText)
    expect(parse(a).normalizedText()).toBe(parse(b).normalizedText())
  })

  it('is serialized with full type names, map entries and synthetic oneofs', () => {
    const bytes = Buffer.from(parse(ORDER).serializedText!(), 'base64')
    const file = descriptor.FileDescriptorProto.toObject(
      descriptor.FileDescriptorProto.decode(bytes),
    )
    expect(file.dependency).toEqual(['google/protobuf/timestamp.proto'])
    expect(file.messageType[0]).toMatchObject({
      field: [
        { name: 'card', oneofIndex: 0 },
        { name: 'voucher', oneofIndex: 0 },
        { name: 'by_sku', label: 3, typeName: '.shop.Order.BySkuEntry', jsonName: 'bySku' },
        { name: 'id', proto3Optional: true, oneofIndex: 1 },
        { name: 'at', typeName: '.google.protobuf.Timestamp' },
      ],
      oneofDecl: [{ name: 'payment' }, { name: '_id' }],
      nestedType: [{ name: 'Line' }, { name: 'BySkuEntry', options: { mapEntry: true } }],
    })
  })

  it('keeps the position of a map entry from a descriptor, which message indexes count', () => {
    const field = (name: string, number: number) => ({ name, number, label: 1, type: 9 })
    const entry = {
      name: 'TagsEntry',
      field: [field('key', 1), field('value', 2)],
      options: { mapEntry: true },
    }
    const tags = { name: 'tags', number: 1, label: 3, type: 11, typeName: '.A.TagsEntry' }
    const nestedType = [entry, { name: 'B', field: [field('s', 1)] }]
    const sent = toBase64({
      syntax: 'proto3',
      messageType: [{ name: 'A', field: [tags], nestedType }],
    })
    const stored = parse(parse(sent).canonicalText)
    expect([...stored.encode({ s: 'x' }, { message: 'B' })]).toEqual([4, 0, 2, 10, 1, 120])
    expect(stored.decode(Buffer.of(4, 0, 0, 10, 1, 120))).toEqual({ s: 'x' })
    expect(stored.decode(stored.encode({ tags: { a: 'b' } }))).toEqual({ tags: { a: 'b' } })
  })
})

describe('Protobuf imports', () => {
  const money = `${P3} package m; message Money { int64 cents = 1; }`

  it('resolve by path, through public imports, from text and from descriptors', () => {
    const imports = [
      { name: 'money.proto', text: parse(money).serializedText!() },
      { name: 'all.proto', text: `${P3} import public "money.proto";` },
    ]
    const schema = parse(`${P3} import "all.proto"; message A { m.Money price = 1; }`, { imports })
    expect(schema.decode(schema.encode({ price: { cents: 5 } }))).toEqual({ price: { cents: 5 } })
  })

  it('do not expose the private imports of an import', () => {
    const imports = [
      { name: 'money.proto', text: money },
      { name: 'all.proto', text: `${P3} import "money.proto";` },
    ]
    expect(() =>
      parse(`${P3} import "all.proto"; message A { m.Money price = 1; }`, { imports }),
    ).toThrow('import the file that defines it')
  })

  it('include valid built-in files, which can also be registered', () => {
    for (const [name, text] of BUILTIN_SOURCES) {
      const imports = [{ name, text: parse(text).canonicalText }]
      expect(parse(`${P3} import "${name}"; message A {}`, { imports }).name).toBe('A')
    }
  })

  it('cannot form a cycle or an endless chain', () => {
    const link = (index: number, next: number) => ({ name: `${index}`, text: `import "${next}";` })
    expect(() => parse('import "0";', { imports: [link(0, 1), link(1, 0)] })).toThrow(
      'cycle: 0 -> 1 -> 0',
    )
    const imports = Array.from({ length: 500 }, (_, index) => link(index, index + 1))
    expect(() => parse('import "0";', { imports })).toThrow('nested more than 100')
  })
})

describe('the size of a Protobuf schema', () => {
  const wide = (name: string, count: number): string =>
    `${P3} message ${name} { ${Array.from({ length: count }, (_, i) => `bool f${i} = ${i + 1};`).join('')} }`

  it('allows a message with many fields', LONG, () => {
    expect(parse(wide('A', 5000)).name).toBe('A')
    expect(() => parse(wide('A', 20_000).slice(0, -1))).toThrow('the end of the file')
  })

  it('includes its imports', () => {
    const imports = [{ name: 'b', text: wide('B', 24_900) }]
    expect(() => parse(`${wide('A', 200)} import "b";`, { imports })).toThrow(
      'more than 25000 statements',
    )
  })

  it('is limited to 25000 statements', () => {
    expect(() => parse('option a = 1;'.repeat(25_001))).toThrow('more than 25000 statements')
  })
})

describe('an invalid Protobuf schema', () => {
  it.each([
    [' ', 'is empty'],
    ['// nothing', 'is empty'],
    ['garbage', 'neither .proto text nor'],
    ['{"type":"string"}', 'Syntax error in line 1'],
    ['edition = "2022";', 'expected edition "2023" or "2024"'],
    ['syntax = "proto4";', 'but found "proto4"'],
    [`${P3}\nmessage A {\n int32 a = 1 }`, 'line 3: expected ";" but found "}"'],
    [`${P3} message A {`, 'the end of the file'],
    [`${P3} /* open`, 'comment is not closed'],
    [`${P3} option a = "open;`, 'string is not closed'],
    [`${P3} message A { int32 a = 1; string b = 1; }`, 'field number 1 for both a and b'],
    [`${P3} message A { int32 a = 1; string a = 2; }`, 'A.a is defined twice'],
    [`${P3} message A { int32 a = 0; }`, 'has number 0'],
    [`${P3} message A { constructor a = 1; }`, 'Unknown type "constructor" in A'],
    [`${P3} import "b.proto"; message A { B b = 1; }`, '"b.proto" was not found'],
    [`${P3} message A { required int32 a = 1; }`, 'cannot be required'],
    [`${P3} message A { map<float, string> a = 1; }`, 'a map key must be'],
    [`${P3} message A { oneof o { repeated int32 a = 1; } }`, 'cannot be repeated'],
    [`${P3} message A { string a = 1 [packed = true]; }`, 'cannot be packed'],
    [`${P3} package google.type; message Date { string year = 1; }`, 'differs from the built-in'],
    ['message A { int32 a = 1; }', 'must be optional, required or repeated'],
    ['message A { optional int32 a = 1 [default = "x"]; }', 'does not match its type'],
    ['message A {} extend A { optional int32 a = 1; }', 'unused extension number'],
    [toBase64({ messageType: [{ name: 'A {} message B' }] }), 'is not a valid name'],
    [`${P3} message A;`, 'expected "{"'],
    [`${P3} service S { message A {} }`, 'expected "rpc"'],
    [`${P3} export message A {}`, 'expected a declaration but found "export"'],
    [`${P3} import option "a";`, 'requires edition 2024'],
    [
      toBase64({
        messageType: [
          {
            name: 'A',
            field: [{ name: 'g', number: 1, type: 10, typeName: '.A.G' }],
            nestedType: [{ name: 'G' }, { name: 'B' }],
          },
        ],
      }),
      'follows the group',
    ],
    ['message A {'.repeat(50_000), 'nested more than 100'],
    [`option a = ${'{a:'.repeat(50_000)}`, 'nested more than 100'],
    [`package ${'a.'.repeat(50_000)}a;`, 'longer than 512'],
  ])('is rejected (%#)', (text, message) => {
    expect(() => parse(text)).toThrow(InvalidSchemaError)
    expect(() => parse(text)).toThrow(message)
  })
})
