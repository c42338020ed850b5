import type { JSX } from 'preact'
import type { FullRecord } from '../../../model/records.ts'
import { CopyButton } from '../../components/copy-button.tsx'
import { usePage } from '../../components/pager.tsx'
import { formatCount, formatTimestamp } from '../../format.ts'
import { usePolling, withQuery } from '../../state/requests.ts'
import { LongText } from './long-text.tsx'
import { PayloadView } from './payload-view.tsx'
import { linkToRecord, ProduceButton } from './produce-button.tsx'
import { describeDeadLetter, type RecordListRow } from './row.ts'

const HEADERS_PER_PAGE = 50

interface RecordDetailProps {
  readonly row: RecordListRow
  readonly liveTopic?: string
}

export function RecordDetail({ row, liveTopic: topic }: RecordDetailProps): JSX.Element {
  const { partition, offset } = row
  const path = topic === undefined ? null : withQuery('api/record', { topic, partition, offset })
  const { value: response, error } = usePolling<{ readonly record: FullRecord | null }>(path, null)
  if (path !== null && response === null && error === null) {
    return <progress aria-label="Reading the record" />
  }

  const full = response?.record ?? undefined
  const record = full ?? row
  const problem = response?.record === null ? 'It is no longer in the log.' : error
  const deadLetter = describeDeadLetter(record)
  const hasData = record.marker === undefined

  return (
    <div class="record-detail" ref={reveal}>
      {problem !== null && (
        <p class="callout warn">The record could not be read again. {problem}</p>
      )}
      {deadLetter !== null && (
        <div class="callout bad">
          <LongText text={deadLetter} />
        </div>
      )}
      <div class="record-main">
        {hasData ? (
          <PayloadView
            part="value"
            payload={record.value}
            topic={topic}
            isSample={row.timestampMs === undefined}
          />
        ) : (
          <p>
            This control record {record.marker}s its producer's transaction in this partition.
            Consumers do not return it.
          </p>
        )}
      </div>
      <div class="record-side">
        {topic !== undefined && full !== undefined && (
          <div class="buttons record-actions">
            {hasData && <ProduceButton topic={topic} original={full} />}
            <CopyButton
              label="Copy link"
              text={() => new URL(linkToRecord(topic, row), location.href).href}
            />
          </div>
        )}
        {hasData && (
          <PayloadView
            part="key"
            payload={record.key}
            topic={topic}
            isSample={row.timestampMs === undefined}
          />
        )}
        {record.headers.length > 0 && <Headers record={record} />}
        <Metadata record={record} />
      </div>
    </div>
  )
}

function reveal(element: Element | null): void {
  if (element !== null && element.getBoundingClientRect().top > innerHeight * 0.7) {
    element.scrollIntoView({ block: 'nearest' })
  }
}

function Headers({
  record: { headers, omittedHeaders = 0 },
}: {
  readonly record: RecordListRow
}): JSX.Element {
  const { items, pager } = usePage(headers, HEADERS_PER_PAGE, 'headers')

  return (
    <div role="group" aria-label="Headers">
      <strong>Headers</strong>
      <dl class="record-headers" tabIndex={0}>
        {items.map(({ name, value }, index) => (
          <div key={index}>
            <dt>
              <LongText text={name} />
            </dt>
            <dd>
              {value === null || value.text === '' ? (
                <i class="muted">{value === null ? 'null' : 'empty'}</i>
              ) : (
                <LongText
                  text={(value.isBinary ? '0x' : '') + value.text + (value.isTruncated ? '…' : '')}
                />
              )}
            </dd>
          </div>
        ))}
      </dl>
      {pager}
      {omittedHeaders > 0 && (
        <p class="muted">{formatCount(omittedHeaders, 'more header')} not shown</p>
      )}
    </div>
  )
}

function Metadata({
  record,
}: {
  readonly record: RecordListRow & Partial<FullRecord>
}): JSX.Element {
  const { timestampMs, timestampType = 'Timestamp', producerId } = record
  const fields = Object.entries({
    Position: `partition ${record.partition}, offset ${record.offset}`,
    [timestampType]:
      timestampMs === undefined ? undefined : `${formatTimestamp(timestampMs)} (${timestampMs})`,
    Compression: record.compression,
    'Leader epoch': record.leaderEpoch,
    'Producer ID': producerId === -1 ? undefined : producerId,
  })

  return (
    <div role="group" aria-label="Metadata">
      <strong>Metadata</strong>
      <dl>
        {fields.map(
          ([name, value]) =>
            value !== undefined && (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{value}</dd>
              </div>
            ),
        )}
      </dl>
    </div>
  )
}
