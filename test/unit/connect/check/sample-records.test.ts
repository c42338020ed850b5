import { expect, it } from 'vitest'
import {
  isChangeEvent,
  parseSamples,
  toData,
  toDocumentKey,
} from '../../../../connect/check/sample-records.ts'
import { parseExactJson, type Json } from '../../../../src/base/exact-json.ts'
import { sampleOf } from './rule-inputs.ts'

it.each([
  ['{"value":1,"topic":1}', 'must be a string'],
  ['{"value":1,"partition":"0"}', 'must be an integer'],
  ['{"value":1,"key":1,"currency":"EUR"}', 'no field "currency"'],
])('rejects the sample %s', (text, message) => {
  expect(() => parseSamples(text)).toThrow(message)
})

it('limits the number and the depth of samples', () => {
  const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth)

  expect(parseSamples(`[${'1,'.repeat(99)}1]`)).toHaveLength(100)
  expect(() => parseSamples(`[${'1,'.repeat(100)}1]`)).toThrow('found 101')
  expect(() => parseSamples(nested(5000))).toThrow(/^sample record: /)
  expect(() => toData(JSON.parse(nested(70)), 'a')).toThrow('levels deep')
})

it.each<[string, object]>([
  ['null', { value: null }],
  ['{"key":1}', { key: null, value: { key: 1 } }],
  ['{"value":1,"currency":"EUR"}', { value: { value: 1, currency: 'EUR' } }],
  ['{"value":1,"partition":2}', { value: 1, partition: 2 }],
])('reads %s as %j', (text, expected) => {
  expect(parseSamples(text)).toMatchObject([expected])
})

it.each<[Json, boolean]>([
  [{ op: 'd', before: {} }, true],
  [{ op: 'c', after: {} }, true],
  [{ op: 'c' }, false],
  [{ after: {} }, false],
  [null, false],
])('takes %j for a change event: %s', (json, expected) => {
  expect(isChangeEvent(json)).toBe(expected)
})

it('gives both states of a change event one schema', () => {
  expect(toData({ op: 'c', after: { a: 1 } }, 't').schema?.field('before')?.schema.name).toBe(
    't.Value',
  )
  expect(toData({ op: 'd', before: { a: 1 } }, 't').schema?.field('after')?.schema.name).toBe(
    't.Value',
  )
})

it('infers one type for the items of an array', () => {
  const typeOf = (text: string) => toData(parseExactJson(text, true), 'a').schema?.valueSchema.type

  expect(['[1,1.5]', '[true]', '[1,null]'].map(typeOf)).toEqual(['FLOAT64', 'BOOLEAN', 'INT64'])
  expect(() => typeOf('[1,"a"]')).toThrow('different types')
})

it.each<[Json, string]>([
  [{ id: 'a' }, 'a'],
  [{ id: 7 }, '7'],
  ['a', '"a"'],
])('turns the key %j into the document ID %s', (key, id) => {
  expect(toDocumentKey(sampleOf({ key }))).toEqual({ id })
})
