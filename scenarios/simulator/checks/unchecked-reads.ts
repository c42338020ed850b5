import type { ReadRecord } from '../history/operation.ts'
import { FILLER, END_OF_VALUE } from '../history/payload.ts'
import type { Poll } from './indexed-operations.ts'

/** An ASCII character with its high bit flipped decodes to U+FFFD. */
const REPLACEMENT_CHARACTER = 0xfffd

/**
 * kafkajs does not verify batch CRCs ("The library is currently not performing CRC validations")
 * and brokers leave that to consumers, so a bit flipped on the leader's disk reaches the
 * application. A record that differs from the stored one by one bit is replaced by the stored one;
 * any other difference is left for the rules. Returns the same poll if nothing changes.
 */
export function withoutFlippedBits(
  poll: Poll,
  storedAt: (offset: number) => Pick<ReadRecord, 'key' | 'value'> | undefined,
): Poll {
  const { operation } = poll
  let hasFlips = false
  const records = operation.records?.map((record) => {
    const stored = storedAt(record.offset)
    if (stored === undefined || !isFlipped(record, stored)) return record
    hasFlips = true
    return { ...record, key: stored.key, value: stored.value }
  })
  return hasFlips && records !== undefined
    ? { ...poll, operation: { ...operation, records } }
    : poll
}

/**
 * A flipped codec bit makes such a client parse compressed bytes as records with arbitrary offsets.
 * Drops the records at or beyond the high watermark; returns null if there are none.
 */
export function withoutGarbledRecords(poll: Poll): Poll | null {
  const { operation } = poll
  const { records = [], highWatermark = Infinity } = operation
  const valid = records.filter(({ offset }) => offset < highWatermark)
  return valid.length === records.length
    ? null
    : { ...poll, operation: { ...operation, records: valid } }
}

function isFlipped(read: ReadRecord, stored: Pick<ReadRecord, 'key' | 'value'>): boolean {
  if (read.key === stored.key)
    return isOneBitFrom(read.value, payloadText(stored.value, read.value))
  if (read.value !== stored.value || read.key === null || stored.key === null) return false
  return isOneBitFrom(read.key, stored.key)
}

/** Pads the value to the length of `read`, since corrupt padding is kept in the history. */
function payloadText(value: string, read: string): string {
  const fillers = read.length - value.length - END_OF_VALUE.length
  return fillers < 0 ? value : value + END_OF_VALUE + FILLER.repeat(fillers)
}

function isOneBitFrom(read: string, stored: string): boolean {
  if (read.length !== stored.length) return false
  let differences = 0
  for (let index = 0; index < read.length; index += 1) {
    const [actual, expected] = [read.charCodeAt(index), stored.charCodeAt(index)]
    if (actual === expected) continue
    const changed = actual ^ expected
    if (actual !== REPLACEMENT_CHARACTER && (changed & (changed - 1)) !== 0) return false
    differences += 1
  }
  return differences === 1
}
