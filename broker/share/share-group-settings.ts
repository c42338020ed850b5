import type { TimestampMs } from '../../src/base/ids.ts'

/** The current settings of one share group: its overrides, or else the broker's defaults. */
export interface ShareGroupSettings {
  /** share.record.lock.duration.ms */
  recordLockMs(): number
  /** share.delivery.count.limit */
  deliveryCountLimit(): number
  /** share.partition.max.record.locks */
  maxRecordLocks(): number
  /** share.renew.acknowledge.enable */
  mayRenew(): boolean
  /** share.isolation.level is read_committed. */
  isCommittedOnly(): boolean
  /** share.auto.offset.reset: `latest`, `earliest` or `by_duration:PnDTnHnMn.nS`. */
  autoOffsetReset(): string
  /** errors.deadletterqueue.topic.name; null if it is empty or share.version is below 2. */
  deadLetterTopic(): string | null
  /** errors.deadletterqueue.copy.record.enable */
  copiesDeadLetters(): boolean
}

/** The special ListOffsets timestamps. */
const LATEST = -1
const EARLIEST = -2
const MS_BY_UNIT = [86_400_000, 3_600_000, 60_000, 1000] as const
const DURATION = /^by_duration:P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/i

/** Converts share.auto.offset.reset to the ListOffsets timestamp at which a new group starts. */
export function firstTimestamp(autoOffsetReset: string, nowMs: TimestampMs): TimestampMs {
  const duration = DURATION.exec(autoOffsetReset)
  if (duration === null) return autoOffsetReset.toLowerCase() === 'earliest' ? EARLIEST : LATEST
  const agoMs = MS_BY_UNIT.reduce(
    (sum, ms, index) => sum + ms * Number(duration[index + 1] ?? 0),
    0,
  )
  return Math.max(0, Math.floor(nowMs - agoMs))
}
