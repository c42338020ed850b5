// The expected results come from Apache Kafka 4.3.1's SchemaProjector.
import { describe, expect, it } from 'vitest'
import { Instant, timestampSchema } from '../../../../../connect/api/data/logical.ts'
import { project } from '../../../../../connect/api/data/projector.ts'
import {
  BOOLEAN_SCHEMA,
  BYTES_SCHEMA,
  FLOAT64_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
} from '../../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../../connect/api/data/struct.ts'
import type { Value } from '../../../../../connect/api/data/value.ts'

const OLD = structSchema({ a: INT32_SCHEMA }, { name: 'o' })

describe('project', () => {
  it.each<[string, Schema, Value, Schema, Value]>([
    ['numbers widen', INT32_SCHEMA, 5, FLOAT64_SCHEMA, 5],
    ['and may become optional', INT32_SCHEMA, 1, optionalSchema('INT64'), 1],
    [
      'null becomes the default of a required one',
      optionalSchema('INT32'),
      null,
      new Schema('INT32', { defaultValue: 4 }),
      4,
    ],
    [
      'null stays null in an optional one',
      optionalSchema('INT32'),
      null,
      new Schema('INT32', { optional: true, defaultValue: 4 }),
      null,
    ],
    [
      'items of lists',
      new Schema('ARRAY', { valueSchema: INT32_SCHEMA }),
      [1],
      new Schema('ARRAY', { valueSchema: INT64_SCHEMA }),
      [1],
    ],
  ])('%s', (_, source, value, target, expected) => {
    expect(project(source, value, target)).toEqual(expected)
  })

  it('fills new struct fields with their default or null', () => {
    const target = structSchema(
      {
        a: INT64_SCHEMA,
        b: optionalSchema('STRING'),
        c: new Schema('STRING', { defaultValue: 'cc' }),
      },
      { name: 'o' },
    )
    const result = project(OLD, new Struct(OLD, { a: 1 }), target)
    expect(result).toEqual(new Struct(target, { a: 1, c: 'cc' }))
  })

  it.each<[Schema, Value, Schema, string]>([
    [INT64_SCHEMA, 5, INT32_SCHEMA, 'source type: INT64 and target type: INT32'],
    [STRING_SCHEMA, 'a', BYTES_SCHEMA, 'source type: STRING and target type: BYTES'],
    [BOOLEAN_SCHEMA, true, optionalSchema('INT64'), 'source type: BOOLEAN and target type: INT64'],
    [optionalSchema('INT32'), null, INT32_SCHEMA, 'Writer schema is optional, however,'],
    [
      timestampSchema(),
      new Instant(1),
      INT64_SCHEMA,
      'source name: org.apache.kafka.connect.data.Timestamp and target name: null',
    ],
    [
      new Schema('INT32', { parameters: { a: 'b' } }),
      1,
      INT64_SCHEMA,
      'source parameters: {a=b} and target parameters: null',
    ],
    [
      OLD,
      new Struct(OLD, { a: 1 }),
      structSchema({ a: INT32_SCHEMA, b: STRING_SCHEMA }, { name: 'o' }),
      'Required field `b` is missing from source schema: Schema{o:STRUCT}',
    ],
  ])('%#: it is rejected', (source, value, target, message) => {
    expect(() => project(source, value, target)).toThrow(message)
  })
})
