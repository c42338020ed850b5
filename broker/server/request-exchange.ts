import { WireError } from '../../src/base/errors.ts'
import type { Principal } from '../../src/base/principal.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { requestedTopics } from '../../src/wire/requested-topics.ts'
import { errorResponse, errorCodesIn, type ErrorName } from '../../src/wire/error-response.ts'
import { ErrorCode, errorName } from '../../src/wire/error-codes.ts'
import { apiNames } from '../../src/wire/messages/lookup.ts'
import { ErrorMerger, hasTopicResults, type ErrorFor } from '../../src/wire/partial-errors.ts'
import { decodeRequestHeader, type ApiName, type RequestOf } from '../../src/wire/request.ts'
import { decodeFromBuffer, decodeMessage, encodeToBuffer } from '../../src/wire/schema.ts'
import type { RequestedTopic, Struct } from '../../src/wire/topic-layout.ts'
import { produceHandler } from '../api/00-produce.ts'
import { remainingRequest, type ScopedError } from './request-split.ts'
import type {
  RecordCounter,
  RequestHandler,
  RequestContext,
  Respond,
} from '../api/request-context.ts'

export const API_NAMES = apiNames as readonly ApiName[]
export const ERROR_CODES: Readonly<Record<ErrorName, number>> = ErrorCode

const NO_ERRORS: readonly ErrorName[] = []

/** The client ids that nodes use for requests to each other. */
const NODE_CLIENT_ID = /^(broker|raft-client)-\d+/

/** Whether the client id belongs to a node of the cluster. */
export function isNodeClient(clientId: string | null): boolean {
  return clientId !== null && NODE_CLIENT_ID.test(clientId)
}

/**
 * Receives each decoded request before its handler. It may pass the request on with
 * `exchange.handle`, or call `respond` at most once. The connection waits until it responds.
 */
export interface RequestInterceptor {
  /**
   * True while it passes each request on at once and keeps none of its bytes. Produce requests are
   * then pipelined, as they are without an interceptor.
   */
  readonly isPassive?: boolean
  intercept(exchange: RequestExchange, respond: Respond<unknown>): void
}

/** Counts requests without delaying them, so that Produce requests can still be pipelined. */
export interface RequestCounter extends RecordCounter {
  /** Sees the response as the client will, after any interceptor has changed it. */
  onResponse?(exchange: RequestExchange, response: object, hasErrors: boolean): void
}

/** A request of which some topics or partitions fail. */
export interface SplitExchange {
  /** The remaining request for the broker to process; null if nothing remains. */
  readonly rest: RequestExchange | null
  /** Turns the response to `rest` into the response to the whole request. */
  readonly complete: (response: unknown) => unknown
}

/** A decoded request that has not been handled yet. */
export class RequestExchange {
  /** The decoded body. The handler receives this same object, including any changes to it. */
  readonly request: unknown
  /** The request as it arrived, without its size prefix; null if this is only a part of it. */
  readonly frame: Buffer | null
  /** See `countWith`. */
  counter: RequestCounter | null = null
  #handler: RequestHandler<unknown, unknown>
  readonly #context: RequestContext
  readonly #queuedFrames: readonly Buffer[]

  constructor(
    handler: RequestHandler<unknown, unknown>,
    context: RequestContext,
    request: unknown,
    queuedFrames: readonly Buffer[] = [],
    frame: Buffer | null = null,
  ) {
    this.frame = frame
    this.#queuedFrames = queuedFrames
    this.#handler = handler
    this.#context = context
    this.request = request
  }

  get api(): ApiName {
    return this.#handler.api.name as ApiName
  }

  get version(): number {
    return this.#context.apiVersion
  }

  get clientId(): string | null {
    return this.#context.clientId
  }

  /** The port at the client's end of the connection. */
  get clientPort(): number {
    return this.#context.client.port
  }

  get listenerName(): string {
    return this.#context.listenerName
  }

  get principal(): Principal {
    return this.#context.principal
  }

  /** Whether another node sent the request, such as a follower or a coordinator. */
  get isFromNode(): boolean {
    const { listener, clientId } = this.#context
    return listener === 'controller' || isNodeClient(clientId)
  }

  /** False only for a Produce with acks=0. */
  get expectsResponse(): boolean {
    return this.api !== 'Produce' || (this.request as RequestOf<'Produce'>).acks !== 0
  }

  /** Whether the connection has closed, so that a response would be discarded. */
  get isDisconnected(): boolean {
    return this.#context.isDisconnected?.() === true
  }

  /** The node's clock. Delays must use it, so that they do not fire after the node stops. */
  get clock(): Clock {
    return this.#context.services.clock
  }

  /** Reports the request's records and its response to `counter`. Call it before `handle`. */
  countWith(counter: RequestCounter): void {
    this.counter = counter
    this.#context.counter = counter
  }

  /** Limits the wait of a Fetch or ShareFetch that has no records. Call it before `handle`. */
  limitEmptyWait(maxMs: number): void {
    this.#context.maxEmptyWaitMs = maxMs
  }

