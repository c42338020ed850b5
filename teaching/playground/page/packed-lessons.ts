// The worker's side of pack-lessons.ts.
import * as api from '../../lessons/index.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'

/** The global function that evaluates a teacher's files, and returns their default exports. */
export const LOADER = 'kafketteLoadLessons'

type Loader = (lessonModule: typeof api) => Promise<readonly api.Lesson[]>

export async function loadPackedLessons(scope: object): Promise<readonly api.Lesson[]> {
  const load = Reflect.get(scope, LOADER) as Loader | undefined
  try {
    return (await load?.(api)) ?? []
  } catch (error) {
    throw new ConfigError(`A lesson file of this page failed to load: ${messageOf(error)}`)
  }
}
