// Grades the current exercise whenever its file changes, until all are solved.
import { once } from 'node:events'
import { unwatchFile, watchFile } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { colors } from '../../src/real/colors.ts'
import { gradeExercise } from '../../teaching/exercises/grade.ts'
import type { Exercise } from '../../teaching/exercises/manifest.ts'
import type { ExerciseProject } from '../../teaching/exercises/project.ts'
import { describeExercise, describeGrade, describeHints, describeList } from './exercise-text.ts'

/** Polling also works for editors that replace the file, and in folders that a VM shares. */
const POLL_MS = 200
const PROMPT = 'Save the file to grade it again, or enter h (hint), r (run), l (list) or q (quit).'

/** Rejects if `signal` aborts. */
export async function watchExercises(project: ExerciseProject, signal: AbortSignal): Promise<void> {
  const quit = new AbortController()
  const ended = AbortSignal.any([signal, quit.signal])
  let attempt = new AbortController()
  let current = project.next

  const input = createInterface({ input: process.stdin }).on('line', (line) => {
    const key = line.trim().toLowerCase()[0]
    if (key === 'q') quit.abort()
    else if (key === 'r') attempt.abort()
    else if (key === 'l') print(`${describeList(project)}\n`)
    else if (key === 'h' && current) print(describeHints(current, project.revealHint(current)))
    else print(`${colors.dim(PROMPT)}\n`)
  })

  try {
    while (current !== undefined && !ended.aborted) {
      attempt = new AbortController()
      const isSolved = await gradeUntilChange(project, current, attempt, ended)
      if (isSolved) current = project.next
    }
  } finally {
    input.close()
  }

  signal.throwIfAborted()
  if (current === undefined) print(describeList(project))
}

/** Unless the exercise is solved, it returns only when `attempt` or `ended` has aborted. */
async function gradeUntilChange(
  project: ExerciseProject,
  exercise: Exercise,
  attempt: AbortController,
  ended: AbortSignal,
): Promise<boolean> {
  const path = join(project.directory, project.fileOf(exercise))
  const signal = AbortSignal.any([attempt.signal, ended])
  watchFile(path, { interval: POLL_MS }, (now, before) => {
    if (now.mtimeMs !== before.mtimeMs) attempt.abort()
  })

  try {
    print(`${describeExercise(project, exercise)}${colors.dim('Grading...')}\n`)
    const grade = await gradeExercise(project, exercise, signal)
    print(describeGrade(grade))
    if (grade.isSolved) return true

    print(`${colors.dim(PROMPT)}\n\n`)
    if (!signal.aborted) await once(signal, 'abort')
  } catch (error) {
    if (!signal.aborted) throw error
  } finally {
    unwatchFile(path)
  }
  return false
}

function print(text: string): void {
  process.stdout.write(text)
}
