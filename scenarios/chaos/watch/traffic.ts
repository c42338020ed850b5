import type {
  ArrivedRequest,
  Cluster,
  ObservedRequest,
  ObservedResponse,
  ObserverResult,
  RecordedEvent,
} from '../../../fixture/index.ts'
import { present } from '../../../src/base/assert.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { describeUnsupported, listClients } from '../history/clients.ts'
import {
  interpretEvent,
  interpretResponse,
  type InterpretedRequest,
  type NodeFact,
  type ResponseFact,
} from '../../../failures/history/index.ts'
import {
  Journal,
  type Generations,
  type OpenRequest,
} from '../../../failures/history/journal/index.ts'
import { budget, tooLarge } from '../../../src/real/memory-budget.ts'
import type { EvidenceEntry } from '../history/evidence.ts'
import type { ObservedUse, UnsupportedRequest } from '../report.ts'
import type { RunClock } from '../run-clock.ts'
import type { FaultTiming, RequestName } from '../scenario.ts'
import { requestsOf } from '../scenario-fields.ts'
import { WATCHED_APIS } from './watched-apis.ts'
import { LoopThrottle } from './loop-throttle.ts'
import { interpretOnce } from './observed-facts.ts'

const UNSUPPORTED_ATTEMPTS = 3
const JOURNAL_PURPOSE = {
  subject: "recording the application's requests",
  remedy: 'check that the application does not write in a loop, use less input',
}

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
  readonly evidence: EvidenceEntry[]
  /** The topics that the application has produced to, and fetched from. */
  readonly written = new Set<string>()
  readonly fetched = new Set<string>()
  /** The topics in the application's Metadata requests. */
  readonly requested = new Set<string>()
  /** Infinity until the first Fetch request, and if requests are not watched. */
  lastFetchMs = Infinity
  /** Whether a Fetch request was out of range before any fault, as with an offset from another cluster. */
  hasFetchedBeyondLog = false
  readonly #seen = new Set<RequestName>()
  readonly #topicNames = new Map<string, string>()
  readonly #throttle: LoopThrottle
  readonly #journal: Journal
  readonly #unsupported = new Map<string, UnsupportedRequest & { readonly count: number }>()
  #appIds: RegExp | undefined
  #isTransactional = false
  #hasCommitted = false
  readonly #clock: RunClock
  readonly #armed = new Set<ArmedTrigger>()
  readonly #held = new Set<HeldRequest>()
  readonly #open = new WeakMap<ArrivedRequest, OpenRequest & InterpretedRequest>()
  /** How many events `#freezeIfGivenUp` has seen. */
  #scanned = 0

  constructor(clock: RunClock, evidence: EvidenceEntry[], generations?: Generations) {
    this.evidence = evidence
    this.#clock = clock
    this.#throttle = new LoopThrottle(clock)
    this.#journal = new Journal({
      entries: evidence,
      generations,
      maxBytes: budget.limitBytes,
      onIncomplete: () =>
        clock.abort(new KafketteError('APPLICATION', tooLarge(JOURNAL_PURPOSE).message)),
    })
  }

  /** Starts to watch the requests of the clients that match `clientId`. */
  watch(cluster: Cluster, triggers: Iterable<RequestName>, clientId: RegExp | undefined): void {
    this.#appIds = clientId
    cluster.observe({
      api: [...new Set([...WATCHED_APIS, ...triggers])],
      clientId,
      onRequest: (request) => this.#abortOnError(() => this.onRequest(request)),
      onResponse: (response) => this.#abortOnError(() => this.onResponse(response)),
    })
  }

  onEvent(event: RecordedEvent): void {
    const fact = interpretEvent(event)
    if (fact?.kind === 'unsupported') this.#noteUnsupported(fact)
    else if (fact !== null) this.#journal.addNodeFact(fact, this.#clock.nowMs())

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

  /** Holds every request of this API. The returned function passes `new` ones, or releases `all`. */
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
  #noteUnsupported(fact: Extract<NodeFact, { kind: 'unsupported' }>): void {
    const { api, version, clientId, reason } = fact
    const key = `${api} ${version}`
    if (this.#appIds?.test(clientId ?? '') === false) return

    const entry = { kind: 'unsupported', atMs: this.#clock.nowMs(), api, version, reason } as const
    const count = (this.#unsupported.get(key)?.count ?? 0) + 1
    this.#unsupported.set(key, { api, version, count })
    if (count === 1) this.evidence.push(entry)
    if (count !== UNSUPPORTED_ATTEMPTS) return

    if (!this.#hasHadFault()) {
      this.#clock.abort(new KafketteError('APPLICATION', `a ${describeUnsupported(entry)}`))
    }
  }

  #hasHadFault(): boolean {
    return this.evidence.some((each) => each.kind === 'action' && each.fault !== null)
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
  onRequest(observed: ObservedRequest, site?: string): ObserverResult {
    this.#freezeIfGivenUp()

    const atMs = this.#clock.nowMs()
    const request = interpretOnce(observed)
    const open = this.#journal.addRequest({ ...observed, atMs, site }, request)
    this.#open.set(observed, { ...request, ...open })

    if (request.api === 'Metadata') for (const { name } of observed.topics) this.requested.add(name)
    if (request.fetcher !== null) {
      this.lastFetchMs = atMs
      for (const { id, name } of observed.topics) {
        this.fetched.add(name)
        this.#topicNames.set(id, name)
      }
    }
    for (const sent of request.facts.filter((fact) => fact.kind === 'sent')) {
      if (sent.topic !== '') this.written.add(sent.topic)
      this.#isTransactional ||= sent.isTransactional
    }
    for (const api of apisOf(request)) this.#seen.add(api)

    return this.#hold('before', observed, request)
  }

  onResponse({ request: observed, body }: ObservedResponse, isLost = false): ObserverResult {
    const request = present(this.#open.get(observed), 'the request of a response')
    // In a share session, a response can have a topic that its request omits.
    const nameOf = (id: string): string =>
      observed.topics.find((topic) => topic.id === id)?.name ?? this.#topicNames.get(id) ?? ''
    const facts = interpretResponse({ ...request, nameOf }, body)

    request.respond(facts, this.#clock.nowMs())
    this.#hasCommitted ||= facts.some(({ kind }) => kind === 'committed')
    this.hasFetchedBeyondLog ||= facts.some(isOutOfRange) && !this.#hasHadFault()
    if (isLost) return 'drop'

    const deliver = (): undefined => {
      this.#freezeIfGivenUp()
      request.deliver(facts, this.#clock.nowMs())
    }

    const isRejected = facts.some(({ kind }) => kind === 'rejected')
    const throttled = this.#throttle.onResponse(observed, isRejected)
    const held = isRejected ? throttled : this.#hold('after', observed, request)
    return held?.then((decision) => decision ?? deliver()) ?? deliver()
  }

  /** The requests must keep showing a stall when the runner restarts or stops the application. */
  #freezeIfGivenUp(): void {
    for (const { kind } of this.evidence.slice(this.#scanned)) {
      this.#journal.latest.isFrozen ||= kind === 'timeout' || kind === 'crash-loop'
    }
    this.#scanned = this.evidence.length
  }

  /** Holds the request if it completes a trigger. Another trigger then takes a later request. */
  #hold(
    moment: 'before' | 'after',
    { api, broker, clientId, clientPort, topics }: ObservedRequest,
    request: InterpretedRequest,
  ): Promise<Decision> | undefined {
    const apis = apisOf(request)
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
        writesTo: moment === 'before' ? targetsOf(request) : [],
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

/** A share consumer usually sends its acknowledgements in its next ShareFetch. */
function apisOf({ api, fetcher, facts }: InterpretedRequest): readonly RequestName[] {
  const acknowledges = fetcher !== null && facts.some(({ kind }) => kind === 'committing')
  return acknowledges ? [api as RequestName, 'ShareAcknowledge'] : [api as RequestName]
}

function isOutOfRange(fact: ResponseFact): boolean {
  return fact.kind === 'rejected' && fact.error === 'OFFSET_OUT_OF_RANGE'
}

function targetsOf({ facts }: InterpretedRequest): readonly string[] {
  return facts
    .filter((fact) => fact.kind === 'sent')
    .map(({ topic, partition }) => topicPartitionKey(topic, partition))
}
