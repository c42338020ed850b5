import type { LastRequestEntry } from '../entries.ts'
import type { InterpretedRequest, ResponseFact } from '../facts.ts'

/** Limits the memory for an application that uses a new client ID for each record. */
const MAX_ENTRIES = 5000

export interface Arrival {
  readonly broker: number
  readonly clientId: string | null
  readonly version: number
  readonly atMs: number
  /** In a simulation, the line that sent the request. */
  readonly site?: string
}

type Place = Pick<LastRequestEntry, 'topic' | 'partition' | 'offset' | 'leaderEpoch' | 'topicId'>

/** Each client's latest request of each API for each partition, which shows what it is stuck on. */
export class LatestRequests {
  /** Keeps the entries as they are, so that they show a stall after its application has stopped. */
  isFrozen = false
  readonly #entries = new Map<string, LastRequestEntry>()
  readonly #onAdded: (entry: LastRequestEntry) => void

  constructor(onAdded: (entry: LastRequestEntry) => void) {
    this.#onAdded = onAdded
  }

  /** Returns the entries to pass to `onResponse`. */
  onRequest(arrival: Arrival, request: InterpretedRequest): readonly LastRequestEntry[] {
    if (this.isFrozen) return []

    return placesOf(request).flatMap((place) => {
      const entry = this.#entryOf(arrival, request, place)
      if (entry === null) return []

      if (entry.offset !== place.offset) Object.assign(entry, { result: null, count: 0 })
      return Object.assign(entry, place, {
        broker: arrival.broker,
        lastMs: arrival.atMs,
        isPending: true,
      })
    })
  }

  onResponse(entries: readonly LastRequestEntry[], facts: readonly ResponseFact[]): void {
    if (this.isFrozen) return

    const rejections = facts.filter((fact) => fact.kind === 'rejected')
    const general = rejections.find(({ partition }) => partition === null)

    for (const entry of entries) {
      const own = rejections.find(
        ({ topic, partition }) => topic === entry.topic && partition === entry.partition,
      )
      const result = (general ?? own)?.error ?? 'NONE'
      entry.count = result === entry.result ? entry.count + 1 : 1
      entry.result = result
      entry.isPending = false
    }
  }

  #entryOf(
    { clientId, broker, atMs }: Arrival,
    { api, group }: InterpretedRequest,
    place: Place,
  ): LastRequestEntry | null {
    const key = `${api} ${clientId} ${group} ${place.topic} ${place.partition}`
    const known = this.#entries.get(key)
    if (known !== undefined || this.#entries.size >= MAX_ENTRIES) return known ?? null

    const state = { broker, atMs, lastMs: atMs, result: null, count: 0, isPending: true }
    const entry = { kind: 'last-request', api, clientId, group, ...place, ...state } as const
    this.#entries.set(key, entry)
    this.#onAdded(entry)
    return entry
  }
}

function placesOf({ api, topics, facts }: InterpretedRequest): readonly Place[] {
  if (api === 'Fetch') {
    return facts
      .filter((fact) => fact.kind === 'fetching')
      .map(({ topic, partition, offset, leaderEpoch }) => {
        const topicId = topics.find(({ name }) => name === topic)?.id
        return { topic, partition, offset, leaderEpoch, topicId }
      })
  }

  // These requests list only the partitions that have changed.
  const isIncremental = api === 'ShareFetch' || facts[0]?.kind === 'heartbeat'
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ topic: name, partition, offset: null })),
  )
  return isIncremental || places.length === 0
    ? [{ topic: null, partition: -1, offset: null }]
    : places
}
