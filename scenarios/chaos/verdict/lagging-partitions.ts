// Finds the partitions in which a stalled application lags, and what its requests show about each.
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { EvidenceEntry } from '../history/evidence.ts'
import {
  isSamePartition,
  logOffsetOf,
  type FetchEntry,
  type LastRequestEntry,
} from '../../../failures/history/journal/index.ts'
import { eventsOf } from '../history/history.ts'
import { groupsOf, hasCommitted, type GroupReading } from '../history/reading.ts'
import type { LaggingPartition, RecordPosition } from '../report.ts'
import { failsInLoop, findLagPattern } from '../../../failures/causes/index.ts'

const WRITES = new Set(['Produce', 'AddPartitionsToTxn'])

export interface StallEvidence {
  /** The events before the runner gave up. */
  readonly events: readonly EvidenceEntry[]
  readonly inputTopic: string | undefined
  /** The inputs that lack an output. */
  readonly missing: readonly RecordPosition[]
  /** A request that has not been repeated since then has stopped. */
  readonly recentMs: number
  /** The crashes during the stall. */
  readonly crashes: readonly EvidenceEntry[]
  /** No reading precedes the end of a crash loop, so the last one is out of date. */
  readonly isCrashLoop: boolean
}

export function findLaggingPartitions(stall: StallEvidence): readonly LaggingPartition[] {
  const reading = eventsOf(stall, 'reading').at(-1)

  const lagging = endsOf(stall).flatMap((end) => {
    const groups = groupsOf(reading?.groups ?? [], end.topic)
    return (groups.length > 0 ? groups : [undefined]).flatMap(
      (group) => examine(stall, end, group) ?? [],
    )
  })

  // The input continues during a stall, so a healthy partition may have records in flight too.
  const stuck = lagging.filter((each) => !isAdvancing(stall, each))
  return stuck.length > 0 ? stuck : lagging
}

/** Whether its committed offset has risen recently, and all the records before it have their outputs. */
function isAdvancing(stall: StallEvidence, lag: LaggingPartition): boolean {
  const committed = lag.committedOffset ?? 0
  const isSkipped = stall.missing.some(
    (it) => isSamePartition(it, lag) && logOffsetOf(it.offset) < committed,
  )
  const first = eventsOf(stall, 'commit')
    .filter((each) => isSamePartition(each, lag) && each.group === lag.group)
    .find(({ offset }) => logOffsetOf(offset) === committed)
  return stall.crashes.length === 0 && !isSkipped && (first?.atMs ?? -Infinity) > stall.recentMs
}

/** The offset after the last record of each input partition and intermediate partition. */
function endsOf(stall: StallEvidence): readonly RecordPosition[] {
  const { inputTopic, isCrashLoop } = stall
  const reading = eventsOf(stall, 'reading').at(-1)
  const fetches = isCrashLoop
    ? eventsOf(stall, 'fetch').filter(({ topic }) => topic === (inputTopic ?? topic))
    : []

  const ends = [
    ...[...(reading?.ends ?? [])].map(([partition, offset]) => ({
      topic: inputTopic ?? '',
      partition,
      offset,
    })),
    ...(reading?.tails ?? []).map((tail) => ({ ...tail, offset: tail.offset + 1 })),
    ...fetches.map(({ topic, partition, to }) => ({ topic, partition, offset: to + 1 })),
  ]
    .filter(({ partition, offset }) => partition >= 0 && Number.isFinite(offset))
    .sort((a, b) => a.partition - b.partition || a.offset - b.offset)
  return [
    ...new Map(ends.map((end) => [topicPartitionKey(end.topic, end.partition), end])).values(),
  ]
}

function examine(
  stall: StallEvidence,
  end: RecordPosition,
  group: GroupReading | undefined,
): LaggingPartition | null {
  const committedOffset = committedOffsetOf(stall, end, group)
  const missing = stall.missing.filter(
    (each) => isSamePartition(each, end) && each.offset < end.offset,
  )
  const isCommitted = (committedOffset ?? 0) >= end.offset
  if (isCommitted && (missing.length === 0 || stall.isCrashLoop || hasLaggingGroup(stall, end)))
    return null

  const members = stall.isCrashLoop ? [] : (group?.members ?? [])
  const owner = members.find(({ partitions }) =>
    partitions.some((each) => isSamePartition(each, end)),
  )
  // A Fetch request has no group, so only the client ID can tell two consumers apart.
  const isOwn = ({ clientId }: FetchEntry | LastRequestEntry): boolean =>
    owner === undefined ||
    group?.protocolType === 'share' ||
    (clientId ?? owner.clientId) === owner.clientId
  const fetches = eventsOf(stall, 'fetch').filter(
    (each) => isSamePartition(each, end) && isOwn(each),
  )
  const lastFetch = fetches.at(-1)

  const requests = eventsOf(stall, 'last-request')
    .filter((each) => each.group === null || group === undefined || each.group === group.groupId)
    .sort((a, b) => a.lastMs - b.lastMs)
  const own = requests.filter(
    (each) =>
      each.api === 'ShareFetch' ||
      (isSamePartition(each, end) && isOwn(each) && !WRITES.has(each.api)),
  )
  const shared = requests.filter(({ topic, api }) => topic === null || WRITES.has(api))
  const ongoing = [...shared, ...own].filter(({ lastMs }) => lastMs >= stall.recentMs)
  const lastRequest = ongoing.findLast(failsInLoop) ?? own.at(-1)

  const pattern = findLagPattern({
    groupState: group?.state,
    isUnassigned: owner === undefined && ['consumer', 'share'].includes(group?.protocolType ?? ''),
    endOffset: end.offset,
    committedOffset,
    fetches,
    missing: missing.map(({ offset }) => offset),
    lastRequest,
    ongoing,
    crashes: stall.crashes.length > 1 || stall.isCrashLoop ? stall.crashes : undefined,
  })
  return {
    topic: end.topic,
    partition: end.partition,
    group: group?.groupId ?? null,
    owner: owner === undefined ? null : { memberId: owner.memberId, clientId: owner.clientId },
    committedOffset: committedOffset === null ? null : logOffsetOf(committedOffset),
    fetchedOffset: lastFetch === undefined ? null : logOffsetOf(lastFetch.to) + 1,
    endOffset: logOffsetOf(end.offset),
    lastRequest: lastRequest === undefined ? null : reportRequest(lastRequest),
    pattern,
  }
}

/** A missing output may be the work of another group, or of a later stage. */
function hasLaggingGroup(stall: StallEvidence, end: RecordPosition): boolean {
  const { groups = [], tails = [] } = eventsOf(stall, 'reading').at(-1) ?? {}
  return [{ ...end, offset: end.offset - 1 }, ...tails].some((last) =>
    groupsOf(groups, last.topic).some((group) => !hasCommitted(group, last)),
  )
}

function committedOffsetOf(
  stall: StallEvidence,
  end: RecordPosition,
  group: GroupReading | undefined,
): number | null {
  const read = group?.offsets.get(topicPartitionKey(end.topic, end.partition)) ?? null
  if (!stall.isCrashLoop) return read

  const commit = eventsOf(stall, 'commit')
    .filter((each) => isSamePartition(each, end) && each.group === (group?.groupId ?? each.group))
    .findLast(({ error, isTransactional }) => error === 'NONE' && !isTransactional)
  return commit?.offset ?? read
}

function reportRequest(request: LastRequestEntry): LaggingPartition['lastRequest'] {
  const { api, lastMs, offset, result, count, isPending } = request
  return { api, atMs: lastMs, offset, error: result === 'NONE' ? null : result, count, isPending }
}
