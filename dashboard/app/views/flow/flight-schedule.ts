import type { Frame } from '../../../model/frame.ts'
import type { MessageState } from '../../../../failures/history/traffic.ts'
import { clamp } from './geometry.ts'

/** The real duration of the animation of a single step. */
export const GLIDE_MS = 450
/** The real time for which a message stays visible where it arrived or was lost. */
const [LINGER_MS, LINGER_PROBLEM_MS] = [120, 700]
/** The minimum real time for which a record is visible, even if it arrives sooner. */
const MIN_SHOWN_MS = 110
/** The animation of a message with a shorter latency is stretched, so that it can be seen. */
const MIN_EXACT_MS = 20
/** The real duration of a stretched animation, and the most that a backlog can speed it up. */
const [STRETCHED_MS, MAX_HURRY] = [600, 2.5]
/** Caps the elapsed time between two paints, so that a stalled page skips no animation. */
const MAX_STEP_MS = 100
/** The maximum number of stretched animations that a message waits for. */
const MAX_BACKLOG = 10
const MAX_SCHEDULED = 60
export const MAX_FLIGHTS = 24

export interface Flight {
  readonly message: MessageState
  /** From 0 at the sender to 1 at the receiver, or at the place where it is blocked or lost. */
  readonly progress: number
}

export interface Moment {
  readonly frame: Pick<Frame, 'atMs' | 'messages'>
  /** Null unless the frame's time is a continuous playhead. */
  readonly playhead: {
    readonly speed: number
    readonly isPaused: boolean
    readonly stoppedAt?: number | null
  } | null
  /** The real time. */
  readonly nowMs: number
  readonly isShown: (message: MessageState) => boolean
}

/** `start` and `end` are multiples of the duration of one stretched animation. */
interface Stretched {
  readonly message: MessageState
  readonly start: number
  readonly end: number
}

/**
 * Schedules the animation ("flight") of each message. A slow message follows the playhead exactly.
 * A fast one is stretched, and starts after the messages that may have caused it have arrived.
 */
export class FlightSchedule {
  #stretched: Stretched[] = []
  #clock = 0
  /** While this is set, new messages are skipped, so that the drawn ones stay consecutive. */
  #isFull = false
  #seen = new Set<number>()
  #last: Moment | null = null
  #glide: { readonly fromMs: number; readonly startedMs: number } | null = null

  /** Whether the flights will move even if no new frame arrives. */
  get isMoving(): boolean {
    return this.#stretched.length > 0 || this.#glide !== null
  }

