import type { GroupState } from '../../../../fixture/observer/model/frame.ts'
import type { Rect } from './geometry.ts'
import type { Participant, Team } from './participants.ts'

const NAME = 1.55
const NOTE = 1
const GAP = 0.35
const GROUP_HEADER = 2.3
const MAX_NOTES = 3

export interface ClientBox {
  readonly participant: Participant
  readonly rect: Rect
  /** The number of notes that have room. */
  readonly notes: number
}

export interface TeamBox {
  readonly group: GroupState | null
  readonly rect: Rect
  readonly members: readonly ClientBox[]
}

/** Centres the clients in `area`. They lose their notes before any of them is omitted. */
export function placeProducers(all: readonly Participant[], area: Rect): readonly ClientBox[] {
  const notes = notesThatFit(all, area.height)
  const shown = notes > 0 ? all : all.slice(0, Math.floor(area.height / (NAME + GAP)))
  const y = area.y + (area.height - heightOf(shown, notes)) / 2
  return stack(shown, notes, { ...area, y })
}

export function placeTeams(all: readonly Team[], area: Rect): readonly TeamBox[] {
  const teams = trim(all, area.height)
  const members = teams.flatMap((team) => team.members)
  const headers = teams.length * (GROUP_HEADER + GAP)
  const notes = notesThatFit(members, area.height - headers)
  let y = area.y + (area.height - headers - heightOf(members, notes)) / 2
  return teams.map(({ group, members }) => {
    const rect = { ...area, y, height: GROUP_HEADER + heightOf(members, notes) }
    y += rect.height + GAP
    const inside = { x: area.x + GAP, y: rect.y + GROUP_HEADER, width: area.width - 2 * GAP }
    return { group, rect, members: stack(members, notes, inside) }
  })
}

/** Keeps the teams that have room for two members, and shares the remaining room among them. */
function trim(all: readonly Team[], height: number): readonly Team[] {
  let left = height
  const teams = all.filter(({ members }) => {
    left -= GROUP_HEADER + GAP + Math.min(2, members.length) * (NAME + GAP)
    return left >= 0
  })
  const room = (height - teams.length * (GROUP_HEADER + GAP)) / (NAME + GAP)
  const countWith = (limit: number): number =>
    teams.reduce((sum, { members }) => sum + Math.min(limit, members.length), 0)
  let limit = 2
  while (limit < room && countWith(limit + 1) <= room) limit += 1
  return teams.map(({ group, members }) => ({ group, members: members.slice(0, limit) }))
}

function notesThatFit(participants: readonly Participant[], height: number): number {
  let notes = MAX_NOTES
  while (notes > 0 && heightOf(participants, notes) > height) notes -= 1
  return notes
}

function notesOf({ notes, process }: Participant, limit: number): number {
  return Math.min(limit, notes.length + (process === 'running' ? 0 : 1))
}

function heightOf(participants: readonly Participant[], notes: number): number {
  return participants.reduce((sum, each) => sum + NAME + NOTE * notesOf(each, notes) + GAP, 0)
}

function stack(
  participants: readonly Participant[],
  limit: number,
  { x, y: top, width }: Omit<Rect, 'height'>,
): readonly ClientBox[] {
  let y = top
  return participants.map((participant) => {
    const notes = notesOf(participant, limit)
    const rect = { x, y, width, height: NAME + NOTE * notes }
    y += rect.height + GAP
    return { participant, rect, notes }
  })
}
