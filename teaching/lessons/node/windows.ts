import type { WindowRun } from '../../../dashboard/model/index.ts'
import { ClickCount, WINDOW_MS, type ClickCountOptions } from './click-count.ts'
import { count, list } from '../api/phrases.ts'
import type { LessonEnvironment } from '../api/environment.ts'
import { defineLesson, type Lesson, type Round } from '../api/lesson.ts'
import { findLesson, LESSONS } from '../catalogue.ts'
import { fixtureOf } from '../runner/fixture-host.ts'

const VIEW = ['windows'] as const
/** Ten evenly spaced clicks in each of two windows. */
const CLICKS_MS = Array.from({ length: 20 }, (_, index) => 50 + index * 100)
const SHORT_INTERVAL_MS = 250
const LONG_INTERVAL_MS = 1500
/** Two short commit intervals, in which a result that depended on the wall clock would appear. */
const IDLE_MS = 2 * SHORT_INTERVAL_MS

const PER_CLICK = 'One per click'
const PER_COMMIT = 'One per commit'
const PER_WINDOW = 'One per window'
const RESULT_RATE = {
  question: 'How many results does the application emit?',
  choices: [PER_CLICK, PER_COMMIT, PER_WINDOW],
  action: 'Send 20 clicks',
  view: VIEW,
} as const

const ALL_FINAL = 'Yes, every result is final'
const SOME_INTERMEDIATE = 'No, some are still intermediate'
const AT_WINDOW_END = 'When the window ends'
const AFTER_NEXT_CLICK = 'After the next click'
const STILL_WAITING = 'Not even after the next click'

type RunOptions = Omit<ClickCountOptions, 'graceMs'>

interface Setup {
  readonly env: LessonEnvironment
  readonly graceMs: number
  /** Oldest first. */
  readonly runs: ClickCount[]
}

export const windows: Lesson = defineLesson({
  ...findLesson('windows', LESSONS),
  settings: {
    windows: { 'size.ms': String(WINDOW_MS), 'grace.ms': ['0', '60000'] },
    'rounds 1, 2 and 4': { 'commit.interval.ms': String(SHORT_INTERVAL_MS) },
    'round 3': { 'commit.interval.ms': String(LONG_INTERVAL_MS) },
  },
  async prepare(env, { windows }) {
    const setup: Setup = { env, graceMs: Number(windows['grace.ms']), runs: [] }
    // The view exists before the first run.
    fixtureOf(env).exhibits = () =>
      [null, ...setup.runs].map((app, index) => ({
        id: `windows-${index}`,
        view: 'windows',
        run: app?.state() ?? null,
      }))
    const rounds = [uncachedRound, shortIntervalRound, longIntervalRound, suppressRound]
    return rounds.map((round) => round(setup))
  },
})

function uncachedRound(setup: Setup): Round {
  return {
    ...RESULT_RATE,
    context:
      'A Kafka Streams application counts the clicks on a page in tumbling windows of 1 s. It will receive ten clicks in each of two windows. It commits every 250 ms, and its record cache is turned off.',
    explanation:
      'A windowed count is a table, and its output is the stream of updates to that table. Kafka Streams does not wait for the end of a window. Each input record updates the count, and each result replaces the previous one for the same key and window.',
    act: async () => {
      const { run, facts } = await countClicks(setup, {
        name: 'uncached',
        title: 'No cache, commit every 250 ms',
        commitIntervalMs: SHORT_INTERVAL_MS,
        isCached: false,
      })
      return { answer: resultRateOf(run), facts }
    },
  }
}

function shortIntervalRound(setup: Setup): Round {
  return {
    ...RESULT_RATE,
    context:
      'The record cache is on by default. It keeps only the latest update for each key and window. The application will run again with the cache, and with the same `commit.interval.ms` of 250 ms.',
    explanation:
      'A commit marks the input as processed, so it must first flush the cache and emit the current count of every changed window. If the commit interval is shorter than the window, commits fall inside every window and emit intermediate results. With `exactly_once_v2`, the default interval is only 100 ms.',
    act: async () => {
      const { run, facts } = await countClicks(setup, {
        name: 'short',
        title: 'Cache, commit every 250 ms',
        commitIntervalMs: SHORT_INTERVAL_MS,
      })
      return { answer: resultRateOf(run), facts }
    },
  }
}

