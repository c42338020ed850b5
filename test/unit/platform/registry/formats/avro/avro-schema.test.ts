import { describe, expect, it } from 'vitest'
import { parseAvroSchema } from '../../../../../../platform/registry/formats/avro/avro-schema.ts'
import { InvalidSchemaError } from '../../../../../../platform/registry/formats/schema-format.ts'
import { avro, doubling, LINKED_LIST, record } from './avro-samples.ts'
import { LONG } from '../../../../../support/tiers/long-tests.ts'

const color = (symbols: string[], more = {}): object => ({
  type: 'enum',
  name: 'C',
  symbols,
  ...more,
})

describe('Avro schema text', () => {
  it('is printed like Java, with exact defaults', () => {
    const schema = parseAvroSchema(
      `{ /* "a" */ "fields": [\r\n{"default": 9223372036854775807, "type": {"type": "long"}, "name": "n"}, // b\r\n
       {"name": "d", "type": "double", "default": 1e10, "doc": "http://x"}], "z": 1, "name": "a.b.R", "type": "record" } `,
    )
    expect(schema.name).toBe('a.b.R')
    expect(schema.canonicalText).toBe(
      '{"type":"record","name":"R","namespace":"a.b","fields":[{"name":"n","type":"long","default":9223372036854775807},' +
        '{"name":"d","type":"double","doc":"http://x","default":1.0E10}],"z":1}',
    )
    expect(schema.decode(schema.encode({}))).toEqual({ n: 2n ** 63n - 1n, d: 1e10 })
  })

  it('is normalized by sorting properties and aliases', () => {
    const decimal = { type: 'bytes', a: 1, scale: 2, precision: 4, logicalType: 'decimal' }
    const fields = record('R', ['p', decimal], ['d', 'double', { default: 1, aliases: ['y', 'x'] }])
    const text = avro({ z: { b: 1, a: 2 }, k: 0, doc: '', ...fields }).normalizedText()
    expect(text).toBe(
      '{"type":"record","name":"R","fields":[{"name":"p","type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":2,"a":1}},' +
        '{"name":"d","type":"double","default":1.0,"aliases":["x","y"]}],"k":0,"z":{"a":2,"b":1}}',
    )
    expect(parseAvroSchema(text).normalizedText()).toBe(text)
  })

  it('refers to imported types by name, even if two imports define the same type', () => {
    const imports = ['A', 'B'].map((name) => ({
      name,
      text: JSON.stringify(record(name, ['c', color(['RED'])])),
    }))
    const schema = avro(['A', 'B'], { imports })
    expect(schema.canonicalText).toBe('["A","B"]')
    expect(schema.decodeJson(schema.encode({ B: { c: 'RED' } }))).toBe('{"B":{"c":"RED"}}')
    const inlined = avro(record('R', ['c', 'C']), { imports }).canonicalText
    expect(parseAvroSchema(inlined, { imports }).canonicalText).toBe(inlined)
  })

  it('moves a definition to its first use', () => {
    expect(avro(record('R', ['a', 'C'], ['b', color(['X'])])).canonicalText).toBe(
      JSON.stringify(record('R', ['a', color(['X'])], ['b', 'C'])),
    )
  })

  it('may have any namespace if it is stored, and never runs it as code', () => {
    for (const namespace of ['my-db.1st', "a'];throw 1;//", '__hex0061', 'a..b']) {
      const inner = { ...color(['A']), namespace }
      const schema = avro({
        ...record('R', ['a', color(['A'])], ['b', inner], ['c', 'C']),
        namespace,
      })
      expect(schema.name).toBe(`${namespace}.R`)
      expect(schema.decode(schema.encode({ a: 'A', b: 'A', c: 'A' }))).toMatchObject({ c: 'A' })
      expect(parseAvroSchema(schema.canonicalText).canonicalText).toBe(schema.canonicalText)
    }
  })

  it('may have any name if it is stored, and never runs it as code', () => {
    for (const name of ['größe', 'a-b', 'a"];throw 1;//']) {
      const type = color([name], { name, default: name })
      const stored = avro(record('R', [name, type], ['again', name])).canonicalText
      const [schema, value] = [parseAvroSchema(stored), { [name]: name, again: name }]
      expect(schema.decode(schema.encode(value))).toEqual(value)
      expect(() => parseAvroSchema(stored, { isNew: true })).toThrow(InvalidSchemaError)
    }
  })

  it('may have a record that always contains itself, which has no value', () => {
    const schema = avro(record('R', ['a', 'R']), { isNew: true })
    expect(() => schema.decode(Buffer.alloc(0))).toThrow('nested more than 500')
  })

  it('may use names that are special in JavaScript or in avsc', () => {
    const symbols = color(['toString', '__proto__', 'null', '__hex0061'], { default: 'toString' })
    const union = [record('constructor'), record('a.string'), 'string']
    const json = record('R', ['__proto__', symbols], ['name', union], ['again', 'a.string'])
    expect(JSON.parse(avro(json, { isNew: true }).canonicalText)).toMatchObject({
      fields: [
        { name: '__proto__', type: symbols },
        { type: [{ name: 'constructor' }, { name: 'string', namespace: 'a' }, 'string'] },
        { type: 'a.string' },
      ],
    })
  })

  it('has its defaults validated only if it is new', () => {
    const json = record('R', ['a', 'int', { default: 'one' }])
    expect(() => avro(json, { isNew: true })).toThrow('Invalid default for field a of R')
    expect(() => avro(json).encode({})).toThrow('at a: expected int, found a string')
    expect(avro(record('R', ['a', ['null', 'int'], { default: 1 }]), { isNew: true }).name).toBe(
      'R',
    )
  })

  const nested = (depth: number): string =>
    `${'{"type":"array","items":'.repeat(depth)}"int"${'}'.repeat(depth)}`
  const chain = Array.from({ length: 5000 }, (_, n) =>
    record(`R${n}`, ['a', ['null', `R${n + 1}`]]),
  )

  it.each([
    ['not valid JSON', '{"type"'],
    ['Undefined type "constructor"', '"constructor"'],
    ['found null', 'null'],
    ['"items" is missing', { type: 'array' }],
    ['Invalid field name', record('R', ['a;throw 1', 'int'])],
    ['Invalid namespace part', record('a-b.R')],
    ['Invalid namespace part or name', record('R(){};throw 1;function f')],
    ['Invalid symbol "a-b"', color(['a-b'])],
    ['to be a string, found null', { ...color([]), symbols: [null] }],
    ['Undefined type "constructor"', { type: 'constructor' }],
    ['the name of a type, found ["int"]', { type: ['int'] }],
    ['found nothing', { ...record('R'), fields: [{ name: 'a' }] }],
    ['ascending, descending or ignore', record('R', ['a', 'int', { order: 'up' }])],
    ['within its own definition', record('R', ['a', ['null', record('R')]])],
    ['named types', Array.from({ length: 2501 }, (_, n) => color(['A'], { name: `E${n}` }))],
    ['Duplicate field', record('R', ['a', 'int'], ['a', 'int'])],
    ['Duplicate type in a union', ['int', 'int']],
    ['another union', [['int']]],
    ['Duplicate enum symbol', color(['A', 'A'])],
    ['one of its symbols', color(['A'], { default: 'B' })],
    ['non-negative int', '{"type":"fixed","name":"F","size":1.5}'],
    ['two different definitions', record('R', ['a', color(['A'])], ['b', color(['B'])])],
    ['defaults are cyclic', record('R', ['a', ['null', 'R'], { default: {} }])],
    ['too complex to validate', doubling(40, 'null', { default: {} })],
    ['nested more than 100 levels deep', nested(101)],
    ['nested more than 100 levels deep', chain],
    ['nesting depth', nested(30_000)],
  ])('is rejected with "%s"', (message, json) => {
    const parse = (): unknown =>
      parseAvroSchema(typeof json === 'string' ? json : JSON.stringify(json), { isNew: true })
    expect(parse).toThrow(InvalidSchemaError)
    expect(parse).toThrow(message)
  })
})

