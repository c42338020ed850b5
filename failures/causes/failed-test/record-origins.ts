// Which records of a test come from the work of an earlier test. The evidence must exclude a service
// that an earlier test has started for all tests, keys that tests reuse, and constants.
import { isSamePartition } from '../../history/entries.ts'
import {
  hasConnected,
  topicsOf,
  unmetCall,
  type Activity,
  type EarlierTest,
  type KnownRecord,
} from './activity.ts'

const MAX_EXAMINED = 100
const TIMESTAMP = /\d{4}-\d\d-\d\dT[\d:.]+Z?/g
const ID_FIELD = /"(?:id|\w*(?:Id|ID|_id))"\s*:\s*"?([\w.@-]+)/g
const WORD = /[\w-]*[a-z][\w-]*/g
/** A shorter ID could be any word or number of a failure, unless it is in quotes. */
const MIN_UNQUOTED_LENGTH = 5

/** Both sets are in lower case. */
interface ParsedRecord extends KnownRecord {
  /** The key, the value, the fields that are named like an ID, and the words with a digit. */
  readonly ids: ReadonlySet<string>
  /** The record's IDs and all of its other words. */
  readonly words: ReadonlySet<string>
}

interface Records {
  /** The topics of the consumers that were running before the test. */
  readonly serviceTopics: ReadonlySet<string>
  /** The records of the failed test. */
  readonly own: readonly ParsedRecord[]
  /** The records that have a word, oldest first. */
  readonly holders: (word: string) => readonly ParsedRecord[]
}

export interface InputOrigin {
  readonly record: KnownRecord
  readonly test: EarlierTest
  /** The earlier test's record of which this one is a result; null if that test wrote this one. */
  readonly input: KnownRecord | null
  readonly isTied: boolean
}

export function* examineOrigins(
  test: Activity,
): Iterable<InputOrigin & { readonly topic: string }> {
  const all = test.earlierTests.records.map(parse)
  const index = new Map<string, ParsedRecord[]>()
  for (const record of all) {
    for (const word of record.words) {
      const holders = index.get(word) ?? []
      holders.push(record)
      index.set(word, holders)
    }
  }

  const services = test.consumers.filter(({ members, isNew }) =>
    members[0] === undefined ? !isNew : members[0].joinedMs < test.sinceMs,
  )
  const records: Records = {
    serviceTopics: topicsOf(services),
    own: all.filter(({ atMs }) => atMs >= test.sinceMs),
    holders: (word) => index.get(word) ?? [],
  }

  const read = topicsOf(test.calls, test.consumers)
  for (const record of records.own.filter(({ topic }) => read.has(topic)).slice(0, MAX_EXAMINED)) {
    const byId = [...record.words].map((id) => findById(id, record, records, test))
    const origins = [...byId, findByAuthor(record, records, test)].filter((it) => it !== undefined)
    const origin = origins.find(({ isTied }) => isTied) ?? origins[0]
    if (origin !== undefined) yield { ...origin, topic: record.topic }
  }
}

/** Finds a record from an earlier test's `k.produce`, or from a client that such a test left. */
function findByAuthor(
  record: ParsedRecord,
  { own }: Records,
  test: Activity,
): InputOrigin | undefined {
  const { author, clientId, topic, atMs } = record
  if (author === undefined) return undefined

  const others = own.filter((it) => it.author !== author)
  const siblings = others.filter((it) => it.topic === topic)
  const isResult = others.some(
    (it) => it.topic !== topic && it.atMs < atMs && [...it.ids].some((id) => record.words.has(id)),
  )
  const isShown = [...record.ids].some(
    (id) => isInFailure(id, test) && !siblings.some(({ words }) => words.has(id)),
  )
  const origin = { record, test: author, input: null }

  if (clientId === null) {
    const hasConsumer = test.earlierTests.members.some((it) => it.test === author && !it.left)
    const isExact = !hasConsumer && unmetCall(test) === undefined
    return isResult ? undefined : { ...origin, isTied: !hasConsumer && (isExact || isShown) }
  }

  const hasRival = siblings.some((it) => {
    if (it.clientId === null) return !isResult
    const client = test.clients.filter((each) => each.clientId === it.clientId)
    if (!hasConnected(client, test)) return false

    // With the same client ID, only an earlier write to the same leader proves a second client.
    return it.clientId !== clientId || (isSamePartition(it, record) && it.atMs < atMs)
  })
  return hasRival ? { ...origin, isTied: record.isAuthorKnown && isShown && !isResult } : undefined
}

