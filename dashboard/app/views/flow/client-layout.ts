import type { GroupState } from '../../../model/frame.ts'
import type { MessageEndpoint } from '../../../../failures/history/traffic.ts'
import { longestText } from './cell-text.ts'
import { bottomOf, CHARACTER, clamp, countLines, sum, type Rect } from './geometry.ts'
import type { Participant, Team } from './participants.ts'

/** The sizes of a client's parts, which boxes.css repeats. */
const LINE = 0.95
const PADDING = 0.3
const CONTROLS_HEIGHT = 2.1
const TRAY_LABEL_WIDTHS = { waiting: 4.4, received: 5.2 } as const
const NAME_CHARACTER = 0.55
const CONTROLS_WIDTHS = { menu: 2, power: 4.2, send: 6.1 } as const
/** The room beside a group's name for a text such as "empty group, lag 1,000". */
const STATE_WIDTHS = { active: 8.5, empty: 12.5 } as const
const GAP = 0.25
const MAX_WIDTH = 26

interface Detail {
  readonly noteLines: number
  readonly trayRows: number
  readonly hasTwoLines?: true
}

/** Clients lose detail before any of them is omitted. */
const DETAILS: readonly Detail[] = [
  { noteLines: 3, trayRows: 6, hasTwoLines: true },
  { noteLines: 3, trayRows: 4, hasTwoLines: true },
  { noteLines: 3, trayRows: 2, hasTwoLines: true },
  { noteLines: 3, trayRows: 2 },
  { noteLines: 2, trayRows: 1 },
  { noteLines: 1, trayRows: 1 },
  { noteLines: 1, trayRows: 0 },
  { noteLines: 0, trayRows: 0 },
]

export interface ClientBox {
  readonly participant: Participant
  readonly rect: Rect
  readonly noteLines: number
  /** `folded` controls take no space: a click anywhere on the box opens its menu. */
  readonly controls: 'beside' | 'below' | 'folded'
  readonly note: string
  readonly tray: Tray | null
}

/** The grid of a client's waiting or received records. Without rows, they are only counted. */
export interface Tray {
  readonly columns: number
  readonly rows: number
  readonly characters: number
  readonly hasTwoLines: boolean
  readonly isLabelBeside: boolean
  readonly height: number
}

export interface TeamBox {
  readonly group: GroupState | null
  readonly rect: Rect
  readonly members: readonly ClientBox[]
}

/** The widest button of each client that has buttons. */
export type ClientButtons = ReadonlyMap<MessageEndpoint | null, keyof typeof CONTROLS_WIDTHS>

export interface ClientOptions {
  /** Whether the clients form rows instead of one column. */
  readonly isAcross: boolean
  readonly buttons: ClientButtons
  /** Allows only one row of records, however high the area is. */
  readonly isTight?: boolean
}

/** Fills `area` from the top. The first row of clients is kept even if it is too high. */
export function placeTeams(
  all: readonly Team[],
  area: Rect,
  options: ClientOptions,
): readonly TeamBox[] {
  const fits = ({ rect }: TeamBox): boolean => bottomOf(rect) <= bottomOf(area)
  const widest = minWidthOf(all.flatMap(({ members }) => members))
  const across = options.isAcross ? Math.max(1, Math.floor(area.width / widest)) : 1
  let boxes: readonly TeamBox[] = []

  for (const detail of DETAILS) {
    if (options.isTight === true && detail.trayRows > 1) continue

    boxes = arrange(all, area, across, { ...options, ...detail })
    if (boxes.every(fits)) return boxes
  }

  for (
    let rows = Math.floor(area.height / (LINE + 2 * PADDING));
    rows > 0 && !boxes.every(fits);
    rows -= 1
  ) {
    const teams = all.map((team) => ({ ...team, members: team.members.slice(0, rows * across) }))
    boxes = arrange(teams, area, across, { ...options, noteLines: 0, trayRows: 0 })
  }
  return boxes.filter((box) => fits(box) || box.rect.y === area.y)
}

export function moveDown(teams: readonly TeamBox[], by: number): readonly TeamBox[] {
  const move = <Box extends { readonly rect: Rect }>(box: Box): Box => ({
    ...box,
    rect: { ...box.rect, y: box.rect.y + by },
  })
  return teams.map((team) => ({ ...move(team), members: team.members.map(move) }))
}

/** The width at which each of these clients has room for its name. */
export function minWidthOf(clients: readonly Participant[]): number {
  const widths = clients.map(({ name }) => name.length * NAME_CHARACTER)
  return clamp(Math.max(0, ...widths) + 2 * PADDING + GAP, 5.6, 12)
}

/** The line below a client's name. */
export function describeClient(participant: Participant, isBrief = false): string {
  const { role, process, notes, hasBothRoles = false } = participant
  if (process !== 'running' && isBrief && role === 'producer') return process
  if (process !== 'running') return [process, ...notes].join(', ')
  if (isBrief) return notes.join(', ') || role

  const parts = role === 'producer' || notes.length === 0 ? [role, ...notes] : [...notes]
  if (hasBothRoles) parts.push(role === 'producer' ? 'also consumes' : 'also produces')
  return parts.join(', ')
}

