import { ZERO_UUID } from '../../../src/base/uuid.ts'
import type { Body, TestCase, Step } from '../case.ts'
import { METADATA_TOPIC } from '../../../broker/metadata/topic-name.ts'

// Both quorums have static voters, so kraft.version is 0. There are no variations, because a
// listener without a name crashes the Raft thread of Apache Kafka 4.3.1.

const VOTER = { voterId: 7, voterDirectoryId: 'conformancevoter7xxxxA' }
const LISTENERS = [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }]

export const ADD_VOTER_CASES: readonly TestCase[] = [
  {
    name: 'a controller',
    body: {
      clusterId: '$clusterId',
      timeoutMs: 1000,
      ...VOTER,
      listeners: LISTENERS,
      ackWhenCommitted: true,
    },
    isVaried: false,
  },
  {
    name: 'of another cluster',
    body: { clusterId: 'another', timeoutMs: 1000, ...VOTER, listeners: LISTENERS },
    isVaried: false,
  },
  {
    name: 'to a controller',
    listener: 'controller',
    body: { clusterId: '$clusterId', timeoutMs: 1000, ...VOTER, listeners: LISTENERS },
    isVaried: false,
  },
  {
    name: 'without a directory',
    body: {
      clusterId: '$clusterId',
      timeoutMs: 1000,
      voterId: 7,
      voterDirectoryId: ZERO_UUID,
      listeners: LISTENERS,
    },
    isVaried: false,
  },
  {
    name: 'without its listener',
    body: { clusterId: '$clusterId', timeoutMs: 1000, ...VOTER, listeners: [] },
    isVaried: false,
  },
]

export const REMOVE_VOTER_CASES: readonly TestCase[] = [
  { name: 'a controller', body: { clusterId: '$clusterId', ...VOTER }, isVaried: false },
  { name: 'of another cluster', body: { clusterId: 'another', ...VOTER }, isVaried: false },
  {
    name: 'without a directory',
    body: { clusterId: '$clusterId', voterId: 7, voterDirectoryId: ZERO_UUID },
    isVaried: false,
  },
]

/** Cases for other APIs may have advanced the epoch. */
const fetchEpoch: Step = {
  key: 55,
  version: 0,
  body: { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] },
  capture: { leaderEpoch: 'topics.0.partitions.0.leaderEpoch' },
}

export const UPDATE_VOTER_CASES: readonly TestCase[] = [
  {
    name: 'of another cluster',
    listener: 'controller',
    before: [fetchEpoch],
    body: {
      clusterId: 'another',
      currentLeaderEpoch: '$leaderEpoch',
      ...VOTER,
      listeners: LISTENERS,
    },
    isVaried: false,
  },
  {
    name: 'in a later epoch',
    listener: 'controller',
    before: [fetchEpoch],
    body: { clusterId: '$clusterId', currentLeaderEpoch: 99, ...VOTER, listeners: LISTENERS },
    isVaried: false,
  },
  {
    name: 'without a directory',
    listener: 'controller',
    before: [fetchEpoch],
    body: {
      clusterId: '$clusterId',
      currentLeaderEpoch: '$leaderEpoch',
      voterId: 7,
      voterDirectoryId: ZERO_UUID,
      listeners: LISTENERS,
    },
    isVaried: false,
  },
  {
    name: 'a controller',
    listener: 'controller',
    before: [fetchEpoch],
    body: {
      clusterId: '$clusterId',
      currentLeaderEpoch: '$leaderEpoch',
      ...VOTER,
      listeners: LISTENERS,
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    },
    isVaried: false,
  },
]

const snapshotAt = (currentLeaderEpoch: number | string, name = METADATA_TOPIC): Body => ({
  clusterId: '$clusterId',
  replicaId: 9,
  maxBytes: 1000,
  topics: [
    {
      name,
      partitions: [
        { partition: 0, currentLeaderEpoch, snapshotId: { endOffset: 5, epoch: 1 }, position: 0 },
      ],
    },
  ],
})

/** There are no variations, because a request without topics or partitions crashes Kafka. */
export const SNAPSHOT_CASES: readonly TestCase[] = [
  ['that is not there', snapshotAt('$leaderEpoch')] as const,
  ['of an old epoch', snapshotAt(0)] as const,
  ['of another topic', snapshotAt('$leaderEpoch', 'none')] as const,
  ['of another cluster', { ...snapshotAt('$leaderEpoch'), clusterId: 'other' }] as const,
].map(([name, body]) => ({
  name,
  body,
  before: [fetchEpoch],
  listener: 'controller',
  isVaried: false,
}))
