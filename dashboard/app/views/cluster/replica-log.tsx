import type { JSX } from 'preact'
import type { LogCell, LogState, ReplicaState } from '../../../model/frame.ts'
import { formatNumber } from '../../format.ts'
import { keyColour } from '../flow/key-colour.ts'
import { describeCell } from './describe-cell.ts'
import { epochsOf, runsOf, ticksOf, type Axis, type OffsetRun } from './log-layout.ts'

/** A longer axis is drawn as bars instead of one cell per offset. */
const MAX_CELLS = 24

/** A group's committed offset, or a share group's start offset. */
export interface CommitMarker {
  readonly group: string
  readonly offset: number
}

interface ReplicaLogProps {
  readonly replica: ReplicaState
  readonly axis: Axis
  readonly commits: readonly CommitMarker[]
}

type Place = Readonly<Record<'left' | 'width', string>>

function placeOn(axis: Axis, { from, to }: Axis): Place {
  const percent = (count: number): string => `${(count / (axis.to - axis.from)) * 100}%`
  return { left: percent(from - axis.from), width: percent(to - from) }
}

/** The offsets above the logs of a partition. */
export function Ruler({ axis }: { readonly axis: Axis }): JSX.Element {
  if (axis.to - axis.from > MAX_CELLS) {
    return (
      <div class="ends">
        <span>offset {formatNumber(axis.from)}</span>
        <span>{formatNumber(axis.to)}</span>
      </div>
    )
  }
  return (
    <div class="ruler" role="img" aria-label={`Offsets ${axis.from} to ${axis.to - 1}`}>
      {ticksOf(axis).map((from) => (
        <span key={from} style={placeOn(axis, { from, to: from + 1 })}>
          {from}
        </span>
      ))}
    </div>
  )
}

/** Screen readers skip the drawing, because the card's numbers and records say the same. */
export function ReplicaLog({ replica, axis, commits }: ReplicaLogProps): JSX.Element {
  const { log, truncation } = replica
  if (log === null) return <span class="muted">log unknown</span>
  const left = (offset: number): string => placeOn(axis, { from: offset, to: offset }).left
  const runs = runsOf(log, axis)
  const hasCells = axis.to - axis.from <= MAX_CELLS
  return (
    <div class="log" aria-hidden="true">
      {(hasCells ? runs.flatMap(cellsOf) : runs).map((run) => (
        <Cell key={run.from} run={run} log={hasCells ? log : null} place={placeOn(axis, run)} />
      ))}
      {epochsOf(runs).map(({ epoch, ...band }) => (
        <span key={`e${band.from}`} class={`epoch tone-${epoch % 2}`} style={placeOn(axis, band)}>
          <span>epoch {epoch}</span>
        </span>
      ))}
      {truncation !== undefined && truncation.from > axis.from && (
        <span
          class="run truncated"
          style={placeOn(axis, { from: Math.max(axis.from, truncation.to), to: truncation.from })}
        />
      )}
      {log.highWatermark >= axis.from && (
        <span class="watermark" style={{ left: left(log.highWatermark) }} />
      )}
      {commits
        .filter(({ offset }) => offset >= axis.from && offset <= axis.to)
        .map(({ group, offset }) => (
          <span key={`g${group}`} class="commit" title={group} style={{ left: left(offset) }} />
        ))}
    </div>
  )
}

interface CellProps {
  readonly run: OffsetRun
  /** Null for a bar of several offsets. */
  readonly log: LogState | null
  readonly place: Place
}

function Cell({ run: { from: offset, state }, log, place }: CellProps): JSX.Element {
  const tail = log?.tail
  if (tail === undefined || offset < tail.from) return <span class={`run ${state}`} style={place} />
  const cell = tail.cells.find((each) => each.offset === offset)
  if (cell === undefined) {
    return <span class="run gap" style={place} title={`Offset ${offset}: removed by compaction`} />
  }
  const kind =
    cell.marker === undefined ? (cell.transaction === 'aborted' ? 'aborted' : '') : 'marker'
  return (
    <span
      class={`run ${state} ${kind}`}
      style={{ ...place, '--cell': keyColour(cell.key) }}
      title={`Offset ${offset}: ${describeCell(cell)}`}
    >
      {linesOf(cell).map((line, index) => (
        <span key={index}>{line}</span>
      ))}
    </span>
  )
}

function linesOf({ key, value, marker, isUnread }: LogCell): readonly string[] {
  if (marker !== undefined) return [marker]
  if (isUnread === true) return ['?']
  return [...(key === null ? [] : [key]), value ?? '∅']
}

function cellsOf(run: OffsetRun): readonly OffsetRun[] {
  return Array.from({ length: run.to - run.from }, (_, index) => ({
    ...run,
    from: run.from + index,
    to: run.from + index + 1,
  }))
}

const LEGEND = [
  ['run stable', 'replicated (colour: key)'],
  ['run uncommitted', 'not known to be replicated'],
  ['run open', 'beyond the last stable offset (LSO)'],
  ['run aborted', 'aborted'],
  ['run marker', 'transaction marker'],
  ['run gap', 'compacted'],
  ['run truncated', 'truncated'],
  ['run down', 'on a broker that is down'],
  ['watermark', 'high watermark (HW)'],
  ['commit', 'committed offset'],
] as const

export function LogLegend(): JSX.Element {
  return (
    <ul class="legend" aria-label="Legend">
      {LEGEND.map(([name, text]) => (
        <li key={name}>
          <span class={name} /> {text}
        </li>
      ))}
      <li>LEO: log end offset, which the next record gets</li>
    </ul>
  )
}
