import { WireError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { askedTopics } from '../../src/wire/asked-topics.ts'
import { errorAnswer, errorCodesIn } from '../../src/wire/error-answer.ts'
import { ErrorCode, errorName } from '../../src/wire/error-codes.ts'
import { apis, type ApiTypes } from '../../src/wire/messages/index.ts'
import { ErrorMerger, hasTopicResults, type ErrorFor } from '../../src/wire/partial-errors.ts'
import { decodeRequestHeader } from '../../src/wire/request.ts'
import { decodeFromBuffer, decodeMessage, encodeToBuffer, type Api } from '../../src/wire/schema.ts'
import type { AskedTopic, Struct } from '../../src/wire/topic-layout.ts'
import { produceHandler } from '../api/00-produce.ts'
import { remainingRequest, type ScopedError } from './request-split.ts'
import { sentBatches, type LogPosition, type SentBatch } from './sent-batches.ts'
import type { ApiHandler, RequestContext, Respond } from '../api/request-context.ts'

/** An API of the protocol, by its name in Kafka: `Produce`, `Fetch`, `OffsetCommit`. */
export type ApiName = keyof ApiTypes
/** What a client asks with; one type for all versions. */
export type RequestOf<Name extends ApiName> =
  ApiTypes[Name] extends Api<infer Req, unknown> ? Req : never
/** What a broker answers; one type for all versions. */
export type AnswerOf<Name extends ApiName> =
  ApiTypes[Name] extends Api<unknown, infer Res> ? Res : never
/** An error of the protocol, by its name in Kafka. */
export type ErrorName = Exclude<keyof typeof ErrorCode, 'NONE'>

export const API_NAMES = apis.map(({ name }) => name) as readonly ApiName[]
export const ERROR_CODES: Readonly<Record<ErrorName, number>> = ErrorCode

const NO_BATCHES: readonly SentBatch[] = []
const NO_ERRORS: readonly ErrorName[] = []

/** Client ids that the nodes of a cluster have among themselves. */
const NODE_CLIENT_ID = /^(broker|raft-client)-\d+/

/** Whether a connection whose requests have this client id is of another node of the cluster. */
export function isNodeClient(clientId: string | null): boolean {
  return clientId !== null && NODE_CLIENT_ID.test(clientId)
}

/**
 * What a node asks about each request that has been read and not handled yet. Exactly as it pleases, it has the request
 * handled (`exchange.handle`), calls `respond` at most once, now or later, or never: then the connection waits.
 */
export interface RequestInterceptor {
  intercept(exchange: RequestExchange, respond: Respond<unknown>): void
}

/** A request of which some topics or partitions fail. */
export interface SplitExchange {
  /** The part that the broker processes; null if there is none. */
  readonly rest: RequestExchange | null
  /** Turns the response to `rest` into the response to the whole request. */
  readonly complete: (response: unknown) => unknown
}

/** One request on its way to its handler. */
export class RequestExchange {
  /** Decoded. The handler gets this very object, so a change of it counts. */
  readonly request: unknown
  readonly #handler: ApiHandler<unknown, unknown>
  readonly #context: RequestContext
  readonly #queuedFrames: readonly Buffer[]

  constructor(
    handler: ApiHandler<unknown, unknown>,
    context: RequestContext,
    request: unknown,
    queuedFrames: readonly Buffer[] = [],
  ) {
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

  /** Of another node of the cluster: a follower, a controller, a coordinator. */
  get isFromNode(): boolean {
    const { listener, clientId } = this.#context
    return listener === 'controller' || isNodeClient(clientId)
  }

  /** False only for a Produce with acks=0. */
  get wantsAnswer(): boolean {
    return this.api !== 'Produce' || (this.request as RequestOf<'Produce'>).acks !== 0
  }

  /** The node's: who waits must wait on it, so that nothing happens after the node has ended. */
  get clock(): Clock {
    return this.#context.services.clock
  }

  /** The topics that the request names, with their names also where it has only ids; empty for an unknown id. */
  topics(): readonly AskedTopic[] {
    const topics = askedTopics(this.#handler.api.request, this.request)
    if (!topics.some(isNameless)) return topics
    const byId = this.#context.services.image().topicsById
    return topics.map((topic) =>
      isNameless(topic) ? { ...topic, name: byId.get(topic.id)?.name ?? '' } : topic,
    )
  }

  /** What a Produce request brings; nothing of any other. Before it is handled: the broker changes batches in their place. */
  sentBatches(): readonly SentBatch[] {
    if (this.api !== 'Produce') return NO_BATCHES
    const { topicsById, topicsByName } = this.#context.services.image()
    return sentBatches(this.request as RequestOf<'Produce'>, (name, id) => {
      const topic = name === '' ? topicsById.get(id) : topicsByName.get(name)
      return topic ?? { name, id }
    })
  }

  /** Where this broker would append a batch; null unless it leads the partition. */
  logPosition({ topic, partition }: SentBatch): LogPosition | null {
    const replica = this.#context.services.replicas.partition(topic, partition)
    if (replica?.isLeader !== true) return null
    const { topicId, leaderEpoch, log } = replica
    return { topicId, leaderEpoch, endOffset: log.logEndOffset }
  }

  /** The well-formed Produce requests that wait behind this request on its connection. */
  queuedProduces(): readonly RequestExchange[] {
    const handler = produceHandler as ApiHandler<unknown, unknown>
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

  /** Null if this API has no error code per topic or partition. The first matching error wins. */
  split(errors: readonly ScopedError[]): SplitExchange | null {
    const { api } = this.#handler
    if (!hasTopicResults(api.response)) return null
    // Resolved now, because the request may delete its topics.
    const names = new Map(this.topics().map(({ id, name }) => [id, name]))
    const find = ({ name, id }: AskedTopic, index: number | null): ScopedError | undefined =>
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
        if (!this.wantsAnswer) return errors.every(({ applied }) => applied) ? response : 'close'
        if (response === null || response === 'close') return response
        return merger.merge(api, request, response as Struct)
      },
    }
  }

  handle(respond: Respond<unknown>): void {
    this.#handler.handle(this.#context, this.request, respond)
  }

  /**
   * What to respond to refuse all of the request with this error: an answer, or `close` where a producer wants no answer and
   * loses its connection instead.
   */
  refusal(code: number): unknown {
    const { api } = this.#handler
    if (!this.wantsAnswer) return 'close'
    return errorAnswer(api, this.version, this.request, { code, name: errorName(code) })
  }

  /** An answer as its reader has it: with every field. A copy. */
  readable(answer: unknown): unknown {
    const { response } = this.#handler.api
    return decodeFromBuffer(response, this.version, encodeToBuffer(response, this.version, answer))
  }

  /** The names of the errors in an answer, each once. */
  errorsIn(answer: unknown): readonly ErrorName[] {
    const codes = errorCodesIn(this.#handler.api.response, answer)
    return codes.length === 0 ? NO_ERRORS : codes.map((code) => errorName(code) as ErrorName)
  }
}

function isNameless({ name, id }: AskedTopic): boolean {
  return name === '' && id !== ''
}
