import { useMemo, useState } from 'preact/hooks'
import type { Concept } from '../../../dashboard/model/index.ts'
import { numberLessons, type CourseLesson } from '../../model/course.ts'
import type { LessonState, LessonSummary } from '../../model/lesson-state.ts'
import { stepOf, taughtConcepts } from '../../model/taught.ts'
import { withStorage } from '../../../dashboard/app/state/storage.ts'
import { useCompleted } from './completed.ts'

const SHOWS_ALL_KEY = 'kafkette-shows-all'

/** The lessons, and the student's progress through them. */
export interface Course {
  readonly lessons: readonly CourseLesson[]
  readonly completed: readonly string[]
  /** The name of the running lesson. */
  readonly current: string | undefined
  /** Undefined if the page hides nothing. */
  readonly taught: readonly Concept[] | undefined
  /** Whether the viewer has chosen to see the labels and controls of later lessons too. */
  readonly showsAll: boolean
  readonly setShowsAll: (showsAll: boolean) => void
}

/** Nothing counts as taught while no lesson is running. */
export function useCourse(
  summaries: readonly LessonSummary[] | undefined,
  state: LessonState | null,
): Course {
  const completed = useCompleted('lesson', state?.completed ?? [])
  const [showsAll, setShowsAll] = useState(
    () => withStorage((storage) => storage.getItem(SHOWS_ALL_KEY)) === 'true',
  )
  const step = state?.current ? stepOf(state.current) : null

  return useMemo(() => {
    const taught = step === null ? [] : taughtConcepts(step)

    return {
      lessons: numberLessons(summaries ?? []),
      completed,
      current: step?.[0],
      taught: showsAll ? undefined : taught,
      showsAll,
      setShowsAll: (next) => {
        setShowsAll(next)
        withStorage((storage) => storage.setItem(SHOWS_ALL_KEY, String(next)))
      },
    }
  }, [summaries, completed, showsAll, step?.join()])
}
