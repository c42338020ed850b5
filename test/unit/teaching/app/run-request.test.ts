import { expect, it } from 'vitest'
import {
  formatRunRequest,
  parseRunRequest,
  type RunRequest,
} from '../../../../teaching/app/playground/run-request.ts'

const parse = (query: string) => parseRunRequest(new URLSearchParams(query))

it.each<[string, RunRequest]>([
  ['sandbox', { setup: { kind: 'sandbox' }, seed: 1 }],
  ['id=orders&scenario=isr&seed=0', { setup: { kind: 'scenario', name: 'isr' }, seed: 0 }],
  [
    'lesson=acks&set.acks=1&set.key=a%26b',
    { setup: { kind: 'lesson', name: 'acks', settings: { acks: '1', key: 'a&b' } }, seed: 1 },
  ],
  ['run=abc', { link: 'abc' }],
  ['run=abc&at=1200.001', { link: 'abc', atMs: 1200.001 }],
])('reads and writes %s', (query, request) => {
  expect(parse(query)).toEqual(request)
  expect(parseRunRequest(new URLSearchParams(formatRunRequest(request)))).toEqual(request)
})

it('finds no run in the link to a view', () => {
  expect([parse(''), parse('id=orders')]).toEqual([null, null])
})

it.each([
  ['leson=acks', 'Expected exactly one of the parameters run, lesson,'],
  ['lesson=acks&scenario=isr', 'Expected exactly one'],
  ['lesson=acks&lesson=keys', '"lesson" is given twice'],
  ['lesson=acks&at=5', '"at" cannot be combined with "lesson"'],
  ['run=abc&seed=2', '"seed" cannot be combined with "run"'],
  ['scenario=isr&set.acks=1', '"set.acks" cannot be combined with "scenario"'],
  ['sandbox=big', '"sandbox" takes no value'],
  ['sandbox&seed=', 'Expected "seed" to be an integer'],
  ['sandbox&seed=1e3', 'not "1e3"'],
  ['sandbox&seed=99999999999999999999', 'Expected "seed" to be an integer'],
  ['run=abc&at=-1', 'Expected "at" to be a time in milliseconds'],
])('rejects %s', (query, message) => {
  expect(() => parse(query)).toThrow(message)
})
