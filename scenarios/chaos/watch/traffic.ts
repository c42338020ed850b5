import type {
  ArrivedRequest,
  Cluster,
  ObservedRequest,
  ObservedResponse,
  ObserverResult,
  RecordedEvent,
} from '../../../fixture/index.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { describeUnsupported, listClients } from '../history/clients.ts'
import { CLIENT_APIS, ClientEvidence } from './client-evidence.ts'
import type { Evidence } from '../history/evidence.ts'
import type { RequestEntry } from '../../../platform/history/entries.ts'
import {
  EVIDENCE_APIS,
  eventEntry,
  fetchEntries,
  noteResults,
  requestEntries,
  shareFetchEntries,
} from './request-evidence.ts'
import type { ObservedUse, UnsupportedRequest } from '../report.ts'
import type { RunClock } from '../run-clock.ts'
import type { FaultTiming, RequestName } from '../scenario.ts'
import { requestsOf } from '../scenario-fields.ts'
import { TOPIC_APIS, TopicEvidence } from './topic-evidence.ts'
import { LoopThrottle } from './loop-throttle.ts'

const UNSUPPORTED_ATTEMPTS = 3

/** A request or its response, which waits until one of the two methods is called. */
export interface HeldRequest {
  readonly api: RequestName
  readonly broker: number
  readonly clientId: string | null
  readonly clientPort: number
  /** The `topic-partition` keys of a Produce request that the broker has not handled yet. */
  readonly writesTo: readonly string[]
  /** Resolves when it has been released or dropped. */
  readonly ended: Promise<unknown>
  /** Lets it continue. Only the first call of either method has an effect. */
  release(): void
  /** Closes its connection instead. */
  drop(): void
}

/** `held` is null unless a request was the trigger. */
export interface Triggered {
  readonly held: HeldRequest | null
}

interface ArmedTrigger {
  readonly timing: FaultTiming
  left: number
  readonly fire: (triggered: Triggered) => void
}

type Decision = 'drop' | undefined

/** Watches the application's requests and the cluster's events, for evidence and for triggers. */
export class Traffic {
  /** The events of the run's history. */
  readonly evidence: Evidence[]
  /** The topics that the application has produced to, and fetched from. */
  readonly written = new Set<string>()
  readonly fetched = new Set<string>()
  /** Infinity until the first Fetch request, and if requests are not watched. */
  lastFetchMs = Infinity
  readonly #seen = new Set<RequestName>()
  readonly #topicNames = new Map<string, string>()
  readonly #topics = new TopicEvidence()
  readonly #throttle: LoopThrottle
  readonly #clients: ClientEvidence
  readonly #unsupported = new Map<string, UnsupportedRequest & { readonly count: number }>()
  #appIds: RegExp | undefined
  #isTransactional = false
  #hasCommitted = false
  readonly #clock: RunClock
  readonly #armed = new Set<ArmedTrigger>()
  readonly #held = new Set<HeldRequest>()
  readonly #entries = new WeakMap<ArrivedRequest, readonly RequestEntry[]>()

  constructor(clock: RunClock, evidence: Evidence[]) {
    this.evidence = evidence
    this.#clock = clock
    this.#throttle = new LoopThrottle(clock)
    this.#clients = new ClientEvidence(evidence)
  }

  /** Starts to watch the requests of the clients that match `clientId`. */
  watch(cluster: Cluster, triggers: Iterable<RequestName>, clientId: RegExp | undefined): void {
    this.#appIds = clientId
    cluster.observe({
      api: [...new Set([...EVIDENCE_APIS, ...TOPIC_APIS, ...CLIENT_APIS, ...triggers])],
      clientId,
      onRequest: (request) => this.#abortOnError(() => this.onRequest(request)),
      onResponse: (response) => this.#abortOnError(() => this.onResponse(response)),
    })
  }

