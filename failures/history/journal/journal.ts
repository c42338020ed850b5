import { assert } from '../../../src/base/assert.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { ClientEntry, JournalEntry, RequestEntry, TopicEntry } from '../entries.ts'
import type { InterpretedRequest, NodeFact, RequestFact, ResponseFact } from '../facts.ts'
import { Generations } from '../generations.ts'
import { StartPositions } from '../start-positions.ts'
import { LatestRequests, type Arrival } from './latest-requests.ts'
import { logEntryOf, writeEntryOf } from './entry-builders.ts'

/** Limits the memory for an application that uses a new client ID for each record. */
const MAX_CLIENT_ENTRIES = 5000
/** The estimated size of an entry, excluding the bytes of its records. */
const ENTRY_BYTES = 256

const USES: Partial<Record<RequestFact['kind'], TopicEntry['use']>> = {
  creating: 'create',
  sent: 'produce',
  locating: 'list-offsets',
}

export interface JournalOptions {
  /** The list to append to. The caller adds its own entries, such as faults, to the same list. */
  readonly entries: { push(entry: JournalEntry): unknown }
  readonly generations?: Generations
  readonly maxBytes: number
  /** Called for each entry that is left out because of the limit. */
  readonly onIncomplete: () => void
}

/** A request whose response may still follow. */
export interface OpenRequest {
  /** The broker has responded. */
  respond(facts: readonly ResponseFact[], atMs: number): void
  /** The response is on its way to the client. */
  deliver(facts: readonly ResponseFact[], atMs: number): void
}

