import type { JSX } from 'preact'
import type { LogCell } from '../../../model/frame.ts'
import type { IncidentKind } from '../../../model/incident.ts'
import { cellText, describeCell, isTombstone, valueText } from './cell-text.ts'
import { MARKS } from './incident-marks.ts'
import { keyColour } from './key-colour.ts'

interface CellProps {
  readonly cell: LogCell
  readonly characters: number
  readonly hasTwoLines?: boolean
  /** Shows the value if there is no room for both the key and the value. */
  readonly prefersValue?: boolean
  readonly highWatermark?: number
  readonly mark?: IncidentKind | undefined
  readonly class?: string
}

/** A record in a log, on a client or in a note. */
export function Cell(props: CellProps): JSX.Element {
  const { cell, characters, hasTwoLines = false, highWatermark = Infinity, mark } = props
  const omitsKey = props.prefersValue === true && (mark !== undefined || !hasTwoLines)
  const [first, second] = omitsKey
    ? valueText(cell, characters)
    : cellText(cell, hasTwoLines, characters)
  const below = mark !== undefined && hasTwoLines ? MARKS[mark] : second
  const classes = [
    'cell',
    cell.marker === undefined ? cell.transaction : 'marker',
    isTombstone(cell) && 'tombstone',
    cell.offset >= highWatermark && 'pending',
    mark !== undefined && `marked ${mark}`,
    omitsKey && 'omits-key',
    props.class,
  ]

  return (
    <div
      class={classes.filter(Boolean).join(' ')}
      style={{ '--key': keyColour(cell.key) }}
      title={describeCell(cell, highWatermark, mark)}
    >
      <span class={cell.key === null || omitsKey ? undefined : 'key'}>{first}</span>
      {below !== undefined && <span>{below}</span>}
    </div>
  )
}
