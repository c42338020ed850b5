import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { RecordQuery } from '../../../model/records.ts'
import { EmptyState } from '../../components/empty-state.tsx'
import { Icon } from '../../components/icon.tsx'
import { formatCount, formatList, formatNumber } from '../../format.ts'
import type { Listing } from './listing.ts'
import { RecordFilters } from './record-filters.tsx'
import { RecordList } from './record-list.tsx'
import { idOf, type Position } from './row.ts'
import { startsAtNewest, useListing, type ListingControl } from './use-listing.ts'

const NAMED_PARTITIONS = 50

interface LiveRecordsProps {
  readonly topic: string
  readonly partitionCount: number
  /** The record that the URL selects. */
  readonly linked?: Position
  readonly hasFilters: boolean
}

export function LiveRecords({
  topic,
  partitionCount,
  linked,
  hasFilters,
}: LiveRecordsProps): JSX.Element {
  const initial: RecordQuery = { topic, ...linked }
  const [{ query, run }, setSearch] = useState({ query: initial, run: 0 })
  const search = (next: RecordQuery): void => setSearch({ query: next, run: run + 1 })

  return (
    <>
      {hasFilters && (
        <RecordFilters initial={initial} partitionCount={partitionCount} onChange={search} />
      )}
      <Results key={run} query={query} linked={run === 0 ? linked : undefined} />
    </>
  )
}

interface ResultsProps {
  readonly query: RecordQuery
  readonly linked?: Position
}

function Results({ query, linked }: ResultsProps): JSX.Element {
  const isSearch = query.search !== undefined
  const [isLive, setIsLive] = useState(startsAtNewest(query) && !isSearch)
  const [opened, setOpened] = useState<readonly string[]>(
    linked === undefined ? [] : [idOf(linked)],
  )
  const isTailing = isLive && opened.length === 0
  const control = useListing(query, isTailing)
  const { listing, error, isReading } = control
  const rows = listing?.rows ?? []
  const hasMore = listing === null ? !isReading : listing.remaining > 0

  const toggleTail = (): void => {
    setIsLive(!isTailing)
    setOpened([])
  }
  const readMore = (): void => {
    setIsLive(false)
    if (!isReading) control.readMore()
  }
  const cancel = (): void => {
    setIsLive(false)
    control.cancel()
  }

  return (
    <>
      <div class="record-status">
        {isReading && <Progress listing={isSearch ? listing : null} />}
        <span role="status" aria-live={isTailing ? 'off' : 'polite'}>
          {describeProgress(control, isSearch)}
        </span>
        {isSearch && (isReading || hasMore) && (
          <button onClick={isReading ? cancel : readMore}>
            {isReading ? 'Cancel' : 'Continue'}
          </button>
        )}
        {startsAtNewest(query) && (
          <button class="quiet tail" aria-pressed={isTailing} onClick={toggleTail}>
            <Icon name={isTailing ? 'pause' : 'play'} /> Live tail
          </button>
        )}
      </div>
      {error !== null && (
        <p class="callout bad" role="alert">
          {error}
        </p>
      )}
      {listing !== null &&
        listWarnings(listing, linked).map((text) => (
          <p key={text} class="callout warn">
            {text}
          </p>
        ))}
      {rows.length > 0 && (
        <RecordList rows={rows} liveTopic={query.topic} opened={opened} onOpen={setOpened} />
      )}
      {rows.length === 0 && !isReading && listing !== null && (
        <EmptyState title={describeEmpty(listing, query)}>
          {isTailing && <p>New records appear here as they arrive.</p>}
        </EmptyState>
      )}
      {hasMore && (rows.length > 0 || !isSearch) && (
        <button class="more" aria-disabled={isReading} onClick={readMore}>
          {listing === null
            ? 'Try again'
            : `Load ${startsAtNewest(query) ? 'older' : 'newer'} records`}
        </button>
      )}
    </>
  )
}

function Progress({ listing }: { readonly listing: Listing | null }): JSX.Element {
  const known = listing && { value: listing.scanned, max: listing.scanned + listing.remaining }
  return <progress aria-label="Reading records" {...known} />
}

function describeProgress({ listing, isReading }: ListingControl, isSearch: boolean): string {
  if (listing === null) return isReading ? 'Reading records…' : 'Nothing was read'

  const { rows, dropped, scanned, remaining, skipped } = listing
  const count = rows.filter(({ marker }) => marker === undefined).length
  const parts = [
    isSearch
      ? `${formatNumber(count)} ${count === 1 ? 'match' : 'matches'} · ${formatCount(scanned, 'record')} searched`
      : formatCount(count, 'record'),
    remaining > 0 && `up to ${formatNumber(remaining)} ${isSearch ? 'not searched yet' : 'more'}`,
    skipped > 0 && `the tail skipped ${formatCount(skipped, 'offset')} to keep up`,
    dropped > 0 && `the first ${formatNumber(dropped)} rows are no longer shown`,
  ]
  return parts.filter((part) => part !== false).join(' · ')
}

function describeEmpty({ scanned, unreadable, stalled }: Listing, query: RecordQuery): string {
  if (query.search !== undefined)
    return `No match in the ${formatCount(scanned, 'record')} searched`
  if (unreadable.length + stalled.length > 0) return 'No records could be read'

  const records = query.committedOnly === true ? 'committed records' : 'records'
  return (query.offset ?? query.timestampMs ?? 0) > 0
    ? `No ${records} from this position`
    : `No ${records}`
}

function listWarnings(listing: Listing, linked: Position | undefined): readonly string[] {
  const { rows, unreadable, stalled, dropped, decodeError } = listing
  const reasons = new Map(
    [...unreadable, ...stalled].map(({ partition, reason }) => [partition, reason]),
  )
  const warnings = [...Map.groupBy(reasons, ([, reason]) => reason)].map(([reason, own]) => {
    const names = formatList(
      own.map(([partition]) => String(partition)),
      NAMED_PARTITIONS,
    )
    return `${own.length === 1 ? 'Partition' : 'Partitions'} ${names} could not be read: ${reason}`
  })

  if (linked !== undefined && reasons.size + dropped === 0 && rows[0]?.offset !== linked.offset) {
    warnings.push(`Partition ${linked.partition} has no record at offset ${linked.offset}.`)
  }
  if (decodeError !== undefined) {
    warnings.push(`Some binary data was searched without decoding: ${decodeError}`)
  }
  return warnings
}
