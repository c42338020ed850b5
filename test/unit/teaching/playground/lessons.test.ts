import { describe, expect, it } from 'vitest'
import { defineLesson, type Lesson, type Round } from '../../../../teaching/lessons/index.ts'
import type { FeedItem } from '../../../../dashboard/model/feed-item.ts'
import { applyPatch, EMPTY_FRAME } from '../../../../dashboard/model/frame-patch.ts'
import type { LessonState } from '../../../../teaching/model/lesson-state.ts'
import type { Update } from '../../../../teaching/model/playground.ts'
import { applyDelta, deltaOf } from '../../../../teaching/playground/lessons/json-delta.ts'
import { RECORDINGS } from '../../../../teaching/playground/lessons/recordings.ts'
import { Playground } from '../../../../teaching/playground/playground.ts'

/** Follows the updates as the page does. */
class Student {
  readonly playground: Playground
  frame = EMPTY_FRAME
  feed: readonly FeedItem[] = []
  update!: Update
  state!: LessonState

  constructor(...lessons: Lesson[]) {
    this.playground = new Playground({ lessons })
  }

  get progress() {
    return this.state.current!
  }

  async see(call: Promise<Update>) {
    this.update = await call
    this.frame = applyPatch(this.frame, this.update.patch)
    this.feed = this.update.feed ?? this.feed
    this.state = this.update.activity?.lesson ?? this.state
  }

  async playUntilWaiting(call: Promise<Update>) {
    await this.see(call)
    while (this.update.phase !== 'waiting') {
      expect(this.update.error).toBeNull()
      await this.see(this.playground.advance(5000))
    }
  }

  start(name: string, settings?: Record<string, string>) {
    return this.playUntilWaiting(this.playground.start({ kind: 'lesson', name, settings }, 1))
  }

  predict(choice = 0) {
    return this.playUntilWaiting(this.playground.act({ kind: 'predict', choice }))
  }

  nextRound() {
    return this.see(this.playground.act({ kind: 'next-round' }))
  }
}

const TEXTS = { context: 'c', question: 'q', choices: ['a', 'b'], action: 'Go', explanation: 'e' }

function lessonOf(prepare: Lesson['prepare']) {
  const settings = { producer: { acks: ['0', '1'] } }
  return defineLesson({ name: 'mine', title: 'Mine', summary: 's', settings, prepare })
}

const SENDING = lessonOf(async (env, settings) => {
  await env.createTopic('t')
  const producer = env.client('shop').producer(settings['producer'])
  const act = async () => {
    await env.send(producer, 't', [{ value: 'v' }])
    return { answer: settings['producer']!['acks']!, facts: [] }
  }
  return [1, 2].map(() => ({ ...TEXTS, act }))
})

