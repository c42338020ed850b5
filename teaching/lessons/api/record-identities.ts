import type { Identify } from '../../ledger/log-reader.ts'
import type { RecordLedger } from '../../ledger/record-ledger.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { ConsumerRecord, ProducerRecord, RecordMetadata } from '../../../src/client/index.ts'

const LOG_APPEND_TIME = 1

export interface LessonSend {
  readonly id: number
  readonly content: string
  readonly timestampMs: number
  /** The number of offsets at which the record has been seen, including truncated ones. */
  places: number
  isAcknowledged: boolean
}

type Place = Pick<RecordMetadata, 'partition' | 'offset' | 'timestampMs'>

/**
 * Matches the records in the logs to a lesson's sends by content and timestamp, because an ID
 * header would change the lesson's records. Sends that agree in both are interchangeable: each
 * copy goes to one of them that lacks a copy, so only a surplus counts as a duplicate.
 */
export class RecordIdentities {
  /** The connector that writes each topic whose records all differ. */
  readonly connectors: Map<string, string> = new Map()
  readonly #ledger: RecordLedger
  readonly #byContent = new Map<string, LessonSend[]>()
  readonly #byPlace = new Map<string, { readonly send: LessonSend; readonly topicId: string }>()

  constructor(ledger: RecordLedger) {
    this.#ledger = ledger
  }

  /** Null once the ledger is full. */
  add(client: string, record: ProducerRecord, timestampMs: number): LessonSend | null {
    if (this.#ledger.isFull) return null

    const content = contentOf(record.topic, record)
    const send = {
      id: this.#ledger.nextId(client),
      content,
      timestampMs,
      places: 0,
      isAcknowledged: false,
    }
    getOrInsert(this.#byContent, content, () => []).push(send)
    return send
  }

  readonly identifyCopy: Identify = ({ topic, topicId, partition }, record, batch) => {
    const content = contentOf(topic, record)
    const place = keyOf(content, { ...record, partition })
    const known = this.#byPlace.get(place)
    if (known?.topicId === topicId) return known.send.id

    // A task legitimately rewrites the records of an aborted transaction.
    const connector = batch.isTransactional ? undefined : this.connectors.get(topic)
    if (connector !== undefined && !this.#byContent.has(content)) {
      this.add(connector, { topic, key: record.key, value: record.value }, record.timestampMs)
    }

    // A restarted task gives the same record a new timestamp.
    const isRestamped = connector !== undefined || batch.timestampType === LOG_APPEND_TIME
    const timestampMs = isRestamped ? null : record.timestampMs
    const send = this.#chooseOwner(this.#sendsOf(content, timestampMs))
    if (send === undefined) return null

    this.#byPlace.set(place, { send, topicId })
    send.places += 1
    return send.id
  }

  /** Returns the ID that the response acknowledges. The logs must have been inspected. */
  acknowledge(sent: LessonSend, place: Place): number {
    const { content, timestampMs } = sent
    const candidates = [
      this.#byPlace.get(keyOf(content, place))?.send,
      ...this.#sendsOf(content, timestampMs),
    ]

    const send = candidates.find((each) => each?.isAcknowledged === false) ?? sent
    send.isAcknowledged = true
    return send.id
  }

  /** Null for a record that none of the lesson's producers has sent. */
  identifyPolled(record: ConsumerRecord): number | null {
    return this.#byPlace.get(keyOf(contentOf(record.topic, record), record))?.send.id ?? null
  }

  #sendsOf(content: string, timestampMs: number | null): readonly LessonSend[] {
    const sends = this.#byContent.get(content) ?? []
    return timestampMs === null ? sends : sends.filter((each) => each.timestampMs === timestampMs)
  }

  #chooseOwner(sends: readonly LessonSend[]): LessonSend | undefined {
    const unplaced = sends.find(({ places }) => places === 0)
    if (unplaced !== undefined) return unplaced

    // A retry follows the order of the first attempt.
    const retried = sends.toSorted(
      (a, b) => Number(a.isAcknowledged) - Number(b.isAcknowledged) || a.places - b.places,
    )
    const missing = retried.find(({ id }) => this.#ledger.copiesOf(id) === 0)

    // Once the ledger is full, a surplus copy may belong to a send that it does not have.
    return missing ?? (this.#ledger.isFull ? undefined : retried[0])
  }
}

function contentOf(topic: string, record: Pick<ProducerRecord, 'key' | 'value'>): string {
  return `${topic} ${encode(record.key)} ${encode(record.value)}`
}

function encode(bytes: Buffer | string | null = null): string {
  return bytes === null ? '-' : Buffer.from(bytes).toString('base64')
}

function keyOf(content: string, { partition, offset, timestampMs }: Place): string {
  return `${partition} ${offset} ${timestampMs} ${content}`
}
