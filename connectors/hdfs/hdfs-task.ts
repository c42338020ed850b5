import type { SinkTask } from '../../connect/api/index.ts'
import { assert } from '../../src/base/assert.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { loadFormat } from '../storage/formats/load-format.ts'
import { StorageTask } from '../storage/storage-task.ts'
import type { PartitionStore, Store } from '../storage/store.ts'
import { UploadLimit } from '../storage/upload-limit.ts'
import type { FileSystem } from './file-system.ts'
import { parseHdfsUrl, type HdfsAddress } from './hdfs-address.ts'
import { createHdfsLayout } from './hdfs-layout.ts'
import { HdfsPartition } from './hdfs-partition.ts'
import { hdfsPathsOf } from './hdfs-paths.ts'
import { hdfsSettings, urlSettingOf, type HdfsValues } from './hdfs-settings.ts'
import { WebHdfs } from './webhdfs.ts'

export function createHdfsTask(
  connect = (address: HdfsAddress, signal: AbortSignal): FileSystem => new WebHdfs(address, signal),
): SinkTask {
  return new StorageTask(async (properties, context) => {
    const values = hdfsSettings.read(properties)
    const address = parseHdfsUrl(values[urlSettingOf(values)] ?? '')
    assert(address !== null, 'the URL has been validated')
    const store = new HdfsStore((signal) => connect(address, signal), values)
    return { layout: await createHdfsLayout(values, context, loadFormat), store }
  })
}

class HdfsStore implements Store {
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
