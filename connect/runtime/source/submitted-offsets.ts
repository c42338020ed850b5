import { present } from '../../../src/base/assert.ts'
import type { SourceMap } from '../../api/plugin-types.ts'
import { sourceKey, type SourceOffset } from '../../store/offset-records.ts'

/**
 * So often the acknowledged front of a queue is dropped. Until the next commit there may be millions of records, and all that lives so long
 * costs the garbage collector time too.
 */
const FOLD_EVERY = 1024

/** One record that was sent; `isAcked` is set once Kafka has it. */
export interface Submitted {
  readonly offset: SourceMap
  isAcked: boolean
}

interface Queue {
  readonly partition: SourceMap
  records: Submitted[]
  /** That may be committed: of the last record before `records`. */
  committable: SourceMap | null
}

/**
 * The records of a task that were sent, in order, by part of the source. The offset that may be committed is that
 * of the last record before the first one that Kafka has not acknowledged (Java's SubmittedRecords).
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
    if (queue.records.length % FOLD_EVERY === 0) fold(queue)
    return submitted
  }

  /** Takes what may be committed now, one offset a part at most. */
  takeCommittable(): readonly SourceOffset[] {
    const taken: SourceOffset[] = []
    for (const [key, queue] of this.#queues) {
      fold(queue)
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
    // Tasks mostly give the same object again and again; its text need not be made each time.
    if (partition === this.#lastPartition) return present(this.#lastQueue, 'the last queue')
    const key = sourceKey(this.#connector, partition)
    const queue = this.#queues.get(key) ?? { partition, records: [], committable: null }
    this.#queues.set(key, queue)
    this.#lastPartition = partition
    this.#lastQueue = queue
    return queue
  }
}

/** Keeps of the acknowledged front only its last offset. */
function fold(queue: Queue): void {
  const open = queue.records.findIndex(({ isAcked }) => !isAcked)
  const acked = open === -1 ? queue.records.length : open
  const last = queue.records[acked - 1]
  if (last === undefined) return
  queue.committable = last.offset
  queue.records = queue.records.slice(acked)
}
