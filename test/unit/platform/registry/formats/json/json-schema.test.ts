import { describe, expect, it } from 'vitest'
import { parseJsonSchema } from '../../../../../../platform/registry/formats/json/json-schema.ts'
import {
  InvalidDataError,
  InvalidSchemaError,
  type ParsedSchema,
} from '../../../../../../platform/registry/formats/schema-format.ts'

const DRAFT_04 = 'http://json-schema.org/draft-04/schema#'
const DRAFT_06 = 'http://json-schema.org/draft-06/schema#'
const DRAFT_2019 = 'https://json-schema.org/draft/2019-09/schema'
const DRAFT_2020 = 'https://json-schema.org/draft/2020-12/schema'
const STRING = { type: 'string' }

function parse(schema: unknown, imports: Record<string, unknown> = {}): ParsedSchema {
  return parseJsonSchema(typeof schema === 'string' ? schema : JSON.stringify(schema), {
    imports: Object.entries(imports).map(([name, each]) => ({ name, text: JSON.stringify(each) })),
  })
}

/** Definitions 0 to `count`, where `link` builds each from a reference to the next. */
function chain(count: number, link: (next: object) => object): object {
  const links = Array.from({ length: count }, (_, at) => link({ $ref: `#/$defs/${at + 1}` }))
  return { $ref: '#/$defs/0', $defs: Object.fromEntries([...links, STRING].entries()) }
}

