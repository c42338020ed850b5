import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { exerciseOf, type CourseExercise } from '../../model/exercises.ts'
import { CODE_LANGUAGES, type RoundCode } from '../../model/round-code.ts'
import { Dialog } from '../../../dashboard/app/index.ts'
import { ClientCode } from './client-code.tsx'
import { LessonButton } from './lesson-button.tsx'

interface ExerciseDialogProps {
  readonly exercise: CourseExercise
  readonly onClose: () => void
}

export function ExerciseButton({ lesson }: { readonly lesson: string }): JSX.Element | null {
  const [isOpen, setIsOpen] = useState(false)
  const exercise = exerciseOf(lesson)
  if (exercise === undefined) return null

  return (
    <>
      <LessonButton onPress={() => setIsOpen(true)}>Exercise</LessonButton>
      {isOpen && <ExerciseDialog exercise={exercise} onClose={() => setIsOpen(false)} />}
    </>
  )
}

function ExerciseDialog({ exercise, onClose }: ExerciseDialogProps): JSX.Element {
  const { name, task } = exercise

  return (
    <Dialog title={`Exercise: ${name}`} onClose={onClose}>
      <p>
        <strong>{task}</strong> You fix one mistake in a short program, and a real cluster tests it.
      </p>
      <ClientCode code={commandsOf(name)} />
      <p class="muted">
        Run these commands in a terminal, and install the client library as the first one says. If
        you already have the <code>course</code> folder, run only the last one there.
      </p>
    </Dialog>
  )
}

function commandsOf(name: string): RoundCode {
  return Object.fromEntries(
    CODE_LANGUAGES.map((language) => [
      language,
      `kafkette exercise init course --language ${language}\ncd course\nkafkette exercise run ${name}`,
    ]),
  )
}
