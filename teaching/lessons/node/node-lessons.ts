import type { Lesson } from '../api/lesson.ts'
import { mirroring } from './mirroring.ts'
import { schemas } from './schemas.ts'
import { windows } from './windows.ts'

/** The lessons that cannot run in a page, which plays their recordings instead. */
export const NODE_LESSONS: readonly Lesson[] = [schemas, windows, mirroring]
