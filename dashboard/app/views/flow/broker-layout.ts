import type { NodeState, FramePartition, ReplicaState } from '../../../model/frame.ts'
import { longestText } from './cell-text.ts'
import { CHARACTER, clamp, sum, type Rect } from './geometry.ts'
import { replicasOf, rowsOf, type ReplicaRowLayout, type RowOptions } from './row-layout.ts'

const PADDING = 0.3
/** The room for a broker's name and controls if they are beside its logs. */
const SIDE_HEADER = { width: 4.6, height: 4 }
const MIN_GAP = 0.3
const MAX_GAP = 4.5
const TWO_LINE_ROW = 1.75
const MAX_ROW = 5.5
const MIN_CELL = 2.9
/** Cell text is shortened to keep this many columns, which show where logs diverge and end. */
const MIN_COLUMNS = 8
/** The number of columns grows in steps, so that a new record rarely moves the others. */
const COLUMN_COUNTS = [6, 8, 10, 12, 16]

interface Density extends Pick<RowOptions, 'rulers' | 'isTerse'> {
  readonly minRow: number
}

/** The first density that fits is used. */
const DENSITIES: readonly Density[] = [
  { rulers: 'all', isTerse: false, minRow: 1.9 },
  { rulers: 'leader', isTerse: false, minRow: 1.3 },
  { rulers: 'leader', isTerse: true, minRow: 1.2 },
]
const DENSEST: Density = { rulers: 'none', isTerse: true, minRow: 1.2 }

export interface NodeBox {
  readonly node: NodeState
  readonly rect: Rect
  /** The area for the node's name, state and controls. */
  readonly header: Rect
  /** Set if the controls do not fit, in which case a click on the box opens its menu. */
  readonly isFolded?: boolean
  /** Set if only a short name such as B1 fits. */
  readonly isAbbreviated?: boolean
  readonly rows: readonly RowBox[]
}

export interface RowBox extends ReplicaRowLayout {
  readonly rect: Rect
  /** The part of `rect` that has the log's cells. */
  readonly cells: Rect
  readonly style: LogStyle
}

export interface LogStyle {
  /** A broker with one replica names it in its header. A `short` label omits the topic. */
  readonly label: 'header' | 'long' | 'short'
  readonly isTerse: boolean
  readonly hasTwoLines: boolean
  readonly cellWidth: number
  /** The factor by which the text of the cells is enlarged. */
  readonly zoom: number
  /** The number of characters that fit into a cell. */
  readonly characters: number
}

export interface BrokerInput extends Pick<
  RowOptions,
  'taught' | 'showsFollowers' | 'incidents' | 'groupsOf'
> {
  /** The brokers that have a replica in the picture. */
  readonly brokers: readonly NodeState[]
  readonly partitions: readonly FramePartition[]
  /** Whether all pages have the same topic. */
  readonly hasOneTopic: boolean
  readonly hasControls: boolean
}

/** Stacks one band per broker from the top of `area`. The bands overflow if no density fits. */
export function placeBrokers(input: BrokerInput, area: Rect): readonly NodeBox[] {
  for (const density of DENSITIES) {
    const { boxes, fits } = placeAtDensity(input, area, density)
    if (fits) return boxes
  }
  return placeAtDensity(input, area, DENSEST).boxes
}

