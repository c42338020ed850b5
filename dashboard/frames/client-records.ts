import { cellText } from '../../src/base/cell-text.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Frame } from '../model/frame.ts'
import { hasExited } from '../model/process-state.ts'
import type { ClientRecords, ClientState, RecordCell } from '../../failures/history/traffic.ts'

const MAX_SHOWN = 12

interface Content {
  readonly key?: Buffer | string | null
  readonly value: Buffer | string | null
}

export type ReceivedRecord = TopicPartition & Content & { readonly offset: number }

/** The key and the value, shortened like those in a log's tail. */
export function textOf({ key = null, value }: Content): Pick<RecordCell, 'key' | 'value'> {
  return { key: shorten(key), value: shorten(value) }
}

/** The sends of a producer that have no result yet. The producer's buffer bounds them. */
export class WaitingRecords {
  readonly #cells = new Set<RecordCell>()

  get state(): ClientRecords {
    const records: RecordCell[] = []
    for (const cell of this.#cells) if (records.push(cell) === MAX_SHOWN) break

    return { records, count: this.#cells.size }
  }

  /** Returns the function to call when the send has succeeded or failed. */
  add(record: Content): () => void {
    const cell = { offset: -1, ...textOf(record) }
    this.#cells.add(cell)
    return () => void this.#cells.delete(cell)
  }

  clear(): void {
    this.#cells.clear()
  }
}

/** The latest records that a consumer's polls have returned. */
export class ReceivedRecords {
  state: ClientRecords = { records: [], count: 0 }

  add(polled: readonly ReceivedRecord[]): void {
    if (polled.length === 0) return

    const cells = polled.slice(-MAX_SHOWN).map((record) => ({
      partition: topicPartitionKey(record.topic, record.partition),
      offset: record.offset,
      ...textOf(record),
    }))
    const { records, count } = this.state
    this.state = { records: [...records, ...cells].slice(-MAX_SHOWN), count: count + polled.length }
  }
}

/**
 * Adds the client state that requests do not reveal: idle clients, buffered records, and how each
 * client's process has ended.
 */
export function withClients(frame: Frame, own: readonly ClientState[]): Frame {
  const completed = own.map((client): ClientState => {
    const seen = frame.clients.find(({ id }) => id === client.id)
    const produces = client.produces.length > 0 ? client.produces : (seen?.produces ?? [])
    const consumes = client.consumes.length > 0 ? client.consumes : (seen?.consumes ?? [])
    const process = client.process === 'running' ? (seen?.process ?? 'running') : client.process
    const state = { ...seen, ...client, process, produces, consumes }

    // A producer's buffer does not outlive its process.
    const hasLostBuffer = state.waiting !== undefined && hasExited(process)
    return hasLostBuffer ? { ...state, waiting: { records: [], count: 0 } } : state
  })

  const others = frame.clients.filter(({ id }) => !own.some((client) => client.id === id))
  return { ...frame, clients: [...completed, ...others] }
}

function shorten(bytes: Buffer | string | null): string | null {
  return cellText(typeof bytes === 'string' ? Buffer.from(bytes) : bytes)
}
