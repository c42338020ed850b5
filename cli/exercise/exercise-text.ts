// What the terminal shows of an exercise and its grade.
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { stripVTControlCharacters } from 'node:util'
import { colors } from '../../src/real/colors.ts'
import type { Grade } from '../../teaching/exercises/grade.ts'
import type { Exercise } from '../../teaching/exercises/manifest.ts'
import type { ExerciseProject } from '../../teaching/exercises/project.ts'
import { columns, widthOf } from '../columns.ts'

const MAX_OUTPUT_LINES = 12
const MAX_LINE_LENGTH = 200
/** The stack frames of Node, Java and the client libraries. */
const LIBRARY_FRAME = /^\s+at .*(node:|node_modules|org\.apache\.|java\.base)/

export function describeExercise(project: ExerciseProject, exercise: Exercise): string {
  const { name, task, lesson } = exercise
  const position = `${project.exercises.indexOf(exercise) + 1} of ${project.exercises.length}`
  return paragraph([
    `${colors.bold(name)} (${position})`,
    printable(task.trim()),
    `File:   ${pathOf(project, exercise)}`,
    ...(lesson === undefined ? [] : [`Lesson: kafkette demo ${lesson}`]),
  ])
}

export function describeGrade({ isSolved, reasons, output, replay, tookMs }: Grade): string {
  const seconds = colors.dim(`(${(tookMs / 1000).toFixed(1)} s)`)
  if (isSolved) return paragraph([`${colors.green('Solved.')} ${seconds}`])

  const lines = (output?.split('\n') ?? []).filter((line) => !LIBRARY_FRAME.test(line))
  // A compiler's first error matters most, and a program's last.
  const quoted = replay === null ? lines.slice(0, MAX_OUTPUT_LINES) : lines.slice(-MAX_OUTPUT_LINES)
  return paragraph([
    `${colors.red('Not solved.')} ${seconds}`,
    ...reasons.map((reason) => `  ${printable(reason)}`),
    ...quoted.map((line) => colors.dim(`  | ${printable(line).slice(0, MAX_LINE_LENGTH)}`)),
    ...(replay === null ? [] : [`Replay: ${pathToFileURL(replay).href}`]),
  ])
}

export function describeHints({ hints: all }: Exercise, seen: readonly string[]): string {
  if (all.length === 0) return 'This exercise has no hints.\n'

  const lines = seen.map(
    (hint, index) => `Hint ${index + 1} of ${all.length}: ${printable(hint.trim())}`,
  )
  const warning = seen.length === all.length - 1 ? [colors.dim('The next hint names the fix.')] : []
  return paragraph([...lines, ...warning])
}

export function describeList(project: ExerciseProject): string {
  const { exercises, next } = project
  const { solved } = project.progress
  const widths = [
    'solved'.length,
    widthOf(
      0,
      exercises.map(({ name }) => name),
    ),
  ]

  const rows = exercises.map((each) => {
    const state = solved.includes(each.name) ? 'solved' : each === next ? 'next' : ''
    return columns(widths, [state, each.name, pathOf(project, each)], '  ')
  })
  const count = exercises.filter(({ name }) => solved.includes(name)).length
  return `${paragraph(rows)}${count} of ${exercises.length} solved\n`
}

function pathOf(project: ExerciseProject, exercise: Exercise): string {
  return relative('.', join(project.directory, project.fileOf(exercise)))
}

function paragraph(lines: readonly string[]): string {
  return `${lines.join('\n')}\n\n`
}

/** A student's output must not control the teacher's terminal. */
function printable(text: string): string {
  return stripVTControlCharacters(text).replaceAll(/[^\P{Cc}\n\t]/gu, '')
}
