import type { JSX } from 'preact'
import type { ReplicaState } from '../../../observer/model/frame.ts'
import { runsOf, type Axis, type Run } from './log-layout.ts'

/** A longer axis is drawn as bars instead of one cell per offset. */
const MAX_CELLS = 24
/** A narrower bar has no room for its epoch. */
const MIN_LABELLED_SHARE = 0.08

interface ReplicaLogProps {
  readonly replica: ReplicaState
  readonly axis: Axis
}

/** Screen readers skip the drawing, because the numbers beside it say the same. */
export function ReplicaLog({ replica: { log, truncation }, axis }: ReplicaLogProps): JSX.Element {
  if (log === null) return <span class="muted">log unknown</span>
  const span = axis.to - axis.from
  const percent = (offset: number): string => `${((offset - axis.from) / span) * 100}%`
  const place = ({ from, to }: Axis): Readonly<Record<string, string>> => ({
    left: percent(from),
    width: percent(axis.from + to - from),
  })
  const hasCells = span <= MAX_CELLS
  const runs = runsOf(log, axis)
  return (
    <div class="log" aria-hidden="true">
      {(hasCells ? runs.flatMap(cellsOf) : runs).map((run) => (
        <span key={run.from} class={`run ${run.state}`} style={place(run)}>
          {(hasCells || (run.to - run.from) / span >= MIN_LABELLED_SHARE) && run.epoch}
        </span>
      ))}
      {truncation !== undefined && (
        <span
          class="run truncated"
          style={place({ from: Math.max(axis.from, truncation.to), to: truncation.from })}
        />
      )}
      {log.highWatermark >= axis.from && (
        <span class="watermark" style={{ left: percent(log.highWatermark) }} />
      )}
    </div>
  )
}

function cellsOf(run: Run): readonly Run[] {
  return Array.from({ length: run.to - run.from }, (_, index) => ({
    ...run,
    from: run.from + index,
    to: run.from + index + 1,
  }))
}

export function LogLegend(): JSX.Element {
  return (
    <ul class="legend" aria-label="Legend">
      <li>
        <span class="run stable" /> committed (number: leader epoch)
      </li>
      <li>
        <span class="run open" /> beyond the last stable offset (LSO)
      </li>
      <li>
        <span class="run uncommitted" /> not known to be committed
      </li>
      <li>
        <span class="watermark" /> high watermark (HW)
      </li>
      <li>
        <span class="run truncated" /> truncated
      </li>
    </ul>
  )
}