function arrange(
  teams: readonly Team[],
  area: Rect,
  across: number,
  options: ClientOptions & Detail,
): readonly TeamBox[] {
  const columns = Math.min(across, sum(teams.map(({ members }) => Math.max(1, members.length))))
  const step = Math.min(MAX_WIDTH, (area.width + GAP) / columns)
  const left = area.x + (area.width + GAP - step * columns) / 2
  let column = 0
  let y = area.y
  let bottom = y

  return teams.map((team) => {
    const span = clamp(team.members.length, 1, columns)
    if (column + span > columns) {
      column = 0
      y = bottom + 2 * GAP
    }

    const box = placeTeam(
      team,
      { x: left + column * step, y, width: span * step - GAP },
      span,
      options,
    )
    column += span
    bottom = Math.max(bottom, bottomOf(box.rect))
    return box
  })
}

function placeTeam(
  { group, members }: Team,
  area: Omit<Rect, 'height'>,
  columns: number,
  options: ClientOptions & Detail,
): TeamBox {
  const inset = group === null ? 0 : GAP
  const step = (area.width - 2 * inset + GAP) / columns
  const stateWidth = members.length === 0 ? STATE_WIDTHS.empty : STATE_WIDTHS.active
  const headerLines =
    group === null
      ? 0
      : Math.min(2, Math.ceil((group.id.length * NAME_CHARACTER + stateWidth) / area.width))
  const boxes: ClientBox[] = []
  let y = area.y + headerLines * LINE + inset

  for (let first = 0; first < members.length; first += columns) {
    const row = members
      .slice(first, first + columns)
      .map((member, index) =>
        placeClient(member, { x: area.x + inset + index * step, y, width: step - GAP }, options),
      )
    const height = Math.max(...row.map(({ rect }) => rect.height))
    boxes.push(...row.map((box) => ({ ...box, rect: { ...box.rect, height } })))
    y += height + GAP
  }
  return { group, rect: { ...area, height: y - GAP + inset - area.y }, members: boxes }
}

function placeClient(
  participant: Participant,
  area: Omit<Rect, 'height'>,
  options: ClientOptions & Detail,
): ClientBox {
  const inner = area.width - 2 * PADDING
  const nameWidth = participant.name.length * NAME_CHARACTER
  const button = options.buttons.get(participant.client)
  const controlsWidth = button === undefined ? 0 : CONTROLS_WIDTHS[button]
  const fitsBeside =
    Math.max(button === 'power' ? 6.5 : 4, nameWidth) + controlsWidth <= inner &&
    options.noteLines > 0
  const fitsBelow = button !== 'menu' && controlsWidth <= inner && options.noteLines > 1
  const controls = button === undefined || fitsBeside ? 'beside' : fitsBelow ? 'below' : 'folded'
  const textWidth = controls === 'beside' ? inner - controlsWidth : inner

  const note = describeClient(
    participant,
    countLines(describeClient(participant), textWidth) > (options.isAcross ? 1 : options.noteLines),
  )
  const noteLines = Math.min(options.noteLines, countLines(note, textWidth))
  const text = (Math.min(2, Math.ceil(nameWidth / textWidth - 0.05)) + noteLines) * LINE
  const head =
    controls === 'below'
      ? text + CONTROLS_HEIGHT
      : Math.max(text, textWidth < inner ? CONTROLS_HEIGHT : 1.15)
  const tray = trayOf(participant, inner, options)

  return {
    participant,
    rect: { ...area, height: head + (tray?.height ?? 0) + 2 * PADDING },
    noteLines,
    note,
    controls,
    tray,
  }
}

function trayOf(
  { held, role }: Participant,
  width: number,
  detail: Detail & ClientOptions,
): Tray | null {
  if (held === undefined) return null

  const isLabelBeside = width > (detail.isTight === true && role === 'producer' ? 7.8 : 11)
  const room = isLabelBeside
    ? width - TRAY_LABEL_WIDTHS[role === 'producer' ? 'waiting' : 'received']
    : width
  const columns = Math.max(1, Math.floor(room / (longestText(held.records) <= 7 ? 3.2 : 4.4)))

  // A producer's queue changes with every send, which must not move the picture.
  const wanted =
    role === 'producer'
      ? detail.isAcross
        ? 1
        : 2
      : Math.max(1, Math.ceil(held.records.length / columns))
  const rows = Math.min(detail.trayRows, wanted)
  const hasTwoLines = detail.hasTwoLines === true && role !== 'producer'
  const cells = rows * (hasTwoLines ? 2 : 1.35)

  const height = isLabelBeside ? Math.max(LINE, cells) : LINE + cells
  return {
    columns,
    rows,
    characters: Math.floor((room / columns - 0.1) / CHARACTER),
    hasTwoLines,
    isLabelBeside,
    height,
  }
}
