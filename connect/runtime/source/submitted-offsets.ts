import { present } from '../../../src/base/assert.ts'
import type { SourceMap } from '../../api/plugin-types.ts'
import { sourceKey, type SourceOffset } from '../../store/offset-records.ts'

/** Trimming between commits stops millions of records from burdening the garbage collector. */
const TRIM_INTERVAL = 1024

/** A sent record. `isAcked` is set when Kafka acknowledges it. */
export interface Submitted {
  readonly offset: SourceMap
  isAcked: boolean
}

interface Queue {
  readonly partition: SourceMap
  records: Submitted[]
  /** The offset of the last acknowledged record before `records`. */
  committable: SourceMap | null
}

/**
 * A task's sent records, in order, by source partition (Java's SubmittedRecords). The committable
 * offset is that of the last record before the first unacknowledged one.
 */
export class SubmittedOffsets {
  readonly #connector: string
  readonly #queues = new Map<string, Queue>()
  #lastPartition: SourceMap | null = null
  #lastQueue: Queue | null = null

  constructor(connector: string) {
    this.#connector = connector
  }

  add(partition: SourceMap, offset: SourceMap): Submitted {
    const queue = this.#queueOf(partition)
    const submitted = { offset, isAcked: false }
    queue.records.push(submitted)
    if (queue.records.length % TRIM_INTERVAL === 0) trimAcked(queue)
    return submitted
  }

  /** Removes and returns the committable offsets, at most one per source partition. */
  takeCommittable(): readonly SourceOffset[] {
    const taken: SourceOffset[] = []
    for (const [key, queue] of this.#queues) {
      trimAcked(queue)
      const { partition, committable: offset } = queue
      if (offset !== null) taken.push({ connector: this.#connector, partition, offset })
      queue.committable = null
      if (queue.records.length > 0) continue
      this.#queues.delete(key)
      if (this.#lastQueue === queue) this.#lastPartition = this.#lastQueue = null
    }
    return taken
  }

  #queueOf(partition: SourceMap): Queue {
    // Tasks usually reuse one partition object, so avoid serializing it for every record.
    if (partition === this.#lastPartition) return present(this.#lastQueue, 'the last queue')
    const key = sourceKey(this.#connector, partition)
    const queue = this.#queues.get(key) ?? { partition, records: [], committable: null }
    this.#queues.set(key, queue)
    this.#lastPartition = partition
    this.#lastQueue = queue
    return queue
  }
}

/** Drops the acknowledged prefix of a queue, keeping only its last offset. */
function trimAcked(queue: Queue): void {
  const open = queue.records.findIndex(({ isAcked }) => !isAcked)
  const acked = open === -1 ? queue.records.length : open
  const last = queue.records[acked - 1]
  if (last === undefined) return
  queue.committable = last.offset
  queue.records = queue.records.slice(acked)
}
