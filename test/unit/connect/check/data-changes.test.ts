import { expect, it } from 'vitest'
import { Struct } from '../../../../connect/api/data/struct.ts'
import type { Value } from '../../../../connect/api/data/value.ts'
import { checkDecimals, checkNulls } from '../../../../connect/check/data-changes.ts'
import type { Settings } from './check-files.ts'
import { harmsOf, sourceOf, structOf } from './rule-inputs.ts'

const SOURCE = sourceOf()
const CONVERTER = SOURCE.converters['value.converter']
const DEFAULTED = { type: 'int32', optional: true, default: 5 }
const NULL = structOf(DEFAULTED, null)
const REQUIRED = structOf({ ...DEFAULTED, optional: false }, 1) as Struct

it.each<[string, boolean, Value, Value?]>([
  ['a null with a default', true, NULL],
  ['such a null in an array', true, [NULL]],
  ['a value', false, structOf(DEFAULTED, 1)],
  ['a required field that is unset', false, new Struct(REQUIRED.schema)],
  ["Debezium's metadata", false, structOf(DEFAULTED, null, 'io.debezium.Source')],
  ['a null that a transform replaces', true, NULL, structOf(DEFAULTED, 5)],
  ['a null that it keeps', false, NULL, NULL],
  ['a field that it removes', false, NULL, 'a'],
])('warns of %s: %s', (_, warns, before, after) => {
  expect(harmsOf(SOURCE, (task) => checkNulls(task, CONVERTER, before, after))).toEqual(
    warns ? ['doubtful'] : [],
  )
})

it.each<[string, Settings, string[]]>([
  ['"BNI="', {}, ['doubtful']],
  ['12.34', {}, []],
  ['"BNI="', { 'decimal.format': 'BASE64' }, []],
])('reports a decimal that is written as %s with %j as %j', (text, settings, expected) => {
  const name = 'org.apache.kafka.connect.data.Decimal'
  const row = structOf({ type: 'bytes', name, parameters: { scale: '2' } }, 'BNI=')
  expect(
    harmsOf(SOURCE, (task) => checkDecimals(task, { ...CONVERTER, settings }, row, [{ text }])),
  ).toEqual(expected)
})
