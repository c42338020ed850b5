// Expected clients and records that never arrived, and records that the test did not expect.
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { apisSince, eventsOf, settingsFor, topicsOf, unmetCall, type Activity } from './activity.ts'
import { countDelivered, hasReadRecords } from './consumers.ts'
import { repeatedReads, unreadTopics } from './deliveries.ts'
import { clientName, count, list, quote, records, recordsOf, writersOf } from './phrases.ts'
import { always, row, type FailedTestRule } from './row.ts'
import {
  describePair,
  examineTopicPairs,
  findAwaitedTopics,
  findUnreadTopics,
} from './topic-use.ts'
import { isCommitted } from './writes.ts'
import { keyOf } from '../../../src/base/topic-partition.ts'

const PREPARING_APIS = /^(ApiVersions|Sasl.*|Metadata|InitProducerId|.*Telemetry.*)$/

const hasFetched = ({ fetched }: { fetched: number }): boolean => fetched > 0
const isNotWaiting = ({ isWaiting }: { isWaiting: boolean }): boolean => !isWaiting

export const ABSENCES: readonly FailedTestRule[] = [
  row('read-uncommitted', examineDirtyReads, {
    needs: [hasFetched],
    text: (it) =>
      `${it.name} fetched ${count(it.fetched, 'record')} of aborted or open transactions, because it uses read_uncommitted`,
    advice: (it, test) => `use ${settingsFor(test, it.clientId).readCommitted}`,
  }),
  row('non-idempotent-retry', ({ writes }: Activity) => writes, {
    needs: ['isRetry'],
    text: (it) =>
      `${keyOf(it)} has duplicates: ${clientName(it.clientId)} retried a request that the broker had already appended`,
    advice: (it, test) =>
      `use ${settingsFor(test, it.clientId).idempotence}, so that the broker discards the retry`,
  }),
  row('early-read', examineLastRead, {
    needs: ['hasLateRecords'],
    uncertainIf: [isNotWaiting],
    text: (it) =>
      `the test read ${quote(it.topic)} before ${records(it.late)} from ${writersOf(it.late)} arrived`,
    advice: 'await or flush the sends first, or give the read a count, so that it waits',
  }),
  row('connector-inactive', examineConnectors, {
    refutedBy: ['hasFailed', 'isWorking'],
    uncertainIf: [always],
    text: (it) =>
      `connector ${quote(it.group)} ${it.state === 'RUNNING' ? 'has no tasks' : `is ${it.state}`}`,
    advice: 'resume the connector, or wait until its tasks are running',
  }),
  row('unknown-group', examineAwaitedGroups, {
    needs: ['isComplete', 'hasClients'],
    refutedBy: ['exists'],
    text: ({ group, active }) =>
      `no consumer has joined group ${quote(group)}${didYouMean(group, active)}; active groups: ${list(active.map(quote)) || 'none'}`,
    advice: "use the consumer's group ID, or check that the consumer has started",
  }),
  row('not-committed', examineAwaitedGroups, {
    needs: ['isComplete', hasFetched],
    text: (it) =>
      `group ${quote(it.group)} has fetched but not committed ${count(it.fetched, 'record')}`,
    advice:
      "commit the last record's offset plus one, or wait for the interval of the automatic commit",
  }),
  row('wrong-topic', examineTopicPairs, {
    needs: ['isComplete'],
    refutedBy: ['isTypo', 'isFixtureAtBothEnds', 'isUnrelatedConsumer'],
    text: describePair,
    advice: (it) =>
      `check the topic names or, if a consumer should read ${quote(it.topics[0])}, that it runs and connects to this cluster`,
  }),
  row('no-client', examineNeedForClients, {
    needs: ['isComplete', 'needsClient'],
    refutedBy: ['hasClients'],
    uncertainIf: ['awaitsNothing'],
    text: () => 'no client connected to this cluster or sent a request during the test',
    advice: (_, { code }) =>
      `check that the application has started, that its sends are flushed, and that it uses ${code.address}`,
  }),
  row('no-consumer', unreadTopics, {
    needs: ['isComplete', 'isInput'],
    refutedBy: ['isClientJoining'],
    uncertainIf: [isNotWaiting],
    text: (it) => `no consumer has subscribed to or fetched ${recordsOf(it)}`,
    advice: (_, { code }) =>
      `check that the consumer runs and polls long enough, that its subscription matches the topic, and that it uses ${code.address}`,
  }),
  row('no-output', examineEmptyTopics, {
    needs: ['isComplete', hasFetched],
    text: (it) =>
      `${it.processor?.name} fetched ${count(it.fetched, 'record')}, but no client sent any to ${quote(it.topic)}`,
    advice: "look for an error or a filter in the application's handler, and wait for its output",
  }),
  row('no-records', examineEmptyTopics, {
    needs: ['isComplete'],
    refutedBy: [hasFetched],
    text: (it) =>
      `no client sent a record to ${quote(it.topic)}, which ${it.consumer?.name ?? 'the test'} reads`,
    advice: (_, { view, code }) =>
      view.connectors.some(({ type }) => type === 'source')
        ? "check the source connector's input and topic name"
        : `await or flush each send and check its error, and check that the producer uses ${code.address}`,
  }),
  // Some clients fail a send without any request, from their copy of the metadata.
  row('no-records', examineNewClient, {
    needs: ['isComplete', 'hasOnlyPrepared'],
    refutedBy: ['isFixtureUsed'],
    uncertainIf: [always],
    text: (it) =>
      `${clientName(it.clientId)} connected, but neither produced nor fetched; the cluster has ${list(it.known.map(quote), 'other topic') || 'no topics'}`,
    advice: 'check that its topic exists, and await or flush each send and check its error',
  }),
  row('earlier-records', examineEarlierRecords, {
    needs: ['isRead'],
    uncertainIf: [always],
    text: (it) =>
      `this test read ${quote(it.topic)}, which still has ${records(it.own)} from before the test`,
    advice: (_, { code }) =>
      `give each test its own topic with ${code.uniqueTopic}, or use ${code.reset} between tests`,
  }),
  row('redelivery', repeatedReads, {
    needs: ['wasConsumed'],
    refutedBy: ['isLoop', 'isSeek'],
    uncertainIf: [always],
    text: (it) =>
      `${it.name} fetched records of ${keyOf(it)} again after a restart or rebalance, from offset ${it.startOffset}, because it had not committed them`,
    advice:
      "commit the last record's offset plus one before the consumer stops, or make the processing idempotent",
  }),
  row('throttled', ({ events }) => eventsOf(events, 'quota.throttled'), {
    uncertainIf: [always],
    text: (it) =>
      `${clientName(it.clientId)} exceeded its ${it.quota} quota, and was throttled for ${it.throttleTimeMs} ms`,
    advice: 'raise the quota, or wait longer',
  }),
]

