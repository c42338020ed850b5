// Reads the results of any response, although the APIs have different names for their fields.
import { batchBaseOffset, batchLastOffset, isMessageSet } from '../../src/wire/batch-header.ts'

/** A batch and a message both begin with an offset and a length. */
const LOG_OVERHEAD = 12
const LENGTH_POSITION = 8

interface ResponsePart {
  readonly name?: string | null
  readonly topic?: string
  readonly topicId?: string
  readonly index?: number
  readonly partition?: number
  readonly partitionIndex?: number
  readonly errorCode?: number
  readonly partitionErrorCode?: number
  readonly oldStyleOffsets?: readonly number[]
  readonly committedOffset?: number | bigint
  readonly offset?: number
}

export interface ResponseResult {
  /** Empty for an error that belongs to no topic. */
  readonly topic: string
  /** Null for an error that belongs to no partition. */
  readonly partition: number | null
  readonly errorCode: number
  /** The offset in an OffsetFetch or ListOffsets response, or -1. */
  readonly offset: number
}

/** The result of each partition, and the errors above the partitions. */
export function resultsOf(body: object, nameOf: (topicId: string) => string): ResponseResult[] {
  const results: ResponseResult[] = []

  const visit = (part: ResponsePart, parentTopic: string): void => {
    const errorCode = part.errorCode ?? part.partitionErrorCode ?? 0
    const partition = part.partitionIndex ?? part.partition ?? part.index
    if (partition !== undefined) {
      const offset = Number(part.committedOffset ?? part.oldStyleOffsets?.[0] ?? part.offset ?? -1)
      results.push({ topic: parentTopic, partition, errorCode, offset })
      return
    }

    const topic = part.name || part.topic || (part.topicId ? nameOf(part.topicId) : '')
    if (errorCode !== 0) results.push({ topic, partition: null, errorCode, offset: -1 })

    for (const list of Object.values(part)) {
      if (!Array.isArray(list) || typeof list[0] !== 'object') continue
      for (const child of list) visit(child as ResponsePart, topic)
    }
  }

  visit(body, '')
  return results
}

/** The first and last offset of the complete batches or messages; null if there are none. */
export function offsetRangeOf(records: Buffer): { first: number; last: number } | null {
  let lastStart = -1
  let start = 0
  while (start + LOG_OVERHEAD < records.length) {
    const length = records.readInt32BE(start + LENGTH_POSITION)
    if (length <= 0 || start + LOG_OVERHEAD + length > records.length) break

    lastStart = start
    start += LOG_OVERHEAD + length
  }
  if (lastStart < 0) return null

  // Where a batch has its base offset, a message has its last offset.
  const entry = records.subarray(lastStart)
  const last = isMessageSet(entry) ? batchBaseOffset(entry, 0) : batchLastOffset(entry, 0)
  return { first: batchBaseOffset(records, 0), last }
}
