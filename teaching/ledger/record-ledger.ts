import { MAX_COUNTED_RECORDS, type RecordCounts } from '../../dashboard/model/index.ts'
import { DenseNumbers } from './dense-numbers.ts'

const UNACKNOWLEDGED = 0
/** Acknowledged with acks=0, and still on its way to a broker. */
const IN_TRANSIT = 1
const ACKNOWLEDGED = 2

/** The state of each record of a run, at seven bytes per record. IDs start at 1. */
export class RecordLedger {
  readonly #counts = { acknowledged: 0, lost: 0, duplicated: 0, failed: 0 }
  readonly #states = new DenseNumbers(Uint8Array)
  /** The copies in the leaders' logs, including the expired ones. */
  readonly #copies = new DenseNumbers(Uint16Array)
  /** The copies that retention or compaction has removed. */
  readonly #expired = new DenseNumbers(Uint16Array)
  /** Indexes into `#clients`. */
  readonly #senders = new DenseNumbers(Uint8Array)
  readonly #clients: string[] = []
  /** How often each record has become lost. */
  readonly #losses = new DenseNumbers(Uint8Array)
  readonly #limit: number
  #lastId = 0

  constructor(limit: number = MAX_COUNTED_RECORDS) {
    this.#limit = limit
  }

  get counts(): RecordCounts {
    return { ...this.#counts }
  }

  get lastId(): number {
    return this.#lastId
  }

  get isFull(): boolean {
    return this.#lastId >= this.#limit
  }

  /** Registers a record that the client is about to send, and returns its ID. */
  nextId(client: string): number {
    if (!this.#clients.includes(client)) this.#clients.push(client)

    this.#lastId += 1
    this.#senders.set(this.#lastId, this.#clients.indexOf(client))
    return this.#lastId
  }

  senderOf(id: number): string | undefined {
    return this.#clients[this.#senders.get(id)]
  }

  copiesOf(id: number): number {
    return this.#copies.get(id)
  }

  isLost(id: number): boolean {
    return this.#copies.get(id) === 0 && this.#states.get(id) === ACKNOWLEDGED
  }

  /** Distinguishes a record's current loss from an earlier one, after which the record reappeared. */
  lossesOf(id: number): number {
    return this.#losses.get(id)
  }

  /** A source connector may send a record again, which still counts as one acknowledged record. */
  acknowledge(id: number, isInTransit = false): void {
    if (this.#states.get(id) === UNACKNOWLEDGED) this.#counts.acknowledged += 1
    this.#change(id, () => this.#states.set(id, isInTransit ? IN_TRANSIT : ACKNOWLEDGED))
  }

  fail(): void {
    this.#counts.failed += 1
  }

  addCopy(id: number): void {
    this.#change(id, () => this.#copies.add(id, 1))
  }

  /** Call when a new leader does not have the copy. */
  dropCopy(id: number): void {
    this.#change(id, () => this.#copies.add(id, -1))
  }

  expireCopy(id: number): void {
    this.#expired.add(id, 1)
  }

  /** Call when a new leader has a copy that the previous one had expired. False if none has expired. */
  reviveCopy(id: number): boolean {
    if (this.#expired.get(id) === 0) return false
    this.#expired.add(id, -1)
    return true
  }

  #change(id: number, change: () => void): void {
    const wasLost = this.isLost(id)
    this.#count(id, -1)
    change()
    this.#count(id, 1)

    if (!wasLost && this.isLost(id)) this.#losses.add(id, 1)
  }

  #count(id: number, sign: number): void {
    const copies = this.#copies.get(id)
    if (copies > 1) this.#counts.duplicated += sign * (copies - 1)
    if (this.isLost(id)) this.#counts.lost += sign
  }
}
