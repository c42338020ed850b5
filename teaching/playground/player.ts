import type { Action } from '../model/playground.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Activity } from './activity.ts'
import { assertLinkable, MAX_TIME_US, type RunSpec } from './link.ts'
import { ActivityRun } from './run.ts'
import { Timeline, type Snapshot } from './timeline.ts'

/** Bounds the time for which one call occupies the worker. */
const EVENTS_PER_CALL = 3000
/** How far a step looks for a message. */
const STEP_LIMIT_US = 10_000_000
/** A snapshot of every arrival is affordable while a call is this short and runs this few events. */
const CAPTURED_CALL = { us: 100_000, events: 40 }
/** A run that is repeated takes snapshots of this many arrivals before its target. */
const RECAPTURED_ARRIVALS = 100

interface Seek {
  readonly targetUs: number
  readonly captureFromUs: number
}

/**
 * Moves a playhead through a run in both directions. The recent past comes from snapshots. For any
 * earlier time, and to act in the past, it repeats the run from its seed.
 */
export class RunPlayer {
  /** The message at whose arrival the last step ended. */
  message: number | null = null
  readonly #create: () => Activity
  #run: ActivityRun
  #timeline = new Timeline()
  #playheadUs = 0
  #endUs = 0
  #seek: Seek | null
  /** How many events the last call of `#play` ran. */
  #lastEvents = 0

  /** The playhead goes to `targetUs`, or to the start of the run if that is later. */
  constructor(create: () => Activity, spec: RunSpec, targetUs: number) {
    this.#create = create
    this.#run = new ActivityRun(create(), spec)
    this.#seek = { targetUs, captureFromUs: Infinity }
  }

  get run(): ActivityRun {
    return this.#run
  }

  get playheadUs(): number {
    return this.#playheadUs
  }

