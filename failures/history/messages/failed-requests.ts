import { setBounded } from '../../../src/base/bounded-map.ts'
import type { RecordCell } from '../traffic.ts'
import type { ObservedMessage } from './message.ts'
import type { Contact, RequestFailure } from './request-failure.ts'

/** Shorter failures are routine, for example while the leadership moves. */
const MIN_DURATION_MS = 2000
const MIN_ATTEMPTS = 3
/** After this long without another attempt, the client may have given up. */
const MAX_GAP_MS = 3000
const MAX_ITEMS = 4096

type Operation = 'produce' | 'consume'

interface Rejection extends Contact {
  readonly api: string
  readonly error: string
}

/** The attempts to produce to a partition, or to consume from it, since the last success. */
interface Streak {
  readonly partition: string
  readonly sinceMs: number
  lastMs: number
  attempts: number
  hasFailedLastClient: boolean
  rejection?: Rejection
  /** The first Produce request to the partition's broker since the last response. */
  unanswered?: Contact & { readonly record?: RecordCell }
  /** Whether the latest Produce request still waits on an open connection. */
  isPending?: () => boolean
}

/** Finds the partitions whose clients' requests keep failing, whatever the cause. */
export class FailedRequests {
  /** Both maps are by operation and partition. */
  readonly #streaks = new Map<string, Streak>()
  readonly #lastClients = new Map<string, string>()

  onRequest(message: ObservedMessage, contact: Contact, isPending?: () => boolean): void {
    if (message.header.api.name !== 'Produce') return

    const { partitions, acks } = message.summary
    for (const { id, records } of partitions) {
      if (acks === 0) {
        this.#succeed('produce', id, contact)
        continue
      }

      const streak = this.#extend('produce', id, contact)
      streak.attempts += 1
      streak.isPending = isPending
      if (streak.unanswered?.broker !== contact.broker) {
        streak.unanswered = { ...contact, record: records[0] }
      }
    }
  }

  onResponse(message: ObservedMessage, contact: Contact): void {
    const api = message.header.api.name
    if (api === 'Metadata') return this.#noteMetadata(message, contact)
    if (api !== 'Produce' && api !== 'Fetch') return

    const operation = api === 'Produce' ? 'produce' : 'consume'
    for (const { id, error } of message.summary.partitions) {
      if (error === undefined) this.#succeed(operation, id, contact)
      else this.#reject(operation, id, { ...contact, api, error })
    }

    // A successful Fetch response may omit the partitions without new records (KIP-227).
    if (api === 'Fetch' && message.summary.error === undefined) this.#endOtherStreaks(api, contact)
  }

  /** Listing changes no later result, so every replay shows the same failures. */
  list(nowMs: number): readonly RequestFailure[] {
    return [...this.#streaks].flatMap(([key, streak]) => {
      // The callback keeps its request in memory.
      if (streak.isPending?.() === false) streak.isPending = undefined

      const failure = failureOf(streak, nowMs)
      if (failure === undefined) return []

      const unaffectedClient = streak.hasFailedLastClient ? undefined : this.#lastClients.get(key)
      return { ...failure, partition: streak.partition, unaffectedClient }
    })
  }

  /** A producer sends no Produce request while its metadata has no leader. */
  #noteMetadata({ summary }: ObservedMessage, contact: Contact): void {
    for (const id of summary.leaderless ?? []) {
      if (this.#lastClients.get(keyOf('produce', id)) !== contact.client) continue
      this.#reject('produce', id, { ...contact, api: 'Metadata', error: 'LEADER_NOT_AVAILABLE' })
    }
    this.#endOtherStreaks('Metadata', contact)
  }

  /** Ends the client's streaks of this API that its latest response has not extended. */
  #endOtherStreaks(api: string, { client, atMs }: Contact): void {
    for (const [key, { rejection }] of this.#streaks) {
      if (rejection?.api !== api || rejection.client !== client) continue
      if (rejection.atMs < atMs) this.#streaks.delete(key)
    }
  }

  #succeed(operation: Operation, partition: string, { client }: Contact): void {
    const key = keyOf(operation, partition)
    this.#streaks.delete(key)
    setBounded(this.#lastClients, key, client, MAX_ITEMS)
  }

  #reject(operation: Operation, partition: string, rejection: Rejection): void {
    const streak = this.#extend(operation, partition, rejection)
    streak.rejection = rejection
    streak.unanswered = undefined
    // `onRequest` has already counted a Produce request.
    if (rejection.api !== 'Produce') streak.attempts += 1
  }

  #extend(operation: Operation, partition: string, { client, atMs }: Contact): Streak {
    const key = keyOf(operation, partition)
    let streak = this.#streaks.get(key)
    if (
      streak === undefined ||
      (atMs - streak.lastMs > MAX_GAP_MS && streak.isPending?.() !== true)
    ) {
      streak = {
        partition,
        sinceMs: atMs,
        lastMs: atMs,
        attempts: 0,
        hasFailedLastClient: false,
      }
    }

    streak.lastMs = atMs
    streak.hasFailedLastClient ||= this.#lastClients.get(key) === client
    return setBounded(this.#streaks, key, streak, MAX_ITEMS)
  }
}

function failureOf(streak: Streak, nowMs: number): Omit<RequestFailure, 'partition'> | undefined {
  const { sinceMs, lastMs, attempts, rejection, unanswered, isPending } = streak
  const isRepeating =
    attempts >= MIN_ATTEMPTS && lastMs - sinceMs >= MIN_DURATION_MS && nowMs - lastMs <= MAX_GAP_MS

  if (unanswered === undefined || nowMs - unanswered.atMs < MIN_DURATION_MS) {
    return isRepeating ? rejection : undefined
  }

  const { record, ...contact } = unanswered
  const failure = { ...contact, api: 'Produce' }
  return isRepeating || isPending?.() === true ? failure : record && { ...failure, record }
}

function keyOf(operation: Operation, partition: string): string {
  return `${operation} ${partition}`
}
