import type { LessonState } from '../../model/lesson-state.ts'
import type { ActivityState } from '../../model/playground.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { LessonEnvironment } from '../../lessons/api/environment.ts'
import type { Lesson } from '../../lessons/api/lesson.ts'
import { startWelcomeTraffic } from '../../lessons/welcome.ts'
import type { Activity, ActivityStage } from '../activity.ts'
import { listPageLessons } from './lesson-activity.ts'
import { SimLessonHost } from './sim-host.ts'

/** Short, because the page plays the first screen in slow motion. */
const PAUSE_MS = 100

/** The cluster of the first screen, on which no lesson has started. */
export class WelcomeActivity implements Activity {
  readonly stage: ActivityStage
  phase: Activity['phase'] = 'preparing'
  readonly #lesson: LessonState

  constructor(seed: number, teachers?: readonly Lesson[]) {
    const host = new SimLessonHost(seed)
    this.stage = host.stage
    this.#lesson = { revision: 0, lessons: listPageLessons(teachers), completed: [], current: null }

    // After a failure, the run reports that the cluster did not start.
    startWelcomeTraffic(new LessonEnvironment(host), PAUSE_MS).then(
      () => (this.phase = 'running'),
      () => undefined,
    )
  }

  apply(): void {
    throw new ConfigError('The first screen accepts no actions')
  }

  state(): ActivityState {
    return { lesson: this.#lesson }
  }
}
