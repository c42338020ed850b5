import { ConnectError } from '../../api/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { checkDirectorySetting } from '../storage/storage-settings.ts'
import type { PartitionStore, Store } from '../storage/store.ts'
import { UploadLimit } from '../storage/upload-limit.ts'
import type { FileSystem } from './file-system.ts'
import { HdfsPartition } from './hdfs-partition.ts'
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
      topicsDirectory: this.#expand('topics.dir', partition.topic),
      logsDirectory: this.#expand('logs.dir', partition.topic),
      values: this.#values,
      limit: this.#limit,
    })
  }

  /** Aborting a partition's signal closes its connections. */
  close(): void {}

  #expand(name: 'topics.dir' | 'logs.dir', topic: string): string {
    const regex = this.#values['topic.capture.groups.regex']
    if (regex !== null && !new JavaPattern(regex).test(topic)) {
      throw new ConnectError(`Topic ${topic} does not match topic.capture.groups.regex`)
    }
    const directory = this.#values[name].replaceAll(/\$\{(\w+)\}/g, (_, key: string) =>
      key === 'topic'
        ? topic
        : new JavaPattern(`\\A(?:${regex})\\z`).replaceFirst(topic, `$${key}`),
    )
    if (checkDirectorySetting(directory) === null) return directory
    throw new ConnectError(`For topic ${topic}, ${name} is the invalid path "${directory}"`)
  }
}
