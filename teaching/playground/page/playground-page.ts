import { statSync, writeFileSync } from 'node:fs'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import type { LessonFile } from './lesson-files.ts'
import { packLessons } from './pack-lessons.ts'

export interface PlaygroundPage {
  readonly html: string
  /** The teacher's files that the page contains. */
  readonly sources: readonly string[]
  readonly warnings: readonly string[]
}

/** The page has the built-in lessons, and those of `files` that can run in it. */
export async function createPage(
  files: readonly LessonFile[],
  startLesson: string | undefined,
): Promise<PlaygroundPage> {
  const { renderPlayground } = await import('../../../dashboard/server/page.ts')
  const omitted = files.filter(({ pageProblem }) => pageProblem !== null)
  const packed = files.filter((each) => !omitted.includes(each))
  const { script, paths, warnings } = packLessons(packed.map(({ file }) => file))
  const hasStart = !omitted.some(({ lesson }) => lesson.name === startLesson)
  const data = { title: 'Playground', startLesson: hasStart ? startLesson : undefined }
  const omissions = omitted.map(
    ({ lesson, pageProblem }) => `The playground omits lesson "${lesson.name}". ${pageProblem}`,
  )
  const html = renderPlayground(data, script)
  return { html, sources: paths, warnings: [...omissions, ...warnings] }
}

/** Throws `ConfigError`, which starts with `option`. */
export function writePage({ html, sources }: PlaygroundPage, path: string, option: string): void {
  try {
    const source = sources.find((each) => isSameFile(each, path))
    if (source !== undefined) throw new Error(`${path} is the lesson's own file ${source}`)
    writeFileSync(path, html)
  } catch (error) {
    throw new ConfigError(`${option}: ${messageOf(error)}`)
  }
}

/** Also true for a symbolic or hard link. */
function isSameFile(existing: string, path: string): boolean {
  const a = statSync(existing, { bigint: true })
  const b = statSync(path, { bigint: true, throwIfNoEntry: false })
  return a.dev === b?.dev && a.ino === b.ino
}
