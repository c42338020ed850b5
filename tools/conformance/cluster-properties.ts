/** Both single-node clusters use these settings. */
export const PROPERTIES = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '5',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '5',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '5',
  // Abort timed-out transactions promptly.
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  // Longer than any case, so that a second member's assignment does not depend on timing.
  'group.consumer.assignment.interval.ms': '15000',
  'group.share.assignment.interval.ms': '15000',
  'group.streams.assignment.interval.ms': '15000',
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
}
