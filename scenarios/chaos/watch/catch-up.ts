// Waits for the application to work again after a fault, and notices when it does not.
import type { Source } from '../input/input-feed.ts'
import type { Instance } from '../app/instance.ts'
import type { Progress } from './progress.ts'
import { QuietTimer } from './quiet-timer.ts'
import type { Item } from '../record-id.ts'
import { formatMs, type RunClock } from '../run-clock.ts'
import type { Supervisor } from '../app/supervisor.ts'

const POLL_MS = 25
/** Longer than the default auto-commit interval. */
const GAP_MS = 6000

export interface Stall {
  readonly text: string
  readonly quietMs: number
  /** The instance whose consumer has stopped, if there is one. */
  readonly silent: Instance | undefined
}

export interface CatchUpOptions {
  readonly clock: RunClock
  readonly progress: Progress
  readonly source: Source
  readonly supervisor: Supervisor
  readonly timeoutMs: number
  /** Replaces `timeoutMs` if a consumer has also stopped sending requests. */
  readonly silenceMs: number
  /** The shortest pause between two reads of a sink. */
  readonly pollMs?: number
  readonly lastFetchMs: () => number
  /** Names the members that rebalances are waiting for. */
  readonly rebalances: () => Promise<readonly string[]>
  readonly onWaiting: (text: string) => void
}

export class CatchUp {
  /** The first stall that `wait` has found. */
  stall: Stall | null = null
  readonly #options: CatchUpOptions

  constructor(options: CatchUpOptions) {
    this.#options = options
  }

  /** Waits until the application has processed a new input of each partition, or has stalled. */
  async wait(): Promise<Stall | null> {
    const stall = this.stall ?? (await this.#follow(Infinity))
    if (stall === null) await this.#awaitGaps()
    return (this.stall ??= stall)
  }

  /** Like `wait`, but during a fault, which excuses a stall. */
  async waitAtMost(limitMs: number): Promise<void> {
    await this.#follow(limitMs)
  }

  async #follow(limitMs: number): Promise<Stall | null> {
    const { clock, source, supervisor, timeoutMs, silenceMs, onWaiting } = this.#options
    const [startedMs, known] = [clock.nowMs(), source.items.length]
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
      const absent = this.#findAbsent(startedMs)
      // A client may hang in a later transaction than that of the awaited inputs.
      const isInCommit = supervisor.instances.some(
        (each) => each.isAvailable && each.addedOffsetsMs !== null,
      )
      if (lagging.length === 0 && absent === undefined && !isInCommit) return null
      if (await supervisor.restartIfClientHangs()) hangs += 1
      const quietMs = timer.measure(`${lagging.join()} ${hangs}`, timeoutMs)
      const quiet = quietMs >= silenceMs ? (absent ?? this.#findSilent()) : undefined
      const silent = quiet?.isJoining === true ? undefined : quiet
      if (silent !== undefined || quietMs >= timeoutMs) return this.#describe(silent)
    }
    return null
  }

  /** Until its offset is committed, the next fault would deliver a skipped input again, and hide the bug. */
  async #awaitGaps(): Promise<void> {
    const { clock, source, progress } = this.#options
    const endMs = clock.nowMs() + GAP_MS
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
   * The index of a partition's first unfinished input after the last processed one. A later input that
   * needs no output proves nothing, because many clients keep fetching while their handler is stuck.
   */
  #findPending(partition: number): number {
    const { source, progress } = this.#options
    let pending = source.items.length
    for (let index = pending - 1; index >= 0; index -= 1) {
      const item = source.items[index] as Item
      if (item.partition !== partition) continue
      if (progress.isProcessed(item)) break
      if (!progress.isDone(item)) pending = index
    }
    return pending
  }

  /** Pauses and updates the progress. A slow sink is read less often. */
  async #refresh(): Promise<void> {
    const { clock, progress, pollMs = POLL_MS } = this.#options
    const startedMs = clock.nowMs()
    await progress.refresh()
    await clock.sleep(Math.max(pollMs, clock.nowMs() - startedMs))
    progress.update()
  }

  /** The other instances would hide one whose consumer has stopped. */
  #findAbsent(sinceMs: number): Instance | undefined {
    const { instances } = this.#options.supervisor
    if (instances.length < 2) return undefined
    return instances.find(
      (each) => each.isAvailable && each.memberIds.size > 0 && each.lastSeenMs < sinceMs,
    )
  }

  #findSilent(): Instance | undefined {
    const { supervisor, clock, silenceMs, lastFetchMs } = this.#options
    const limitMs = clock.nowMs() - silenceMs / 2
    if (lastFetchMs() > limitMs) return undefined
    return supervisor.instances.find((each) => each.memberIds.size > 0 && each.lastSeenMs < limitMs)
  }

  async #describe(silent: Instance | undefined): Promise<Stall> {
    const { supervisor, timeoutMs, silenceMs, rebalances } = this.#options
    const text =
      silent === undefined
        ? describeStall(timeoutMs)
        : `${supervisor.nameOf(silent)} is still running, but has stopped consuming: it made no progress for ${formatMs(silenceMs)}, and sends no heartbeats`
    return {
      text: supervisor.withOutput([text, ...(await rebalances())].join('\n'), silent),
      quietMs: silent === undefined ? timeoutMs : silenceMs,
      silent,
    }
  }
}

export function describeStall(quietMs: number): string {
  return `The application made no progress for ${formatMs(quietMs)}, although the cluster was healthy and input remained`
}
