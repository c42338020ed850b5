// Intercepts the service's requests at the brokers, to record evidence and to inject errors.
import type { RequestFact } from '../../../../failures/history/index.ts'
import { ERROR_CODES, type RequestExchange } from '../../../../broker/index.ts'
import type { ObservedRequest, ObservedResponse, RecordedEvent } from '../../../../fixture/index.ts'
import { describeRequest, isWithinSession } from '../../../../fixture/internal.ts'
import type { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import type { Traffic } from '../../watch/traffic.ts'
import { interpretOnce } from '../../watch/observed-facts.ts'
import type { ProcessIncarnation } from './incarnation.ts'
import type { Fate } from './tapped-connection.ts'

const CORRELATION_ID_AT = 4
/** A client that retries without a backoff would fill an outage with thousands of requests. */
const PROMPT_REJECTIONS = 12
const LATE_REJECTION_MS = 500
const PROMPT_POLLS = 3
/** The default `fetch.max.wait.ms` of the Java client. */
const IDLE_WAIT_MS = 500

type Respond = Parameters<RequestExchange['handle']>[0]

export interface SentRequest {
  readonly sender: ProcessIncarnation
  readonly fate: Fate
  readonly site: string | undefined
}

export class BrokerTap {
  /** Returns false if the request must not reach the broker. */
  onTransactionalId: (id: string, sender: ProcessIncarnation) => boolean = () => true
  /** Passes a request of the service that no fault rejects to its broker. */
  handle = (exchange: RequestExchange, respond: Respond): void => exchange.handle(respond)
  readonly #traffic: Traffic
  readonly #sent = new Map<string, SentRequest>()
  #rejections = 0
  /** By connection, the offsets of its last Fetch request, and how many in a row had them. */
  readonly #polls = new Map<number, { readonly offsets: string; count: number }>()

  constructor(cluster: SimCluster, traffic: Traffic) {
    this.#traffic = traffic

    cluster.world.onEvent((event) => {
      if (!cluster.has(event.node)) return
      traffic.onEvent({
        ...event,
        node: `broker-${cluster.planned(event.node).nodeId}`,
      } as RecordedEvent)
    })
  }

  expect(clientPort: number, correlationId: number, request: SentRequest): void {
    this.#sent.set(`${clientPort} ${correlationId}`, request)
  }

  intercept(broker: number, exchange: RequestExchange, respond: Respond): void {
    const { clientPort, request: body, frame } = exchange
    const key = `${clientPort} ${frame?.readInt32BE(CORRELATION_ID_AT)}`
    const sent = this.#sent.get(key)
    if (sent === undefined) return exchange.handle(respond)

    this.#sent.delete(key)
    if (isWithinSession(exchange))
      return respond({ errorCode: ERROR_CODES.FETCH_SESSION_ID_NOT_FOUND })

    const { sender, fate, site } = sent
    const request = { ...describeRequest(exchange, broker), clientPort, body } as ObservedRequest
    const { facts, fetcher, group } = interpretOnce(request)
    const claim = facts.find((fact) => fact.kind === 'initializing')
    if (claim && !this.onTransactionalId(claim.transactionalId, sender)) return respond('close')

    // A share group's fetches have no offsets.
    if (fetcher !== null && group === null && this.#isIdlePoll(clientPort, facts)) {
      const poll = body as { maxWaitMs: number }
      poll.maxWaitMs = Math.max(poll.maxWaitMs, IDLE_WAIT_MS)
    }

    const afterRelease = (held: unknown, proceed: () => void): void => {
      if (held instanceof Promise)
        void held.then(() => exchange.clock.after(0, 'tap.release', proceed))
      else proceed()
    }

    const onResponse: Respond = (response) => {
      const isLost = fate.kind === 'lose-response' || !sender.process.isAlive
      if (response === null || response === 'close')
        return respond(fate.kind === 'lose-response' ? 'close' : response)

      // These responses are large, and no evidence comes from them.
      const isOpaque = request.api === 'ApiVersions' || request.api === 'Metadata'
      const observed = {
        api: request.api,
        request,
        body: isOpaque ? {} : exchange.asDecoded(response),
      }
      const held = this.#traffic.onResponse(observed as ObservedResponse, isLost)
      afterRelease(held, () => respond(fate.kind === 'lose-response' ? 'close' : response))
    }

    const held = this.#traffic.onRequest(request, site)
    if (fate.kind !== 'reject') return afterRelease(held, () => this.handle(exchange, onResponse))

    this.#rejections += 1
    const delayMs = this.#rejections > PROMPT_REJECTIONS ? LATE_REJECTION_MS : 0
    exchange.clock.after(delayMs, 'fault.reject', () =>
      onResponse(exchange.errorResponse(ERROR_CODES[fate.error])),
    )
  }

  /** Detects repeated empty polls, which would dominate a long run. New records still end the wait. */
  #isIdlePoll(clientPort: number, facts: readonly RequestFact[]): boolean {
    const offsets = facts.flatMap((fact) => (fact.kind === 'fetching' ? fact.offset : [])).join()
    const last = this.#polls.get(clientPort)
    const count = last?.offsets === offsets ? last.count + 1 : 1

    this.#polls.set(clientPort, { offsets, count })
    return count > PROMPT_POLLS
  }
}
