import type { JSX } from 'preact'
import type { Payload, RecordRow } from '../../../fixture/observer/model/responses.ts'
import type { TracedRecord } from '../../../fixture/observer/model/trace.ts'
import { Badge } from '../components/badge.tsx'
import { Table, type Column } from '../components/table.tsx'
import {
  FORMAT_NAMES,
  formatBytes,
  formatCount,
  formatElapsedMs,
  formatNumber,
  formatTimestamp,
} from '../format.ts'
import { keyColour } from './flow/key-colour.ts'
import { formatJson } from './format-json.ts'

type Row = Omit<RecordRow, 'timestampMs'> &
  Partial<Pick<TracedRecord, 'timestampMs' | 'topic' | 'atMs'>>

interface RecordTableProps {
  readonly records: readonly Row[]
  readonly empty: string
}

const TONES = { open: 'warn', committed: 'good', aborted: 'bad' } as const

export function RecordTable({ records, empty }: RecordTableProps): JSX.Element {
  const columns: readonly (Column<Row> | false)[] = [
    records[0]?.atMs !== undefined && {
      title: 'Appended',
      kind: 'number',
      cell: ({ atMs = 0 }) => formatElapsedMs(atMs),
    },
    records[0]?.topic !== undefined && { title: 'Topic', kind: 'text', cell: ({ topic }) => topic },
    { title: 'Partition', kind: 'number', cell: ({ partition }) => partition },
    { title: 'Offset', kind: 'number', cell: ({ offset }) => formatNumber(offset) },
    records[0]?.timestampMs !== undefined && {
      title: 'Timestamp',
      cell: ({ timestampMs = 0 }) => formatTimestamp(timestampMs),
    },
    { title: 'Key', kind: 'text', cell: (record) => <Key record={record} /> },
    { title: 'Value', kind: 'text', cell: (record) => <Value record={record} /> },
    records.some(({ transaction }) => transaction !== undefined) && {
      title: 'Transaction',
      cell: ({ transaction }) =>
        transaction && <Badge tone={TONES[transaction]}>{transaction}</Badge>,
    },
  ]
  return (
    <Table
      noun="records"
      rows={records}
      keyOf={({ topic = '', partition, offset }) => `${topic} ${partition} ${offset}`}
      // A page of the record browser has up to 50 records, and their markers.
      pageSize={100}
      empty={empty}
      columns={columns.filter((column) => column !== false)}
    />
  )
}

function Key({
  record: { key, marker, transaction },
}: {
  readonly record: Row
}): JSX.Element | null {
  if (marker !== undefined) return null
  const bytes = <Bytes payload={key} absent="none" />
  return (
    <>
      {key !== null && <span class="key-swatch" style={{ background: keyColour(key.text) }} />}
      {transaction === 'aborted' ? <s>{bytes}</s> : bytes}
    </>
  )
}

function Value({ record }: { readonly record: Row }): JSX.Element {
  const { value, headers, omittedHeaders = 0, marker, transaction } = record
  if (marker !== undefined) return <Badge>{marker} marker</Badge>
  const bytes = <Bytes payload={value} absent="tombstone" />
  return (
    <>
      {transaction === 'aborted' ? <s>{bytes}</s> : bytes}
      {headers.length > 0 && (
        <details>
          <summary>{formatCount(headers.length + omittedHeaders, 'header')}</summary>
          {headers.map(({ name, value: payload }, index) => (
            <p key={index}>
              <b>{name}</b>: <Bytes payload={payload} absent="null" />
            </p>
          ))}
          {omittedHeaders > 0 && <p class="muted">{formatNumber(omittedHeaders)} more not shown</p>}
        </details>
      )}
    </>
  )
}

interface BytesProps {
  readonly payload: Payload | null
  /** Shown for null. */
  readonly absent: string
}

export function Bytes({ payload, absent }: BytesProps): JSX.Element {
  if (payload === null) return <i class="muted">{absent}</i>
  const { text, isBinary, isTruncated, sizeBytes, schema, decodeError, decodeWarning } = payload
  if (sizeBytes === 0) return <i class="muted">empty</i>
  return (
    <>
      {text.startsWith('\uFEFF') && <i class="muted">BOM </i>}
      <code>{isBinary ? `0x${text}` : formatJson(text)}</code>
      {isTruncated && <i class="muted"> … {formatBytes(sizeBytes)} in total</i>}
      {schema !== undefined && (
        <>
          {' '}
          <Badge>{`${FORMAT_NAMES[schema.type]} · ID ${schema.id}`}</Badge>
        </>
      )}
      {decodeError !== undefined && <p class="muted">Not decoded: {decodeError}</p>}
      {decodeWarning !== undefined && <p class="muted">Incomplete: {decodeWarning}</p>}
    </>
  )
}
