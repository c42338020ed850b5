import { useLayoutEffect, useState } from 'preact/hooks'
import { PAGE_RECORDS, type RecordPage, type RecordQuery } from '../../../model/records.ts'
import { messageOf } from '../../format.ts'
import { request } from '../../state/requests.ts'
import {
  appendPage,
  canPrepend,
  formatPositions,
  prependPage,
  startListing,
  type Listing,
} from './listing.ts'

const TAIL_INTERVAL_MS = 1000

interface State {
  /** Null before the first response. */
  readonly listing: Listing | null
  /** The number of further rows to look for. */
  readonly wanted: number
  readonly error: string | null
}

export interface ListingControl extends Omit<State, 'wanted'> {
  readonly isReading: boolean
  readonly readMore: () => void
  /** Closes the request, which stops the server's work. */
  readonly cancel: () => void
}

export function startsAtNewest({ offset, timestampMs }: RecordQuery): boolean {
  return offset === undefined && timestampMs === undefined
}

/** Sends one request at a time. The query must not change. */
export function useListing(query: RecordQuery, isTailing: boolean): ListingControl {
  const [state, setState] = useState<State>({ listing: null, wanted: PAGE_RECORDS, error: null })
  const isReading = state.wanted > 0
  const isActive = isReading || isTailing

  useLayoutEffect(() => {
    if (!isActive) return undefined

    const abort = new AbortController()
    const step = async (): Promise<void> => {
      const next = await (isReading ? readNextPage : readTail)(state, query, abort.signal).catch(
        (error: unknown) => ({ ...state, wanted: 0, error: messageOf(error) }),
      )
      if (!abort.signal.aborted) setState(next)
    }
    const timer = setTimeout(() => void step(), isReading ? 0 : TAIL_INTERVAL_MS)

    return () => {
      abort.abort()
      clearTimeout(timer)
    }
  }, [state, query, isReading, isActive])

  return {
    ...state,
    isReading,
    readMore: () => setState({ ...state, wanted: PAGE_RECORDS, error: null }),
    cancel: () => setState({ ...state, wanted: 0 }),
  }
}

async function readNextPage(
  { listing, wanted }: Omit<State, 'error'>,
  query: RecordQuery,
  signal: AbortSignal,
): Promise<State> {
  const side = startsAtNewest(query) ? 'before' : 'after'
  const cursor = listing && { [side]: formatPositions(listing.cursor) }
  const page = await requestPage({ ...query, ...cursor }, signal)

  return {
    listing: listing === null ? startListing(page) : appendPage(listing, page),
    wanted: page.remaining === 0 ? 0 : wanted - page.records.length,
    error: null,
  }
}

async function readTail(state: State, query: RecordQuery, signal: AbortSignal): Promise<State> {
  const { listing } = state
  const restart = (): Promise<State> =>
    readNextPage({ listing: null, wanted: PAGE_RECORDS }, query, signal)
  if (document.hidden) return { ...state }
  if (listing === null) return restart()

  const page = await requestPage({ ...query, since: formatPositions(listing.ends) }, signal)
  if (!canPrepend(listing, page)) return restart()

  // A marker changes the outcome of rows that are already listed.
  const hasOpenRows = listing.rows.some(({ transaction }) => transaction === 'open')
  const hasMarker = page.records.some(({ marker }) => marker !== undefined)
  if (hasOpenRows && hasMarker && page.remaining === 0) return restart()

  return { listing: prependPage(listing, page), wanted: 0, error: null }
}

function requestPage(query: RecordQuery, signal: AbortSignal): Promise<RecordPage> {
  const body = { ...query, transactions: true }
  return request({ method: 'POST', path: 'api/records/query', body }, signal)
}
