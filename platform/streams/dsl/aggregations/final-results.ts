import type { OperatorContext } from '../../api/processor.ts'
import type { Windowed } from '../../api/record.ts'
import { forwardAs, type AnyRecord } from '../graph/dsl-graph.ts'

const EXPIRED = 'they expired first; increase retentionMs, or use suppress()'

export interface FinalResult {
  readonly key: Windowed<unknown>
  readonly value: unknown
  readonly timestampMs: number
}

/** How the windows of a store are found once they have closed. */
export interface ClosedWindows {
  /** The bound of a window by which the store is scanned. */
  readonly bound: 'startMs' | 'endMs'
  /** A window is closed if its bound is at least this far before the close time. */
  readonly lagMs: number
  scan(fromMs: number, toMs: number): Iterable<FinalResult>
}

/** Implements the emit strategy `onWindowClose` for one task (KIP-825). */
export class FinalResults {
  readonly #context: OperatorContext
  readonly #storeName: string
  readonly #windows: ClosedWindows
  /** The number of windows that are not emitted yet, by their bound. */
  readonly #pending = new Map<number, number>()
  /** The name under which the total of `#pending` is committed. */
  readonly #totalName: string
  #nextScanWallMs = 0

  constructor(context: OperatorContext, storeName: string, windows: ClosedWindows) {
    this.#context = context
    this.#storeName = storeName
    this.#windows = windows
    this.#totalName = `${storeName} pending`
    this.#trackRestored()
  }

  /** Records that a window was created (1) or deleted (-1). */
  track(boundMs: number, change: number): void {
    const { metadata } = this.#context
    const previous = this.#pending.get(boundMs) ?? 0
    const count = Math.max(0, previous + change)
    if (count > 0) this.#pending.set(boundMs, count)
    else this.#pending.delete(boundMs)
    metadata.set(this.#totalName, (metadata.get(this.#totalName) ?? 0) + count - previous)
  }

  /** Emits the windows that have closed since the last scan, with the headers of `trigger`. */
  emit(trigger: AnyRecord, closeTimeMs: number): void {
    const context = this.#context
    const wallMs = context.currentSystemTimeMs()
    if (wallMs < this.#nextScanWallMs) return
    this.#nextScanWallMs = wallMs + context.emitIntervalMs
    const { bound, lagMs } = this.#windows
    const fromMs = this.#firstPendingMs()
    const toMs = closeTimeMs - lagMs
    if (toMs < fromMs) return
    for (const { key, value, timestampMs } of this.#windows.scan(fromMs, toMs)) {
      this.track(key.window[bound], -1)
      forwardAs(context, trigger, key, { newValue: value, oldValue: null }, timestampMs)
    }
    context.metadata.set(this.#storeName, closeTimeMs)
    this.#reportExpired(fromMs, toMs)
  }

  #firstPendingMs(): number {
    const lastCloseTimeMs = this.#context.metadata.get(this.#storeName)
    return lastCloseTimeMs === undefined ? 0 : lastCloseTimeMs - this.#windows.lagMs + 1
  }

  /** Reports the committed windows that the store no longer returns, because they have expired. */
  #trackRestored(): void {
    const { metadata } = this.#context
    const committed = metadata.get(this.#totalName) ?? 0
    metadata.set(this.#totalName, 0)
    for (const { key } of this.#windows.scan(this.#firstPendingMs(), Number.MAX_SAFE_INTEGER)) {
      this.track(key.window[this.#windows.bound], 1)
    }
    const lost = committed - (metadata.get(this.#totalName) ?? 0)
    if (lost <= 0) return
    this.#context.dropRecord(EXPIRED, `final results in ${this.#storeName} (${lost} in total)`)
  }

  /** Java loses the windows that expire between two scans without notice. */
  #reportExpired(fromMs: number, toMs: number): void {
    const at = this.#windows.bound === 'startMs' ? 'start' : 'end'
    for (const [boundMs, count] of this.#pending) {
      if (boundMs > toMs) continue
      this.track(boundMs, -count)
      const cause = boundMs < fromMs ? 'they had closed before the task was restarted' : EXPIRED
      const subject = `the final results in ${this.#storeName} with window ${at} ${boundMs} (${count} in total)`
      this.#context.dropRecord(cause, subject)
    }
  }
}
