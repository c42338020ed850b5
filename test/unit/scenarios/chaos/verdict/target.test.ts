import { expect, it } from 'vitest'
import type { Comparison } from '../../../../../scenarios/chaos/index.ts'
import {
  findIds,
  OutputTarget,
  type TargetOptions,
} from '../../../../../scenarios/chaos/verdict/target.ts'
import { IN, item } from '../relay-history.ts'

const firstId = 20_000_001
const ID = `${firstId}`
const target = (options: TargetOptions, comparison: Partial<Comparison> = {}) =>
  new OutputTarget({ output: 'out', guarantee: 'at-least-once', ...comparison }, options)
/** Its key is 7. */
const record = (value: string) => ({
  ...item(IN, 0, 7),
  bytes: Buffer.from(value),
  headers: { trace: 't' },
})

it("finds only the run's own IDs", () => {
  expect(findIds(record(`${firstId - 1} ${ID} 9000000000`), firstId)).toEqual([ID])
})

it.each<[TargetOptions, boolean]>([
  [{ firstId }, false],
  [{ firstId, assigned: new Map() }, true],
  [{ firstId: firstId + 1, assigned: new Map() }, false],
  [{ assigned: new Map([['a', 'b']]) }, true],
  [{ earlierIds: [firstId] }, true],
])('with %o, an ID may have been rejected or be from an earlier run: %s', (options, expected) => {
  expect(target(options).wasOffered(record(ID))).toBe(expected)
})

it.each<[TargetOptions, Partial<Comparison>, string[]]>([
  [{ firstId, needsWholeWords: true }, {}, [ID]],
  [{ firstId, needsWholeWords: true, assigned: new Map([['7', 'a']]) }, {}, ['a']],
  [{ firstId }, { match: 'key' }, ['7']],
  [{ firstId }, { match: 'value' }, []],
  [{}, {}, ['7']],
])('with %o and %j, a serialized record has the IDs %j', (options, comparison, ids) => {
  expect(target(options, comparison).sentIds(record(`\0a${ID}`))).toEqual(ids)
})

it('reads the ID in a value that has no schema', () => {
  expect(target({}, { match: 'json:id' }).sentIds(record('{"id":"a"}'))).toEqual(['a'])
})

it("identifies a workload's input and a sink's rows by their keys, whatever the match", () => {
  const comparison = { guarantee: 'at-least-once', match: 'header:trace' } as const
  const idsIn = (sink: object) =>
    new OutputTarget({ ...comparison, sink: sink as never }).outputIds(record(''))

  expect(target({}, comparison).inputId({ ...record(''), partition: -1 })).toBe('7')
  expect(target({}, comparison).outputIds(record(''))).toEqual(['t'])
  expect(idsIn(() => [])).toEqual(['7'])
  expect(idsIn({ http: 'API' })).toEqual(['t'])
})

it('takes the topics and the IDs from a tracker', () => {
  const tracked = target({ tracker: { topics: ['rows'], idsOf: () => ['a'], placesOf: () => [] } })

  expect(['out', 'rows', 'audit'].filter((topic) => tracked.isPrimary(topic))).toEqual([
    'out',
    'rows',
  ])
  expect(tracked.inputId(record(''))).toBe('a')
  expect(tracked.outputIds(record(''))).toEqual(['a'])
})

it('takes a topic for new only if a baseline did not have it', () => {
  const learned = target({ model: { topics: ['large'], sideTopics: ['audit'] } as never })

  expect(['out', 'large', 'audit', 'retries'].filter((topic) => learned.isNew(topic))).toEqual([
    'retries',
  ])
  expect(target({}).isNew('retries')).toBe(false)
})
