import { afterEach, describe, expect, it, vi } from 'vitest'
import { LESSON_PROPERTIES } from '../../../../teaching/lessons/api/host.ts'
import { LessonClient } from '../../../../teaching/lessons/api/lesson-client.ts'
import { listSettings } from '../../../../teaching/lessons/api/settings.ts'
import { findLesson, isPortable, LESSONS } from '../../../../teaching/lessons/catalogue.ts'
import type { Configs, Lesson } from '../../../../teaching/lessons/index.ts'
import { ConnectWorkers } from '../../../../teaching/playground/connect-workers.ts'
import { Admin } from '../../../../src/client/index.ts'
import { DEFAULTS, EXPECTED_ANSWERS } from '../../../support/lessons/expected-answers.ts'
import { EXPECTED_INCIDENTS } from '../../../support/lessons/expected-incidents.ts'
import { playLesson } from '../../../support/lessons/play-lesson.ts'
import { listEarlyTerms } from '../../../support/lessons/untaught-terms.ts'
import { itSampled, LONG } from '../../../support/tiers/long-tests.ts'

const PORTABLE = LESSONS.filter(isPortable)

/** The default settings, and each single change. */
function variantsOf({ settings = {} }: Lesson): (readonly [string, Configs])[] {
  const changes = listSettings(settings).flatMap(({ id, choices }) =>
    choices.slice(1).map((value) => [`${id}=${value}`, { [id]: value }] as const),
  )
  return [[DEFAULTS, {}], ...changes]
}

/** Returns a function that lists each `name=value` given to a client, topic or connector so far. */
function watchConfigs(): () => readonly string[] {
  const kinds = ['producer', 'consumer', 'shareConsumer', 'admin'] as const
  const clients = kinds.map((kind) => vi.spyOn(LessonClient.prototype, kind))
  const topics = vi.spyOn(Admin.prototype, 'createTopics')
  const connectors = vi.spyOn(ConnectWorkers.prototype, 'put')
  return () =>
    [
      LESSON_PROPERTIES,
      ...clients.flatMap(({ mock }) => mock.calls.map(([configs]) => configs)),
      ...topics.mock.calls.flatMap(([created]) => created.map(({ configs }) => configs)),
      ...connectors.mock.calls.map(([, configs]) => configs),
    ].flatMap((configs = {}) => Object.entries(configs).map((entry) => entry.join('=')))
}

afterEach(() => void vi.restoreAllMocks())

describe.each(PORTABLE)('lesson $name', (lesson) => {
  const variants = variantsOf(lesson)

  it('lets the student change a setting, and has expected answers for each value', () => {
    expect(variants.length).toBeGreaterThan(1)
    const covered = Object.keys(EXPECTED_ANSWERS[lesson.name] ?? {})
    expect(covered.toSorted()).toEqual(variants.map(([name]) => name).toSorted())
  })

  itSampled(variants)('uses its settings and gives the answers of %s', async (variant, changes) => {
    const usedConfigs = watchConfigs()
    const { rounds, incidents } = await playLesson(lesson, { changes })
    expect(incidents).toEqual(EXPECTED_INCIDENTS[lesson.name]?.[variant] ?? [])
    expect(rounds.map(({ answer }) => answer)).toEqual(EXPECTED_ANSWERS[lesson.name]?.[variant])
    for (const { answer, choices } of rounds) expect(choices).toContain(answer)
    expect(listEarlyTerms(lesson.name, rounds)).toEqual([])

    const shown = listSettings(lesson.settings ?? {}, changes)
    for (const { name, value } of shown) expect(usedConfigs()).toContain(`${name}=${value}`)
  })
})

it('has unique lesson names, and suggests one for a misspelled name', () => {
  expect(new Set(LESSONS.map(({ name }) => name)).size).toBe(LESSONS.length)
  expect(() => findLesson('failovr', LESSONS)).toThrow('(did you mean "failover"?)')
})

itSampled(['acks', 'failover', 'groups'])(
  'gives the same answers in %s if time passes between the rounds',
  async (name) => {
    const { rounds } = await playLesson(findLesson(name, PORTABLE), { readingMs: 15_000 })
    expect(rounds.map(({ answer }) => answer)).toEqual(EXPECTED_ANSWERS[name]?.[DEFAULTS])
  },
)

it('has the same trace whether or not frames are read', LONG, async () => {
  const lesson = findLesson('failover', PORTABLE)
  const unobserved = await playLesson(lesson, { seed: 7 })
  const observed = await playLesson(lesson, {
    seed: 7,
    onStart: ({ stage: { backend, observer } }) =>
      backend.world.afterStep(() => {
        if (backend.world.scheduler.eventsRun % 25 === 0) observer.frame()
      }),
  })
  expect(observed.traceHash).toBe(unobserved.traceHash)
  expect((await playLesson(lesson, { seed: 8 })).traceHash).not.toBe(unobserved.traceHash)
})
