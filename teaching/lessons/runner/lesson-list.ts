import { ConfigError } from '../../../src/base/errors.ts'
import type { Lesson } from '../api/lesson.ts'
import { findLesson, isPortable, LESSONS } from '../catalogue.ts'

/**
 * A teacher's lessons, followed by the catalogue. `nodeLessons` supplies the lessons that need Node,
 * or their recordings. Throws `ConfigError` if two lessons have the same name.
 */
export function listLessons(
  nodeLessons: readonly Lesson[],
  teachers: readonly Lesson[] = [],
): readonly Lesson[] {
  const builtIn = LESSONS.map((each) =>
    isPortable(each) ? each : findLesson(each.name, nodeLessons),
  )
  const all = [...teachers, ...builtIn]
  const twice = all.find(({ name }, index) => all.findIndex((each) => each.name === name) < index)
  if (twice === undefined) return all
  throw new ConfigError(`Two lessons have the name "${twice.name}"; rename one of them`)
}
