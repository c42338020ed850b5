import { compareReleases, type ReleaseName } from './release-names.ts'

/**
 * Behaviour that changed between releases and that no config or API version shows. Each rule holds
 * from the given release on.
 */
const RULES_SINCE = {
  /** CreateAcls and DescribeAcls succeed with an empty error message instead of null. */
  hasEmptyAclMessages: '2.5',
  /** DescribeConfigs has an empty error message instead of null. */
  hasEmptyConfigMessages: '2.7',
  /** DescribeConfigs v0 no longer marks default values. */
  omitsIsDefault: '2.7',
  /** DescribeClientQuotas succeeds with an empty error message instead of null. */
  hasEmptyQuotaMessages: '2.8',
  /** A member is removed unless it sends SyncGroup within the rebalance timeout (since 2.8.1). */
  hasSyncDeadline: '2.8',
  /** WRITE on any topic permits idempotence, which used to require IDEMPOTENT_WRITE (KIP-679). */
  topicWriteAllowsIdempotence: '2.8',
  /** Every topic has message format 2, whatever its message.format.version (KIP-724). */
  ignoresMessageFormatVersion: '3.0',
  /** An old Fetch goes through down-conversion even if it finds no complete batch. */
  downConvertsEmptyFetches: '3.0',
  /** Brokers behave as in KRaft mode, unless `kafkette.zookeeper.mode` is set. */
  usesKRaft: '3.3',
  /** An invalid or null config value gets INVALID_CONFIG instead of INVALID_REQUEST. */
  returnsInvalidConfig: '3.3',
  /** A CreateTime topic accepts a batch that its producer marked as LogAppendTime. */
  acceptsLogAppendTimeFlag: '3.6',
  /** A min.insync.replicas above the replication factor counts as that factor (KIP-966). */
  capsMinIsrAtReplicationFactor: '3.7',
  /** The high watermark does not advance while the ISR is below min.insync.replicas (KIP-966). */
  holdsHighWatermarkUnderMinIsr: '3.7',
  /** ALTER on the cluster permits aborting a transaction, like CLUSTER_ACTION (KIP-1037). */
  alterAllowsTxnMarkers: '3.8',
  /** ListOffsets rejects a negative timestamp that its version does not define. */
  rejectsUnknownSpecialTimestamps: '3.9',
  /** The group coordinator of KIP-848 also serves a broker that has only classic groups. */
  usesNewGroupCoordinator: '4.0',
  /** One invalid update fails all features of an UpdateFeatures request (KIP-1022). */
  updatesFeaturesAtomically: '4.0',
  /** KIP-848 needs the group.version feature. As a preview, it needed only a broker config. */
  gatesConsumerGroupsByFeature: '4.0',
  /** Every Fetch version gets the stored batches, even from a topic with compression.type=zstd. */
  fetchesWithoutConversion: '4.0',
  /** AddPartitionsToTxn from v4 on adds partitions on behalf of a version 2 client (KIP-890). */
  addsPartitionsForVersion2Clients: '4.0',
  /** ZooKeeper mode has been removed (KIP-833). */
  requiresKRaft: '4.0',
  /** The final SCRAM message must have exactly the server's nonce, with no prefix. */
  requiresExactScramNonce: '4.0',
  /** DescribeConfigs lists the configs that a client metrics subscription does not set. */
  describesClientMetricsDefaults: '4.1',
  /** The host of an ACL may be a range of addresses, and must not be empty (KIP-1276). */
  hasCidrAcls: '4.4',
  /** A broker authorizes a change to broker configs before it validates the values. */
  authorizesBrokerConfigsFirst: '4.4',
  /** CreatePartitions limits the number of new partitions before it looks at any topic. */
  limitsAddedPartitionsFirst: '4.4',
  /** A manual assignment must not name a broker whose log directories are all cordoned. */
  rejectsCordonedAssignments: '4.4',
  /** A client quota must be a finite number. */
  requiresFiniteQuotas: '4.4',
  /** A group config that is out of bounds gets the bounds in its message, instead of their names. */
  reportsGroupConfigBounds: '4.4',
  /** When its last member leaves, a group's assignment epoch follows the group epoch. */
  settlesEmptyGroups: '4.4',
  /** A static member may rejoin a consumer group that is full. */
  readmitsStaticMembers: '4.4',
  /** A consumer group rebalances when its members come to prefer another server-side assignor. */
  rebalancesOnAssignorChange: '4.4',
  /** A malformed subscription in a JoinGroup request is no longer an UNKNOWN_SERVER_ERROR. */
  rejectsMalformedSubscriptions: '4.4',
  /** A share group consumes a partition that is added to one of its topics from offset 0. */
  consumesAddedSharePartitions: '4.4',
  /** The share coordinator rejects negative epochs, and never lowers a partition's progress. */
  validatesShareState: '4.4',
  /** Streams groups accept static members, task offsets and warm-up tasks. */
  acceptsStaticStreamsMembers: '4.4',
  /** Streams tasks are assigned by what members have now, and change roles without a gap. */
  reusesStreamsTaskState: '4.4',
} as const satisfies Record<string, ReleaseName>

export type Rules = Readonly<Record<keyof typeof RULES_SINCE, boolean>>

export function resolveRules(release: ReleaseName): Rules {
  const entries = Object.entries(RULES_SINCE).map(([rule, since]) => [
    rule,
    compareReleases(release, since) >= 0,
  ])

  return Object.fromEntries(entries) as Rules
}
