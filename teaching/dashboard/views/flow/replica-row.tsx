import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type {
  LogState,
  PartitionState,
  ReplicaState,
} from '../../../../fixture/observer/model/frame.ts'
import { cellText, describeCell, describeRecord, isTombstone, shorten } from './cell-text.ts'
import { rem } from './geometry.ts'
import { keyColour } from './key-colour.ts'
import { positionOf, slotOf, type Column } from './log-columns.ts'
import type { PartitionBox } from './partition-layout.ts'

const SLOTS = {
  unknown: ['…', 'too old to be shown'],
  elided: ['…', 'not shown'],
  gap: ['gap', 'removed by compaction'],
  deleted: ['deleted', 'before the log start offset'],
} as const

interface RowProps {
  readonly box: PartitionBox
  readonly replica: ReplicaState
}

interface ReplicaRowProps extends RowProps {
  /** Whether a network partition separates it from the row above, and from the leader. */
  readonly isCutAbove: boolean
  readonly isCutFromLeader: boolean
}

/** The controller decides the role, so a failed leader keeps it until it is fenced. */
function roleOf(
  { broker, down, log }: ReplicaState,
  { leader, isr }: PartitionState,
): readonly [text: string, tone: string] {
  if (down !== undefined) return [broker === leader ? `${down} leader` : down, 'down']
  if (broker === leader) return ['leader', 'leader']
  if (log?.isLeader === true) return ['stale leader', 'stale']
  return isr.includes(broker) ? ['follower', 'follower'] : ['not in ISR', 'behind']
}

export function ReplicaRow(props: ReplicaRowProps): JSX.Element {
  const { box, replica, isCutAbove, isCutFromLeader } = props
  const { broker, log } = replica
  const [hasFocus, setHasFocus] = useState(false)
  // A frame replaces the whole partition, although usually only one of its logs has changed.
  const cells = useMemo(
    () => (log === null ? <span class="log-note">log unknown</span> : <Log box={box} log={log} />),
    [JSON.stringify([log, box.columns]), box.cellWidth, box.characters, box.hasTwoLines],
  )
  const [role, tone] = roleOf(replica, box.partition)
  const name = `${box.partition.id} on broker ${broker}, ${role}`
  const cut = isCutFromLeader ? ', cut off from the leader' : ''
  return (
    <div class={`replica ${tone}${isCutAbove ? ' cut' : ''}`}>
      <div
        class="replica-row"
        role="img"
        aria-label={`${name}${cut}: ${describeLog(log)}`}
        tabIndex={0}
        onFocus={() => setHasFocus(true)}
        onBlur={() => setHasFocus(false)}
        onKeyDown={({ key }) => key === 'Escape' && setHasFocus(false)}
      >
        <div class="replica-name">
          <b>
            {box.hasTwoLines ? 'Broker ' : 'B'}
            {broker}
            {isCutFromLeader && <span class="problem"> ✂</span>}
          </b>
          <span class="role">{role}</span>
        </div>
        {cells}
      </div>
      <TruncatedRow box={box} replica={replica} />
      <div role="status">{hasFocus && log !== null && <RecordList box={box} log={log} />}</div>
    </div>
  )
}

function describeLog(log: LogState | null): string {
  if (log === null) return 'log unknown'
  const { start, end, highWatermark, lastStable } = log
  return [
    ...(start > 0 ? [`log start offset ${start}`] : []),
    `log end offset ${end}, high watermark ${highWatermark}`,
    ...(lastStable < highWatermark ? [`last stable offset ${lastStable}`] : []),
  ].join(', ')
}

interface LogProps {
  readonly box: PartitionBox
  readonly log: LogState
}

function Log({ box, log }: LogProps): JSX.Element {
  const { columns, cellWidth } = box
  const bar = (name: string, offset: number): JSX.Element | false => {
    const position = positionOf(columns, offset)
    return position >= 0 && <i class={name} style={{ left: rem(position * cellWidth) }} />
  }
  if (positionOf(columns, log.end) <= 0 && (columns[0]?.from ?? 0) > 0) {
    return <span class="log-note">◂ ends at offset {log.end}</span>
  }
  return (
    <div class="cells">
      {columns.map((column) => cellOf(box, log, column))}
      {bar('high-watermark', log.highWatermark)}
      {log.lastStable < log.highWatermark && bar('last-stable', log.lastStable)}
    </div>
  )
}

function cellOf(box: PartitionBox, log: LogState, column: Column): JSX.Element | null {
  const slot = slotOf(log, column)
  if (slot.kind === 'free') return null
  const { from } = column
  const epoch = log.epochs.findLast(([epoch, start]) => epoch > 0 && start === from)?.[0]
  const tag = epoch !== undefined && <i class="epoch">e{epoch}</i>
  const pending = from >= log.highWatermark ? ' pending' : ''
  if (slot.kind !== 'record') {
    return (
      <div key={from} class={`cell ${slot.kind}${pending}`} title={describeSlot(log, column) ?? ''}>
        <span>{slot.kind === 'deleted' && box.cellWidth < 3.1 ? 'del.' : SLOTS[slot.kind][0]}</span>
        {tag}
      </div>
    )
  }
  const { cell } = slot
  const [first = '', second] = cellText(cell, box.hasTwoLines)
  const kind = cell.marker === undefined ? (cell.transaction ?? 'plain') : 'marker'
  return (
    <div
      key={from}
      class={`cell ${kind}${isTombstone(cell) ? ' tombstone' : ''}${pending}`}
      style={{ '--key': keyColour(cell.key) }}
      title={describeCell(cell, log.highWatermark)}
    >
      <span class={cell.key === null ? undefined : 'key'}>{shorten(first, box.characters)}</span>
      {second !== undefined && <span>{shorten(second, box.characters)}</span>}
      {tag}
    </div>
  )
}

function describeSlot(log: LogState, column: Column): string | null {
  const [slot, { from, to }] = [slotOf(log, column), column]
  if (slot.kind === 'free') return null
  if (slot.kind === 'record') return describeCell(slot.cell, log.highWatermark)
  const offsets = to - from > 1 ? `offsets ${from} to ${to - 1}` : `offset ${from}`
  return `${offsets}, ${SLOTS[slot.kind][1]}`
}

/** The full text of the cells, for the keyboard, for touch and for screen readers. */
function RecordList({ box, log }: LogProps): JSX.Element {
  const lines = box.columns.flatMap((column) => describeSlot(log, column) ?? [])
  return (
    <ul class="record-list">
      {lines.length === 0 && <li>{describeLog(log)}</li>}
      {lines.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  )
}

/** The removed records get a row of their own, because others soon take their offsets. */
function TruncatedRow({ box, replica: { broker, truncation } }: RowProps): JSX.Element | null {
  if (truncation === undefined) return null
  const { from: end, to: start, records = [] } = truncation
  const label = `Broker ${broker} truncated its log from offset ${end} to ${start}`
  return (
    <div
      class="truncated-row"
      role="img"
      aria-label={[label, ...records.map(describeRecord)].join('; ')}
    >
      <span class="replica-name">{end - start < 1000 && end - start} truncated</span>
      <div class="cells">
        {box.columns.map(({ from, to }) => {
          if (to <= start || from >= end) return <div key={from} class="cell free" />
          const record = records.find(({ offset }) => offset === from && to === from + 1)
          const text = record === undefined ? '…' : cellText(record, false).join()
          return (
            <div key={from} class="cell truncated" title={record ? describeRecord(record) : label}>
              <span>{shorten(text, box.characters)}</span>
            </div>
          )
        })}
      </div>
    </div>
  )
}
