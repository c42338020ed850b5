// Sliding windows (KIP-450). A record at time t has a left window that ends at t, and a right window
// that starts at t + 1. A right window is created only once it contains a record. The timestamp of a
// stored row is that of its latest record, which distinguishes the neighbours of a new record.
// Windows are updated in Java's order, which is the order of the output.
import { isNull } from '../api/arguments.ts'
import type { AnyRecord, Operator } from '../graph/dsl-graph.ts'
import type { TableRow } from '../graph/plans.ts'
import { WindowTable, type WindowTableOptions } from './window-table.ts'

interface StoredWindow {
  readonly startMs: number
  readonly row: TableRow
}

export function aggregateSlidingWindows(options: WindowTableOptions): Operator {
  const { sizeMs } = options
  return (context) => {
    const table = new WindowTable(context, options)
    return (record) => {
      const { key, value, timestampMs } = record
      if (isNull(key) || isNull(value)) {
        context.dropRecord(`its ${isNull(key) ? 'key' : 'value'} is null in an aggregation`)
        return
      }
      table.advanceStreamTime(timestampMs)
      if (!table.checkOpen(timestampMs)) return
      const neighbours = new Neighbours(table, record, sizeMs)
      if (timestampMs < sizeMs) return neighbours.addEarlyRecord()
      neighbours.addRecord()
      table.emitClosedWindows(record)
    }
  }
}

/** The stored windows around one record. */
class Neighbours {
  readonly #table: WindowTable
  readonly #record: AnyRecord
  readonly #sizeMs: number
  /** The windows that contain the record, oldest first. */
  readonly #containing: StoredWindow[] = []
  /** The latest window that ends before the record. */
  readonly #before: StoredWindow | null = null
  /** The first row of the record's right window, if that window must be created. */
  readonly #rightRow: TableRow | null = null

  constructor(table: WindowTable, record: AnyRecord, sizeMs: number) {
    this.#table = table
    this.#record = record
    this.#sizeMs = sizeMs
    const { key, timestampMs } = record
    const fromMs = Math.max(0, timestampMs - 2 * sizeMs)
    let hasRightWindow = false
    for (const entry of table.store.fetch(key, fromMs, timestampMs + 1, { reverse: true })) {
      const window = { startMs: entry.key.window.startMs, row: entry.value }
      if (window.startMs > timestampMs) hasRightWindow = true
      else if (window.startMs + sizeMs >= timestampMs) this.#containing.push(window)
      else {
        this.#before = window
        break
      }
    }
    const latest = this.#containing[0]
    this.#containing.reverse()
    if (!hasRightWindow && latest !== undefined && latest.row.timestampMs > timestampMs) {
      // A separate copy, because an aggregator may modify the row that it is given.
      this.#rightRow = table.store.get(key, latest.startMs) ?? latest.row
    }
  }

  addRecord(): void {
    const { timestampMs } = this.#record
    const leftStartMs = timestampMs - this.#sizeMs
    for (const { startMs, row } of this.#containing.toReversed()) this.#add(startMs, row)
    const oldest = this.#containing[0]
    const left = oldest?.startMs === leftStartMs ? oldest : null
    // An earlier record with the same timestamp has already created all the windows.
    if (left !== null && left.row.timestampMs >= timestampMs) return
    const before = this.#before
    const previousMs = (before ?? left)?.row.timestampMs ?? -Infinity
    if (previousMs + 1 >= leftStartMs) this.#createRightWindowOf(previousMs)
    if (left === null) {
      if (before !== null && previousMs >= leftStartMs) {
        this.#add(leftStartMs, before.row, before.startMs)
      } else this.#add(leftStartMs, null)
    }
    this.#createOwnRightWindow()
  }

  /** The left window would start before 0, so all such records share the window that starts at 0. */
  addEarlyRecord(): void {
    const first = this.#containing[0]
    const shared = first?.startMs === 0 ? first.row : null
    for (const { startMs, row } of this.#containing) if (startMs > 0) this.#add(startMs, row)
    this.#createOwnRightWindow()
    if (shared !== null && shared.timestampMs < this.#record.timestampMs) {
      this.#createRightWindowOf(shared.timestampMs)
    }
    this.#add(0, shared)
  }

  /** The new record is the first one in the right window of the record at `previousMs`. */
  #createRightWindowOf(previousMs: number): void {
    const exists = this.#containing.some(({ startMs }) => startMs === previousMs + 1)
    if (!exists) this.#add(previousMs + 1, null)
  }

  #createOwnRightWindow(): void {
    if (this.#rightRow === null) return
    this.#table.create(this.#record, this.#record.timestampMs + 1, this.#rightRow)
  }

  #add(startMs: number, row: TableRow | null, rowStartMs?: number): void {
    if (this.#table.checkOpen(startMs)) this.#table.add(this.#record, startMs, row, rowStartMs)
  }
}
