// One sentence on the purpose of each request and response.
import type { ApiName } from '../../src/wire/request.ts'
import type { Fetcher, Summary } from './summary.ts'

type Purposes = readonly [request: string, response: string]

const FETCH: Readonly<Record<Fetcher, Purposes>> = {
  consumer: [
    'The consumer asks for the records from its position onward, and the broker holds the request until it has some or the wait ends.',
    'The broker returns records from below the high watermark, in offset order.',
  ],
  follower: [
    'The follower asks for records from its log end offset, which tells the leader how much it has replicated and lets the high watermark advance.',
    'The leader returns the records that the follower lacks, together with its high watermark.',
  ],
  quorum: [
    "The node asks the quorum's leader for new metadata records, and reports how much of the metadata log it has.",
    "The quorum's leader returns new records of the metadata log, such as changes of leaders and ISRs.",
  ],
}

const PURPOSES: Readonly<Record<Exclude<ApiName, 'Fetch'>, Purposes>> = {
  Produce: [
    'The producer sends records to the leader, and with acks=all waits until every replica in the ISR has them.',
    'The leader acknowledges the records and returns the offset that it assigned to the first one.',
  ],
  ListOffsets: [
    'The sender asks for the first offset, the last offset or the offset at a timestamp, usually to know where to start reading.',
    'The broker returns the offset that it found in each partition.',
  ],
  Metadata: [
    'The client asks which brokers exist and which broker leads each partition.',
    'The broker lists the brokers and the leaders as it knows them, which tells the client where to send its requests.',
  ],
  OffsetCommit: [
    'The consumer asks the coordinator to store the offset of the next record to read, where its group resumes after a restart or a rebalance.',
    'The coordinator confirms that the committed offsets are stored.',
  ],
  OffsetFetch: [
    "The client asks for a group's committed offsets, usually to resume reading there.",
    'The coordinator returns the committed offsets, with -1 for a partition that has none.',
  ],
  FindCoordinator: [
    'The sender asks which broker coordinates a group, a transactional ID or a share partition.',
    'The broker names the coordinator, which is the leader of a partition of an internal topic.',
  ],
  JoinGroup: [
    'The member asks to join the next generation of its group, and sends its subscription.',
    'The coordinator announces the new generation and its leader, which also receives all subscriptions so that it can compute the assignment.',
  ],
  Heartbeat: [
    'The member tells the coordinator that it is alive, which restarts its session timeout.',
    'The coordinator confirms that the member still belongs to the current generation.',
  ],
  LeaveGroup: [
    'The member leaves its group, so that the rebalance does not have to wait for a session timeout.',
    'The coordinator confirms that the member was removed.',
  ],
  SyncGroup: [
    "The member asks for its assignment; the group's leader also sends the assignments of all members.",
    'The coordinator gives the member its assignment, which completes the rebalance.',
  ],
  DescribeGroups: [
    'The client asks for the state and the members of classic groups.',
    "The coordinator returns each group's state, members and assignments.",
  ],
  ListGroups: [
    'The client asks which groups this broker coordinates.',
    'The broker lists the groups that it coordinates.',
  ],
  SaslHandshake: [
    'The client names the SASL mechanism with which it wants to authenticate.',
    'The broker lists the SASL mechanisms that the listener accepts.',
  ],
  ApiVersions: [
    'The sender begins a connection by asking which versions of each API the receiver supports.',
    'The receiver lists its range of versions for each API, so that the sender can use the highest common one.',
  ],
  CreateTopics: [
    'The sender asks for new topics with the given partitions, replicas and configs.',
    'The response reports for each topic whether the controller created it.',
  ],
  DeleteTopics: [
    'The client asks to delete topics with all of their records.',
    'The response reports for each topic whether the controller deleted it.',
  ],
  DeleteRecords: [
    'The client asks the leader to delete the records before an offset.',
    "The leader returns each partition's new log start offset.",
  ],
  InitProducerId: [
    'The producer asks for the ID and epoch with which brokers detect its duplicates; with a transactional ID, this also fences earlier instances.',
    'The broker returns the producer ID and the epoch.',
  ],
  OffsetForLeaderEpoch: [
    'The sender asks where a leader epoch ended, to detect whether the log was truncated.',
    'The leader returns the end offset of that epoch.',
  ],
  AddPartitionsToTxn: [
    'The sender asks the transaction coordinator to add partitions to a transaction, or to verify that they belong to it, before records are written.',
    'The coordinator confirms that the partitions belong to the transaction, so they will get its markers.',
  ],
  AddOffsetsToTxn: [
    "The producer tells the transaction coordinator that the transaction will commit a group's offsets.",
    "The coordinator confirms that the group's offsets belong to the transaction.",
  ],
  EndTxn: [
    'The producer asks the coordinator to commit or abort its transaction.',
    'The coordinator confirms that its decision is stored; the markers are written separately.',
  ],
  WriteTxnMarkers: [
    'The transaction coordinator asks the leader to append a commit or abort marker to each partition of a transaction.',
    'The leader confirms that the markers are replicated.',
  ],
  TxnOffsetCommit: [
    'The producer sends consumer offsets that take effect only if its transaction commits.',
    'The group coordinator confirms that it holds the offsets until the transaction ends.',
  ],
  DescribeAcls: [
    'The client asks for the ACLs that match a filter.',
    'The broker lists the matching ACLs.',
  ],
  CreateAcls: [
    'The client asks to add ACLs, which allow or deny operations.',
    'The response reports for each ACL whether it was created.',
  ],
  DeleteAcls: [
    'The client asks to delete the ACLs that match its filters.',
    'The response lists the ACLs that were deleted.',
  ],
  DescribeConfigs: [
    'The client asks for the configs of topics, brokers or other resources.',
    'The broker returns each config with its value and its source.',
  ],
  AlterConfigs: [
    'The client asks to replace all dynamic configs of a resource.',
    'The response reports for each resource whether its configs were replaced.',
  ],
  AlterReplicaLogDirs: [
    'The client asks the broker to move replicas to another of its log directories.',
    'The broker reports for each replica whether the move has started.',
  ],
  DescribeLogDirs: [
    "The client asks for the contents of the broker's log directories.",
    'The broker lists the replicas in each log directory, with their sizes.',
  ],
  SaslAuthenticate: [
    'The client sends the next step of its SASL authentication.',
    'The broker returns its next challenge, or the result of the authentication.',
  ],
  CreatePartitions: [
    'The client asks to add partitions to topics, which changes the partition that a key maps to.',
    'The response reports for each topic whether the partitions were added.',
  ],
  CreateDelegationToken: [
    'The client asks for a token with which it can authenticate for a limited time.',
    'The response has the new token and its expiry time.',
  ],
  RenewDelegationToken: [
    'The client asks to extend the life of a delegation token.',
    "The response has the token's new expiry time.",
  ],
  ExpireDelegationToken: [
    'The client asks to shorten or end the life of a delegation token.',
    "The response has the token's new expiry time.",
  ],
  DescribeDelegationToken: [
    'The client asks for the delegation tokens of some owners.',
    'The broker lists the tokens that the client may see.',
  ],
  DeleteGroups: [
    'The client asks to delete empty groups with their committed offsets.',
    'The coordinator reports for each group whether it was deleted.',
  ],
  ElectLeaders: [
    'The client asks the controller for a preferred or an unclean leader election.',
    'The response reports for each partition whether a leader was elected.',
  ],
  IncrementalAlterConfigs: [
    'The client asks to set or delete individual configs of a resource.',
    'The response reports for each resource whether its configs were changed.',
  ],
  AlterPartitionReassignments: [
    'The client asks to move partitions to other brokers, or to cancel such a move.',
    'The response reports for each partition whether the controller accepted the change.',
  ],
  ListPartitionReassignments: [
    'The client asks which partitions are being moved.',
    'The response lists the replicas that are being added and removed.',
  ],
  OffsetDelete: [
    "The client asks to delete a group's committed offsets for some partitions.",
    'The coordinator reports for each partition whether its offset was deleted.',
  ],
  DescribeClientQuotas: [
    'The client asks for the quotas of users, client IDs or addresses.',
    'The broker lists the matching quotas.',
  ],
  AlterClientQuotas: [
    'The client asks to set or remove quotas.',
    'The response reports for each entity whether its quotas were changed.',
  ],
  DescribeUserScramCredentials: [
    'The client asks which users have SCRAM credentials.',
    "The broker lists each user's mechanisms, but not the credentials.",
  ],
  AlterUserScramCredentials: [
    'The client asks to set or delete the SCRAM credentials of users.',
    'The response reports for each user whether the credentials were changed.',
  ],
  Vote: [
    "A controller asks a voter to elect it as the quorum's leader, or in a pre-vote whether the voter would do so.",
    "The voter grants or rejects the vote; it grants one only if the candidate's log is at least as recent as its own.",
  ],
  BeginQuorumEpoch: [
    'The leader of the quorum announces its epoch, so that the voter starts to fetch from it.',
    'The voter returns the leader and the epoch that it now knows.',
  ],
  EndQuorumEpoch: [
    'The leader of the quorum resigns, so that an election starts without a timeout.',
    'The voter confirms that it knows of the resignation.',
  ],
  DescribeQuorum: [
    "The client asks for the state of the controllers' quorum.",
    "The response has the quorum's leader, its epoch and the progress of each voter and observer.",
  ],
  AlterPartition: [
    "The partition's leader asks the controller to shrink or expand the ISR.",
    'The controller returns the ISR that it has committed to the metadata log.',
  ],
  UpdateFeatures: [
    'The client asks to change the level of features, such as the metadata version.',
    'The response reports whether the levels were changed.',
  ],
  Envelope: [
    "The broker forwards a client's request to the active controller, which alone may change the metadata.",
    'The controller returns the response that the broker passes on to the client.',
  ],
  FetchSnapshot: [
    'The node asks for a snapshot of the metadata, because the records that it needs are no longer in the log.',
    "The quorum's leader returns the next part of the snapshot.",
  ],
  DescribeCluster: [
    "The client asks for the cluster's ID and its nodes.",
    'The response lists the nodes with their addresses.',
  ],
  DescribeProducers: [
    'The client asks which producers have recently written to partitions.',
    "The broker returns each producer's epoch, last sequence number and open transaction.",
  ],
  BrokerRegistration: [
    'A starting broker registers its addresses with the active controller.',
    'The controller returns the broker epoch, which identifies this run of the broker.',
  ],
  BrokerHeartbeat: [
    'The broker tells the controller that it is alive or wants to shut down; without heartbeats, the controller fences it and elects other leaders.',
    'The controller tells the broker whether it is fenced and whether it may shut down.',
  ],
  UnregisterBroker: [
    "The client asks the controller to remove a broker's registration.",
    'The response confirms that the registration was removed.',
  ],
  DescribeTransactions: [
    'The client asks for the state of transactional IDs.',
    "The coordinator returns each transaction's state, producer and partitions.",
  ],
  ListTransactions: [
    'The client asks which transactional IDs this broker coordinates.',
    'The broker lists its transactional IDs with their states.',
  ],
  AllocateProducerIds: [
    'The broker asks the controller for a block of producer IDs to hand out.',
    'The controller returns a block of IDs that no other broker has.',
  ],
  ConsumerGroupHeartbeat: [
    'The consumer joins, stays in or leaves its group, and reports any change of its subscription or its partitions (KIP-848).',
    "The coordinator returns the member's epoch, and its assignment if that has changed.",
  ],
  ConsumerGroupDescribe: [
    'The client asks for the state and the members of groups that use the consumer protocol.',
    "The coordinator returns each member's current and target assignment.",
  ],
  ControllerRegistration: [
    'A controller registers its addresses and features with the active controller.',
    'The active controller confirms the registration.',
  ],
  GetTelemetrySubscriptions: [
    'The client asks which of its metrics the broker wants to receive.',
    'The broker names the metrics and the interval at which to send them.',
  ],
  PushTelemetry: [
    'The client sends the metrics that the broker has subscribed to.',
    'The broker confirms that it received the metrics.',
  ],
  AssignReplicasToDirs: [
    'The broker tells the controller which of its log directories holds each replica.',
    'The controller confirms that it has recorded the directories.',
  ],
  ListConfigResources: [
    'The client asks which resources can have configs.',
    'The broker lists the resources.',
  ],
  DescribeTopicPartitions: [
    'The client asks for one page of the partitions of topics.',
    "The broker returns each partition's leader, replicas, ISR and eligible leader replicas.",
  ],
  ShareGroupHeartbeat: [
    'The consumer joins, stays in or leaves its share group, and reports any change of its subscription (KIP-932).',
    "The coordinator returns the member's epoch and any new assignment, whose partitions other members may have too.",
  ],
  ShareGroupDescribe: [
    'The client asks for the state and the members of share groups.',
    "The coordinator returns each member's assignment.",
  ],
  ShareFetch: [
    'The share consumer asks for records that no other member holds, and may acknowledge earlier ones.',
    'The leader returns the records that it has locked for this consumer, with their delivery counts.',
  ],
  ShareAcknowledge: [
    'The share consumer accepts, releases or rejects records that it holds, or renews their locks.',
    'The leader confirms that it has applied the acknowledgements.',
  ],
  AddRaftVoter: [
    'The sender asks the leader of the quorum to make a controller a voter.',
    'The response confirms that the voter was added.',
  ],
  RemoveRaftVoter: [
    'The client asks the leader of the quorum to remove a voter.',
    'The response confirms that the voter was removed.',
  ],
  UpdateRaftVoter: [
    'A voter reports its addresses to the leader of the quorum.',
    'The leader confirms that it knows the addresses.',
  ],
  InitializeShareGroupState: [
    "The group coordinator asks the share coordinator to create a share group's state for some partitions.",
    'The share coordinator confirms that the state is stored.',
  ],
  ReadShareGroupState: [
    "The partition's leader asks the share coordinator which records a share group has finished.",
    'The share coordinator returns the start offset and the state of the records after it.',
  ],
  WriteShareGroupState: [
    "The partition's leader stores a share group's acknowledgements, so that they survive a change of leader.",
    'The share coordinator confirms that the state is stored.',
  ],
  DeleteShareGroupState: [
    "The group coordinator asks the share coordinator to delete a share group's state for some partitions.",
    'The share coordinator confirms that the state was deleted.',
  ],
  ReadShareGroupStateSummary: [
    "The group coordinator asks the share coordinator for a share group's start offsets.",
    'The share coordinator returns the start offset of each partition.',
  ],
  StreamsGroupHeartbeat: [
    'The Streams instance joins, stays in or leaves its group, and reports any change of its tasks (KIP-1071).',
    "The coordinator returns the member's epoch, and its tasks if they have changed.",
  ],
  StreamsGroupDescribe: [
    'The client asks for the state and the members of Streams groups.',
    "The coordinator returns each group's topology and the tasks of its members.",
  ],
  DescribeShareGroupOffsets: [
    "The client asks for a share group's start offsets.",
    'The coordinator returns the start offset of each partition.',
  ],
  AlterShareGroupOffsets: [
    'The client asks to set the start offsets of an empty share group.',
    'The coordinator reports for each partition whether its start offset was set.',
  ],
  DeleteShareGroupOffsets: [
    "The client asks to delete an empty share group's offsets for some topics.",
    'The coordinator reports for each topic whether its offsets were deleted.',
  ],
  StreamsGroupTopologyDescriptionUpdate: [
    'The Streams instance sends a description of its topology to the coordinator.',
    'The coordinator confirms that it received the description.',
  ],
  UnregisterController: [
    "The client asks to remove a controller's registration.",
    'The response confirms that the registration was removed.',
  ],
}

