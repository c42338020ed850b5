import type { JSX } from 'preact'
import type { Payload, RecordRow } from '../../observer/model/responses.ts'
import { Badge } from '../components/badge.tsx'
import { Table } from '../components/table.tsx'
import { FORMAT_NAMES, formatBytes, formatCount, formatNumber, formatTimestamp } from '../format.ts'

interface RecordTableProps {
  readonly records: readonly RecordRow[]
  readonly empty: string
}

export function RecordTable({ records, empty }: RecordTableProps): JSX.Element {
  return (
    <Table
      noun="records"
      rows={records}
      keyOf={({ partition, offset }) => `${partition} ${offset}`}
      pageSize={50}
      empty={empty}
      columns={[
        { title: 'Partition', kind: 'number', cell: ({ partition }) => partition },
        { title: 'Offset', kind: 'number', cell: ({ offset }) => formatNumber(offset) },
        { title: 'Timestamp', cell: ({ timestampMs }) => formatTimestamp(timestampMs) },
        { title: 'Key', kind: 'text', cell: ({ key }) => <Bytes payload={key} absent="none" /> },
        { title: 'Value', kind: 'text', cell: (record) => <Value record={record} /> },
      ]}
    />
  )
}

function Value({ record }: { readonly record: RecordRow }): JSX.Element {
  const { value, headers, omittedHeaders = 0 } = record
  return (
    <>
      <Bytes payload={value} absent="tombstone" />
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
      <code>{isBinary ? `0x${text}` : text}</code>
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
