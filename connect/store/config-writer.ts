import { messageOf } from '../../src/base/errors.ts'
import { Producer, type ClientPorts, type Properties } from '../../src/client/index.ts'
import { ConnectError } from '../api/errors.ts'
import type { ConfigRecord } from './config-records.ts'

const CLOSE_MS = 0

/** Writes the config records that only the leader may write. */
export interface LeaderWriter {
  /** Fences previous leaders. */
  claim(): Promise<void>
  /** If false, writes fail until the next `claim`. */
  readonly isClaimed: boolean
  /** Writes the records atomically. */
  write(records: readonly ConfigRecord[]): Promise<void>
  close(): Promise<void>
}

/** This writer may have been fenced. Call `claim` again if this worker is still the leader. */
export class LostClaimError extends ConnectError {}

/**
 * Writes in transactions, under a transactional ID that all leaders of the group share, so that a
 * new leader fences the previous one (KIP-618). Used unless `exactly.once.source.support` is
 * `disabled`.
 */
export class FencingWriter implements LeaderWriter {
  readonly #topic: string
  readonly #properties: Properties
  readonly #ports: ClientPorts
  #producer: Producer | null = null
  #last: Promise<void> = Promise.resolve()

  constructor(topic: string, properties: Properties, ports: ClientPorts) {
    this.#topic = topic
    this.#properties = properties
    this.#ports = ports
  }

  get isClaimed(): boolean {
    return this.#producer !== null
  }

  async claim(): Promise<void> {
    if (this.#producer !== null) return
    const producer = new Producer(this.#properties, this.#ports)
    try {
      await producer.initTransactions()
    } catch (error) {
      await producer.close({ timeoutMs: CLOSE_MS })
      throw new ConnectError('Failed to create and initialize fencable producer for config topic', {
        cause: error,
      })
    }
    this.#producer = producer
  }

  write(records: readonly ConfigRecord[]): Promise<void> {
    const written = this.#last.then(() => this.#write(records))
    this.#last = written.catch(() => undefined)
    return written
  }

  async #write(records: readonly ConfigRecord[]): Promise<void> {
    const producer = this.#producer
    if (producer === null) {
      throw new LostClaimError(
        'Cannot produce to config topic without claiming write privileges first',
      )
    }
    try {
      producer.beginTransaction()
      const sent = records.map((record) => producer.send({ topic: this.#topic, ...record }))
      await Promise.all(sent)
      await producer.commitTransaction()
    } catch (error) {
      await this.close()
      throw new LostClaimError(
        `Failed to perform fencable send to config topic: ${messageOf(error)}`,
        {
          cause: error,
        },
      )
    }
  }

  async close(): Promise<void> {
    const producer = this.#producer
    this.#producer = null
    await producer?.close({ timeoutMs: CLOSE_MS })
  }
}