describe('parsing a JSON Schema', () => {
  it('keeps key order and digits in the canonical text, and sorts keys to normalize', () => {
    const schema = parse(
      '\uFEFF{ "title": "\\u0041\\"",\r\n "properties": {"b": {}, "2": true, "1": {"maximum": 9223372036854775807, "default": 1.50}} } ',
    )
    expect(schema.name).toBe('A"')
    expect(schema.canonicalText).toBe(
      '{"title":"A\\"","properties":{"b":{},"2":true,"1":{"maximum":9223372036854775807,"default":1.50}}}',
    )
    expect(schema.normalizedText()).toBe(
      '{"properties":{"1":{"default":1.50,"maximum":9223372036854775807},"2":true,"b":{}},"title":"A\\""}',
    )
  })

  it.each<[string, unknown, RegExp]>([
    ['malformed JSON', '{"type":', /Invalid JSON/],
    ['a number', '5', /must be an object/],
    ['an unknown type', { properties: { a: { type: 'text' } } }, /#\/properties\/a\/type/],
    [
      'a draft 04 bound in draft 07',
      { minimum: 1, exclusiveMinimum: true },
      /must be a number, found true/,
    ],
    [
      'a bad schema in $defs',
      { $schema: DRAFT_2020, $defs: { a: { required: 1 } } },
      /\$defs\/a\/required/,
    ],
    ['a bad schema that only a pointer reaches', { $ref: '#/x', x: { type: 1 } }, /#\/x\/type/],
    ['a bad pattern', { pattern: '(' }, /invalid pattern/],
    ['a dangling pointer', { $ref: '#/definitions/a' }, /does not exist/],
    ['a pointer to an inherited name', { $ref: '#/constructor' }, /does not exist/],
    ['a file', { $ref: 'file:///no-such-schema.json' }, /never fetched/],
    ['a long chain of references', chain(500, (next) => next), /chain of more than 100/],
    ['deep subschemas', `${'{"items":'.repeat(101)}{}${'}'.repeat(101)}`, /more than 100 levels/],
    ['deep JSON', `{"default":${'['.repeat(1e5)}${']'.repeat(1e5)}}`, /nesting depth/],
  ])('rejects %s', (_name, schema, message) => {
    expect(() => parse(schema)).toThrow(InvalidSchemaError)
    expect(() => parse(schema)).toThrow(message)
  })

  it('resolves imports by name, relative to $id, and in their own draft', () => {
    const schema = parse(
      {
        $id: 'https://shop.test/v1/order.json',
        properties: { a: { $ref: 'item.json' }, b: { $ref: 'types.json#/definitions/small' } },
      },
      {
        'types.json': {
          $schema: DRAFT_04,
          definitions: { small: { maximum: 5, exclusiveMaximum: true } },
        },
        'https://shop.test/v1/item.json': { items: { $ref: 'types.json#/definitions/small' } },
      },
    )
    expect(schema.encode({ a: [4], b: 4 }).toString()).toBe('{"a":[4],"b":4}')
    expect(() => schema.encode({ a: [5] })).toThrow('#/a/0 must be < 5')
  })

  it('does not copy a long $id for each anchor', () => {
    const anchors = Array.from({ length: 15_000 }, (_, at) => ({ $id: `#a${at}`, ...STRING }))
    const $defs = Object.fromEntries(anchors.entries())
    const schema = parse({ $id: `urn:${'a'.repeat(400_000)}`, $ref: '#a7', $defs })
    expect(() => schema.encode(1)).toThrow('must be string')
  })

  it('does not share an $id between schemas', () => {
    const $id = 'https://shop.test/id.json'
    expect(parse({ $id, type: 'string' }).encode('a').toString()).toBe('"a"')
    expect(parse({ $id, type: 'integer' }).encode(1).toString()).toBe('1')
    expect(() => parse({ $ref: $id })).toThrow(InvalidSchemaError)
  })
})

describe('encoding with a JSON Schema', () => {
  const tree = { type: 'object', properties: { next: { $ref: '#' }, n: { type: 'integer' } } }

  it.each<[unknown, string, string, string]>([
    [tree, '{"next":{"n":1.0}}', '{"next":{"n":"1"}}', '#/next/n must be integer'],
    [{ type: 'integer' }, '1e2', '9007199254740993.5', '# must be integer'],
    ['{"maximum":9223372036854775807}', '9223372036854775807', '9223372036854775808', '<='],
    ['{"items":{"enum":[9007199254740993]}}', '[9007199254740993]', '[9007199254740992]', '#/0'],
    [{ items: { oneOf: [] } }, '[]', '[1]', '#/0'],
    [{ items: { type: [] } }, '[]', '[1]', '#/0'],
    [{ items: { enum: [] } }, '[]', '[1]', '#/0'],
    [{ items: { $ref: '#/items' } }, '[]', '[1]', '$ref cycle'],
    [{ pattern: '(?x) a' }, '1', '"a"', 'not supported'],
    [{ $ref: DRAFT_04 }, '{"minimum":1}', '{"multipleOf":0}', '#/multipleOf'],
    [{ $ref: DRAFT_2020 }, '{"not":{"minimum":1}}', '{"not":{"minimum":""}}', '#/not/minimum'],
    [{ multipleOf: 0.01 }, '19.990', '19.991', 'multiple of 0.01'],
    [{ multipleOf: 2 }, '1e999999999', '1e-999999999', 'multiple of 2'],
    [{ uniqueItems: true }, '[{"valueOf":1},{}]', '[{"a":1,"b":0},{"b":-0,"a":1.0}]', 'duplicate'],
    [{ type: 'string', format: 'x', nullable: true, $async: true, id: 1 }, '"a"', 'null', 'string'],
    [{ additionalProperties: false }, '{}', '{"b":1}', 'found "b"'],
    [{ oneOf: [{ type: 'null' }, STRING] }, 'null', '1', 'must be string'],
    [{ required: ['constructor'] }, '{"constructor":1}', '{}', 'constructor'],
    [
      '{"properties":{"__proto__":{"type":"string"}},"additionalProperties":false}',
      '{"__proto__":"a"}',
      '{"__proto__":{}}',
      '#/__proto__ must be string',
    ],
    [{ dependencies: { a: ['b'], c: { required: ['d'] } } }, '{"a":1,"b":1}', '{"c":1}', "'d'"],
    [{ items: [STRING], additionalItems: false }, '["a"]', '["a",1]', 'more than 1 items'],
    [
      { $ref: '#a', type: 'null', definitions: { a: { $id: '#a', ...STRING } } },
      '"a"',
      '1',
      'string',
    ],
    [{ $schema: DRAFT_04, const: 1, minimum: 1, exclusiveMinimum: true }, '2', '1', '> 1'],
    [
      { $schema: DRAFT_06, contains: { const: 1 }, if: true, else: false },
      '[1]',
      '[2]',
      'must contain',
    ],
    [
      { $schema: DRAFT_2019, $ref: '#/$defs/a', unevaluatedProperties: false, $defs: { a: tree } },
      '{"n":1}',
      '{"x":1}',
      'found "x"',
    ],
    [
      { $schema: DRAFT_2019, $recursiveAnchor: true, type: 'array', items: { $recursiveRef: '#' } },
      '[[]]',
      '[[1]]',
      '#/0/0',
    ],
    [
      { $schema: DRAFT_2020, $dynamicAnchor: 'a', type: 'array', items: { $dynamicRef: '#a' } },
      '[[]]',
      '[1]',
      '#/0',
    ],
    [{ $schema: DRAFT_2020, prefixItems: [true], items: STRING }, '[1,"a"]', '[1,2]', '#/1'],
    [{ $schema: DRAFT_2020, items: false }, '[]', '[1]', '#/0'],
    [{ pattern: '^(a+)+$' }, '"aa"', `"${'a'.repeat(60)}!"`, 'must match pattern'],
  ])('validates against %j', (text, valid, invalid, message) => {
    const schema = parse(text)
    expect(schema.encodeJson(valid).toString()).toBe(valid)
    expect(() => schema.encodeJson(invalid)).toThrow(InvalidDataError)
    expect(() => schema.encodeJson(invalid)).toThrow(message)
    expect(schema.decodeJson(Buffer.from(` ${invalid}\n`))).toBe(invalid)
  })

  it('keeps large integers exact, and __proto__ as data', () => {
    const schema = parse(tree)
    const value = { n: 2n ** 63n - 1n, ['__proto__']: { a: 1 } }
    const payload = schema.encode({ ...value, left: undefined })
    expect(payload.toString()).toBe('{"n":9223372036854775807,"__proto__":{"a":1}}')
    expect(Object.entries(schema.decode(payload) as object)).toEqual(Object.entries(value))
  })

  it('rejects values and payloads that are not JSON', () => {
    const schema = parse(true)
    const cyclic: unknown[] = []
    cyclic.push(cyclic)
    expect(() => schema.encode({ a: [NaN] })).toThrow('at #/a/0, found NaN')
    expect(() => schema.encode(new Set())).toThrow(InvalidDataError)
    expect(() => schema.encode(cyclic)).toThrow(/500 levels/)
    expect(() => schema.decode(Buffer.from('{"a":1} x'))).toThrow(InvalidDataError)
  })

  it('stops a validation that takes exponential time', () => {
    const doubling = parse(chain(40, (next) => ({ allOf: [next, next] })))
    expect(() => doubling.encode('a')).toThrow(/cannot be validated: it takes more than/)
    const failing = parse(chain(40, (next) => ({ anyOf: [next, next] })))
    expect(() => failing.encode(Array.from({ length: 100 }, () => 1))).toThrow(
      /cannot be validated/,
    )
    const backtracking = parse({ patternProperties: { '^(a*)*\\1b$': STRING } })
    expect(() => backtracking.encode({ ['a'.repeat(60)]: 1 })).toThrow(/cannot be validated/)
  })

  it('validates against hundreds of linked definitions', () => {
    const schema = parse(chain(500, (next) => ({ type: 'object', properties: { a: next } })))
    expect(() => schema.encode({ a: { a: 1 } })).toThrow('#/a/a must be object')
  })

  it('validates an object with thousands of properties', () => {
    const properties = Object.fromEntries(Array.from({ length: 2000 }, (_, at) => [at, STRING]))
    expect(() => parse({ properties }).encode({ 1999: 1 })).toThrow('#/1999 must be string')
  })
})
