import type { Cluster } from '../../fixture/index.ts'
import type { ClusterSource } from '../../fixture/internal.ts'
import type { FaultState } from '../../observer/model/frame.ts'
import type { LessonProgress, LessonState } from '../../observer/model/lesson-state.ts'
import type { MirrorState } from '../../observer/model/mirror-state.ts'
import type { WindowRun } from '../../observer/model/windows-state.ts'
import { ConfigError, messageOf, TimeoutError } from '../../src/base/errors.ts'
import { findLesson, summaryOf } from './old-catalogue.ts'
import { cleanUp } from './cleanup.ts'
import type { Lesson, Round } from './lesson.ts'
import { LessonEnvironment } from './environment.ts'

const PREPARE_TIMEOUT_MS = 60_000
const ACTION_TIMEOUT_MS = 30_000
const NO_RESULT = { prediction: null, waitingFor: null, result: null, error: null } as const

/** One run of a lesson, from its start until another lesson starts. */
interface Attempt {
  readonly lesson: Lesson
  readonly env: LessonEnvironment
  rounds: readonly Round[]
  progress: LessonProgress
  /** The faults that were active when the current question was shown. */
  faults: readonly FaultState[]
}

/**
 * Runs one lesson at a time, for all viewers. Commands return at once, and the work continues in
 * the background. A command that does not fit the current step is a repetition, and is ignored.
 */
export class LessonRunner {
  readonly #k: Cluster
  readonly #source: ClusterSource
  readonly #lessons: readonly Lesson[]
  readonly #actionTimeoutMs: number
  readonly #completed = new Set<string>()
  /** The closed environments whose requests may still be in flight. */
  readonly #abandoned = new Set<LessonEnvironment>()
  #cleanup: Promise<unknown> = Promise.resolve()
  #attempt: Attempt | null = null
  #revision = 0

  constructor(
    k: Cluster,
    source: ClusterSource,
    lessons: readonly Lesson[],
    actionTimeoutMs: number = ACTION_TIMEOUT_MS,
  ) {
    this.#k = k
    this.#source = source
    this.#lessons = lessons
    this.#actionTimeoutMs = actionTimeoutMs
  }

  get state(): LessonState {
    return {
      revision: this.#revision,
      lessons: this.#lessons.map(summaryOf),
      completed: [...this.#completed],
      current: this.#attempt?.progress ?? null,
    }
  }

  /** Null unless the current lesson has a second cluster. */
  get mirror(): MirrorState | null {
    return this.#attempt?.env.mirror?.state() ?? null
  }

  /** Empty unless the current lesson has run a windowed count. */
  get windowRuns(): readonly WindowRun[] {
    return this.#attempt?.env.windowRuns.map((run) => run.state()) ?? []
  }

  /** Starts or restarts a lesson. Throws `ConfigError` for an unknown name. */
  start(name: string): void {
    const lesson = findLesson(name, this.#lessons)
    if (this.#attempt?.lesson === lesson && this.#attempt.progress.phase === 'preparing') return
    this.close()
    const step = ++this.#revision
    const attempt: Attempt = {
      lesson,
      env: new LessonEnvironment(this.#k, this.#source, (waitingFor) =>
        this.#update(attempt, { waitingFor }),
      ),
      rounds: [],
      progress: { lesson: name, step, phase: 'preparing', round: null, settings: [], ...NO_RESULT },
      faults: [],
    }
    this.#attempt = attempt
    void this.#run(attempt, PREPARE_TIMEOUT_MS, async () => {
      await attempt.env.during('the cluster to be reset', () => this.#cleanUp(attempt.env))
      this.#note(`Lesson started: ${lesson.title}`)
      attempt.rounds = await (await lesson.load()).prepare(attempt.env)
      attempt.faults = (await this.#source.frame()).faults
      this.#ask(attempt, 0)
    })
  }

  /** Records the prediction and runs the action. Throws `ConfigError` for an unknown choice. */
  predict(step: number, prediction: string): void {
    const attempt = this.#attemptAt(step, 'predicting')
    const round = attempt?.rounds[(attempt.progress.round?.number ?? 0) - 1]
    if (attempt === null || round === undefined) return
    if (!round.choices.includes(prediction)) {
      throw new ConfigError(`Expected one of ${JSON.stringify(round.choices)}, not "${prediction}"`)
    }
    this.#update(attempt, { phase: 'acting', prediction })
    this.#note(`Lesson action: ${round.action}`)
    void this.#run(attempt, this.#actionTimeoutMs, () => this.#act(attempt, round))
  }

  /** Moves from a result to the next round, if there is one. */
  advance(step: number): void {
    const attempt = this.#attemptAt(step, 'observed')
    if (attempt !== null) this.#ask(attempt, attempt.progress.round?.number ?? 0)
  }

  /** Ends the current lesson and kills its clients. */
  close(): void {
    if (this.#attempt === null) return
    this.#attempt.env.close()
    this.#abandoned.add(this.#attempt.env)
  }

  #attemptAt(step: number, phase: LessonProgress['phase']): Attempt | null {
    const progress = this.#attempt?.progress
    return progress?.step === step && progress.phase === phase ? this.#attempt : null
  }

  /** Cleanups run one after another, or a late one would delete the topics of a newer lesson. */
  #cleanUp(next: LessonEnvironment): Promise<void> {
    const cleanup = this.#cleanup.then(async () => {
      const envs = [...this.#abandoned]
      await withTimeout(cleanUp(next.k, envs), PREPARE_TIMEOUT_MS)
      for (const env of envs) this.#abandoned.delete(env)
    })
    this.#cleanup = cleanup.catch(() => undefined)
    return cleanup
  }

  #ask(attempt: Attempt, index: number): void {
    const next = attempt.rounds[index]
    if (next === undefined) return
    const { act: _, explanation: __, ...text } = next
    const round = { ...text, number: index + 1, count: attempt.rounds.length }
    this.#update(attempt, { step: this.#revision + 1, phase: 'predicting', round, ...NO_RESULT })
  }

