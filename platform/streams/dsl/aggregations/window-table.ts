import type { OperatorContext } from '../../api/processor.ts'
import type { KeyValue, Windowed } from '../../api/record.ts'
import type { TimestampedWindowStore } from '../../api/stores.ts'
import type { AnyRecord } from '../graph/dsl-graph.ts'
import type { TableRow } from '../graph/plans.ts'
import { rowOrNull, UpdateForwarder, type OldValues } from '../graph/table-output.ts'
import type { Aggregation } from './aggregation.ts'
import { FinalResults } from './final-results.ts'

export interface WindowTableOptions {
  readonly aggregation: Aggregation
  readonly storeName: string
  readonly sizeMs: number
  readonly graceMs: number
  /** True for sliding windows, which also contain their end. */
  readonly includesEnd: boolean
  readonly emitsOnClose: boolean
  readonly oldValues: OldValues
}

/** The windows of one task of a tumbling, hopping or sliding aggregation. */
export class WindowTable {
  readonly store: TimestampedWindowStore<unknown, unknown>
  readonly #context: OperatorContext
  readonly #options: WindowTableOptions
  readonly #forwarder: UpdateForwarder | null = null
  readonly #finalResults: FinalResults | null = null
  /** The distance from a window's start to the first time that it does not contain. */
  readonly #spanMs: number
  readonly #time: OperatorTime

  constructor(context: OperatorContext, options: WindowTableOptions) {
    const { storeName } = options
    this.store = context.getStateStore(storeName)
    this.#context = context
    this.#options = options
    this.#time = new OperatorTime(context, storeName)
    this.#spanMs = options.sizeMs + (options.includesEnd ? 1 : 0)
    if (options.emitsOnClose) {
      this.#finalResults = new FinalResults(context, storeName, {
        bound: 'startMs',
        lagMs: this.#spanMs,
        scan: (fromMs, toMs) =>
          [...this.store.fetchAll(fromMs, toMs)]
            .sort(byStart)
            .map(({ key, value: row }) => ({ key, ...row })),
      })
    } else this.#forwarder = new UpdateForwarder(context, storeName, options.oldValues)
  }

  advanceStreamTime(timestampMs: number): void {
    this.#time.advance(timestampMs)
  }

  /** Reports the current record as dropped if the window has closed. */
  checkOpen(startMs: number): boolean {
    const { sizeMs, graceMs, includesEnd } = this.#options
    if (startMs + this.#spanMs + graceMs > this.#time.nowMs) return true
    const window = `[${startMs}, ${startMs + sizeMs}${includesEnd ? ']' : ')'}`
    this.#context.dropRecord(
      `it is too late for the window ${window}: stream time is ${this.#time.nowMs} and graceMs is ${graceMs}`,
    )
    return false
  }

  /**
   * Adds a record to an open window. `row` is the stored row of the window that starts at
   * `rowStartMs`, which is another window if a new sliding window starts as its copy.
   */
  add(
    record: AnyRecord,
    startMs: number,
    row: TableRow | null,
    rowStartMs: number = startMs,
  ): void {
    const { initial, add } = this.#options.aggregation
    const { key } = record
    // The old value is a separate copy, because an aggregator may modify its argument.
    const oldValue =
      this.#forwarder?.needsOldValue === true
        ? ((row === null ? null : this.store.get(key, rowStartMs)?.value) ?? initial())
        : null
    const aggregate = add(key, record.value ?? null, row === null ? initial() : row.value)
    const timestampMs = Math.max(record.timestampMs, row?.timestampMs ?? 0)
    if (this.#finalResults !== null) {
      const existed = this.store.get(key, startMs) !== null
      if (existed === (aggregate === null)) this.#finalResults.track(startMs, existed ? -1 : 1)
    }
    this.#put(record, startMs, aggregate, oldValue, timestampMs)
  }

  /** Creates a window that does not contain the current record. */
  create(record: AnyRecord, startMs: number, { value, timestampMs }: TableRow): void {
    this.#finalResults?.track(startMs, 1)
    this.#put(record, startMs, value, null, timestampMs)
  }

  emitClosedWindows(trigger: AnyRecord): void {
    this.#finalResults?.emit(trigger, this.#time.nowMs - this.#options.graceMs)
  }

  #put(
    { key, headers }: AnyRecord,
    startMs: number,
    value: unknown,
    oldValue: unknown,
    timestampMs: number,
  ): void {
    this.store.put(key, rowOrNull(value, timestampMs), startMs)
    if (this.#forwarder?.isImmediate !== true) return
    const window = { startMs, endMs: startMs + this.#options.sizeMs }
    this.#forwarder.forward({ key, window }, value, oldValue, timestampMs, headers)
  }
}

type StoredWindow = KeyValue<Windowed<unknown>, TableRow>

function byStart(one: StoredWindow, other: StoredWindow): number {
  return one.key.window.startMs - other.key.window.startMs
}

/**
 * The largest timestamp that a windowed aggregation has seen. As in Java, it is the operator's own
 * and not the task's. Unlike in Java, it is committed, so a restart does not reopen closed windows.
 */
export class OperatorTime {
  nowMs: number
  readonly #metadata: Map<string, number>
  readonly #name: string

  constructor({ metadata }: OperatorContext, storeName: string) {
    this.#metadata = metadata
    // A store name cannot contain a space, so this differs from the names that Java uses.
    this.#name = `${storeName} time`
    this.nowMs = metadata.get(this.#name) ?? -1
  }

  advance(timestampMs: number): void {
    if (timestampMs <= this.nowMs) return
    this.nowMs = timestampMs
    this.#metadata.set(this.#name, timestampMs)
  }
}
