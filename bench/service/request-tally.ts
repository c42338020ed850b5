// Counts and times the requests that a service may be waiting for. Only an experiment shows whether
// it does wait.
import type { ObservedRequest, ObservedResponse } from '../../fixture/index.ts'
import type { KafkaWait } from '../../failures/causes/index.ts'
import { interpretResponse, type InterpretedRequest } from '../../failures/history/index.ts'
import { interpretOnce, WATCHED_APIS, type RunEnvironment } from '../../scenarios/chaos/internal.ts'
import type { ApiName } from '../../src/wire/request.ts'

/** The requests of each kind. A consumer asks for its offsets once after every rebalance. */
export const REQUESTS: Readonly<Record<Exclude<KafkaWait, 'connection'>, readonly ApiName[]>> = {
  commit: ['OffsetCommit', 'ShareAcknowledge'],
  send: ['Produce'],
  transaction: ['EndTxn', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit'],
  fetch: ['Fetch', 'ShareFetch'],
  rebalance: ['OffsetFetch'],
}

export interface Count {
  /** The commits, transactions and so on. A transaction has several requests. */
  events: number
  requests: number
  /** The total, as the client experiences it. */
  waitedMs: number
}

export type Counts = Readonly<Record<KafkaWait, Count>>

interface Span {
  readonly startMs: number
  endMs: number
}

export class RequestTally implements Disposable {
  readonly #rttMs: number
  readonly #observer: Disposable
  readonly #arrivals = new WeakMap<ObservedRequest, { atMs: number; queuedMs: number }>()
  /** By client port, the wall-clock time of its last response to a Produce request. */
  readonly #lastSendMs = new Map<number, number>()
  readonly #knownPorts = new Set<number>()
  #newConnections = new Map<number, Span>()
  #rebalance: { readonly startMs: number; hasResumed: boolean } | null = null
  #counts = emptyCounts()
  #sinceMs = 0

  constructor({ cluster, appIds }: RunEnvironment, rttMs: number) {
    this.#rttMs = rttMs
    this.#observer = cluster.observe({
      api: [...WATCHED_APIS, 'LeaveGroup'],
      clientId: appIds,
      onRequest: (request) => this.#onRequest(request),
      onResponse: (response) => this.#onResponse(response),
    })
  }

  /** Returns the counts since the last call. */
  take(): Counts {
    const counts = this.#counts
    const spans = [...this.#newConnections.values()]
    counts.connection.events = spans.length
    counts.connection.requests = spans.length
    counts.connection.waitedMs = unionMs(spans) + spans.length * this.#rttMs

    this.#counts = emptyCounts()
    this.#newConnections = new Map()
    this.#sinceMs = performance.now()
    return counts
  }

  [Symbol.dispose](): void {
    this.#observer[Symbol.dispose]()
  }

  #onRequest(observed: ObservedRequest): void {
    const { clientPort } = observed
    const atMs = performance.now()
    const request = interpretOnce(observed)
    this.#arrivals.set(observed, { atMs, queuedMs: this.#queuedMs(request, clientPort) })

    if (!this.#knownPorts.has(clientPort)) {
      this.#knownPorts.add(clientPort)
      this.#newConnections.set(clientPort, { startMs: atMs, endMs: atMs })
    }

    for (const { kind } of request.facts) {
      const isChange = kind === 'joining' || kind === 'leaving'
      if (isChange) this.#rebalance ??= { startMs: atMs, hasResumed: false }
      if (kind === 'resuming' && this.#rebalance !== null) this.#rebalance.hasResumed = true
    }
  }

  /**
   * How long a producer kept its last record, as with linger.ms. A service that waits for the
   * acknowledgement also waits for that. A timestamp that it has copied from its input is too old.
   */
  #queuedMs({ facts }: InterpretedRequest, clientPort: number): number {
    const createdMs = Math.max(...facts.map((it) => (it.kind === 'sent' ? it.timestampMs : -1)))
    const isOwn = createdMs >= (this.#lastSendMs.get(clientPort) ?? Infinity)
    return isOwn ? Math.max(0, Date.now() - createdMs - this.#rttMs / 2) : 0
  }

  #onResponse({ request: observed, body }: ObservedResponse): void {
    const { api, clientPort } = observed
    const nowMs = performance.now()
    const connection = this.#newConnections.get(clientPort)
    if (connection !== undefined) connection.endMs = nowMs
    if (api === 'Produce') this.#lastSendMs.set(clientPort, Date.now())

    const arrival = this.#arrivals.get(observed)
    const kind = (Object.keys(REQUESTS) as (keyof typeof REQUESTS)[]).find((each) =>
      REQUESTS[each].includes(api),
    )
    if (arrival === undefined || kind === undefined || kind === 'rebalance') return

    if (kind === 'fetch') {
      // A fetch without records waits on purpose.
      const facts = interpretResponse(interpretOnce(observed), body)
      if (!facts.some((fact) => fact.kind === 'fetched')) return
      this.#endRebalance(nowMs)
    }
    if (arrival.atMs < this.#sinceMs) return

    const count = this.#counts[kind]
    count.events += kind !== 'transaction' || api === 'EndTxn' ? 1 : 0
    count.requests += 1
    count.waitedMs += nowMs - arrival.atMs + arrival.queuedMs + this.#rttMs
  }

  /** A rebalance lasts until records flow again. */
  #endRebalance(nowMs: number): void {
    if (this.#rebalance?.hasResumed !== true) return

    const count = this.#counts.rebalance
    count.events += 1
    count.requests += 1
    count.waitedMs += nowMs - Math.max(this.#sinceMs, this.#rebalance.startMs)
    this.#rebalance = null
  }
}

function emptyCounts(): Counts {
  const empty = (): Count => ({ events: 0, requests: 0, waitedMs: 0 })
  return {
    commit: empty(),
    send: empty(),
    transaction: empty(),
    connection: empty(),
    fetch: empty(),
    rebalance: empty(),
  }
}

/** `spans` are in the order of their starts. */
function unionMs(spans: readonly Span[]): number {
  let totalMs = 0
  let reachedMs = 0
  for (const { startMs, endMs } of spans) {
    totalMs += Math.max(0, endMs - Math.max(startMs, reachedMs))
    reachedMs = Math.max(reachedMs, endMs)
  }
  return totalMs
}
