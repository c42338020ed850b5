import { followsJava, type PluginContext } from '../../connect/api/index.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { extractorKind, partitionerKind } from '../storage/partitioners/partitioner-settings.ts'
import type { FinishedBatch, FinishedFile, Overlap } from '../storage/store.ts'
import type { FileNames, PartitionStore, Store } from '../storage/store.ts'
import { UploadLimit } from '../storage/upload-limit.ts'
import type { Bucket, ObjectMetadata, NewObject } from './bucket.ts'
import { objectKeysOf } from './object-keys.ts'
import type { S3Values } from './s3-settings.ts'

const END_OFFSET = 'kafka-end-offset'
const START_TIMESTAMP = 'kafka-start-timestamp'
const TAG_DIFFERENCE = `A value in s3.object.tagging.key.value.pairs contains ":". Confluent's S3 sink truncates it there`

/**
 * Stores each record once, in one of two ways. If rotation is deterministic, a replay overwrites
 * the same keys with the same content. Otherwise an existing object is kept, and its metadata says
 * where it ends. The next record in its directory then has the key of the next object, if any.
 */
export class S3Store implements Store {
  readonly #bucket: Bucket
  readonly #values: S3Values
  readonly #context: PluginContext
  readonly #isConditional: boolean
  readonly #limit = new UploadLimit()

  constructor(bucket: Bucket, values: S3Values, context: PluginContext) {
    this.#bucket = bucket
    this.#values = values
    this.#context = context
    this.#isConditional = values['enable.conditional.writes'] && rotatesByClock(values)
  }

  check(signal: AbortSignal): Promise<void> {
    return this.#bucket.check(signal)
  }

  openPartition(partition: TopicPartition, signal: AbortSignal): PartitionStore {
    const names = objectKeysOf(partition, this.#values)
    return {
      names,
      recover: () => Promise.resolve(0),
      publish: (batch) => this.#publish(names, batch, signal),
    }
  }

  close(): void {
    this.#bucket.close()
  }

  async #publish(
    names: FileNames,
    { files }: FinishedBatch,
    signal: AbortSignal,
  ): Promise<Overlap | null> {
    const endOffsets = new Map(
      await this.#limit.map(files, async (file) => {
        return [file.directory, await this.#publishFile(names, file, signal)] as const
      }),
    )
    const isComplete = files.every((file) => endOffsets.get(file.directory) === file.endOffset)
    return isComplete ? null : { endOffsets }
  }

  /** Returns the offset of the last record that is now stored under the file's key. */
  async #publishFile(names: FileNames, file: FinishedFile, signal: AbortSignal): Promise<number> {
    const name = names.pathOf(file)
    const tags = this.#tagsOf(file)
    const objects = file.contents.map(({ extension, data }): NewObject => ({
      key: name + extension,
      data,
      tags,
      keepsExisting: false,
    }))
    const [main, ...sides] = objects
    if (main === undefined) return file.endOffset
    if (this.#isConditional) return await this.#putUnlessStored(file, main, sides, signal)
    for (const object of [...sides, main]) await this.#bucket.put(object, signal)
    return file.endOffset
  }

  /** The main object comes last, so that it never exists without its keys and headers. */
  async #putUnlessStored(
    file: FinishedFile,
    main: NewObject,
    sides: readonly NewObject[],
    signal: AbortSignal,
  ): Promise<number> {
    const bucket = this.#bucket
    const readEndOffset = async (): Promise<number | null> =>
      endOffsetOf(await bucket.readMetadata(main.key, signal), file)
    const existing = await bucket.readMetadata(main.key, signal)
    let storedOffset = endOffsetOf(existing, file)
    if (storedOffset !== null) return storedOffset
    for (const side of sides) {
      if (await bucket.put({ ...side, keepsExisting: true }, signal)) continue
      // Either another task has stored the file meanwhile, or it crashed before the main object.
      storedOffset = await readEndOffset()
      if (storedOffset !== null) return storedOffset
      await bucket.put(side, signal)
    }
    const object = { ...main, metadata: metadataOf(file), keepsExisting: existing === null }
    if (await bucket.put(object, signal)) return file.endOffset
    // An object that cannot be read contains at least the record that it is named after.
    return (await readEndOffset()) ?? file.startOffset
  }

  #tagsOf(file: FinishedFile): ReadonlyMap<string, string> | undefined {
    if (!this.#values['s3.object.tagging']) return undefined
    const names = ['startOffset', 'endOffset', 'recordCount'] as const
    const tags = new Map<string, string>(names.map((name) => [name, String(file[name])]))
    for (const pair of this.#values['s3.object.tagging.key.value.pairs']) {
      const [key = '', value = '', ...rest] = pair.split(':')
      const isTruncated = rest.length > 0 && followsJava(this.#context, TAG_DIFFERENCE)
      tags.set(key, isTruncated ? value : [value, ...rest].join(':'))
    }
    return tags
  }
}

function rotatesByClock(values: S3Values): boolean {
  const isTimeBased = !['Default', 'Field'].includes(partitionerKind(values) ?? '')
  const usesWallclock = isTimeBased && extractorKind(values) === 'Wallclock'
  const hasInterval = values['rotate.interval.ms'] > 0
  return values['rotate.schedule.interval.ms'] > 0 || (hasInterval && usesWallclock)
}

function metadataOf({ endOffset, startTimestampMs }: FinishedFile): ObjectMetadata {
  return { [END_OFFSET]: String(endOffset), [START_TIMESTAMP]: String(startTimestampMs) }
}

/**
 * Returns null if there is no object, or if it starts with another record because the topic has
 * been recreated. An object from Confluent's sink is only known to have its first record.
 */
function endOffsetOf(metadata: ObjectMetadata | null, file: FinishedFile): number | null {
  if (metadata === null) return null
  const endOffset = Number(metadata[END_OFFSET])
  if (!Number.isSafeInteger(endOffset) || endOffset < file.startOffset) return file.startOffset
  return metadata[START_TIMESTAMP] === String(file.startTimestampMs) ? endOffset : null
}
