import { NUMBER, route, STRING, type Route } from '../../fixture/internal.ts'
import type { LessonRunner } from './lesson-runner.ts'

/** Every route under `/lessons` responds with the `LessonState`. */
export function lessonRoutes(runner: LessonRunner): readonly Route[] {
  return [
    route('GET /lessons', 'The lessons and the progress.', {}, () => runner.state),
    route('GET /mirror', "The current lesson's two clusters.", {}, () => ({
      mirror: runner.mirror,
    })),
    route('GET /windows', "The current lesson's windowed counts.", {}, () => ({
      runs: runner.windowRuns,
    })),
    route(
      'POST /lessons/start',
      'Starts or restarts a lesson.',
      { name: STRING },
      (_, { name }) => {
        runner.start(name)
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
