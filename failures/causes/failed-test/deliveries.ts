// Finds the consumers and records that the rules in missed-records.ts examine.
import type { LoggedMember } from '../../history/logs/consumer-log.ts'
import { findLagPattern, LOOP } from '../lagging-consumer.ts'
import { apisSince, eventsOf, topicsOf, unmetCall, type Activity, type Write } from './activity.ts'
import { findUndelivered, hasReadRecords, hasRecords, wasAssigned } from './consumers.ts'
import { findUnreadTopics } from './topic-use.ts'
import { isCommitted } from './writes.ts'
import { isSamePartition } from '../../history/entries.ts'
import { keyOf } from '../../../src/base/topic-partition.ts'

const EVICTED = new Set(['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'FENCED_MEMBER_EPOCH'])
/** Java's consumer gives this reason when it leaves after max.poll.interval.ms (KIP-800). */
const POLL_TIMEOUT = /poll timeout/
/** A shorter wait for a minimum fetch size does not make a test time out. */
const LONG_FETCH_MS = 500
const ADMIN_GROUP_APIS = /^(DescribeGroups|ConsumerGroupDescribe|DeleteGroups|OffsetFetch)$/

/** The transactions that hide records from the test. */
export function* transactions(test: Activity) {
  const written = new Set(test.writes.map(keyOf))
  const committedMs = new Map(test.writes.filter(isCommitted).map((it) => [it.topic, it.atMs]))
  const hidden = [...test.earlierWrites, ...test.writes].filter((it) => {
    const { topic, atMs, transaction } = it
    if (transaction?.state === 'open') return written.has(keyOf(it))
    if (isCommitted(it) || atMs < test.sinceMs) return false
    // Tests abort on purpose, so an abort counts only if it leaves a topic without records.
    return transaction?.state === 'aborted'
      ? !committedMs.has(topic)
      : atMs > (committedMs.get(topic) ?? 0)
  })

  for (const writes of Map.groupBy(hidden, (it) => JSON.stringify(it.transaction)).values()) {
    const { id = '', state } = writes[0]?.transaction ?? {}
    const topics = [...topicsOf(writes)]
    const isOwn = ({ topic = '' }): boolean => topics.includes(topic)
    const reads = test.consumers.flatMap((it) => it.reads).filter(isOwn)
    const needsCommit =
      !reads[0] || reads.some((it) => it.isReadCommitted) || test.calls.some(isOwn)
    yield {
      id,
      writes,
      topics,
      needsCommit,
      isOpen: state === 'open',
      isAborted: state === 'aborted',
    }
  }
}

export function* deletions({ writes, consumers, events, calls }: Activity) {
  const reads = consumers.flatMap((each) => each.reads)
  const unfetched = Map.groupBy(findUndelivered(reads, writes), keyOf)
  const kinds = ['log.segments-deleted', 'log.start-raised'] as const

  for (const it of kinds.flatMap((kind) => eventsOf(events, kind))) {
    const hasUnfetched = unfetched.get(keyOf(it))?.some(({ offset }) => offset < it.logStartOffset)
    const wasRead = calls.findLast(({ topic }) => topic === it.topic)?.outcome === 'met'
    yield { ...it, hasUnfetched, wasRead }
  }
}

export function* expiries({ consumers, errors, events }: Activity) {
  const expired = new Set(eventsOf(events, 'group.member-expired').map(({ group }) => group))

  for (const it of consumers) {
    const hasLeft = it.members.some(hasPollTimeout)
    if (!hasLeft && !expired.has(it.group ?? '')) continue

    // A consumer that was killed on purpose expires too, but sends no further request.
    const eviction = findEviction(it.group, errors)
    yield { ...it, eviction, wasRunning: hasLeft || eviction !== undefined }
  }
}

export function hasPollTimeout({ left }: LoggedMember): boolean {
  return POLL_TIMEOUT.test(left?.reason ?? '')
}

/** The error with which a member learned that it had been removed from its group. */
export function findEviction(group: string | null, errors: Activity['errors']) {
  return errors.find((it) => it.group === group && EVICTED.has(it.error))
}

/** The latest member of each group, if it joined during the test and was not the first. */
export function* newMembers({ consumers, sinceMs }: Activity) {
  for (const consumer of consumers) {
    const { members, reads, input, status } = consumer
    const newest = members.at(-1)
    if (newest === undefined || newest.joinedMs < sinceMs || members.length < 2) continue

    const current = new Set(status?.assignments?.map(({ memberId }) => memberId))
    const together = members.filter(
      (it) => it.lastMs >= newest.joinedMs || current.has(it.memberId),
    )
    const old = together.find(({ joinedMs }) => joinedMs < sinceMs)
    const idle = together.find((member) => !input.some((write) => owned(member, write)))

    const later = reads.filter(({ startedMs }) => startedMs >= newest.joinedMs)
    const own = later.filter((read) => wasAssigned(newest, read))
    const resumed = later.find((it) => it.origin === 'committed' && it.startOffset > 0)

    const facts = {
      losesToOldMember: old && (!newest.assignments[0] || findUndelivered(own, input).length > 0),
      sharesRecords: together.length > 1 && input.length > 0 && !haveMixedTopics(together),
      hasIdleMember: idle?.assignments[0] !== undefined,
      hasResumedInVain: resumed && !later.some(hasRecords),
    }
    yield { ...consumer, ...facts, together, old, idle, resumed }
  }
}

/** The missed records of a consumer that started after them. */
export function* skippedRecords(test: Activity) {
  for (const { past, ...it } of findMissed(test)) {
    if (past !== undefined) yield { ...past, ...it, isBeforeTest: it.first.atMs < test.sinceMs }
  }
}

/** The missed records of a consumer whose position never reached them. */
export function* unreachedRecords(test: Activity) {
  for (const it of findMissed(test)) {
    const { past, first, members, status } = it
    if (past !== undefined) continue

    const isUnassigned = !members.some((member) => wasAssigned(member, first))
    const lag = findLagPattern({ groupState: status?.state, isUnassigned, endOffset: Infinity })
    const assignedMs = members[0]?.assignments.at(-1)?.atMs ?? -Infinity
    yield {
      ...it,
      lag,
      hasMembers: members.length > 0,
      hasFetched: it.ownReads.length > 0,
      hadLeft: members.length > 0 && members.every(({ left }) => left && left.atMs < first.atMs),
      isAssigned: lag === 'not-fetched',
      isLeftOut: lag === 'not-assigned' && members.some(({ assignments }) => assignments[0]),
      isMixed: haveMixedTopics(members),
      // A share consumer sends no offset, so only the time shows that it started after the record.
      isLateShareMember: members[0]?.isShare && first.atMs < assignedMs,
      isFetchedByOther: test.consumers.some(({ reads }) => !findUndelivered(reads, [first])[0]),
    }
  }
}

function* findMissed({ consumers, earlierWrites }: Activity) {
  for (const it of consumers) {
    // Earlier records count only for a new consumer that has no others to read.
    const isIdle = it.isNew && !it.hasRecords && !it.input.some(isCommitted)
    const input = isIdle ? earlierWrites.filter(({ topic }) => it.topics.includes(topic)) : it.input
    const missed = findUndelivered(it.reads, input.filter(isCommitted))

    for (const [topic, writes] of Map.groupBy(missed, (write) => write.topic)) {
      const first = writes[0] as Write
      const ownReads = it.reads.filter((read) => isSamePartition(read, first))
      const past = ownReads.find(({ startOffset }) => startOffset > first.offset)
      yield { ...it, topic, partition: first.partition, writes, first, ownReads, past }
    }
  }
}

/** Each consumer's last read of each partition that got records. */
export function* repeatedReads({ consumers }: Activity) {
  for (const { name, group, reads, committed, members } of consumers) {
    const own = reads.filter((read) => read.group === group && hasRecords(read))
    const assignments = members.flatMap((member) => member.assignments)

    for (const [key, [last, ...others]] of Map.groupBy(own.toReversed(), keyOf)) {
      if (last === undefined) continue

      // Without a group, two reads of one partition are two consumers.
      const earlier = group === null ? [] : others
      const alike = earlier.filter((read) => read.deliveredOffset === last.deliveredOffset)
      const deliveries = alike.reduce((sum, read) => sum + read.deliveries, last.deliveries)
      const isLoop = deliveries >= LOOP && (committed.get(key) ?? 0) <= last.deliveredOffset

      // A Fetch that was waiting during a rebalance still gets records, which its client discards.
      const before = assignments.filter(({ atMs }) => atMs <= last.startedMs)
      const consumed = earlier.filter((it) => before.some(({ atMs }) => atMs > it.deliveredMs))
      const wasConsumed = consumed.some(({ endOffset }) => endOffset > last.startOffset)
      yield { ...last, name, deliveries, isLoop, wasConsumed, isSeek: last.origin === 'other' }
    }
  }
}

export function* firedFaults(test: Activity) {
  const { failedSends, consumers, writes, calls, errors } = test
  const faults = test.faults.filter(({ hits }) => hits > 0).map((fault) => fault.name())
  if (faults.length === 0) return

  const topics = [...topicsOf(calls, errors, writes, failedSends, consumers)]
  const unanswered = failedSends.filter(({ error }) => error === null)
  const isBehind = consumers.some((it) => findUndelivered(it.reads, it.input).some(isCommitted))
  const lacksProgress = isBehind || unmetCall(test) !== undefined || writes.length === 0
  yield { faults, topics, unanswered, lacksProgress, hasUnanswered: unanswered.length > 0 }
}

/** Records that a broker held back for a minimum fetch size, and that the consumer never got past. */
export function* heldFetches({ consumers, untilMs }: Activity) {
  for (const { name, reads, input, committed } of consumers) {
    for (const [key, read] of new Map(reads.map((each) => [keyOf(each), each]))) {
      const position = Math.max(read.fetchOffset, committed.get(key) ?? 0)
      const held =
        read.minBytes > 1 && input.find((it) => keyOf(it) === key && it.offset >= position)
      if (!held) continue

      const endMs = read.endOffset > held.offset ? read.deliveredMs : untilMs
      yield { ...read, name, isLong: endMs - Math.max(held.atMs, read.startedMs) >= LONG_FETCH_MS }
    }
  }
}

export function* rebalances({ calls, consumers, view }: Activity) {
  for (const [group, { awaited, members }] of view.groups) {
    const { topics, reads = [], input = [] } = consumers.find((it) => it.group === group) ?? {}
    const isAwaited = calls.some((it) => it.group === group && it.outcome !== 'met')
    // A single member that is still joining is a late consumer.
    const isBehind = members > 1 && findUndelivered(reads, input).length > 0
    if (awaited.length > 0) yield { group, topics, awaited, isHoldingUp: isAwaited || isBehind }
  }
}

/** The topics that nobody reads, in a test that has clients and still lacks records. */
export function* unreadTopics(test: Activity) {
  const { clients, consumers, sinceMs } = test
  const isWaiting = unmetCall(test) !== undefined
  if (clients.length === 0 || (hasReadRecords(test) && !isWaiting)) return

  // Admin clients and transactional producers look for coordinators too.
  const joining = clients
    .filter((it) => !consumers.some(({ clientId }) => clientId === it.clientId))
    .filter((it) => !apisSince([it], sinceMs).some((api) => ADMIN_GROUP_APIS.test(api)))
    .find((it) => apisSince([it], sinceMs).includes('FindCoordinator'))
  const isClientJoining = joining && test.writes.every(({ transaction }) => transaction === null)

  for (const [topic, writes] of findUnreadTopics(test)) {
    const isInput = writes[0]?.clientId === null || isWaiting || consumers.some((it) => it.isNew)
    yield { topic, writes, joining, isClientJoining, isInput }
  }
}

function haveMixedTopics(members: readonly LoggedMember[]): boolean {
  return new Set(members.map(({ topics }) => topics.toSorted().join())).size > 1
}

/** Whether the member had the partition when the records were written, or later. */
function owned({ assignments }: LoggedMember, write: Write): boolean {
  return assignments.some(
    ({ partitions }, index) =>
      partitions.includes(keyOf(write)) && (assignments[index + 1]?.atMs ?? Infinity) > write.atMs,
  )
}
