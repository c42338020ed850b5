import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { PartitionStore, Store } from '../storage/store.ts'
import { UploadLimit } from '../storage/upload-limit.ts'
import type { FileSystem } from './file-system.ts'
import { HdfsPartition } from './hdfs-partition.ts'
import { hdfsPathsOf } from './hdfs-paths.ts'
import type { HdfsValues } from './hdfs-settings.ts'

export class HdfsStore implements Store {
  readonly #connect: (signal: AbortSignal) => FileSystem
  readonly #values: HdfsValues
  readonly #limit = new UploadLimit()

  constructor(connect: (signal: AbortSignal) => FileSystem, values: HdfsValues) {
    this.#connect = connect
    this.#values = values
  }

  check(signal: AbortSignal): Promise<void> {
    return this.#connect(signal).check()
  }

  openPartition(partition: TopicPartition, signal: AbortSignal): PartitionStore {
    return new HdfsPartition({
      ...partition,
      fileSystem: this.#connect(signal),
      ...hdfsPathsOf(partition, this.#values),
      limit: this.#limit,
    })
  }

  /** Aborting a partition's signal closes its connections. */
  close(): void {}
}