  onEvent(event: RecordedEvent): void {
    this.#noteUnsupported(event)
    const entry = eventEntry(event, this.#clock.nowMs())
    if (entry !== null) this.evidence.push(entry)
    const topic = 'topic' in event.fields ? event.fields.topic : undefined
    for (const trigger of this.#armed) {
      const { timing } = trigger
      if (timing.event !== event.kind || (timing.topic ?? topic) !== topic) continue
      if (this.#count(trigger)) trigger.fire({ held: null })
    }
  }

  /** Resolves with null if the request or event does not occur within `limitMs`. */
  async awaitTrigger(timing: FaultTiming, limitMs: number): Promise<Triggered | null> {
    const { promise, resolve } = Promise.withResolvers<Triggered>()
    const trigger = { timing, left: timing.nth ?? 1, fire: resolve }
    this.#armed.add(trigger)
    try {
      return (await this.#clock.within(limitMs, promise)) ?? null
    } finally {
      this.#armed.delete(trigger)
    }
  }

  /** Holds all of these requests. The result lets `new` ones pass again, or releases `all` of them. */
  stall(api: RequestName): (which: 'new' | 'all') => void {
    const stalled: Triggered[] = []
    const arm = (): void => {
      trigger.left = 1
      this.#armed.add(trigger)
    }
    const fire = (triggered: Triggered): void => {
      stalled.push(triggered)
      arm()
    }
    const trigger: ArmedTrigger = { timing: { before: api }, left: 1, fire }
    arm()
    return (which) => {
      this.#armed.delete(trigger)
      if (which === 'all') for (const { held } of stalled) held?.release()
    }
  }

  /** Drops every held request, as the death of the application's host would. */
  dropHeld(): void {
    for (const held of [...this.#held]) held.drop()
  }

  /** Whether the application has sent any of these requests. */
  hasSeen(apis: readonly RequestName[]): boolean {
    return apis.some((api) => this.#seen.has(api))
  }

  get use(): ObservedUse {
    return {
      reads: [...this.fetched].sort(),
      writes: [...this.written].sort(),
      isTransactional: this.#isTransactional,
      hasCommitted: this.#hasCommitted,
      clients: listClients(this.evidence),
      unsupported: [...this.#unsupported.values()].map(({ api, version }) => ({ api, version })),
    }
  }

  /**
   * A client may probe for a version and do without it. If it repeats the request before the first
   * fault, the run ends, because every later wait would expire.
   */
  #noteUnsupported(event: RecordedEvent): void {
    if (event.kind !== 'connection.refused') return

    const { api, version, clientId, reason } = event.fields
    const key = `${api} ${version}`
    if (api === undefined || version === undefined) return
    if (this.#appIds?.test(clientId ?? '') === false) return

    const entry = { kind: 'unsupported', atMs: this.#clock.nowMs(), api, version, reason } as const
    const count = (this.#unsupported.get(key)?.count ?? 0) + 1
    this.#unsupported.set(key, { api, version, count })
    if (count === 1) this.evidence.push(entry)
    if (count !== UNSUPPORTED_ATTEMPTS) return

    if (!this.evidence.some((each) => each.kind === 'action' && each.fault !== null)) {
      this.#clock.abort(new KafketteError('APPLICATION', `a ${describeUnsupported(entry)}`))
    }
  }

  /** A run must not reach a verdict with incomplete evidence. */
  #abortOnError(observe: () => ObserverResult): ObserverResult {
    try {
      return observe()
    } catch (error) {
      return this.#clock.abort(error)
    }
  }

  /** `site` is the line of the application that sent the request. */
  onRequest(request: ObservedRequest, site?: string): ObserverResult {
    if (request.api === 'Fetch' || request.api === 'ShareFetch') {
      this.lastFetchMs = this.#clock.nowMs()
      for (const { id, name } of request.topics) {
        this.fetched.add(name)
        this.#topicNames.set(id, name)
      }
    }
    this.#clients.onRequest(request, this.#clock.nowMs())
    const entries = requestEntries(request, request.body, this.#clock.nowMs())
    this.#entries.set(request, entries)
    this.evidence.push(...this.#topics.entriesOf(request, this.#clock.nowMs()), ...entries)
    for (const api of this.#apisOf(request)) this.#seen.add(api)
    for (const entry of entries) {
      if (site !== undefined && entry.kind !== 'fetch') entry.site = site
      if (entry.kind === 'produce' && entry.topic !== '') this.written.add(entry.topic)
      if (entry.kind === 'produce') this.#isTransactional ||= entry.isTransactional
    }
    return this.#hold('before', request)
  }

  onResponse(response: ObservedResponse, isLost = false): ObserverResult {
    const entries = this.#entries.get(response.request) ?? []
    noteResults(entries, response.request, response.body, this.#clock.nowMs())
    this.#hasCommitted ||= entries.some((each) => each.kind === 'commit' && each.error === 'NONE')
    if (isLost) return 'drop'

    const deliver = (): undefined => {
      this.#clients.onResponse(response)
      for (const entry of entries) if (entry.kind !== 'fetch') entry.isDelivered = true
      if (response.api === 'ShareFetch') {
        this.evidence.push(
          ...shareFetchEntries(this.#topicNames, response.body, this.#clock.nowMs()),
        )
      }
      if (response.api !== 'Fetch') return
      const { request, body } = response
      this.evidence.push(...fetchEntries(request, request.body, body, this.#clock.nowMs()))
    }

    const isRejected = hasError(response.body)
    const throttled = this.#throttle.onResponse(response.request, isRejected)
    const held = isRejected ? throttled : this.#hold('after', response.request)
    return held?.then((decision) => decision ?? deliver()) ?? deliver()
  }

  /** A share consumer usually sends its acknowledgements in its next ShareFetch. */
  #apisOf(request: ArrivedRequest): readonly RequestName[] {
    const acknowledges = request.api === 'ShareFetch' && this.#entries.get(request)?.length !== 0
    return acknowledges ? [request.api, 'ShareAcknowledge'] : [request.api]
  }

  /** Holds the request if it completes a trigger. Another trigger then takes a later request. */
  #hold(moment: 'before' | 'after', info: ObservedRequest): Promise<Decision> | undefined {
    const { api, broker, clientId, clientPort, topics } = info
    const apis = this.#apisOf(info)
    for (const trigger of this.#armed) {
      const { timing } = trigger
      if (timing[moment] === undefined || !requestsOf(timing).some((each) => apis.includes(each)))
        continue
      if (timing.topic !== undefined && !topics.some(({ name }) => name === timing.topic)) continue
      if (!this.#count(trigger)) continue
      const { promise, resolve } = Promise.withResolvers<Decision>()
      const end = (decision: Decision): void => {
        this.#held.delete(held)
        resolve(decision)
      }
      const held = {
        api,
        broker,
        clientId,
        clientPort,
        writesTo: api === 'Produce' && moment === 'before' ? partitionKeysOf(info) : [],
        ended: promise,
        release: () => end(undefined),
        drop: () => end('drop'),
      }
      this.#held.add(held)
      trigger.fire({ held })
      return promise
    }
    return undefined
  }

  /** Counts a match, and returns true if the trigger should fire. */
  #count(trigger: ArmedTrigger): boolean {
    trigger.left -= 1
    return trigger.left === 0 && this.#armed.delete(trigger)
  }
}

function partitionKeysOf({ topics }: ArrivedRequest): readonly string[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => topicPartitionKey(name, partition)),
  )
}

/** Whether a decoded response has an error code at any level. */
function hasError(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false
  return ('errorCode' in value && value.errorCode !== 0) || Object.values(value).some(hasError)
}
