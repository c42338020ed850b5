import type {
  GroupState,
  PartitionState,
  ReplicaState,
} from '../../../../fixture/observer/model/frame.ts'
import { cellText } from './cell-text.ts'
import { clamp, type Rect } from './geometry.ts'
import { columnsOf, type Column } from './log-columns.ts'
import type { PartitionPicker } from './partition-picker.ts'

/** The heights of a partition's lines, which flow.css repeats. */
const HEADER = 1.4
const AXIS = 0.9
const LANE = 1.05
const TRUNCATED_ROW = 1.3
const PADDING = 0.25
const GAP = 0.35
const [MIN_ROW, TWO_LINE_ROW, MAX_ROW] = [1.25, 1.7, 3.6]
/** The text of rows that have more room than this grows, by at most `MAX_ZOOM`. */
const [ROOMY_ROW, MAX_ZOOM] = [2.6, 1.3]
const CHARACTER = 0.435
const [MIN_COLUMNS, MAX_COLUMNS] = [8, 16]
export const MAX_LANES = 3

export interface PartitionBox extends LogStyle {
  readonly partition: PartitionState
  readonly rect: Rect
  readonly columns: readonly Column[]
  readonly rows: readonly ReplicaRow[]
  /** One line per group that reads the topic. */
  readonly lanes: readonly Lane[]
}

export interface LogStyle {
  readonly rowHeight: number
  readonly hasTwoLines: boolean
  /** The distance from the partition's left edge to its first column. */
  readonly labelWidth: number
  readonly cellWidth: number
  /** The factors by which the labels and the text of the cells are enlarged. */
  readonly zoom: number
  readonly cellZoom: number
  /** The number of characters that fit into a cell. */
  readonly characters: number
}

export interface ReplicaRow {
  readonly replica: ReplicaState
  /** The middle of the row. */
  readonly y: number
}

export interface Lane {
  readonly group: string
  readonly isShareGroup: boolean
  readonly offset: number | null
}

export interface PartitionInput {
  readonly all: readonly PartitionState[]
  readonly groupsOf: (topic: string) => readonly GroupState[]
  readonly showsFollowers: boolean
  readonly picker: PartitionPicker
  readonly atMs: number
}

/** The number of partitions that fit into `height`. */
export function capacityOf(input: PartitionInput, height: number): number {
  const { all, groupsOf, showsFollowers } = input
  let [rows, lanes] = [1, 0]
  for (const { topic, replicas } of all) {
    if (showsFollowers) rows = Math.max(rows, replicas.length)
    lanes = Math.max(lanes, groupsOf(topic).length)
  }
  const block = HEADER + AXIS + PADDING + GAP + rows * MIN_ROW + Math.min(MAX_LANES, lanes) * LANE
  return Math.max(1, Math.floor((height + GAP) / block))
}

export function placePartitions(input: PartitionInput, area: Rect): readonly PartitionBox[] {
  const { all, groupsOf, showsFollowers, picker, atMs } = input
  const blocks = picker.pick(all, capacityOf(input, area.height), atMs).map((partition) => {
    const replicas = replicasOf(partition, showsFollowers)
    const lanes = groupsOf(partition.topic)
      .slice(0, MAX_LANES)
      .map((group) => laneOf(group, partition))
    const truncated = replicas.filter(({ truncation }) => truncation !== undefined).length
    const fixed = HEADER + AXIS + PADDING + lanes.length * LANE + truncated * TRUNCATED_ROW
    return { partition, replicas, lanes, fixed }
  })
  const replicas = blocks.flatMap((block) => block.replicas)
  const free = blocks.reduce((left, { fixed }) => left - fixed - GAP, area.height + GAP)
  const rowHeight = Math.min(MAX_ROW, Math.max(0.8, free / replicas.length))
  const { count, ...style } = styleOf(replicas, rowHeight, area.width)
  const spare = Math.max(0, free - rowHeight * replicas.length) / (blocks.length + 1)
  let top = area.y + spare
  return blocks.map(({ partition, replicas, lanes, fixed }) => {
    const rect = { ...area, y: top, height: fixed + replicas.length * rowHeight }
    top += rect.height + GAP + spare
    let y = rect.y + HEADER + AXIS
    const rows = replicas.map((replica) => {
      const row = { replica, y: y + rowHeight / 2 }
      y += rowHeight + (replica.truncation === undefined ? 0 : TRUNCATED_ROW)
      return row
    })
    const columns = columnsOf({ ...partition, replicas }, count)
    return { partition, rect, columns, rows, lanes, ...style }
  })
}

function replicasOf(partition: PartitionState, showsFollowers: boolean): readonly ReplicaState[] {
  const replicas = partition.replicas.toSorted((a, b) => a.broker - b.broker)
  if (showsFollowers) return replicas
  const leaders = replicas.filter(({ broker }) => broker === partition.leader)
  return leaders.length > 0 ? leaders : replicas.slice(0, 1)
}

function laneOf({ id, type, offsets }: GroupState, partition: PartitionState): Lane {
  const offset = offsets?.find(([each]) => each === partition.id)?.[1] ?? null
  return { group: id, isShareGroup: type === 'share', offset }
}

/** The cells are as wide as their text needs, as long as enough columns remain. */
function styleOf(
  replicas: readonly ReplicaState[],
  rowHeight: number,
  width: number,
): LogStyle & { readonly count: number } {
  const hasTwoLines = rowHeight >= TWO_LINE_ROW
  const zoom = clamp(Math.min(rowHeight / ROOMY_ROW, width / 32), 1, MAX_ZOOM)
  const labelWidth = hasTwoLines ? 6 * zoom : 7.4
  const logWidth = width - labelWidth - 0.5
  let [longest, digits] = [0, 0]
  for (const { log } of replicas) {
    digits = Math.max(digits, String(log?.end ?? 0).length)
    for (const cell of log?.tail?.cells ?? []) {
      for (const line of cellText(cell, hasTwoLines)) longest = Math.max(longest, line.length)
    }
  }
  // There are only two widths, so that a new key rarely changes the columns.
  const forText = Math.min(
    (longest <= 6 ? 3.2 : 4.6) * zoom,
    Math.max(2.92, logWidth / MIN_COLUMNS),
  )
  const wanted = Math.max(forText, digits * CHARACTER + 0.4)
  const count = clamp(Math.floor(logWidth / wanted + 0.01), 2, MAX_COLUMNS)
  const cellWidth = logWidth / count
  const room = (cellWidth - 0.3) / CHARACTER
  const cellZoom = clamp(room / Math.max(6, longest), 1, zoom)
  const characters = Math.floor(room / cellZoom + 0.01)
  return { rowHeight, hasTwoLines, labelWidth, cellWidth, zoom, cellZoom, characters, count }
}