const PRODUCE_BY_ACKS: Readonly<Record<number, string>> = {
  0: 'The producer sends records to the leader, and with acks=0 gets no response, so it never learns whether they were written.',
  1: 'The producer sends records to the leader, which with acks=1 responds without waiting for the followers.',
}

/** The errors that are ordinary steps of a protocol. */
const ERRORS: Readonly<Record<string, string>> = {
  'Heartbeat REBALANCE_IN_PROGRESS':
    'The coordinator tells the member that a rebalance has started, so the member must join again.',
  'JoinGroup MEMBER_ID_REQUIRED':
    'The coordinator gives the new member an ID, with which it must send JoinGroup again.',
}

/** A response with an error gets a sentence of its own, because the usual one would be untrue. */
export function purposeOf(
  api: string,
  isResponse: boolean,
  own: Summary,
  request: Summary,
): string {
  const { fetcher = 'consumer', acks = -1 } = request
  const [ofRequest, ofResponse] =
    api === 'Fetch' ? FETCH[fetcher] : PURPOSES[api as keyof typeof PURPOSES]
  if (!isResponse) return PRODUCE_BY_ACKS[acks] ?? ofRequest
  if (own.error !== undefined) {
    const failure = `The response reports ${own.error} for all or part of the ${api} request.`
    return ERRORS[`${api} ${own.error}`] ?? failure
  }
  if (own.isDiverging === true) {
    return 'The leader reports the offset at which the two logs diverge, so the follower must truncate its log.'
  }
  return own.isEmpty === true
    ? 'There are no new records, so the response has at most the current offsets, and another request follows.'
    : ofResponse
}
