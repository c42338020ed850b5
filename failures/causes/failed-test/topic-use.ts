// Topics that do not exist, that are read but stay empty, or that are written but never read.
import { nearestName } from '../../../src/base/nearest-name.ts'
import {
  eventsOf,
  namesInFailure,
  topicsOf,
  unmetCall,
  type Activity,
  type Write,
} from './activity.ts'
import { clientName, quote, records } from './phrases.ts'

const UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION'
/** A Metadata response has one of these for a topic that is missing, or is being created. */
const ABSENT = new Set([UNKNOWN, 'LEADER_NOT_AVAILABLE'])
const USING_APIS = new Set(['Metadata', 'Produce', 'Fetch', 'ListOffsets'])
/** Names that differ by more characters are siblings, like "orders-in" and "orders-out". */
const MAX_TYPO_EDITS = 2

/** The topics that the test reads, and to which nothing was written in the period. */
export function* findAwaitedTopics(test: Activity) {
  const written = topicsOf(test.writes)
  const calls = test.calls.filter((it) => it.outcome === 'pending' || it === unmetCall(test))

  for (const topic of topicsOf(calls)) if (!written.has(topic)) yield { topic, consumer: null }
  for (const consumer of test.consumers) {
    if (consumer.hasRecords || consumer.topics.some((topic) => written.has(topic))) continue
    for (const topic of consumer.topics) yield { topic, consumer }
  }
}

/** The writes to each topic that neither a consumer nor the fixture reads, except changelogs. */
export function findUnreadTopics({ calls, consumers, writes }: Activity): Map<string, Write[]> {
  const read = topicsOf(calls, consumers)
  const unread = writes.filter(({ topic }) => !read.has(topic) && !topic.endsWith('-changelog'))
  return Map.groupBy(unread, ({ topic }) => topic)
}

/** One side writes to a topic that nobody reads, while the other reads a topic that stays empty. */
export function* examineTopicPairs(test: Activity) {
  const unread = findUnreadTopics(test)
  const automatic = topicsOf(test.errors.filter(({ error }) => ABSENT.has(error)))

  for (const { topic: read, consumer } of findAwaitedTopics(test)) {
    for (const [written, writes] of unread) {
      const isFromFixture = writes[0]?.clientId === null
      const isSimilar = findSimilar(read, [written]) !== undefined
      yield {
        topics: [written, read] as const,
        writes,
        reader: consumer?.name ?? 'the test',
        isTypo: isSimilar && (automatic.has(read) || automatic.has(written)),
        isFixtureAtBothEnds: isFromFixture && consumer === null,
        // A consumer that outlives the tests is idle in many of them.
        isUnrelatedConsumer: !isSimilar && !isFromFixture && consumer?.isNew === false,
      }
    }
  }
}

export function describePair(it: {
  topics: readonly [string, string]
  writes: Write[]
  reader: string
}): string {
  return `${clientName(it.writes[0]?.clientId ?? null)} wrote ${records(it.writes)} to ${quote(it.topics[0])}, which nobody reads, while ${it.reader} reads ${quote(it.topics[1])}, which got none`
}

export function* examineMissingTopics(test: Activity) {
  const { view, writes, calls, consumers } = test
  const users = findUsersOfMissingTopics(test)
  const deleted = topicsOf(eventsOf(test.events, 'controller.topic-deleted'))
  const all = [
    ...topicsOf(writes, calls, consumers),
    ...(view.topics?.keys() ?? test.createdTopics),
  ]
  const known = all.filter((name) => !users.has(name) && !name.startsWith('_'))

  for (const [name, user] of users) {
    const similar = findSimilar(name, known)
    const wasDeleted = deleted.has(name)
    const wasReset = test.resetTopics.has(name) && !test.createdTopics.includes(name) && !wasDeleted
    const mentions = { topics: [name, similar ?? name], error: UNKNOWN }
    yield {
      ...mentions,
      name,
      user,
      known,
      similar,
      wasDeleted,
      wasReset,
      hasSimilar: Boolean(similar),
    }
  }
}

/** By topic, the client, group or test that uses it. */
function findUsersOfMissingTopics(test: Activity): ReadonlyMap<string, string> {
  const { errors, calls, consumers, view, createdTopics, resetTopics } = test
  const isMissing = (topic: string): boolean => view.topics?.has(topic) === false
  const users = new Map<string, string>()

  for (const { api, error, topic, partition, clientId, isResolved } of errors) {
    if (!USING_APIS.has(api) || error !== UNKNOWN || isResolved) continue

    const exists = view.topics?.has(topic) ?? (partition !== null || createdTopics.includes(topic))
    if (!exists) users.set(topic, clientName(clientId))
  }
  for (const { name, topics } of consumers.filter(({ isNew }) => isNew)) {
    for (const topic of topics.filter(isMissing)) users.set(topic, name)
  }

  const mentioned = [...namesInFailure(test)].filter((name) => resetTopics.has(name))
  for (const topic of [...topicsOf(calls.slice(-1)), ...mentioned].filter(isMissing)) {
    if (!users.has(topic)) users.set(topic, 'the test')
  }
  return users
}

/** Ignores case and separators. Generated names differ only in their digits, and are not similar. */
function findSimilar(name: string, known: readonly string[]): string | undefined {
  const simplify = (text: string): string => text.replaceAll(/[._-]/g, '')
  const withoutDigits = (text: string): string => text.replaceAll(/\d/g, '')

  const candidates = known.filter((other) => withoutDigits(other) !== withoutDigits(name))
  const limit = Math.min(MAX_TYPO_EDITS, Math.floor(name.length / 3))
  const nearest = nearestName(simplify(name), candidates.map(simplify), limit)
  return candidates.find((other) => simplify(other) === nearest)
}
