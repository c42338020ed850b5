// A comparison holds all inputs and outputs, so an application that writes without end must end the run.
import type { Cluster, ReadRecord } from '../../../fixture/index.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import { budget, tooLarge } from '../../../src/real/memory-budget.ts'
import { decodeItem, type Item } from '../record-id.ts'

const ITEM_BYTES = 1024
const HEADER_BYTES = 32

/** Counts the memory of the records of one comparison. */
export class HeldRecords {
  readonly #signal: AbortSignal | undefined
  #bytes = 0

  /** `signal` ends the reads in progress, which would keep the process alive. */
  constructor(signal?: AbortSignal) {
    this.#signal = signal
  }

  /** Throws `KafketteError` APPLICATION above the limit. */
  add(item: Item): Item {
    this.#bytes += ITEM_BYTES + (item.keyBytes?.length ?? 0) + (item.bytes?.length ?? 0)
    for (const value of Object.values(item.headers))
      this.#bytes += HEADER_BYTES + (value?.length ?? 0)
    if (this.#bytes <= budget.limitBytes) return item
    const subject = `comparing the records of ${item.topic}`
    const remedy = 'check that the application does not write in a loop, use less input'
    throw new KafketteError('APPLICATION', tooLarge({ subject, remedy }).message)
  }

  /** Like `cluster.read`, but keeps the bytes of a record without their text. */
  async read(
    cluster: Cluster,
    topic: string,
    timeoutMs?: number,
    isolation?: 'read_uncommitted',
  ): Promise<readonly Item[]> {
    const items: Item[] = []
    const accept = (record: ReadRecord): boolean => {
      items.push(this.add(decodeItem(record)))
      return false
    }
    await cluster.readWith(topic, { timeoutMs, isolation }, { accept, signal: this.#signal })
    return items.sort((a, b) => a.partition - b.partition || a.offset - b.offset)
  }
}
