import { LessonEnvironment } from '../../../teaching/lessons/api/environment.ts'
import { prepareLesson, type PreparedRound } from '../../../teaching/lessons/api/lesson.ts'
import type {
  Configs,
  Lesson,
  LessonCluster,
  Observation,
} from '../../../teaching/lessons/index.ts'
import { SimLessonHost } from '../../../teaching/playground/lessons/sim-host.ts'
import { describeIncident } from './expected-incidents.ts'

/** The runners allow an action no more. */
const TIMEOUT_MS = 30_000

/** A lesson environment on a simulated cluster, whose time passes only in `run` and `idle`. */
export function simulateEnvironment(seed = 1, cluster?: LessonCluster) {
  const host = new SimLessonHost(seed, cluster)
  const env = new LessonEnvironment(host)
  const { world } = host.stage.backend
  const advance = (isDone: () => boolean, ms: number) =>
    world.runUntilAsync(isDone, ms, { settles: 'marked' })
  return {
    host,
    env,
    world,
    idle: (ms: number) => advance(() => false, ms),
    run: async <T>(work: () => Promise<T>, timeoutMs = TIMEOUT_MS): Promise<T> => {
      let isDone = false
      const result = env.run(work, timeoutMs)
      void Promise.allSettled([result]).then(() => (isDone = true))
      await advance(() => isDone, 2 * timeoutMs)
      return result
    },
  }
}

export interface PlayOptions {
  readonly seed?: number
  readonly changes?: Configs
  /** The time that passes before each action. */
  readonly readingMs?: number
  readonly onStart?: (host: SimLessonHost) => void
}

export type PlayedRound = PreparedRound & Observation & { readonly durationMs: number }

/** Runs every round of a lesson in the simulator. */
export async function playLesson(lesson: Lesson, options: PlayOptions = {}) {
  const { seed = 1, changes, readingMs = 0, onStart } = options
  const sim = simulateEnvironment(seed, lesson.cluster)
  const { host, env, world } = sim
  onStart?.(host)
  const rounds: PlayedRound[] = []
  const incidents: string[] = []
  for (const round of await sim.run(() => prepareLesson(lesson, env, changes), 2 * TIMEOUT_MS)) {
    await sim.idle(readingMs)
    const startMs = env.nowMs()
    const observation = await sim.run(round.act)
    rounds.push({ ...round, ...observation, durationMs: env.nowMs() - startMs })
    incidents.push(...host.stage.observer.frame().incidents.map(describeIncident))
  }
  return { rounds, incidents, traceHash: world.trace.hash() }
}