  async #act(attempt: Attempt, round: Round): Promise<void> {
    const known = new Set(attempt.faults.map(({ id }) => id))
    const added = (await this.#source.frame()).faults.filter(({ id }) => !known.has(id))
    const observation = await round.act()
    // The viewer's faults stay unknown, so that later rounds report them too.
    const { faults } = await this.#source.frame()
    attempt.faults = faults.filter(({ id }) => !added.some((fault) => fault.id === id))
    attempt.env.signal.throwIfAborted()
    if (round === attempt.rounds.at(-1)) this.#completed.add(attempt.lesson.name)
    const otherFaults = added.map(({ text }) => text)
    const result = { ...observation, explanation: round.explanation, otherFaults }
    this.#update(attempt, { phase: 'observed', result })
  }

  /** Never rejects. A failure ends the attempt, and leaves the cluster as it is for inspection. */
  async #run(attempt: Attempt, timeoutMs: number, work: () => Promise<void>): Promise<void> {
    try {
      await withTimeout(work(), timeoutMs)
    } catch (error) {
      if (attempt.env.signal.aborted) return
      const { waitingFor } = attempt.progress
      const faults = (await this.#source.frame()).faults.map(({ text }) => text)
      const message = [
        `The lesson failed${waitingFor === null ? '' : ` while waiting for ${waitingFor}`}:`,
        `${messageOf(error).split('\n')[0]?.replace(/\.$/, '')}.`,
        ...(faults.length === 0 ? [] : [`Active faults: ${faults.join('; ')}.`]),
        'Restart the lesson to repair the cluster.',
      ].join(' ')
      this.#update(attempt, { phase: 'failed', waitingFor: null, error: message })
      attempt.env.close()
    }
  }

  #update(attempt: Attempt, change: Partial<LessonProgress>): void {
    if (attempt.env.signal.aborted) return
    attempt.progress = { ...attempt.progress, ...change }
    this.#revision += 1
  }

  #note(text: string): void {
    this.#source.feed.note(this.#source.nowMs(), 'lesson', ['notice', text])
  }
}

async function withTimeout(work: Promise<void>, timeoutMs: number): Promise<void> {
  const { promise, reject } = Promise.withResolvers<never>()
  const error = new TimeoutError(`Timed out after ${timeoutMs / 1000} s`)
  const timer = setTimeout(() => reject(error), timeoutMs).unref()
  await Promise.race([work, promise]).finally(() => clearTimeout(timer))
}
