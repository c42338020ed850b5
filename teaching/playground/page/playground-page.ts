import type { LessonFile } from './lesson-files.ts'
import { packLessons } from './pack-lessons.ts'

export interface PlaygroundPage {
  readonly html: string
  readonly warnings: readonly string[]
}

/** The page has the built-in lessons, and those of `files` that can run in it. */
export async function createPage(
  files: readonly LessonFile[],
  startLesson: string | undefined,
): Promise<PlaygroundPage> {
  const { renderPlayground } = await import('../../../dashboard/page/render-page.ts')
  const omitted = files.filter(({ pageProblem }) => pageProblem !== null)
  const packed = files.filter((each) => !omitted.includes(each))
  const { script, warnings } = packLessons(packed.map(({ file }) => file))
  const hasStart = !omitted.some(({ lesson }) => lesson.name === startLesson)
  const data = { title: 'Playground', startLesson: hasStart ? startLesson : undefined }
  const omissions = omitted.map(
    ({ lesson, pageProblem }) => `The playground omits lesson "${lesson.name}". ${pageProblem}`,
  )
  const html = renderPlayground(data, script)
  return { html, warnings: [...omissions, ...warnings] }
}
