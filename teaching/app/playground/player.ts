import type { Speed } from '../../../dashboard/app/replay/format-speed.ts'
import {
  applyPatch,
  EMPTY_FRAME,
  type FeedItem,
  type Frame,
  type IncidentState,
} from '../../../dashboard/model/index.ts'
import type { Action, ActivityState, PlaygroundApi, Update } from '../../model/playground.ts'
import type { MessageDetail } from '../../../failures/history/traffic.ts'
import { messageOf } from '../../../dashboard/app/format.ts'
import { LagHistory } from '../../../dashboard/app/state/lag-history.ts'
import type { RunRequest } from './run-request.ts'
import { speedFactor } from './speed.ts'

/** After a longer gap between animation frames, simulated time falls behind instead of jumping. */
const MAX_GAP_MS = 250
/** The simulated time of one call while the player skips ahead. */
const SKIP_MS = 500
/** A key that is held down must not queue steps that continue long after its release. */
const MAX_QUEUED_STEPS = 4

/** The state that the page shows until a run is prepared. */
const NOTHING: Pick<PlayerState, 'frame' | 'feed' | 'activity'> = {
  frame: EMPTY_FRAME,
  feed: [],
  activity: {},
}

export type PlayedRun = Omit<Update, 'patch' | 'feed' | 'activity' | 'message' | 'incident'>

export interface PlayerState {
  /** Null until the first run has begun. */
  readonly run: PlayedRun | null
  /** Counts the runs that were begun. */
  readonly runNumber: number
  readonly isFromLink: boolean
  readonly frame: Frame
  readonly feed: readonly FeedItem[]
  readonly lagHistory: LagHistory
  readonly activity: ActivityState
  /** `skipping` plays as fast as possible until the activity has a result. */
  readonly mode: 'paused' | 'playing' | 'skipping'
  /** The loss or duplicate at which the run has paused itself. Playing or moving on clears it. */
  readonly incident: IncidentState | null
  readonly speed: Speed
  readonly showsRoutine: boolean
  /** The message at which a step stopped. It changes with the frame, and before `selected`. */
  readonly stoppedAt: number | null
  readonly selected: Selection | null
}

interface Selection {
  /** Null after a step that found no message. */
  readonly id: number | null
  /** Null if the worker no longer keeps the message. */
  readonly detail: MessageDetail | null
}

/** Whether a lesson's action, a scenario or a challenge's test is under way. */
export function awaitsResult({ run, activity }: Pick<PlayerState, 'run' | 'activity'>): boolean {
  const { lesson, scenario, sandbox } = activity
  // A scenario that the viewer has changed ends without an outcome.
  if (run?.phase === 'waiting') return false
  if (scenario !== undefined) return scenario.outcome === null
  return lesson?.current?.phase === 'acting' || sandbox?.challenge?.verdict === 'testing'
}

/** A recording has steps, but no messages. */
export function isRecording({ lesson }: ActivityState): boolean {
  const name = lesson?.current?.lesson
  return lesson?.lessons.find((each) => each.name === name)?.isRecorded === true
}

/**
 * Moves the playhead of a `PlaygroundApi`, one call at a time, and keeps the state at the playhead.
 * A command resolves when its seek has ended, and rejects if the worker rejects it.
 */
export class PagePlayer {
  state: PlayerState = {
    run: null,
    runNumber: 0,
    isFromLink: false,
    ...NOTHING,
    lagHistory: new LagHistory(),
    mode: 'paused',
    incident: null,
    speed: 1,
    showsRoutine: false,
    stoppedAt: null,
    selected: null,
  }
  readonly #api: PlaygroundApi
  readonly #listeners = new Set<() => void>()
  #latest = NOTHING
  #queue: Promise<unknown> = Promise.resolve()
  #queued = 0
  /** Incremented by each command that supersedes the earlier ones. */
  #epoch = 0
  #lastTickMs: number | null = null
  #dueTickMs: number | null = null
  /** The run pauses only when it begins to wait, so the viewer can play a run that is waiting. */
  #wasWaiting = false

