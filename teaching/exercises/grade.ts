// Builds a student's program, and runs the scenario of its exercise.
import { existsSync, mkdirSync, unlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { runScenario, type RunReport } from '../../scenarios/chaos/index.ts'
import { createViewer } from '../../scenarios/chaos/internal.ts'
import { present } from '../../src/base/assert.ts'
import { scenarioOf } from './exercise-scenario.ts'
import { explainRun } from './explain-run.ts'
import { LANGUAGES } from './languages.ts'
import type { Exercise } from './manifest.ts'
import { REPLAYS, type ExerciseProject } from './project.ts'

const MAX_OUTPUT_LENGTH = 2000

/** The JSON output of `kafkette exercise run` has one for each exercise. */
export interface Grade {
  readonly name: string
  /** The student's file, relative to the project. */
  readonly file: string
  readonly isSolved: boolean
  /** Why it is not solved, in up to three sentences. They do not name the fix. */
  readonly reasons: readonly string[]
  /** The compiler's errors, or the end of the output of a program that crashed or did nothing. */
  readonly output: string | null
  /** The path of a page that replays the run, unless it passed. */
  readonly replay: string | null
  readonly tookMs: number
  /** The report of `kafkette chaos`. Null if the program did not compile. */
  readonly run: RunReport | null
}

/** Also records the result as the project's progress. Rejects if `signal` aborts. */
export async function gradeExercise(
  project: ExerciseProject,
  exercise: Exercise,
  signal: AbortSignal,
): Promise<Grade> {
  const startedMs = performance.now()
  const outcome = await buildAndRun(project, exercise, signal)
  const isSolved = outcome.run?.verdict === 'pass'
  const tookMs = Math.round(performance.now() - startedMs)

  project.setSolved(exercise, isSolved)
  return { name: exercise.name, file: project.fileOf(exercise), isSolved, ...outcome, tookMs }
}

async function buildAndRun(
  project: ExerciseProject,
  exercise: Exercise,
  signal: AbortSignal,
): Promise<Pick<Grade, 'reasons' | 'output' | 'replay' | 'run'>> {
  const { directory } = project
  const file = project.fileOf(exercise)
  const notRun = { output: null, replay: null, run: null }
  if (!existsSync(join(directory, file))) return { ...notRun, reasons: [`${file} does not exist.`] }

  const { build, install } = LANGUAGES[project.progress.language]
  const program = await build(directory, file, signal)
  if ('problem' in program)
    return { ...notRun, reasons: ['The program does not compile.'], output: program.problem }

  const html = join(directory, REPLAYS, `${exercise.name}.html`)
  let output = ''
  const onOutput = (text: string): void => {
    output = (output + text).slice(-MAX_OUTPUT_LENGTH)
  }
  mkdirSync(dirname(html), { recursive: true })
  const scenario = scenarioOf(exercise, {
    command: program.command,
    cwd: directory,
  })
  const viewer = await createViewer(html)
  const options = { shrink: 0, endsAtViolation: true, viewer, signal, onOutput }
  const { runs } = await runScenario(scenario, options)
  const run = present(runs[0], 'the run')

  if (run.verdict === 'pass') {
    unlinkSync(html)
    return { reasons: [], output: null, replay: null, run }
  }

  // The replay's own details name the fix, which only the last hint may do.
  const reasons = explainRun(run, exercise, install)
  viewer.conclude({ details: reasons.slice(1) })
  viewer.keep()
  await viewer.publish()

  const hasCrashed = run.violation === null || run.violation.kind === 'crashed'
  const shown = hasCrashed ? (run.stall?.lastCrash?.output ?? output).trim() : ''
  return { reasons, output: shown || null, replay: html, run }
}