  flightsAt(moment: Moment): readonly Flight[] {
    const { frame, playhead, isShown } = moment
    this.#advance(moment)
    const atMs = this.#playheadAt(moment)
    this.#last = moment
    const flights: Flight[] = []
    for (const message of frame.messages) {
      const progress = exactProgress(message, atMs, moment)
      const isStop = message.id === playhead?.stoppedAt
      if (progress !== null && (isStop || isShown(message))) flights.push({ message, progress })
    }
    for (const { message, start, end } of this.#stretched) {
      if (start > this.#clock) continue
      flights.push({ message, progress: Math.min(1, (this.#clock - start) / (end - start)) })
    }
    const rank = ({ message }: Flight): number =>
      message.id === playhead?.stoppedAt ? 3 : importanceOf(message)
    return flights.sort((a, b) => rank(a) - rank(b)).slice(-MAX_FLIGHTS)
  }

  #advance(moment: Moment): void {
    const { frame, playhead, nowMs, isShown } = moment
    const last = this.#last ?? moment
    const backlog = Math.max(0, ...this.#stretched.map(({ end }) => end - this.#clock))
    const stepMs = Math.min(nowMs - last.nowMs, MAX_STEP_MS)
    this.#clock += (stepMs / STRETCHED_MS) * clamp(backlog / 3, 1, MAX_HURRY)
    // A paused playground shows the cluster exactly as it is.
    const isReset = frame.atMs < last.frame.atMs || playhead?.isPaused === true
    this.#stretched = this.#stretched.filter(
      ({ message, end }) => !isReset && this.#clock < end + lingerOf(message) / STRETCHED_MS,
    )
    if (isReset || backlog < 1) this.#isFull = false
    if (isReset) this.#seen.clear()
    if (this.#last !== null && frame.messages === last.frame.messages && !isReset) return
    const due = frame.messages.filter((message) => needsStretching(message, moment))
    for (const message of due) {
      const isOld = playhead !== null && (isReset || message.arrivalMs < last.frame.atMs)
      if (!this.#seen.has(message.id) && !isOld && isShown(message)) this.#stretch(message)
    }
    this.#seen = new Set(due.map(({ id }) => id))
  }

  #stretch(message: MessageState): void {
    let start = this.#clock
    for (const earlier of this.#stretched) {
      if (mayCause(earlier.message, message)) start = Math.max(start, earlier.end)
      const { from, to } = earlier.message
      if (from === message.from && to === message.to) start = Math.max(start, earlier.start + 0.25)
    }
    const count = this.#stretched.length
    if (start - this.#clock > MAX_BACKLOG || count >= MAX_SCHEDULED) this.#isFull = true
    if (this.#isFull && (!isProblem(message) || count >= MAX_SCHEDULED + MAX_FLIGHTS)) return
    // A request for records is less interesting than the records.
    const isBrief = importanceOf(message) === 0 && message.kind !== 'coordinate'
    this.#stretched.push({ message, start, end: start + (isBrief ? 0.5 : 1) })
  }

  /** After a single step, the time moves smoothly to the new playhead. */
  #playheadAt({ frame: { atMs, messages }, playhead, nowMs }: Moment): number {
    const last = this.#last
    const stop = messages.find(({ id }) => id === playhead?.stoppedAt)
    if (stop === undefined || playhead?.isPaused !== true || last === null) this.#glide = null
    else if (stop.id !== last.playhead?.stoppedAt) {
      const duration = stop.arrivalMs - stop.sentMs
      const fromMs = clamp(last.frame.atMs, atMs - duration, atMs + duration)
      this.#glide = { fromMs, startedMs: nowMs }
    }
    if (this.#glide === null) return atMs
    const { fromMs, startedMs } = this.#glide
    const share = (nowMs - startedMs) / GLIDE_MS
    if (share < 1) return fromMs + (atMs - fromMs) * share * (2 - share)
    this.#glide = null
    return atMs
  }
}

function needsStretching(message: MessageState, { playhead }: Moment): boolean {
  const { status, sentMs, arrivalMs } = message
  if (status === 'blocked') return false
  return playhead === null || (arrivalMs - sentMs < MIN_EXACT_MS && status !== 'in-flight')
}

/** Null if the message is not in flight at `atMs`, or if its flight is stretched. */
function exactProgress(message: MessageState, atMs: number, moment: Moment): number | null {
  const { id, status, sentMs, arrivalMs } = message
  const { playhead } = moment
  if (status === 'blocked') return 1
  if (playhead === null) return null
  const progress = arrivalMs > sentMs ? (atMs - sentMs) / (arrivalMs - sentMs) : 1
  if (id === playhead.stoppedAt) return clamp(progress, 0, 1)
  if (progress < 0) return null
  if (playhead.isPaused)
    return progress < 1 || status === 'in-flight' ? Math.min(1, progress) : null
  if (arrivalMs - sentMs < MIN_EXACT_MS) return null
  const shownMs = isProblem(message)
    ? arrivalMs - sentMs + LINGER_PROBLEM_MS * playhead.speed
    : importanceOf(message) * MIN_SHOWN_MS * playhead.speed
  const isGone = status !== 'in-flight' && atMs > Math.max(arrivalMs, sentMs + shownMs)
  return isGone ? null : Math.min(1, progress)
}

/** A broker handles its partitions independently, but a client may react to any response. */
function mayCause(earlier: MessageState, later: MessageState): boolean {
  if (earlier.to !== later.from || earlier.arrivalMs > later.sentMs) return false
  const [a, b] = [earlier.partitions, later.partitions]
  if (typeof later.from === 'string' || a.length === 0 || b.length === 0) return true
  return a.some(({ id }) => b.some((other) => other.id === id))
}

function isProblem({ error, status }: MessageState): boolean {
  return error !== undefined || status === 'lost'
}

function lingerOf(message: MessageState): number {
  return isProblem(message) ? LINGER_PROBLEM_MS : LINGER_MS
}

function importanceOf(message: MessageState): number {
  if (isProblem(message)) return 2
  return message.partitions.some(({ count }) => count > 0) ? 1 : 0
}
