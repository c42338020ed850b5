// Runs the hooks that store a student's progress. Their types are repeated here, because importing
// Preact's would add the DOM's globals to every file of this TypeScript project.
import type { LessonState, LessonSummary } from '../../teaching/model/lesson-state.ts'

interface Course {
  readonly lessons: readonly LessonSummary[]
  readonly setShowsAll: (showsAll: boolean) => void
}

interface CourseHooks {
  readonly h: (component: () => null, props: null) => unknown
  readonly render: (node: unknown, parent: object) => void
  readonly useCompleted: (kind: 'challenge', names: readonly string[]) => readonly string[]
  readonly useCourse: (lessons: readonly LessonSummary[], state: LessonState | null) => Course
}

const MODULES = [
  'node_modules/preact/dist/preact.mjs',
  'teaching/app/lessons/completed.ts',
  'teaching/app/lessons/use-course.ts',
]

/** `load` imports a file of a checkout. */
export async function loadCourseHooks(
  load: (file: string) => Promise<unknown>,
): Promise<CourseHooks> {
  const modules = await Promise.all(MODULES.map(load))
  return Object.assign({}, ...modules) as CourseHooks
}

/** Renders a hook once, without a DOM. Meanwhile `items` is the content of `localStorage`. */
export function renderWithStorage<Result>(
  { h, render }: CourseHooks,
  items: Record<string, string>,
  useHook: () => Result,
): Result {
  const methods = {
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => void (items[key] = value),
  }
  const storage: unknown = Object.setPrototypeOf({ ...items }, methods)
  const original = Object.getOwnPropertyDescriptor(globalThis, 'localStorage')
  Object.defineProperty(globalThis, 'localStorage', { value: storage, configurable: true })

  let result!: Result
  const Component = (): null => {
    result = useHook()
    return null
  }

  try {
    const parent = {}
    render(h(Component, null), parent)
    render(null, parent)
    return result
  } finally {
    if (original === undefined) Reflect.deleteProperty(globalThis, 'localStorage')
    else Object.defineProperty(globalThis, 'localStorage', original)
  }
}
