import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { GroupState } from '../../../model/frame.ts'
import type { ClientRecords } from '../../../../failures/history/traffic.ts'
import { formatNumber } from '../../format.ts'
import { TargetControls } from './actions/target-controls.tsx'
import { differByValue } from './cell-text.ts'
import { describeClient, type ClientBox, type TeamBox, type Tray } from './client-layout.ts'
import { rem, styleOf, type Point } from './geometry.ts'
import { Cell } from './record-cell.tsx'

interface ClientProps {
  readonly box: ClientBox
  /** The top left corner of the parent element. */
  readonly origin?: Point
}

export function Client({ box, origin }: ClientProps): JSX.Element {
  const { participant, rect, noteLines, tray } = box
  const { name, client, role, process, held } = participant
  const note = describeClient(participant)
  const style = `${styleOf(rect, origin)};--lines:${noteLines}`

  return useMemo(
    () => (
      <article class={`client ${role} ${process}`} style={style} aria-label={`${name}, ${note}`}>
        <header class={box.controls}>
          <div title={`${name}, ${note}`}>
            <b>{name}</b>
            {noteLines > 0 && <span class="status">{box.note}</span>}
          </div>
          {client !== null && <TargetControls target={{ kind: 'client', id: client }} />}
        </header>
        {held !== undefined && tray !== null && (
          <HeldRecords held={held} tray={tray} isWaiting={role === 'producer'} />
        )}
      </article>
    ),
    [style, name, note, held, client, box.controls, box.note, JSON.stringify(tray)],
  )
}

interface HeldRecordsProps {
  readonly held: ClientRecords
  readonly tray: Tray
  readonly isWaiting: boolean
}

/** The oldest of the waiting records, or the latest of the received ones. */
function HeldRecords({ held: { records, count }, tray, isWaiting }: HeldRecordsProps): JSX.Element {
  const room = tray.columns * tray.rows
  const shown = isWaiting
    ? records.slice(0, room)
    : records.slice(Math.max(0, records.length - room))
  // A waiting record shows its key, as it does in flight.
  const prefersValue = !isWaiting && differByValue(records)
  const isPartial = room > 0 && shown.length < count

  return (
    <div
      class={tray.isLabelBeside ? 'tray beside' : 'tray'}
      style={`height:${rem(tray.height)};--columns:${tray.columns};--rows:${tray.rows}`}
    >
      <span class={isWaiting && count > 0 ? 'waits' : undefined}>
        {`${formatNumber(count)} ${isWaiting ? 'waiting' : 'received'}`}
        {isPartial && (
          <i title={`Showing the ${isWaiting ? 'oldest' : 'latest'} ${shown.length}`}>…</i>
        )}
      </span>
      {room > 0 && (
        <div>
          {shown.map((record, index) => (
            <Cell
              key={index}
              cell={record}
              characters={tray.characters}
              hasTwoLines={tray.hasTwoLines}
              prefersValue={prefersValue}
            />
          ))}
        </div>
      )}
    </div>
  )
}

interface TeamProps {
  readonly box: TeamBox
  readonly showsLag: boolean
}

export function Team({ box: { group, rect, members }, showsLag }: TeamProps): JSX.Element {
  const clients = members.map((member) => (
    <Client key={member.participant.key} box={member} origin={rect} />
  ))
  if (group === null) return <div style={styleOf(rect)}>{clients}</div>

  const name = `${group.type === 'share' ? 'Share group' : 'Group'} ${group.id}`
  const isChanging = /Rebalanc|Assigning|Reconciling/i.test(group.state)
  return (
    <article class="team" style={styleOf(rect)} aria-label={name}>
      <header>
        <b title={name}>{group.id}</b>
        <span class={isChanging ? 'changing' : 'muted'} title={group.state}>
          {describeState(group, showsLag)}
        </span>
      </header>
      {clients}
    </article>
  )
}

function describeState({ type, state, lag }: GroupState, showsLag: boolean): string {
  if (/Rebalance/.test(state)) return 'rebalancing'
  if (!/^(Stable|Empty)$/i.test(state)) return state.toLowerCase()

  const kind = type === 'share' ? 'share group' : 'group'
  const name = /Empty/i.test(state) ? `empty ${kind}` : kind
  return lag === null || type === 'share' || !showsLag ? name : `${name}, lag ${formatNumber(lag)}`
}