/** Finds an output that a long-running service wrote for the input of an earlier test. */
function findById(
  id: string,
  record: ParsedRecord,
  records: Records,
  test: Activity,
): InputOrigin | undefined {
  const holders = records.holders(id)
  const [first] = holders
  if (first === undefined || first.topic === record.topic || !first.ids.has(id)) return undefined
  if (record.clientId === null || !records.serviceTopics.has(first.topic)) return undefined

  const isInput = (it: KnownRecord): boolean => it.topic === first.topic || it.clientId === null
  const inputs = holders.filter(isInput)
  const input = inputs.findLast(({ atMs }) => atMs < test.sinceMs)
  if (input?.during === undefined) return undefined

  // An ID that the earlier test has not used shows that the record is a result of this test's input.
  const isOwnId = (word: string): boolean =>
    records.holders(word).every(({ during }) => during !== input.during) &&
    records
      .holders(word)
      .filter((it) => it.atMs >= test.sinceMs && it.ids.has(word))
      .some((it) => isInput(it) || (it.topic !== record.topic && !it.words.has(id)))
  if ([...record.words].some(isOwnId)) return undefined

  const ownInputs = records.own.filter(isInput)
  const results = holders.filter(({ atMs }) => atMs > input.atMs && atMs < test.sinceMs)
  const hadResult = results.some(({ topic }) => topic === record.topic)
  const possible = { record, test: input.during, input, isTied: false }

  const mayBeReused =
    inputs.some((it) => it.during !== input.during) || ownInputs.some((it) => !it.text)
  if (mayBeReused) return !hadResult && precedesCommit(record, input, test) ? possible : undefined

  // The test may have used the ID in a way that the cluster cannot see, such as over HTTP.
  if (ownInputs.length === 0) {
    return results.length === 0 && topicsOf(test.calls).has(record.topic) ? possible : undefined
  }

  // A number may come from a counter, and a plain word may be a constant of the output.
  const isDistinct = record.ids.has(id) && /\D/.test(id)
  return isDistinct || !hadResult ? { ...possible, isTied: isInFailure(id, test) } : undefined
}

/** Whether a group committed the input after it had written the record, and none of this test's. */
function precedesCommit(record: KnownRecord, input: KnownRecord, test: Activity): boolean {
  const { commits } = test.earlierTests
  const commit = commits.find((it) => isSamePartition(it, input) && it.offset > input.offset)
  if (commit === undefined || commit.atMs < record.atMs) return false

  return !commits
    .filter(({ group, atMs }) => group === commit.group && atMs <= commit.atMs)
    .some((it) => test.writes.some((own) => isSamePartition(own, it) && own.offset < it.offset))
}

function isInFailure(id: string, { failure = '' }: Activity): boolean {
  const text = failure.toLowerCase()
  if (text.includes(`'${id}'`) || text.includes(`"${id}"`)) return true
  return id.length >= MIN_UNQUOTED_LENGTH && text.match(WORD)?.includes(id) === true
}

function parse(record: KnownRecord): ParsedRecord {
  const parts = (record.text ?? []).filter((part) => part !== '')
  const text = parts.join(' ').replaceAll(TIMESTAMP, '')
  const words = text.toLowerCase().match(WORD) ?? []
  const ids = [
    ...parts.map((part) => part.replace(/^"(.+)"$/, '$1')),
    ...[...text.matchAll(ID_FIELD)].map(([, id = '']) => id).filter((id) => id !== 'null'),
    ...words.filter((word) => /\d/.test(word)),
  ].map((id) => id.toLowerCase())

  return { ...record, ids: new Set(ids), words: new Set([...ids, ...words]) }
}
