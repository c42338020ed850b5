import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { readExercises } from '../../../../teaching/exercises/manifest.ts'
import { LESSON_ORDER } from '../../../../teaching/model/course.ts'
import { COURSE_EXERCISES, exerciseOf } from '../../../../teaching/model/exercises.ts'

const manifest = readExercises(
  fileURLToPath(new URL('../../../../examples/exercises', import.meta.url)),
)

it('links each lesson to the exercise that links back to it', () => {
  expect(COURSE_EXERCISES.map(({ name, lessons: [lesson] }) => ({ name, lesson }))).toEqual(
    manifest.map(({ name, lesson }) => ({ name, lesson })),
  )
})

it("has the exercises in the course's order", () => {
  const lessons = manifest.map(({ lesson }) => lesson)
  expect(lessons).toEqual(LESSON_ORDER.filter((name) => lessons.includes(name)))
})

it('names only built-in lessons, and each of them once', () => {
  const linked = COURSE_EXERCISES.flatMap(({ lessons }) => lessons)
  expect(linked.toSorted()).toEqual(LESSON_ORDER.filter(exerciseOf).toSorted())
  expect(exerciseOf('failover')?.name).toBe('acks')
})