function* examineDirtyReads({ writes, consumers }: Activity) {
  const uncommitted = writes.filter((write) => !isCommitted(write))

  for (const consumer of consumers) {
    const dirty = consumer.reads.filter(({ isReadCommitted }) => !isReadCommitted)
    yield { ...consumer, fetched: countDelivered(dirty, uncommitted) }
  }
}

/** A read without a count returns the records that exist, and does not wait for more. */
function* examineLastRead({ calls, writes }: Activity) {
  const { topic, outcome, startedMs = 0, endedMs = 0 } = calls.at(-1) ?? {}
  if (topic === undefined || outcome === 'pending') return

  const afterMs = outcome === 'empty' ? startedMs : endedMs
  const late = writes.filter(
    (it) => it.topic === topic && it.clientId !== null && it.atMs > afterMs,
  )
  yield { topic, late, hasLateRecords: late.length > 0 }
}

function* examineConnectors({ view }: Activity) {
  for (const { name: group, connector, tasks } of view.connectors) {
    const isWorking = connector.state === 'RUNNING' && tasks.length > 0
    yield { ...connector, group, isWorking, hasFailed: connector.state === 'FAILED' }
  }
}

/** `fetched` counts only the records that the group has not committed. */
function* examineAwaitedGroups({ calls, clients, consumers, view, ...test }: Activity) {
  const active = consumers.flatMap(({ group }) => group ?? [])

  for (const { group, outcome } of calls) {
    if (group === undefined || outcome === 'met') continue

    const { reads = [], committed } = consumers.find((each) => each.group === group) ?? {}
    const uncommitted = reads.map((it) => ({
      ...it,
      startOffset: Math.max(it.startOffset, committed?.get(keyOf(it)) ?? 0),
    }))
    const fetched = countDelivered(uncommitted, [...test.earlierWrites, ...test.writes])
    const exists = active.includes(group) || view.groups.has(group)
    yield { group, active, fetched, exists, hasClients: clients.length > 0 }
  }
}

function* examineNeedForClients(test: Activity) {
  const { topic, group } = unmetCall(test) ?? {}
  const awaitsNothing = (topic ?? group) === undefined
  const unread = hasReadRecords(test) ? [] : [...findUnreadTopics(test).keys()]
  // A read that gets too few of the fixture's own records needs no client.
  const isOwn = test.writes.some((write) => write.topic === topic)

  const needsClient = unread.length > 0 || !(awaitsNothing || isOwn)
  const hasClients = test.clients.length + test.consumers.length > 0
  yield { topics: unread.concat(topic ?? []), group, awaitsNothing, needsClient, hasClients }
}

function* examineEmptyTopics(test: Activity) {
  const all = [...test.earlierWrites, ...test.writes]
  const processor = test.consumers.find(({ reads }) => countDelivered(reads, all) > 0)
  const fetched = countDelivered(processor?.reads ?? [], all)

  for (const { topic, consumer } of findAwaitedTopics(test)) {
    // A consumer from before the test is often idle, so it counts only if it is new and nobody read.
    if (consumer !== null && (!consumer.isNew || hasReadRecords(test))) continue
    yield { topic, consumer, processor, fetched }
  }
}

function* examineNewClient({ clients, writes, calls, view, createdTopics, sinceMs }: Activity) {
  const client = clients.find((each) => apisSince([each], sinceMs).includes('ApiVersions'))
  const known = [...(view.topics?.keys() ?? createdTopics)].filter((name) => !name.startsWith('_'))
  const hasOnlyPrepared = apisSince(clients, sinceMs).every((api) => PREPARING_APIS.test(api))
  const isFixtureUsed = writes.length + calls.length > 0
  if (client) yield { clientId: client.clientId, known, hasOnlyPrepared, isFixtureUsed }
}

function* examineEarlierRecords({
  earlierWrites,
  writes,
  consumers,
  calls,
  readyMs,
  sinceMs,
}: Activity) {
  const written = topicsOf(writes)
  const reads = consumers.flatMap((it) => it.reads).filter(({ startedMs }) => startedMs >= sinceMs)
  // Records from before the cluster was ready are part of its setup.
  const earlier = earlierWrites.filter(({ topic, atMs }) => written.has(topic) && atMs >= readyMs)

  for (const [topic, own] of Map.groupBy(earlier, (write) => write.topic)) {
    yield { topic, own, isRead: topicsOf(calls).has(topic) || countDelivered(reads, own) > 0 }
  }
}
