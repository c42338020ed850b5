/** The requests that carry records, or commit them. */
export const EVIDENCE_APIS = [
  'Produce',
  'Fetch',
  'OffsetCommit',
  'TxnOffsetCommit',
  'EndTxn',
  'ShareFetch',
  'ShareAcknowledge',
] as const

/** Adds the requests that show the use of a topic, and those that a stalled client may repeat. */
export const WATCHED_APIS = [
  ...EVIDENCE_APIS,
  'CreateTopics',
  'ListOffsets',
  'OffsetFetch',
  'ApiVersions',
  'Metadata',
  'OffsetForLeaderEpoch',
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
] as const
