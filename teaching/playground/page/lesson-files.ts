import { realpathSync } from 'node:fs'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { defineLesson, type Lesson } from '../../lessons/api/lesson.ts'
import { LESSONS } from '../../lessons/catalogue.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { importDefault } from '../../../src/real/import-default.ts'
import { assertRuntimeSupports } from '../../../src/real/runtime-limits.ts'
import { NotPortableError, packLessons } from './pack-lessons.ts'
import { allNodes, locate, parseModule } from './parse-module.ts'

const STACK_LOCATION = /(file:\/\/\S+?):(\d+)\b/g

export interface LessonFile {
  readonly file: string
  readonly lesson: Lesson
  /** Why the file cannot run in a page; null if it can. */
  readonly pageProblem: string | null
}

/**
 * Runs each file once. With `needsPage`, a file that cannot run in a page is an error. Rejects with
 * `ConfigError`, which names the file and the line.
 */
export async function loadLessonFiles(
  files: readonly string[],
  { needsPage }: { readonly needsPage: boolean },
): Promise<readonly LessonFile[]> {
  if (files.length > 0) assertRuntimeSupports('lesson-files')

  const loaded = new Map<string, LessonFile>()
  for (const file of files) {
    const pageProblem = checkFile(file, needsPage)
    const path = realpathSync(file)
    if (loaded.has(path)) continue
    const entry = { file, lesson: await importLesson(file), pageProblem }
    checkUniqueName(entry, [...loaded.values()])
    loaded.set(path, entry)
  }
  return [...loaded.values()]
}

/** Node reports a syntax error in an ES module without its line, so the packer reads it first. */
function checkFile(file: string, needsPage: boolean): string | null {
  if (!/\.[cm]?[jt]s$/.test(file)) {
    throw new ConfigError(`${file}: expected a lesson file that ends in .ts, .mts, .js or .mjs`)
  }
  try {
    packLessons([file])
    return null
  } catch (error) {
    if (needsPage || !(error instanceof NotPortableError)) throw error
    return error.message
  }
}

async function importLesson(file: string): Promise<Lesson> {
  try {
    const lesson = await importDefault(file)
    // Node takes a file without any import or export for CommonJS, which exports an empty object.
    if (Object.keys(lesson ?? {}).length > 0) return defineLesson(lesson as Lesson)
  } catch (error) {
    throw new ConfigError(`${locateError(error) ?? file}: ${describeError(error)}`)
  }
  throw new ConfigError(`${file}: expected "export default defineLesson({ ... })"`)
}

/** The innermost position in a teacher's file. */
function locateError(error: unknown): string | undefined {
  const ownRoot = new URL('../../..', import.meta.url).href
  const isOwn = (url: string): boolean =>
    url.startsWith(ownRoot) && /^(chunks|src|teaching|cli)\//.test(url.slice(ownRoot.length))
  const stack = error instanceof Error ? (error.stack ?? '') : ''
  for (const [, url = '', line] of stack.matchAll(STACK_LOCATION)) {
    if (isOwn(url) || url.includes('/node_modules/')) continue
    return `${relative('.', fileURLToPath(url))}:${line}`
  }
  return undefined
}

function describeError(error: unknown): string {
  const message = messageOf(error)
  if (!message.includes('does not provide an export named')) return message
  return `${message}; if it is a type, use "import type"`
}

function checkUniqueName({ file, lesson }: LessonFile, earlier: readonly LessonFile[]): void {
  const { name } = lesson
  const owner = LESSONS.some((each) => each.name === name)
    ? 'a built-in lesson'
    : earlier.find((each) => each.lesson.name === name)?.file
  if (owner === undefined) return
  const module = parseModule(file)
  const literals = allNodes(module.program).flatMap((node) => {
    const isName = node.type === 'Property' && 'name' in node.key && node.key.name === 'name'
    return isName && node.value.type === 'Literal' && node.value.value === name ? [node] : []
  })
  const where = literals[0] === undefined ? file : locate(module, literals[0])
  throw new ConfigError(`${where}: the name "${name}" is already used by ${owner}; choose another`)
}
