import type { SharedRecordOperation } from './operation.ts'

/** The records that share groups have finished with: accepted, or at the delivery limit. */
export class SharedOffsets {
  readonly #offsets = new Map<string, Set<number>>()
  readonly #deliveryLimit: number

  constructor(deliveryLimit: number) {
    this.#deliveryLimit = deliveryLimit
  }

  note({ op, group, topic, partition, offset, deliveryCount = 0 }: SharedRecordOperation): void {
    if (op === 'share-delivered' && deliveryCount < this.#deliveryLimit) return
    const key = `${group} ${topic}-${partition}`
    const offsets = this.#offsets.get(key)
    if (offsets === undefined) this.#offsets.set(key, new Set([offset]))
    else offsets.add(offset)
  }

  /** `key` is a `topic-partition`. */
  has(group: string, key: string, offset: number): boolean {
    return this.#offsets.get(`${group} ${key}`)?.has(offset) === true
  }

  /** Returns the first offset below `end` that the group has not finished with, or null. */
  firstOpen(group: string, key: string, end: number): number | null {
    for (let offset = 0; offset < end; offset += 1) {
      if (!this.has(group, key, offset)) return offset
    }
    return null
  }
}