function placeAtDensity(
  input: BrokerInput,
  area: Rect,
  density: Density,
): { readonly boxes: readonly NodeBox[]; readonly fits: boolean } {
  const { brokers, partitions } = input
  const replicas = partitions.flatMap((each) => replicasOf(each, input.showsFollowers))
  const isBeside = density.isTerse && brokers.length > 1 && replicas.length >= 3 * brokers.length
  const headerHeight = (input.hasControls ? 2.1 : 1.4) + (density.rulers === 'all' ? 0.2 : 0)
  const top = isBeside ? PADDING / 2 : headerHeight
  const bottom = isBeside ? PADDING / 2 : PADDING
  const left = isBeside ? SIDE_HEADER.width : PADDING
  const width = area.width - left - PADDING

  const { label, labelWidth } = chooseLabel(input, replicas.length, width)
  const logWidth = width - labelWidth
  const columnCount = countColumns(replicas, logWidth, input.incidents.length > 0)
  const rows = rowsOf(partitions, { ...input, ...density, columnCount, width })

  const lines = sum(rows.map(({ above, below }) => above + below))
  const free = area.height + MIN_GAP - brokers.length * (top + bottom + MIN_GAP) - lines
  const spare = (free - rows.length * TWO_LINE_ROW) / brokers.length
  const extraGap = clamp(Math.max(spare / 4, spare - 4), 0, MAX_GAP - MIN_GAP)
  const cellWidth = logWidth / columnCount
  const share = (free - extraGap * (brokers.length - 1)) / rows.length
  const rowHeight = clamp(share, density.minRow, Math.min(MAX_ROW, cellWidth * 1.4))
  const style = { label, isTerse: density.isTerse, ...fitText(replicas, cellWidth, rowHeight) }

  let y = area.y
  const boxes = brokers.map((node) => {
    const start = y
    y += top
    const held = rows
      .filter(({ replica }) => replica.broker === node.id)
      .map((row) => {
        const rect = { x: area.x + left, y, width, height: row.above + rowHeight + row.below }
        const cells = {
          x: rect.x + labelWidth,
          y: y + row.above,
          width: logWidth,
          height: rowHeight,
        }
        y += rect.height
        return { ...row, rect, cells, style }
      })

    const rect = {
      ...area,
      y: start,
      height: Math.max(y + bottom - start, isBeside ? SIDE_HEADER.height : 0),
    }
    y = start + rect.height + MIN_GAP + extraGap
    return {
      node,
      rect,
      header: { ...rect, ...(isBeside ? { width: left } : { height: top }) },
      rows: held,
    }
  })
  return { boxes, fits: share >= density.minRow }
}

function chooseLabel(
  { brokers, partitions, hasOneTopic }: BrokerInput,
  rowCount: number,
  width: number,
): Pick<LogStyle, 'label'> & { readonly labelWidth: number } {
  if (rowCount === brokers.length) return { label: 'header', labelWidth: 0 }

  const wanted = Math.max(...partitions.map(({ id }) => id.length)) * CHARACTER * 1.1 + 1.5

  if (hasOneTopic && width < 24) return { label: 'short', labelWidth: 2.5 }
  return { label: 'long', labelWidth: clamp(wanted, 5.4, width * 0.3) }
}

/** Short logs get large cells. Long logs get as many cells as their text allows. */
function countColumns(
  replicas: readonly ReplicaState[],
  width: number,
  hasIncident: boolean,
): number {
  const end = Math.max(
    0,
    ...replicas.map(({ log, truncation }) => Math.max(log?.end ?? 0, truncation?.from ?? 0)),
  )
  const longest = longestIn(replicas)
  const forText = longest <= 6 || hasIncident ? MIN_CELL : longest <= 8 ? 3.8 : 5.6
  const isWhole = longest <= 8 && end * MIN_CELL <= width
  const cellWidth = Math.max(
    MIN_CELL,
    Math.min(forText, width / clamp(end, 5, MIN_COLUMNS)),
    String(end).length * CHARACTER + 0.4,
  )

  const wanted = COLUMN_COUNTS.find((count) => count >= Math.max(end, width / 7)) ?? 16
  return clamp(Math.max(Math.floor(width / cellWidth + 0.01), isWhole ? end : 0), 2, wanted)
}

function fitText(
  replicas: readonly ReplicaState[],
  cellWidth: number,
  rowHeight: number,
): Omit<LogStyle, 'label' | 'isTerse'> {
  const hasTwoLines = rowHeight >= TWO_LINE_ROW
  const room = (cellWidth - 0.25) / CHARACTER
  const zoom = clamp(Math.min(room / Math.max(7, longestIn(replicas) + 1), rowHeight / 2.2), 1, 1.5)

  return { hasTwoLines, cellWidth, zoom, characters: Math.floor(room / zoom + 0.01) }
}

function longestIn(replicas: readonly ReplicaState[]): number {
  return Math.max(0, ...replicas.map(({ log }) => (log?.tail ? longestText(log.tail.cells) : 0)))
}
