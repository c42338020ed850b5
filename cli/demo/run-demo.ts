import { resolve } from 'node:path'
import { findLesson, LESSONS, summaryOf } from '../../teaching/lessons/catalogue.ts'
import { numberLessons, type CourseLesson } from '../../teaching/model/course.ts'
import type { LessonSummary } from '../../teaching/model/lesson-state.ts'
import { loadLessonFiles, type LessonFile } from '../../teaching/playground/page/lesson-files.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { TOKEN_VARIABLE } from '../../src/base/http-options.ts'
import { columns, widthOf } from '../columns.ts'
import { ignoreWarnings } from '../ignore-warnings.ts'
import { printWarning } from '../print-problem.ts'
import type { ServeFlags } from './serve-demo.ts'
import { writeOutput } from '../../src/real/output-file.ts'

const EXIT_DELAY_MS = 1000
const NUMBER_WIDTH = 4

export interface DemoFlags extends ServeFlags {
  readonly list?: true
  readonly html?: string
}

/** Each argument is a lesson file, or the name of the lesson to start with. */
export async function runDemo(args: readonly string[], flags: DemoFlags): Promise<void> {
  // Node marks its removal of TypeScript's types as experimental.
  ignoreWarnings('ExperimentalWarning')
  const { list, html, json } = flags
  const files = await loadLessonFiles(args.filter(isFileName), { needsPage: html !== undefined })
  const lessons = numberLessons([...files.map(({ lesson }) => lesson), ...LESSONS].map(summaryOf))
  const names = args.filter((each) => !isFileName(each))
  for (const name of names) findLesson(name, lessons)
  if (names.length > 1) {
    throw new ConfigError(`Expected one lesson to start with, found ${names.join(' and ')}`)
  }
  const start = names[0] ?? (files.length === 1 ? files[0]?.lesson.name : undefined)
  if (list === true) console.log(json ? JSON.stringify(lessons) : listText(lessons))
  else if (html !== undefined) await writeHtml(html, { files, start, lessons }, flags)
  // Imported lazily, because it loads the broker and Connect.
  else await (await import('./serve-demo.ts')).serveDemo(files, start, flags)
  // A lesson file may have left a timer or a connection open.
  setTimeout(() => process.exit(), EXIT_DELAY_MS).unref()
}

/** A lesson's name has no dot or slash. */
function isFileName(argument: string): boolean {
  return /[./\\]/.test(argument)
}

function listText(lessons: readonly CourseLesson[]): string {
  const width = widthOf(
    0,
    lessons.map(({ name }) => name),
  )
  const formatRow = ({ number, name, summary }: CourseLesson): string =>
    `  ${columns([NUMBER_WIDTH, width + 1], [number, name, summary])}`

  return [...Map.groupBy(lessons, ({ chapter }) => chapter)]
    .map(([chapter, entries]) => [chapter, ...entries.map(formatRow)].join('\n'))
    .join('\n\n')
}

interface PageContent {
  readonly files: readonly LessonFile[]
  readonly start: string | undefined
  readonly lessons: readonly LessonSummary[]
}

async function writeHtml(path: string, content: PageContent, { json }: DemoFlags): Promise<void> {
  const names = content.lessons.map(({ name }) => name)
  if (names.includes(path)) {
    throw new ConfigError(`--html needs a file name, as in "${path} --html ${path}.html"`)
  }
  const { createPage } = await import('../../teaching/playground/page/playground-page.ts')
  const page = await createPage(content.files, content.start)
  writeOutput('--html', path, page.html)
  for (const warning of page.warnings) printWarning(warning)
  if (process.env[TOKEN_VARIABLE] !== undefined) {
    printWarning(`${TOKEN_VARIABLE} does not apply to --html; anyone with the file can open it`)
  }
  const bytes = Buffer.byteLength(page.html)
  console.log(
    json
      ? JSON.stringify({ file: resolve(path), bytes, lessons: names })
      : `Wrote ${path} (${(bytes / 1e6).toFixed(1)} MB). Open it in a browser, or put it on any web server.`,
  )
}
