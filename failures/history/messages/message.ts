import { present } from '../../../src/base/assert.ts'
import type { MessageDetail, MessageState } from '../traffic.ts'
import { withoutBytes, type Fact, type InterpretedRequest, type ResponseFact } from '../facts.ts'
import { interpretResponse } from '../interpreter/responses.ts'
import { interpretFrame, readBody, type Decoded, type Header, type TopicNames } from './decode.ts'
import { describeMessage } from './detail.ts'
import { summarizeMalformed, summarizeRequest, summarizeResponse, type Summary } from './summary.ts'

/** A larger frame is not kept. It is decoded at once, to results of limited size. */
const MAX_KEPT_BYTES = 8 * 1024
const QUORUM_API = /^(Vote|(Begin|End)QuorumEpoch|FetchSnapshot)$/

export interface MessageOptions {
  readonly header: Header
  /** The frame without its size prefix. The caller may reuse the buffer. */
  readonly frame: Buffer
  /** Null for a request. */
  readonly request: ObservedMessage | null
  /** Returns the partitions whose state the message changes. If set, decoding is not deferred. */
  readonly findChanges?: (facts: readonly Fact[], request: InterpretedRequest) => readonly string[]
  readonly topicNames: TopicNames
  /** If false, a frame that is too large to keep is only summarized. */
  readonly wantsDetail: boolean
}

/** The fields of a `MessageState` that its bytes do not determine. */
type Transit = Pick<MessageState, 'id' | 'from' | 'to' | 'sentMs' | 'arrivalMs' | 'status'>

export type MessageContent = Omit<MessageState, keyof Transit>

/** A request or a response, which is decoded only if a viewer needs it. */
export class ObservedMessage {
  readonly header: Header
  readonly request: ObservedMessage | null
  #changes: readonly string[] = []
  readonly #topicNames: TopicNames
  #frame: Buffer | null
  /** Null if the request is malformed. */
  #interpreted: InterpretedRequest | null | undefined
  #summary: Summary | null = null
  #detail: MessageDetail | null = null

  constructor({ header, frame, request, findChanges, topicNames, wantsDetail }: MessageOptions) {
    this.header = header
    this.request = request
    this.#topicNames = topicNames
    const isKept = frame.length <= MAX_KEPT_BYTES
    this.#frame = isKept ? Buffer.from(frame) : frame

    const asked = findChanges && this.#interpretRequest()
    if (findChanges && asked) {
      const facts = request === null ? asked.facts : this.#interpretResponse(asked)
      this.#changes = findChanges(facts ?? [], asked)
    }
    if (isKept) return

    this.#summary = this.summary
    if (wantsDetail) this.#detail = this.detail()
    const own = this.#interpreted
    this.#interpreted = own && { ...own, facts: own.facts.map(withoutBytes) }
    this.#frame = null
  }

  get summary(): Summary {
    return (this.#summary ??= this.#summarize() ?? summarizeMalformed(this.header.api.name))
  }

  get hasDetail(): boolean {
    return this.#detail !== null || this.#frame !== null
  }

  detail(): MessageDetail {
    if (this.#detail !== null) return this.#detail
    return describeMessage(this.#decode(), this.summary, (this.request ?? this).summary)
  }

  content(): MessageContent {
    const { kind, partitions, error } = this.summary
    const api = this.header.api.name
    const isQuorum = QUORUM_API.test(api) || (this.request ?? this).summary.fetcher === 'quorum'
    return {
      api,
      isResponse: this.request !== null,
      kind,
      partitions,
      ...(isQuorum && { isQuorum }),
      ...(error !== undefined && { error }),
    }
  }

  #summarize(): Summary | null {
    const asked = this.#interpretRequest()
    if (asked === null) return null
    if (this.request === null) return summarizeRequest(asked, this.#changes)

    const facts = this.#interpretResponse(asked)
    return facts && summarizeResponse(asked, this.request.summary, facts, this.#changes)
  }

  /** This request, or the one that this message responds to. */
  #interpretRequest(): InterpretedRequest | null {
    if (this.request !== null) return this.request.#interpretRequest()

    this.#interpreted ??= this.#frame && interpretFrame(this.header, this.#frame, this.#topicNames)
    return this.#interpreted
  }

  #interpretResponse(asked: InterpretedRequest): readonly ResponseFact[] | null {
    const { body } = this.#decode()
    return body === null ? null : interpretResponse(asked, body as object)
  }

  #decode(): Decoded {
    const { header } = this
    const frame = present(this.#frame, 'frame of a message')
    const isResponse = this.request !== null
    const body = readBody(header, isResponse, frame)
    return { header, isResponse, body, sizeBytes: frame.length, topicNames: this.#topicNames }
  }
}
