import type { LessonSummary } from '../../observer/model/lesson-state.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import type { Lesson } from './lesson.ts'

/** The lessons in teaching order. Each is loaded when it starts. */
export const LESSONS: readonly Lesson[] = [
  {
    name: 'schemas',
    title: 'Schema evolution',
    summary: 'Which schema changes the registry accepts, and who upgrades first',
    load: () => import('../schemas.ts'),
  },
  {
    name: 'windows',
    title: 'Windows and commits',
    summary: 'Why Kafka Streams emits intermediate results, and what suppress changes',
    load: () => import('../windows.ts'),
  },
  {
    name: 'mirroring',
    title: 'Mirroring and failover',
    summary: 'Remote topics, offset translation, and the cost of losing a cluster',
    load: () => import('../mirroring.ts'),
  },
]

/** Throws `ConfigError` for an unknown name. */
export function findLesson(name: string, lessons: readonly Lesson[] = LESSONS): Lesson {
  const found = lessons.find((lesson) => lesson.name === name)
  if (found !== undefined) return found
  const names = lessons.map((lesson) => lesson.name)
  throw new ConfigError(
    `Unknown lesson "${name}"${didYouMean(name, names)}; the lessons are ${names.join(', ')}`,
  )
}

export function summaryOf({ name, title, summary }: Lesson): LessonSummary {
  return { name, title, summary }
}
