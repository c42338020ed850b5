import {
  EMPTY_FRAME,
  reuseUnchanged,
  type FeedItem,
  type Frame,
} from '../../dashboard/model/index.ts'
import type { ActivityState } from '../model/playground.ts'
import type { Activity } from './activity.ts'
import type { ActivityRun, Stop } from './run.ts'

const MAX_SNAPSHOTS = 2000
const MAX_ARRIVALS = 4000

/** Everything that the page shows at one time. */
export interface Snapshot {
  readonly atUs: number
  readonly frame: Frame
  readonly feed: readonly FeedItem[]
  readonly activity: ActivityState
  readonly phase: Activity['phase']
  readonly burst: Activity['burst']
}

export interface Arrival {
  readonly atUs: number
  readonly message: number | null
  readonly isRoutine: boolean
}

/**
 * The recent past of a run, so that stepping back rarely has to repeat the run. It has a snapshot of
 * every arrival since its first snapshot, and the times of some earlier arrivals.
 */
export class Timeline {
  #snapshots: Snapshot[] = []
  #arrivals: Arrival[] = []
  #last: Snapshot | null = null
  #feedVersion = -1
  #activityJson = ''

  /** Adds the arrivals at which the run has paused. */
  addArrivals(atUs: number, messages: readonly Stop[]): void {
    // Messages of the same microsecond are one step.
    const message = messages.find(({ kind }) => kind !== 'routine') ?? messages[0]
    if (message === undefined) return
    if (atUs === this.#arrivals.at(-1)?.atUs) this.#arrivals.pop()
    this.#arrivals.push({ atUs, message: message.id, isRoutine: message.kind === 'routine' })
    if (this.#arrivals.length > 2 * MAX_ARRIVALS) this.#arrivals.splice(0, MAX_ARRIVALS)
  }

  /** Adds the run's current state. Unchanged parts are shared with the previous snapshot. */
  capture({ activity, nowUs }: ActivityRun): Snapshot {
    const { observer } = activity.stage
    const last = this.#last
    const frame = reuseUnchanged(last?.frame ?? EMPTY_FRAME, observer.frame())
    const state = activity.state()
    const json = JSON.stringify(state)
    const hasSameFeed = last !== null && observer.feed.version === this.#feedVersion
    const snapshot: Snapshot = {
      atUs: nowUs,
      frame,
      feed: hasSameFeed ? last.feed : observer.feed.since(0),
      activity: last !== null && json === this.#activityJson ? last.activity : state,
      phase: activity.phase,
      burst: activity.burst,
    }
    this.#last = snapshot
    this.#feedVersion = observer.feed.version
    this.#activityJson = json
    if (this.#snapshots.at(-1)?.atUs === nowUs) this.#snapshots.pop()
    if (this.#snapshots.push(snapshot) > MAX_SNAPSHOTS) this.#snapshots.shift()
    return snapshot
  }

  /** Call when the run has passed an arrival without a snapshot. */
  forgetSnapshots(): void {
    if (this.#snapshots.length > 0) this.#snapshots = []
  }

  /** The latest snapshot that is not after the time. */
  snapshotAt(atUs: number): Snapshot | undefined {
    return this.#snapshots.findLast((snapshot) => snapshot.atUs <= atUs)
  }

  /** The first snapshot in the period at which a wait or a burst of incidents began. */
  stopBetween(afterUs: number, untilUs: number): Snapshot | undefined {
    return this.#snapshots.find(({ atUs, phase, burst }, index, all) => {
      if (atUs <= afterUs || atUs > untilUs) return false

      const before = all[index - 1]
      return (phase === 'waiting' && before?.phase !== 'waiting') || burst !== before?.burst
    })
  }

  arrivalBefore(beforeUs: number, includesRoutine: boolean): Arrival | undefined {
    return this.#arrivals.findLast(
      ({ atUs, isRoutine }) => atUs < beforeUs && (includesRoutine || !isRoutine),
    )
  }

  arrivalAfter(afterUs: number, includesRoutine: boolean): Arrival | undefined {
    return this.#arrivals.find(
      ({ atUs, isRoutine }) => atUs > afterUs && (includesRoutine || !isRoutine),
    )
  }

  /** The time of the `count`-th arrival before `beforeUs`, or of the earliest one that is known. */
  timeBefore(beforeUs: number, count: number): number | undefined {
    const index = this.#arrivals.findLastIndex(({ atUs }) => atUs < beforeUs)
    if (index < 0 || beforeUs > (this.#last?.atUs ?? 0)) return undefined
    return this.#arrivals[Math.max(0, index - count)]?.atUs
  }
}