  /** Runs `wrap` in place of the handler, and thus behind every interceptor. Call it before `handle`. */
  wrapHandler(
    wrap: (handle: (respond: Respond<unknown>) => void, respond: Respond<unknown>) => void,
  ): void {
    const inner = this.#handler
    this.#handler = {
      ...inner,
      handle: (context, request, respond) =>
        wrap((done) => inner.handle(context, request, done), respond),
    }
  }

  /** The topics in the request, with ids resolved to names. An unknown id has the name ''. */
  topics(): readonly RequestedTopic[] {
    const topics = requestedTopics(this.#handler.api.request, this.request)
    if (!topics.some(isNameless)) return topics
    const byId = this.#context.services.image().topicsById
    return topics.map((topic) =>
      isNameless(topic) ? { ...topic, name: byId.get(topic.id)?.name ?? '' } : topic,
    )
  }

  /** Returns a function that resolves a topic ID, and returns an unknown ID as it is. */
  topicNames(): (id: string) => string {
    const { services } = this.#context
    return (id) => services.image().topicsById.get(id)?.name ?? id
  }

  topicId(name: string): string | undefined {
    return this.#context.services.image().topicsByName.get(name)?.id
  }

  /** Where this broker would append a batch; null unless it leads the partition. */
  logPosition({
    topic,
    partition,
  }: TopicPartition): { topicId: string; leaderEpoch: number; endOffset: number } | null {
    const replica = this.#context.services.replicas.partition(topic, partition)
    if (replica?.isLeader !== true) return null
    const { topicId, leaderEpoch, log } = replica
    return { topicId, leaderEpoch, endOffset: log.logEndOffset }
  }

  /** The number of Produce requests that wait behind this request on its connection. */
  get queuedProduceCount(): number {
    let count = 0
    for (const frame of this.#queuedFrames) {
      if (frame.length >= 2 && frame.readInt16BE(0) === produceHandler.api.key) count += 1
    }
    return count
  }

  /** The well-formed Produce requests that wait behind this request on its connection. */
  queuedProduces(): readonly RequestExchange[] {
    const handler = produceHandler as RequestHandler<unknown, unknown>
    return this.#queuedFrames.flatMap((frame) => {
      try {
        const { apiKey, apiVersion, clientId, reader } = decodeRequestHeader(frame)
        if (apiKey !== handler.api.key) return []
        const request = decodeMessage(handler.api.request, apiVersion, reader)
        return new RequestExchange(handler, { ...this.#context, apiVersion, clientId }, request)
      } catch (error) {
        if (error instanceof WireError) return []
        throw error
      }
    })
  }

  /** A copy of this Produce request that outlives its frame, and that the handler does not modify. */
  copyProduce(): RequestExchange {
    const request = this.request as RequestOf<'Produce'>
    const topicData = request.topicData.map((topic) => ({
      ...topic,
      partitionData: topic.partitionData.map(({ index, records }) => ({
        index,
        records: records && Buffer.from(records),
      })),
    }))
    return new RequestExchange(this.#handler, this.#context, { ...request, topicData })
  }

  /** Null if this API has no error code per topic or partition. The first matching error wins. */
  split(errors: readonly ScopedError[]): SplitExchange | null {
    const { api } = this.#handler
    if (!hasTopicResults(api.response)) return null
    // Resolved now, because the request may delete its topics.
    const names = new Map(this.topics().map(({ id, name }) => [id, name]))
    const find = ({ name, id }: RequestedTopic, index: number | null): ScopedError | undefined =>
      errors.find(
        ({ topic, partition }) =>
          (topic === null || topic === (name || names.get(id))) && (partition ?? index) === index,
      )
    const skipped: ErrorFor = (topic, index) => {
      const error = find(topic, index)
      return error?.applied === false ? error.errorCode : undefined
    }
    const request = this.request as Struct
    const rest = remainingRequest(api, this.version, request, skipped)
    const merger = new ErrorMerger(this.version, (topic, index) => find(topic, index)?.errorCode)
    return {
      rest: rest === null ? null : new RequestExchange(this.#handler, this.#context, rest),
      complete: (response) => {
        if (!this.expectsResponse)
          return errors.every(({ applied }) => applied) ? response : 'close'
        if (response === null || response === 'close') return response
        return merger.merge(api, request, response as Struct)
      },
    }
  }

  /** A Produce request can be appended in parts and in later turns. `onAppend` precedes each part. */
  handle(respond: Respond<unknown>, onAppend?: RequestContext['onAppend']): void {
    const context = onAppend === undefined ? this.#context : { ...this.#context, onAppend }
    this.#handler.handle(context, this.request, respond)
  }

  /** The response that fails the entire request with this error, or `close` for acks=0. */
  errorResponse(code: number): unknown {
    const { api } = this.#handler
    if (!this.expectsResponse) return 'close'
    return errorResponse(api, this.version, this.request, { code, name: errorName(code) })
  }

  /** A copy of the response as the client would decode it, with every field present. */
  asDecoded(body: unknown): unknown {
    const { response } = this.#handler.api
    return decodeFromBuffer(response, this.version, encodeToBuffer(response, this.version, body))
  }

  /** The distinct error names in a response. */
  errorsIn(body: unknown): readonly ErrorName[] {
    const codes = errorCodesIn(this.#handler.api.response, body)
    return codes.length === 0 ? NO_ERRORS : codes.map((code) => errorName(code) as ErrorName)
  }
}

function isNameless({ name, id }: RequestedTopic): boolean {
  return name === '' && id !== ''
}
