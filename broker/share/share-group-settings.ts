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
