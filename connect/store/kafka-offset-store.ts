import type { SourceMap } from '../api/plugin-types.ts'
import { jsonText } from '../../src/base/exact-json.ts'
import type { OffsetStore } from './offset-store.ts'
import {
  offsetRecord,
  readOffsetRecord,
  type OffsetRecord,
  type SourceOffset,
} from './offset-records.ts'
import type { LogRecord, OpenTopicLog, TopicLog } from '../../src/client/topic-log/topic-log.ts'

interface StoredOffset {
  readonly offset: SourceOffset
  /** The key's original bytes. Java treats a different field order as a different key. */
  readonly key: Buffer
}

/** Stores source offsets in a shared, compacted topic (Java's KafkaOffsetBackingStore). */
export class KafkaOffsetStore implements OffsetStore {
  readonly #log: TopicLog
  readonly #afterClose: () => Promise<void>
  readonly #known = new Map<string, StoredOffset>()

  /** `afterClose` releases resources that belong only to this store. */
  constructor(openLog: OpenTopicLog, afterClose: () => Promise<void> = () => Promise.resolve()) {
    this.#log = openLog((record) => this.#onRecord(record))
    this.#afterClose = afterClose
  }

  open(): Promise<void> {
    return this.#log.start()
  }

  async close(): Promise<void> {
    await this.#log.stop()
    await this.#afterClose()
  }

  refresh(): Promise<void> {
    return this.#log.readToEnd()
  }

  read(connector: string, partition: SourceMap): SourceMap | null {
    return this.#known.get(partitionIdentity(connector, partition))?.offset.offset ?? null
  }

  partitions(connector: string): readonly SourceMap[] {
    const all = [...this.#known.values()].map(({ offset }) => offset)
    return all.filter((each) => each.connector === connector).map(({ partition }) => partition)
  }

  write(offsets: readonly SourceOffset[]): Promise<void> {
    return this.#log.send(this.records(offsets))
  }

  records(offsets: readonly SourceOffset[]): readonly OffsetRecord[] {
    return offsets.map((offset) => {
      const known = this.#known.get(partitionIdentity(offset.connector, offset.partition))
      const record = offsetRecord(offset)
      return known === undefined ? record : { ...record, key: known.key }
    })
  }

  #onRecord({ key, value }: LogRecord): void {
    const offset = readOffsetRecord(key, value)
    if (offset === null || key === null) return
    const identity = partitionIdentity(offset.connector, offset.partition)
    if (offset.offset === null) this.#known.delete(identity)
    else this.#known.set(identity, { offset, key })
  }
}

/** Returns a key that does not depend on the order of the partition's fields. */
function partitionIdentity(connector: string, partition: SourceMap): string {
  const fields = Object.entries(partition).sort(([a], [b]) => (a < b ? -1 : 1))
  return jsonText([connector, fields])
}
