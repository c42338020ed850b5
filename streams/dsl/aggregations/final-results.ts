import type { OperatorContext } from '../../api/processor.ts'
import type { Windowed } from '../../api/record.ts'
import { forwardAs, type AnyRecord } from '../graph/dsl-graph.ts'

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
  /** The number of windows that are not emitted yet, by their bound. Restored ones are missing. */
  readonly #pending = new Map<number, number>()
  #nextScanWallMs = 0

  constructor(context: OperatorContext, storeName: string, windows: ClosedWindows) {
    this.#context = context
    this.#storeName = storeName
    this.#windows = windows
  }

  /** Records that a window was created (1) or deleted (-1). */
  track(boundMs: number, change: 1 | -1): void {
    const count = (this.#pending.get(boundMs) ?? 0) + change
    if (count > 0) this.#pending.set(boundMs, count)
    else this.#pending.delete(boundMs)
  }

  /** Emits the windows that have closed since the last scan, with the headers of `trigger`. */
  emit(trigger: AnyRecord, closeTimeMs: number): void {
    const context = this.#context
    const wallMs = context.currentSystemTimeMs()
    if (wallMs < this.#nextScanWallMs) return
    this.#nextScanWallMs = wallMs + context.emitIntervalMs
    const { bound, lagMs } = this.#windows
    const lastCloseTimeMs = context.metadata.get(this.#storeName)
    const fromMs = lastCloseTimeMs === undefined ? 0 : lastCloseTimeMs - lagMs + 1
    const toMs = closeTimeMs - lagMs
    if (toMs < fromMs) return
    for (const { key, value, timestampMs } of this.#windows.scan(fromMs, toMs)) {
      this.track(key.window[bound], -1)
      forwardAs(context, trigger, key, { newValue: value, oldValue: null }, timestampMs)
    }
    context.metadata.set(this.#storeName, closeTimeMs)
    this.#reportExpired(fromMs, toMs)
  }

  /** Java loses the windows that expire between two scans without notice. */
  #reportExpired(fromMs: number, toMs: number): void {
    const at = this.#windows.bound === 'startMs' ? 'start' : 'end'
    for (const [boundMs, count] of this.#pending) {
      if (boundMs > toMs) continue
      this.#pending.delete(boundMs)
      const cause =
        boundMs < fromMs
          ? 'they had closed before the task was restarted'
          : 'they expired first; increase retentionMs, or use suppress()'
      const subject = `the final results in ${this.#storeName} with window ${at} ${boundMs} (${count} in total)`
      this.#context.dropRecord(cause, subject)
    }
  }
}
