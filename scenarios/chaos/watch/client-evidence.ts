// Records which clients the application uses, their latest requests, and their offset resets.
import type { ObservedRequest, ObservedResponse } from '../../../fixture/index.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import type { Evidence } from '../history/evidence.ts'
import type { LastRequestEntry } from '../../../platform/history/entries.ts'
import { topicName } from './request-evidence.ts'
import { resultsOf } from '../../../platform/history/response-results.ts'
import { lookupsOf, StartPositions } from '../../../platform/history/start-positions.ts'

/** The requests that a stalled client may be repeating, apart from those that carry records. */
export const CLIENT_APIS = [
  'ApiVersions',
  'Metadata',
  'OffsetForLeaderEpoch',
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
] as const

/** Limits the memory for an application that uses a new client ID for each record. */
const MAX_ENTRIES = 5000

export class ClientEvidence {
  readonly #events: Evidence[]
  readonly #clients = new Set<string>()
  readonly #latest = new Map<string, LastRequestEntry>()
  readonly #pending = new WeakMap<ObservedRequest, readonly LastRequestEntry[]>()
  readonly #starts = new StartPositions()
  #scanned = 0
  #isOver = false

  constructor(events: Evidence[]) {
    this.#events = events
  }

  onRequest(request: ObservedRequest, atMs: number): void {
    if (request.api === 'ApiVersions' || request.api === 'Metadata')
      return this.#noteClient(request, atMs)

    const places = placesOf(request)
    for (const place of places) this.#noteReset(place, atMs)
    if (this.#hasGivenUp()) return

    this.#pending.set(
      request,
      places.flatMap((place) => this.#noteRequest(request, place, atMs) ?? []),
    )
  }

  onResponse({ request, body }: ObservedResponse): void {
    if (request.api === 'ApiVersions' || request.api === 'Metadata') return

    const results = resultsOf(body, (id) => topicName(request, '', id))
    for (const lookup of lookupsOf(request.api, request.body, results)) {
      this.#starts.addLookup(topicPartitionKey(lookup.topic, lookup.partition), lookup)
    }
    if (this.#hasGivenUp()) return

    const failed = results.filter(({ errorCode }) => errorCode !== 0)
    const general = failed.find(({ partition }) => partition === null)
    for (const entry of this.#pending.get(request) ?? []) {
      const own = failed.find(
        ({ topic, partition }) => topic === entry.topic && partition === entry.partition,
      )
      const result = errorName((general ?? own)?.errorCode ?? 0)
      entry.count = result === entry.result ? entry.count + 1 : 1
      entry.result = result
      entry.isPending = false
    }
  }

  #noteClient(
    { api, clientId, version, body }: ObservedRequest<'ApiVersions' | 'Metadata'>,
    atMs: number,
  ): void {
    const isNamed = api === 'ApiVersions' && body.clientSoftwareName !== ''
    const software = isNamed
      ? { name: body.clientSoftwareName, version: body.clientSoftwareVersion }
      : null
    const key = `${clientId} ${api} ${version} ${software?.name} ${software?.version}`
    if (this.#clients.has(key) || this.#clients.size >= MAX_ENTRIES) return

    this.#clients.add(key)
    this.#events.push({
      kind: 'client',
      atMs,
      clientId,
      api,
      requestVersion: version,
      software,
    })
  }

  #noteRequest(
    { api, clientId, body }: ObservedRequest,
    place: Place,
    atMs: number,
  ): LastRequestEntry | null {
    const group = ('groupId' in body && body.groupId) || null
    const key = `${api} ${clientId} ${group} ${place.topic} ${place.partition}`
    let entry = this.#latest.get(key)

    if (entry === undefined) {
      if (this.#latest.size >= MAX_ENTRIES) return null
      entry = {
        kind: 'last-request',
        atMs,
        api,
        clientId,
        group,
        ...place,
        lastMs: atMs,
        result: null,
        count: 0,
        isPending: true,
      }
      this.#latest.set(key, entry)
      this.#events.push(entry)
    }

    if (entry.offset !== place.offset)
      Object.assign(entry, { offset: place.offset, result: null, count: 0 })
    entry.lastMs = atMs
    entry.isPending = true
    return entry
  }

  #noteReset({ topic, partition, offset }: Place, atMs: number): void {
    if (topic === null || offset === null) return

    const start = this.#starts.take(topicPartitionKey(topic, partition), offset)
    if (start?.isReset === true && start.origin === 'latest')
      this.#events.push({ kind: 'reset', atMs, topic, partition, offset })
  }

  /** The entries must keep showing the stall when the runner restarts or stops the application. */
  #hasGivenUp(): boolean {
    for (; !this.#isOver && this.#scanned < this.#events.length; this.#scanned += 1) {
      const kind = this.#events[this.#scanned]?.kind
      this.#isOver = kind === 'timeout' || kind === 'crash-loop'
    }
    return this.#isOver
  }
}

type Place = Pick<LastRequestEntry, 'topic' | 'partition' | 'offset'>

function placesOf(request: ObservedRequest): readonly Place[] {
  if (request.api === 'Fetch') {
    return request.body.topics.flatMap(({ topic, topicId, partitions }) =>
      partitions.map(({ partition, fetchOffset }) => ({
        topic: topicName(request, topic, topicId),
        partition,
        offset: fetchOffset,
      })),
    )
  }

  // These requests list only the partitions that have changed.
  const isIncremental = request.api === 'ShareFetch' || request.api.endsWith('Heartbeat')
  const places = request.topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ topic: name, partition, offset: null })),
  )
  return isIncremental || places.length === 0
    ? [{ topic: null, partition: -1, offset: null }]
    : places
}
