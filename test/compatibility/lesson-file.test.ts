// The lesson is the example of that release. Do not adapt it to later changes.
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { runInThisContext } from 'node:vm'
import { numberLessons } from '../../teaching/model/course.ts'
import { taughtConcepts } from '../../teaching/model/taught.ts'
import { packLessons } from '../../teaching/playground/page/pack-lessons.ts'
import { loadPackedLessons } from '../../teaching/playground/page/packed-lessons.ts'
import { playLesson } from '../support/lessons/play-lesson.ts'

it("packs and plays a teacher's lesson file of da99d549, and hides nothing in it", async () => {
  const file = join(import.meta.dirname, 'da99d549/lesson/adding-partitions.ts')
  runInThisContext(packLessons([file]).script)
  const lessons = await loadPackedLessons(globalThis)

  const { rounds } = await playLesson(lessons[0]!)
  expect(rounds.map(({ answer }) => answer)).toEqual(['0 records', 'No'])
  expect(numberLessons(lessons)).toMatchObject([{ name: 'adding-partitions', number: 'T.1' }])
  expect(taughtConcepts(['adding-partitions', 1, 'question'])).toBeUndefined()
})
