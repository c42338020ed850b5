import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { PartitionState } from '../../../../fixture/observer/model/frame.ts'
import type { CutState } from '../../../../fixture/observer/model/traffic.ts'
import { Badge } from '../../components/badge.tsx'
import { healthOf } from '../partition-totals.ts'
import { shorten } from './cell-text.ts'
import { rem, styleOf } from './geometry.ts'
import { positionOf } from './log-columns.ts'
import type { Lane, PartitionBox } from './partition-layout.ts'
import { ReplicaRow } from './replica-row.tsx'
import { isCut } from './routes.ts'

interface PartitionBlockProps {
  readonly box: PartitionBox
  readonly cuts: readonly CutState[]
  /** Whether the list of a focused row's records opens upwards. */
  readonly isLow: boolean
}

export function PartitionBlock({ box, cuts, isLow }: PartitionBlockProps): JSX.Element {
  const { partition, rect, columns, rows, lanes, rowHeight, labelWidth, cellWidth } = box
  const sizes = `--row:${rowHeight.toFixed(3)}rem;--label:${rem(labelWidth)};--cell:${cellWidth.toFixed(3)}rem`
  const style = `${styleOf(rect)};${sizes};--zoom:${box.zoom.toFixed(2)};--cell-zoom:${box.cellZoom.toFixed(2)}`
  return useMemo(
    () => (
      <article
        class={`block${box.hasTwoLines ? ' two-lines' : ''}${isLow ? ' low' : ''}`}
        style={style}
        aria-label={`Partition ${partition.id}`}
      >
        <Header partition={partition} />
        <div class="offsets" aria-hidden="true">
          <span class="replica-name">offset</span>
          {columns.map(({ from, to }) => {
            const text = to - from > 1 ? `${from}–${to - 1}` : String(from)
            return (
              <span key={from}>
                {text.length > box.characters + 1 && to - from > 1 ? '…' : text}
              </span>
            )
          })}
        </div>
        {rows.map(({ replica }, index) => (
          <ReplicaRow
            key={replica.broker}
            box={box}
            replica={replica}
            isCutAbove={isCut(cuts, rows[index - 1]?.replica.broker ?? null, replica.broker)}
            isCutFromLeader={isCut(cuts, partition.leader, replica.broker)}
          />
        ))}
        {lanes.map((lane) => (
          <OffsetLane key={lane.group} box={box} lane={lane} />
        ))}
      </article>
    ),
    // Everything else in the box follows from these.
    [partition, style, cuts, isLow, rows.length, JSON.stringify(lanes)],
  )
}

function Header({ partition }: { readonly partition: PartitionState }): JSX.Element {
  const { id, leader, leaderEpoch, isr, replicas, election, minInsyncReplicas } = partition
  const log = replicas.find(({ broker }) => broker === leader)?.log ?? null
  return (
    <header>
      <h3 title={id}>{shorten(id, 24)}</h3>
      <span class="muted facts">
        {replicas.length > 1 || leaderEpoch > 0
          ? `ISR [${isr.toSorted((a, b) => a - b).join(',')}] · epoch ${leaderEpoch}`
          : `partition ${partition.partition}`}
      </span>
      {leader < 0 && <Badge tone="bad">no leader</Badge>}
      {healthOf(partition) === 'under-min-isr' && (
        <Badge tone="bad">below min ISR {minInsyncReplicas}</Badge>
      )}
      {election?.leader === leader && (
        <Badge tone={election.isUnclean ? 'bad' : 'accent'}>
          {election.isUnclean ? 'unclean election' : 'new leader'}
        </Badge>
      )}
      {log !== null && (
        <span class="marks">
          {log.start > 0 && <span>log start {log.start}</span>}
          {log.lastStable < log.highWatermark && (
            <span>
              <i class="last-stable" /> LSO {log.lastStable}
            </span>
          )}
          <span>
            <i class="high-watermark" /> HW {log.highWatermark}
          </span>
        </span>
      )}
    </header>
  )
}

interface OffsetLaneProps {
  readonly box: PartitionBox
  readonly lane: Lane
}

/** The flag points at the boundary before the next record that the group will read. */
function OffsetLane({ box, lane }: OffsetLaneProps): JSX.Element {
  const { rect, columns, labelWidth, cellWidth } = box
  const { group, isShareGroup, offset } = lane
  const name = shorten(group, 18)
  if (offset === null) {
    const noun = isShareGroup ? 'start' : 'committed'
    return (
      <p class="lane muted" style={{ paddingLeft: rem(labelWidth) }}>
        {name}: no {noun} offset
      </p>
    )
  }
  const position = positionOf(columns, offset)
  const x = labelWidth + Math.max(0, position) * cellWidth
  const pointsRight = x > rect.width / 2 + 1
  const style = pointsRight ? { paddingRight: rem(rect.width - x) } : { paddingLeft: rem(x) }
  return (
    <p class={`lane${pointsRight ? ' reversed' : ''}`} style={style}>
      <i class={position < 0 ? 'pointer beyond' : 'pointer'} />
      <span class="flag" title={group}>
        <b>{name}</b> {isShareGroup ? 'starts at' : 'committed'} {offset}
      </span>
    </p>
  )
}
