import { present } from '../../../src/base/assert.ts'
import { hasErrorCode } from '../../../src/base/errors.ts'
import type { AssignedPartition } from '../../../src/client/consumer/subscription-state.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'
import type { OpenStore } from '../api/store-builder.ts'
import { RecordError } from '../api/errors.ts'
import type { ConsumerRecord } from '../../../src/client/consumer/consumer-record.ts'
import type { ActiveTask } from './active-task.ts'
import type { InstanceContext } from './instance-context.ts'
import type { StoreLog } from './local-state.ts'
import { PartitionReader } from './partition-reader.ts'
import { TasksInvalidError } from './recovery.ts'

const RECORDS_PER_TURN = 1000

interface Restoration {
  readonly task: ActiveTask
  readonly log: StoreLog
  readonly partition: AssignedPartition
  readonly startOffset: number
  records: number
}

/**
 * Applies changelogs to stores. It reads committed records up to the high watermark, so it waits
 * for the previous owner's open transaction to end.
 */
export class StateRestorer {
  readonly #context: InstanceContext
  #restorations: Restoration[] = []
  /** Exists only while there is something to restore. */
  #reader: PartitionReader | null = null

  constructor(context: InstanceContext) {
    this.#context = context
  }

  add(task: ActiveTask): void {
    for (const log of task.changelogs) {
      const progress = { task, log, startOffset: log.offset, records: 0 }
      if (log.offset >= log.endOffset) {
        this.#report(progress)
        continue
      }
      this.#reader ??= new PartitionReader(this.#context, 'restore.consumer.', (lost, offset) => {
        const message = `Offset ${offset} of ${lost.topic}-${lost.partition} was deleted during restoration`
        this.#context.fail(new TasksInvalidError(message))
      })
      this.#restorations.push({ ...progress, partition: this.#reader.add(log, log.offset) })
    }
  }

  remove(task: ActiveTask): void {
    for (const each of this.#restorations) if (each.task === task) this.#finish(each)
  }

  isRestoring(task: ActiveTask): boolean {
    return this.#restorations.some((each) => each.task === task)
  }

  /** What restoration is waiting for, or null if it is complete. */
  describe(): string | null {
    const [first] = this.#restorations
    if (first === undefined) return null
    const { topic, partition, offset, endOffset } = first.log
    const isBlocked = this.#reader?.lag(first.partition) === 0
    const what = isBlocked ? 'an open transaction to end in' : 'the restoration of'
    return `${what} ${topic}-${partition}, at offset ${offset} of ${endOffset}`
  }

  /** Restores until the monotonic time `deadlineMs`. Returns whether it has more to do. */
  restore(deadlineMs: number): boolean {
    let hasMore = false
    for (const restoration of this.#restorations) {
      do hasMore = this.#restoreSome(restoration)
      while (hasMore && monotonicMs() < deadlineMs)
      if (hasMore) break
    }
    this.#reader?.fetch()
    return hasMore
  }

  #restoreSome(restoration: Restoration): boolean {
    const { task, log, partition } = restoration
    if (this.#reader === null || !this.#context.isAlive) return false
    const records = this.#reader.take(partition, RECORDS_PER_TURN)
    const position = present(partition.position, 'the position of a changelog')
    if (position === log.offset) {
      if (partition.highWatermark !== position) return false
      throw new TasksInvalidError(`${log.topic}-${log.partition} was truncated during restoration`)
    }
    const { name } = log.store.builder
    restoreRecords(name, present(task.task.stores.get(name), `store ${name}`), records)
    log.offset = position
    task.state.onChange()
    restoration.records += records.length
    this.#context.reporter.metrics.restoredRecords += records.length
    if (position < log.endOffset) return true
    this.#finish(restoration)
    this.#report(restoration)
    return false
  }

  #finish(restoration: Restoration): void {
    this.#reader?.remove(restoration.partition)
    this.#restorations = this.#restorations.filter((each) => each !== restoration)
    if (this.#restorations.length > 0) return
    this.#reader?.close()
    this.#reader = null
  }

  #report({ task, log, startOffset, records }: Omit<Restoration, 'partition'>): void {
    const { topic, partition, store, endOffset } = log
    const where = { taskId: task.spec.id, storeName: store.builder.name, topic, partition }
    this.#context.reporter.notify('restored', { ...where, startOffset, endOffset, records })
  }
}

function restoreRecords(
  name: string,
  store: OpenStore<unknown>,
  records: readonly ConsumerRecord[],
): void {
  for (const record of records) {
    try {
      store.restore(record)
    } catch (cause) {
      if (hasErrorCode(cause, 'MEMORY_LIMIT')) throw cause
      throw new RecordError('DESERIALIZATION', `restore store "${name}"`, record, cause)
    }
  }
}
