import type { LessonSummary, Observation, RoundText } from '../../observer/model/lesson-state.ts'
import type { LessonEnvironment } from './environment.ts'

export interface Round extends RoundText {
  /** Runs the action, and reports what the cluster and the clients did. */
  readonly act: () => Promise<Observation>
  /** Shown with the result. It states Kafka's rule, which holds whatever the viewer has broken. */
  readonly explanation: string
}

/** Sets up a lesson on a clean cluster, and returns its rounds. */
export type Prepare = (env: LessonEnvironment) => Promise<readonly Round[]>

export interface Lesson extends LessonSummary {
  readonly load: () => Promise<{ readonly prepare: Prepare }>
}