/** Keeps an application's facts in order, with their records, so that one record can be followed. */
export class Journal {
  readonly latest: LatestRequests = new LatestRequests((entry) => this.#add(entry))
  readonly #options: JournalOptions
  readonly #generations: Generations
  readonly #clients = new Map<string, ClientEntry>()
  readonly #uses = new Set<string>()
  readonly #starts = new StartPositions()
  #bytes = 0

  constructor(options: JournalOptions) {
    this.#options = options
    this.#generations = options.generations ?? new Generations()
  }

  addRequest(arrival: Arrival, request: InterpretedRequest): OpenRequest {
    const isSetup = this.#noteClient(arrival, request)
    this.#noteResets(request, arrival.atMs)
    const latest = isSetup ? [] : this.latest.onRequest(arrival, request)
    this.#noteTopics(request, arrival.atMs)

    const writes = request.facts.map((fact) => {
      const entry = writeEntryOf(this.#qualify(fact), arrival)
      if (entry !== null) this.#add(entry, fact.kind === 'sent' ? fact.bytes?.length : 0)
      return entry
    })

    let state: 'open' | 'responded' | 'delivered' = 'open'
    return {
      respond: (facts, atMs) => {
        assert(state === 'open', 'A request gets at most one response')
        state = 'responded'
        settle(writes, facts, atMs)
      },
      deliver: (facts, atMs) => {
        assert(state !== 'open', 'a delivery follows its response')
        assert(state !== 'delivered', 'A response is delivered at most once')
        state = 'delivered'
        this.latest.onResponse(latest, facts)
        for (const fact of facts) this.#noteDelivery(fact, arrival, atMs)

        for (const entry of writes.filter((each) => each !== null)) {
          entry.isDelivered = true
        }
      },
    }
  }

  addNodeFact(fact: NodeFact, atMs: number): void {
    const entry = logEntryOf(fact, atMs)
    if (entry !== null) this.#add(entry)
  }

  #qualify(fact: RequestFact): RequestFact {
    if (fact.kind !== 'committing') return fact
    if (fact.from === undefined) return { ...fact, offset: this.#generations.qualify(fact) }

    // A share group acknowledges a range, which must not span the gap between two generations.
    const offset = this.#generations.qualify({ ...fact, offset: fact.offset - 1 }) + 1
    return { ...fact, offset, from: offset - (fact.offset - fact.from) }
  }

  /** Returns whether it is one of the requests whose versions identify a library. */
  #noteClient({ clientId, version, atMs }: Arrival, { api, facts }: InterpretedRequest): boolean {
    if (api !== 'ApiVersions' && api !== 'Metadata') return false

    const named = facts.find((fact) => fact.kind === 'identifying')
    const software = named === undefined ? null : { name: named.name, version: named.version }
    const key = `${clientId} ${api} ${version} ${software?.name} ${software?.version}`
    const known = this.#clients.get(key)
    if (known !== undefined && !this.latest.isFrozen) known.lastMs = atMs
    if (known !== undefined || this.#clients.size >= MAX_CLIENT_ENTRIES) return true

    const entry: ClientEntry = {
      kind: 'client',
      atMs,
      lastMs: atMs,
      clientId,
      api,
      requestVersion: version,
      software,
    }
    this.#clients.set(key, entry)
    this.#add(entry)
    return true
  }

  #noteResets({ facts }: InterpretedRequest, atMs: number): void {
    for (const { topic, partition, offset } of facts.filter((fact) => fact.kind === 'fetching')) {
      const start = this.#starts.take(topicPartitionKey(topic, partition), offset)
      const qualified = this.#generations.qualify({ topic, partition, offset })

      // A consumer that notices destroyed records by itself resets without an error from a broker.
      if (start?.origin === 'latest' && (start.isReset || qualified !== offset)) {
        this.#add({ kind: 'reset', atMs, topic, partition, offset: qualified })
      }
    }
  }

  #noteTopics({ topics, facts, fetcher }: InterpretedRequest, atMs: number): void {
    const noteUse = (topic: string, use: TopicEntry['use'] | undefined): void => {
      if (use === undefined || topic === '' || this.#uses.has(`${use} ${topic}`)) return
      this.#uses.add(`${use} ${topic}`)
      this.#add({ kind: 'topic', atMs, topic, use })
    }

    if (fetcher !== null) for (const { name } of topics) noteUse(name, 'fetch')

    for (const fact of facts) {
      if (!('topic' in fact) || fact.topic === '') continue
      if (fact.kind === 'resuming') this.#add({ ...fact, kind: 'subscription', atMs })
      else noteUse(fact.topic, USES[fact.kind])
    }
  }

  #noteDelivery(fact: ResponseFact, { clientId, broker }: Arrival, atMs: number): void {
    if (fact.kind === 'located') {
      // All requests come from one application, so its last lookup counts, whatever the group.
      const key = topicPartitionKey(fact.topic, fact.partition)
      this.#starts.addLookup(key, { ...fact, group: null })
    } else if (fact.kind === 'fetched') {
      const { topic, partition, isReadCommitted, isShare } = fact
      const from = this.#generations.qualify({ topic, partition, offset: fact.from })
      const to = this.#generations.qualify({ topic, partition, offset: fact.to })
      const reader = { clientId, broker, isReadCommitted, isShare }
      this.#add({ kind: 'fetch', atMs, topic, partition, from, to, ...reader })
    }
  }

  #add(entry: JournalEntry, recordBytes = 0): void {
    this.#bytes += ENTRY_BYTES + recordBytes
    if (this.#bytes <= this.#options.maxBytes) this.#options.entries.push(entry)
    else this.#options.onIncomplete()
  }
}

/** `writes` is parallel to the facts of the request. */
function settle(
  writes: readonly (Exclude<RequestEntry, { kind: 'fetch' }> | null)[],
  facts: readonly ResponseFact[],
  atMs: number,
): void {
  for (const entry of writes) if (entry !== null) entry.respondedMs = atMs

  for (const fact of facts) {
    const entry = 'settles' in fact ? writes[fact.settles] : null
    if (!entry) continue

    assert(entry.error === null, 'a write has one result')
    entry.error = fact.kind === 'rejected' ? fact.error : 'NONE'
    if (entry.kind === 'produce' && 'offset' in fact) entry.baseOffset = fact.offset
  }
}
