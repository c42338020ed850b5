import { describe, expect, it } from 'vitest'
import { parseJsonSchema } from '../../../../../../platform/registry/formats/json/json-schema.ts'
import { InvalidSchemaError } from '../../../../../../platform/registry/formats/schema-format.ts'
import { LONG } from '../../../../../support/tiers/long-tests.ts'

const [S, I, N] = [{ type: 'string' }, { type: 'integer' }, { type: 'number' }]
const MODERN = { $schema: 'https://json-schema.org/draft/2020-12/schema' }

const open = (properties: object, more = {}): object => ({ type: 'object', properties, ...more })
const closed = (properties: object, more = {}): object =>
  open(properties, { additionalProperties: false, ...more })
const parse = (schema: unknown) => parseJsonSchema(JSON.stringify(schema))

/** Returns `errorType path` for each incompatibility. */
function diff(writer: unknown, reader: unknown, isLenient = false): string {
  return parse(reader)
    .findIncompatibilities(parse(writer), { reader: 'new', isLenient })
    .map(({ errorType, description }) => `${errorType} ${/'(#.*)'/.exec(description)?.[1]}`)
    .join(', ')
}

describe('JSON Schema compatibility', () => {
  it.each<[wide: unknown, narrow: unknown, expected: string]>([
    [N, I, 'TYPE_NARROWED #/'],
    [{}, S, 'TYPE_CHANGED #/'],
    [S, false, 'TYPE_CHANGED #/'],
    [S, { ...S, maxLength: 3 }, 'MAX_LENGTH_ADDED #/maxLength'],
    [{ minLength: 1 }, { minLength: 2 }, 'MIN_LENGTH_INCREASED #/minLength'],
    [S, { ...S, pattern: 'a' }, 'PATTERN_ADDED #/pattern'],
    [
      { exclusiveMaximum: 9 },
      { exclusiveMaximum: 8 },
      'EXCLUSIVE_MAXIMUM_DECREASED #/exclusiveMaximum',
    ],
    [{ multipleOf: 0.1 }, { multipleOf: 0.3 }, 'MULTIPLE_OF_EXPANDED #/multipleOf'],
    [{ enum: ['a', { b: 1 }] }, { enum: [{ b: 1 }] }, 'ENUM_ARRAY_NARROWED #/enum'],
    [{ ...S, enum: ['a', 'b'] }, { ...S, enum: ['a'] }, 'COMBINED_TYPE_SUBSCHEMAS_CHANGED #/'],
    [{ type: ['string', 'null'] }, S, 'TYPE_CHANGED #/'],
    [{ oneOf: [S, I, { type: 'null' }] }, { oneOf: [I, S] }, 'SUM_TYPE_NARROWED #/'],
    [{ anyOf: [S, I] }, { oneOf: [S, I] }, 'COMBINED_TYPE_CHANGED #/'],
    [{ allOf: [S] }, { allOf: [S, { minLength: 1 }] }, 'PRODUCT_TYPE_EXTENDED #/'],
    [
      { anyOf: [N, I] },
      { anyOf: [I, { ...N, minimum: 0 }] },
      'COMBINED_TYPE_SUBSCHEMAS_CHANGED #/',
    ],
    [{ not: I }, { not: N }, 'NOT_TYPE_EXTENDED #/not'],
    [open({}), open({ a: S }), 'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/a'],
    [
      open({}),
      open({ constructor: S }, { required: ['constructor'] }),
      'REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/constructor',
    ],
    [closed({ a: S }), closed({}), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a'],
    [open({ a: S }), open({ a: S }, { required: ['a'] }), 'REQUIRED_ATTRIBUTE_ADDED #/required/a'],
    [open({}), closed({}), 'ADDITIONAL_PROPERTIES_REMOVED #/additionalProperties'],
    [
      open({}, { patternProperties: { '^n': N } }),
      open({ n1: I }, { patternProperties: { '^n': N } }),
      'TYPE_NARROWED #/properties/n1, PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/properties/n1',
    ],
    [
      { dependencies: { a: ['b'] } },
      { ...MODERN, dependentRequired: { a: ['b', 'c'] } },
      'DEPENDENCY_ARRAY_EXTENDED #/dependencies/a',
    ],
    [
      open({}, MODERN),
      open({}, { ...MODERN, unevaluatedProperties: S }),
      'UNEVALUATED_PROPERTIES_NARROWED #/unevaluatedProperties',
    ],
    [{ type: 'array' }, { items: S }, 'SCHEMA_ADDED #/items'],
    [{ items: S }, { items: S, uniqueItems: true }, 'UNIQUE_ITEMS_ADDED #/uniqueItems'],
    [
      { items: [S] },
      { ...MODERN, prefixItems: [S, I] },
      'ITEM_ADDED_TO_OPEN_CONTENT_MODEL #/items/1',
    ],
    [
      { items: [S, I], additionalItems: false },
      { ...MODERN, prefixItems: [S], items: false },
      'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL #/items/1',
    ],
    [
      open({ next: { $ref: '#' }, n: N }),
      open({ next: { $ref: '#' }, n: I }),
      'TYPE_NARROWED #/properties/n',
    ],
  ])('allows widening to %j but not narrowing to %j', (wide, narrow, expected) => {
    expect(diff(narrow, wide)).toBe('')
    expect(diff(wide, narrow)).toBe(expected)
  })

  it('accepts a new required property only with a default and a closed content model', () => {
    const required = { required: ['a'] }
    expect(diff(closed({}), closed({ a: { ...S, default: '' } }, required))).toBe('')
    expect(diff(closed({}), closed({ a: S }, required))).toMatch(
      /^REQUIRED_PROPERTY_ADDED_TO_UNOPEN/,
    )
    expect(diff(open({}), open({ a: { ...S, default: '' } }, required))).toMatch(/WITH_DEFAULT/)
  })

  it('allows adding and removing optional properties under LENIENT, also inside a union', () => {
    expect(diff({ oneOf: [S, open({})] }, { oneOf: [S, open({ a: S })] }, true)).toBe('')
    expect(diff(open({ a: S }), closed({}), true)).toBe('')
    expect(diff(open({}), open({ a: S }, { required: ['a'] }), true)).toMatch(/^REQUIRED/)
  })

  it('compares imports, and says which schema is the reader', () => {
    const withImport = (text: string) =>
      parseJsonSchema('{"items":{"$ref":"n"}}', { imports: [{ name: 'n', text }] })
    const reader = withImport('{"maximum":9007199254740992}')
    const writer = withImport('{"maximum":9007199254740993}')
    expect(reader.findIncompatibilities(writer, { reader: 'old' })).toEqual([
      {
        errorType: 'MAXIMUM_DECREASED',
        description:
          "The value at path '#/items/maximum' is smaller in the old schema than in the new schema",
      },
    ])
  })

  it('does not keep a result that assumed an incompatible recursive pair to be compatible', () => {
    const [a, b] = [{ $ref: '#/$defs/a' }, { $ref: '#/$defs/b' }]
    const defs = (n: object): object => ({ $defs: { a: open({ b, n }), b: open({ a }) } })
    const writer = open({ x: a, y: b }, defs(N))
    const reader = open({ x: { anyOf: [a, {}] }, y: b }, defs(I))
    expect(diff(writer, reader)).toBe('TYPE_NARROWED #/properties/y/properties/a/properties/n')
  })

  it('compares shared definitions once, and stops at the work limits', LONG, () => {
    const doubling = (count: number, leaf: object): object => {
      const levels = Array.from({ length: count }, (_, at) => {
        const next = { $ref: `#/$defs/${at + 1}` }
        return open({ a: next, b: next })
      })
      return { $ref: '#/$defs/0', $defs: Object.fromEntries([...levels, leaf].entries()) }
    }
    expect(diff(doubling(80, I), doubling(80, N))).toBe('')
    expect(diff(doubling(80, N), doubling(80, I)).split(', ')).toHaveLength(100)
    expect(() => diff(doubling(500, I), doubling(500, N))).toThrow(/400 levels/)
    const union = (from: number): object => ({
      oneOf: Array.from({ length: 1000 }, (_, at) => ({ const: from + at })),
    })
    expect(diff(union(0), union(0))).toBe('')
    expect(() => diff(union(0), union(1000))).toThrow(InvalidSchemaError)
  })

  it('counts all patterns against one work limit', () => {
    const patterns = Array.from({ length: 500 }, (_, at) => [`(x{300}){300}${at}`, S])
    const reader = open({}, { patternProperties: Object.fromEntries(patterns) })
    expect(() => diff(open({ a: S }), reader)).toThrow(/more than 300000 steps/)
  })

  it('does not hang on a catastrophic pattern', () => {
    const writer = open({ [`${'a'.repeat(60)}!`]: S })
    const reader = (pattern: string): object => open({}, { patternProperties: { [pattern]: S } })
    expect(diff(writer, reader('^(a+)+$'))).toMatch(/^PROPERTY_REMOVED_FROM_CLOSED/)
    expect(() => diff(writer, reader('^(a*)*\\1b$'))).toThrow(InvalidSchemaError)
  })
})
