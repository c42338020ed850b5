import type { JSX } from 'preact'
import type { GroupState } from '../../../../fixture/observer/model/frame.ts'
import type { ClientBox, TeamBox } from './client-layout.ts'
import { styleOf, type Point } from './geometry.ts'

interface ClientProps {
  readonly box: ClientBox
  /** The corner of the element that contains it. */
  readonly origin?: Point
}

export function Client({ box, origin = { x: 0, y: 0 } }: ClientProps): JSX.Element {
  const { participant, rect, notes: room } = box
  const { name, process } = participant
  const notes = [...(process === 'running' ? [] : [process]), ...participant.notes]
  const text = [name, ...notes].join(', ')
  // The last line takes the notes that have no line of their own.
  const lines = room === 0 ? [] : [...notes.slice(0, room - 1), notes.slice(room - 1).join(', ')]
  return (
    <div
      class={`client ${process}`}
      style={styleOf({ ...rect, x: rect.x - origin.x, y: rect.y - origin.y })}
      role="img"
      aria-label={text}
      title={text}
    >
      <b>
        {process !== 'running' && room === 0 && `${process}: `}
        {name}
      </b>
      {lines.map((line, index) => (
        <span key={index}>{line}</span>
      ))}
    </div>
  )
}

export function Team({ box: { group, rect, members } }: { readonly box: TeamBox }): JSX.Element {
  const kind = group?.type === 'share' ? 'Share group' : 'Group'
  const name = group === null ? 'Consumers without a group' : `${kind} ${group.id}`
  const state = group === null ? 'without a group' : describeState(group)
  const isChanging = /Rebalanc|Assigning|Reconciling/i.test(group?.state ?? '')
  return (
    <article class="team" style={styleOf(rect)} aria-label={name}>
      <h3 title={name}>{group?.id ?? 'Consumers'}</h3>
      <span class={isChanging ? 'state changing' : 'state'} title={group?.state}>
        {state}
      </span>
      {members.map((member) => (
        <Client key={member.participant.key} box={member} origin={rect} />
      ))}
    </article>
  )
}

function describeState({ type, state, lag }: GroupState): string {
  if (/Rebalance/.test(state)) return 'rebalancing'
  if (!/^(Stable|Empty)$/i.test(state)) return state.toLowerCase()
  const kind = type === 'share' ? 'share group' : 'group'
  const name = /Empty/i.test(state) ? `empty ${kind}` : kind
  return lag === null || type === 'share' ? name : `${name}, lag ${lag}`
}