describe('Avro compatibility', () => {
  const fixed = (size: number): object => ({ type: 'fixed', name: 'F', size })
  const compare = (reader: unknown, writer: unknown) =>
    avro(reader).findIncompatibilities(avro(writer), { reader: 'old' })

  it.each([
    ['double', 'long'],
    [['null', 'long'], 'int'],
    ['int', []],
    [color(['A'], { default: 'A' }), color(['A', 'B'])],
    [
      { ...record('New', ['b', 'int', { aliases: ['a'] }]), aliases: ['R'] },
      record('R', ['a', 'int']),
    ],
    [LINKED_LIST, LINKED_LIST],
    [doubling(40, 'long'), doubling(40, 'int')],
  ])('accepts pair %#', (reader, writer) => {
    expect(compare(reader, writer)).toEqual([])
  })

  it.each([
    ['TYPE_MISMATCH', '/fields/0/type', record('R', ['a', 'int']), record('R', ['a', 'long'])],
    ['NAME_MISMATCH', '/name', record('R'), record('S')],
    ['MISSING_ENUM_SYMBOLS', '/symbols', color(['A']), color(['B'])],
    ['MISSING_UNION_BRANCH', '/1', ['int'], ['int', 'null']],
    ['READER_FIELD_MISSING_DEFAULT_VALUE', '/fields/0', record('R', ['a', 'int']), record('R')],
    ['FIXED_SIZE_MISMATCH', '/size', fixed(1), fixed(2)],
  ])('reports %s at %s', (errorType, path, reader, writer) => {
    const description: unknown = expect.stringContaining(`path '${path}'`)
    expect(compare(reader, writer)).toMatchObject([{ errorType, description }])
  })

  it('names the reader as requested', () => {
    expect(compare('int', 'long')[0]?.description).toMatch(/in the old schema .* the new schema$/)
  })

  it('handles a union of 1,000 records', LONG, () => {
    const events = Array.from({ length: 1000 }, (_, n) => record(`E${n}`, ['id', 'long']))
    expect(compare(events, events)).toEqual([])
  })

  it('rejects a pair with exponentially many differences', () => {
    expect(() => compare(doubling(40, 'int'), doubling(40, 'long'))).toThrow(InvalidSchemaError)
  })
})
