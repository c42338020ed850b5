import type { TestContext } from 'vitest'
import { ClusterSource } from '../../../fixture/dashboard/cluster-source.ts'
import type { Configs, Lesson } from '../../../teaching/lessons/index.ts'
import { NODE_LESSONS } from '../../../teaching/lessons/node/node-lessons.ts'
import { listLessons } from '../../../teaching/lessons/runner/lesson-list.ts'
import { LiveLessons } from '../../../teaching/lessons/runner/live-lessons.ts'
import { startLessonCluster } from '../../../teaching/lessons/runner/start-demo.ts'
import type { RecordedRun } from '../../../teaching/playground/lessons/recorded-lesson.ts'
import { RECORDINGS } from '../../../teaching/playground/lessons/recordings.ts'
import { recordRun } from '../../../tools/lesson-recordings.ts'
import { DEFAULTS, EXPECTED_ANSWERS } from './expected-answers.ts'
import { describeIncident, EXPECTED_INCIDENTS } from './expected-incidents.ts'

/** `test:system` runs these. They stall, kill, lose a response, compact and have a recording. */
export const QUICK_LESSONS = ['failover', 'idempotence', 'compaction', 'connect', 'schemas']

/** What Kafka does in the lessons that the simulator cannot run. */
const NODE_ANSWERS: Record<string, string[]> = {
  schemas: [
    'Only a schema ID',
    'The registry rejects it',
    'The registry accepts it',
    '2 schemas',
    'Consumers first',
    'Producers first',
  ],
  windows: [
    'One per click',
    'One per commit',
    'No, some are still intermediate',
    'After the next click',
  ],
  mirroring: [
    'primary.orders',
    'Offset 0',
    'Offset 4',
    'They are acknowledged',
    'Offset 4',
    '4 orders lost, 2 processed twice',
  ],
}

interface LiveOptions {
  readonly lessons?: readonly Lesson[]
  readonly timeoutMs?: number
}

/** Starts the demo's cluster and runner for one test. */
export async function startLive({ onTestFinished }: TestContext, options: LiveOptions = {}) {
  const k = await startLessonCluster()
  const source = new ClusterSource(k.components)
  const lessons = listLessons(NODE_LESSONS, options.lessons)
  const live = new LiveLessons(k, source, lessons, options.timeoutMs)
  onTestFinished(async () => {
    live.runner.close()
    source.close()
    await k.connect.kill()
    await k.stop()
  })
  return { k, source, live, runner: live.runner }
}

export function defaultAnswers(name: string) {
  return NODE_ANSWERS[name] ?? EXPECTED_ANSWERS[name]?.[DEFAULTS]
}

/** Completes a lesson with the default settings, checks any recording, and returns the answers. */
export async function runLive(context: TestContext, name: string) {
  const recorded = NODE_LESSONS.find((lesson) => lesson.name === name)
  const { rounds } = await (recorded === undefined
    ? checkIncidents(context, name)
    : checkRecording(context, recorded, {}))
  return rounds.map(({ answer }) => answer)
}

/** Runs a portable lesson, whose frames must show the same incidents as in the simulator. */
async function checkIncidents(context: TestContext, name: string) {
  const { live, source } = await startLive(context)
  const incidents: string[] = []
  const run = await recordRun(live, name, {}, async () => {
    incidents.push(...live.amend(await source.frame()).incidents.map(describeIncident))
  })

  if (name === 'connect') {
    // How many records a task repeats depends on the time since its last offset commit.
    context.expect(incidents.filter((each) => !each.startsWith('duplicated'))).toEqual([])
  } else {
    context.expect(incidents).toEqual(EXPECTED_INCIDENTS[name]?.[DEFAULTS] ?? [])
  }
  return run
}

/** Runs a lesson that needs Node, and compares its texts and answers with the page's recording. */
export async function checkRecording(context: TestContext, lesson: Lesson, changes: Configs) {
  const { live } = await startLive(context)
  const recording = RECORDINGS.find(({ name }) => name === lesson.name)
  const run = recording?.runs.find(
    (each) => JSON.stringify(each.changes) === JSON.stringify(changes),
  )
  const fresh = await recordRun(live, lesson.name, changes)
  context
    .expect([recording?.settings, run && textsOf(run)], 'run "node tools/lesson-recordings.ts"')
    .toEqual([lesson.settings, textsOf(fresh)])
  return fresh
}

function textsOf({ exhibits, rounds }: RecordedRun) {
  return {
    exhibits,
    rounds: rounds.map(({ steps, facts, ...texts }) => ({
      ...texts,
      notes: steps.flatMap(([, , ...notes]) => notes),
      // The intermediate counts, the last click's window and the commits depend on timing.
      facts: exhibits[0]?.view === 'windows' ? facts.map(withoutCounts) : facts,
    })),
  }
}

function withoutCounts(fact: string) {
  return fact.replace(/\d+–\d+ s: (\d+, )*/, '').replace(/\d+ records? after \d+ commits?/, '')
}
