import { expect, it } from 'vitest'
import { defineLesson, type Lesson } from '../../../../teaching/lessons/index.ts'
import { lessonFactory } from '../../../../teaching/playground/lessons/lesson-activity.ts'

type Step = (env: Parameters<Lesson['prepare']>[0]) => unknown

const TEXTS = { context: 'c', question: 'q', choices: ['a', 'b'], action: 'Go', explanation: 'e' }
const PREDICT = { kind: 'predict', choice: 0 } as const

async function startLesson({ prepare, act }: { prepare?: Step; act?: Step }) {
  const lesson = defineLesson({
    name: 'mine',
    title: 'Mine',
    summary: 's',
    prepare: async (env) => {
      await prepare?.(env)
      const observe = async () => {
        await act?.(env)
        return { answer: 'a', facts: [] }
      }
      return [{ ...TEXTS, act: observe }]
    },
  })

  const activity = lessonFactory({ name: 'mine' }, 1, [lesson])()
  const { backend, observer } = activity.stage
  const finish = async () => {
    await backend.world.runUntilAsync(() => activity.phase === 'waiting', 90_000, {
      settles: 'marked',
    })
    return activity.state().lesson!.current!
  }

  expect(await finish()).toMatchObject({ phase: 'predicting' })
  return { activity, finish, frame: () => observer.frame() }
}

it("names the student's faults in the result, also those that ended or began during the action", async () => {
  const { activity, finish, frame } = await startLesson({
    act: async (env) => {
      await env.start(2)
      await env.kill(1)
    },
  })

  activity.apply({ kind: 'kill', target: 'b2' })
  activity.apply(PREDICT)
  activity.apply({ kind: 'cut', target: 'b1', from: 'b3' })

  const cut = 'Broker 1 is cut off from broker 3'
  expect((await finish()).result?.otherFaults).toEqual(['Broker 2 was killed (ended)', cut])
  expect(frame().faults.map(({ text }) => text)).toEqual([cut])
})

it('names the fault when an action cannot finish', async () => {
  const { activity, finish } = await startLesson({ act: (env) => env.createTopic('t') })

  activity.apply({ kind: 'kill', target: 'c1' })
  activity.apply(PREDICT)

  expect((await finish()).error).toContain('Controller 101 was killed. Restart the lesson')
})

it('starts a node that the lesson has killed or paused', async () => {
  const { activity, frame } = await startLesson({
    prepare: (env) => Promise.all([env.kill(1), env.pause(2)]),
  })

  activity.apply({ kind: 'start', target: 'b1' })
  activity.apply({ kind: 'start', target: 'b2' })

  expect(frame().nodes.filter(({ process }) => process !== 'running')).toEqual([])
})

it("heals a link from either end, and keeps other cuts and the lesson's own", async () => {
  const { activity, frame } = await startLesson({ prepare: (env) => env.cut(1, [2], 'The cut') })

  activity.apply({ kind: 'cut', target: 'b1', from: 'brokers' })
  activity.apply({ kind: 'cut', target: 'b3', from: 'c1' })
  activity.apply({ kind: 'heal', target: 'b3', from: 'b1' })

  expect(
    frame()
      .cuts.map(({ id }) => id)
      .sort(),
  ).toEqual(['b1>b2', 'b2>b1', 'b3>c1', 'c1>b3'])
  expect(() => activity.apply({ kind: 'heal', target: 'b2', from: 'b1' })).toThrow(
    'part of the lesson',
  )
  expect(() => activity.apply({ kind: 'heal', target: 'b2', from: 'b3' })).toThrow(
    'b2 is not cut off from b3',
  )
})

it("rejects a wipe, and the kill of a lesson's client", async () => {
  const { activity } = await startLesson({ prepare: (env) => env.client('shop').producer() })

  expect(() => activity.apply({ kind: 'wipe', target: 'b1' })).toThrow('does not allow')
  expect(() => activity.apply({ kind: 'kill', target: 'shop' })).toThrow(
    'Only the lesson can kill shop',
  )
})
