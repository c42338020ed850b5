import {
  NUMBER,
  OBJECT,
  optional,
  route,
  STRING,
  type ControlRoute,
} from '../../../fixture/internal.ts'
import type { Configs } from '../api/settings.ts'
import type { LiveLessons } from './live-lessons.ts'

/** `GET /lessons` and the commands respond with the `LessonState`. */
export function lessonRoutes(live: LiveLessons): readonly ControlRoute[] {
  const { runner } = live
  return [
    route('GET /lessons', 'The lessons and the progress.', {}, () => runner.state),
    route('GET /lessons/replay', 'The recording of the latest action.', {}, () => ({
      recording: live.replay,
    })),
    route('GET /mirror', "The current lesson's two clusters.", {}, () => ({
      mirror: live.exhibits().find((each) => each.view === 'mirror')?.mirror ?? null,
    })),
    route('GET /windows', "The current lesson's windowed counts.", {}, () => ({
      runs: live.exhibits().flatMap((each) => (each.view === 'windows' ? (each.run ?? []) : [])),
    })),
    route(
      'POST /lessons/start',
      'Starts or restarts a lesson.',
      { name: STRING, settings: optional(OBJECT) },
      (_, { name, settings }) => {
        // The runner rejects any value that the lesson does not offer.
        runner.start(name, settings as Configs | undefined)
        return runner.state
      },
    ),
    route(
      'POST /lessons/predict',
      "Records a prediction and runs the round's action.",
      { step: NUMBER, prediction: STRING },
      (_, { step, prediction }) => {
        runner.predict(step, prediction)
        return runner.state
      },
    ),
    route('POST /lessons/advance', 'Shows the next round.', { step: NUMBER }, (_, { step }) => {
      runner.advance(step)
      return runner.state
    }),
  ]
}
