import { Fragment, type JSX } from 'preact'
import type { Payload, RecordMatch } from '../../../model/records.ts'
import { Badge } from '../../components/badge.tsx'
import { Icon } from '../../components/icon.tsx'
import { formatBytes, formatElapsedMs, formatNumber, formatTimestamp } from '../../format.ts'
import { keyColour } from '../flow/key-colour.ts'
import { RecordDetail } from './record-detail.tsx'
import { describeDeadLetter, idOf, type RecordListRow } from './row.ts'

const LINE_LENGTH = 240
const UUID_LENGTH = 36
const TONES = { open: 'warn', committed: 'good', aborted: 'bad', unknown: 'neutral' } as const

interface RecordListProps {
  readonly rows: readonly RecordListRow[]
  /** Set if the server can read the records in full. */
  readonly liveTopic?: string
  readonly showsTopic?: boolean
  /** The IDs of the open records. */
  readonly opened: readonly string[]
  readonly onOpen: (opened: readonly string[]) => void
}

interface Column {
  readonly title: string
  readonly class: string
  /** A CSS grid track. */
  readonly width: string
  readonly cell: (row: RecordListRow) => JSX.Element | string | number | null
}

/** Has one line for each record, which opens below that line. */
export function RecordList(props: RecordListProps): JSX.Element {
  const { rows, liveTopic, opened, onOpen } = props
  const columns = columnsOf(props)
  const widths = columns.map(({ width }) => width).join(' ')

  const renderRow = (row: RecordListRow): JSX.Element => {
    const id = idOf(row)
    const isOpen = opened.includes(id)
    const toggle = ({ currentTarget, detail: clicks }: MouseEvent): void => {
      const selection = getSelection()
      const isSelecting =
        selection?.type === 'Range' && (currentTarget as Node).contains(selection.anchorNode)
      if (clicks > 0 && isSelecting) return
      onOpen(isOpen ? opened.filter((each) => each !== id) : [...opened, id])
    }

    return (
      <Fragment key={id}>
        <tr class="record-line" onClick={toggle}>
          <td class="record-toggle">
            <button
              class="quiet"
              aria-label={`Offset ${row.offset} of partition ${row.partition}`}
              aria-expanded={isOpen}
            >
              <Icon name={isOpen ? 'down' : 'forward'} />
            </button>
          </td>
          {columns.map(({ title, class: name, cell }) => (
            <td key={title} class={name}>
              {cell(row)}
            </td>
          ))}
        </tr>
        {isOpen && (
          <tr class="record-opened">
            <td colSpan={columns.length + 1}>
              <RecordDetail row={row} liveTopic={liveTopic} />
            </td>
          </tr>
        )}
      </Fragment>
    )
  }

  return (
    <table class="record-list" aria-label="records" style={{ '--columns': widths }}>
      <thead>
        <tr>
          <td />
          {columns.map(({ title, class: name }) => (
            <th key={title} scope="col" class={name}>
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{rows.map(renderRow)}</tbody>
    </table>
  )
}

function columnsOf({ rows, showsTopic = false }: RecordListProps): readonly Column[] {
  const hasMetadata = rows[0]?.timestampMs !== undefined
  const columns: readonly (Column | false)[] = [
    hasMetadata && {
      title: rows[0]?.atMs === undefined ? 'Timestamp' : 'Appended',
      class: 'record-time',
      width: 'auto',
      cell: ({ atMs, timestampMs = 0 }) =>
        atMs === undefined ? formatTimestamp(timestampMs) : formatElapsedMs(atMs),
    },
    showsTopic && {
      title: 'Topic',
      class: 'record-topic',
      width: 'fit-content(15%)',
      cell: ({ topic = '' }) => topic,
    },
    { title: 'Partition', class: 'record-partition', width: 'auto', cell: (row) => row.partition },
    {
      title: 'Offset',
      class: 'record-offset',
      width: 'auto',
      cell: (row) => formatNumber(row.offset),
    },
    {
      title: 'Key',
      class: 'record-key',
      width: `fit-content(min(${UUID_LENGTH + 4}ch, 24%))`,
      cell: keyCell,
    },
    { title: 'Value', class: 'record-value', width: 'minmax(0, 1fr)', cell: valueCell },
    rows.some((row) => describeDeadLetter(row) !== null) && {
      title: 'Origin and error',
      class: 'record-error',
      width: 'minmax(0, 2fr)',
      cell: describeDeadLetter,
    },
    hasMetadata && {
      title: 'Value size',
      class: 'record-size',
      width: 'auto',
      cell: ({ value }) => value && formatBytes(value.sizeBytes),
    },
  ]
  return columns.filter((column) => column !== false)
}

function keyCell({ key, marker, match }: RecordListRow): JSX.Element | null {
  if (marker !== undefined) return null
  if (key === null) return <i class="muted">null</i>

  return (
    <>
      <span class="key-colour" style={{ background: keyColour(key.text) }} />
      {match?.part === 'key' ? excerpt(match) : line(key)}
    </>
  )
}

function valueCell({ value, marker, transaction, match }: RecordListRow): JSX.Element {
  if (marker !== undefined) return <Badge>{marker} marker</Badge>

  const operation = value?.preview?.operation
  const preview = value === null ? <i class="muted">tombstone</i> : line(value)
  const text = match?.part === 'value' ? excerpt(match) : preview
  return (
    <>
      {transaction !== undefined && (
        <Badge tone={TONES[transaction]}>
          {transaction === 'unknown' ? 'outcome unknown' : transaction}
        </Badge>
      )}
      {operation !== undefined && <Badge tone="accent">{operation}</Badge>}
      {match?.part === 'header' && <Badge>header {excerpt(match)}</Badge>}
      {transaction === 'aborted' ? <s>{text}</s> : text}
    </>
  )
}

function line({ text, preview, isBinary }: Payload): JSX.Element {
  if (text === '') return <i class="muted">empty</i>

  const shown = isBinary ? `0x${text}` : (preview?.text ?? text).replaceAll(/\s+/g, ' ')
  return <code>{shown.length > LINE_LENGTH ? `${shown.slice(0, LINE_LENGTH)}…` : shown}</code>
}

function excerpt({ before, text, after }: RecordMatch): JSX.Element {
  return (
    <code>
      {before}
      <mark>{text}</mark>
      {after}
    </code>
  )
}
