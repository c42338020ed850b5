import { setBounded } from '../../src/base/bounded-map.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { RequestOf, ResponseOf } from '../../src/wire/request.ts'
import type { ClientRoles } from './client-roles.ts'
import { readBody, readHeader, type Decoded, type Header, type TopicNames } from './decode.ts'
import { Message } from './message.ts'
import { fetcherOf, firstError, userTopics, type Fetcher } from './summary.ts'

const MAX_FACTS = 4096
const NO_CHANGES: readonly string[] = []
/** The messages that are decoded at once, because later ones depend on them. */
const STATEFUL_REQUESTS = new Set(['Produce', 'Fetch', 'ShareFetch', 'OffsetCommit', 'ListOffsets'])
const STATEFUL_RESPONSES = new Set(['Metadata', 'BrokerHeartbeat', 'OffsetCommit'])

export interface ConversationOptions {
  readonly topicNames: TopicNames
  /** Null if a node sends the requests. */
  readonly client: ClientRoles | null
  /** Whether a voter of the quorum sends them, whose Fetch requests commit metadata. */
  readonly isFromVoter: boolean
}

/**
 * Reads the messages of one connection. It remembers the offsets and leaders that they have stated,
 * to tell a message that reports a change from one that repeats what the receiver knows.
 */
export class Conversation {
  readonly #options: ConversationOptions
  readonly #facts = new Map<string, string>()
  #fetcher: Fetcher = 'consumer'
  #hasNewMetadata = false

  constructor(options: ConversationOptions) {
    this.#options = options
  }

  /** Null if the frame is not a Kafka request. */
  request(frame: Buffer): Message | null {
    const header = readHeader(frame)
    if (header === null) return null
    const isStateful = STATEFUL_REQUESTS.has(header.api.name)
    const changes = isStateful ? this.#noteRequest(this.#decode(header, false, frame)) : NO_CHANGES
    const { topicNames } = this.#options
    return new Message({ header, frame, request: null, changes, topicNames })
  }

  response(frame: Buffer, request: Message): Message {
    const { header } = request
    const fetcher = header.api.name === 'Fetch' ? this.#fetcher : null
    const isStateful = fetcher === 'follower' || STATEFUL_RESPONSES.has(header.api.name)
    const changes = isStateful ? this.#noteResponse(this.#decode(header, true, frame)) : NO_CHANGES
    const { topicNames, isFromVoter } = this.#options
    const response = new Message({ header, frame, request, changes, topicNames })
    if (fetcher === 'quorum' && isFromVoter) {
      this.#hasNewMetadata = response.summary.kind === 'coordinate'
    }
    return response
  }

  #decode(header: Header, isResponse: boolean, frame: Buffer): Decoded {
    const body = readBody(header, isResponse, frame)
    const { topicNames } = this.#options
    return { header, isResponse, body, sizeBytes: frame.length, topicNames }
  }

  #noteRequest(decoded: Decoded): readonly string[] {
    const { header, body } = decoded
    const { client } = this.#options
    if (body === null) return NO_CHANGES
    if (header.api.name === 'Fetch') return this.#noteFetch(body as RequestOf<'Fetch'>, decoded)
    if (header.api.name === 'OffsetCommit') {
      const { groupId, topics } = body as RequestOf<'OffsetCommit'>
      return userTopics(topics, decoded).flatMap(([name, { partitions }]) =>
        partitions.flatMap((p) =>
          this.#note(header, name, p.partitionIndex, `${groupId} ${p.committedOffset}`),
        ),
      )
    }
    if (header.api.name === 'ListOffsets') {
      // A monitor asks for the same offsets again and again.
      const { topics } = body as RequestOf<'ListOffsets'>
      return userTopics(topics, decoded).flatMap(([name, { partitions }]) =>
        partitions.flatMap((p) => this.#note(header, name, p.partitionIndex, String(p.timestamp))),
      )
    }
    if (header.api.name === 'Produce') {
      const { topicData, acks } = body as RequestOf<'Produce'>
      client?.noteProduce(namesOf(userTopics(topicData, decoded)), acks)
    } else {
      client?.noteFetch(namesOf(userTopics((body as RequestOf<'ShareFetch'>).topics, decoded)))
    }
    return NO_CHANGES
  }

  /** Within a fetch session, a request lists only the partitions that have changed (KIP-227). */
  #noteFetch(body: RequestOf<'Fetch'>, decoded: Decoded): readonly string[] {
    this.#fetcher = fetcherOf(body)
    if (this.#fetcher === 'quorum') return this.#hasNewMetadata ? ['offset'] : NO_CHANGES
    const topics = userTopics(body.topics, decoded)
    if (this.#fetcher === 'consumer') {
      this.#options.client?.noteFetch(namesOf(topics))
      return NO_CHANGES
    }
    return topics.flatMap(([name, { partitions }]) =>
      partitions.flatMap((p) =>
        this.#note(decoded.header, name, p.partition, `${p.currentLeaderEpoch} ${p.fetchOffset}`),
      ),
    )
  }

  #noteResponse(decoded: Decoded): readonly string[] {
    const { header, body } = decoded
    if (body === null) return NO_CHANGES
    if (header.api.name === 'Metadata') {
      const { topics } = body as ResponseOf<'Metadata'>
      return userTopics(topics, decoded).flatMap(([name, { partitions }]) =>
        partitions.flatMap((p) => this.#note(header, name, p.partitionIndex, String(p.leaderId))),
      )
    }
    if (header.api.name === 'BrokerHeartbeat') {
      return this.#note(
        header,
        'fenced',
        0,
        String((body as ResponseOf<'BrokerHeartbeat'>).isFenced),
      )
    }
    // A rejected request has changed nothing, so its retry is not a repetition.
    if (firstError(decoded) !== 0) this.#facts.clear()
    return NO_CHANGES
  }

  /** Returns the partition if the value is new. */
  #note({ api }: Header, topic: string, partition: number, value: string): readonly string[] {
    const id = topicPartitionKey(topic, partition)
    const key = `${api.key} ${id}`
    if (this.#facts.get(key) === value) return NO_CHANGES
    setBounded(this.#facts, key, value, MAX_FACTS)
    return [id]
  }
}

function namesOf(topics: readonly (readonly [string, unknown])[]): readonly string[] {
  return topics.map(([name]) => name)
}
