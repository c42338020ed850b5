import { describe, expect, expectTypeOf, it } from 'vitest'
import type { LessonEnvironment } from '../../../../teaching/lessons/api/environment.ts'
import { prepareLesson } from '../../../../teaching/lessons/api/lesson.ts'
import {
  defineLesson,
  type Configs,
  type Lesson,
  type Round,
} from '../../../../teaching/lessons/index.ts'

const ROUND: Round = {
  context: 'Context',
  question: 'Question',
  choices: ['a', 'b'],
  action: 'Act',
  explanation: 'Explanation',
  act: async () => ({ answer: 'a', facts: [] }),
}
const LESSON: Lesson = {
  name: 'mine',
  title: 'Mine',
  summary: 'A lesson',
  settings: { producer: { acks: ['all', '1'], retries: '0' } },
  prepare: async () => [ROUND],
}
/** These lessons do not use their environment. */
const ENV = {} as LessonEnvironment

const prepare = (rounds: unknown, changes?: Configs) =>
  prepareLesson({ ...LESSON, prepare: async () => rounds as Round[] }, ENV, changes)

describe('defineLesson', () => {
  it.each<[object, string]>([
    [{ name: 'My Lesson' }, 'The name of a lesson must be a lowercase letter and up to 39 more'],
    [{ titel: 'x' }, 'A lesson has the unknown field "titel" (did you mean "title"?)'],
    [{ title: ' ' }, 'Lesson "mine": title must be a string of 1 to 80 characters, not " "'],
    [{ summary: 'x'.repeat(201) }, 'not a string of 201 characters'],
    [{ prepare: [] }, 'Lesson "mine": prepare must be a function, not an array of length 0'],
    [{ cluster: { controllers: 2 } }, 'cluster.controllers must be 1 or 3, not 2'],
    [{ cluster: { connectWorkers: 1 } }, 'cluster.connectWorkers must be 0 or 2, not 1'],
    [{ cluster: { brokers: 5 } }, 'cluster has the unknown field "brokers"'],
    [{ settings: { acks: ['all', '1'] } }, 'settings.acks must be an object, not an array'],
    [{ settings: { p: { retries: 0 } } }, 'settings.p.retries must be a string'],
    [{ settings: { p: { acks: ['1'] } } }, 'settings.p.acks must be an array of 2 to 8 strings'],
    [{ settings: { p: { acks: ['1', '1'] } } }, 'settings.p.acks lists "1" twice'],
    [{ settings: { 'a.b': { c: '1' }, a: { 'b.c': '1' } } }, 'settings has a.b.c twice'],
  ])('rejects %j', (change, message) => {
    expect(() => defineLesson({ ...LESSON, ...change })).toThrow(message)
  })

  it('passes the selected values to prepare, with their types', async () => {
    const seen: unknown[] = []
    const lesson = defineLesson({
      ...LESSON,
      settings: { producer: { acks: ['all', '1'], retries: '0' } },
      async prepare(_, settings) {
        expectTypeOf(settings.producer.acks).toEqualTypeOf<'all' | '1'>()
        seen.push(settings)
        return [ROUND]
      },
    })
    const [round] = await prepareLesson(lesson, ENV)
    await prepareLesson(lesson, ENV, { 'producer.acks': '1' })
    expect(seen).toEqual([
      { producer: { acks: 'all', retries: '0' } },
      { producer: { acks: '1', retries: '0' } },
    ])
    expect(round?.view).toEqual(['flow'])
  })
})

describe('prepareLesson', () => {
  it.each<[Configs, string]>([
    [{ 'producer.ack': '1' }, 'no setting "producer.ack" (did you mean "producer.acks"?)'],
    [{ 'producer.acks': '0' }, 'Setting producer.acks must be all or 1, not "0"'],
    [{ 'producer.retries': '1' }, 'Setting producer.retries must be 0, not "1"'],
  ])('rejects the change %j', async (changes, message) => {
    await expect(prepare([ROUND], changes)).rejects.toThrow(message)
  })

  it.each<[unknown, string]>([
    [undefined, 'the result of prepare must be an array of 1 to 20 rounds, not undefined'],
    [[ROUND, { ...ROUND, question: undefined }], 'Lesson "mine", round 2: question must be'],
    [[{ ...ROUND, choices: ['a', 2] }], 'round 1: choices[1] must be a string'],
    [[{ ...ROUND, answer: 'a' }], 'round 1 has the unknown field "answer"'],
    [[{ ...ROUND, view: 'flow' }], "view must be an array such as ['flow', 'orders']"],
    [[{ ...ROUND, resultView: ['flows'] }], 'resultView[0] must be one of flow, cluster'],
    [[{ ...ROUND, code: 'send()' }], 'round 1: code must be an object, not "send()"'],
    [[{ ...ROUND, code: { pyton: 'x' } }], 'unknown field "pyton" (did you mean "python"?)'],
    [[{ ...ROUND, code: { java: ['x'] } }], 'code.java must be a string of 1 to 2000 characters'],
    [[{ ...ROUND, code: { java: { lines: 'x' } } }], 'code.java.program must be a string'],
    [[{ ...ROUND, act: undefined }], 'round 1: act must be a function'],
  ])('rejects invalid rounds (%#)', async (rounds, message) => {
    await expect(prepare(rounds)).rejects.toThrow(message)
  })

  it.each<[unknown, string]>([
    ['a', 'the result of act must be an object, not "a"'],
    [{ answer: 3, facts: [] }, 'round 1: answer must be a string'],
    [{ answer: 'a' }, 'facts must be an array of at most 50 strings, not undefined'],
    [{ answer: 'a', facts: [{}] }, 'facts[0] must be a string'],
  ])('rejects the observation %j', async (observation, message) => {
    const [round] = await prepare([{ ...ROUND, act: async () => observation }])
    await expect(round?.act()).rejects.toThrow(message)
  })
})
