import type { Exhibit } from '../../../dashboard/model/index.ts'
import type { Observation } from '../../model/lesson-state.ts'
import type { LessonEnvironment } from '../../lessons/api/environment.ts'
import type { Lesson, Round } from '../../lessons/api/lesson.ts'
import { chooseSettings, type Configs, type Settings } from '../../lessons/api/settings.ts'
import { findLesson, LESSONS } from '../../lessons/catalogue.ts'
import { present } from '../../../src/base/assert.ts'
import { applyDelta } from './json-delta.ts'

/** The runs of a lesson that needs Node: one for each combination of its settings. */
export interface LessonRecording {
  readonly name: string
  readonly settings: Settings
  readonly runs: readonly RecordedRun[]
}

export interface RecordedRun {
  readonly changes: Configs
  /** The lesson's own view before the first action. */
  readonly exhibits: readonly Exhibit[]
  readonly rounds: readonly RecordedRound[]
}

export interface RecordedRound extends Omit<Round, 'act'>, Observation {
  readonly steps: readonly RecordedStep[]
}

/** The time since the previous step, the change of the exhibits, and new lines of the feed. */
export type RecordedStep = readonly [delayMs: number, delta: unknown, ...notes: string[]]

/** Returns a lesson whose actions repeat the recorded ones, and call `show` at each step. */
export function playRecording(
  { name, settings, runs }: LessonRecording,
  show: (exhibits: readonly Exhibit[]) => void,
): Lesson {
  const keyOf = (changes: Configs): string => JSON.stringify(chooseSettings(settings, changes))
  return {
    ...findLesson(name, LESSONS),
    settings,
    async prepare(env, chosen) {
      const found = runs.find(({ changes }) => keyOf(changes) === JSON.stringify(chosen))
      const run = present(found, 'the recording of these settings')
      let { exhibits } = run
      show(exhibits)
      const apply = (delta: unknown): void => {
        exhibits = applyDelta(exhibits, delta) as readonly Exhibit[]
        show(exhibits)
      }
      return run.rounds.map(({ steps, answer, facts, ...round }) => ({
        ...round,
        act: async () => {
          await env.during('the recorded action to end', () => playSteps(env, steps, apply))
          return { answer, facts }
        },
      }))
    },
  }
}

async function playSteps(
  env: LessonEnvironment,
  steps: readonly RecordedStep[],
  apply: (delta: unknown) => void,
): Promise<void> {
  for (const [delayMs, delta, ...notes] of steps) {
    await env.sleep(delayMs)
    for (const note of notes) env.host.note(note)
    apply(delta)
  }
}
