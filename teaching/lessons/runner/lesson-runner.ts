import { shorten } from '../../../src/base/shorten.ts'
import type { FaultState } from '../../../dashboard/model/index.ts'
import type { LessonProgress, LessonState } from '../../model/lesson-state.ts'
import { ConfigError, hasErrorCode, messageOf } from '../../../src/base/errors.ts'
import { LessonEnvironment } from '../api/environment.ts'
import type { LessonHost } from '../api/host.ts'
import { prepareLesson, type Lesson, type PreparedRound } from '../api/lesson.ts'
import { listSettings, type Configs } from '../api/settings.ts'
import { findLesson, summaryOf } from '../catalogue.ts'
import { builtInCode } from '../code/rounds.ts'

const PREPARE_TIMEOUT_MS = 60_000
const ACTION_TIMEOUT_MS = 30_000
const NO_RESULT = { prediction: null, waitingFor: null, result: null, error: null } as const

/** The environment of one attempt at a lesson: a simulation, or the demo's cluster. */
export interface Venue {
  readonly host: LessonHost
  /** Resolves when the cluster is running, and has no state from an earlier attempt. */
  open(env: LessonEnvironment): Promise<void>
  /** Runs the lesson's preparation or a round's action, and lets the student follow it. */
  present<T>(
    env: LessonEnvironment,
    part: 'preparation' | 'action',
    run: () => Promise<T>,
  ): Promise<T>
  /** The active faults, whether the lesson or the student has caused them. */
  faults(): readonly FaultState[]
  /** Describes the student's faults in this attempt, if the venue knows who caused each fault. */
  studentFaults?(): readonly string[]
  /** Called once, when the attempt ends. */
  close(): void
}

/** One run of a lesson, from its start until another lesson starts. */
interface Attempt {
  readonly lesson: Lesson
  readonly venue: Venue
  readonly env: LessonEnvironment
  isClosed: boolean
  rounds: readonly PreparedRound[]
  progress: LessonProgress
  /** The IDs of the active faults that the lesson has caused. */
  ownFaults: ReadonlySet<string>
}

/**
 * Runs one lesson at a time. Commands return at once, and the work continues on the host's clock. A
 * command that does not fit the current step is a repetition, and is ignored.
 */
export class LessonRunner {
  readonly #lessons: readonly Lesson[]
  readonly #createVenue: (lesson: Lesson) => Venue
  readonly #actionTimeoutMs: number
  readonly #completed = new Set<string>()
  #attempt: Attempt | null = null
  #revision = 0

  constructor(
    lessons: readonly Lesson[],
    createVenue: (lesson: Lesson) => Venue,
    actionTimeoutMs: number = ACTION_TIMEOUT_MS,
  ) {
    this.#lessons = lessons
    this.#createVenue = createVenue
    this.#actionTimeoutMs = actionTimeoutMs
  }

