import type { LogCell } from '../../../../fixture/observer/model/frame.ts'
import type { RecordCell } from '../../../../fixture/observer/model/traffic.ts'

/** A longer value is only shown on hover or focus, unless the record has no key. */
const MAX_VALUE = 14

export function isTombstone({ key, value, marker }: LogCell): boolean {
  return marker === undefined && key !== null && value === null
}

/** The one or two lines of a cell. */
export function cellText(cell: LogCell, hasTwoLines: boolean): readonly string[] {
  const { key, value, marker } = cell
  if (marker !== undefined) return hasTwoLines ? [marker, 'marker'] : [marker]
  if (key === null) return [value ?? 'null']
  if (value === null) return hasTwoLines ? [key, '∅ null'] : [`${key}∅`]
  return hasTwoLines && value.length <= MAX_VALUE ? [key, value] : [key]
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

export function describeCell(cell: LogCell, highWatermark = Infinity): string {
  const { offset, marker, transaction } = cell
  return [
    marker === undefined ? describeRecord(cell) : `offset ${offset}, ${marker} marker`,
    ...(isTombstone(cell) ? ['tombstone'] : []),
    ...(transaction === undefined ? [] : [`${transaction} transaction`]),
    ...(offset >= highWatermark ? ['above the high watermark'] : []),
  ].join(', ')
}
