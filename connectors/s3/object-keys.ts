import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { padOffset } from '../storage/storage-settings.ts'
import type { FileNames } from '../storage/store.ts'
import { UnreportedError } from '../storage/unreported-error.ts'
import type { S3Values } from './s3-settings.ts'

const MAX_KEY_BYTES = 1024
/** Room for the longest extension, such as `.headers.snappy.parquet`. */
const EXTENSION_BYTES = 24

/** The file name has the original topic, which makes the key unique. */
export function objectKeysOf({ topic, partition }: TopicPartition, values: S3Values): FileNames {
  const keyOf = (directory: string, startOffset: number): string => {
    const name = [topic, partition, padOffset(startOffset, values)].join(values['file.delim'])
    const parts = [values['topics.dir'], directory, name]
    return parts.filter((part) => part !== '').join(values['directory.delim'])
  }

  return {
    pathOf: (file) => keyOf(file.directory, file.startOffset),
    checkDirectory: (directory) => {
      const key = keyOf(directory, Number.MAX_SAFE_INTEGER)
      if (Buffer.byteLength(key) + EXTENSION_BYTES <= MAX_KEY_BYTES) return
      throw new UnreportedError(`The record's object key would exceed ${MAX_KEY_BYTES} bytes`)
    },
  }
}
