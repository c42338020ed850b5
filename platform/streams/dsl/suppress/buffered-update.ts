// An entry of a suppression buffer, and its changelog record in Java's version 3 layout.
import { Reader } from '../../../../src/wire/reader.ts'
import { Writer } from '../../../../src/wire/writer.ts'
import { StreamsError } from '../../api/errors.ts'
import type { CurrentRecord, Header } from '../../api/record.ts'
import type { ChangelogRecord } from '../../api/store-builder.ts'

const VERSION = Buffer.of(3)
export const VERSION_HEADERS: readonly Header[] = [{ key: 'v', value: VERSION }]
/** Replaces the length of an old value that equals the prior value. */
const SAME_AS_PRIOR = -2
/** The buffer time, timestamp, offset and partition. */
const FIXED_BYTES = 28

export interface BufferedUpdate {
  /** The time from which the delay is counted. */
  readonly timeMs: number
  /** The record that made the latest update. */
  readonly context: Readonly<CurrentRecord>
  /** The value before the first buffered update, which is what downstream operators last saw. */
  readonly priorValue: Buffer | null
  readonly oldValue: Buffer | null
  readonly newValue: Buffer | null
}

/** The size that counts towards `maxBytes`. It equals Java's estimate. */
export function updateBytes(key: string, update: BufferedUpdate): number {
  const { context, priorValue, oldValue, newValue } = update
  let bytes = FIXED_BYTES + key.length + (context.origin?.topic.length ?? 0)
  for (const header of context.headers) bytes += header.key.length + (header.value?.length ?? 0)
  if (!repeatsPriorValue(update)) bytes += oldValue?.length ?? 0
  return bytes + (priorValue?.length ?? 0) + (newValue?.length ?? 0)
}

export function encodeUpdate(update: BufferedUpdate): Buffer {
  const { origin, timestampMs, headers } = update.context
  const writer = new Writer()
  writer.int64(timestampMs)
  writer.int64(origin?.offset ?? -1)
  writer.sizedBytes(Buffer.from(origin?.topic ?? ''))
  writer.int32(origin?.partition ?? -1)
  writer.int32(headers.length)
  for (const { key, value } of headers) {
    writer.sizedBytes(Buffer.from(key))
    writer.nullableBytes(value)
  }
  writer.nullableBytes(update.priorValue)
  if (repeatsPriorValue(update)) writer.int32(SAME_AS_PRIOR)
  else writer.nullableBytes(update.oldValue)
  writer.nullableBytes(update.newValue)
  writer.int64(update.timeMs)
  return writer.toBuffer()
}

export function decodeUpdate(
  topic: string,
  bytes: Buffer,
  recordHeaders: ChangelogRecord['headers'],
): BufferedUpdate {
  const version = recordHeaders.findLast(({ key }) => key === 'v')?.value
  if (version?.equals(VERSION) !== true) {
    throw new StreamsError(
      'CHANGELOG_VERSION',
      `Expected suppression records of version 3 in ${topic}, but found version ${version?.[0] ?? 0}; reset the application`,
    )
  }
  // A copy, so that the entry does not keep a whole fetch response in memory.
  const reader = new Reader(Buffer.from(bytes))
  const timestampMs = reader.int64()
  const offset = reader.int64()
  const origin = { offset, topic: reader.sizedBytes().toString(), partition: reader.int32() }
  const headers = Array.from({ length: Math.max(0, reader.int32()) }, () => ({
    key: reader.sizedBytes().toString(),
    value: reader.nullableBytes(),
  }))
  const priorValue = reader.nullableBytes()
  const oldLength = reader.int32()
  let oldValue = oldLength === SAME_AS_PRIOR ? priorValue : null
  if (oldLength >= 0) oldValue = reader.bytes(oldLength)
  const newValue = reader.nullableBytes()
  const context = { origin: origin.partition < 0 ? null : origin, timestampMs, headers }
  return { timeMs: reader.int64(), context, priorValue, oldValue, newValue }
}

function repeatsPriorValue({ priorValue, oldValue }: BufferedUpdate): boolean {
  return priorValue !== null && oldValue !== null && priorValue.equals(oldValue)
}