  get state(): LessonState {
    return {
      revision: this.#revision,
      lessons: this.#lessons.map(summaryOf),
      completed: [...this.#completed],
      current: this.progress,
    }
  }

  /** Null before the first lesson. */
  get progress(): LessonProgress | null {
    return this.#attempt?.progress ?? null
  }

  /** Starts or restarts a lesson. Throws `ConfigError` for an unknown name or setting. */
  start(name: string, changes: Configs = {}): void {
    const lesson = findLesson(name, this.#lessons)
    const settings = listSettings(lesson.settings ?? {}, changes)
    const last = this.progress
    const isSame =
      last?.lesson === name && settings.every(({ value }, at) => value === last.settings[at]?.value)
    if (isSame && last.phase === 'preparing') return
    this.close()
    const step = ++this.#revision
    const venue = this.#createVenue(lesson)
    const env = new LessonEnvironment(venue.host, (waitingFor) =>
      this.#update(attempt, { waitingFor }),
    )
    const attempt: Attempt = {
      lesson,
      venue,
      env,
      isClosed: false,
      rounds: [],
      progress: { lesson: name, step, phase: 'preparing', round: null, settings, ...NO_RESULT },
      ownFaults: new Set(),
    }
    this.#attempt = attempt
    void this.#run(attempt, PREPARE_TIMEOUT_MS, async () => {
      await venue.open(env)
      env.host.note(`Lesson started: ${lesson.title}`)
      const prepare = (): Promise<readonly PreparedRound[]> => prepareLesson(lesson, env, changes)
      attempt.rounds = await venue.present(env, 'preparation', prepare)
      attempt.ownFaults = new Set(venue.faults().map(({ id }) => id))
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
    void this.#run(attempt, this.#actionTimeoutMs, () => this.#act(attempt, round))
  }

  /** Moves from a result to the next round, if there is one. */
  advance(step: number): void {
    const attempt = this.#attemptAt(step, 'observed')
    if (attempt !== null) this.#ask(attempt, attempt.progress.round?.number ?? 0)
  }

  /** Fails the current lesson with an error that its code has left unhandled. */
  fail(error: unknown): void {
    // An abandoned lesson's pending calls reject with this code.
    if (this.#attempt === null || hasErrorCode(error, 'LESSON_ENDED')) return
    this.#fail(this.#attempt, error)
  }

  /** Ends the current lesson, kills its clients and removes its faults. */
  close(): void {
    const attempt = this.#attempt
    if (attempt === null || attempt.isClosed) return
    attempt.isClosed = true
    attempt.venue.close()
    attempt.env.close()
  }

  #attemptAt(step: number, phase: LessonProgress['phase']): Attempt | null {
    const { progress } = this
    return progress?.step === step && progress.phase === phase ? this.#attempt : null
  }

  #ask(attempt: Attempt, index: number): void {
    const next = attempt.rounds[index]
    if (next === undefined) return
    const { act: _, explanation: __, ...text } = next
    const code = next.code ?? builtInCode(attempt.lesson.name, attempt.progress.settings, index)
    const round = { ...text, code, number: index + 1, count: attempt.rounds.length }
    this.#update(attempt, { step: this.#revision + 1, phase: 'predicting', round, ...NO_RESULT })
  }

  async #act(attempt: Attempt, round: PreparedRound): Promise<void> {
    const { venue, env } = attempt
    const others = venue.faults().filter(({ id }) => !attempt.ownFaults.has(id))
    const observation = await venue.present(env, 'action', () => {
      env.host.note(`Lesson action: ${round.action}`)
      return round.act()
    })
    if (attempt.isClosed) return
    // The student's faults are tracked separately, so that later rounds report them too.
    const own = venue.faults().filter(({ id }) => !others.some((fault) => fault.id === id))
    attempt.ownFaults = new Set(own.map(({ id }) => id))
    if (round === attempt.rounds.at(-1)) this.#completed.add(attempt.lesson.name)
    const otherFaults = venue.studentFaults?.() ?? others.map(({ text }) => text)
    const { answer, facts } = observation
    const result = { answer, facts: [...facts], explanation: round.explanation, otherFaults }
    this.#update(attempt, { phase: 'observed', waitingFor: null, result })
  }

  /** Never rejects. */
  async #run(attempt: Attempt, timeoutMs: number, work: () => Promise<void>): Promise<void> {
    try {
      await attempt.env.run(work, timeoutMs)
    } catch (error) {
      this.#fail(attempt, error)
    }
  }

  /** Ends the attempt, and leaves the nodes as they are for inspection. */
  #fail(attempt: Attempt, error: unknown): void {
    if (attempt.isClosed) return
    const message = describeFailure(error, attempt)
    this.#update(attempt, { phase: 'failed', waitingFor: null, result: null, error: message })
    this.close()
  }

  #update(attempt: Attempt, change: Partial<LessonProgress>): void {
    if (attempt.isClosed) return
    attempt.progress = { ...attempt.progress, ...change }
    this.#revision += 1
  }
}

function describeFailure(error: unknown, { progress, venue }: Attempt): string {
  const when = progress.waitingFor === null ? '' : ` while waiting for ${progress.waitingFor}`
  const [firstLine = ''] = messageOf(error).split('\n')
  const reason = shorten(firstLine).replace(/\.$/, '') || 'an error without a message'
  const failure = `The lesson failed${when}: ${reason}.`
  const faults = venue.faults().map(({ text }) => text)
  if (faults.length === 0) return failure
  return `${failure} Active faults: ${faults.join('; ')}. Restart the lesson to repair the cluster.`
}