describe('a lesson in the playground', () => {
  it("waits for the student, and lets an action's last messages arrive first", async () => {
    const student = new Student(SENDING)
    const { playground } = student
    await student.start('mine')
    expect(student.state.lessons[0]).toEqual({ name: 'mine', title: 'Mine', summary: 's' })
    await expect(student.nextRound()).rejects.toThrow('no result yet')
    await expect(student.predict(2)).rejects.toThrow('no choice 2')
    await student.predict(1)
    expect(student.progress).toMatchObject({ prediction: 'b', result: { answer: '0' } })
    const { replicas } = student.frame.partitions.find(({ id }) => id === 't-0')!
    expect(replicas.map(({ log }) => log?.end)).toEqual([1, 1, 1])
    await expect(student.predict()).rejects.toThrow('not waiting for a prediction')
    await student.nextRound()
    await student.predict()
    expect(student.state.completed).toEqual(['mine'])
    await expect(student.nextRound()).rejects.toThrow('no further round')

    const other = new Student(SENDING)
    await other.playUntilWaiting(other.playground.open(student.update.link))
    expect(other.progress).toEqual(student.progress)
    expect(await other.playground.traceHash()).toBe(await playground.traceHash())
  })

  it('runs with a changed setting, and rejects one that is not offered', async () => {
    const student = new Student(SENDING)
    await expect(student.start('mine', { 'producer.acks': '2' })).rejects.toThrow('must be 0 or 1')
    await expect(student.start('mien')).rejects.toThrow('did you mean "mine"')
    await student.start('mine', { 'producer.acks': '1' })
    await student.predict()
    expect(student.progress).toMatchObject({ settings: [{ value: '1' }], result: { answer: '1' } })
  })

  it("rejects a teacher's lesson that has the name of another", async () => {
    const { playground } = new Student({ ...SENDING, name: 'keys' })
    await expect(playground.catalogue()).rejects.toThrow('Two lessons have the name "keys"')
  })

  const acting = (act: () => unknown) => async () => [{ ...TEXTS, act: act as Round['act'] }]
  const never = () => new Promise<never>(() => undefined)
  it.each<[string, Lesson['prepare'], string]>([
    ['throws', () => Promise.reject(new Error('Oops.\n  at file')), 'The lesson failed: Oops.'],
    [
      'hangs',
      (env) => env.during('Godot', never),
      'while waiting for Godot: Timed out after 60 s.',
    ],
    ['has no rounds', async () => [], 'must be an array of 1 to 20 rounds'],
    ['hangs in an action', acting(never), 'The lesson failed: Timed out after 30 s.'],
    ['returns nothing', acting(() => undefined), 'round 1: the result of act must be an object'],
    ['throws an empty error', acting(() => Promise.reject(new Error())), 'without a message'],
  ])('reports a lesson that %s', async (_, prepare, message) => {
    const student = new Student(lessonOf(prepare))
    await student.start('mine')
    if (student.progress.phase === 'predicting') await student.predict()
    expect(student.progress.phase).toBe('failed')
    expect(student.progress.error).toContain(message)
  })
})

describe('a recorded lesson', () => {
  const runs = RECORDINGS.flatMap(({ name, runs: all }) => all.map((run) => ({ name, ...run })))

  it.each(runs)('plays $name with $changes', async ({ name, changes, rounds }) => {
    const student = new Student()
    await student.start(name, changes)
    const recorded = student.state.lessons.filter(({ isRecorded }) => isRecorded)
    expect(recorded.map((each) => each.name)).toEqual(['schemas', 'windows', 'mirroring'])
    for (const [index, { question, answer, view }] of rounds.entries()) {
      if (index > 0) await student.nextRound()
      expect(student.progress).toMatchObject({ round: { question }, result: null })
      expect(student.progress.round?.code).toHaveProperty('python.lines')
      expect(student.frame).toMatchObject({ nodes: [], clients: [] })
      expect(student.frame.exhibits[0]?.view).toBe(view?.[0])
      await student.predict()
      expect(student.progress.result?.answer).toBe(answer)
    }
    expect(new Set(student.feed.map(({ kind }) => kind))).toEqual(new Set(['lesson']))
  })

  it('moves forwards and backwards in single steps, which never show the future', async () => {
    const student = new Student()
    const { playground } = student
    await student.start('windows')
    await student.see(playground.act({ kind: 'predict', choice: 0 }))
    const seen = []
    while (student.progress.phase === 'acting') {
      await student.see(playground.step(false))
      expect(student.update.message).toBeNull()
      seen.push(student.frame.exhibits)
    }
    const shown = seen.flat().flatMap((each) => (each.view === 'windows' ? (each.run ?? []) : []))
    expect(shown.length).toBeGreaterThan(10)
    expect(shown.filter((run) => run.commitsMs.some((atMs) => atMs > run.elapsedMs))).toEqual([])
    await student.see(playground.back(false))
    expect(student.progress.phase).toBe('acting')
    expect(student.frame.exhibits).toEqual(seen.at(-2))
  })

  it.each([
    [
      { a: [1], b: null },
      { a: [1, { c: [] }], b: { d: 2 } },
    ],
    [
      { a: [1, 2], b: { c: 1 } },
      { a: [2], b: null },
    ],
    [
      { a: { b: 1 }, c: [] },
      { a: {}, c: {} },
    ],
  ])('stores the change from %j to %j', (before, after) => {
    expect(applyDelta(before, JSON.parse(JSON.stringify(deltaOf(before, after))))).toEqual(after)
  })
})
