import { messageOf } from '../../src/base/errors.ts'
import { isRetriableError } from '../../src/client/index.ts'
import type { Clock } from '../../src/ports/clock.ts'
import {
  StatusStore,
  type InstanceId,
  type InstanceStatus,
  type UsedTopic,
} from './status-store.ts'
import {
  parseStatusRecord,
  statusKey,
  statusValue,
  topicKey,
  topicValue,
} from './status-records.ts'
import type {
  LogRecord,
  NewLogRecord,
  OpenTopicLog,
  TopicLog,
} from '../../src/client/topic-log/topic-log.ts'

const RETRY_MS = 300

export interface KafkaStatusStoreOptions {
  readonly openLog: OpenTopicLog
  readonly clock: Clock
  readonly onProblem: (message: string) => void
}

/**
 * Statuses become visible once read back from the topic (Java's KafkaStatusBackingStore). Writes
 * happen in the background, and are retried for as long as their generation is current.
 */
export class KafkaStatusStore extends StatusStore {
  readonly #options: KafkaStatusStoreOptions
  readonly #log: TopicLog
  /** The latest write number for each key. Superseded writes are not retried. */
  readonly #writes = new Map<string, number>()
  readonly #inFlight = new Set<Promise<void>>()
  #generation = -1
  #isStopped = false

  constructor(options: KafkaStatusStoreOptions) {
    super()
    this.#options = options
    this.#log = options.openLog((record) => this.#onRecord(record))
  }

  start(): Promise<void> {
    return this.#log.start()
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return this.#log.stop()
  }

  /** Resolves when all writes so far have succeeded or been abandoned. */
  async flush(): Promise<void> {
    await Promise.all(this.#inFlight)
  }

  override put(id: InstanceId, status: InstanceStatus): void {
    this.#generation = status.generation
    this.#send({ key: statusKey(id), value: statusValue(status) }, () => {
      return status.generation === this.#generation
    })
  }

  override putSafe(id: InstanceId, status: InstanceStatus): void {
    this.#generation = status.generation
    const isSafe = (): boolean => isSafeToWrite(this.get(id), status)
    if (!isSafe()) return
    this.#send({ key: statusKey(id), value: statusValue(status) }, () => {
      return status.generation === this.#generation && isSafe()
    })
  }

  override remove(id: InstanceId): void {
    this.#send({ key: statusKey(id), value: null }, () => true)
  }

  override putTopic(used: UsedTopic): void {
    this.#send({ key: topicKey(used.connector, used.topic), value: topicValue(used) }, () => true)
  }

  override removeTopic(connector: string, topic: string): void {
    this.#send({ key: topicKey(connector, topic), value: null }, () => true)
  }

  #send(record: NewLogRecord & { readonly key: string }, isDue: () => boolean): void {
    const number = (this.#writes.get(record.key) ?? 0) + 1
    this.#writes.set(record.key, number)
    const sent = this.#sendUntilDone(record, () => {
      return this.#writes.get(record.key) === number && isDue()
    })
    this.#inFlight.add(sent)
    void sent.then(() => this.#inFlight.delete(sent))
  }

  async #sendUntilDone(record: NewLogRecord, isDue: () => boolean): Promise<void> {
    for (;;) {
      try {
        await this.#log.send([record])
        return
      } catch (error) {
        if (this.#isStopped) return
        const isRetriable = error instanceof Error && isRetriableError(error)
        if (!isRetriable)
          this.#options.onProblem(`Failed to write status update: ${messageOf(error)}`)
        if (!isRetriable || !isDue()) return
      }
      await new Promise<void>((resolve) => {
        this.#options.clock.after(RETRY_MS, 'connect.status.retry', resolve)
      })
      if (this.#isStopped || !isDue()) return
    }
  }

  #onRecord({ key, value }: LogRecord): void {
    const entry = parseStatusRecord(key?.toString() ?? '', value)
    if (entry === null) {
      this.#options.onProblem(`Ignoring invalid status record ${key?.toString()}`)
    } else if (entry.kind === 'status') {
      if (!isStale(this.get(entry.id), entry)) this.set(entry.id, entry.status)
    } else if (entry.used === null) super.removeTopic(entry.connector, entry.topic)
    else super.putTopic(entry.used)
  }
}

/** Returns false if another worker has written a status in a later generation. */
function isSafeToWrite(known: InstanceStatus | null, status: InstanceStatus): boolean {
  return (
    known === null || known.workerId === status.workerId || known.generation <= status.generation
  )
}

/**
 * During a rebalance, the old owner's UNASSIGNED can arrive after the new owner's RUNNING. Java
 * handles this only for tasks, and shows a running connector as UNASSIGNED until it is restarted.
 */
function isStale(
  known: InstanceStatus | null,
  { id, status }: { readonly id: InstanceId; readonly status: InstanceStatus | null },
): boolean {
  return (
    status?.state === 'UNASSIGNED' &&
    known?.state === 'RUNNING' &&
    known.generation >= status.generation &&
    (id.task !== null || known.workerId !== status.workerId)
  )
}
