/** Runs use much shorter share group locks, heartbeats and sessions than Kafka's defaults. */
export const SHARE_GROUP_SETTINGS: Readonly<Record<string, string>> = {
  'group.share.min.heartbeat.interval.ms': '50',
  'group.share.heartbeat.interval.ms': '300',
  'group.share.min.session.timeout.ms': '500',
  'group.share.session.timeout.ms': '1500',
  'group.share.assignment.interval.ms': '100',
  'group.share.initialize.retry.interval.ms': '500',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.record.lock.duration.ms': '1000',
  'group.share.max.delivery.count.limit': '25',
  'share.coordinator.state.topic.num.partitions': '2',
  'share.coordinator.snapshot.update.records.per.snapshot': '10',
  'share.coordinator.state.topic.prune.interval.ms': '2000',
}

/** High enough that lost responses alone never make a record reach the limit. */
export const SHARE_DELIVERY_LIMIT = 25
