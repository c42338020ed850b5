import type { Lesson } from '../../lessons/api/lesson.ts'
import { listSettings, type Configs } from '../../lessons/api/settings.ts'
import { findLesson, isPortable, LESSONS, summaryOf } from '../../lessons/catalogue.ts'
import { listLessons } from '../../lessons/runner/lesson-list.ts'
import { LessonRunner, type Venue } from '../../lessons/runner/lesson-runner.ts'
import type { IncidentLog } from '../../ledger/incident-log.ts'
import { EMPTY_FRAME, type Exhibit } from '../../../dashboard/model/index.ts'
import type { LessonSummary } from '../../model/lesson-state.ts'
import type { Action, ActivityState } from '../../model/playground.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { Activity, ActivityStage } from '../activity.ts'
import { playRecording } from './recorded-lesson.ts'
import { RECORDINGS } from './recordings.ts'
import { SimLessonHost } from './sim-host.ts'
import { StudentFaults } from './student-faults.ts'

/** Long enough for a record that was just sent to be replicated and consumed. */
const SETTLE_MS = 600
const PHASES = {
  preparing: 'preparing',
  predicting: 'waiting',
  acting: 'running',
  observed: 'waiting',
  failed: 'waiting',
} as const

/** A teacher's lessons come first. Throws `ConfigError` if two have the same name. */
export function listPageLessons(teachers: readonly Lesson[] = []): readonly LessonSummary[] {
  return allLessons(teachers, () => undefined).map((lesson) => ({
    ...summaryOf(lesson),
    ...(isRecorded(lesson.name) && { isRecorded: true }),
  }))
}

/** Throws `ConfigError` for an unknown name or setting. */
export function lessonFactory(
  { name, settings = {} }: { readonly name: string; readonly settings?: Configs },
  seed: number,
  teachers: readonly Lesson[] = [],
): () => Activity {
  const lessons = allLessons(teachers, () => undefined)
  listSettings(findLesson(name, lessons).settings ?? {}, settings)
  return () => new LessonActivity(name, settings, seed, teachers)
}

/** One attempt at a lesson on a simulated cluster, or at its recording on an empty stage. */
class LessonActivity implements Activity {
  readonly stage: ActivityStage
  onStep: (() => void) | null = null
  readonly #incidents: IncidentLog
  readonly #runner: LessonRunner
  /** Null for a recording. */
  readonly #faults: StudentFaults | null
  readonly #summaries: readonly LessonSummary[]
  #exhibits: readonly Exhibit[] = []

  constructor(name: string, settings: Configs, seed: number, teachers: readonly Lesson[]) {
    const lessons = allLessons(teachers, (exhibits) => {
      this.#exhibits = exhibits
      this.onStep?.()
    })
    const lesson = findLesson(name, lessons)
    const host = new SimLessonHost(seed, lesson.cluster, { isIdle: isRecorded(name) })
    this.stage = host.stage
    this.#incidents = host.counter.incidents
    if (isRecorded(name)) {
      this.stage.observer.amend = ({ atMs }) => ({ ...EMPTY_FRAME, atMs, exhibits: this.#exhibits })
    }
    this.#faults = isRecorded(name) ? null : new StudentFaults(this.stage.backend)
    this.#summaries = listPageLessons(teachers)
    this.#runner = new LessonRunner([lesson], () => venueOf(host, isRecorded(name), this.#faults))
    this.#runner.start(name, settings)
  }

  get phase(): Activity['phase'] {
    return PHASES[this.#runner.progress?.phase ?? 'preparing']
  }

  get burst(): number {
    return this.#incidents.burst
  }

  apply(action: Action): void {
    const { step = 0, phase, round = null } = this.#runner.progress ?? {}
    if (action.kind === 'predict') {
      const choice = round?.choices[action.choice]
      if (phase !== 'predicting')
        throw new ConfigError('The lesson is not waiting for a prediction')
      if (choice === undefined) throw new ConfigError(`The question has no choice ${action.choice}`)
      this.#runner.predict(step, choice)
    } else if (action.kind === 'next-round') {
      if (phase !== 'observed') throw new ConfigError('The round has no result yet')
      if (round?.number === round?.count) throw new ConfigError('The lesson has no further round')
      this.#runner.advance(step)
    } else if (this.#faults === null) {
      throw new ConfigError('A recorded lesson accepts only predictions and "next-round"')
    } else {
      this.#faults.apply(action)
    }
  }

  state(): ActivityState {
    return { lesson: { ...this.#runner.state, lessons: this.#summaries } }
  }
}

/** Each attempt at a page's lesson has a new cluster. */
function venueOf(host: SimLessonHost, isRecording: boolean, faults: StudentFaults | null): Venue {
  return {
    host,
    open: async (env) => {
      if (!isRecording) await env.during('the cluster to start', () => host.state())
    },
    present: async (env, _, run) => {
      const result = await run()
      if (!isRecording) await env.sleep(SETTLE_MS)
      return result
    },
    faults: () => faults?.active() ?? [],
    studentFaults: () => faults?.describeAll() ?? [],
    close: () => undefined,
  }
}

function allLessons(
  teachers: readonly Lesson[],
  show: (exhibits: readonly Exhibit[]) => void,
): readonly Lesson[] {
  const recorded = RECORDINGS.map((recording) => playRecording(recording, show))
  return listLessons(recorded, teachers)
}

function isRecorded(name: string): boolean {
  return LESSONS.some((entry) => entry.name === name && !isPortable(entry))
}