  constructor(api: PlaygroundApi) {
    this.#api = api
  }

  /** Returns a function that ends the subscription. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /**
   * A new run plays, and a link opens paused. It resolves before the run is prepared, with false if
   * a later command has replaced it. A rejected request leaves the current run as it is.
   */
  load(request: RunRequest): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const begin = async (): Promise<void> => {
        const isLink = 'link' in request
        const update = await (isLink
          ? this.#api.open(request.link, request.atMs)
          : this.#api.start(request.setup, request.seed))
        const { run, runNumber, speed } = this.state
        const defaultSpeed = ['lesson', 'welcome'].includes(update.setup.kind) ? 'auto' : 1
        this.#wasWaiting = false
        this.#lastTickMs = null
        this.#apply(update, {
          ...NOTHING,
          runNumber: runNumber + 1,
          isFromLink: isLink,
          lagHistory: new LagHistory(),
          mode: isLink ? 'paused' : 'playing',
          speed: run?.setup.kind === update.setup.kind ? speed : defaultSpeed,
          selected: null,
        })
        resolve(true)
      }
      this.#interrupt(begin).then(() => resolve(false), reject)
    })
  }

  /**
   * Call it once per animation frame. A frame that comes during a call is served right after that
   * call, because waiting for the next frame would halve the frame rate of a slow computer.
   */
  async tick(nowMs: number): Promise<void> {
    this.#dueTickMs = nowMs
    while (this.#dueTickMs !== null && this.#queued === 0) {
      const { run, mode, speed, frame } = this.state
      const gapMs = Math.min(MAX_GAP_MS, this.#dueTickMs - (this.#lastTickMs ?? this.#dueTickMs))
      this.#lastTickMs = mode === 'paused' ? null : this.#dueTickMs
      this.#dueTickMs = null
      // A seek is still under way if the command that interrupted it was rejected.
      if (run === null || (mode === 'paused' && run.phase !== 'seeking')) return
      const ms = mode === 'skipping' ? SKIP_MS : gapMs * speedFactor(speed, frame)
      await this.#enqueue(async () => this.#apply(await this.#advance(ms)))
    }
  }

  setMode(mode: PlayerState['mode']): void {
    if (this.state.run === null || this.state.run.phase === 'failed') return
    if (mode === 'skipping' && !awaitsResult(this.state)) return
    if (mode !== this.state.mode) this.#lastTickMs = null
    this.#set(mode === 'paused' ? { mode } : { mode, selected: null, incident: null })
  }

  toggle(): void {
    this.setMode(this.state.mode === 'paused' ? 'playing' : 'paused')
  }

  configure(settings: Partial<Pick<PlayerState, 'speed' | 'showsRoutine'>>): void {
    this.#set(settings)
  }

  /** Pauses at the arrival of the next (1) or previous (-1) message, and selects it. */
  async step(direction: -1 | 1): Promise<void> {
    if (this.state.run === null || this.#queued > MAX_QUEUED_STEPS) return
    this.setMode('paused')
    await this.#enqueue(async (epoch) => {
      const { showsRoutine } = this.state
      const call = direction === 1 ? this.#api.step(showsRoutine) : this.#api.back(showsRoutine)
      this.#apply(await call)
      if (!(await this.#finishSeek(epoch)) || isRecording(this.state.activity)) return
      await this.#inspect(this.state.stoppedAt)
    })
  }

  /** Pauses at this time. It replaces a seek that is under way. */
  async seek(atMs: number): Promise<void> {
    if (this.state.run === null) return
    this.setMode('paused')
    await this.#interrupt(async () => this.#apply(await this.#api.seek(atMs), { selected: null }))
  }

  /** Ends a seek at the time that it has reached. */
  stopSeeking(): Promise<void> {
    this.setMode('paused')
    return this.#interrupt(async () => {
      this.#apply(await this.#api.seek(this.state.run?.atMs ?? 0))
    })
  }

  /** An action resumes a lesson, and any other run that has paused itself. */
  act(action: Action): Promise<void> {
    return this.#enqueue(async () => {
      const isLesson = this.state.run?.setup.kind === 'lesson'
      const resumes =
        isLesson || this.state.run?.phase === 'waiting' || this.state.incident !== null
      const update = await this.#api.act(action)
      this.#apply(update, resumes ? { mode: 'playing', selected: null } : {})
      // A lesson pauses again if its next question follows at once.
      if (action.kind === 'predict' || action.kind === 'next-round') this.#wasWaiting = false
    })
  }

  /** Pauses and shows a message. Null closes the message. */
  async select(id: number | null): Promise<void> {
    if (id === null) return this.#set({ selected: null, stoppedAt: null })
    this.setMode('paused')
    if (id !== this.state.stoppedAt) this.#set({ stoppedAt: null })
    await this.#enqueue(() => this.#inspect(id))
  }

  /** Pauses, so that the hash belongs to the playhead that the page shows. */
  async traceHash(): Promise<string> {
    this.setMode('paused')
    await this.#queue
    return this.#api.traceHash()
  }

  #interrupt(command: () => Promise<void>): Promise<void> {
    this.#epoch += 1
    return this.#enqueue(command)
  }

  /** Runs the command after the earlier ones, and completes the seek that it begins. */
  #enqueue(command: (epoch: number) => Promise<void>): Promise<void> {
    const epoch = this.#epoch
    const run = async (): Promise<void> => {
      if (epoch === this.#epoch) await command(epoch)
      await this.#finishSeek(epoch)
    }
    this.#queued += 1
    const result = this.#queue.then(run).finally(() => (this.#queued -= 1))
    this.#queue = result.catch(() => {})
    return result
  }

  /** Resolves with false if a later command has interrupted the seek. */
  async #finishSeek(epoch: number): Promise<boolean> {
    while (epoch === this.#epoch && this.state.run?.phase === 'seeking') {
      this.#apply(await this.#advance(0))
    }
    return epoch === this.#epoch
  }

  /** A rejection ends the run, because the next animation frame would only repeat it. */
  async #advance(ms: number): Promise<Update> {
    try {
      return await this.#api.advance(ms)
    } catch (error) {
      const { run } = this.state
      const failed = run && { ...run, phase: 'failed' as const, error: messageOf(error) }
      this.#set({ run: failed, mode: 'paused' })
      throw error
    }
  }

  async #inspect(id: number | null): Promise<void> {
    const detail = id === null ? null : await this.#api.inspect(id)
    if (this.state.mode === 'paused') this.#set({ selected: { id, detail } })
  }

  /** The states that a seek passes are not shown, because the picture would flicker. */
  #apply(update: Update, changes: Partial<PlayerState> = {}): void {
    const { patch, feed, activity, message, incident: incidentId, ...run } = update
    const { mode, lagHistory } = { ...this.state, ...changes }
    const latest = {
      frame: applyPatch(this.#latest.frame, patch),
      feed: feed ?? this.#latest.feed,
      activity: activity ?? this.#latest.activity,
    }

    const beginsToWait = run.phase === 'waiting' && !this.#wasWaiting
    const hasSkipped = mode === 'skipping' && !awaitsResult({ run, ...latest })
    const found = latest.frame.incidents.find(({ id }) => id === incidentId)
    const incident = mode === 'skipping' || beginsToWait ? null : (found ?? null)
    const pauses = beginsToWait || incident !== null || run.phase === 'failed'

    this.#latest = latest
    this.#wasWaiting = run.phase === 'waiting'
    lagHistory.add(latest.frame)
    this.#set({
      ...changes,
      ...(run.phase !== 'seeking' && latest),
      run,
      stoppedAt: run.phase === 'seeking' ? null : message,
      incident,
      mode: pauses ? 'paused' : hasSkipped ? 'playing' : mode,
    })
  }

  #set(changes: Partial<PlayerState>): void {
    this.state = { ...this.state, ...changes }
    for (const listener of this.#listeners) listener()
  }
}
