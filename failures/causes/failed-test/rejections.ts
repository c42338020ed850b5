// Unavailable topics and partitions, and requests that failed on every retry.
import { LOOP } from '../lagging-consumer.ts'
import { findStall } from '../stalled-partition.ts'
import { eventsOf, topicsOf, unmetCall, type Activity, type FailedSend } from './activity.ts'
import { clientName, describeError, describeOutage, list, quote, records } from './phrases.ts'
import { row, type FailedTestRule } from './row.ts'
import { describePair, examineMissingTopics, examineTopicPairs } from './topic-use.ts'
import { keyOf } from '../../../src/base/topic-partition.ts'

const FENCED =
  'give each producer its own transactional ID, and end each transaction within its timeout'

const ADVICE: Readonly<Record<string, string>> = {
  MESSAGE_TOO_LARGE: "send smaller records or batches, or raise the topic's max.message.bytes",
  RECORD_LIST_TOO_LARGE: "send smaller batches, or raise the topic's segment.bytes",
  INVALID_TIMESTAMP: "use milliseconds, within the topic's message.timestamp.* limits",
  NOT_ENOUGH_REPLICAS:
    'acks=all needs min.insync.replicas brokers in the ISR; start more replicas, or lower the setting',
  UNKNOWN_TOPIC_OR_PARTITION: 'check that the topic has this partition',
  INVALID_RECORD: 'correct the record',
  INVALID_TOPIC_EXCEPTION:
    'a topic name has at most 249 letters, digits, dots, underscores and hyphens',
  PRODUCER_FENCED: FENCED,
  INVALID_PRODUCER_EPOCH: FENCED,
  INVALID_TRANSACTION_TIMEOUT: "keep the timeout within the brokers' transaction.max.timeout.ms",
  INVALID_REPLICATION_FACTOR: 'lower the replication factor, or start more brokers',
  INVALID_SESSION_TIMEOUT:
    'keep the session timeout between group.min.session.timeout.ms and group.max.session.timeout.ms',
  INCONSISTENT_GROUP_PROTOCOL:
    'the members of a group need a common assignor; configure one, or use separate group IDs',
  FENCED_INSTANCE_ID: 'give each consumer its own group.instance.id',
  OFFSET_OUT_OF_RANGE: 'seek to an offset that is in the log, or set an offset reset policy',
}

const REPLICATION_SETTINGS = new Map([
  ['__consumer_offsets', 'offsets.topic.replication.factor'],
  ['__transaction_state', 'transaction.state.log.replication.factor'],
  ['__share_group_state', 'share.coordinator.state.topic.replication.factor'],
])

