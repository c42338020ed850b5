import type { JSX } from 'preact'
import { nextLesson } from '../../model/course.ts'
import { useDashboard } from '../../../dashboard/app/index.ts'
import { LessonButton } from './lesson-button.tsx'
import type { Course } from './use-course.ts'

interface WelcomeProps {
  readonly course: Course
  readonly sandboxUrl: string
  readonly onStart: (lesson: string) => unknown
}

export function Welcome({ course, sandboxUrl, onStart }: WelcomeProps): JSX.Element {
  const { lessons, completed } = course
  const place = useDashboard().page.isPlayground === true ? 'in' : 'behind'
  const next = nextLesson(lessons, completed)
  const isReturning = lessons.some(({ name }) => completed.includes(name))

  return (
    <section class="welcome" aria-label="Welcome">
      <p>
        <strong>Kafka stores events and streams them between programs,</strong> and real brokers are
        doing that {place} this page right now.
      </p>
      <div class="guide-action">
        {next === undefined ? (
          <a class="button primary" href={sandboxUrl}>
            Continue in the sandbox
          </a>
        ) : (
          <LessonButton isPrimary onPress={() => onStart(next.name)}>
            {isReturning ? `Continue with ${next.number} ${next.title}` : 'Start the course'}
          </LessonButton>
        )}
      </div>
    </section>
  )
}