  /** The latest time that the run has reached with its present actions. */
  get endUs(): number {
    return Math.max(this.#endUs, this.#run.spec.actions.at(-1)?.[0] ?? 0)
  }

  /** Null unless it is seeking. */
  get targetUs(): number | null {
    return this.#seek?.targetUs ?? null
  }

  get isAtHead(): boolean {
    return this.#playheadUs === this.#run.nowUs
  }

  /** Whether the run is being repeated up to an action that it already has. */
  get hasLaterActions(): boolean {
    return (this.#run.spec.actions.at(-1)?.[0] ?? 0) > this.#playheadUs
  }

  snapshot(): Snapshot {
    const past = this.isAtHead ? undefined : this.#timeline.snapshotAt(this.#playheadUs)
    return past ?? this.#timeline.capture(this.#run)
  }

  /** Returns the ID of the incident at which it has stopped, or null. */
  async advance(us: number): Promise<number | null> {
    if (this.#seek !== null) {
      await this.#continueSeek(this.#seek)
      return null
    }

    this.message = null
    const burst = this.#burstAtPlayhead()
    const targetUs = Math.min(this.#playheadUs + us, MAX_TIME_US)
    const stop = this.#timeline.stopBetween(this.#playheadUs, targetUs)

    if (stop !== undefined || targetUs <= this.#run.nowUs) {
      this.#playheadUs = stop?.atUs ?? targetUs
    } else {
      const { activity } = this.#run
      const captures = us <= CAPTURED_CALL.us && this.#lastEvents <= CAPTURED_CALL.events
      await this.#play(targetUs, captures ? 0 : Infinity, () => activity.burst !== burst)
    }

    const reached = this.#burstAtPlayhead()
    return reached === burst || this.hasLaterActions ? null : (reached ?? null)
  }

  async step(includesRoutine: boolean): Promise<void> {
    await this.#finishSeek()
    const fromUs = this.#playheadUs
    const find = (): ReturnType<Timeline['arrivalAfter']> =>
      this.#timeline.arrivalAfter(fromUs, includesRoutine)
    if (find() === undefined) {
      const limitUs = Math.min(this.#run.nowUs + STEP_LIMIT_US, MAX_TIME_US)
      await this.#play(limitUs, 0, () => find() !== undefined)
    }
    const arrival = find()
    this.#playheadUs = arrival?.atUs ?? this.#run.nowUs
    this.message = arrival?.message ?? null
  }

  /** Goes back by `STEP_LIMIT_US`, or to the start of the run, if no earlier arrival is known. */
  async back(includesRoutine: boolean): Promise<void> {
    await this.#finishSeek()
    const fromUs = this.#playheadUs
    const arrival = this.#timeline.arrivalBefore(fromUs, includesRoutine)
    const startUs = this.#run.startUs ?? 0
    await this.seek(arrival?.atUs ?? Math.max(startUs, fromUs - STEP_LIMIT_US))
    this.message = arrival?.message ?? null
  }

  async seek(atUs: number): Promise<void> {
    const targetUs = Math.max(atUs, this.#run.startUs ?? 0)
    this.message = null
    if (targetUs < this.#run.nowUs && this.#timeline.snapshotAt(targetUs) !== undefined) {
      this.#playheadUs = targetUs
      this.#seek = null
      return
    }
    this.#seek = { targetUs, captureFromUs: Infinity }
    if (targetUs < this.#run.nowUs) this.#repeat(targetUs)
    await this.#continueSeek(this.#seek)
  }

  async act(action: Action): Promise<void> {
    if (this.#seek !== null) throw new ConfigError('The run is not ready for an action yet')
    await this.#rewind()
    assertLinkable(this.#run.specWith(action))
    await this.#run.act(action)
    this.#endUs = this.#run.nowUs
    this.message = null
  }

  async traceHash(): Promise<string> {
    await this.#finishSeek()
    await this.#rewind()
    return this.#run.traceHash()
  }

  #burstAtPlayhead(): Activity['burst'] {
    const past = this.isAtHead ? undefined : this.#timeline.snapshotAt(this.#playheadUs)
    return (past ?? this.#run.activity).burst
  }

  /** Brings the simulation itself back to the playhead. */
  async #rewind(): Promise<void> {
    if (this.isAtHead) return
    this.#repeat(this.#playheadUs)
    await this.#finishSeek()
  }

  #repeat(targetUs: number): void {
    const captureFromUs = this.#timeline.timeBefore(targetUs, RECAPTURED_ARRIVALS) ?? Infinity
    this.#run = new ActivityRun(this.#create(), this.#run.spec)
    this.#timeline = new Timeline()
    this.#seek = { targetUs, captureFromUs }
  }

  async #finishSeek(): Promise<void> {
    while (this.#seek !== null) await this.#continueSeek(this.#seek)
  }

  async #continueSeek({ targetUs, captureFromUs }: Seek): Promise<void> {
    const run = this.#run
    const budget = run.eventsRun + EVENTS_PER_CALL
    const isDone = (): boolean =>
      run.error !== null || (run.startUs !== null && run.nowUs >= targetUs)
    while (!isDone() && run.eventsRun < budget) {
      const limitUs = run.startUs === null ? Infinity : targetUs
      await this.#runToArrival(limitUs, captureFromUs, () => run.eventsRun >= budget)
    }
    this.#playheadUs = run.nowUs
    if (isDone()) this.#seek = null
  }

  /**
   * Stops early when the budget is used up or the activity begins to wait for the viewer. It checks
   * `isDone` at each snapshot and each burst of incidents.
   */
  async #play(targetUs: number, captureFromUs: number, isDone: () => boolean): Promise<void> {
    const run = this.#run
    const { eventsRun } = run
    const budget = eventsRun + EVENTS_PER_CALL
    let { burst } = run.activity
    let wasWaiting = run.activity.phase === 'waiting'
    const stop = (): boolean =>
      run.eventsRun >= budget ||
      run.activity.burst !== burst ||
      (!wasWaiting && run.activity.phase === 'waiting' && !run.hasLaterActions)
    while (run.error === null && run.nowUs < targetUs && !stop() && !isDone()) {
      wasWaiting &&= run.activity.phase === 'waiting'
      await this.#runToArrival(targetUs, captureFromUs, stop)
      burst = run.activity.burst
    }
    this.#playheadUs = run.nowUs
    this.#lastEvents = run.eventsRun - eventsRun
  }

  /** Runs until the next arrival that needs a snapshot, and otherwise only notes the arrivals. */
  async #runToArrival(limitUs: number, captureFromUs: number, stop: () => boolean): Promise<void> {
    const run = this.#run
    const timeline = this.#timeline
    const isPrepared = run.startUs !== null
    const noteArrivals = (): boolean => {
      if (isPrepared) timeline.addArrivals(run.nowUs, run.arrivals)
      return isPrepared && run.arrivals.length > 0
    }
    await run.advance(limitUs, () => {
      const hasArrived = noteArrivals()
      return (hasArrived && run.nowUs >= captureFromUs) || stop()
    })
    noteArrivals()
    if (run.nowUs >= captureFromUs) timeline.capture(run)
    else timeline.forgetSnapshots()
    this.#endUs = Math.max(this.#endUs, run.nowUs)
  }
}
