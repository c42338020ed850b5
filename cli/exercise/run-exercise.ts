// The subcommands of `kafkette exercise`.
import { join } from 'node:path'
import { formatTestCases, type JUnitTestCase } from '../../scenarios/chaos/report-junit.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { writeOutput } from '../../src/real/output-file.ts'
import { gradeExercise, type Grade } from '../../teaching/exercises/grade.ts'
import { LANGUAGES, type LanguageName } from '../../teaching/exercises/languages.ts'
import { findExercise } from '../../teaching/exercises/manifest.ts'
import { ExerciseProject } from '../../teaching/exercises/project.ts'
import { PACKAGE_ROOT } from '../environment.ts'
import { printWarning } from '../print-problem.ts'
import { quoteWord } from '../scenario/quote-word.ts'
import { INTERRUPTED, listenForShutdown, REPEAT_GRACE_MS } from '../shutdown.ts'
import { describeExercise, describeGrade, describeHints, describeList } from './exercise-text.ts'
import { watchExercises } from './watch-exercises.ts'

export interface InitFlags {
  readonly language: LanguageName
  readonly from?: string
}

export interface RunFlags {
  readonly all?: boolean
  readonly from?: string
  readonly json?: boolean
  readonly junit?: string
}

const builtIn = join(PACKAGE_ROOT, 'examples/exercises')
const ALL_SOLVED = 'All exercises are solved.\n'

export function init(directory: string, { language, from }: InitFlags): void {
  const { exercises } = ExerciseProject.create(directory, language, { builtIn, from })
  const steps = [
    `cd ${quoteWord(directory)}`,
    ...LANGUAGES[language].install,
    `${process.env['npm_command'] === 'exec' ? 'npx ' : ''}kafkette exercise watch`,
  ]

  process.stdout.write(
    `Wrote ${exercises.length} exercise${exercises.length === 1 ? '' : 's'} with a mistake to fix. To begin:\n\n` +
      steps.map((step) => `  ${step}\n`).join(''),
  )
}

export function list(): void {
  process.stdout.write(describeList(ExerciseProject.find('.', { builtIn })))
}

export function hint(name: string | undefined): void {
  const project = ExerciseProject.find('.', { builtIn })
  const exercise = name === undefined ? project.next : findExercise(project.exercises, name)

  process.stdout.write(
    exercise === undefined ? ALL_SOLVED : describeHints(exercise, project.revealHint(exercise)),
  )
}

export async function watch(): Promise<void> {
  const project = ExerciseProject.find('.', { builtIn })
  await untilInterrupted((signal) => watchExercises(project, signal))
}

export async function run(name: string | undefined, flags: RunFlags): Promise<void> {
  const { all = false, from, json = false, junit } = flags
  if (all && name !== undefined) throw new ConfigError(`--all cannot be combined with "${name}"`)
  // An earlier report must not survive a run that does not finish.
  if (junit !== undefined) writeOutput('--junit', junit, '')

  const project = ExerciseProject.find('.', { builtIn, from })
  const chosen = name === undefined ? project.next : findExercise(project.exercises, name)
  // The progress file alone never gives a pass.
  const exercises = all || chosen === undefined ? project.exercises : [chosen]
  const terminal = json ? process.stderr : process.stdout
  if (all) printWarning("Grading runs the project's code with your rights, without a sandbox")

  await untilInterrupted(async (signal) => {
    const grades: Grade[] = []
    for (const exercise of exercises) {
      terminal.write(describeExercise(project, exercise))
      const grade = await gradeExercise(project, exercise, signal)
      terminal.write(describeGrade(grade))
      grades.push(grade)
    }

    const solved = grades.filter(({ isSolved }) => isSolved).length
    const { language } = project.progress
    if (json)
      process.stdout.write(
        `${JSON.stringify({ format: 1, language, solved, exercises: grades })}\n`,
      )
    if (junit !== undefined)
      writeOutput('--junit', junit, formatTestCases('exercises', grades.map(toTestCase)))

    terminal.write(adviceAfter(project, grades))
    process.exitCode = solved === grades.length ? 0 : 1
  })
}

function adviceAfter(project: ExerciseProject, grades: readonly Grade[]): string {
  const { next } = project
  const [only, other] = grades
  if (other !== undefined) return describeList(project)
  if (only?.isSolved === false) return `For a hint, run: kafkette exercise hint ${only.name}\n`
  return next === undefined ? ALL_SOLVED : `Continue with ${next.name}: kafkette exercise run\n`
}

function toTestCase({
  name,
  isSolved,
  reasons,
  output,
  tookMs,
  run: report,
}: Grade): JUnitTestCase {
  const type = report?.violation?.kind ?? 'unsolved'
  const text = [...reasons, output ?? ''].join('\n').trim()
  return { name, tookMs, text, problem: isSolved ? null : { message: reasons[0] ?? '', type } }
}

async function untilInterrupted(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const stop = listenForShutdown({ stopsOnStdinEnd: false, repeatGraceMs: REPEAT_GRACE_MS })
  try {
    await work(stop.signal)
  } catch (error) {
    if (!stop.signal.aborted) throw error
    process.exitCode = INTERRUPTED
  } finally {
    stop.release()
  }
}
