import type { LogTail } from '../../../dashboard/model/index.ts'
import type { RecordCell } from '../../../failures/history/traffic.ts'
import { END_OF_VALUE, FILLER } from '../history/payload.ts'

const PADDING = new RegExp(`[${END_OF_VALUE}]${FILLER}*…?$`)
const unpadded = new WeakMap<LogTail, LogTail>()

/** Removes the padding of a workload's payload, which `cellText` may have shortened. */
export function unpadCell<Cell extends RecordCell>(cell: Cell): Cell {
  const value = cell.value?.replace(PADDING, '') ?? null
  return value === cell.value ? cell : { ...cell, value }
}

export function withoutPadding(tail: LogTail): LogTail {
  const result = unpadded.get(tail) ?? { ...tail, cells: tail.cells.map(unpadCell) }
  unpadded.set(tail, result)
  return result
}
