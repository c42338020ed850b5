import type { ElectionCounters } from '../controller/active-controller.ts'
import type { Partition } from '../replica/partition.ts'
import type { ReplicaManager } from '../replica/replica-manager.ts'
import type { TopicCounters } from '../replica/replica-stats.ts'
import type { ErrorCount, RequestCount, RequestStats } from '../telemetry/request-stats.ts'
import { readGroups, readMetadata, type GroupStatus, type MetadataStatus } from './node-status.ts'
import type { NodeView, QuorumView } from './node-view.ts'

/** A node's gauges and counters as plain data, which can be sent to another process. */
export interface NodeMetrics {
  readonly nodeId: number
  readonly metadata: MetadataStatus
  /** The first advertised listener of each unfenced broker, as `host:port`. */
  readonly activeBrokers: readonly { readonly id: number; readonly address: string }[]
  readonly quorum: QuorumMetrics
  readonly requests: readonly RequestCount[]
  readonly errors: readonly ErrorCount[]
  /** The groups that this node coordinates. */
  readonly groups: readonly GroupStatus[]
  /** Null on a controller-only node. */
  readonly broker: BrokerMetrics | null
  /** Null on a broker-only node. */
  readonly controller: ControllerMetrics | null
}

export interface QuorumMetrics extends Omit<QuorumView, 'durableEndOffset' | 'log' | 'snapshots'> {
  readonly logEndEpoch: number
}

export interface ControllerMetrics extends Readonly<ElectionCounters> {
  readonly isActive: boolean
}

export interface BrokerMetrics {
  readonly totals: Readonly<TopicCounters>
  readonly topics: readonly (readonly [topic: string, counters: Readonly<TopicCounters>])[]
  readonly replicationBytesIn: number
  readonly replicationBytesOut: number
  readonly isrShrinks: number
  readonly isrExpands: number
  readonly offlineDirectories: number
  readonly replicas: readonly ReplicaMetrics[]
}

export interface ReplicaMetrics {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** Null on a follower. `minSize` is min.insync.replicas, capped at the number of replicas. */
  readonly isr: {
    readonly size: number
    readonly minSize: number
    readonly maxSize: number
  } | null
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly sizeBytes: number
  readonly segments: number
}

export interface MetricSources {
  readonly view: NodeView
  readonly requests: RequestStats
  readonly replicas: ReplicaManager | null
  readonly elections: ElectionCounters | null
}

export function readNodeMetrics(sources: MetricSources): NodeMetrics {
  const { view, requests, replicas, elections } = sources
  const { isVoter, role, epoch, leaderId, votedFor, highWatermark, logEndOffset, log } = view.quorum
  const logEndEpoch = log.latestEpoch
  const isActive = view.controller?.isActive === true
  return {
    nodeId: view.nodeId,
    metadata: readMetadata(view.image),
    activeBrokers: [...view.image.brokers.values()].flatMap(({ id, isFenced, listeners }) =>
      isFenced ? [] : { id, address: `${listeners[0]?.host}:${listeners[0]?.port}` },
    ),
    quorum: { isVoter, role, epoch, leaderId, votedFor, highWatermark, logEndOffset, logEndEpoch },
    requests: requests.requests(),
    errors: requests.errors(),
    groups: readGroups(view),
    broker: replicas === null ? null : readBroker(view, replicas),
    controller: elections === null ? null : { ...elections, isActive },
  }
}

function readBroker(view: NodeView, { stats, directories }: ReplicaManager): BrokerMetrics {
  const { replicationBytesIn, replicationBytesOut, isrShrinks, isrExpands } = stats
  const partitions = view.partitions()
  // A topic without traffic reports zeros, so that `increase()` sees its first records.
  const topics = new Set([...stats.topicNames, ...partitions.map(({ topic }) => topic)])
  return {
    totals: stats.totals(),
    topics: [...topics]
      .filter((topic) => view.image.topicsByName.has(topic))
      .map((topic) => [topic, { ...stats.topic(topic) }]),
    replicationBytesIn,
    replicationBytesOut,
    isrShrinks,
    isrExpands,
    offlineDirectories: directories.all.length - directories.online.length,
    replicas: partitions.map(readReplica),
  }
}

function readReplica(replica: Partition): ReplicaMetrics {
  const { topic, topicId, partition, leaderRole, log } = replica
  return {
    topic,
    topicId,
    partition,
    isr: leaderRole && {
      size: leaderRole.inSync.committed.size,
      minSize: replica.effectiveMinInsyncReplicas,
      maxSize: replica.replicas.length,
    },
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    highWatermark: log.highWatermark,
    sizeBytes: log.sizeBytes,
    segments: log.segmentBaseOffsets.length,
  }
}
