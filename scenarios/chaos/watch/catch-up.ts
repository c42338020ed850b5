// Waits for the application to work again after a fault, and notices when it does not.
import type { Source } from '../input/source.ts'
import type { ApplicationProgress } from './progress.ts'
import { QuietTimer } from './quiet-timer.ts'
import type { Item } from '../record-id.ts'
import type { RunClock } from '../run-clock.ts'
import type { Application } from '../app/application.ts'
import { COMMIT_MS } from './completion.ts'

export interface CatchUpStall {
  readonly quietMs: number
  /** The instance whose consumer has stopped, if there is one. */
  readonly silent: string | null
}

export interface CatchUpOptions {
  readonly clock: RunClock
  readonly progress: ApplicationProgress
  readonly source: Source
  readonly app: Application
  /** Whether the input is a list, so that no later record may follow one that is missing. */
  readonly isFinite: boolean
  readonly timeoutMs: number
  /** Replaces `timeoutMs` if a consumer has also stopped sending requests. */
  readonly silenceMs: number
  readonly lastFetchMs: () => number
  readonly onWaiting: (text: string) => void
}

export class CatchUp {
  /** The first stall that `wait` has found. */
  stall: CatchUpStall | null = null
  readonly #options: CatchUpOptions

  constructor(options: CatchUpOptions) {
    this.#options = options
  }

  /** Waits until the application has stalled, or a new input of each partition has taken its usual route. */
  async wait(): Promise<CatchUpStall | null> {
    const stall = this.stall ?? (await this.#follow(Infinity))
    if (stall === null) await this.#awaitGaps()
    return (this.stall ??= stall)
  }

  /** Like `wait`, but during a fault, which excuses a stall. */
  async waitAtMost(limitMs: number): Promise<void> {
    await this.#follow(limitMs)
  }

  async #follow(limitMs: number): Promise<CatchUpStall | null> {
    const { clock, source, app, timeoutMs, silenceMs, lastFetchMs, onWaiting } = this.#options
    const startedMs = clock.nowMs()
    const known = source.items.length

    await source.burst(new Set(source.items.map(({ partition }) => partition)).size)
    // For a workload, the goal is the next ID that the service accepts.
    const goals = new Map(source.items.map(({ partition }, index) => [partition, index]))
    if (goals.has(-1)) goals.set(-1, known)
    const timer = new QuietTimer(clock, onWaiting)
    let hangs = 0
    while (clock.nowMs() - startedMs < limitMs) {
      await this.#refresh()
      const lagging = [...goals].flatMap(([partition, goal]) => {
        const next = this.#findPending(partition)
        return next <= goal ? `${partition}:${next}` : []
      })
      const consumers = (await app.checkConsumers?.(startedMs)) ?? 'working'
      if (lagging.length === 0 && consumers === 'working') return null
      if (consumers === 'restarted') hangs += 1

      const quietMs = timer.measure(`${lagging.join()} ${hangs}`, timeoutMs)
      const sinceMs = clock.nowMs() - silenceMs / 2
      const silent =
        quietMs >= silenceMs ? app.findSilent?.(sinceMs, lastFetchMs() > sinceMs) : undefined
      if (silent !== undefined) return { quietMs: silenceMs, silent }
      if (quietMs >= timeoutMs) return { quietMs: timeoutMs, silent: null }
    }
    return null
  }

  /** Until its offset is committed, the next fault would deliver a skipped input again, and hide the bug. */
  async #awaitGaps(): Promise<void> {
    const { clock, source, progress } = this.#options
    const endMs = clock.nowMs() + COMMIT_MS
    const overtaken = [...Map.groupBy(source.items, ({ partition }) => partition)].flatMap(
      ([partition, items]) =>
        partition < 0
          ? []
          : items.slice(0, items.findLastIndex((item) => progress.isProcessed(item)) + 1),
    )
    while (clock.nowMs() < endMs && !overtaken.every((item) => progress.isDone(item)))
      await this.#refresh()
  }

  /**
   * The index of a partition's first unfinished input after the last that arrived. A later input that
   * needs no output proves nothing, because many clients keep fetching while their handler is stuck.
   */
  #findPending(partition: number): number {
    const { source, progress, isFinite } = this.#options
    let pending = source.items.length
    let isPassed = false

    for (let index = pending - 1; index >= 0; index -= 1) {
      const item = source.items[index] as Item
      if (item.partition !== partition) continue

      const hasArrived = progress.hasArrived(item)
      isPassed ||= progress.isProcessed(item)
      if (hasArrived === true || (isPassed && isFinite)) break
      if (hasArrived === false || !(isPassed || progress.isDone(item))) pending = index
    }
    return pending
  }

  /** Pauses and updates the progress. A slow sink is read less often. */
  async #refresh(): Promise<void> {
    const { clock, progress, app } = this.#options
    const startedMs = clock.nowMs()
    await progress.refresh()
    await clock.sleep(Math.max(app.pacing.pollMs, clock.nowMs() - startedMs))
    progress.update()
  }
}
