import { present } from '../../../src/base/assert.ts'
import type { MessageDetail, MessageState } from '../traffic.ts'
import { readBody, type Decoded, type Header, type TopicNames } from './decode.ts'
import { describeMessage } from './detail.ts'
import { summarize, type Summary } from './summary.ts'

/** A larger frame is not kept. It is decoded at once, to results of limited size. */
const MAX_KEPT_BYTES = 8 * 1024
const QUORUM_API = /^(Vote|(Begin|End)QuorumEpoch|FetchSnapshot)$/

export interface MessageOptions {
  readonly header: Header
  /** Without the size prefix. It is only borrowed. */
  readonly frame: Buffer
  /** Null for a request. */
  readonly request: Message | null
  readonly changes: readonly string[]
  readonly topicNames: TopicNames
}

/** The fields of a `MessageState` that its bytes do not determine. */
type Transit = Pick<MessageState, 'id' | 'from' | 'to' | 'sentMs' | 'arrivalMs' | 'status'>

export type MessageContent = Omit<MessageState, keyof Transit>

/** A request or a response, which is decoded only if a viewer needs it. */
export class Message {
  readonly header: Header
  readonly request: Message | null
  readonly #changes: readonly string[]
  readonly #topicNames: TopicNames
  #frame: Buffer | null
  #summary: Summary | null = null
  #detail: MessageDetail | null = null

  constructor({ header, frame, request, changes, topicNames }: MessageOptions) {
    this.header = header
    this.request = request
    this.#changes = changes
    this.#topicNames = topicNames
    if (frame.length <= MAX_KEPT_BYTES) {
      this.#frame = Buffer.from(frame)
      return
    }
    this.#frame = frame
    this.#detail = this.detail()
    this.#frame = null
  }

  get summary(): Summary {
    const request = this.request?.summary ?? null
    return (this.#summary ??= summarize({ ...this.#decode(), changes: this.#changes, request }))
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

  #decode(): Decoded {
    const { header } = this
    const frame = present(this.#frame, 'frame of a message')
    const isResponse = this.request !== null
    const body = readBody(header, isResponse, frame)
    return { header, isResponse, body, sizeBytes: frame.length, topicNames: this.#topicNames }
  }
}
