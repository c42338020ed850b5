// Finds the address, topic ID, leader epoch or offset that a client has kept after maintenance.
import { libraryOf, settingsOf } from '../history/client-libraries.ts'
import {
  entriesOf,
  type Events,
  type LastRequestEntry,
  type MoveEntry,
} from '../history/entries.ts'
import { failsInLoop, type StallPattern } from './lagging-consumer.ts'

export interface StalledClients {
  readonly events: Events
  readonly partitions: readonly { readonly pattern: StallPattern }[]
  /** When the newest process started. */
  readonly startedMs?: number
  /** A request that has not been repeated since then has stopped. */
  readonly recentMs?: number
  /** When the stall was recorded. The maintenance continues afterwards. */
  readonly endMs?: number
}

/** What is stale, as a sentence, and the setting of the client's library that helps. */
export interface Staleness {
  readonly text: string
  readonly setting?: string | undefined
}

type Requests = readonly LastRequestEntry[]

const EPOCH_ERRORS = ['UNKNOWN_LEADER_EPOCH', 'FENCED_LEADER_EPOCH']
const TOPIC_ID_ERRORS = ['UNKNOWN_TOPIC_ID', 'INCONSISTENT_TOPIC_ID']
const DATA_APIS = new Set(['Fetch', 'ShareFetch', 'Produce'])

export function findStaleEpoch(stall: StalledClients): Staleness | null {
  return describeLoop(stall, EPOCH_ERRORS, ({ topic, partition, leaderEpoch = -1 }) => {
    const epoch = leaderEpoch < 0 ? 'an earlier leader epoch' : `leader epoch ${leaderEpoch}`
    return `${epoch} for ${topic}-${partition}`
  })
}

export function findStaleTopicId(stall: StalledClients): Staleness | null {
  return describeLoop(stall, TOPIC_ID_ERRORS, ({ topicId }) =>
    topicId ? `the topic ID ${topicId}` : 'an earlier topic ID',
  )
}

export function findStaleOffset(stall: StalledClients): Staleness | null {
  const describe = ({ topic, partition, offset }: LastRequestEntry): string =>
    `offset ${offset} for ${topic}-${partition}`
  return describeLoop(stall, ['OFFSET_OUT_OF_RANGE'], describe, 'earliest')
}

function describeLoop(
  { events, recentMs = 0 }: StalledClients,
  errors: readonly string[],
  describe: (request: LastRequestEntry) => string,
  setting?: 'earliest',
): Staleness | null {
  const destruction = entriesOf(events, 'destruction').at(-1)
  const request = entriesOf(events, 'last-request')
    .filter((each) => each.lastMs >= recentMs && failsInLoop(each))
    .find(({ result }) => errors.includes(result ?? ''))
  if (destruction === undefined || request === undefined) return null

  const { clientId, api, result } = request
  return {
    text: `Client "${clientId}" still uses ${describe(request)}, from before the maintenance of "${destruction.topic}", and its ${api} requests fail with ${result}.`,
    setting: setting && settingsOf(libraryOf(events, clientId))[setting],
  }
}

/** An idle producer has stale addresses too, so it counts only if records wait to be written. */
export function findStaleAddress(stall: StalledClients): Staleness | null {
  const { events, partitions, startedMs = 0 } = stall
  const needsProducer =
    partitions.length === 0 || partitions.some(({ pattern }) => pattern === 'fetched-not-processed')
  const requests = entriesOf(events, 'last-request')
    .filter(({ lastMs }) => lastMs >= startedMs)
    .filter((each) => roleOf(each) === 'consumer' || (needsProducer && roleOf(each) === 'producer'))

  const stale = [...Map.groupBy(requests, (each) => `${roleOf(each)} "${each.clientId}"`)]
    .map(([name, own]) => ({ name, own, moves: findMissedMoves(stall, own) }))
    .filter(({ moves }) => moves.length > 0)
  if (stale.length === 0) return null

  const lines = stale.map(({ name, moves }) => {
    const addresses = moves.map(
      ({ broker, from, to }) => `${from} for broker ${broker} (now ${to})`,
    )
    return `The ${name} has not followed the move; it last had ${addresses.join(', ')}.`
  })
  const cutOff = stale.find(({ own }) => !isActive(stall, own))?.own[0]
  const setting = cutOff && settingsOf(libraryOf(events, cutOff.clientId)).rebootstrap
  return { text: lines.join('\n'), setting }
}

/** The moves that a consumer or a producer has not learned of, if they explain why it has stopped. */
function findMissedMoves(stall: StalledClients, requests: Requests): readonly MoveEntry[] {
  const hasContact = isActive(stall, requests)
  const refreshedMs = findRefreshMs(stall, requests)
  const later = entriesOf(stall.events, 'moved').filter(
    ({ broker, atMs }) =>
      atMs > refreshedMs &&
      atMs < (stall.endMs ?? Infinity) &&
      requests.every((each) => each.lastMs < atMs || (hasContact && each.broker !== broker)),
  )

  const missed = [...Map.groupBy(later, ({ broker }) => broker).values()]
    .flatMap(([first, ...rest]) => (first ? { ...first, to: rest.at(-1)?.to ?? first.to } : []))
    .sort((a, b) => a.broker - b.broker)

  // A client that could reach another broker, and sends nothing, has stopped for some other reason.
  const isMissed = ({ broker }: LastRequestEntry): boolean =>
    missed.some((it) => it.broker === broker)
  const data = requests.filter(({ api }) => DATA_APIS.has(api))
  return data.some(isMissed) && (hasContact || data.every(isMissed)) ? missed : []
}

/** The time of the client's last Metadata request, unless a later client shares its client ID. */
function findRefreshMs({ events }: StalledClients, requests: Requests): number {
  const clientId = requests[0]?.clientId
  const lastMs = Math.max(...requests.map((each) => each.lastMs))
  const isShared = entriesOf(events, 'last-request').some(
    (each) => each.clientId === clientId && each.lastMs > lastMs && DATA_APIS.has(each.api),
  )

  const refreshes = entriesOf(events, 'client')
    .filter((each) => !isShared && each.clientId === clientId && each.api === 'Metadata')
    .map((each) => each.lastMs)
  return Math.max(0, ...refreshes)
}

/** Tells a consumer from a producer with the same client ID. Returns null if both use the API. */
function roleOf({ api }: LastRequestEntry): 'consumer' | 'producer' | null {
  if (/Produce|Txn/.test(api)) return 'producer'
  return /Fetch|Heartbeat|Group|OffsetCommit/.test(api) ? 'consumer' : null
}

function isActive({ recentMs = 0 }: StalledClients, requests: Requests): boolean {
  return requests.some(({ lastMs }) => lastMs >= recentMs)
}
