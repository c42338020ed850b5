import type { Action } from '../model/playground.ts'
import type { MessageState } from '../../failures/history/traffic.ts'
import type { SimulationWait } from '../../scenarios/simulator/index.ts'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import type { SimWorld } from '../../src/sim/sim-world.ts'
import type { Activity } from './activity.ts'
import type { RunSpec, TimedAction } from './link.ts'

const PREPARATION_LIMIT_US = 300_000_000
const CHECK_LENGTH = 8

/** A point at which a single step stops: a message's arrival or, without an ID, a recorded step. */
export type Stop = Pick<MessageState, 'kind'> & { readonly id: number | null }

/**
 * Simulates an activity forwards, and applies the actions of its spec at their times. It pauses
 * only between two microseconds, so the trace does not depend on where it has paused.
 */
export class ActivityRun {
  readonly activity: Activity
  /** When the activity was prepared; null until then. */
  startUs: number | null = null
  /** Why the run cannot continue. */
  error: string | null = null
  /** Whether the trace hash differs from the one in the spec's `check`. */
  hasDiverged = false
  /** The messages that arrived in the last microsecond before the run paused. */
  arrivals: Stop[] = []
  readonly #world: SimWorld
  #spec: RunSpec
  #applied = 0
  #arrivalsUs = -1
  #wait: { readonly of: SimulationWait; readonly deadlineUs: number } | null = null

  constructor(activity: Activity, spec: RunSpec) {
    const { backend, observer } = activity.stage
    this.activity = activity
    this.#world = backend.world
    this.#spec = spec
    const arrive = (stop: Stop): void => {
      this.#forgetOldArrivals()
      this.arrivals.push(stop)
    }
    observer.onArrival = arrive
    activity.onStep = () => arrive({ id: null, kind: 'coordinate' })
  }

  /** Includes the actions that are still to come. */
  get spec(): RunSpec {
    return this.#spec
  }

  get nowUs(): number {
    return this.#world.scheduler.nowUs
  }

  get eventsRun(): number {
    return this.#world.scheduler.eventsRun
  }

  get hasLaterActions(): boolean {
    return this.#applied < this.#spec.actions.length
  }

  traceHash(): string {
    return this.#world.trace.hash()
  }

  /**
   * Runs until `targetUs`, or until the end of a microsecond in which the activity became prepared,
   * an action was applied, or `stop` held after an event. A failure sets `error`.
   */
  async advance(targetUs: number, stop: () => boolean): Promise<void> {
    if (this.error !== null) return
    const { eventsRun } = this
    const shouldStop = (): boolean => {
      this.#forgetOldArrivals()
      return this.#isNewlyPrepared() || (this.eventsRun > eventsRun && stop())
    }
    const actionUs = this.#spec.actions[this.#applied]?.[0] ?? Infinity
    const limitUs = this.startUs === null ? PREPARATION_LIMIT_US : Infinity
    try {
      await this.#runUntil(Math.min(targetUs, actionUs, limitUs), shouldStop)
      await this.#finishMicrosecond()
      if (this.#isNewlyPrepared()) this.#begin()
      else if (this.nowUs >= limitUs)
        throw new KafketteError('TIMEOUT', 'The cluster did not start')
      await this.#applyDueActions()
    } catch (error) {
      this.error = messageOf(error)
    }
    this.#forgetOldArrivals()
  }

  /** The spec that `act` would produce. */
  specWith(action: Action): RunSpec {
    const actions: TimedAction[] = [...this.#spec.actions.slice(0, this.#applied)]
    actions.push([this.nowUs, action])
    return { ...this.#spec, actions, check: this.#check() }
  }

  /** Replaces the actions that are still to come. Throws `ConfigError` if it is not possible now. */
  async act(action: Action): Promise<void> {
    const spec = this.specWith(action)
    try {
      this.#apply(action)
    } catch (error) {
      if (!(error instanceof ConfigError)) this.error = messageOf(error)
      throw error
    }
    this.#spec = spec
    this.#applied = spec.actions.length
    await this.advance(this.nowUs, () => false)
  }

  #apply(action: Action): void {
    if (this.error !== null) throw new ConfigError('The run has failed. Restart it to continue.')
    if (this.startUs === null) throw new ConfigError('The cluster is still starting')
    this.activity.apply(action)
    this.activity.stage.observer.checkFaults()
  }

  #isNewlyPrepared(): boolean {
    return this.startUs === null && this.activity.phase !== 'preparing'
  }

  #begin(): void {
    this.startUs = this.nowUs
    if (this.#spec.actions.length === 0) this.#compareCheck()
  }

  async #applyDueActions(): Promise<void> {
    const { actions } = this.#spec
    for (;;) {
      const next = actions[this.#applied]
      if (next === undefined || next[0] > this.nowUs) return
      this.#applied += 1
      if (this.#applied === actions.length) this.#compareCheck()
      try {
        this.#apply(next[1])
      } catch (error) {
        const text = `Action ${this.#applied} of the link cannot be repeated: ${messageOf(error)}`
        throw new ConfigError(text)
      }
      await this.#finishMicrosecond()
    }
  }

  #compareCheck(): void {
    const check = this.#check()
    this.hasDiverged = check !== (this.#spec.check ?? check)
    this.#spec = { ...this.#spec, check: this.#spec.check ?? check }
  }

  #check(): string {
    return this.traceHash().slice(0, CHECK_LENGTH)
  }

  #finishMicrosecond(): Promise<void> {
    return this.#runUntil(this.nowUs, () => false)
  }

  /** Ends the activity's waits at the same points as `runPlanAsync` does. */
  async #runUntil(limitUs: number, stop: () => boolean): Promise<void> {
    const { waits } = this.activity
    for (;;) {
      const current = waits?.current ?? null
      if (current === null) this.#wait = null
      else if (current !== this.#wait?.of) {
        this.#wait = { of: current, deadlineUs: this.nowUs + Math.round(current.limitMs * 1000) }
      }
      const deadlineUs = this.#wait?.deadlineUs ?? Infinity
      const isMet = current?.until ?? ((): boolean => false)
      const limitMs = (Math.min(limitUs, deadlineUs) - this.nowUs) / 1000
      await this.#world.runUntilAsync(() => isMet() || stop(), limitMs, { settles: 'marked' })
      const isExpired = this.nowUs >= deadlineUs && this.#world.scheduler.nextAtUs() > this.nowUs
      if (!isMet() && !isExpired) return
      waits?.resume(isMet())
    }
  }

  #forgetOldArrivals(): void {
    if (this.#arrivalsUs === this.nowUs) return
    this.#arrivalsUs = this.nowUs
    if (this.arrivals.length > 0) this.arrivals = []
  }
}
