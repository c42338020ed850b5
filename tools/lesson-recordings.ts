// Runs the lessons that need Node, and writes the recordings that the playground plays instead.
import { writeFileSync } from 'node:fs'
import { ClusterSource } from '../fixture/dashboard/cluster-source.ts'
import type { Lesson } from '../teaching/lessons/api/lesson.ts'
import { listSettings, type Configs } from '../teaching/lessons/api/settings.ts'
import { NODE_LESSONS } from '../teaching/lessons/node/node-lessons.ts'
import type { LessonRunner } from '../teaching/lessons/runner/lesson-runner.ts'
import { LiveLessons } from '../teaching/lessons/runner/live-lessons.ts'
import { startLessonCluster } from '../teaching/lessons/runner/start-demo.ts'
import type { Exhibit } from '../dashboard/model/exhibit.ts'
import { applyPatch, EMPTY_FRAME } from '../dashboard/model/frame-patch.ts'
import type { LessonProgress } from '../teaching/model/lesson-state.ts'
import type { Recording } from '../dashboard/model/recording.ts'
import { deltaOf } from '../teaching/playground/lessons/json-delta.ts'
import type {
  LessonRecording,
  RecordedRound,
  RecordedRun,
  RecordedStep,
} from '../teaching/playground/lessons/recorded-lesson.ts'
import { present } from '../src/base/assert.ts'
import { until } from '../src/real/until.ts'

const FILE = new URL('../teaching/playground/lessons/recordings.ts', import.meta.url)
/** The runner has its own, shorter timeouts. */
const WAIT = { what: 'the lesson', timeoutMs: 120_000, everyMs: 20 }

/** The changes that give every combination of the lesson's settings. The defaults come first. */
export function variantsOf({ settings = {} }: Lesson): readonly Configs[] {
  return listSettings(settings).reduce<readonly Configs[]>(
    (variants, { id, choices }) =>
      variants.flatMap((each) => [each, ...choices.slice(1).map((to) => ({ ...each, [id]: to }))]),
    [{}],
  )
}

/** Completes a lesson. Rejects with the lesson's message if it fails. */
export async function recordRun(
  live: LiveLessons,
  name: string,
  changes: Configs = {},
  onResult?: () => Promise<void>,
): Promise<RecordedRun> {
  const { runner } = live
  runner.start(name, changes)
  const count = (await settled(runner)).round?.count ?? 0
  const exhibits = structuredClone(live.exhibits())
  const rounds: RecordedRound[] = []
  let shown = exhibits
  while (rounds.length < count) {
    const { step, round } = await settled(runner)
    const { number: _, count: __, code: ___, ...text } = present(round, 'a round')
    runner.predict(step, text.choices[0] ?? '')
    const { answer, facts, explanation } = present((await settled(runner)).result, 'a result')
    const { steps, last } = stepsOf(present(live.replay, 'a recording'), shown)
    rounds.push({ ...text, explanation, answer, facts, steps })
    shown = last
    await onResult?.()
    runner.advance(step)
  }
  return { changes, exhibits, rounds }
}

async function settled(runner: LessonRunner): Promise<LessonProgress> {
  const progress = await until(WAIT, () => {
    const phase = runner.progress?.phase
    return phase === 'preparing' || phase === 'acting' ? null : runner.progress
  })
  if (progress.error !== null) throw new Error(progress.error)
  return progress
}

/** Keeps the steps that change an exhibit or have one of the lesson's own notes. */
function stepsOf(
  recording: Recording,
  first: readonly Exhibit[],
): { readonly steps: readonly RecordedStep[]; readonly last: readonly Exhibit[] } {
  const steps: RecordedStep[] = []
  let [frame, last] = [EMPTY_FRAME, first]
  let lastMs = Math.round(recording.steps[0]?.patch.atMs ?? 0)
  // The first note announces the action, which the playground's runner does itself.
  const announcement = recording.steps
    .flatMap(({ feed }) => feed)
    .find(({ kind }) => kind === 'lesson')
  for (const { patch, feed } of recording.steps) {
    frame = applyPatch(frame, patch)
    const notes = feed.filter((item) => item.kind === 'lesson' && item !== announcement)
    if (notes.length === 0 && JSON.stringify(last) === JSON.stringify(frame.exhibits)) continue
    const atMs = Math.round(frame.atMs)
    steps.push([atMs - lastMs, deltaOf(last, frame.exhibits), ...notes.map(({ text }) => text)])
    ;[last, lastMs] = [frame.exhibits, atMs]
  }
  return { steps, last }
}

/** Each run gets a new cluster, whose schema IDs begin at 1. */
async function recordLesson(lesson: Lesson): Promise<LessonRecording> {
  const runs: RecordedRun[] = []
  for (const changes of variantsOf(lesson)) {
    await using k = await startLessonCluster()
    const source = new ClusterSource(k.components)
    const live = new LiveLessons(k, source, [lesson])
    try {
      runs.push(await recordRun(live, lesson.name, changes))
    } finally {
      live.runner.close()
      source.close()
      await k.connect.kill()
    }
  }
  return { name: lesson.name, settings: lesson.settings ?? {}, runs }
}

if (import.meta.main) {
  const recordings: LessonRecording[] = []
  for (const lesson of NODE_LESSONS) recordings.push(await recordLesson(lesson))
  // One line for each round's text, and one for its steps.
  const json = JSON.stringify(recordings).replaceAll(
    /\{"(?:name|changes|context)":|"steps":/g,
    '\n$&',
  )
  const lines = [
    '// Generated by tools/lesson-recordings.ts from real runs. Do not edit.',
    "import type { LessonRecording } from './recorded-lesson.ts'\n",
    `export const RECORDINGS: readonly LessonRecording[] = ${json}\n`,
  ]
  writeFileSync(FILE, lines.join('\n'))
}
