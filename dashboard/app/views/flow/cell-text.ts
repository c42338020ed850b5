import type { LogCell } from '../../../model/frame.ts'
import type { IncidentKind } from '../../../model/incident.ts'
import type { RecordCell } from '../../../../failures/history/traffic.ts'

const MAX_TEXT = 14
const HEX_ID = /^(?=.*[a-f-])[\da-f]{8}[\da-f-]{16}/i
/** A frame has only the start of a value, so it cannot be parsed. This finds complete scalars. */
const JSON_FIELD = /[{,]\s*"([^"\\]+)"\s*:\s*(?:"([^"\\]*)"|([\w.+-]+)(?=\s*[,}]))/g

const longestByCells = new WeakMap<readonly LogCell[], number>()

export function isTombstone({ key, value, marker }: LogCell): boolean {
  return marker === undefined && key !== null && value === null
}

/** The one or two lines of a cell, each of at most `length` characters. */
export function cellText(
  cell: LogCell,
  hasTwoLines: boolean,
  length = MAX_TEXT,
): readonly string[] {
  const { key, value, marker } = cell
  if (marker !== undefined) return hasTwoLines ? [marker, 'marker'] : [marker]
  if (key === null) return [abbreviate(value ?? 'null', length)]

  // A bold ellipsis is as wide as two characters.
  const keyText = key.length <= length ? key : abbreviate(key, length - 1)
  if (hasTwoLines) return [keyText, abbreviate(value ?? '∅ null', length)]
  return [value === null ? `${abbreviate(key, length - 1)}∅` : keyText]
}

/** A single line that shows the value instead of the key. */
export function valueText(cell: LogCell, length: number): readonly string[] {
  return cell.value === null ? cellText(cell, false, length) : [abbreviate(cell.value, length)]
}

/** Whether short values distinguish more of the records than their keys do. */
export function differByValue(records: readonly RecordCell[]): boolean {
  const keys = new Set(records.flatMap(({ key }) => key ?? []))
  const values = new Set(
    records.flatMap(({ value }) => value ?? []).filter(({ length }) => length <= MAX_TEXT),
  )

  return values.size > keys.size
}

/** The length of the longest line of these cells. */
export function longestText(cells: readonly LogCell[]): number {
  const longest =
    longestByCells.get(cells) ??
    Math.max(0, ...cells.flatMap((cell) => cellText(cell, true)).map(({ length }) => length))
  longestByCells.set(cells, longest)
  return longest
}

/** A hexadecimal ID keeps its start, like a commit hash, and JSON keeps a field or a value that fits. */
function abbreviate(text: string, length: number): string {
  if (text.length <= length) return text
  if (HEX_ID.test(text)) return `${text.slice(0, Math.min(8, length - 2))}…`
  if (/^\[\s*[[{"\d]/.test(text)) return '[…]'
  // Connect's JsonConverter starts every record with the same schema.
  if (text.startsWith('{"schema":{')) return '{…}'

  if (/^\{\s*"/.test(text)) {
    const fields = [...text.matchAll(JSON_FIELD)]
    const named = fields.map(([, name, string, other]) => `${name}: ${string ?? other}`)
    const unnamed = fields.map(([, , string, other]) => `{${string ?? other}…}`)
    return [...named, ...unnamed].find((field) => field.length <= length) ?? '{…}'
  }

  const isProse = text.length > MAX_TEXT && /\s|…$/.test(text)
  return isProse
    ? `${Array.from(text)
        .slice(0, length - 1)
        .join('')}…`
    : shorten(text, length)
}

/** Shortens a text in the middle, because similar keys and values differ at their ends. */
export function shorten(text: string, length: number): string {
  if (text.length <= length) return text
  const characters = Array.from(text)
  if (characters.length <= length) return text
  const tail = Math.ceil((length - 1) * 0.6)
  return `${characters.slice(0, length - 1 - tail).join('')}…${characters.slice(-tail).join('')}`
}

export function describeRecord({ offset, key, value }: RecordCell): string {
  const content = `${key === null ? 'no key' : `key ${key}`}, ${value === null ? 'null value' : `value ${value}`}`
  return offset < 0 ? content : `offset ${offset}, ${content}`
}

export function describeCell(cell: LogCell, highWatermark = Infinity, mark?: IncidentKind): string {
  const { offset, marker, transaction } = cell
  return [
    marker === undefined ? describeRecord(cell) : `offset ${offset}, ${marker} marker`,
    ...(isTombstone(cell) ? ['tombstone'] : []),
    ...(transaction === undefined ? [] : [`${transaction} transaction`]),
    ...(offset >= highWatermark ? ['above the high watermark'] : []),
    ...(mark === undefined ? [] : [mark]),
  ].join(', ')
}
