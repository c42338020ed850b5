import type { JSX } from 'preact'
import { isTaught, type Taught } from '../../../model/concepts.ts'
import type { LogState } from '../../../model/frame.ts'
import type { RowBox } from './broker-layout.ts'
import { describeCell, describeRecord } from './cell-text.ts'
import { rem } from './geometry.ts'
import { markOf } from './incident-marks.ts'
import { positionOf, slotOf, type OffsetColumn } from './log-columns.ts'
import { Cell } from './record-cell.tsx'

const SLOTS = {
  unknown: ['…', 'not among the sampled records'],
  elided: ['…', 'not shown'],
  gap: ['gap', 'removed by compaction'],
  deleted: ['deleted', 'before the log start offset'],
} as const

export interface RowProps {
  readonly row: RowBox
  readonly taught: Taught
}

/** Only offsets that have been assigned get a number. */
export function Ruler({ row, taught }: RowProps): JSX.Element {
  const {
    columns,
    style,
    replica: { log, truncation },
  } = row
  const end = Math.max(log?.end ?? 0, truncation?.from ?? 0)

  return (
    <div class="offsets" aria-hidden="true">
      {columns
        .filter(({ from }) => from < end)
        .map(({ from, to }) => {
          const range = `${from}–${to - 1}`
          const epoch = epochAt({ row, taught }, from)
          return (
            <span key={from}>
              {epoch !== undefined && <i class="epoch">e{epoch}</i>}
              {to - from === 1 ? from : range.length > style.characters ? '…' : range}
            </span>
          )
        })}
    </div>
  )
}

export function Log({ row, taught }: RowProps): JSX.Element {
  const {
    columns,
    style,
    lanes,
    replica: { log },
  } = row
  if (log === null) return <span class="log-note">log unknown</span>
  if (positionOf(columns, log.end) <= 0 && (columns[0]?.from ?? 0) > 0) {
    return <span class="log-note">◂ ends at offset {log.end}</span>
  }

  const bar = (name: string, offset: number): JSX.Element | false => {
    const position = positionOf(columns, offset)
    return position >= 0 && <i class={name} style={{ left: rem(position * style.cellWidth) }} />
  }

  return (
    <div class="cells">
      {columns.map((column) => cellOf({ row, taught }, log, column))}
      {isTaught(taught, 'high-watermark') && bar('high-watermark', log.highWatermark)}
      {isTaught(taught, 'transaction') &&
        log.lastStable < log.highWatermark &&
        bar('last-stable', log.lastStable)}
      {style.isTerse && lanes.map(({ offset }) => bar('committed-offset', offset ?? -1))}
    </div>
  )
}

function cellOf({ row, taught }: RowProps, log: LogState, column: OffsetColumn): JSX.Element {
  const slot = slotOf(log, column)
  const { from } = column
  const { characters, hasTwoLines } = row.style
  if (slot.kind === 'free') return <div key={from} class="slot" />

  const highWatermark = isTaught(taught, 'high-watermark') ? log.highWatermark : Infinity
  if (slot.kind === 'record') {
    const mark = markOf(slot.cell, row.incidents)
    return (
      <Cell
        key={from}
        cell={slot.cell}
        prefersValue={row.prefersValues}
        {...{ characters, hasTwoLines, highWatermark, mark }}
      />
    )
  }

  return (
    <div
      key={from}
      class={`cell ${slot.kind}${from >= highWatermark ? ' pending' : ''}`}
      title={describeSlot({ row, taught }, column) ?? ''}
    >
      <span>{slot.kind === 'deleted' && characters < 7 ? 'del.' : SLOTS[slot.kind][0]}</span>
    </div>
  )
}

/** The leader epoch that starts at an offset, other than the first one. */
function epochAt({ row, taught }: RowProps, offset: number): number | undefined {
  if (!isTaught(taught, 'leader-epoch')) return undefined
  return row.replica.log?.epochs.findLast(([epoch, start]) => epoch > 0 && start === offset)?.[0]
}

/** Null if the log does not reach the column. */
export function describeSlot({ row, taught }: RowProps, column: OffsetColumn): string | null {
  const { log } = row.replica
  if (log === null) return null

  const slot = slotOf(log, column)
  if (slot.kind === 'free') return null
  if (slot.kind === 'record') {
    const highWatermark = isTaught(taught, 'high-watermark') ? log.highWatermark : Infinity
    return describeCell(slot.cell, highWatermark, markOf(slot.cell, row.incidents))
  }

  const { from, to } = column
  return `${to - from > 1 ? `offsets ${from} to ${to - 1}` : `offset ${from}`}, ${SLOTS[slot.kind][1]}`
}

/** The removed records get a line of their own, because others soon take their offsets. */
export function TruncatedRecords({ row }: Pick<RowProps, 'row'>): JSX.Element | null {
  const { broker, truncation } = row.replica
  if (truncation === undefined) return null

  const { from: end, to: start, records = [] } = truncation
  const label = `Broker ${broker} truncated its log from offset ${end} to ${start}`
  const columns = row.columns.filter(({ from, to }) => to > start && from < end)
  const indent =
    row.cells.x -
    row.rect.x +
    Math.floor(Math.max(0, positionOf(row.columns, start))) * row.style.cellWidth

  return (
    <div
      class="truncated-row cells"
      style={{ paddingLeft: rem(indent) }}
      role="img"
      aria-label={[label, ...records.map(describeRecord)].join('; ')}
    >
      {columns.map(({ from, to }) => {
        const record = records.find(({ offset }) => offset === from && to === from + 1)
        return record === undefined ? (
          <div key={from} class="cell truncated" title={label}>
            …
          </div>
        ) : (
          <Cell
            key={from}
            class="truncated"
            cell={record}
            prefersValue={row.prefersValues}
            characters={row.style.characters}
            mark={markOf(record, row.incidents)}
          />
        )
      })}
    </div>
  )
}