/** These errors are routine, but a client that does not retry after one cannot continue. */
const FATAL_IF_FINAL = new Set(['OFFSET_OUT_OF_RANGE', 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION'])
/** An error from these APIs is harmless, because the client is only probing or leaving. */
const HARMLESS_APIS = /^(ApiVersions|LeaveGroup|Heartbeat|.*Telemetry.*)$/
/** A healthy client gets these errors many times in a row while it waits for the cluster. */
const WAITING = /^(MEMBER_ID_REQUIRED|REBALANCE_IN_PROGRESS|FETCH_SESSION_.*|TOPIC_ALREADY_EXISTS)$/

export const REJECTIONS: readonly FailedTestRule[] = [
  row('misspelled-topic', examineMissingTopics, {
    needs: ['hasSimilar'],
    refutedBy: ['wasDeleted', 'wasReset'],
    text: (it) =>
      `${it.user} uses the topic ${quote(it.name)}, which does not exist (did you mean ${quote(it.similar ?? '')}?)`,
    advice: (it, { code }) =>
      `correct the name, or create the topic with ${code.createTopic(it.name)}`,
  }),
  row('misspelled-topic', examineTopicPairs, {
    needs: ['isComplete', 'isTypo'],
    text: describePair,
    advice: 'correct the misspelled name; automatic topic creation hides such mistakes',
  }),
  row('topic-creation', examineCreations, {
    refutedBy: ['exists'],
    text: (it) => `the brokers could not create the topic ${quote(it.topic)}: ${it.reason}`,
    advice: (it, { code }) =>
      `check the brokers' ${REPLICATION_SETTINGS.get(it.topic) ?? 'default.replication.factor'}; for more replicas, use ${code.brokers(3)}`,
  }),
  row('missing-topic', examineMissingTopics, {
    needs: ['wasReset'],
    text: (it) => `${it.user} uses the topic ${quote(it.name)}, which an earlier reset deleted`,
    advice: "create it in each test or among the cluster's initial topics, or turn resets off",
  }),
  row('missing-topic', examineMissingTopics, {
    refutedBy: ['wasReset'],
    uncertainIf: ['wasDeleted'],
    text: (it) =>
      `${it.user} uses the topic ${quote(it.name)}, which ${it.wasDeleted ? 'has been deleted' : 'does not exist'}; the cluster has ${list(it.known.map(quote)) || 'no topics'}`,
    advice: (it, { code }) =>
      `check the name, or create the topic with ${code.createTopic(it.name)}`,
  }),
  row('offline-partition', examineBrokers, {
    needs: ['areAllDown'],
    text: (it) => `no broker is available: ${list(it.down.map(describeOutage))}`,
    advice: adviseRestart,
  }),
  row('offline-partition', examinePartitions, {
    needs: ['isOffline', 'hasDownReplica'],
    text: (it) => `${keyOf(it)} is offline, and ${list(it.down.map(describeOutage))}. ${it.stall}`,
    advice: (it, test) =>
      `${adviseRestart(it, test)}${it.down.length === it.replicas.length ? ', or give the topic more replicas' : '; an election needs a majority of the controllers and a replica from the ISR'}`,
  }),
  row('rejected-record', examineFailedSends, {
    needs: ['hasResponse'],
    uncertainIf: ['isUnread'],
    text: (it) =>
      `the broker rejected ${records(it.sends)} from ${clientName(it.clientId)} for ${it.topic ? list(it.sends.map(keyOf)) : 'a deleted topic'} with ${it.error}${it.reason && `: ${it.reason}`}`,
    advice: (it) =>
      `${ADVICE[it.error ?? ''] ?? 'correct the record, or let the producer retry'}; ${it.acks === 0 ? 'with acks=0, a producer sees no error' : 'check the result of every send'}`,
  }),
  row('rejected-request', examineErrors, {
    needs: [isNotable, 'isFinalOrRepeated'],
    refutedBy: ['isResolved', 'isProduce'],
    text: (it) => `the broker rejected ${describeError(it)}${it.reason && `: ${it.reason}`}`,
    advice: (it) => ADVICE[it.error] ?? 'check how the client handles this error',
  }),
]

/** Whether an error is more than a step of a healthy client's protocol. */
export function isNotable({
  api,
  error,
  isResolved,
  isRoutine,
}: Activity['errors'][number]): boolean {
  return !HARMLESS_APIS.test(api) && !WAITING.test(error) && !(isResolved && isRoutine)
}

function* examineCreations({ events, view, createdTopics }: Activity) {
  for (const { topic, reason } of eventsOf(events, 'topic.creation-refused')) {
    const exists = view.topics?.has(topic) || createdTopics.includes(topic)
    yield { topic, reason, error: 'INVALID_REPLICATION_FACTOR', exists }
  }
}

function* examineBrokers({ outages, brokerIds }: Activity) {
  const down = outages.filter(({ isOngoing }) => isOngoing)
  const areAllDown = brokerIds.every((id) => down.some(({ broker }) => broker === id))
  if (down.length > 0) yield { down, areAllDown }
}

function* examinePartitions({ calls, errors, writes, consumers, view, outages }: Activity) {
  const used = [...topicsOf(calls, errors, writes, consumers)]

  for (const partition of used.flatMap((topic) => view.topics?.get(topic) ?? [])) {
    const stall = findStall(partition, { nodes: view.nodes, clients: [], cuts: [] })
    const isOffline = stall?.row.cause === 'offline-partition'
    const brokers = new Set(partition.replicas.map(({ broker }) => broker))
    const down = outages.filter(({ broker, isOngoing }) => isOngoing && brokers.has(broker))
    const error = errors.findLast(({ topic }) => topic === partition.topic)?.error
    yield {
      ...partition,
      stall: stall?.text,
      down,
      error,
      isOffline,
      hasDownReplica: down.length > 0,
    }
  }
}

function* examineFailedSends(test: Activity) {
  const awaited = unmetCall(test)?.topic
  const read = topicsOf([{ topic: awaited }], test.consumers)
  const reasons = findReasons(test)

  for (const sends of Map.groupBy(test.failedSends, (it) => `${it.topic} ${it.error}`).values()) {
    const first = sends[0] as FailedSend
    const reason = reasons.get(`Produce ${first.error}`) ?? ''
    const isUnread = awaited !== undefined && !read.has(first.topic)
    yield { ...first, sends, reason, isUnread, hasResponse: first.error !== null }
  }
}

function* examineErrors(test: Activity) {
  const reasons = findReasons(test)

  for (const logged of test.errors) {
    const { api, error, count, isRoutine } = logged
    const isPolling = api === 'Metadata' || error === 'UNKNOWN_TOPIC_OR_PARTITION'
    const isFinalOrRepeated =
      !isRoutine || FATAL_IF_FINAL.has(error) || (count >= LOOP && !isPolling)
    const reason = reasons.get(`${api} ${error}`) ?? ''
    yield { ...logged, reason, isFinalOrRepeated, isProduce: api === 'Produce' }
  }
}

/** The brokers' latest messages, by API and error. */
function findReasons({ events }: Activity): ReadonlyMap<string, string> {
  const rejections = eventsOf(events, 'request.rejected')
  return new Map(rejections.map(({ api, error, reason }) => [`${api} ${error}`, reason]))
}

function adviseRestart({ down }: { down: Activity['outages'] }, { code }: Activity): string {
  const { broker = 0, cause } = down[0] ?? {}
  return `use ${cause === 'paused' ? code.resumeBroker(broker) : code.startBroker(broker)}`
}
