import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { compileWordFilter } from '../../../../fixture/dashboard/records/batch-filter.ts'
import { membersOf } from '../../../../dashboard/model/json-outline.ts'
import { compileSearch } from '../../../../dashboard/model/record-search.ts'
import { restoreLineBreaks } from '../../../../dashboard/app/views/records/draft.ts'

it('outlines JSON without changing numbers or dropping repeated names', () => {
  expect(membersOf(String.raw` {"a" : 12345678901234567890, "a":[1.0,{}], "\\":"\",}"}`)).toEqual([
    { name: '"a"', text: '12345678901234567890', start: 8 },
    { name: '"a"', text: '[1.0,{}]', start: 34 },
    { name: String.raw`"\\"`, text: String.raw`"\",}"`, start: 49 },
  ])
  expect(membersOf('['.repeat(100_000) + ']'.repeat(100_000))).toHaveLength(1)
})

it('finds the items of any array', async () => {
  await fc.assert(
    fc.property(fc.array(fc.json()), (items) => {
      expect(membersOf(`[ ${items.join(' ,\n')}]`).map(({ text }) => text)).toEqual(items)
    }),
  )
})

it('finds any text in itself and in its JSON encoding', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.string({ unit: 'binary' }), fc.json()), (text) => {
      expect(text).toMatch(compileSearch(text))
      expect(JSON.stringify(text)).toMatch(compileSearch(text))
    }),
  )
})

it.each([
  ['ZÜRICH', 'zürich'],
  ['zürich😀', String.raw`Z\u00fcrich\ud83d\ude00`],
  ['москва', 'Москва'],
  ['ΟΔΟΣ', 'οδος'],
  ['"id": 5', '"id":5'],
])('lets a search for %s read a batch with %s', (search, data) => {
  expect(data).toMatch(compileSearch(search))
  expect(Buffer.from(data).toString('latin1')).toMatch(compileWordFilter(search))
  expect('other').not.toMatch(compileWordFilter(search))
})

it.each([
  ['a\nb\nc', 'a\r\nb', 'a\r\nb\r\nc'],
  ['a\nb\nc', 'a\rb\nc', 'a\rb\nc'],
  ['a\nb\nc', 'a\nb', 'a\nb\nc'],
])('restores the line breaks of %j from %j', (text, original, restored) => {
  expect(restoreLineBreaks(text, original)).toBe(restored)
})
