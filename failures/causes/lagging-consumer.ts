// Why a consumer is behind in a partition.
import type { FetchEntry, LastRequestEntry } from '../history/entries.ts'
import { logOffsetOf } from '../history/generations.ts'
import { fits, type RuleCondition, type Rule } from './rule.ts'

/** This many equal responses in a row are a loop. */
export const LOOP = 3
const REBALANCING = new Set([
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
])
/** A consumer cannot fetch until these requests have found its position. */
const LOOKUPS = new Set(['OffsetFetch', 'ListOffsets', 'OffsetForLeaderEpoch'])

export type StallPattern =
  | 'not-assigned'
  | 'rebalancing'
  | 'not-fetched'
  | 'request-loop'
  | 'not-retried'
  | 'refetching'
  | 'empty-fetches'
  | 'crashing-at-offset'
  | 'crashing'
  | 'fetched-not-processed'
  | 'fetched-not-committed'
  | 'committed-without-output'

export const LAG_PATTERNS: Readonly<Record<StallPattern, string>> = {
  'not-assigned': 'not assigned to any member',
  rebalancing: 'its group is still rebalancing',
  'not-fetched': 'assigned but not fetched',
  'request-loop': 'one request fails in a loop',
  'not-retried': 'a request failed, and the client did not retry it',
  refetching: 'the same records are fetched again and again',
  'empty-fetches': 'its fetches return no records',
  'crashing-at-offset': 'the application crashes at one offset',
  crashing: 'the application keeps crashing',
  'fetched-not-processed': 'fetched but not processed',
  'fetched-not-committed': 'fetched but not committed',
  'committed-without-output': 'committed without output',
}

/** One partition of one consumer or group. The lists are in order of time. */
export interface Lag {
  readonly groupState: string | undefined
  readonly isUnassigned: boolean
  readonly endOffset: number
  readonly committedOffset?: number | null
  readonly fetches?: readonly FetchEntry[]
  /** The offsets of the records that lack an output. */
  readonly missing?: readonly number[]
  readonly lastRequest?: LastRequestEntry | undefined
  /** The requests that the client still sends, for this partition or for all. */
  readonly ongoing?: readonly LastRequestEntry[]
  /** Present if the application keeps crashing. */
  readonly crashes?: readonly { readonly atMs: number }[] | undefined
}

type When = RuleCondition<Lag>

const fetchedOffsetOf = ({ fetches }: Lag): number => (fetches?.at(-1)?.to ?? -1) + 1
const ongoingFetchOf = ({ ongoing }: Lag): LastRequestEntry | undefined =>
  ongoing?.findLast(({ api, topic }) => (api === 'Fetch' && topic !== null) || api === 'ShareFetch')

const hasCommittedAll: When = (lag) => (lag.committedOffset ?? 0) >= lag.endOffset
const hasFetchedAll: When = (lag) => fetchedOffsetOf(lag) >= lag.endOffset
const keepsCrashing: When = ({ crashes }) => crashes !== undefined
const hasRequestLoop: When = ({ ongoing = [] }) => ongoing.some(failsInLoop)
const isRebalancing: When = ({ groupState = '' }) => REBALANCING.has(groupState)
const isUnassigned: When = (lag) => lag.isUnassigned
const isFetching: When = (lag) => ongoingFetchOf(lag) !== undefined
const isRetrying: When = ({ lastRequest, ongoing = [] }) => ongoing.some((it) => it === lastRequest)

const hasFailedLookup: When = ({ lastRequest: last }) =>
  last?.isPending === false && LOOKUPS.has(last.api) && (last.result ?? 'NONE') !== 'NONE'

const hasUnprocessed: When = (lag) =>
  (lag.missing ?? []).some((at) => at >= (lag.committedOffset ?? 0) && at < fetchedOffsetOf(lag))

function repeatsFetch(lag: Lag): boolean {
  const { offset, count = 0 } = ongoingFetchOf(lag) ?? {}
  return count >= LOOP && (offset ?? Infinity) < logOffsetOf(fetchedOffsetOf(lag))
}

/** Whether the last process that crashed began with a record that its predecessor had also fetched. */
function crashesAtOneOffset({ crashes = [], fetches = [] }: Lag): boolean {
  const timeOf = (crash: number): number => crashes.at(crash)?.atMs ?? -1
  const fetchesBefore = (crash: number): readonly FetchEntry[] =>
    fetches.filter(({ atMs }) => atMs > timeOf(crash - 1) && atMs <= timeOf(crash))

  const first = fetchesBefore(-1)[0]?.from ?? -1
  return fetchesBefore(-2).some(({ from, to }) => from <= first && first <= to)
}

export function failsInLoop({ result, count }: LastRequestEntry): boolean {
  return result !== 'NONE' && count >= LOOP
}

export const LAGGING_CONSUMER: readonly Rule<Lag, StallPattern>[] = [
  { cause: 'committed-without-output', needs: [hasCommittedAll] },
  { cause: 'crashing-at-offset', needs: [crashesAtOneOffset] },
  { cause: 'crashing', needs: [keepsCrashing] },
  { cause: 'request-loop', needs: [hasRequestLoop] },
  { cause: 'rebalancing', needs: [isRebalancing] },
  { cause: 'not-assigned', needs: [isUnassigned] },
  { cause: 'not-retried', needs: [hasFailedLookup], refutedBy: [isRetrying] },
  { cause: 'refetching', needs: [repeatsFetch] },
  { cause: 'fetched-not-processed', needs: [hasUnprocessed] },
  { cause: 'fetched-not-committed', needs: [hasFetchedAll] },
  { cause: 'empty-fetches', needs: [isFetching] },
]

export function findLagPattern(lag: Lag): StallPattern {
  return LAGGING_CONSUMER.find((rule) => fits(rule, lag))?.cause ?? 'not-fetched'
}