function longIntervalRound(setup: Setup): Round {
  return {
    context:
      'The application will now commit every 1.5 s, so the commit interval is longer than the window.',
    question: 'Does it emit only final counts?',
    choices: [ALL_FINAL, SOME_INTERMEDIATE],
    action: 'Send 20 clicks',
    view: VIEW,
    explanation:
      'A longer interval emits fewer results, and emits them later. It does not make them final: commits follow the wall clock and are not aligned with windows, so a commit can still fall inside a window. A full cache also emits results before the commit.',
    act: async () => {
      const { run, facts } = await countClicks(setup, {
        name: 'long',
        title: 'Cache, commit every 1.5 s',
        commitIntervalMs: LONG_INTERVAL_MS,
      })
      const isAllFinal = run.windows.every(({ results }) => results.every((each) => each.isFinal))
      return { answer: isAllFinal ? ALL_FINAL : SOME_INTERMEDIATE, facts }
    },
  }
}

function suppressRound(setup: Setup): Round {
  const { env, graceMs } = setup
  return {
    context: `\`suppress(Suppressed.untilWindowCloses())\` emits only a window's final count. The grace period is ${graceMs / 1000} s, and commits are 250 ms apart. After the two windows the input pauses, and then one more click arrives.`,
    question: 'When does the application emit the count of the second window?',
    choices: [AT_WINDOW_END, AFTER_NEXT_CLICK, STILL_WAITING],
    action: 'Send 20 clicks, then one more',
    view: VIEW,
    explanation:
      'A window closes when stream time reaches its end plus the grace period. Stream time is the largest record timestamp that the task has seen, so it stands still without input. `suppress` gives one result per window at any commit interval, but a window stays open until a record with a late enough timestamp arrives.',
    act: async () => {
      const app = addRun(setup, {
        name: 'suppressed',
        title: 'Cache and suppress, commit every 250 ms',
        commitIntervalMs: SHORT_INTERVAL_MS,
        isSuppressed: true,
      })
      const isEmitted = (): boolean => (app.state().windows[1]?.results.length ?? 0) > 0
      let wasEmittedWhileIdle = false
      await app.run(async () => {
        await app.send(CLICKS_MS)
        await env.during('the input to resume', () => env.sleep(IDLE_MS))
        wasEmittedWhileIdle = isEmitted()
        await app.send([app.elapsedMs])
      })
      const late = isEmitted() ? AFTER_NEXT_CLICK : STILL_WAITING
      return { answer: wasEmittedWhileIdle ? AT_WINDOW_END : late, facts: await factsOf(app) }
    },
  }
}

function addRun({ env, graceMs, runs }: Setup, options: RunOptions): ClickCount {
  const app = new ClickCount(env, { ...options, graceMs })
  runs.push(app)
  return app
}

async function countClicks(
  setup: Setup,
  options: RunOptions,
): Promise<{ readonly run: WindowRun; readonly facts: readonly string[] }> {
  const app = addRun(setup, options)
  await app.run(() => app.send(CLICKS_MS))
  return { run: app.state(), facts: await factsOf(app) }
}

async function factsOf(app: ClickCount): Promise<readonly string[]> {
  const { windows, commitsMs } = app.state()
  return [
    ...windows.map(
      ({ startMs, endMs, results }) =>
        `Counts for ${startMs / 1000}–${endMs / 1000} s: ${list(results.map((each) => each.count))}`,
    ),
    `The output topic has ${count(await app.countOutput(), 'record')} after ${count(commitsMs.length, 'commit')}.`,
  ]
}

function resultRateOf({ windows, commitsMs }: WindowRun): string {
  if (windows.every(({ inputsMs, results }) => results.length === inputsMs.length)) return PER_CLICK
  if (windows.every(({ results }) => results.length === 1)) return PER_WINDOW
  const isPerCommit = windows.every(({ results }) => results.length <= commitsMs.length)
  return isPerCommit ? PER_COMMIT : 'More than one per commit'
}
