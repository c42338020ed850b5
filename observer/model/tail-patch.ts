import type { LogCell, PartitionState } from './frame.ts'

/** Stands for consecutive cells that the receiver already has, by their index among those cells. */
type CellRun = [index: number, count: number]
type PackedCell = LogCell | CellRun

/**
 * Replaces the cells that `before` or an earlier replica has with references. The replicas of a
 * partition mostly have the same records, and a tail moves by only a few offsets between frames.
 */
export function packTails(partition: PartitionState, before?: PartitionState): PartitionState {
  const known = cellsOf(before)
  return mapCells(partition, (cells) => {
    const packed: PackedCell[] = []
    for (const cell of cells) {
      const last = packed.at(-1)
      if (Array.isArray(last) && isSameCell(cell, known[last[0] + last[1]])) {
        last[1] += 1
        continue
      }
      const index = known.findIndex((each) => isSameCell(cell, each))
      packed.push(index < 0 ? cell : [index, 1])
      if (index < 0) known.push(cell)
    }
    return packed as LogCell[]
  })
}

/** Reverses `packTails`. */
export function unpackTails(partition: PartitionState, before?: PartitionState): PartitionState {
  const known = cellsOf(before)
  return mapCells(partition, (packed: readonly PackedCell[]) =>
    packed.flatMap((each) => {
      if (Array.isArray(each)) return known.slice(each[0], each[0] + each[1])
      known.push(each)
      return [each]
    }),
  )
}

function cellsOf(partition: PartitionState | undefined): LogCell[] {
  return partition?.replicas.flatMap(({ log }) => log?.tail?.cells ?? []) ?? []
}

function mapCells(
  partition: PartitionState,
  change: (cells: readonly LogCell[]) => readonly LogCell[],
): PartitionState {
  if (partition.replicas.every(({ log }) => log?.tail === undefined)) return partition
  const replicas = partition.replicas.map((replica) => {
    const { log } = replica
    if (log?.tail === undefined) return replica
    return { ...replica, log: { ...log, tail: { ...log.tail, cells: change(log.tail.cells) } } }
  })
  return { ...partition, replicas }
}

function isSameCell(a: LogCell, b: LogCell | undefined): boolean {
  return (
    a.offset === b?.offset &&
    a.key === b.key &&
    a.value === b.value &&
    a.transaction === b.transaction &&
    a.marker === b.marker &&
    a.isUnread === b.isUnread
  )
}
