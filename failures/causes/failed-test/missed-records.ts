// Records that are in a consumer's topics, and that it did not get.
import { LAG_PATTERNS, type StallPattern } from '../lagging-consumer.ts'
import { settingsFor } from './activity.ts'
import * as examine from './deliveries.ts'
import { clientName, list, quote, records, recordsOf } from './phrases.ts'
import { always, row, type FailedTestRule } from './row.ts'
import { keyOf } from '../../../src/base/topic-partition.ts'

const KEEP_POLLING =
  'keep polling until the records arrive, and check whether the consumer is paused, blocked or has no offset to start from'

export const MISSED_RECORDS: readonly FailedTestRule[] = [
  row('open-transaction', examine.transactions, {
    needs: ['isOpen', 'needsCommit'],
    text: (it) =>
      `the transaction of ${quote(it.id)} is still open, so read_committed consumers get neither its ${records(it.writes)} nor later ones in ${list(it.writes.map(keyOf))}`,
    advice: 'commit or abort the transaction before you read',
  }),
  row('aborted-transaction', examine.transactions, {
    needs: ['isComplete', 'needsCommit'],
    refutedBy: ['isOpen'],
    uncertainIf: ['isAborted'],
    text: (it) =>
      `the transaction of ${quote(it.id)} ${it.isAborted ? 'was aborted' : 'timed out'}, so read_committed consumers skip its ${records(it.writes)} in ${list(it.writes.map(keyOf))}`,
    advice: (it) =>
      it.isAborted
        ? 'commit it; closing its producer, or starting another with the same transactional ID, aborts it'
        : 'commit sooner, or raise the transaction timeout',
  }),
  row('deleted-records', examine.deletions, {
    needs: ['isComplete', 'hasUnfetched'],
    uncertainIf: ['wasRead'],
    text: (it) =>
      `the records before offset ${it.logStartOffset} of ${keyOf(it)} were deleted, by retention or DeleteRecords, before any consumer had fetched them`,
    advice: "check the topic's retention.ms and retention.bytes, and the records' timestamps",
  }),
  row('member-expired', examine.expiries, {
    needs: ['wasRunning'],
    text: (it) =>
      `a member of ${it.name} was removed because it did not poll or send a heartbeat in time${it.eviction ? `, and its ${it.eviction.api} got ${it.eviction.error}` : ''}`,
    advice: (it, test) =>
      `process records faster, or raise ${settingsFor(test, it.clientId).processingTime}`,
  }),
  row('shared-group', examine.newMembers, {
    needs: ['isComplete', 'losesToOldMember'],
    text: ({ name, old }, { earlierTests }) => {
      const { test } = earlierTests.members.find((it) => it.memberId === old?.memberId) ?? {}
      const owner = test ? `the earlier test ${quote(test.name)}` : 'another test or a setup hook'
      return `${name} is shared with ${owner}: ${clientName(old?.clientId ?? '')} joined it before this test, and still takes records from this test's consumer`
    },
    advice: "close each test's consumers, or give each test its own group ID",
  }),
  row('shared-group', examine.newMembers, {
    needs: ['isComplete', 'sharesRecords', 'hasIdleMember'],
    refutedBy: ['losesToOldMember'],
    uncertainIf: [always],
    text: (it) =>
      `${it.together.length} consumers share ${it.name}, and one of them (${clientName(it.idle?.clientId ?? '')}) has no partition with records`,
    advice:
      'a group gives each partition to one member; use a group ID for each consumer that needs every record, or spread the records over more partitions',
  }),
  row('shared-group', examine.skippedRecords, {
    needs: ['isComplete', startedAt('committed'), 'isBeforeTest'],
    uncertainIf: [always],
    text: (it) =>
      `${it.name} resumed at its committed offset ${it.startOffset} of ${keyOf(it)}, after ${recordsOf(it)} from before this test`,
    advice:
      'give each test its own group ID; an offset reset applies only to a group without a committed offset',
  }),
  row('offset-reset', examine.skippedRecords, {
    needs: ['isComplete', startedAt('latest')],
    uncertainIf: ['hasRecords'],
    text: (it) =>
      `${it.name} started at the latest offset (offset ${it.startOffset} of ${keyOf(it)}), after ${recordsOf(it)} had been written`,
    advice: (it, test) =>
      `use ${settingsFor(test, it.clientId).earliest}, or produce only after ${it.group === null ? 'the consumer has begun to fetch' : test.code.untilConsuming(it.group)}`,
  }),
  row('offset-reset', examine.skippedRecords, {
    needs: ['isComplete', startedAt('other')],
    uncertainIf: [always],
    text: (it) =>
      `${it.name} moved to offset ${it.startOffset} of ${keyOf(it)}, as after a seek, so it skipped ${recordsOf(it)}`,
    advice: 'check the offset that the consumer seeks to',
  }),
  row('offset-reset', examine.unreachedRecords, {
    needs: ['isComplete', 'isLateShareMember'],
    uncertainIf: [always],
    text: (it) =>
      `${it.name} was assigned its partitions after ${recordsOf(it)} had been written, and a share group starts at the latest offset by default`,
    advice: 'set the group config share.auto.offset.reset=earliest',
  }),
  row('committed-offset', examine.newMembers, {
    needs: ['isComplete', 'hasResumedInVain'],
    uncertainIf: [always],
    text: ({ name, resumed }) =>
      `the last consumer of ${name} got no records, because it resumed at offset ${resumed?.startOffset} of ${resumed && keyOf(resumed)}, which an earlier member had committed`,
    advice:
      'to read the records again, use a new group ID or do not commit them; an offset reset applies only without a committed offset',
  }),
  row('committed-offset', examine.skippedRecords, {
    needs: ['isComplete', startedAt('committed')],
    refutedBy: ['isBeforeTest'],
    text: (it) =>
      `${it.name} started at its committed offset ${it.startOffset} of ${keyOf(it)}, so it skipped ${recordsOf(it)}`,
    advice: 'use a new group ID, or check what committed that offset',
  }),
  row('unread-partition', examine.unreachedRecords, {
    needs: ['isComplete'],
    refutedBy: ['hasMembers', 'hasFetched'],
    text: (it) =>
      `${it.name} reads only ${list(it.reads.map(keyOf))}, so it missed ${recordsOf(it)} in other partitions, such as ${keyOf(it)}`,
    advice: 'read every partition, or subscribe with a consumer group',
  }),
  row('unread-partition', examine.unreachedRecords, {
    needs: ['isComplete', 'isLeftOut'],
    refutedBy: ['hadLeft', 'hasFetched'],
    text: (it) =>
      `${it.name} has an assignment that leaves out ${lagOf(it)}${it.isMixed ? ', because its members subscribe to different topics' : ''}`,
    advice: (it) =>
      it.isMixed
        ? 'give all members the same subscription, or use a group ID for each subscription'
        : 'create topics and partitions before the consumer subscribes, or let it refresh its metadata sooner',
  }),
  row('refetching', examine.repeatedReads, {
    needs: ['isLoop'],
    text: (it) =>
      `${it.name} fetched offset ${it.deliveredOffset} of ${keyOf(it)} ${it.deliveries} times, and did not get past it`,
    advice: 'check whether the deserializer or the handler fails on that record',
  }),
  row('fault', examine.firedFaults, {
    needs: ['isComplete', 'hasUnanswered'],
    text: (it) =>
      `the request with ${records(it.unanswered)} got no response, and no retry succeeded; injected: ${list(it.faults)}`,
    advice: "check the producer's retries and the result of every send",
  }),
  row('fault', examine.firedFaults, {
    needs: ['isComplete', 'lacksProgress'],
    uncertainIf: [always],
    text: (it) => `the clients have not recovered from an injected ${list(it.faults)}`,
    advice: 'check that the fault ends, and that the client retries in time',
  }),
  row('held-fetch', examine.heldFetches, {
    needs: ['isComplete', 'isLong'],
    uncertainIf: [always],
    text: (it) =>
      `the broker held back the records of ${keyOf(it)}, because ${it.name} asks for at least ${it.minBytes} bytes in each Fetch`,
    advice: "lower the consumer's minimum fetch size, or its maximum wait",
  }),
  row('stalled-rebalance', examine.rebalances, {
    needs: ['isComplete', 'isHoldingUp'],
    text: (it) => `the rebalance of group ${quote(it.group)} is waiting for ${it.awaited[0]}`,
    advice: 'a member takes part in a rebalance only while it polls; keep it polling, or close it',
  }),
  row('late-consumer', examine.unreachedRecords, {
    needs: ['isComplete', 'isAssigned', 'isNew'],
    refutedBy: ['hadLeft', 'hasFetched'],
    text: (it) => `${it.name} has not begun to fetch ${lagOf(it)}`,
    advice: KEEP_POLLING,
  }),
  row('late-consumer', examine.unreachedRecords, {
    needs: ['isComplete', 'hasMembers'],
    refutedBy: ['hadLeft', 'hasFetched', 'isAssigned', 'isLeftOut'],
    text: (it) => `${it.name} joined too late to get ${lagOf(it)}`,
    advice: (it, { code }) =>
      `keep polling until the records arrive; for a consumer in the background, use ${code.untilAssigned(it.group ?? '')}`,
  }),
  row('late-consumer', examine.unreadTopics, {
    needs: ['isComplete', 'isClientJoining'],
    text: (it) =>
      `${clientName(it.joining?.clientId ?? '')} looked up a group coordinator, but had not joined its group, so nobody fetched ${recordsOf(it)}`,
    advice:
      'subscribe, and keep polling until the records arrive; one short poll is not enough to join',
  }),
  row('consumer-stopped', examine.unreachedRecords, {
    needs: ['isComplete', 'hadLeft'],
    // A consumer that has read what it wanted is often closed before the test continues.
    refutedBy: ['isFetchedByOther'],
    uncertainIf: ['hasRecords'],
    text: (it) => `every member had left ${it.name} before it could get ${recordsOf(it)}`,
    advice: 'keep the consumer running, and check whether an error has stopped it',
  }),
  row('consumer-stopped', examine.unreachedRecords, {
    needs: ['isComplete', 'isAssigned'],
    refutedBy: ['hadLeft', 'hasFetched', 'isNew'],
    text: (it) => `${it.name} has not begun to fetch ${lagOf(it)}`,
    advice: KEEP_POLLING,
  }),
  row('consumer-stopped', examine.unreachedRecords, {
    needs: ['isComplete', 'hasFetched'],
    refutedBy: ['hadLeft'],
    // Without a group, nothing shows that a consumer has been closed on purpose.
    uncertainIf: [({ group }) => group === null],
    text: (it) =>
      `${it.name} has not fetched ${recordsOf(it)}: it got as far as offset ${it.ownReads.at(-1)?.endOffset} of ${keyOf(it)}`,
    advice:
      'wait for the records, and check whether the consumer is paused or blocked in its handler',
  }),
]

function startedAt(expected: 'latest' | 'committed' | 'other') {
  return ({ origin }: { origin: string }): boolean => origin === expected
}

function lagOf(it: Parameters<typeof recordsOf>[0] & { partition: number; lag: StallPattern }) {
  return `${recordsOf(it)} (${keyOf(it)}: ${LAG_PATTERNS[it.lag]})`
}
