import { ConnectError, DataError } from '../../connect/api/index.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { checkDirectorySetting, padOffset } from '../storage/storage-settings.ts'
import type { FileNames } from '../storage/store.ts'
import type { HdfsValues } from './hdfs-settings.ts'

/** The default of `dfs.namenode.fs-limits.max-component-length`. */
const MAX_NAME_BYTES = 255
/** HDFS allows 8,000 characters, and a rename has two percent-encoded paths in its URL. */
const MAX_DIRECTORY_BYTES = 1024

export interface HdfsPaths {
  readonly topicsDirectory: string
  readonly logsDirectory: string
  /** Relative to `topicsDirectory`. */
  readonly names: FileNames
}

/** Throws `ConnectError` if the settings give no valid directory for the topic. */
export function hdfsPathsOf({ topic, partition }: TopicPartition, values: HdfsValues): HdfsPaths {
  return {
    topicsDirectory: expand(values, 'topics.dir', topic),
    logsDirectory: expand(values, 'logs.dir', topic),
    names: {
      checkDirectory,
      pathOf: ({ directory, startOffset, endOffset }) => {
        const offsets = [startOffset, endOffset].map((offset) => padOffset(offset, values))
        return `${directory}/${[topic, partition, ...offsets].join('+')}`
      },
    },
  }
}

function checkDirectory(directory: string): void {
  const isValid = (name: string): boolean =>
    Buffer.byteLength(name) <= MAX_NAME_BYTES && !name.includes(':')
  if (Buffer.byteLength(directory) <= MAX_DIRECTORY_BYTES && directory.split('/').every(isValid)) {
    return
  }
  throw new DataError(
    `The record's directory is not valid in HDFS: it must have no ":", at most ${MAX_NAME_BYTES} bytes per name and ${MAX_DIRECTORY_BYTES} in total`,
  )
}

function expand(values: HdfsValues, name: 'topics.dir' | 'logs.dir', topic: string): string {
  const regex = values['topic.capture.groups.regex']
  if (regex !== null && !new JavaPattern(regex).test(topic)) {
    throw new ConnectError(`Topic ${topic} does not match topic.capture.groups.regex`)
  }
  const directory = values[name].replaceAll(/\$\{(\w+)\}/g, (_, key: string) =>
    key === 'topic' ? topic : new JavaPattern(`\\A(?:${regex})\\z`).replaceFirst(topic, `$${key}`),
  )
  if (checkDirectorySetting(directory) === null) return directory
  throw new ConnectError(`For topic ${topic}, ${name} is the invalid path "${directory}"`)
}
