import type { JSX } from 'preact'
import type { LessonState } from '../../observer/model/lesson-state.ts'
import { Badge } from '../components/badge.tsx'
import { LessonButton } from './lesson-button.tsx'

interface LessonListProps {
  readonly state: LessonState
  readonly onStart: (name: string) => unknown
}

export function LessonList({ state, onStart }: LessonListProps): JSX.Element {
  return (
    <>
      <p>
        Predict what this live cluster will do, then watch it. You can break the cluster at any
        time; starting a lesson resets it.
      </p>
      <ol class="lesson-list">
        {state.lessons.map(({ name, title, summary }) => (
          <li key={name}>
            <LessonButton onPress={() => onStart(name)}>
              <span class="heading">
                {title} {state.completed.includes(name) && <Badge tone="good">✓ Done</Badge>}
              </span>
              <small class="muted">{summary}</small>
            </LessonButton>
          </li>
        ))}
      </ol>
    </>
  )
}
